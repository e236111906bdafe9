tidemark_library(detect DEPS base model history retention LIBS fmt::fmt)
