# Completes the static programs. The linker warns that getaddrinfo, getpwuid and dlopen need shared libraries at run
# time. host_setup.cc prevents that.
add_library(tidemark_host_setup OBJECT ${CMAKE_CURRENT_LIST_DIR}/host_setup.cc)
target_link_libraries(tidemark_host_setup PRIVATE tidemark_flags OpenSSL::Crypto)
target_link_libraries(tidemark PRIVATE tidemark_host_setup)
target_link_libraries(tidemark-cleanup PRIVATE tidemark_host_setup)

# Messages name the manual where the image and the packages install it; see lib/base/manual.h.
target_compile_definitions(tidemark_base PRIVATE TIDEMARK_MANUAL_FOLDER="/usr/share/doc/tidemark")
