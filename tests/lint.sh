#!/usr/bin/env bash
# Static checks of the tracked files.
#
# Usage: tests/lint.sh [CHECK...]    The default is every check except tidy.
#   format      clang-format
#   shell       shellcheck
#   python      pyflakes
#   coroutines  clang-tidy's coroutine checks on the modules that define a coroutine
#   tidy        all clang-tidy checks on lib/ and daemon/; also proves that each file compiles without a unity build
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 1

# in_batches SIZE COMMAND...: runs the command in parallel on the file names read from standard input.
in_batches() { xargs -r -d '\n' -P "$(nproc)" -n "$@"; }

clang_tidy() { in_batches 1 clang-tidy-19 --quiet "$@" 2>&1 | sed -E '/^[0-9]+ warnings? generated/d'; }

# Checks the unity build's files, so that Asio is parsed once per module instead of once per source file.
check_coroutines() {
  cmake --preset tidy -B build/lint -DCMAKE_UNITY_BUILD=ON >/dev/null || return
  git grep -lwE 'co_(await|return)' 'lib/*.cc' 'daemon/*.cc' | grep -rlFf - --include='unity_*.cxx' build/lint | sort |
    clang_tidy -p build/lint --checks='-*,*coroutine*'
}

(($#)) || set -- format shell python coroutines
failed=0
for check in "$@"; do
  echo "lint: $check"
  case $check in
    format) git ls-files '*.cc' '*.h' | in_batches 40 clang-format-19 --dry-run -Werror ;;
    shell) git ls-files '*.sh' .ci 'deploy/release/deb/p*' | in_batches 40 shellcheck ;;
    python) git ls-files '*.py' | in_batches 40 pyflakes3 ;;
    coroutines) check_coroutines ;;
    tidy) cmake --preset tidy >/dev/null && git ls-files 'lib/*.cc' 'daemon/*.cc' | clang_tidy -p build/tidy ;;
    *) echo "Unknown check '$check'. Use format, shell, python, coroutines or tidy." >&2 && exit 2 ;;
  esac || failed=1
done
exit "$failed"
