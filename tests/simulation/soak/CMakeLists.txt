# One process of the soak: the simulated cluster, or a daemon. Before a release, by hand: run.py soak_node --for 2h
tidemark_test_program(soak_node PCH asio SRCS soak_node.cc DEPS daemon)
find_program(TIDEMARK_PYTHON python3)
if(NOT TIDEMARK_PYTHON)
  return()
endif()
add_test(NAME soak_judge COMMAND ${CMAKE_COMMAND} -E env PYTHONDONTWRITEBYTECODE=1 ${TIDEMARK_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/judge_test.py)
# Eleven days with daily restarts, which take about five minutes beside other tests: long enough to judge what grows. Under a sanitizer it compares only,
# through each kind of restart, one of them while the brokers are restarted, after a day.
set(length --days 11)
if(TIDEMARK_SANITIZE)
  set(length --days 1.25 --restart-every 3)
endif()
add_test(NAME soak COMMAND ${CMAKE_COMMAND} -E env PYTHONDONTWRITEBYTECODE=1 ${TIDEMARK_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/run.py $<TARGET_FILE:soak_node> ${length} --seed 5)
set_tests_properties(soak PROPERTIES TIMEOUT 1800)
