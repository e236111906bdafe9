# Output formats: Prometheus metrics, JSON, CSV and terminal tables.
tidemark_library(report DEPS advice base cleanup detect formats model results retention settings LIBS prometheus-cpp::core fmt::fmt)
