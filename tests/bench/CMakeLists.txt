# Not measured in ctest, only tried: measure with a release build,
#   make_broker_stats --mb 220 --out FILE && sweep_bench FILE
function(bench_program name)
  tidemark_test_program(${name} SRCS ${name}.cc ${ARGN})
endfunction()

bench_program(make_broker_stats)
bench_program(sweep_bench DEPS pulsar)
bench_program(judge_bench DEPS detect)
bench_program(history_bench DEPS detect)

find_package(SQLite3 REQUIRED)
bench_program(state_bench DEPS storage)
target_link_libraries(state_bench PRIVATE SQLite::SQLite3)

set(document ${CMAKE_CURRENT_BINARY_DIR}/smoke.json)
add_test(NAME bench_document COMMAND make_broker_stats --mb 2 --seed 1 --out ${document})
add_test(NAME bench_smoke COMMAND sweep_bench --no-jq ${document})
set_tests_properties(bench_document PROPERTIES FIXTURES_SETUP bench_document)
set_tests_properties(bench_smoke PROPERTIES FIXTURES_REQUIRED bench_document)
add_test(NAME bench_state COMMAND state_bench ${CMAKE_CURRENT_BINARY_DIR} --cursors 1000 --polls 2)
add_test(NAME bench_judge COMMAND judge_bench --cursors 1000 --polls 2)
add_test(NAME bench_history COMMAND history_bench --cursors 1000 --polls 4)
