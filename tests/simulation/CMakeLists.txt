tidemark_test_program(simulate PCH asio DEPS daemon LIBS Catch2::Catch2 tidemark_unit_test_flags)
target_compile_definitions(simulate PRIVATE TIDEMARK_SOURCE_DIR=".")
# With Catch2 2, main.cc holds the whole test framework, which is slow to optimize.
set_source_files_properties(main.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS -O0)

function(add_simulation label name)
  add_test(NAME ${name} COMMAND simulate ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 3600)
endfunction()

# These are fast enough for `tests/run.sh sanitizers`. `tests/run.sh simulation` runs them too.
add_simulation(short_simulation compact compact --order decl)
add_simulation(short_simulation dense_faults dense_faults 1 4)
add_simulation(short_simulation first_scans first_scans 1 5)
add_simulation(short_simulation weeks_short weeks --size small --hours 3)
add_simulation(short_simulation weeks_ages weeks --size ages --start-day 21 --days 10)
add_simulation(short_simulation weeks_oracle_detects_missing_topic weeks --hours 1 --hide-topic persistent://shop/core/payments-0)
set_tests_properties(weeks_oracle_detects_missing_topic PROPERTIES
                     PASS_REGULAR_EXPRESSION "missing from the snapshot: persistent://shop/core/payments-0.*violations: 1")

# tests/run.sh simulation. Together, these must take at most ten minutes on two cores.
add_simulation(simulation advice_scores advice_scores 1 200)
add_simulation(simulation forecast_scores forecast_scores --seeds 1-200 --jobs 2) # its limits need this many seeds
set_tests_properties(forecast_scores PROPERTIES PROCESSORS 2)
add_simulation(simulation year_healthy year --days 63 --leak none)
add_simulation(simulation year_late_start year --days 32 --leak none --forget-every 4) # starts on each day of the week
foreach(leak pinned replication full garbage unexplained)
  add_simulation(simulation year_${leak} year --days 0 --leak ${leak})
endforeach()
add_simulation(simulation dense_faults_more_seeds dense_faults 5 12)
foreach(seed 13 29 32) # see README.md
  add_simulation(simulation dense_faults_seed_${seed} dense_faults ${seed} ${seed})
endforeach()
add_simulation(simulation first_scans_more_seeds first_scans 6 30)
add_simulation(simulation notices notices 1 3) # also in .ci/run
add_simulation(simulation weeks_small weeks --size small --weeks 3)
add_simulation(simulation weeks_restarts weeks --size ages --start-day 45 --restart-days 10 --days 20 --seeds 4)

# tests/run.sh long. Before a release, also run `simulate weeks --seeds 10 --weeks 25` and `simulate year --days 365`.
add_simulation(long compact_long compact [long])
add_simulation(long irregular_forecast_scores forecast_scores --irregular --seeds 1-100 --jobs 2)
set_tests_properties(irregular_forecast_scores PROPERTIES PROCESSORS 2)
add_simulation(long irregular_advice_scores advice_scores 1 100 --irregular)
add_simulation(long notices_more_seeds notices 4 40)
add_simulation(long page_scores page_scores 1 8)
add_simulation(long year year --days 63)
# With this seed, the leak is reported at the weekly peak and then hidden for more than four days.
add_simulation(long year_early_warning year --seed 7351 --days 0 --leak unexplained)
foreach(seed 1 2)
  add_simulation(long weeks_full_${seed} weeks --seed ${seed} --weeks 5)
endforeach()
# Monthly jobs need about ten weeks for their first three runs.
foreach(seed 1 2 3 4 5 6)
  add_simulation(long weeks_small_${seed} weeks --seed ${seed} --size small --weeks 15)
endforeach()
# Without history, every age comes from the brokers' timestamps.
foreach(seed 1 2 3)
  add_simulation(long weeks_restarts_${seed} weeks --seed ${seed} --size small --start-day 45 --restart-days 10 --days 40)
endforeach()
