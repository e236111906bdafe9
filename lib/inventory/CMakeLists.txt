tidemark_library(inventory DEPS base formats model pulsar bookie settings LIBS fmt::fmt)
