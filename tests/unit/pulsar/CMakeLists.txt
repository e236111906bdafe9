tidemark_unit_test(pulsar DEPS pulsar)
add_subdirectory(bookie)
add_subdirectory(retention)
