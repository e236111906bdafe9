tidemark_unit_test(survey DEPS survey)
