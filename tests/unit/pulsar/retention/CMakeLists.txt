tidemark_unit_test(retention DEPS retention)
