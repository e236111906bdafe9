# The third-party libraries. deploy/install.sh lists their Debian packages, and environment.yml those of conda-forge.
find_package(Threads REQUIRED)
if(TIDEMARK_ARCH)
  include(cmake/static/dependencies.cmake)
else()
  include(cmake/shared_dependencies.cmake)
endif()

# RapidJSON ships no target. kParse flags are given per call; std::string support is wanted everywhere.
add_library(tidemark_rapidjson INTERFACE)
target_include_directories(tidemark_rapidjson SYSTEM INTERFACE ${RAPIDJSON_INCLUDE_DIRS})
target_compile_definitions(tidemark_rapidjson INTERFACE RAPIDJSON_HAS_STDSTRING=1)

# Beast and Asio are compiled once, in lib/http/impl_src.cc.
add_library(tidemark_asio INTERFACE)
target_link_libraries(tidemark_asio INTERFACE Boost::headers OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
target_compile_definitions(tidemark_asio INTERFACE BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION
                                                   BOOST_ASIO_NO_DEPRECATED)

# Boost.System's result is header only.
add_library(tidemark_boost INTERFACE)
target_link_libraries(tidemark_boost INTERFACE Boost::headers)

include(cmake/ui_libraries.cmake)
