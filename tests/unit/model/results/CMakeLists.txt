tidemark_unit_test(results DEPS results detect)
