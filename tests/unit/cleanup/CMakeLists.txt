tidemark_unit_test(cleanup DEPS cleanup)
target_sources(cleanup_test PRIVATE ../report/samples.cc)
