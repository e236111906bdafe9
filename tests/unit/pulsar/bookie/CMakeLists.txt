tidemark_unit_test(bookie DEPS bookie)
