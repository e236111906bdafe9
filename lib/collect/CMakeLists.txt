tidemark_library(collect PCH asio DEPS base formats history http model pulsar survey LIBS fmt::fmt)
