# Each folder in lib/ is a module of one or more static libraries.
# docs/development/architecture.md describes the modules and their dependencies.
cmake_minimum_required(VERSION 3.25)
project(tidemark VERSION 1.0.0 LANGUAGES CXX)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release, RelWithDebInfo or MinSizeRel" FORCE)
endif()
option(BUILD_TESTING "Build the tests (needs Catch2)" OFF)
option(CMAKE_UNITY_BUILD "Compile each library as one unit" ON)
option(TIDEMARK_WERROR "Warnings are errors (CI)" OFF)
option(TIDEMARK_FUZZ "Build the fuzz targets (clang only)" OFF)
set(TIDEMARK_SANITIZE "" CACHE STRING "Sanitizers, e.g. address,undefined")
set(TIDEMARK_EDITING "" CACHE STRING "Regular expression for the source files to compile outside their library's unit")
set(TIDEMARK_ARCH "" CACHE STRING "Architecture of a static build; see cmake/static/toolchain.cmake")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

if(NOT TIDEMARK_ARCH)
  include(cmake/linker.cmake)
endif()
include(cmake/dependencies.cmake)
include(cmake/targets.cmake)

# The daemon takes longest to compile. Declaring it first makes Ninja start it earlier.
add_subdirectory(daemon)
add_subdirectory(lib)
include(cmake/install.cmake)
if(TIDEMARK_ARCH)
  include(cmake/static/programs.cmake)
  include(cmake/static/packages.cmake)
endif()

if(BUILD_TESTING)
  enable_testing()
  add_subdirectory(tests)
endif()
