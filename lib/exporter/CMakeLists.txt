# The Prometheus metrics of the clusters and of Tidemark itself.
tidemark_library(exporter DEPS base config model LIBS prometheus-cpp::core fmt::fmt)
