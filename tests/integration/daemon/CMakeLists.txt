# The program as its user meets it: every command against a fake broker that refuses, lies or hangs.
find_program(TIDEMARK_PYTHON python3)
if(NOT TIDEMARK_PYTHON)
  message(STATUS "python3 not found: the tests of the running daemon are left out")
  return()
endif()
foreach(name serve signals refusals outages liveness sweeps redirects secrets tls command_line formats recording anonymize contract plan state one_pass restore names parts bookies)
  add_test(NAME daemon_${name}
           COMMAND ${CMAKE_COMMAND} -E env TIDEMARK=$<TARGET_FILE:tidemark> TIDEMARK_SANITIZE=${TIDEMARK_SANITIZE} PYTHONDONTWRITEBYTECODE=1
                   ${TIDEMARK_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(daemon_${name} PROPERTIES LABELS daemon TIMEOUT 600)
endforeach()
if(NOT TIDEMARK_SANITIZE) # a sanitizer wants to be loaded first
  foreach(library set_clock hanging_disk)
    string(REGEX REPLACE "^.*_" "" name ${library})
    string(TOUPPER ${library} variable)
    add_library(${library} MODULE ${library}.cc)
    target_link_libraries(${library} PRIVATE tidemark_flags ${CMAKE_DL_LIBS})
    add_test(NAME daemon_${name}
             COMMAND ${CMAKE_COMMAND} -E env TIDEMARK=$<TARGET_FILE:tidemark> TIDEMARK_${variable}_LIBRARY=$<TARGET_FILE:${library}> PYTHONDONTWRITEBYTECODE=1
                     ${TIDEMARK_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(daemon_${name} PROPERTIES LABELS daemon TIMEOUT 600)
  endforeach()
endif()
