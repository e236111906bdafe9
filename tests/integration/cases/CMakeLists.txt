# Recordings through `replay`, and through what the program itself would have asked.
tidemark_test_program(asked_case PCH asio SRCS asked_case.cc ask_directly.cc ask_over_http.cc folded_sweep.cc recorded_cluster.cc DEPS daemon)

foreach(way replay directly over-http unaudited)
  add_test(NAME cases_${way} COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/run_cases.py --way ${way} $<TARGET_FILE:tidemark>
                                     $<TARGET_FILE:asked_case>)
endforeach()
add_test(NAME cases_order COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/order_test.py $<TARGET_FILE:tidemark> $<TARGET_FILE:asked_case>)
