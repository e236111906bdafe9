tidemark_library(inventory DEPS base formats model pulsar bookie LIBS fmt::fmt)
