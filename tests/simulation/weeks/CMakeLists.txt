tidemark_test_program(weeks SRCS main.cc by_documents.cc by_snapshots.cc referee.cc weather.cc DEPS sim inventory detect)

tidemark_test_program(year SRCS year.cc disk_watch.cc disk_scene.cc by_snapshots.cc weather.cc DEPS sim inventory detect)

# 10 cluster-weeks through documents and 90 through snapshots in an optimised build; the others are five to ten times slower
# and run the first days of the same seeds. Before a release, by hand (hours):
#   weeks --way documents --seeds 5 --weeks 10 && weeks --way snapshots --seeds 38 --weeks 25
if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
  set(documents_seeds 1 2)
  set(documents_length --weeks 5)
  set(snapshots_seeds 1 2 3 4 5 6)
  set(snapshots_length --weeks 15)
  set(year_length --days 63)
else()
  set(documents_seeds 1)
  set(documents_length --days 1)
  set(snapshots_seeds 1)
  set(snapshots_length --days 10)
  set(year_length --days 5 --leak expiry)
endif()
# Some weeks of the year of disks, and its leaks; before a release the whole of it: year --seed S for some seeds.
add_test(NAME weeks_year COMMAND year ${year_length})
foreach(way documents snapshots)
  foreach(seed ${${way}_seeds})
    add_test(NAME weeks_${way}_${seed} COMMAND weeks --way ${way} --seed ${seed} ${${way}_length})
  endforeach()
endforeach()
