tidemark_library(trim DEPS base model)
