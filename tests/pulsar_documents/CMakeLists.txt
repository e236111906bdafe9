# What real brokers answer, read by lib/pulsar. (tests/pulsar runs real brokers.)
tidemark_unit_test(pulsar_documents DEPS pulsar)
