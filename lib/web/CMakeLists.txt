# The HTTP API and the web UI.
tidemark_library(web PCH asio DEPS advice base config detector exporter history http model monitor plan poller pulsar report)
target_compile_definitions(tidemark_web PUBLIC TIDEMARK_VERSION="${PROJECT_VERSION}")

set(ui_folder ${CMAKE_CURRENT_SOURCE_DIR}/ui)
file(GLOB_RECURSE ui_files CONFIGURE_DEPENDS ${ui_folder}/[a-z]*[a-z])
set(embed_ui ${PROJECT_SOURCE_DIR}/cmake/embed_ui.cmake)
add_custom_command(
  OUTPUT ui_files.cc
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${ui_folder} "-DFILES=${ui_files}" -DCHART_JS=${CHART_JS} -DREACT_JS=${REACT_JS}
          -DREACT_DOM_JS=${REACT_DOM_JS} -DOUTPUT=ui_files.cc -P ${embed_ui}
  DEPENDS ${ui_files} ${CHART_JS} ${REACT_JS} ${REACT_DOM_JS} ${embed_ui}
  VERBATIM)

# In tidemark_web, a generated source would delay its compilation until all the libraries that it uses are built.
add_library(tidemark_ui_files STATIC ${CMAKE_CURRENT_BINARY_DIR}/ui_files.cc)
target_include_directories(tidemark_ui_files PRIVATE ${PROJECT_SOURCE_DIR}/lib)
target_link_libraries(tidemark_web PRIVATE tidemark_ui_files)
