"""Runs the commands of docs/tutorial.md, and compares their output with the page and their effect with the broker's own statistics."""

import contextlib
import json
import os
import pathlib
import pty
import re
import signal
import socket
import subprocess
import types

import pytest

from e2e.infra.client import Admin, get
from support.processes import free_ports, kill_group, start_process
from support.program import BUILD_DIR, ROOT
from support.waiting import wait_until

PAYMENTS, CLICKS, DEAD_LETTERS = (
    f"persistent://shop/{name}" for name in ("orders/payments", "web/clicks", "orders/payments-billing-DLQ")
)
LIVE = {PAYMENTS: "billing", CLICKS: "analytics"}


def tutorial_steps(pulsar_port, ui_port):
    """Returns (commands, documented output) for each sh block of the tutorial, with this test's ports and build directory."""
    replacements = {":8080": f":{pulsar_port}", ":10920": f":{ui_port}", "$PWD/build/default": str(BUILD_DIR)}
    text = re.sub(
        "|".join(map(re.escape, replacements)),
        lambda match: replacements[match[0]],
        (ROOT / "docs/tutorial.md").read_text(),
    )
    steps = []
    for language, block in re.findall(r"^```(\w*)\n(.*?)^```", text, re.M | re.S):
        if language == "sh":
            steps.append((block.strip(), ""))
        else:
            steps[-1] = (steps[-1][0], steps[-1][1] + block)
    return steps


def masked(text):
    """Masks what differs between runs: ages, positions, sizes and other long numbers. Small counts and "0 B" remain."""
    text = re.sub(r"\d{4}-\d\d-\d\dT[\d:]+Z", "TIME", text)
    text = re.sub(r"\b\d+[ms]( \d+s)?\b", "AGE", text)
    return " ".join(re.sub(r"\d+[.:]\d+|\d{2,}", "N", text).split())


def missing_lines(documented, output):
    return [line for line in documented.splitlines() if masked(line) not in masked(output)]


def processes_in(folder):
    """Returns the names of the processes whose working directory is or was in `folder`."""
    names = []
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.readlink(process / "cwd").startswith(str(folder)):
                names.append((process / "comm").read_text().strip())
    return sorted(names)


def demo_command(pulsar_port, ui_port, command="deploy/demo.sh --pulsar", **environment):
    settings = [f"{key}={value}" for key, value in {"TIDEMARK_BUILD_DIR": BUILD_DIR, **environment}.items()]
    return [
        "env",
        "-u",
        "PYTHONPATH",
        *settings,
        *command.split(),
        "--pulsar-port",
        str(pulsar_port),
        "--ui-port",
        str(ui_port),
    ]


@contextlib.contextmanager
def running_demo(command, log, until):
    """Runs the demo until it prints `until`. At the end, presses Ctrl-C and checks that no process or file remains."""
    process = start_process(command, ROOT, log)

    def printed():
        assert process.poll() is None, log.read_text()
        return until in log.read_text()

    def broker_folder():
        children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        with contextlib.suppress(OSError):  # a short-lived child has exited
            folders = [pathlib.Path(f"/proc/{child}/cwd").readlink() for child in children]
            return next((folder for folder in folders if folder.name.startswith("tidemark-pulsar-")), None)

    try:
        wait_until(printed, lambda: f"the demo prints '{until}': {log.read_text()}", 1200)
        folder = wait_until(broker_folder, "the broker's process starts")
        yield folder
        os.killpg(process.pid, signal.SIGINT)
        assert process.wait(120) == 0, log.read_text()
        assert log.read_text().endswith("Stopped the demo and deleted the broker's data.\n")
        wait_until(lambda: not processes_in(folder), "the demo's processes have exited")
        assert not folder.exists()
    finally:
        kill_group(process)


def run_in_one_shell(commands, folder):
    """Returns (output, exit status) of each command block. Standard input is a terminal that approves two groups and confirms."""
    script = "".join(f'{block}\necho "<exit $?>"\n' for block in commands)
    controller, terminal = pty.openpty()
    with open(controller, "wb", buffering=0) as keyboard, open(terminal, "rb") as stdin:
        keyboard.write(
            b"y\ny\nyes\n" + b"q\n" * 10
        )  # quits at unexpected questions, so that they do not block the test
        output = subprocess.run(
            ["bash", "-o", "pipefail", "-c", script],
            cwd=ROOT,
            env={**os.environ, "TMPDIR": str(folder)},
            stdin=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=600,
        ).stdout
    print(output)
    return [(text, int(status)) for text, status in re.findall(r"(.*?)<exit (\d+)>\n", output, re.S)]


def test_tutorial(tmp_path):
    pulsar_port, ui_port = free_ports(2)
    (start, banner), *steps = tutorial_steps(pulsar_port, ui_port)
    admin = Admin(types.SimpleNamespace(url=f"http://127.0.0.1:{pulsar_port}", token=None, version=None, cluster=None))
    log = tmp_path / "demo.log"

    def closed_ledgers():
        return {
            ledger["ledgerId"]: ledger["size"]
            for topic in LIVE
            for ledger in admin.internal_stats(topic)["ledgers"][:-1]
        }

    def live_subscriptions():
        return [admin.stats(topic)["subscriptions"][name] for topic, name in LIVE.items()]

    def connections(subscriptions):
        return [
            (consumer["address"], consumer["connectedSince"])
            for subscription in subscriptions
            for consumer in subscription["consumers"]
        ]

    def reclaimable_in_daemon():
        metrics = get(f"http://127.0.0.1:{ui_port}/metrics") or ""
        return [
            float(value)
            for value in re.findall(r"^tidemark_namespace_reclaimable_bytes\{.*shop/.*\} (\S+)", metrics, re.M)
        ]

    with running_demo(demo_command(pulsar_port, ui_port, start), log, "Press Ctrl-C") as folder:
        assert missing_lines(banner, log.read_text()) == []
        assert processes_in(folder) == ["java", "tidemark"]
        assert "<title>" in get(re.search(r"Web UI: +(\S+)", log.read_text())[1])
        pinned, connected = closed_ledgers(), connections(live_subscriptions())
        assert sum(pinned.values()) > 90e6 and len(connected) == len(LIVE)
        wait_until(
            lambda: sum(reclaimable_in_daemon()) == sum(pinned.values()),
            "the daemon reports the closed ledgers as reclaimable",
        )

        results = run_in_one_shell([commands for commands, _ in steps], tmp_path)
        assert len(results) == len(steps)
        for (commands, documented), (output, status) in zip(steps, results):
            assert missing_lines(documented, output) == [], commands
            assert status == (1 if "5 abandoned" in documented else 0), commands

        [audit_log] = tmp_path.glob("*/plan.yaml.audit.jsonl")
        entries = map(json.loads, audit_log.read_text().splitlines())
        assert sum(entry.get("frees_bytes", 0) for entry in entries) == sum(pinned.values())
        assert closed_ledgers() == {}
        assert sum(admin.stats(topic)["storageSize"] for topic in LIVE) < 5e6
        assert {topic: admin.subscriptions(topic) for topic in (*LIVE, DEAD_LETTERS)} == {
            PAYMENTS: ["billing"],
            CLICKS: ["analytics"],
            DEAD_LETTERS: ["review"],
        }
        after = live_subscriptions()
        assert connections(after) == connected
        wait_until(
            lambda: all(
                now["lastAckedTimestamp"] > then["lastAckedTimestamp"] for now, then in zip(live_subscriptions(), after)
            ),
            "the live consumers acknowledge new messages",
        )
        wait_until(lambda: reclaimable_in_daemon() == [0, 0], "the daemon reports that nothing is left to reclaim")


def test_changed_output_is_reported():
    documented = "4 idle; 94.7 MB pinned\n\nat least  31s\n0 B reclaimable"
    assert missing_lines(documented, "4 idle; 95.1 MB pinned, at least 1m 2s, 0 B reclaimable") == []
    assert missing_lines(documented, "3 idle; 95.1 MB pinned, at least 2m, 1.5 MB reclaimable") == [
        "4 idle; 94.7 MB pinned",
        "0 B reclaimable",
    ]


@pytest.mark.parametrize("stage", ["Starting a standalone broker", "Publishing messages"])
def test_ctrl_c_during_startup(tmp_path, stage):
    with running_demo(demo_command(*free_ports(2)), tmp_path / "demo.log", stage):
        pass


def error_of(command):
    """Returns the only line that the failing demo writes to standard error."""
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, timeout=300)
    assert result.returncode == 1 and len(result.stderr.splitlines()) == 1, result
    return result.stderr


@pytest.mark.parametrize("index, option", enumerate(["--pulsar-port", "--ui-port"]))
def test_port_in_use(index, option):
    ports = free_ports(2)
    with socket.create_server(("127.0.0.1", ports[index])):
        assert f"port {ports[index]}: Address already in use. Choose another port with {option}" in error_of(
            demo_command(*ports)
        )


def test_missing_java(tmp_path):
    assert "java was not found. Install Java 17" in error_of(
        demo_command(*free_ports(2), TIDEMARK_JAVA=tmp_path / "java")
    )


def test_failed_download(tmp_path):
    venv = pathlib.Path(subprocess.check_output([ROOT / "tests/e2e/infra/venv.sh"], text=True).strip()).parents[1]
    (tmp_path / venv.name).symlink_to(venv)
    maven = tmp_path / "mvn"
    maven.write_text("#!/bin/sh\necho '[ERROR] Could not transfer artifact: Connection refused'\nexit 1\n")
    maven.chmod(0o755)
    error = error_of(demo_command(*free_ports(2), TIDEMARK_CACHE=tmp_path, PATH=f"{tmp_path}:{os.environ['PATH']}"))
    assert "could not download Pulsar 4.0.7: Could not transfer artifact: Connection refused" in error
