tidemark_library(collect PCH asio DEPS async base config formats http inventory model pulsar)
