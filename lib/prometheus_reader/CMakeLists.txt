tidemark_library(prometheus_reader PCH asio DEPS base collect formats history http inventory model settings)
