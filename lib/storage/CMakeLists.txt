tidemark_library(storage DEPS base history LIBS zstd::libzstd_shared)
