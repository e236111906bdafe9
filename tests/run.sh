#!/usr/bin/env bash
# Installs the dependencies, builds Tidemark and runs its tests. See --help.
# shellcheck disable=SC2317  # the stage functions are called by name
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2

usage() {
  cat <<'TEXT'
Usage: tests/run.sh [--all | STAGE...]
       tests/run.sh --extended [STAGE...]

--extended adds the lines marked with + to the named stages, or to all stages if none is named.

Default stages (together named "default"):
  unit         C++ unit tests, fuzz corpora and a short simulation
               + fuzzing with libFuzzer
  integration  recorded cases, the daemon against fake brokers, alert rules and documentation
               + line coverage by module
  pulsar       smoke test on one real Pulsar broker
               + benchmark of scan against a curl and jq loop

Added by .ci/run and --all:
  sanitizers   unit, replay and daemon tests under AddressSanitizer and UndefinedBehaviorSanitizer
               + the latter's pointer checks, the tests that are slow under them, and ThreadSanitizer
  lint         clang-format, shellcheck, pyflakes, and clang-tidy's coroutine checks

Added by --all:
  simulation   simulated weeks of traffic and faults, and disk forecasts
               + the long simulations and the soak test
  slow         slow integration tests: 100 kills, OpenAPI, alerts, dashboards, Helm (needs PyPI, npm and micromamba)
               + 1,000 kills, and the daemon's benchmarks
  ui           the web UI in headless Chromium (needs npm)
  versions     standalone Pulsar 2.8, 4.0 and 5.0; OAuth2, Prometheus history and the tutorial on 4.0 (needs npm)
               + Pulsar 2.10, 3.0 and 4.2
  cluster      real clusters with faults, full disks, TLS and 45 days of history, on Pulsar 4.0 and where 5.0 differs
               + the other tests that support Pulsar 5.0
  release      the static programs, packages and container image for this machine's architecture (needs root)
               + the other architecture under QEMU, and the image built from source
  tidy         all clang-tidy checks, one module at a time
               + one source file at a time

Added by --extended:
  portability  a build with conda-forge's current GCC and libraries, and a syntax check with libc++ (needs micromamba)

Dependencies come from apt. Without apt or root, the default stages take them from conda-forge.
A failed stage does not stop later stages. Logs are in build/logs.
TEXT
}

jobs=$(nproc)
extended=false
skip_status=77 # a stage that cannot run prints the reason and exits with this status
slow_under_asan="(cases_test and not test_replay) or demo_test or test_findings_are_unchanged" # a pytest -k expression
export PYTHONDONTWRITEBYTECODE=1

install_packages() { deploy/install.sh "$@" && source deploy/activate.sh; }

# build PRESET [TARGET...]: builds, and selects that build for the run_* functions.
build() {
  export TIDEMARK_BUILD_DIR=$PWD/build/$1
  install_packages build test && cmake --preset "$1" -DBUILD_TESTING=ON >/dev/null &&
    ninja -C "build/$1" -j "$jobs" "${@:2}"
}
run_ctest() { ctest --test-dir "$TIDEMARK_BUILD_DIR" -j "$jobs" --timeout 900 --no-tests=error --output-on-failure "$@"; }
run_pytest() { "$TIDEMARK_PYTHON" -m pytest -q -ra "$@"; }
run_e2e() { deploy/install.sh pulsar && build default tidemark tidemark-cleanup && tests/e2e/run.sh "$@"; }
install_node() { command -v npm >/dev/null || deploy/install.sh node; }

# check COMMAND...: runs one part of a stage. If it fails, the stage continues and is reported as failed.
check() {
  "$@"
  local status=$?
  ((status == 0)) || [[ $stage_status != 0 && $stage_status != "$skip_status" ]] || stage_status=$status
}
check_if_extended() { ! "$extended" || check "$@"; }

run_stage() {
  local stage_status=0
  check "stage_$1"
  return "$stage_status"
}

# run_sanitized PRESET SANITIZERS [PYTEST_OPTION...]
run_sanitized() {
  build "$1" || return
  check run_ctest -LE 'simulation|extended'
  TIDEMARK_SANITIZE=$2 run_pytest tests/integration/{api,cases,daemon} -m "not slow" -n $((2 * jobs)) "${@:3}"
}

run_slow_under_asan() {
  local program
  build asan all poll_recording || return
  for program in build/asan/bin/*_test; do check "$program"; done
  TIDEMARK_SANITIZE=address,undefined run_pytest tests/integration/{cases,daemon} -k "$slow_under_asan" -n "$jobs"
}

run_coverage() {
  deploy/install.sh coverage && mkdir -p build/coverage && find build/coverage -name '*.gcda' -delete || return
  # Like a sanitized build, this one is too slow and too large for the tests' limits on time and memory.
  check run_sanitized coverage gcov
  tests/coverage_report.py build/coverage
}

run_benchmarks() {
  build release tidemark && tests/bench/scale_bench.py && tests/bench/ledgers_bench.py build/release/daemon/tidemark &&
    build release tidemark-cleanup && tests/bench/cleanup_bench.py
}

stage_unit() {
  build default || return
  check run_ctest -LE 'simulation|extended'
  check_if_extended tests/fuzz/run.sh
}

stage_integration() {
  build default || return
  # These tests mostly wait for polls, so two of them share a core.
  check run_pytest tests/integration -m "not slow" -n $((2 * jobs))
  check_if_extended run_coverage
}

stage_pulsar() {
  check run_e2e smoke
  check_if_extended run_e2e bench
  check_if_extended run_e2e defaults
}

stage_sanitizers() {
  check run_sanitized asan-quick address,undefined -k "not ($slow_under_asan)"
  check_if_extended run_sanitized asan address,undefined -k "not ($slow_under_asan)"
  check_if_extended run_slow_under_asan
  check_if_extended run_sanitized tsan thread
}

stage_lint() { deploy/install.sh build lint && tests/lint.sh; }

stage_simulation() {
  build default || return
  check run_ctest -L simulation -LE extended
  check_if_extended run_pytest tests/simulation
  check_if_extended run_ctest -L extended
}

stage_slow() {
  local tool
  install_node && deploy/install.sh busybox && build default || return
  check run_pytest tests/integration -m slow -n $((2 * jobs)) --dist loadscope
  TIDEMARK_KILLS=1000 check_if_extended run_pytest tests/integration/daemon/state_test.py::Kills -m slow
  check_if_extended run_benchmarks
  # Without these tools, pytest has skipped the chart's tests, and the stage must not be reported as passed.
  for tool in helm kubectl etcd kube-apiserver kube-controller-manager; do deploy/helm/tools.sh "$tool" >/dev/null || return; done
}

stage_ui() { install_node && deploy/install.sh browser && build default tidemark tidemark-cleanup && run_pytest tests/ui; }
stage_versions() { install_node && run_e2e versions "${e2e_options[@]}"; }

stage_cluster() {
  deploy/install.sh aged || return
  check run_e2e cluster "${e2e_options[@]}" -k "not ReadCacheThrash"
  # This scenario must prefetch 4,000 large entries per second, so it cannot share the CPU with other clusters.
  check run_e2e cluster "${e2e_options[@]}" -k ReadCacheThrash -n 0
}

stage_release() {
  local architectures=(amd64 arm64)
  ((EUID == 0)) || { echo "the tests of the release need root" && return "$skip_status"; }
  "$extended" || architectures=("$(dpkg --print-architecture)")
  deploy/release.sh "${architectures[@]}" && install_packages test pulsar packages image || return
  TIDEMARK_ARCHITECTURES=${architectures[*]} check run_pytest tests/release
  check tests/e2e/run.sh release
  check tests/integration/deploy/image_test.sh --build-context roots=build/image
  check_if_extended tests/integration/deploy/image_test.sh
}

stage_tidy() {
  deploy/install.sh build lint || return
  check tests/lint.sh tidy
  check_if_extended tests/lint.sh tidy-files
}

stage_portability() {
  check tests/portability.sh libc++
  check tests/portability.sh gcc
}

listed_stages() { sed -nE 's/^  ([a-z]+) .*/\1/p'; }
stages=() e2e_options=()
for argument in "${@:-default}"; do
  case $argument in
    -h | --help) usage && exit ;;
    --all) mapfile -t stages < <(usage | sed '/^Added by --extended/,$d' | listed_stages) ;;
    --extended) extended=true e2e_options=(--extended) ;;
    default) stages+=(unit integration pulsar) ;;
    *)
      [[ $(type -t "stage_$argument") == function ]] || { echo "Unknown stage '$argument'. See tests/run.sh --help." >&2 && exit 2; }
      stages+=("$argument")
      ;;
  esac
done
((${#stages[@]})) || mapfile -t stages < <(usage | listed_stages)

if [[ " ${stages[*]} " == *" pulsar "* ]]; then install_packages build test pulsar || exit 1; fi

# Java and buildah need / to be a mount point. In a plain chroot, make it one in a private mount namespace.
if ((EUID == 0)) && ! mountpoint -q /; then
  exec unshare --mount --propagation unchanged sh -c 'mount --bind / /mnt && mount --make-rprivate /mnt &&
    mount -t proc proc /mnt/proc && mount --rbind /dev /mnt/dev && exec chroot /mnt "$@"' sh "$PWD/tests/run.sh" "$@"
fi

mkdir -p build/logs
if [[ " ${stages[*]} " == *" pulsar "* ]]; then
  # Download Pulsar during the build. If this fails, the pulsar stage tries again and reports the error.
  tests/e2e/run.sh fetch >build/logs/fetch.log 2>&1 &
fi

passed=0 failed=0 skipped=0 summary=()
for stage in "${stages[@]}"; do
  echo "== Stage $((${#summary[@]} + 1))/${#stages[@]}: $stage"
  log=build/logs/$stage.log start=$SECONDS
  if [[ $stage == integration && " ${stages[*]} " == *" integration "*"sanitizers "* ]]; then
    # The integration tests leave the CPU partly idle. If this build fails, the sanitizers stage reports the error.
    (renice -n 19 -p "$BASHPID" && build asan-quick) >build/logs/asan-quick.log 2>&1 &
  fi
  [[ $stage != sanitizers ]] || wait
  run_stage "$stage" </dev/null 2>&1 | tee "$log"
  case ${PIPESTATUS[0]} in
    0) passed=$((passed + 1)) result=passed ;;
    "$skip_status") skipped=$((skipped + 1)) result="skipped: $(tail -n 1 "$log")" ;;
    *) failed=$((failed + 1)) result="FAILED, see $log" ;;
  esac
  summary+=("$(printf '%-12s %5d s  %s' "$stage" $((SECONDS - start)) "$result")")
done

printf '%s\n' "== Finished in $SECONDS s" "${summary[@]}" "stages: $passed passed, $failed failed, $skipped skipped"
((failed == 0))
