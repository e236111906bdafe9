tidemark_library(prometheus_reader PCH asio DEPS base collect detect formats history http inventory model settings)
