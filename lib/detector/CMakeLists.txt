tidemark_library(detector DEPS base config history model pulsar topics LIBS fmt::fmt)
