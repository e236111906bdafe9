set(polling inventory_source.cc fault_injector.cc)
tidemark_test_program(dense_faults SRCS dense_faults.cc erratic_clients.cc instance.cc restart.cc scraped_metrics.cc
                      ${polling} DEPS sim inventory detect report state_file prometheus_reader)
tidemark_test_program(weeks SRCS weeks.cc oracle.cc age_scenarios.cc ${polling} DEPS sim inventory detect)
tidemark_test_program(year SRCS year.cc disk_simulation.cc disk_scenarios.cc ${polling} DEPS sim inventory detect)

# The default test suite.
add_test(NAME dense_faults COMMAND dense_faults 1 4)
add_test(NAME weeks_short COMMAND weeks --size small --hours 3)
add_test(NAME weeks_ages COMMAND weeks --size ages --start-day 21 --days 10)
add_test(NAME weeks_oracle_detects_missing_topic COMMAND weeks --hours 1 --hide-topic persistent://shop/core/payments-0)
set_tests_properties(weeks_oracle_detects_missing_topic PROPERTIES
                     PASS_REGULAR_EXPRESSION "missing from the snapshot: persistent://shop/core/payments-0.*violations: 1")

function(labeled_test label name)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 3600)
endfunction()

# tests/run.sh --all. Together, these must take at most five minutes on two cores.
labeled_test(simulation year_healthy year --days 63 --leak none)
labeled_test(simulation year_late_start year --days 32 --leak none --forget-every 4) # starts on each day of the week
foreach(leak pinned replication full)
  labeled_test(simulation year_${leak} year --days 0 --leak ${leak})
endforeach()
labeled_test(simulation dense_faults_more_seeds dense_faults 5 12)
foreach(seed 13 29 32) # see ../README.md
  labeled_test(simulation dense_faults_seed_${seed} dense_faults ${seed} ${seed})
endforeach()
labeled_test(simulation weeks_small weeks --size small --weeks 3)
labeled_test(simulation weeks_restarts weeks --size ages --start-day 45 --restart-days 10 --days 20 --seeds 4)

# tests/run.sh --extended. Before a release, also run `weeks --seeds 10 --weeks 25` and `year --days 365`.
labeled_test(extended year year --days 63)
# With this seed, the leak is reported at the weekly peak and then hidden for more than four days.
labeled_test(extended year_early_warning year --seed 7351 --days 0 --leak unexplained)
foreach(seed 1 2)
  labeled_test(extended weeks_full_${seed} weeks --seed ${seed} --weeks 5)
endforeach()
# Monthly jobs need about ten weeks for their first three runs.
foreach(seed 1 2 3 4 5 6)
  labeled_test(extended weeks_small_${seed} weeks --seed ${seed} --size small --weeks 15)
endforeach()
# Without history, every age comes from the brokers' timestamps.
foreach(seed 1 2 3)
  labeled_test(extended weeks_restarts_${seed} weeks --seed ${seed} --size small --start-day 45 --restart-days 10 --days 40)
endforeach()
