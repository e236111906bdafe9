tidemark_library(history DEPS base model formats LIBS zstd::libzstd_shared)
