tidemark_library(recording DEPS base bookie formats model pulsar)
