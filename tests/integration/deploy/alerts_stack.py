"""What the alerts go through in alerts_test.py, all of it real and on loopback: daemons, Prometheus, Alertmanager, and a webhook at the end.

Rules and configurations are those of deploy/prometheus; only lengths of time are divided and addresses put in.
"""
import contextlib
import http.server
import json
import os
import pathlib
import re
import shutil
import signal
import sys
import tempfile
import threading
import urllib.error
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests" / "e2e"))
from jvm import free_ports, kill_group, start_process  # noqa: E402
from waiting import wait_until  # noqa: E402

DEPLOY = ROOT / "deploy" / "prometheus"
DIVISOR = 600  # ten minutes are a second
LONGEST_MS = 5000  # of what is days even so: it rides out a weekend, of which there is none here
SCRAPES = 5  # seconds in which a series is scraped for certain; what is compared with less would come and go
DEADLINE = 300  # seconds for one alert to come or go; on an idle machine a minute for leftovers, which must be weeks old in the demo, else seconds
UNITS = {"s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000, "w": 604_800_000}


def shortened(text, keys):
    """`key: 10m` is `key: 1000ms`."""
    def divide(found):
        return f"{found[1]}: {min(LONGEST_MS, max(1, int(found[2]) * UNITS[found[3]] // DIVISOR))}ms"
    divided, count = re.subn(rf"\b({'|'.join(keys)}): (\d+)([smhdw])\b", divide, text)
    assert count, f"nothing to shorten: {keys}"
    return divided


def shortened_rules(text):
    text = re.sub(r"\[\d+m\]", "[3s]", text)  # some scrapes, as there
    text = re.sub(r"(clamp_min\(.*, )(\d+)\)", lambda found: f"{found[1]}{max(SCRAPES, int(found[2]) // DIVISOR)})", text)
    return shortened(text, ["for", "keep_firing_for"])


def replaced(text, old, new):
    assert old in text, f"{old!r} is not in the example any more"
    return text.replace(old, new)


def request(url, method="GET", body=None):
    """The answer's text; a broker that does not own the topic says who does."""
    for _ in range(3):
        try:
            with urllib.request.urlopen(urllib.request.Request(url, data=body, method=method), timeout=30) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError as error:
            if error.code != 307:
                raise
            url = error.headers["Location"]
    raise RuntimeError(f"redirected without end to {url}")


class Webhook:
    """Where Alertmanager sends to. `alerts` is what was said last of each: {(receiver, labels): status}; `resolved` has name and cluster of those that ever
    were."""

    def __init__(self):
        outer = self
        self.alerts = {}
        self.annotations = {}
        self.resolved = set()

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                for alert in message["alerts"]:
                    key = (self.path.strip("/"), frozenset(alert["labels"].items()))
                    outer.annotations[key] = alert["annotations"]
                    outer.alerts[key] = alert["status"]
                    if alert["status"] == "resolved":
                        outer.resolved.add((alert["labels"]["alertname"], alert["labels"].get("pulsar_cluster")))
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = self.server.server_address[1]
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def status(self, receiver, name, **labels):
        """`firing` if one such alert does, `resolved` if all did; None if none ever came there."""
        wanted = {"alertname": name, **labels}.items()
        found = {status for (there, has), status in list(self.alerts.items()) if there == receiver and wanted <= set(has)}
        return "firing" if "firing" in found else "resolved" if found else None

    def receivers(self, name, **labels):
        wanted = {"alertname": name, **labels}.items()
        return {there for there, has in list(self.alerts) if wanted <= set(has)}

    def one(self, name, **labels):
        wanted = {"alertname": name, **labels}.items()
        return next(self.annotations[key] for key in list(self.annotations) if wanted <= set(key[1]))

    def names(self):
        return {dict(has)["alertname"] for _, has in list(self.alerts)}


class Stack:
    """Daemons, Prometheus and Alertmanager in a folder of their own. `daemons`: the words of their command lines, by a name for each."""

    def __init__(self, binary, hook, daemons):
        self.binary, self.hook, self.daemons = binary, hook, daemons
        self.processes = {}

    def __enter__(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="tidemark-alerts-"))
        names = ["prometheus", "alertmanager", *self.daemons]
        self.addresses = {name: f"127.0.0.1:{port}" for name, port in zip(names, free_ports(len(names)))}
        self._configure_prometheus()
        self._configure_alertmanager()
        try:
            self._start("alertmanager", ["prometheus-alertmanager", f"--config.file={self.folder}/alertmanager.yml", f"--storage.path={self.folder}/data",
                                         f"--web.listen-address={self.addresses['alertmanager']}", "--cluster.listen-address="])
            self._start("prometheus", ["prometheus", f"--config.file={self.folder}/prometheus.yml", f"--storage.tsdb.path={self.folder}/tsdb",
                                       f"--web.listen-address={self.addresses['prometheus']}"])
            for name in ("prometheus", "alertmanager"):  # first: a story that is over is not told again
                self._wait_ready(name)
            for name, words in self.daemons.items():
                self._start(name, [self.binary, *words, f"--set=listen={self.addresses[name]}"])
            for name in self.daemons:
                self._wait_ready(name)
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def __exit__(self, kind, *_):
        for name, process in self.processes.items():
            kill_group(process)
            if kind is not None:
                print(f"--- last lines of the log of {name}:")
                print("\n".join("    " + line[:300] for line in self.log(name).splitlines()[-15:]))
        shutil.rmtree(self.folder, ignore_errors=True)

    def _configure_prometheus(self):
        (self.folder / "tidemark.rules.yml").write_text(shortened_rules((DEPLOY / "tidemark.rules.yml").read_text()))
        config = (DEPLOY / "prometheus.example.yml").read_text()
        for old, new in (("localhost:10920", ", ".join(self.addresses[name] for name in self.daemons)), ("localhost:9093", self.addresses["alertmanager"]),
                         ("scrape_interval: 30s", "scrape_interval: 1s"), ("evaluation_interval: 30s", "evaluation_interval: 1s")):
            config = replaced(config, old, new)
        (self.folder / "prometheus.yml").write_text(config)

    def _configure_alertmanager(self):
        config = replaced((DEPLOY / "alertmanager.example.yml").read_text(), "localhost:8060", f"127.0.0.1:{self.hook.port}")
        # What is for nobody comes here, too: to be seen.
        config = replaced(config, "- name: nobody", f"- name: nobody\n    webhook_configs: [{{url: 'http://127.0.0.1:{self.hook.port}/nobody'}}]")
        (self.folder / "alertmanager.yml").write_text(shortened(config, ["group_wait", "group_interval"]))

    def freeze(self, name):
        os.killpg(self.processes[name].pid, signal.SIGSTOP)

    def resume(self, name):
        os.killpg(self.processes[name].pid, signal.SIGCONT)

    def log(self, name):
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def _start(self, name, command):
        self.processes[name] = start_process(command, self.folder, self.folder / f"{name}.log")

    def _wait_ready(self, name):
        wait_until(lambda: self._answers(name, f"http://{self.addresses[name]}/-/ready"), DEADLINE, f"{name} is ready")

    def _answers(self, name, url):
        if self.processes[name].poll() is not None:
            raise RuntimeError(f"{name} ended with {self.processes[name].returncode}")
        with contextlib.suppress(OSError, urllib.error.URLError):
            request(url)
            return True
        return False
