tidemark_library(bookie DEPS base formats model)
