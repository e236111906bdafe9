tidemark_library(prometheus_reader PCH asio DEPS base collect config formats history http inventory model)
