# What is not C++: the arrows between the rooms, and what deploy/ holds. What needs root, a registry or minutes (the image, the
# Kubernetes schemas) is run by tests/run.sh instead. Exit status 77 = the tool is not installed here; CI installs it.
if(TIDEMARK_SANITIZE)
  return() # it has nothing to find there, and the rules take minutes
endif()
find_program(TIDEMARK_PYTHON python3)
function(deploy_test name)
  add_test(NAME ${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()
if(TIDEMARK_PYTHON)
  deploy_test(layers ${TIDEMARK_PYTHON} tests/integration/layers_test.py)
  deploy_test(layers_self_test ${TIDEMARK_PYTHON} tests/integration/layers_test.py --self-test)
  deploy_test(alertmanager ${CMAKE_CURRENT_SOURCE_DIR}/alertmanager_test.sh)
  deploy_test(rules ${CMAKE_CURRENT_SOURCE_DIR}/rules_test.sh $<TARGET_FILE:tidemark>)
else()
  message(STATUS "python3 not found: the tests of the rooms' arrows and of the alert rules are left out")
endif()
