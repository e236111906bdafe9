"""Runs Tidemark, Prometheus, Alertmanager and a webhook receiver on loopback for the alert tests.

The configuration comes from deploy/prometheus. Only durations, addresses and the job name are changed.
"""

import contextlib
import http.server
import json
import re
import threading
import urllib.error
import urllib.request

import yaml

from integration.deploy.alert_rules import DEPLOY, RULES_FILE, with_floor
from support.conda import debian_only
from support.processes import free_ports, kill_group, start_process
from support.waiting import wait_until

DEADLINE = 300  # seconds to wait for an alert to fire or resolve
SPEEDUP = 600  # ten minutes become one second
MAX_DURATION_MS = 5000
UNIT_MS = {"s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}


def substitute(pattern, replacement, text):
    text, count = re.subn(pattern, replacement, text)
    assert count, f"the configuration no longer contains {pattern}"
    return text


def speed_up(keys, text):
    """Shortens the durations of the YAML keys that match the regular expression `keys`."""
    return substitute(
        rf"\b({keys}): (\d+)([smhd])\b",
        lambda match: f"{match[1]}: {min(MAX_DURATION_MS, max(1, int(match[2]) * UNIT_MS[match[3]] // SPEEDUP))}ms",
        text,
    )


def minutes_to_seconds(text):
    """Shortens every duration in minutes or hours by a factor of 60."""
    return substitute(
        r"(?<=[ \[])(\d+)([mh])(?=[]\s])(?! \d)", lambda match: match[1] + {"m": "s", "h": "m"}[match[2]], text
    )


def fast_rules(floor, delayed):
    """Returns the rules with shortened durations. Ranges and age thresholds still span several scrapes."""
    text = RULES_FILE.read_text() if floor is None else with_floor(RULES_FILE.read_text(), floor)
    text = substitute(r"\[\d+m\]", "[3s]", text)
    text = substitute(r"offset (\d)m", lambda match: f"offset {int(match[1]) - 2}s", text)
    text = substitute(r"(clamp_min\(.*, )(\d+)\)", lambda match: f"{match[1]}{max(5, int(match[2]) // SPEEDUP)})", text)
    if delayed:
        # Each recording rule then lags by one evaluation. Five minutes really span ten evaluations, but sped up only one.
        text = substitute(r"\bfor: 5m\b", f"for: {MAX_DURATION_MS}ms", text)
    groups = yaml.safe_load(speed_up("for|keep_firing_for", text))["groups"]
    if delayed:
        groups = [{"name": "reversed", "rules": [rule for group in groups for rule in group["rules"]][::-1]}]
    return json.dumps({"groups": groups})


def request(url, method="GET", body=None):
    """Sends `body` as JSON and returns the response text. Follows a broker's redirect to the topic's owner."""
    data = None if body is None else json.dumps(body).encode()
    try:
        with urllib.request.urlopen(
            urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method), timeout=30
        ) as response:
            return response.read().decode()
    except urllib.error.HTTPError as error:
        if error.code != 307:
            raise
        return request(error.headers["Location"], method, body)


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.received.extend(
            [
                alert
                | {
                    "receiver": message["receiver"],
                    "group_key": message["groupKey"],
                    "common": message["commonAnnotations"],
                }
                for alert in message["alerts"]
            ]
        )
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class Stack(contextlib.ExitStack):
    """Owns the servers and records the notifications. Configuration files and logs are written to `folder`.

    With `to_scale`, durations keep their proportions, and Alertmanager repeats a notification at every opportunity.
    """

    def __init__(self, folder, daemon_names, to_scale=False):
        super().__init__()
        self.to_scale = to_scale
        self.folder, self.daemon_names = folder, daemon_names
        self.webhook = self.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook))
        self.received = self.webhook.received = []
        threading.Thread(target=self.webhook.serve_forever, daemon=True).start()
        self.callback(self.webhook.shutdown)
        names = ["prometheus", "alertmanager", *daemon_names]
        self.addresses = {name: f"127.0.0.1:{port}" for name, port in zip(names, free_ports(len(names)))}
        self.processes = {}

    def start_alertmanager(self, inhibit=True):
        config = (DEPLOY / "alertmanager.example.yml").read_text()
        if inhibit:  # An alert must wait for an inhibiting alert of the same evaluation, even on a busy machine.
            config = substitute("group_wait: 1m", f"group_wait: {MAX_DURATION_MS}ms", config)
        else:
            config = substitute(r"(?s)\ninhibit_rules:.*?(?=\nreceivers:)", "", config)
        config = substitute(
            "- name: discard", "- name: discard\n    webhook_configs: [{url: 'http://localhost:8060'}]", config
        )
        config = substitute("localhost:8060", f"127.0.0.1:{self.webhook.server_port}", config)
        if self.to_scale:
            config = substitute(r"repeat_interval: \w+", "repeat_interval: 1s", minutes_to_seconds(config))
        else:
            config = speed_up("group_wait|group_interval", config)
        (self.folder / "alertmanager.yml").write_text(config)
        self.start(
            "alertmanager",
            [
                debian_only("prometheus-alertmanager"),
                "--config.file=alertmanager.yml",
                "--storage.path=alertmanager",
                f"--web.listen-address={self.addresses['alertmanager']}",
                "--cluster.listen-address=",
            ],
        )

    def start_prometheus(self, floor=None, delayed=False):
        """`floor` sets tidemark:abandoned_alert_min_bytes. With `delayed`, rules see recorded series one evaluation late, as on vmalert."""
        config = (DEPLOY / "prometheus.example.yml").read_text()
        for pattern, replacement in {
            "localhost:10920": ", ".join(self.addresses[name] for name in self.daemon_names),
            "localhost:9093": self.addresses["alertmanager"],
            "_interval: 30s": "_interval: 1s",
            "job_name: tidemark": "job_name: monitoring/any-name",
        }.items():
            config = substitute(pattern, replacement, config)
        (self.folder / "prometheus.yml").write_text(config)
        rules = minutes_to_seconds(RULES_FILE.read_text()) if self.to_scale else fast_rules(floor, delayed)
        (self.folder / RULES_FILE.name).write_text(rules)
        self.start(
            "prometheus",
            [
                debian_only("prometheus"),
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=tsdb",
                f"--rules.alert.resend-delay={1 if self.to_scale else 10}s",
                f"--web.listen-address={self.addresses['prometheus']}",
            ],
        )

    def start(self, name, command):
        """Starts a server and waits until it is ready."""
        process = self.processes[name] = start_process(command, self.folder, self.folder / f"{name}.log")
        self.callback(kill_group, process)

        def is_ready():
            assert process.poll() is None, f"{name} exited: {self.log(name)}"
            with contextlib.suppress(OSError):
                return self.get(name, "/-/ready")

        wait_until(is_ready, f"{name} is ready", DEADLINE)

    def get(self, name, path):
        return request(f"http://{self.addresses[name]}{path}")

    def log(self, name):
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def alerts(self, name, **labels):
        """Returns every delivery of the matching alerts, oldest first."""
        return [alert for alert in self.received if {"alertname": name, **labels}.items() <= alert["labels"].items()]

    def status(self, name, **labels):
        """Returns "firing" if any matching alert is firing, "resolved" if all have resolved, and None if none was delivered."""
        latest = {alert["fingerprint"]: alert["status"] for alert in self.alerts(name, **labels)}
        return min(latest.values(), default=None)

    def wait(self, condition, description):
        return wait_until(condition, f"{description} (logs: {self.folder})", DEADLINE, every=0.5)

    def wait_delivered(self, receivers, name, **labels):
        """Waits until the alert has reached exactly the given space-separated receivers. It may have resolved since."""

        def actual():
            return {alert["receiver"] for alert in self.alerts(name, **labels)}

        self.wait(lambda: len(actual()) >= len(receivers.split()), f"{name} {labels} reaches {receivers}")
        assert actual() == set(receivers.split()), name

    def wait_firing(self, receivers, name, **labels):
        self.wait(lambda: self.status(name, **labels) == "firing", f"{name} {labels} fires")
        self.wait_delivered(receivers, name, **labels)

    def wait_resolved(self, name, **labels):
        self.wait(lambda: self.status(name, **labels) == "resolved", f"{name} {labels} resolves")
