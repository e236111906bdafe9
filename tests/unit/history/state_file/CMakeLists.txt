tidemark_unit_test(state_file DEPS detector state_file)
