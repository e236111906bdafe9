tidemark_library(cleanup PCH asio DEPS base config detector history http model poller pulsar LIBS yaml-cpp::yaml-cpp)
