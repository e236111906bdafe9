tidemark_unit_test(trim DEPS trim)
