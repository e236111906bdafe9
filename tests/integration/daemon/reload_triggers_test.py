"""The daemon reloads a changed file by itself, and no number of reloads stops its polls or its shutdown."""

import concurrent.futures
import contextlib
import http.client
import os
import signal
import threading

import pytest

from support.program import Daemon
from support.waiting import TIMEOUT, wait_until

RELOAD_SUCCESS = "tidemark_config_reload_success"
SILENCE = "silences:\n  - {subscription: gone, reason: yearly audit}\n"


def is_silenced(daemon):
    return "yearly audit" in daemon.get("/api/v1/cursors")[1]


def wait_for_failed_reload(daemon):
    wait_until(lambda: daemon.values(RELOAD_SUCCESS) == [0], "the reload fails")


class ConfigMapDaemon(Daemon):
    """Its configuration file is behind the two symbolic links of a mounted ConfigMap."""

    versions = 0

    def mount(self, extra=""):
        self.versions += 1
        folder = self.folder.path
        (folder / f"..{self.versions}").mkdir()
        (folder / f"..{self.versions}/tidemark.yml").write_text(self.config_text(extra))
        (folder / "..data_tmp").symlink_to(f"..{self.versions}")
        (folder / "..data_tmp").replace(folder / "..data")

    def target(self):
        self.mount()
        (self.folder.path / "tidemark.yml").symlink_to("..data/tidemark.yml")
        return ["--config", str(self.folder.path / "tidemark.yml")]


def test_an_edited_or_replaced_file_is_reloaded_without_a_signal(broker):
    with Daemon(broker.url, arguments=()) as daemon:
        daemon.wait_states(gone="abandoned")
        daemon.config.write_text(daemon.config_text(SILENCE))
        wait_until(lambda: is_silenced(daemon), "the edit applies")
        daemon.folder.write(daemon.config.name, daemon.config_text())
        wait_until(lambda: not is_silenced(daemon), "the replacement applies")
        assert len(daemon.log_lines("Configuration reloaded")) == 2


def test_an_invalid_configmap_keeps_the_settings_and_is_reported_once(broker):
    with ConfigMapDaemon(broker.url) as daemon:
        daemon.mount(SILENCE)
        wait_until(lambda: is_silenced(daemon), "the silence applies")
        daemon.mount("silencs: []\n")
        wait_for_failed_reload(daemon)
        daemon.mount("silencs: []\n")  # as after the rotation of a Secret in the same volume
        daemon.wait_polls(10)
        assert is_silenced(daemon)
        [error] = daemon.log_lines(" error ")
        assert "silencs" in error

        daemon.mount()
        wait_until(lambda: not is_silenced(daemon), "the corrected file applies")
        assert daemon.values(RELOAD_SUCCESS) == [1]


def test_a_valid_first_half_of_the_file_is_not_loaded_while_its_writer_pauses(broker):
    with Daemon(broker.url) as daemon:
        daemon.config.write_text(daemon.config_text(SILENCE))
        wait_until(lambda: is_silenced(daemon), "the silence applies")
        with open(daemon.config, "w", encoding="utf-8") as writer:
            print(daemon.config_text(), file=writer, flush=True)
            wait_for_failed_reload(daemon)
            daemon.wait_polls(5)
            assert is_silenced(daemon)
            writer.write(SILENCE)
        wait_until(lambda: daemon.values(RELOAD_SUCCESS) == [1], "the whole file is loaded")
        [error] = daemon.log_lines(" error ")
        assert "still writing" in error


def test_a_reload_that_hangs_stops_neither_the_polls_nor_the_shutdown(broker, tmp_path):
    pipe = tmp_path / "token"
    os.mkfifo(pipe)
    with Daemon(broker.url) as daemon, concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
        daemon.wait_ready()
        daemon.url_settings = f"    auth: {{token_file: {pipe}}}"
        daemon.folder.write(daemon.config.name, daemon.config_text())
        response = pool.submit(daemon.request, "/-/reload", "POST")

        def open_once_the_daemon_reads():
            with contextlib.suppress(OSError):
                return os.open(pipe, os.O_WRONLY | os.O_NONBLOCK)
            return None

        stack.callback(os.close, wait_until(open_once_the_daemon_reads, "the reload opens the token file"))
        daemon.wait_polls(3)
        assert daemon.end()[1] == 0
        status, _, body = response.result(TIMEOUT)
        assert status == 500 and b"shutting down" in body


@pytest.mark.parametrize("trigger", ["signal", "request", "file"])
def test_polls_and_the_shutdown_proceed_during_a_storm_of_reloads(broker, trigger):
    many = "".join(f"  - {{subscription: 'job-{i}-.*', reason: test}}\n" for i in range(500))
    ended = threading.Event()
    with Daemon(broker.url) as daemon, concurrent.futures.ThreadPoolExecutor(8) as pool:
        daemon.wait_ready()
        text = daemon.config_text(SILENCE + many)
        daemon.folder.write(daemon.config.name, text)
        assert daemon.request("/-/reload", "POST")[0] == 200
        reload = {
            "signal": lambda: daemon.process.send_signal(signal.SIGHUP),
            "request": lambda: daemon.request("/-/reload", "POST"),
            "file": lambda: daemon.folder.write(daemon.config.name, text),
        }[trigger]

        def storm():
            while not ended.is_set():
                with contextlib.suppress(OSError, http.client.HTTPException):
                    reload()

        storms = [pool.submit(storm) for _ in range(8 if trigger == "request" else 1)]
        try:
            daemon.wait_polls(5)
            assert is_silenced(daemon)
            assert daemon.end()[1] == 0
        finally:
            ended.set()
        for one in storms:
            one.result()
        assert daemon.log_lines(" error ") == daemon.log_lines("timed out") == []
