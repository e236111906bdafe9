tidemark_library(model DEPS base LIBS zstd::zstd)
