tidemark_test_program(weeks SRCS weeks.cc inventory_source.cc direct_source.cc oracle.cc fault_injector.cc age_scenarios.cc
                      DEPS sim inventory detect)

tidemark_test_program(year SRCS year.cc disk_simulation.cc disk_scenarios.cc direct_source.cc fault_injector.cc DEPS sim inventory detect)

# Short runs for the default test suite.
add_test(NAME weeks_short COMMAND weeks --size small --hours 3)
foreach(source inventory direct)
  add_test(NAME weeks_ages_${source} COMMAND weeks --source ${source} --size ages --start-day 21 --days 10)
endforeach()
add_test(NAME weeks_oracle_detects_missing_topic
         COMMAND weeks --source direct --hours 1 --hide-topic persistent://shop/core/payments-0)
set_tests_properties(weeks_oracle_detects_missing_topic PROPERTIES
                     PASS_REGULAR_EXPRESSION "missing from the snapshot: persistent://shop/core/payments-0.*violations: 1")

# Long runs: ctest -L simulation. Before a release, also run `weeks --seeds 10 --weeks 25` and `year --days 365`.
function(simulation_test name)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS simulation TIMEOUT 3600)
endfunction()

simulation_test(year year --days 63)
# With this seed, growth slows for several hours on the day before a disk is full.
simulation_test(year_slow_last_day year --seed 6 --days 0 --leak unexplained)
# With this seed, the leak is reported at the weekly peak and then hidden for more than four days.
simulation_test(year_early_warning year --seed 7351 --days 0 --leak unexplained)
foreach(seed 1 2)
  simulation_test(weeks_inventory_full_${seed} weeks --seed ${seed} --weeks 5)
endforeach()
foreach(source inventory direct)
  simulation_test(weeks_restarts_${source} weeks --source ${source} --size ages --start-day 45 --restart-days 10 --days 20 --seeds 4)
endforeach()
# Monthly jobs need about ten weeks for their first three runs.
foreach(seed 1 2 3 4 5 6)
  simulation_test(weeks_inventory_small_${seed} weeks --seed ${seed} --size small --weeks 15)
  simulation_test(weeks_direct_${seed} weeks --seed ${seed} --source direct --weeks 15)
endforeach()
# Without history, every age comes from the brokers' timestamps.
foreach(seed 1 2 3)
  foreach(source inventory direct)
    simulation_test(weeks_restarts_${source}_${seed}
                    weeks --seed ${seed} --source ${source} --size small --start-day 45 --restart-days 10 --days 40)
  endforeach()
endforeach()
