tidemark_library(config DEPS base formats model LIBS yaml-cpp::yaml-cpp)
