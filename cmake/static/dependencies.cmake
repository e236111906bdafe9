# The third-party targets of a static build. Debian's CMake package files describe only the shared libraries.
find_package(PkgConfig REQUIRED)
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}=.)

# tidemark_import(TARGET [LIBRARY...]) declares a library whose headers are in the sysroot.
function(tidemark_import target)
  add_library(${target} INTERFACE IMPORTED)
  target_link_libraries(${target} INTERFACE ${ARGN})
endfunction()

# tidemark_import_archive(TARGET MODULE) imports a static library and those that it needs, as listed by pkg-config.
function(tidemark_import_archive target module)
  pkg_check_modules(${module} REQUIRED QUIET ${module})
  tidemark_import(${target} ${${module}_STATIC_LIBRARIES})
endfunction()

# tidemark_import_source(TARGET PACKAGE PATTERN...) compiles files from the source code of a Debian package.
function(tidemark_import_source target package)
  list(TRANSFORM ARGN PREPEND ${CMAKE_SYSROOT}/src/${package}/)
  file(GLOB_RECURSE sources ${ARGN})
  add_library(${package} STATIC ${sources})
  set_source_files_properties(${sources} PROPERTIES LANGUAGE CXX)
  set_target_properties(${package} PROPERTIES UNITY_BUILD OFF INTERPROCEDURAL_OPTIMIZATION OFF)
  tidemark_import(${target} ${package})
endfunction()

tidemark_import(Boost::headers)
tidemark_import(Boost::url boost_url)
tidemark_import(CLI11::CLI11)
tidemark_import_archive(OpenSSL::Crypto libcrypto)
tidemark_import_archive(OpenSSL::SSL libssl)
tidemark_import_archive(protobuf::libprotobuf-lite protobuf-lite)
tidemark_import_archive(re2::re2 re2)
tidemark_import_archive(yaml-cpp::yaml-cpp yaml-cpp)
tidemark_import_archive(ZLIB::ZLIB zlib)
tidemark_import_archive(zstd::zstd libzstd)
set(UTF8PROC_LIBRARY utf8proc)

# protoc runs on the host and must have the library's version. The sysroot comes from the host's Debian release, so
# Debian's protoc does, but another one in PATH might not.
find_program(PROTOC protoc PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)
add_executable(protobuf::protoc IMPORTED)
set_target_properties(protobuf::protoc PROPERTIES IMPORTED_LOCATION ${PROTOC})

# Debian has no static form of these libraries. spdlog is used in its header-only mode.
tidemark_import_source(fmt::fmt libfmt-dev src/format.cc)
tidemark_import_source(prometheus-cpp::core prometheus-cpp-dev core/src/*.cc)
tidemark_import(spdlog::spdlog fmt::fmt)
target_compile_definitions(spdlog::spdlog INTERFACE SPDLOG_FMT_EXTERNAL)

# Debian 13 has a static simdjson, but Debian 12 does not.
set(simdjson_source ${CMAKE_SYSROOT}/src/libsimdjson-dev)
if(EXISTS ${simdjson_source})
  tidemark_import_source(simdjson::simdjson libsimdjson-dev src/simdjson.cpp)
  target_include_directories(libsimdjson-dev PRIVATE ${simdjson_source}/include ${simdjson_source}/src)
else()
  tidemark_import(simdjson::simdjson simdjson_static)
  target_compile_definitions(simdjson::simdjson INTERFACE SIMDJSON_THREADS_ENABLED=1)
endif()

# Debian's static xxHash lacks the functions that select SIMD instructions at run time.
set(XXHASH_LIBRARY xxhash)
if(TIDEMARK_ARCH STREQUAL amd64)
  tidemark_import_source(xxhash::dispatch libxxhash-dev xxh_x86dispatch.c)
  list(PREPEND XXHASH_LIBRARY xxhash::dispatch)
endif()
