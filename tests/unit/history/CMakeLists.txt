tidemark_unit_test(history DEPS history)
add_subdirectory(state_file)
