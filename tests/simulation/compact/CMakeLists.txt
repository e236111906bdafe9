tidemark_unit_test(compact DEPS sim inventory detect report cleanup recording)
add_test(NAME compact_long COMMAND compact_test [long])
set_tests_properties(compact_long PROPERTIES LABELS extended TIMEOUT 3600)
