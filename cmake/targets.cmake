# Compiler flags, precompiled headers and the functions that declare Tidemark's targets.

add_library(tidemark_flags INTERFACE)
target_compile_options(
  tidemark_flags
  INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast -Wnon-virtual-dtor
            -Woverloaded-virtual -Wextra-semi -Wundef -Wformat=2)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # In a unity build GCC treats every source file as a header, and warns about members that have file-local types.
  target_compile_options(tidemark_flags INTERFACE -Wno-subobject-linkage)
  # GCC inlines only one of a coroutine frame's allocation operators and then reports them as mismatched.
  target_compile_options(tidemark_flags INTERFACE -Wno-mismatched-new-delete)
  # By default, GCC spends a tenth of a unity build on garbage collections that free little memory. The value is in KiB.
  target_compile_options(tidemark_flags INTERFACE --param=ggc-min-heapsize=786432)
else()
  # Without a timestamp, ccache can reuse a precompiled header.
  target_compile_options(tidemark_flags INTERFACE "SHELL:-Xclang -fno-pch-timestamp")
endif()
if(TIDEMARK_WERROR)
  target_compile_options(tidemark_flags INTERFACE -Werror)
endif()

# A target of its own, because generated code gets the sanitizers but not the warnings.
add_library(tidemark_sanitizer_flags INTERFACE)
target_link_libraries(tidemark_flags INTERFACE tidemark_sanitizer_flags)
if(TIDEMARK_SANITIZE)
  target_compile_options(tidemark_sanitizer_flags INTERFACE -fsanitize=${TIDEMARK_SANITIZE} -fno-omit-frame-pointer
                                                            -fno-sanitize-recover=all)
  # Sanitizers do not detect a read from an empty std::optional; the library's assertions do.
  target_compile_definitions(tidemark_sanitizer_flags INTERFACE _GLIBCXX_ASSERTIONS)
  target_compile_definitions(tidemark_sanitizer_flags INTERFACE TIDEMARK_SANITIZED)
  target_link_options(tidemark_sanitizer_flags INTERFACE -fsanitize=${TIDEMARK_SANITIZE})
endif()

# A precompiled header is valid only with the definitions that it was built with, so every target gets fmt's.
target_link_libraries(tidemark_flags INTERFACE Boost::headers fmt::fmt)

# tidemark_precompiled_header(NAME [LIBRARY...]) compiles cmake/pch/NAME.h once for all targets that use it.
function(tidemark_precompiled_header name)
  file(CONFIGURE OUTPUT pch_${name}.cc CONTENT "")
  add_library(tidemark_pch_${name} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/pch_${name}.cc)
  target_link_libraries(tidemark_pch_${name} PRIVATE tidemark_flags ${ARGN})
  target_precompile_headers(tidemark_pch_${name} PRIVATE ${PROJECT_SOURCE_DIR}/cmake/pch/${name}.h)
endfunction()

# Sets up a target from the arguments that the functions below share:
#   SRCS   source files; by default every .cc file in and below the current folder
#   DEPS   Tidemark libraries whose headers the target includes
#   LIBS   third-party targets
#   PCH    precompiled header in cmake/pch; by default "common"
#   UNITS  subfolders that a unity build compiles separately, to limit the compiler's memory
# A unity build compiles each target as one unit, so file-local names must be unique within a target.
function(tidemark_configure_target target)
  cmake_parse_arguments(ARG "" "PCH" "SRCS;DEPS;LIBS;UNITS" PCH common ${ARGN})
  if(NOT ARG_SRCS)
    file(GLOB_RECURSE ARG_SRCS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
  endif()
  target_sources(${target} PRIVATE ${ARG_SRCS})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  if(ARG_UNITS)
    set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
    set_source_files_properties(${ARG_SRCS} PROPERTIES UNITY_GROUP rest)
    foreach(unit IN LISTS ARG_UNITS)
      set(sources ${ARG_SRCS})
      list(FILTER sources INCLUDE REGEX "^${unit}/")
      set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${unit})
    endforeach()
  endif()
  if(TIDEMARK_EDITING)
    list(FILTER ARG_SRCS INCLUDE REGEX "${TIDEMARK_EDITING}")
    set_property(SOURCE ${ARG_SRCS} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
  list(TRANSFORM ARG_DEPS PREPEND tidemark_)
  target_link_libraries(${target} PUBLIC ${ARG_DEPS} ${ARG_LIBS} PRIVATE tidemark_flags)
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM tidemark_pch_${ARG_PCH})
  endif()
endfunction()

# tidemark_library(NAME ...) declares the static library tidemark_NAME, where NAME is the name of the current folder.
# The header lib/PATH.h is included as "PATH.h".
function(tidemark_library name)
  add_library(tidemark_${name} STATIC)
  target_include_directories(tidemark_${name} PUBLIC ${PROJECT_SOURCE_DIR}/lib)
  tidemark_configure_target(tidemark_${name} ${ARGN})
endfunction()

# tidemark_schema(NAME FILE) compiles a Protocol Buffers schema for the lite runtime into the library tidemark_NAME.
# The header of lib/PATH.proto is included as "PATH.pb.h". The target tidemark_NAME_sources only runs protoc.
function(tidemark_schema name file)
  set(root ${PROJECT_SOURCE_DIR}/lib)
  set(generated ${PROJECT_BINARY_DIR}/generated)
  cmake_path(ABSOLUTE_PATH file)
  cmake_path(RELATIVE_PATH file BASE_DIRECTORY ${root} OUTPUT_VARIABLE stem)
  cmake_path(REMOVE_EXTENSION stem)
  set(sources ${generated}/${stem}.pb.h ${generated}/${stem}.pb.cc)
  add_custom_command(
    OUTPUT ${sources}
    COMMAND ${CMAKE_COMMAND} -E make_directory ${generated}
    COMMAND protobuf::protoc --proto_path=${root} --cpp_out=${generated} ${file}
    DEPENDS ${file} protobuf::protoc
    VERBATIM)
  add_custom_target(tidemark_${name}_sources DEPENDS ${sources})

  add_library(tidemark_${name} STATIC ${sources})
  add_dependencies(tidemark_${name} tidemark_${name}_sources)
  set_target_properties(tidemark_${name} PROPERTIES UNITY_BUILD OFF)
  target_include_directories(tidemark_${name} SYSTEM PUBLIC ${generated})
  # In recent versions, ThreadSanitizer adds a member to each message, so this library needs the sanitizers of its users.
  target_link_libraries(tidemark_${name} PUBLIC protobuf::libprotobuf-lite PRIVATE tidemark_sanitizer_flags)
endfunction()

# tidemark_test_program(NAME ...) declares a helper program for tests, built as bin/NAME.
function(tidemark_test_program name)
  add_executable(${name})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  tidemark_configure_target(${name} ${ARGN})
endfunction()

# Unit tests initialize only the fields that matter to them. This is a library so that its option follows -Wextra.
add_library(tidemark_unit_test_flags INTERFACE)
target_compile_options(tidemark_unit_test_flags INTERFACE -Wno-missing-field-initializers)

# tidemark_unit_test(NAME ...) declares the Catch2 program bin/NAME_test, which runs in the project's root folder.
# Test code is not optimized, because that takes much longer than running it.
function(tidemark_unit_test name)
  tidemark_test_program(${name}_test PCH catch ${ARGN})
  target_compile_options(${name}_test PRIVATE -O0)
  target_compile_definitions(${name}_test PRIVATE TIDEMARK_TEST_DATA="tests/data" TIDEMARK_SOURCE_DIR=".")
  target_link_libraries(${name}_test PRIVATE Catch2::Catch2WithMain tidemark_unit_test_flags)
  # Cases tagged [slow] take minutes under ASan.
  if(TIDEMARK_SANITIZE MATCHES address)
    set(filter "~[slow]~[.]") # with any filter, Catch2 also runs the hidden tests
  endif()
  # Recent versions of Catch2 shuffle the cases by default, so a failure might not repeat.
  add_test(NAME ${name} COMMAND ${name}_test --order decl ${filter} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS unit)
  add_dependencies(unit_tests ${name}_test)
endfunction()

tidemark_precompiled_header(common)
tidemark_precompiled_header(asio tidemark_asio)
