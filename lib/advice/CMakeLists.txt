# Decides what an operator should do about a poll's results.
tidemark_library(advice DEPS base detector model plan pulsar LIBS fmt::fmt)
