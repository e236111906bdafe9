tidemark_library(history DEPS base model settings)
