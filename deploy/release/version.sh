#!/usr/bin/env bash
# Prints the version that CMakeLists.txt declares.
sed -nE 's/^project\(tidemark VERSION ([0-9.]+).*/\1/p' "$(dirname "${BASH_SOURCE[0]}")/../../CMakeLists.txt"
