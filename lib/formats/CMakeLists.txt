tidemark_library(formats DEPS base LIBS tidemark_rapidjson ZLIB::ZLIB OpenSSL::Crypto ${UTF8PROC_LIBRARY})
target_link_libraries(tidemark_formats PRIVATE simdjson::simdjson)

# RapidJSON 1.1.0 does arithmetic on a null pointer before its first allocation, which UBSan reports.
if(TIDEMARK_SANITIZE)
  target_compile_options(tidemark_formats PRIVATE -fno-sanitize=pointer-overflow)
endif()
