tidemark_unit_test(settings DEPS settings)
