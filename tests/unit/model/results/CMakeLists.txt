tidemark_unit_test(results DEPS detector results)
