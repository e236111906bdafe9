# A simulated Pulsar cluster, for `tidemark demo` and the tests.
tidemark_library(sim DEPS async base formats model LIBS fmt::fmt)
