tidemark_unit_test(cleanup DEPS cleanup exporter report)
target_sources(cleanup_test PRIVATE ../report/samples.cc)
