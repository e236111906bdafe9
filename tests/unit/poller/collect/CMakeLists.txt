tidemark_unit_test(collect DEPS collect)
