# The cluster and daemon processes of the soak test. Run it with: pytest tests/simulation/soak
tidemark_test_program(soak_node PCH asio SRCS soak_node.cc DEPS daemon)
