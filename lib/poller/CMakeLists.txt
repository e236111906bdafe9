# Reads a cluster: inventory decides what to request and merges the responses, and collect sends the requests.
tidemark_library(poller PCH asio UNITS inventory DEPS base config history http model pulsar topics)
