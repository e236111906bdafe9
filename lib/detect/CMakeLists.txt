tidemark_library(detect DEPS base formats model history results retention settings LIBS fmt::fmt)
