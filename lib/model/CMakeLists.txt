tidemark_library(model DEPS base LIBS zstd::libzstd_shared)
