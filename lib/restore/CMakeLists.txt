tidemark_library(restore PCH asio DEPS base collect formats history http)
