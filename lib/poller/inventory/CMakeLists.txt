tidemark_library(inventory DEPS base bookie config formats history model pulsar retention LIBS fmt::fmt)
