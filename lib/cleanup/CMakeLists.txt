tidemark_library(cleanup PCH asio DEPS async base detect formats history inventory model pulsar results retention settings LIBS yaml-cpp::yaml-cpp)
