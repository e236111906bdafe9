#!/usr/bin/env bash
# Builds the fuzz targets and runs each one under libFuzzer. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

mapfile -t all_targets < <(basename -s _fuzz.cc tests/fuzz/*_fuzz.cc)

usage() {
  cat <<TEXT
Usage: tests/fuzz/run.sh [SECONDS [TARGET...]]

Fuzzes each target for SECONDS (default: 60). A failed target does not stop later targets.
Targets (default: all): ${all_targets[*]}

Logs and failing inputs are in build/logs/fuzz. The next run continues from the inputs in build/fuzz/corpus.
To reproduce a failure, run build/fuzz/bin/fuzz_TARGET INPUT. After the fix, add the input to tests/fuzz/corpus/TARGET.
TEXT
}

seconds=${1:-60} targets=("${@:2}")
case $seconds in -h | --help) usage && exit ;; esac
# libFuzzer treats 0 as no time limit.
[[ $seconds =~ ^[1-9][0-9]*$ ]] || { usage >&2 && exit 2; }
((${#targets[@]} > 0)) || targets=("${all_targets[@]}")
for target in "${targets[@]}"; do
  [[ -f tests/fuzz/${target}_fuzz.cc ]] || { echo "Unknown target '$target'. See tests/fuzz/run.sh --help." >&2 && exit 2; }
done

deploy/install.sh build test fuzz
cmake --preset fuzz >/dev/null
cmake --build --preset fuzz -j "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" --target "${targets[@]/#/fuzz_}"

status=0 logs=build/logs/fuzz
for target in "${targets[@]}"; do
  corpus=build/fuzz/corpus/$target log=$logs/$target.log
  mkdir -p "$corpus" "$logs"
  # libFuzzer adds new inputs only to the first folder.
  if "build/fuzz/bin/fuzz_$target" -max_total_time="$seconds" -timeout=30 -artifact_prefix="$logs/$target-" \
    "$corpus" "tests/fuzz/corpus/$target" >"$log" 2>&1; then
    echo "$target: passed. $(tail -n 1 "$log")"
  else
    tail -n 60 "$log"
    echo "$target: FAILED, see $log"
    status=1
  fi
done
exit "$status"
