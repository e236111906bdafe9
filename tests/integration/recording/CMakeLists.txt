# Helper program for marked_fields_test.py.
tidemark_test_program(record_again DEPS poller)
add_dependencies(integration_helpers record_again)
