tidemark_unit_test(config DEPS config)
