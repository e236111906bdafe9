tidemark_library(survey DEPS base formats model pulsar bookie LIBS fmt::fmt)
