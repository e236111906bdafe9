# The third-party targets of every build except the static ones. This file hides the few differences between distributions.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS url)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(zstd REQUIRED)
find_package(prometheus-cpp REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(spdlog REQUIRED)
find_package(fmt REQUIRED)
find_package(CLI11 REQUIRED)
find_package(RapidJSON REQUIRED)
find_package(simdjson REQUIRED)
find_library(XXHASH_LIBRARY xxhash REQUIRED)

add_library(zstd::zstd ALIAS zstd::libzstd_shared)

# yaml-cpp 0.7 calls its target yaml-cpp, 0.8 yaml-cpp::yaml-cpp.
if(NOT TARGET yaml-cpp::yaml-cpp)
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()

# Since version 22, protobuf needs Abseil, which only its own package file declares. Debian's 3.21 has no such file.
find_package(Protobuf CONFIG QUIET)
if(NOT Protobuf_FOUND)
  find_package(Protobuf 3.21 MODULE REQUIRED)
endif()
if(NOT TARGET protobuf::protoc)
  message(FATAL_ERROR "protoc was not found. Run deploy/install.sh, or install the Protocol Buffers compiler.")
endif()

# Debian 12's re2 ships no package file for CMake.
find_library(RE2_LIBRARY re2 REQUIRED)
find_path(RE2_INCLUDE_DIR re2/re2.h REQUIRED)
add_library(re2::re2 UNKNOWN IMPORTED)
set_target_properties(re2::re2 PROPERTIES IMPORTED_LOCATION ${RE2_LIBRARY} INTERFACE_INCLUDE_DIRECTORIES ${RE2_INCLUDE_DIR})

# Debian's utf8proc has no CMake package file.
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
