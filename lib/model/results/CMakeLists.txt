tidemark_library(results DEPS base model)
