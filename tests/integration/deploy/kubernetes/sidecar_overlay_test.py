"""Runs the sidecar container's command as a local process, with the image's BusyBox commands.

It must never exit, because that makes the broker pod unready.
"""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import urllib.request

import pytest

from support.fake_broker import ALL, Broker
from support.helm import mount_volumes, render, sidecar_overlay
from support.processes import free_ports, kill_group, start_process
from support.program import BUILD_DIR, ROOT, parse_metrics
from support.waiting import TIMEOUT, wait_until

TOKEN = "correct-token"
IMAGE_COMMANDS = re.search(r"for command in ([a-z ]+);", (ROOT / "deploy/release/image_root.sh").read_text())[1].split()

pytestmark = pytest.mark.slow


class Sidecar:
    """Context manager for the container's process. On exit it requires that the process still runs and stops on SIGTERM."""

    def __init__(self, broker, root):
        objects = render(mode="sidecar-companion", sidecar={"brokerPort": broker.port}, config={"poll": {"interval": "1s"}},
                         pulsar={"tokenSecret": {"name": "pulsar-token-admin"}})
        container, volumes = sidecar_overlay()
        self.command = mount_volumes(container, volumes, objects, {"pulsar-token-admin": {"TOKEN": TOKEN}}, root)
        self.memory_kib = int(container["resources"]["limits"]["memory"].removesuffix("Mi")) * 1024
        self.broker, self.root, self.log, self.files = broker, root, root / "log", root / "etc/tidemark"
        self.config = (self.files / "tidemark.yml").read_text()
        self.configure_new_port()

    def configure_new_port(self):
        self.address = f"127.0.0.1:{free_ports(1)[0]}"
        (self.files / "tidemark.yml").write_text(f"{self.config}\nlisten: {self.address}\n")

    def __enter__(self):
        commands = self.root / "bin"
        commands.mkdir()
        busybox = shutil.which("busybox") or pytest.skip("BusyBox is not installed; run deploy/install.sh busybox")
        for name in IMAGE_COMMANDS:
            (commands / name).symlink_to(busybox)
        environment = [f"PATH={BUILD_DIR}/daemon:{commands}", f"MEMORY_LIMIT_KIB={self.memory_kib}"]
        self.process = start_process(["env", *environment, *self.command], self.root, self.log)
        return self

    def __exit__(self, *_):
        try:
            assert self.process.poll() is None
            self.process.terminate()
            assert self.process.wait(TIMEOUT) == 0
        finally:
            kill_group(self.process)
            print(self.log.read_text())

    def wait_metric(self, name, condition=bool):
        def matches():
            with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{self.address}/metrics", timeout=TIMEOUT) as response:
                return any(metric == name and condition(value) for metric, _, value in parse_metrics(response.read().decode()))
        wait_until(matches, f"the expected value of {name}")

    def wait_log(self, text):
        wait_until(lambda: text in self.log.read_text(), f"the log contains {text!r}")


@pytest.fixture
def sidecar(tmp_path):
    with Broker(token=TOKEN) as broker:
        yield Sidecar(broker, tmp_path)


def test_overlay_has_no_probe_required_volume_or_disk_limit():
    """Each of these would let a problem in the sidecar make the broker's pod unready, block its start or evict it."""
    container, (config, state) = sidecar_overlay()
    assert container["restartPolicy"] == "Always"
    assert not [key for key in container if key.endswith("Probe")]
    assert all(reference["optional"] for source in config["projected"]["sources"] for reference in source.values())
    assert state["emptyDir"] == {} and "ephemeral-storage" not in container["resources"]["limits"]


@pytest.mark.parametrize("name, content, message", [
    ("token", "wrong-token", "401"), ("token", None, "cannot read the credentials file"), ("tidemark.yml", None, "Restarting Tidemark")])
def test_sidecar_recovers_once_a_wrong_or_missing_mounted_file_is_corrected(sidecar, name, content, message):
    path = sidecar.files / name
    original = path.rename(sidecar.root / "original")
    if content:
        path.write_text(content)
    with sidecar:
        sidecar.wait_log(message)
        original.replace(path)
        sidecar.wait_metric("tidemark_up")


def test_sidecar_reports_down_while_its_broker_starts_and_up_afterwards(sidecar):
    for path in ALL.values():
        sidecar.broker.override(path, status=503, body="starting")
    with sidecar:
        sidecar.wait_metric("tidemark_up", lambda value: value == 0)
        sidecar.broker.clear_overrides()
        sidecar.wait_metric("tidemark_up")


def test_keeps_monitoring_if_the_state_cannot_be_saved(sidecar):
    state = sidecar.root / "var/lib/tidemark"
    state.rmdir()
    state.symlink_to("/proc")  # Not even root can create files there.
    with sidecar:
        sidecar.wait_metric("tidemark_state_write_errors_total")
        sidecar.wait_metric("tidemark_up")


def test_restarts_tidemark_after_a_crash_and_after_a_configuration_change(sidecar):
    with sidecar:
        sidecar.wait_metric("tidemark_up")
        pid = sidecar.process.pid
        oldest_child = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0]
        os.kill(int(oldest_child), signal.SIGKILL)
        sidecar.wait_log("exit_code=137")
        sidecar.wait_metric("tidemark_up")
        sidecar.configure_new_port()
        sidecar.wait_metric("tidemark_up")
