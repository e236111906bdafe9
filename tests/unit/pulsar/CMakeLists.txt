tidemark_unit_test(pulsar DEPS pulsar)
