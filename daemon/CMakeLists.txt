# The programs tidemark (commands/ and server/) and tidemark-cleanup (cleanup/). Both use cli/ and sources/.

# All of tidemark but main() is a library, so that tests can link it.
file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS cli/*.cc commands/*.cc server/*.cc sources/*.cc)
list(REMOVE_ITEM sources commands/main.cc)
tidemark_library(daemon PCH asio SRCS ${sources} UNITS cli DEPS cleanup monitor sim web LIBS CLI11::CLI11)
target_include_directories(tidemark_daemon PUBLIC ${PROJECT_SOURCE_DIR})

# This target runs in every build, so that the commit is never stale.
set(commit ${CMAKE_CURRENT_BINARY_DIR}/commit.cc)
add_custom_target(tidemark_commit BYPRODUCTS ${commit} VERBATIM
                  COMMAND ${CMAKE_COMMAND} -DSOURCE_DIR=${PROJECT_SOURCE_DIR} -DOUTPUT=${commit} -P ${PROJECT_SOURCE_DIR}/cmake/commit.cmake)

# In tidemark_daemon, a generated source would delay its compilation until all the libraries that it uses are built.
add_library(tidemark_generated STATIC ${commit})
target_include_directories(tidemark_generated PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(tidemark_daemon PRIVATE tidemark_generated)

add_executable(tidemark commands/main.cc)
target_link_libraries(tidemark PRIVATE tidemark_daemon tidemark_flags)

file(GLOB cleanup_sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS cleanup/*.cc)
add_executable(tidemark-cleanup)
tidemark_configure_target(tidemark-cleanup PCH asio SRCS ${cleanup_sources} DEPS daemon)
