#!/usr/bin/env bash
# Compiles Tidemark with the newest compilers and libraries that environment.yml allows. Warnings are errors.
#
# Usage: tests/portability.sh libc++|gcc
#   libc++  check the syntax of lib/ and daemon/ with Clang and libc++; the libraries cannot be linked with it
#   gcc     build everything with GCC, and run the unit tests
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

[[ ${1:-} == libc++ || ${1:-} == gcc ]] || { echo "Usage: tests/portability.sh libc++|gcc" >&2 && exit 2; }
build=build/portability/$1
# An environment in build/conda would replace the system's tools in the other parts of tests/run.sh too.
prefix=$PWD/build/portability/conda
deploy/conda.sh "$prefix" clangxx libcxx-devel
export PATH=$prefix/bin:$PATH CMAKE_PREFIX_PATH=$prefix

if [[ $1 == gcc ]]; then
  CXX=g++ cmake --preset default -B "$build" -DTIDEMARK_WERROR=ON -DBUILD_TESTING=ON >/dev/null
  ninja -C "$build" -j "$(nproc)" -k 0
  ctest --test-dir "$build" -j "$(nproc)" -L 'unit|short_simulation' --no-tests=error --output-on-failure
else
  CXX=clang++ cmake --preset debug -B "$build" -DTIDEMARK_WERROR=ON -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON >/dev/null
  ninja -C "$build" tidemark_generated tidemark_state_schema_sources
  jq -r '.[].command + " -stdlib=libc++ -fsyntax-only -Wno-unused-command-line-argument"' "$build/compile_commands.json" |
    xargs -d '\n' -n 1 -P "$(nproc)" sh -c
fi
