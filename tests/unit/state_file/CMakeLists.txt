tidemark_unit_test(state_file DEPS state_file)
