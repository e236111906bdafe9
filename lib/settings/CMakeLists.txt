tidemark_library(settings DEPS base formats LIBS yaml-cpp::yaml-cpp)
