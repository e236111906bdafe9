# Connects the poller, the history and the detector of one cluster.
tidemark_library(monitor PCH asio DEPS advice base config detector exporter history http model poller pulsar)
