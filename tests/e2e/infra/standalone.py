"""Runs Pulsar standalone (broker, bookie and metadata store in one JVM) on free loopback ports.

Small ledgers and short check intervals reproduce in minutes what takes days in production.
"""

import pathlib
import shutil
import tempfile

from e2e.infra.client import get
from e2e.infra.jvm import (
    data_directory,
    fetch_jars,
    java_command,
    java_for,
    print_log_tail,
    version_tuple,
    write_settings,
)
from e2e.infra.security import Tokens
from support.processes import free_ports, kill_group, start_process
from support.waiting import wait_until

# Pulsar 2.8 to 5.0 accept all of these keys.
CONFIG = {
    "clusterName": "standalone",
    "bindAddress": "127.0.0.1",
    "advertisedAddress": "127.0.0.1",
    "managedLedgerDefaultEnsembleSize": 1,
    "managedLedgerDefaultWriteQuorum": 1,
    "managedLedgerDefaultAckQuorum": 1,
    "allowAutoTopicCreationType": "non-partitioned",
    "brokerDeleteInactiveTopicsEnabled": "false",
    "managedLedgerMaxEntriesPerLedger": 20,
    "managedLedgerMinLedgerRolloverTimeMinutes": 0,
    # The broker trims by persisted cursor positions. With the default limit of one write per second, the last acknowledgements of a burst
    # are persisted up to a minute later, and freed bytes would depend on timing.
    "managedLedgerDefaultMarkDeleteRateLimit": 0,
    "retentionCheckIntervalInSeconds": 2,
    "statsUpdateInitialDelayInSecs": 1,  # by default, broker stats are empty for the first minute
    "statsUpdateFrequencyInSecs": 2,
    "messageExpiryCheckIntervalInMinutes": 1,
    "subscriptionExpiryCheckIntervalInMinutes": 1,
    "brokerServiceCompactionMonitorIntervalInSeconds": 7 * 86400,  # tests trigger compaction explicitly
    "loadBalancerEnabled": "false",
    "loadBalancerOverrideBrokerNicSpeedGbps": 1,
    "allowLoopback": "true",
    "webSocketServiceEnabled": "false",
    "enableShadowTopics": "true",  # Pulsar 5 disables them by default; earlier versions ignore this key
}
STATS_UPDATE_ERRORS = ("Failed to generate topic stats", "Got exception when creating consumer stats")


class Standalone:
    """Context manager. With `auth`, the broker requires a JWT and `token` is a superuser's. `config` overrides broker settings.

    `web_port` selects the port of the admin API. Unless `quiet` is set, the end of the broker's log is printed after it stops.
    A failed start always prints the log.
    """

    cluster = "standalone"

    def __init__(self, version, auth=False, config=None, web_port=None, quiet=False, heap_mb=500, zookeeper=False):
        self.heap_mb, self.zookeeper = heap_mb, zookeeper
        self.web_port = web_port
        self.quiet = quiet
        self.config = config or {}
        self.version = version
        self.tokens = Tokens() if auth else None
        self.token = self.tokens.admin if auth else None
        self.process = None
        self.folder = None

    def __enter__(self):
        try:
            self.start()
        except BaseException as error:
            self.quiet = self.quiet and isinstance(error, KeyboardInterrupt)
            self.stop()
            raise
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self):
        java = java_for(self.version)
        jars = fetch_jars(self.version)
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix=f"tidemark-pulsar-{self.version}-", dir=data_directory()))
        (self.folder / "data").mkdir()
        web, binary, bookie, zookeeper = free_ports(4)
        web = self.web_port or web
        self.url = f"http://127.0.0.1:{web}"
        self.binary_url = f"pulsar://127.0.0.1:{binary}"

        settings = dict(CONFIG | self.config, webServicePort=web, brokerServicePort=binary)
        if self.tokens:
            settings.update(self.tokens.broker_config())
        conf = self.folder / "broker.conf"
        write_settings(conf, settings)

        command = java_command(
            java,
            jars,
            self.heap_mb,
            500,
            "org.apache.pulsar.PulsarStandaloneStarter",
            "--config",
            str(conf),
            "--no-functions-worker",
            "--no-stream-storage",
            "--bookkeeper-port",
            str(bookie),
        )
        if data_directory() == tempfile.gettempdir():  # /dev/shm may forbid loading libraries
            command.insert(
                1, f"-Djava.io.tmpdir={self.folder}"
            )  # a killed JVM leaves its unpacked native libraries behind
        if self.zookeeper or version_tuple(self.version) < (2, 11):  # later versions use RocksDB by default
            command = ["env", "PULSAR_STANDALONE_USE_ZOOKEEPER=1", *command, "--zookeeper-port", str(zookeeper)]

        self.command = command
        self._launch()

    def restart(self):
        """Shuts down gracefully, and starts again with the same ports and data."""
        self.process.terminate()
        self.process.wait(300)
        self._launch()

    def has_failed_stats_update(self):
        """True if the broker has logged an exception that made its broker stats invalid JSON until the next update.

        Pulsar 4.0.7 has thrown one while it computed the stats of a topic under load.
        """
        log = (self.folder / "broker.log").read_text(errors="replace")
        return any(message in log for message in STATS_UPDATE_ERRORS)

    def _launch(self):
        self.process = start_process(self.command, self.folder, self.folder / "broker.log")
        wait_until(self._is_ready, f"Pulsar {self.version} is ready at {self.url}", 300)

    def stop(self):
        if self.process is not None:
            kill_group(self.process)
        if self.folder is not None:
            if not self.quiet:
                print_log_tail(f"Pulsar {self.version}", self.folder / "broker.log")
            shutil.rmtree(self.folder, ignore_errors=True)

    def _is_ready(self):
        if self.process.poll() is not None:
            raise RuntimeError(f"Pulsar {self.version} exited with {self.process.returncode} during startup")
        # Creating the default namespace is the last step of startup. The port opens much earlier.
        return "public/default" in (get(f"{self.url}/admin/v2/namespaces/public", self.token) or "")
