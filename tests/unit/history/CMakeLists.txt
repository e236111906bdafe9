tidemark_unit_test(history DEPS history)
