# Text in and out. Sources are added here as they come; headers never show RapidJSON or zlib.
tidemark_library(formats DEPS base LIBS tidemark_rapidjson ZLIB::ZLIB)

# RapidJSON 1.1.0 adds to a null pointer before its first allocation.
if(TIDEMARK_SANITIZE)
  target_compile_options(tidemark_formats PRIVATE -fno-sanitize=pointer-overflow)
endif()
