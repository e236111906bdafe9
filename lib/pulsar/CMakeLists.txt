tidemark_library(pulsar DEPS base model LIBS ${XXHASH_LIBRARY})
