tidemark_library(cleanup DEPS base detect formats history inventory model pulsar results retention LIBS yaml-cpp::yaml-cpp)
