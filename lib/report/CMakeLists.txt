# Output formats: Prometheus metrics, JSON, CSV and terminal tables.
tidemark_library(report DEPS advice base cleanup config detector formats model results retention LIBS prometheus-cpp::core fmt::fmt)
