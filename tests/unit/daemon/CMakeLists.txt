tidemark_unit_test(daemon DEPS daemon)
