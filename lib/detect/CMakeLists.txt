tidemark_library(detect DEPS base model history trim LIBS fmt::fmt)
