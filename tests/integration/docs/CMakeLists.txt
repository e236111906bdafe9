# What the documentation says, held against the sources.
find_program(TIDEMARK_PYTHON python3)
if(TIDEMARK_PYTHON)
  add_test(NAME readme COMMAND ${TIDEMARK_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/readme_test.py ${PROJECT_SOURCE_DIR})
  add_test(NAME readme_self_test COMMAND ${TIDEMARK_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/readme_test.py --self-test)
else()
  message(STATUS "python3 not found: the test of the documentation is left out")
endif()
