tidemark_unit_test(exporter DEPS detector exporter)
target_sources(exporter_test PRIVATE ../report/samples.cc)
