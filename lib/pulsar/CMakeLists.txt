tidemark_library(pulsar DEPS base formats model LIBS ${XXHASH_LIBRARY})
