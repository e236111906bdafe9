file(GLOB tests RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *_test.cc)
tidemark_unit_test(report SRCS ${tests} samples.cc DEPS report LIBS tidemark_rapidjson)

# What other programs say of our texts.
tidemark_test_program(report_samples SRCS print_samples.cc samples.cc DEPS report)
add_test(NAME report_promtool COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_metrics.sh $<TARGET_FILE:report_samples>)
set_tests_properties(report_promtool PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME report_pages COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_pages.py $<TARGET_FILE:report_samples>)
add_test(NAME report_csv COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_csv.py $<TARGET_FILE:report_samples>)
