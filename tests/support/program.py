"""Runs the tidemark binary, as a one-shot command or as a daemon, and parses its output."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import time

from support.security import bcrypt, encode
from support.waiting import SLOWDOWN, TIMEOUT, wait_until

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD_DIR = pathlib.Path(os.environ.get("TIDEMARK_BUILD_DIR") or ROOT / "build" / "default").resolve()
BINARY = str(BUILD_DIR / "daemon" / "tidemark")
CLEANUP_BINARY = f"{BINARY}-cleanup"
INCIDENT_DEMO = str(BUILD_DIR / "bin" / "incident_demo")  # tidemark, but its demo simulates all incidents
SET_CLOCK = str(BUILD_DIR / "bin" / "libset_clock.so")
FULL_REPORT = "/api/v1/findings?include=healthy"
SANITIZED = bool(os.environ.get("TIDEMARK_SANITIZE"))
for variable in ("PULSAR_TOKEN", "TIDEMARK_URL", "TIDEMARK_CONFIG"):
    os.environ.pop(variable, None)  # keeps a developer's own token and cluster out of the tests
os.environ["TIDEMARK_DAEMON"] = "none"  # and a developer's own daemon
# By default ThreadSanitizer sets the exit code in an exit handler, which `tidemark serve` skips.
os.environ.setdefault("TSAN_OPTIONS", "halt_on_error=1")
# By default these sanitizers exit with 1, which tests expect from a command that reports findings.
SANITIZER_EXIT_CODE = 23
for variable in ("ASAN_OPTIONS", "UBSAN_OPTIONS"):
    os.environ[variable] = f"{os.environ.get(variable, '')}:exitcode={SANITIZER_EXIT_CODE}"

# Settings for fake brokers: a short poll interval and high request rate limits.
FAST = {"poll.interval": "300ms", "poll.topic_requests_per_second": "1000", "poll.metadata_requests_per_second": "1000"}


def dotted(settings):
    """Converts keyword arguments such as poll__interval to configuration keys such as poll.interval."""
    return {key.replace("__", "."): value for key, value in settings.items()}


def options(settings):
    return [argument for key, value in settings.items() for argument in ("--set", f"{key}={value}")]


class Result:
    """Exit code, standard output and standard error of a command, with its start and end as Unix times."""

    def __init__(self, process, began):
        self.code, self.out, self.err = process.returncode, process.stdout, process.stderr
        self.began, self.ended = began, time.time()
        assert self.code != SANITIZER_EXIT_CODE, f"a sanitizer reported an error:\n{self.err}"

    def next_command(self):
        """Returns the command of the table's first step, on one line."""
        steps = re.split(r"\nNext steps?\n", self.out)[1]
        return re.search(r"(?m)^(?: {4}| {7})(\S.*)", re.sub(r"\\\n +", "", steps))[1]

    def json(self):
        try:
            return json.loads(self.out)
        except ValueError as error:
            raise AssertionError(f"the output is not JSON: {self}") from error

    def __repr__(self):
        return f"exit {self.code}\n--- stdout\n{self.out[:3000]}\n--- stderr\n{self.err[:3000]}"


def run(*arguments, timeout=120 * SLOWDOWN, program=BINARY):
    began = time.time()
    return Result(
        subprocess.run(
            [program, *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=timeout
        ),
        began,
    )


def run_cleanup(*arguments, answer="", skip_sleeps=False):
    """Runs tidemark-cleanup with `answer` on its standard input.

    With `skip_sleeps`, the program's pauses take no real time, so it cannot measure a bookie's write rate.
    A sanitized build always sleeps, because LD_PRELOAD cannot be combined with a sanitizer.
    """
    environment = dict(os.environ)
    if skip_sleeps and not SANITIZED:
        environment.update(LD_PRELOAD=SET_CLOCK, TIDEMARK_SKIP_SLEEPS="1")
    began = time.time()
    process = subprocess.run(
        [CLEANUP_BINARY, *arguments], input=answer, capture_output=True, text=True, timeout=300, env=environment
    )
    return Result(process, began)


def scan(url, *arguments, **settings):
    """Runs `tidemark scan --format json` with the FAST settings, overridden by `settings`."""
    return run("scan", url, "--format", "json", *options({**FAST, **dotted(settings)}), *arguments)


def states(report):
    """Returns {(local topic name, cursor name): state} for a JSON report."""
    return {(cursor["topic"].rpartition("/")[2], cursor["cursor"]): cursor["state"] for cursor in report["cursors"]}


class Report:
    """The JSON output of scan, replay or /api/v1/findings, with cursors indexed by (topic, cursor name)."""

    def __init__(self, document):
        self.document = document
        self.at = document["at_ms"] / 1000
        self.cursors = {(cursor["topic"], cursor["cursor"]): cursor for cursor in document["cursors"]}
        self.findings = document["findings"]

    def state(self, topic, cursor):
        """Returns the cursor's state, or None if the report does not contain the cursor."""
        return self.cursors.get((topic, cursor), {}).get("state")

    def rules_of(self, topic, cursor):
        return {
            finding["rule"] for finding in self.findings if (finding["topic"], finding["cursor"]) == (topic, cursor)
        }


def parse_metrics(text):
    """Parses the Prometheus text format into a list of (name, labels, value)."""
    samples = []
    for line in text.splitlines():
        if line and not line.startswith("#"):
            match = re.fullmatch(r"([a-zA-Z_:][\w:]*)(?:\{(.*)\})?\s+(\S+)(?:\s+\d+)?", line)
            assert match, f"invalid sample line: {line!r}"
            name, labels, value = match.groups()
            samples.append((name, dict(re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', labels or "")), float(value)))
    return samples


def families(text):
    """Returns the metric family names in a Prometheus text exposition."""
    return set(re.findall(r"^# TYPE (\S+)", text, re.M))


class Folder:
    """Context manager for a temporary directory."""

    def __enter__(self):
        self.path = pathlib.Path(tempfile.mkdtemp(prefix="tidemark-test-"))
        return self

    def __exit__(self, *_):
        shutil.rmtree(self.path, ignore_errors=True)

    def write(self, name, text):
        """Replaces a file atomically, so that a running daemon never reads it half written. Returns its path."""
        temporary = self.path / (name + ".new")
        temporary.write_text(text)
        return temporary.replace(self.path / name)


class Daemon:
    """Context manager that runs `tidemark serve` on a free port. On exit it sends SIGTERM and requires exit code 0.

    The configuration file is `config` if given. Otherwise it is generated from `url`, `url_settings` (YAML lines for the cluster entry)
    and `defaults` updated with `settings`. `overrides` are passed with --set. With `login`, the port needs a
    password, which request() sends.
    """

    def __init__(
        self,
        url,
        config=None,
        url_settings="",
        environment=None,
        defaults=FAST,
        overrides=None,
        arguments=("--enable-reload",),
        program=BINARY,
        login=False,
        **settings,
    ):
        self.login = {"Authorization": "Basic " + encode("tester:word")} if login else {}
        self.program, self.arguments = program, arguments
        self.overrides = overrides or {}
        self.settings = {**defaults, **dotted(settings)}
        self.folder = Folder()
        self.text = config
        self.url = url
        self.url_settings = url_settings
        self.environment = {**os.environ, **(environment or {})}
        self.port = None

    def config_text(self, extra=""):
        lines = ["listen: 127.0.0.1:0", "clusters:", f"  - url: {self.url}", *self.url_settings.splitlines()]
        sections = {}
        for key, value in self.settings.items():
            section, _, name = key.partition(".")
            if name:
                sections.setdefault(section, []).append(f"  {name}: {value}")
            else:
                lines.append(f"{key}: {value}")
        for section, rows in sections.items():
            lines += [f"{section}:", *rows]
        return "\n".join(lines) + "\n" + extra

    def target(self):
        """Returns the arguments that name the cluster."""
        return ["--config", str(self.config)]

    def __enter__(self):
        self.folder.__enter__()
        self.config = self.folder.write("tidemark.yaml", self.text or self.config_text())
        if self.login:
            web_config = self.folder.write("web.yml", json.dumps({"basic_auth_users": {"tester": bcrypt("word")}}))
            self.arguments = [*self.arguments, f"--web.config.file={web_config}"]
        with open(self.folder.path / "stdout", "wb") as out, open(self.folder.path / "stderr", "wb") as log:
            self.process = subprocess.Popen(
                [self.program, "serve", *self.target(), *options(self.overrides), *self.arguments],
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=log,
                env=self.environment,
            )
        try:
            self.port = int(wait_until(self._listening, "the daemon logs its port").group(1))
        except BaseException:
            self.kill()
            raise
        self.address = f"127.0.0.1:{self.port}"
        return self

    def _listening(self):
        assert self.process.poll() is None, f"the daemon exited with {self.process.returncode}: {self.log_text()}"
        return re.search(r"(?i)listening.*port[ =](\d+)", self.log_text())

    def __exit__(self, exception_type, *_):
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.end()
        print(f"--- daemon log:\n{self.log_text()[-4000:]}")  # pytest shows it only for a failed test
        self.kill()
        assert exception_type or self.process.returncode == 0, f"the daemon exited with {self.process.returncode}"

    def kill(self):
        """Sends SIGKILL and deletes the daemon's configuration and log files."""
        self.process.kill()
        self.process.wait()
        self.folder.__exit__()

    def end(self, number=signal.SIGTERM):
        """Sends a signal and waits for the daemon to exit. Returns (seconds taken, exit code)."""
        began = time.monotonic()
        self.process.send_signal(number)
        self.process.wait(TIMEOUT)
        return time.monotonic() - began, self.process.returncode

    def log_text(self):
        return (self.folder.path / "stderr").read_text(errors="replace")

    def out_text(self):
        return (self.folder.path / "stdout").read_text(errors="replace")

    def log_lines(self, text):
        """Leaves out the warning that every daemon without a state directory logs at startup."""
        return [line for line in self.log_text().splitlines() if text in line and "History is not saved" not in line]

    def request(self, path, method="GET", headers=None):
        """Returns (status, headers with lower-case names, body bytes)."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT)) as connection:
            connection.request(method, path, headers=self.login | (headers or {}))
            response = connection.getresponse()
            return response.status, {key.lower(): value for key, value in response.getheaders()}, response.read()

    def get(self, path):
        status, _, body = self.request(path)
        return status, body.decode()

    def wait_ready(self, deadline=TIMEOUT):
        wait_until(lambda: self.get("/-/ready")[0] == 200, "/-/ready returns 200", deadline)

    def findings(self):
        """Returns the JSON report of the last poll, including healthy cursors."""
        status, text = self.get(FULL_REPORT)
        assert status == 200, f"/api/v1/findings: {status} {text[:300]}"
        return json.loads(text)

    def report(self):
        return Report(self.findings())

    def follow(self, done, description, deadline=TIMEOUT, polls=1):
        """Waits for at least `polls` new polls and until `done(report)` is true. Returns all Reports seen, oldest first."""
        seen = []

        def finished():
            report = self.report()
            if seen and report.at <= seen[-1].at:
                return False
            seen.append(report)
            return len(seen) > polls and done(report)

        wait_until(finished, description, deadline, every=0.1)
        return seen

    def wait_states(self, **expected):
        """Waits for a poll in which every named cursor has the given state, and returns its JSON report."""

        def matching_report():
            status, text = self.get(FULL_REPORT)
            report = json.loads(text)
            actual = {cursor: state for (_, cursor), state in states(report).items()} if status == 200 else {}
            return report if all(actual.get(cursor) == state for cursor, state in expected.items()) else None

        return wait_until(matching_report, lambda: f"{expected}; got {self.get(FULL_REPORT)}")

    def wait_polls(self, count=1):
        """Waits for the results of `count` polls that start after this call."""
        began = time.time() * 1000
        seen = set()

        def enough_polls():
            status, text = self.get("/api/v1/findings")
            at = json.loads(text)["at_ms"] if status == 200 else 0
            if at >= began:
                seen.add(at)
            return len(seen) >= count

        wait_until(enough_polls, f"{count} more polls")

    def samples(self):
        status, text = self.get("/metrics")
        assert status == 200, f"/metrics: {status} {text[:300]}"
        return parse_metrics(text)

    def values(self, name, **labels):
        """Returns the values of the series of metric `name` that have the given labels."""
        return [
            value for metric, actual, value in self.samples() if metric == name and labels.items() <= actual.items()
        ]

    def total(self, name, **labels):
        """Returns the sum of the matching series, or 0 if there are none."""
        return sum(self.values(name, **labels))

    def wait_total(self, above, name, **labels):
        wait_until(lambda: self.total(name, **labels) > above, f"{name}{labels} above {above}")

    def peak_kb(self):
        """Returns the daemon's peak resident memory in kB."""
        return int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{self.process.pid}/status").read_text()).group(1))


class StateRecorder:
    """Context manager that polls a daemon's findings in a thread and collects every state and rule reported for each cursor."""

    def __init__(self, daemon):
        self.daemon = daemon
        self.ever = {}  # cursor name -> set of states
        self.rules = {}  # cursor name -> set of rule names
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._record, daemon=True)

    def _record(self):
        while not self._stop.wait(0.05):
            with contextlib.suppress(OSError, AssertionError, http.client.HTTPException):
                report = self.daemon.findings()
                for cursor in report["cursors"]:
                    self.ever.setdefault(cursor["cursor"], set()).add(cursor["state"])
                for finding in report["findings"]:
                    self.rules.setdefault(finding["cursor"], set()).add(finding["rule"])

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stop.set()
        self._thread.join()
