file(GLOB tests RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *_test.cc)
tidemark_unit_test(report SRCS ${tests} samples.cc DEPS exporter report LIBS tidemark_rapidjson)

# Used by tests/integration/report.
tidemark_test_program(report_samples SRCS print_samples.cc samples.cc DEPS exporter report)
add_dependencies(integration_helpers report_samples)
