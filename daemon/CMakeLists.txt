# The programs tidemark (in tidemark/) and tidemark-cleanup (in cleanup/), and the code that both use (in shared/).
# Do not add tidemark/ with add_subdirectory(), because its build folder would have the path of the program.

foreach(folder shared tidemark cleanup)
  file(GLOB_RECURSE ${folder}_sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${folder}/*.cc)
endforeach()

# All of tidemark but main() is a library, so that tests can link it. As one unit, it would take over 2 GB to compile.
list(REMOVE_ITEM tidemark_sources tidemark/main.cc)
set_source_files_properties(${shared_sources} PROPERTIES UNITY_GROUP shared)
set_source_files_properties(${tidemark_sources} PROPERTIES UNITY_GROUP tidemark)
tidemark_library(daemon PCH asio SRCS ${shared_sources} ${tidemark_sources} DEPS advice cleanup config detector exporter history plan poller report sim LIBS CLI11::CLI11)
set_target_properties(tidemark_daemon PROPERTIES UNITY_BUILD_MODE GROUP)
target_include_directories(tidemark_daemon PUBLIC ${PROJECT_SOURCE_DIR})
target_compile_definitions(tidemark_daemon PUBLIC TIDEMARK_VERSION="${PROJECT_VERSION}")

set(ui_folder ${CMAKE_CURRENT_SOURCE_DIR}/tidemark/web/ui)
file(GLOB_RECURSE ui_files CONFIGURE_DEPENDS ${ui_folder}/[a-z]*[a-z])
set(embed_ui ${PROJECT_SOURCE_DIR}/cmake/embed_ui.cmake)
add_custom_command(
  OUTPUT ui_files.cc
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${ui_folder} "-DFILES=${ui_files}" -DCHART_JS=${CHART_JS} -DREACT_JS=${REACT_JS}
          -DREACT_DOM_JS=${REACT_DOM_JS} -DOUTPUT=ui_files.cc -P ${embed_ui}
  DEPENDS ${ui_files} ${CHART_JS} ${REACT_JS} ${REACT_DOM_JS} ${embed_ui}
  VERBATIM)

# This target runs in every build, so that the commit is never stale.
set(commit ${CMAKE_CURRENT_BINARY_DIR}/commit.cc)
add_custom_target(tidemark_commit BYPRODUCTS ${commit} VERBATIM
                  COMMAND ${CMAKE_COMMAND} -DSOURCE_DIR=${PROJECT_SOURCE_DIR} -DOUTPUT=${commit} -P ${PROJECT_SOURCE_DIR}/cmake/commit.cmake)

# In tidemark_daemon, generated sources would delay its compilation until all the libraries that it uses are built.
add_library(tidemark_generated STATIC ${CMAKE_CURRENT_BINARY_DIR}/ui_files.cc ${commit})
target_include_directories(tidemark_generated PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(tidemark_daemon PRIVATE tidemark_generated)

add_executable(tidemark tidemark/main.cc)
target_link_libraries(tidemark PRIVATE tidemark_daemon tidemark_flags)

add_executable(tidemark-cleanup)
tidemark_configure_target(tidemark-cleanup PCH asio SRCS ${cleanup_sources} DEPS daemon)
