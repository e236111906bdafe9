# CPack reads this file once for each format. packages.cmake describes the components.
if(CPACK_GENERATOR STREQUAL "TGZ")
  set(components tarball)
else()
  string(TOLOWER ${CPACK_GENERATOR} format)
  set(components Unspecified system ${format})
  # With DESTDIR, the systemd unit names the final path of the program instead of a path in CPack's staging folder.
  set(CPACK_SET_DESTDIR ON)
  set(CPACK_INSTALL_PREFIX /usr)
endif()

list(GET CPACK_INSTALL_CMAKE_PROJECTS 0 build_dir)
set(CPACK_INSTALL_CMAKE_PROJECTS "")
foreach(component ${components})
  list(APPEND CPACK_INSTALL_CMAKE_PROJECTS ${build_dir} tidemark ${component} /)
endforeach()
