tidemark_unit_test(state_file DEPS detect state_file)
