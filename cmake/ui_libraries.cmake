# Sets CHART_JS, REACT_JS and REACT_DOM_JS to the browser builds that the web UI embeds.

# Sets `variable` to the file in Debian's folder, or else to the same file from the npm package.
function(find_ui_library variable debian_folder package version path expected_sha256)
  cmake_path(GET path FILENAME name)
  find_file(${variable} ${name} PATHS ${debian_folder} NO_DEFAULT_PATH)
  if(${variable})
    return()
  endif()

  set(folder ${CMAKE_BINARY_DIR}/${package})
  set(archive ${folder}/${package}-${version}.tgz)
  set(alternative "pass -D${variable}=FILE with the ${name} of ${package} ${version}")
  find_program(NPM npm)
  if(NOT NPM)
    message(FATAL_ERROR "${name} was not found. Run deploy/install.sh, install npm, or ${alternative}.")
  endif()
  file(MAKE_DIRECTORY ${folder})
  execute_process(COMMAND ${NPM} pack --loglevel=error --no-update-notifier ${package}@${version} WORKING_DIRECTORY ${folder}
                  RESULT_VARIABLE status OUTPUT_QUIET)
  if(NOT status EQUAL 0)
    message(FATAL_ERROR "npm could not download ${package}. Fix the error above, or ${alternative}.")
  endif()
  file(SHA256 ${archive} sha256)
  if(NOT sha256 STREQUAL expected_sha256)
    message(FATAL_ERROR "${archive} has the checksum ${sha256} instead of ${expected_sha256}. Check npm's registry, or ${alternative}.")
  endif()
  file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${folder} PATTERNS package/${path})
  set(${variable} ${folder}/package/${path} CACHE FILEPATH "The ${name} of ${package}" FORCE)
endfunction()

find_ui_library(CHART_JS /usr/share/javascript/chart.js chart.js 3.9.1 dist/chart.min.js
                111e0751796f087a51e94dfed910ccfb1278fd30e584a6e48514dba9ae7e72c6)
find_ui_library(REACT_JS /usr/share/nodejs/react/umd react 18.2.0 umd/react.production.min.js
                a151f7caec911760e42b7a6f6f1dfcaba141fd11ff49e2af901a2eee0366297c)
find_ui_library(REACT_DOM_JS /usr/share/nodejs/react-dom/umd react-dom 18.2.0 umd/react-dom.production.min.js
                20a71e86b691f860c781f3732a85c7b3c63c4d3d9a803dca9dfe6ed0eb30e2ef)
