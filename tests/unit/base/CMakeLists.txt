tidemark_unit_test(base DEPS base)
