#!/usr/bin/env bash
# Installs the dependencies, builds Tidemark and runs its tests. See --help.
# shellcheck disable=SC2317  # the stage functions are called by name
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 2

usage() {
  cat <<'TEXT'
Usage: tests/run.sh [--all | STAGE...]

Default stages (together named "default"):
  unit         C++ unit tests, fuzz corpora and short simulations
  integration  recorded cases, the daemon against fake brokers, alert rules and documentation
  pulsar       smoke test on one real Pulsar broker

Added by .ci/run and --all:
  asan         unit, replay and daemon tests under AddressSanitizer and UndefinedBehaviorSanitizer
  lint         clang-format, shellcheck, pyflakes, and clang-tidy's coroutine checks

Added by --all:
  slow         slow case and daemon tests
  simulation   190 simulated cluster-weeks, and disk forecasts
  soak         11 simulated days with daily restarts
  kills        the state file after each of 1,000 kills at random times
  alerts       alerts through a real Prometheus and Alertmanager
  dashboards   the dashboard files against their generator and Grafana's schema (needs PyPI and npm)
  openapi      the HTTP API against its OpenAPI file, with Schemathesis (needs PyPI)
  ui           the web UI in headless Chromium, with accessibility checks and 100,000 topics (needs npm)
  tutorial     the commands of docs/tutorial.md, on the real broker of deploy/demo.sh --pulsar
  versions     all real-broker tests on every supported Pulsar version
  cluster      a real cluster with several brokers and bookies, on Pulsar 4.0 and 5.0
  aged         scan, plan and cleanup with their defaults, on a real cluster that is 45 days old
  faults       one instance, shards and sidecars on a real cluster while bundles move and processes fail
  tls          a real two-broker cluster with TLS and JWT, on Pulsar 4.0 and 5.0
  oauth2       a real broker with a real OpenID Connect server (needs npm)
  prometheus   history from a real Prometheus that scrapes a real broker
  kubernetes   the Helm chart on a real kube-apiserver (needs micromamba, or the tools on PATH)
  scan_bench   scan compared with a curl and jq loop on a real broker
  image        the container image (needs root)
  release      deploy/release.sh, its programs in empty roots and under QEMU, its packages, and the workflows (needs root)
  coverage     line coverage of the unit, case and daemon tests, by module
  asan_slow    the slow tests that the asan stage leaves out
  tsan         unit, case and daemon tests under ThreadSanitizer
  tidy         all clang-tidy checks on every source file

A failed stage does not stop later stages. Logs are in build/logs.
TEXT
}

jobs=$(nproc)
skip_status=77 # a stage that cannot run prints the reason and exits with this status
slow_under_asan="(cases_test and not test_replay) or demo_test or test_findings_are_unchanged" # a pytest -k expression
export PYTHONDONTWRITEBYTECODE=1

# build PRESET [TARGET...]: builds, and selects that build for the run_* functions.
build() {
  export TIDEMARK_BUILD_DIR=$PWD/build/$1
  deploy/install.sh build test && cmake --preset "$1" -DBUILD_TESTING=ON >/dev/null &&
    ninja -C "build/$1" -j "$jobs" "${@:2}"
}
run_ctest() { ctest --test-dir "$TIDEMARK_BUILD_DIR" -j "$jobs" --timeout 900 --no-tests=error --output-on-failure "$@"; }
run_pytest() { /usr/bin/python3 -m pytest -q -ra "$@"; }
run_e2e() { deploy/install.sh pulsar && build default tidemark tidemark-cleanup && tests/e2e/run.sh "$1"; }

# run_sanitized PRESET SANITIZERS [PYTEST_OPTION...]
run_sanitized() {
  local status=0
  build "$1" || return
  run_ctest -LE simulation || status=1
  TIDEMARK_SANITIZE=$2 run_pytest tests/integration/{api,cases,daemon} -m "not slow" -n $((2 * jobs)) "${@:3}" || status=1
  return "$status"
}

stage_unit() { build default && run_ctest -LE simulation; }
# These tests mostly wait for polls, so two of them share a core.
stage_integration() { build default && run_pytest tests/integration -m "not slow" -n $((2 * jobs)); }
stage_pulsar() { run_e2e smoke; }
stage_asan() { run_sanitized asan address,undefined -k "not ($slow_under_asan)"; }
stage_asan_slow() {
  local program
  build asan all poll_recording || return
  for program in build/asan/bin/*_test; do "$program" || return; done
  TIDEMARK_SANITIZE=address,undefined run_pytest tests/integration/{cases,daemon} -k "$slow_under_asan" -n "$jobs"
}
stage_lint() { deploy/install.sh build lint && tests/lint.sh; }
stage_slow() { build default && run_pytest tests/integration/{cases,daemon} -m slow -n "$jobs"; }
stage_simulation() { build default && run_ctest -L simulation; }
stage_soak() { build default soak_node && run_pytest tests/simulation/soak; }
stage_kills() { build default tidemark && TIDEMARK_KILLS=1000 run_pytest tests/integration/daemon/state_test.py::Kills; }
stage_alerts() { build default tidemark && run_pytest tests/integration/deploy/{demo_notifications,alerts}_test.py; }
stage_dashboards() {
  command -v npm >/dev/null || deploy/install.sh node || return
  build default tidemark && run_pytest tests/integration/deploy/dashboard_*_test.py -m slow
}
stage_openapi() { build default tidemark && run_pytest tests/integration/api -m slow; }
stage_ui() {
  command -v npm >/dev/null || deploy/install.sh node || return
  deploy/install.sh browser && build default tidemark tidemark-cleanup && run_pytest tests/ui
}
stage_tutorial() { run_e2e tutorial; }
stage_versions() { run_e2e versions; }
stage_cluster() { run_e2e cluster; }
stage_aged() { deploy/install.sh aged && run_e2e aged; }
stage_faults() { run_e2e faults; }
stage_tls() { run_e2e tls; }
stage_oauth2() { { command -v npm >/dev/null || deploy/install.sh node; } && run_e2e oauth2; }
stage_prometheus() { run_e2e prometheus; }
stage_kubernetes() {
  local tool
  for tool in helm kubectl etcd kube-apiserver kube-controller-manager; do deploy/helm/tools.sh "$tool" || return; done
  deploy/install.sh busybox && build default tidemark && run_pytest tests/integration/deploy/kubernetes
}
stage_image() { deploy/install.sh test image && tests/integration/deploy/image_test.sh; }
stage_release() {
  ((EUID == 0)) || { echo "the tests of the release need root" && return "$skip_status"; }
  deploy/release.sh && deploy/install.sh test pulsar packages && run_pytest tests/release && tests/e2e/run.sh release
}
stage_coverage() {
  local status=0
  deploy/install.sh coverage && mkdir -p build/coverage && find build/coverage -name '*.gcda' -delete || return
  # Like a sanitized build, this one is too slow and too large for the tests' limits on time and memory.
  run_sanitized coverage gcov || status=1
  tests/coverage_report.py build/coverage && return "$status"
}
stage_scan_bench() { run_e2e bench; }
stage_tsan() { run_sanitized tsan thread; }
stage_tidy() { deploy/install.sh build lint && tests/lint.sh tidy; }

stages=()
for argument in "${@:-default}"; do
  case $argument in
    -h | --help) usage && exit ;;
    --all) mapfile -t stages < <(usage | awk '/^  [a-z]/ { print $1 }') ;;
    default) stages+=(unit integration pulsar) ;;
    *)
      [[ $(type -t "stage_$argument") == function ]] || { echo "Unknown stage '$argument'. See tests/run.sh --help." >&2 && exit 2; }
      stages+=("$argument")
      ;;
  esac
done

# Java and buildah need / to be a mount point. In a plain chroot, make it one in a private mount namespace.
if ((EUID == 0)) && ! mountpoint -q /; then
  exec unshare --mount --propagation unchanged sh -c 'mount --bind / /mnt && mount --make-rprivate /mnt &&
    mount -t proc proc /mnt/proc && mount --rbind /dev /mnt/dev && exec chroot /mnt "$@"' sh "$PWD/tests/run.sh" "$@"
fi

mkdir -p build/logs
if [[ " ${stages[*]} " == *" pulsar "* ]]; then
  # Download Pulsar during the build. If this fails, the pulsar stage tries again and reports the error.
  deploy/install.sh build test pulsar && { tests/e2e/run.sh fetch >build/logs/fetch.log 2>&1 & }
fi

passed=0 failed=0 skipped=0 summary=()
for stage in "${stages[@]}"; do
  echo "== Stage $((${#summary[@]} + 1))/${#stages[@]}: $stage"
  log=build/logs/$stage.log start=$SECONDS
  "stage_$stage" </dev/null 2>&1 | tee "$log"
  case ${PIPESTATUS[0]} in
    0) passed=$((passed + 1)) result=passed ;;
    "$skip_status") skipped=$((skipped + 1)) result="skipped: $(tail -n 1 "$log")" ;;
    *) failed=$((failed + 1)) result="FAILED, see $log" ;;
  esac
  summary+=("$(printf '%-12s %5d s  %s' "$stage" $((SECONDS - start)) "$result")")
done

printf '%s\n' "== Finished in $SECONDS s" "${summary[@]}" "stages: $passed passed, $failed failed, $skipped skipped"
((failed == 0))
