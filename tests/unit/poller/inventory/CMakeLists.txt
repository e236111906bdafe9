tidemark_unit_test(inventory DEPS inventory)
