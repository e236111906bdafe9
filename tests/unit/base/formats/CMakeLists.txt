tidemark_unit_test(formats DEPS formats)
