# What leaves the process: JSON, metrics, tables, the web page. prometheus-cpp is used in self_metrics.cc only.
tidemark_library(report DEPS base detect formats model retention LIBS prometheus-cpp::core fmt::fmt)
