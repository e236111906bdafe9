"""`scan` and `plan` read a daemon's state file when given its configuration, and never modify it."""

import signal

from state_test import FILE, State, cursor

from support.fake_broker import BROKER_STATS
from support.program import FAST, options, run
from support.state_file import rewrite, with_flipped_bit


class SavedState(State):
    """A daemon has saved its state, and then a topic reload has reset the broker's activity timestamps."""

    def setUp(self):
        super().setUp()
        self.running = self.enterContext(self.daemon())
        self.running.wait_states(gone="abandoned", live="ok")
        self.wait_saved(self.running)
        self.reset_timestamps()
        self.config = self.running.config
        self.file = self.path / FILE

    def run_command(self, command, *arguments):
        return run(command, "--config", str(self.config), *arguments)

    def scan(self, *arguments):
        return self.run_command("scan", "--format", "json", *arguments)

    def suspend(self):
        """Suspends the daemon, which stops its writes but keeps the state directory locked."""
        self.written(self.running)
        self.running.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.running.process.send_signal, signal.SIGCONT)

    def files(self):
        return {
            item.name: (item.stat().st_ino, item.stat().st_mtime_ns, item.read_bytes()) for item in self.path.iterdir()
        }


class StateIsUsed(SavedState):
    def test_plan_uses_saved_ages(self):
        without_state = run("plan", self.broker.url, *options(FAST))
        self.assertIn("The plan lists no subscription", without_state.err)
        self.assertIn("Not listed: 1 idle subscription", without_state.err)
        self.running.end()
        result = self.run_command("plan")
        self.assertEqual((result.code, result.err.count("tidemark: ")), (0, 1), result)
        self.assertRegex(
            result.err, rf"tidemark: {self.file}: using the history and settings that the daemon saved \S+( \S+)? ago\n"
        )
        self.assertIn("1 subscription in 1 group. Approving the whole plan would free 20.0 kB.", result.err)
        self.assertNotIn("inactivity is an estimate", result.out)
        self.assertIn(
            '{subscription: "gone", topic: "persistent://acme/shop/orders", keep: false, state: "abandoned",',
            result.out,
        )

    def test_plan_does_not_confirm_the_time_since_the_snapshot_of_a_running_daemon(self):
        """The broker's timestamps would prove that time, but the topic reload has reset them."""
        result = self.run_command("plan")
        self.assertIn("1 subscription in 1 group.", result.err)
        self.assertIn("inactivity is an estimate", result.out)

    def test_scan_reports_the_same_ages_as_the_daemon(self):
        known = cursor(self.running.wait_states(gone="abandoned"))
        found = cursor(self.scan().json())
        for key in ("state", "since_ms", "state_since_ms", "evidence"):
            self.assertEqual(found[key], known[key], key)

    def test_subscription_deleted_since_the_last_write_is_reported(self):
        self.suspend()
        self.broker.clear_overrides()
        self.broker.topics[0].subscriptions.pop(0)
        self.assertEqual([removal["cursor"] for removal in self.scan().json()["removed"]], ["gone"])

    def test_filtered_out_topics_are_not_reported_as_removed(self):
        for part in ("--topic", "acme/shop/orders"), ("--topic", "acme/shop/payments"):
            found = self.scan(*part).json()
            self.assertEqual({cursor["topic"] for cursor in found["cursors"]}, {f"persistent://{part[1]}"})
            self.assertEqual(found["removed"], [])

    def test_scan_fails_without_broker_data_even_if_there_is_a_state_file(self):
        self.broker.stats_seconds = 1  # If the broker stats are empty, the scan waits for one stats period.
        self.broker.override(BROKER_STATS, body="{}")
        self.broker.override("/admin/v2/tenants", status=403)
        result = self.scan()
        self.assertEqual((result.code, result.out), (3, ""), result)
        self.assertIn("cannot list topics", result.err)


class StateIsNotModified(SavedState):
    def test_scan_reads_the_state_of_a_running_daemon_without_modifying_it(self):
        self.suspend()
        before = self.files()
        self.assertEqual(cursor(self.scan().json())["state"], "abandoned")
        self.assertEqual(self.files(), before)

    def check_corrupted(self, change, *notes, state="idle"):
        """Calls `change` and scans. Expects a line for each of `notes`, `state` for the subscription "gone", and unmodified files."""
        self.suspend()
        change()
        before = self.files()
        result = self.scan()
        self.assertEqual(cursor(result.json())["state"], state, result)
        self.assertEqual(len(result.err.splitlines()), len(notes), result)
        for note in notes:
            self.assertIn(f"tidemark: {self.path}{note}", result.err)
        self.assertEqual(self.files(), before)

    def write(self, change):
        return lambda: rewrite(self.file, change)

    def test_scan_falls_back_to_broker_timestamps_if_the_state_file_is_missing(self):
        self.check_corrupted(self.file.unlink, ": state file not found")

    def test_scan_uses_a_state_file_with_any_name(self):
        other = self.path / "localhost%3A8080.state"
        self.check_corrupted(lambda: self.file.rename(other), f"/{other.name}: using the history", state="abandoned")

    def test_scan_uses_the_previous_snapshot_if_the_state_file_is_damaged(self):
        notes = f"/{FILE}: is damaged, so its latest snapshot is lost", f"/{FILE}: using the history"
        self.check_corrupted(self.write(with_flipped_bit), *notes, state="abandoned")

    def test_scan_falls_back_to_broker_timestamps_if_both_snapshots_are_damaged(self):
        def damage_both():
            for file in self.path.glob(FILE + "*"):
                rewrite(file, lambda _: b"?" * 99)

        self.check_corrupted(damage_both, f"/{FILE}: is damaged")
