tidemark_library(pulsar DEPS base formats model LIBS ${XXHASH_LIBRARY})
add_subdirectory(bookie)
add_subdirectory(retention)
