tidemark_library(inventory DEPS base formats model pulsar bookie retention settings LIBS fmt::fmt)
