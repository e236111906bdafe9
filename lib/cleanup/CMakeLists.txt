tidemark_library(cleanup DEPS base detect formats history inventory model pulsar results retention settings LIBS yaml-cpp::yaml-cpp)
