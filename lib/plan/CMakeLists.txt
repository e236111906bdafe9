# Decides what a cleanup plan lists, and reads and writes plan files.
tidemark_library(plan DEPS base config detector history model pulsar LIBS yaml-cpp::yaml-cpp)
