tidemark_library(detector DEPS base config formats history model results retention LIBS fmt::fmt)
