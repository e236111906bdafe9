tidemark_unit_test(http DEPS http sim)
add_subdirectory(async)
