# A simulated Pulsar cluster, for `tidemark demo` and the tests.
tidemark_library(sim DEPS base http model LIBS fmt::fmt)
