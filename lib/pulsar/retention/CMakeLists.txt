tidemark_library(retention DEPS base model)
