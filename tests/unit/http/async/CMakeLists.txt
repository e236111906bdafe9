tidemark_unit_test(async DEPS http)
