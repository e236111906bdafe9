# Clusters that are generated from a seed, and what happens to their disks.
add_library(tidemark_generated_clusters STATIC)
tidemark_configure_target(tidemark_generated_clusters SRCS cluster_plan.cc generator.cc truth.cc DEPS sim)

tidemark_test_program(forecast_scores SRCS forecast_scores.cc observations.cc scores.cc ../weeks/fault_injector.cc
                      ../weeks/inventory_source.cc ../weeks/restart.cc DEPS generated_clusters inventory detect state_file)

# The ASan build omits the program.
if(NOT TIDEMARK_SANITIZE MATCHES address)
  add_test(NAME forecast_scores_short COMMAND forecast_scores --seeds 2-9 --poll-hours 7)
  add_test(NAME forecast_scores COMMAND forecast_scores --seeds 1-200 --jobs 2)
  set_tests_properties(forecast_scores PROPERTIES LABELS simulation PROCESSORS 2 TIMEOUT 3600)
endif()
