# The Prometheus metrics of the clusters and of Tidemark itself.
tidemark_library(exporter DEPS base config formats model results LIBS prometheus-cpp::core fmt::fmt)
