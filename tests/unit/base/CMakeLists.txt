tidemark_unit_test(base DEPS base)
add_subdirectory(formats)
