tidemark_library(detect DEPS base formats model history retention settings LIBS fmt::fmt)
