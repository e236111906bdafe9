tidemark_library(http PCH asio DEPS base LIBS tidemark_asio fmt::fmt yaml-cpp::yaml-cpp crypt)
# This file holds the implementation of Asio and Beast, and must be the first to include their headers.
set_source_files_properties(impl_src.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
