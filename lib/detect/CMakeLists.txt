tidemark_library(detect DEPS base model history retention settings LIBS fmt::fmt)
