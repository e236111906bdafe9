tidemark_library(storage DEPS base history LIBS zstd::zstd)
