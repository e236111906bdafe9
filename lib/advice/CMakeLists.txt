# Decides what an operator should do about a poll's results.
tidemark_library(advice DEPS base detect formats model results LIBS fmt::fmt)
