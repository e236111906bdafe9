tidemark_library(settings DEPS base LIBS yaml-cpp::yaml-cpp)
