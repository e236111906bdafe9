# The record of each topic, and the assembly of its view from the brokers' responses.
tidemark_library(topics DEPS base model pulsar)
