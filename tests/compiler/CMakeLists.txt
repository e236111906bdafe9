tidemark_unit_test(compiler DEPS http)
