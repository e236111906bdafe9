tidemark_unit_test(cleanup DEPS cleanup report)
target_sources(cleanup_test PRIVATE ../report/samples.cc)
