tidemark_unit_test(model DEPS model)
