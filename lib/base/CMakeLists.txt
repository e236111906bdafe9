tidemark_library(base LIBS tidemark_boost Boost::url fmt::fmt spdlog::spdlog re2::re2)
add_subdirectory(formats)
