# Reads a cluster: inventory decides what to request and merges the responses, and collect sends the requests.
add_subdirectory(inventory)
add_subdirectory(recording)
add_subdirectory(collect)
add_subdirectory(prometheus_reader)
