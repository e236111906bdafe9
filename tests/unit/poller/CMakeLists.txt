add_subdirectory(inventory)
add_subdirectory(recording)
add_subdirectory(collect)
add_subdirectory(prometheus_reader)
