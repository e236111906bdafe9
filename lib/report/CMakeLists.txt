# Output formats: JSON, CSV and terminal tables.
tidemark_library(report DEPS advice base detector history model plan LIBS fmt::fmt)
