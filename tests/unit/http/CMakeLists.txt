tidemark_unit_test(http DEPS http sim)
