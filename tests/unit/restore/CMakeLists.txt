tidemark_unit_test(restore DEPS restore)
