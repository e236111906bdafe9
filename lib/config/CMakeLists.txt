tidemark_library(config DEPS base model LIBS yaml-cpp::yaml-cpp)
