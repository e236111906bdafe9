tidemark_library(pulsar DEPS base formats model)
