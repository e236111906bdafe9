tidemark_library(cleanup DEPS base detect formats history inventory model pulsar report retention LIBS yaml-cpp::yaml-cpp)
