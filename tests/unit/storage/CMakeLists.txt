tidemark_unit_test(storage DEPS storage)
