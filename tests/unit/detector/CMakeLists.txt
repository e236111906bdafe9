tidemark_unit_test(detector DEPS detector inventory)
