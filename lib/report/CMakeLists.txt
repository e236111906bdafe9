# Output formats: Prometheus metrics, JSON, CSV, terminal tables and the files of the web UI.
tidemark_library(report DEPS base detect formats model retention LIBS prometheus-cpp::core fmt::fmt)

file(GLOB ui_files CONFIGURE_DEPENDS ui/[a-z]*[a-z])
set(embed_ui ${PROJECT_SOURCE_DIR}/cmake/embed_ui.cmake)
add_custom_command(
  OUTPUT ui_files.cc
  COMMAND ${CMAKE_COMMAND} "-DFILES=${ui_files}" -DCHART_JS=${CHART_JS} -DOUTPUT=ui_files.cc -P ${embed_ui}
  DEPENDS ${ui_files} ${CHART_JS} ${embed_ui}
  VERBATIM)
target_sources(tidemark_report PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/ui_files.cc)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/ui_files.cc PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)
