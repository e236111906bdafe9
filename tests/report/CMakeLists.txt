tidemark_unit_test(report SRCS api_json_test.cc cluster_metrics_test.cc csv_test.cc landing_page_test.cc logical_test.cc nagios_test.cc samples.cc self_metrics_test.cc plan_test.cc series_keeper_test.cc shell_text_test.cc tables_test.cc visible_text_test.cc what_if_test.cc DEPS report LIBS tidemark_rapidjson)

# What other programs say of our texts.
tidemark_test_program(report_samples SRCS print_samples.cc samples.cc DEPS report)
add_test(NAME report_promtool COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_metrics.sh $<TARGET_FILE:report_samples>)
set_tests_properties(report_promtool PROPERTIES SKIP_RETURN_CODE 77)
add_test(NAME report_pages COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_pages.py $<TARGET_FILE:report_samples>)
add_test(NAME report_csv COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check_csv.py $<TARGET_FILE:report_samples>)
