tidemark_unit_test(recording DEPS inventory recording)
