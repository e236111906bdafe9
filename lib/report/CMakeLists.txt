# Output formats: JSON, CSV and terminal tables.
tidemark_library(report DEPS advice base cleanup detector model LIBS fmt::fmt)
