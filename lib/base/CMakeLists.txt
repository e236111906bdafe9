tidemark_library(base LIBS tidemark_boost fmt::fmt spdlog::spdlog re2::re2)
