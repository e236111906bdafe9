tidemark_unit_test(detect DEPS detect inventory)
