# Writes the C++ source that defines kCommit. See daemon/cli/commit.h. The file changes only if the commit does.
# Usage: cmake -DSOURCE_DIR=DIR -DOUTPUT=FILE -P commit.cmake
cmake_minimum_required(VERSION 3.25)

# `git archive` replaces this placeholder; see .gitattributes.
set(commit "$Format:%H$")
if(NOT "$ENV{TIDEMARK_COMMIT}" STREQUAL "")
  set(commit $ENV{TIDEMARK_COMMIT})
elseif(EXISTS ${SOURCE_DIR}/.git)
  # With --git-dir, Git also reads a checkout that belongs to another user, as in a build with sudo.
  set(git git --no-optional-locks -C ${SOURCE_DIR} --git-dir=.git)
  execute_process(COMMAND ${git} rev-parse HEAD OUTPUT_VARIABLE commit ERROR_QUIET)
  execute_process(COMMAND ${git} status --porcelain --untracked-files=no OUTPUT_VARIABLE changes ERROR_QUIET)
endif()

if(commit MATCHES "^[0-9a-f]+")
  string(SUBSTRING ${CMAKE_MATCH_0} 0 12 commit)
  if(changes)
    string(APPEND commit -dirty)
  endif()
else()
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT [[
#include "daemon/cli/commit.h"
const char* const tidemark::daemon::kCommit = "@commit@";
]])
