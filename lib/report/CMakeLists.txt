# Output formats: Prometheus metrics, JSON, CSV and terminal tables.
tidemark_library(report DEPS base detect formats model retention LIBS prometheus-cpp::core fmt::fmt)
