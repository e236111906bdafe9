# The demo with all simulated incidents, for the tests of the API, the web UI, the alerts and the dashboards.
tidemark_test_program(incident_demo PCH asio DEPS daemon SRCS incident_demo.cc)
add_dependencies(integration_helpers incident_demo)

# LD_PRELOAD libraries for clock_test.py, disk_test.py, reused_address_test.py and the cleanup's tests.
# They cannot be combined with a sanitizer, whose runtime must load first.
if(NOT TIDEMARK_SANITIZE)
  foreach(library set_clock hanging_disk fake_dns)
    add_library(${library} MODULE ${library}.cc)
    target_link_libraries(${library} PRIVATE tidemark_flags ${CMAKE_DL_LIBS})
    set_target_properties(${library} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
    add_dependencies(integration_helpers ${library})
  endforeach()
endif()
