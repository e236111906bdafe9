tidemark_library(detect DEPS base config formats history model results retention LIBS fmt::fmt)
