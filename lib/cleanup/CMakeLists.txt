# Checks and changes a live cluster.
tidemark_library(cleanup PCH asio DEPS base config detector history http model plan poller pulsar topics)
