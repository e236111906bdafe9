# What real brokers answer, read by lib/pulsar. (tests/e2e runs real brokers.)
tidemark_unit_test(pulsar_documents DEPS pulsar)
