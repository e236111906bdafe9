tidemark_library(state_file DEPS base history LIBS zstd::zstd)
