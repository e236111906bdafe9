# The unit tests are a few large programs, because each program compiles the same headers and builders again.
# The folders are grouped so that each program takes about the same memory to compile.

# unit_test_program(NAME ... FOLDERS FOLDER...) declares bin/NAME_test from the source files in and below the folders.
function(unit_test_program name)
  cmake_parse_arguments(ARG "" "" "FOLDERS" ${ARGN})
  list(TRANSFORM ARG_FOLDERS APPEND /*.cc)
  file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${ARG_FOLDERS})
  list(REMOVE_ITEM sources report/print_samples.cc)
  tidemark_unit_test(${name} SRCS ${sources} ${ARG_UNPARSED_ARGUMENTS})
endfunction()

unit_test_program(base DEPS base config http pulsar sim LIBS tidemark_rapidjson
                  FOLDERS base config http pulsar sim)
unit_test_program(detector DEPS advice detector model poller FOLDERS advice detector model)
unit_test_program(poller DEPS detector history poller topics FOLDERS history poller topics)
unit_test_program(output DEPS daemon LIBS tidemark_rapidjson FOLDERS cleanup daemon exporter monitor plan report web)

# Used by tests/integration/report.
tidemark_test_program(report_samples SRCS report/print_samples.cc report/samples.cc DEPS exporter report)
add_dependencies(integration_helpers report_samples)
