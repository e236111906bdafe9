tidemark_library(detector DEPS base config history model pulsar LIBS fmt::fmt)
