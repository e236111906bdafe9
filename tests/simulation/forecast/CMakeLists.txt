# Clusters that are generated from a seed, and what happens to their disks.
add_library(tidemark_generated_clusters STATIC)
tidemark_configure_target(tidemark_generated_clusters SRCS cluster_plan.cc generator.cc truth.cc DEPS sim)

tidemark_test_program(forecast_scores SRCS forecast_scores.cc observations.cc scores.cc ../weeks/fault_injector.cc
                      ../weeks/inventory_source.cc ../weeks/restart.cc DEPS generated_clusters inventory detect storage)
