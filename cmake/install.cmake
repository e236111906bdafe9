# Files installed by `cmake --install`. Nothing is written to /etc, so an upgrade cannot overwrite the configuration.
install(TARGETS tidemark tidemark-cleanup DESTINATION bin)
install(DIRECTORY config deploy/prometheus DESTINATION share/tidemark)
file(GLOB dashboards CONFIGURE_DEPENDS deploy/grafana/*.json)
install(FILES ${dashboards} DESTINATION share/tidemark/grafana)

# The unit is generated during installation, so that it follows `cmake --install --prefix`.
install(CODE "set(unit_template \"${PROJECT_SOURCE_DIR}/deploy/systemd/tidemark.service.in\")")
install(CODE [[
  get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
  set(binary "${prefix}/bin/tidemark")
  set(unit "${prefix}/lib/systemd/system/tidemark.service")
  message(STATUS "Installing: $ENV{DESTDIR}${unit}")
  configure_file("${unit_template}" "$ENV{DESTDIR}${unit}" @ONLY)
  list(APPEND CMAKE_INSTALL_MANIFEST_FILES "${unit}")
]])
