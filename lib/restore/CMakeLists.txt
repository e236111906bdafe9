tidemark_library(restore PCH asio DEPS base collect detect formats history http inventory model)
