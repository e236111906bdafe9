tidemark_library(base LIBS tidemark_boost Boost::url fmt::fmt spdlog::spdlog re2::re2 tidemark_rapidjson ZLIB::ZLIB
                           OpenSSL::Crypto ${UTF8PROC_LIBRARY})
target_link_libraries(tidemark_base PRIVATE simdjson::simdjson yaml-cpp::yaml-cpp)

# RapidJSON 1.1.0 does arithmetic on a null pointer before its first allocation, which Clang's UBSan reports. The option
# is in a library because it must follow the -fsanitize option of tidemark_flags.
if(TIDEMARK_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_library(tidemark_allow_null_offset INTERFACE)
  target_compile_options(tidemark_allow_null_offset INTERFACE -fno-sanitize=pointer-overflow)
  target_link_libraries(tidemark_base PRIVATE tidemark_allow_null_offset)
endif()
