# Everything but main() is a library, so that tests can link it.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
list(REMOVE_ITEM sources main.cc cleanup_tool/main.cc)
tidemark_library(daemon PCH asio SRCS ${sources} DEPS cleanup collect detect recording report restore settings sim storage LIBS CLI11::CLI11)
target_compile_definitions(tidemark_daemon PUBLIC TIDEMARK_VERSION="${PROJECT_VERSION}")

add_executable(tidemark main.cc)
target_link_libraries(tidemark PRIVATE tidemark_daemon tidemark_flags)

add_executable(tidemark-cleanup)
tidemark_configure_target(tidemark-cleanup PCH asio SRCS cleanup_tool/main.cc DEPS daemon)
