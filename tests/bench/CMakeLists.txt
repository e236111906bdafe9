# ctest only checks that the benchmarks run. To measure, use an optimized build, for example:
#   cd tests && python3 -m bench.write_broker_stats 100000 FILE && broker_stats_bench FILE
function(bench_program name)
  tidemark_test_program(${name} SRCS ${name}.cc ${ARGN})
  add_dependencies(benchmarks ${name})
endfunction()

bench_program(broker_stats_bench DEPS pulsar)
bench_program(evaluate_bench DEPS detector)
bench_program(groups_bench DEPS detector)
bench_program(history_bench DEPS detector)

bench_program(state_bench DEPS history)

set(input ${CMAKE_CURRENT_BINARY_DIR}/smoke.json)
add_test(NAME bench_input COMMAND python3 -B -m bench.write_broker_stats 1000 ${input} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/tests)
add_test(NAME bench_smoke COMMAND broker_stats_bench --no-jq ${input})
set_tests_properties(bench_input PROPERTIES FIXTURES_SETUP bench_input)
set_tests_properties(bench_smoke PROPERTIES FIXTURES_REQUIRED bench_input)
add_test(NAME bench_state COMMAND state_bench ${CMAKE_CURRENT_BINARY_DIR} --cursors 1000)
add_test(NAME bench_evaluate COMMAND evaluate_bench --cursors 1000 --polls 2)
add_test(NAME bench_groups COMMAND groups_bench 5000)
add_test(NAME bench_history COMMAND history_bench --cursors 1000 --polls 4)
set_tests_properties(bench_input bench_smoke bench_state bench_evaluate bench_groups bench_history PROPERTIES LABELS benchmark)
