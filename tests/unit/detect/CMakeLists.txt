tidemark_unit_test(detect DEPS detect state_file)
