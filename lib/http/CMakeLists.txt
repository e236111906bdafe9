tidemark_library(http PCH asio DEPS async base formats LIBS tidemark_asio fmt::fmt yaml-cpp::yaml-cpp crypt)
add_subdirectory(async)
