#!/usr/bin/env bash
# Installs the dependencies, builds Tidemark and runs its tests. See --help.
# shellcheck disable=SC2317  # the part_* functions are called by name
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2

usage() {
  cat <<'TEXT'
Usage: tests/run.sh [full | release | PART...]

tests/run.sh runs these parts:
  unit         C++ unit tests and the fuzz corpora
  golden       screens, plans and metrics, compared with text files
  cases        recorded cases, replayed and polled over HTTP
  pulsar       smoke tests on real Pulsar brokers, two at a time

.ci/run adds:
  integration  both programs against fake brokers, the API, the deployment files, the documentation,
               and the names and files of earlier releases
  shortcut     the shortcut for healthy topics, compared with evaluating every topic in every poll
  notices      nightly cleanups with a notice period, over simulated months
  lint         clang-format, shellcheck, ruff and clang-tidy's coroutine checks; on new files also
               all clang-tidy checks, ESLint, TypeScript and mypy (needs PyPI and npm)
  alerts       unit tests of the alert rules
  pages        every page of the web UI in headless Chromium, without an error in the console

tests/run.sh full runs all of the above, and adds:
  sanitizers   unit, replay and daemon tests under AddressSanitizer and UndefinedBehaviorSanitizer
  simulation   simulated weeks of traffic and faults, the forecast and advice scores, and short benchmark runs
  slow         100 kills of the daemon, OpenAPI, notifications, dashboards and Helm (needs PyPI, npm and micromamba)
  ui           all tests of the web UI, instead of `pages` (needs npm)
  standalone   all tests on a standalone Pulsar 4.0, with OAuth2, Prometheus and the tutorial (needs npm)
  cluster      real Pulsar 4.0 clusters with faults, full disks, TLS and 45 days of history

tests/run.sh release runs:
  versions     the standalone tests on Pulsar 2.8 to 5.0, and the cluster tests on 5.0
  packages     the static programs, packages and container image for both architectures (needs root)
  tidy         all clang-tidy checks on lib/ and daemon/
  fuzz         fuzzing with libFuzzer
  portability  a build with conda-forge's current GCC, and a syntax check with libc++ (needs micromamba)
  long         long simulations, the soak test, 1,000 kills, and the longest tests on real clusters
  operations   pages through restarts and network faults on a real cluster, with default intervals (needs root)
  instrumented all checks of UndefinedBehaviorSanitizer, the tests that `sanitizers` omits, and ThreadSanitizer
  coverage     line coverage by module
  benchmarks   benchmarks on fake and real brokers

tests/run.sh update rewrites the golden files and the generated reference pages. Read the diff afterward.

Dependencies come from apt. Without apt or root, the default parts take them from conda-forge.
A failed part does not stop later parts. Logs are in build/logs.
TEXT
}

default_parts=(unit golden cases pulsar)
full_parts=("${default_parts[@]}" integration lint alerts sanitizers simulation slow ui standalone cluster)
release_parts=(versions packages tidy fuzz portability long operations instrumented coverage benchmarks)

jobs=$(nproc)
waiting_jobs=$((4 * jobs)) # integration tests mostly wait for polls, so several share a core
skip_status=77             # a part that cannot run prints the reason and exits with this status
slow_under_asan="(cases_test and not test_replay) or demo_test or failed_requests_test or test_findings_are_unchanged" # a pytest -k expression
export PYTHONDONTWRITEBYTECODE=1

install_packages() { deploy/install.sh "$@" && source deploy/activate.sh; }
install_node() { command -v npm >/dev/null || deploy/install.sh node; }

# build PRESET TARGET...: builds, and selects that build for the run_* functions.
build() {
  export TIDEMARK_BUILD_DIR=$PWD/build/$1
  install_packages build test || return
  cmake --preset "$1" -DBUILD_TESTING=ON >/dev/null || return
  ninja -C "build/$1" -j "$jobs" "${@:2}"
}
run_ctest() { ctest --test-dir "$TIDEMARK_BUILD_DIR" -j "$jobs" --timeout 900 --no-tests=error --output-on-failure "$@"; }
run_pytest() { "$TIDEMARK_PYTHON" -m pytest -q -ra "$@"; }
run_e2e() { deploy/install.sh pulsar && build default programs && tests/e2e/run.sh "$@"; }

# check COMMAND...: runs one step of a part. If it fails, the part continues and is reported as failed.
check() {
  "$@"
  local status=$?
  ((status != 0)) || return 0
  if ((part_status == 0 || part_status == skip_status)); then part_status=$status; fi
}

run_part() {
  local part_status=0
  check "part_$1"
  return "$part_status"
}

# run_instrumented PRESET SANITIZERS [PYTEST_OPTION...]
run_instrumented() {
  build "$1" programs unit_tests simulate incident_demo || return
  check run_ctest -L 'unit|short_simulation'
  TIDEMARK_SANITIZE=$2 run_pytest tests/integration/{api,cases,daemon,golden} -m "not slow" -n $((2 * jobs)) "${@:3}"
}

# Built alone in part_cases, poll_recording would leave the other cores idle.
part_unit() { build default programs unit_tests poll_recording && run_ctest -L unit; }
part_golden() { build default programs && run_pytest tests/integration/golden; }
part_cases() { build default programs poll_recording && run_pytest tests/integration/cases -m "not slow" -n "$waiting_jobs"; }

part_integration() {
  build default programs integration_helpers || return
  run_pytest tests/integration --ignore tests/integration/golden --ignore tests/integration/cases \
    -m "not slow and not alerts" -n "$waiting_jobs"
}

part_shortcut() { build default simulate && run_ctest -R '^compact$'; }
part_notices() { build default simulate && run_ctest -R '^notices$'; }
part_pulsar() { run_e2e smoke; }
part_lint() { install_node && deploy/install.sh build test lint && tests/lint.sh; }

part_alerts() {
  install_packages test || return
  [[ -z $TIDEMARK_CONDA ]] || { echo "the alert rules need Debian's promtool" && return "$skip_status"; }
  run_pytest tests/integration/deploy -m alerts -n "$jobs"
}

part_sanitizers() { run_instrumented asan-quick address,undefined -k "not ($slow_under_asan)"; }
part_simulation() { build default simulate benchmarks && run_ctest -L 'simulation|benchmark'; }

part_slow() {
  local tool
  install_node && deploy/install.sh busybox && build default programs integration_helpers || return
  check run_pytest tests/integration -m slow -n $((2 * jobs)) --dist loadscope
  # Without these tools, pytest has skipped the chart's tests, and the part must not be reported as passed.
  for tool in helm kubectl etcd kube-apiserver kube-controller-manager; do deploy/helm/tools.sh "$tool" >/dev/null || return; done
}

part_ui() { install_node && deploy/install.sh browser && build default programs incident_demo && run_pytest tests/ui; }

part_pages() {
  source deploy/activate.sh
  [[ -z $TIDEMARK_CONDA ]] || { echo "the web UI's tests need Debian's Chromium" && return "$skip_status"; }
  deploy/install.sh browser && build default programs && run_pytest tests/ui/pages_test.py
}

part_standalone() { install_node && run_e2e standalone; }

# part_cluster [VERSION...]
part_cluster() {
  deploy/install.sh aged || return
  check run_e2e cluster "$@" -k "not ReadCacheThrash"
  # This scenario must prefetch 4,000 large entries per second, so it cannot share the CPU with other clusters.
  check run_e2e cluster "$@" -k ReadCacheThrash -n 0
}

part_versions() {
  check run_e2e standalone 2.8.2 2.10.5 3.0.7 4.2.4 5.0.1 -k "not tutorial_test" # the tutorial has its own version
  check part_cluster 5.0.1
}

part_packages() {
  ((EUID == 0)) || { echo "the tests of the packages need root" && return "$skip_status"; }
  deploy/release.sh amd64 arm64 && install_packages test pulsar packages image || return
  TIDEMARK_ARCHITECTURES="amd64 arm64" check run_pytest tests/release
  check tests/e2e/run.sh release
  check tests/integration/deploy/image_test.sh --build-context roots=build/image
  check tests/integration/deploy/image_test.sh
}

part_tidy() { deploy/install.sh build lint && tests/lint.sh tidy tidy-files; }
part_fuzz() { tests/fuzz/run.sh; }

part_portability() {
  check tests/portability.sh libc++
  check tests/portability.sh gcc
}

part_long() {
  build default programs simulate || return
  check run_ctest -L long
  check run_pytest tests/simulation
  TIDEMARK_KILLS=1000 check run_pytest tests/integration/daemon/state_test.py::Kills -m slow
  check run_e2e long
}

part_operations() { deploy/install.sh aged busybox network && run_e2e operations; }

# Runs the tests that are too slow for part_sanitizers.
run_slow_under_asan() {
  local program
  build asan programs unit_tests poll_recording incident_demo || return
  for program in build/asan/bin/*_test; do check "$program"; done
  TIDEMARK_SANITIZE=address,undefined run_pytest tests/integration/{cases,daemon} -k "$slow_under_asan" -n "$jobs"
}

part_coverage() {
  deploy/install.sh coverage && build coverage integration_helpers || return
  find build/coverage -name '*.gcda' -delete
  # Like a sanitized build, this one is too slow and too large for the tests' limits on time and memory.
  check run_instrumented coverage gcov
  tests/coverage_report.py build/coverage
}

part_instrumented() {
  check run_instrumented asan address,undefined -k "not ($slow_under_asan)"
  check run_slow_under_asan
  build tsan integration_helpers || return
  check run_instrumented tsan thread
}

part_benchmarks() {
  build release programs || return
  check tests/bench/scale_bench.py
  check tests/bench/memory_bench.py
  check tests/bench/ledgers_bench.py build/release/daemon/tidemark
  check tests/bench/cleanup_bench.py
  check "$TIDEMARK_PYTHON" tests/bench/latency_bench.py
  check "$TIDEMARK_PYTHON" tests/bench/growth_bench.py
  deploy/install.sh browser && check tests/bench/ui_bench.py
  check run_e2e bench
  check run_e2e defaults
  check run_e2e prometheus
}

part_update() {
  export TIDEMARK_UPDATE_GOLDEN=1
  check part_golden
  build default unit_tests && run_ctest -R '^(base|detector|output)$'
}

parts=()
for argument in "${@:-default}"; do
  case $argument in
    -h | --help) usage && exit ;;
    default) parts+=("${default_parts[@]}") ;;
    full) parts+=("${full_parts[@]}") ;;
    release) parts+=("${release_parts[@]}") ;;
    *)
      [[ $(type -t "part_$argument") == function ]] || { echo "Unknown part '$argument'. See tests/run.sh --help." >&2 && exit 2; }
      parts+=("$argument")
      ;;
  esac
done

if [[ " ${parts[*]} " == *" pulsar "* ]]; then install_packages build test pulsar || exit 1; fi

# Java and buildah need / to be a mount point. In a plain chroot, make it one in a private mount namespace.
if ((EUID == 0)) && ! mountpoint -q /; then
  exec unshare --mount --propagation unchanged sh -c 'mount --bind / /mnt && mount --make-rprivate /mnt &&
    mount -t proc proc /mnt/proc && mount --rbind /dev /mnt/dev && exec chroot /mnt "$@"' sh "$PWD/tests/run.sh" "$@"
fi

mkdir -p build/logs
if [[ " ${parts[*]} " == *" pulsar "* ]]; then
  # Download Pulsar during the build. If this fails, the pulsar part tries again and reports the error.
  tests/e2e/run.sh fetch >build/logs/fetch.log 2>&1 &
fi

passed=0 failed=0 skipped=0 summary=()
for part in "${parts[@]}"; do
  echo "== Part $((${#summary[@]} + 1))/${#parts[@]}: $part"
  log=build/logs/$part.log start=$SECONDS
  run_part "$part" </dev/null 2>&1 | tee "$log"
  case ${PIPESTATUS[0]} in
    0) passed=$((passed + 1)) result=passed ;;
    "$skip_status") skipped=$((skipped + 1)) result="skipped: $(tail -n 1 "$log")" ;;
    *) failed=$((failed + 1)) result="FAILED, see $log" ;;
  esac
  summary+=("$(printf '%-12s %5d s  %s' "$part" $((SECONDS - start)) "$result")")
done

printf '%s\n' "== Finished in $SECONDS s" "${summary[@]}" "parts: $passed passed, $failed failed, $skipped skipped"
((failed == 0))
