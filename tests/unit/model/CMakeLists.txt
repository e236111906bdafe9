tidemark_unit_test(model DEPS model)
add_subdirectory(results)
