tidemark_library(inventory DEPS base formats history model pulsar bookie retention settings LIBS fmt::fmt)
