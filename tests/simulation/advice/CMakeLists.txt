tidemark_test_program(advice_scores SRCS advice_scores.cc ../forecast/scores.cc ../weeks/fault_injector.cc
                      ../weeks/inventory_source.cc DEPS generated_clusters advice inventory)

# The ASan build omits the program.
if(NOT TIDEMARK_SANITIZE MATCHES address)
  add_test(NAME advice_scores_short COMMAND advice_scores 1 20)
  add_test(NAME advice_scores COMMAND advice_scores 1 200)
  set_tests_properties(advice_scores PROPERTIES LABELS simulation)
endif()
