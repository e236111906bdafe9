tidemark_library(collect PCH asio DEPS async base formats http inventory model pulsar settings)
