tidemark_library(model DEPS base)
