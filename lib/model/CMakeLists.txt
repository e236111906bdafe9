tidemark_library(model DEPS base)
add_subdirectory(results)
