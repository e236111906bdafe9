# Links with mold, which is faster than the default linker, if it is installed and works with the compiler.
include(CheckLinkerFlag)

set(mold_options -fuse-ld=mold)
# GCC 16 adds libatomic through a linker script that mold 2.40 cannot parse. Tidemark does not need that library.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 16)
  list(APPEND mold_options -fno-link-libatomic)
endif()
check_linker_flag(CXX "${mold_options}" TIDEMARK_USE_MOLD)
if(TIDEMARK_USE_MOLD)
  add_link_options(${mold_options})
endif()
