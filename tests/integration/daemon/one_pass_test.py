"""`scan` and `plan` read a daemon's state file when given its configuration, and never modify it."""
import signal

from harness import FAST, SWEEP, options, run
from state_test import FILE, State, cursor

TOLD = "using idle times from the brokers"


class Written(State):
    """A daemon has saved its state, and then a topic reload has reset the broker's activity timestamps."""

    def setUp(self):
        super().setUp()
        self.watching = self.enterContext(self.daemon())
        self.watching.wait_states(gone="abandoned", live="ok")
        self.written(self.watching)
        self.forget_clocks()
        self.config = self.watching.config
        self.file = self.path / FILE

    def ask(self, command, *arguments):
        return run(command, "--config", str(self.config), *arguments)

    def scan(self, *arguments):
        return self.ask("scan", "--format", "json", *arguments)

    def stopped(self):
        """Suspends the daemon, which stops its writes but keeps the state directory locked."""
        self.written(self.watching)
        self.watching.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.watching.process.send_signal, signal.SIGCONT)

    def files(self):
        return {one.name: (one.stat().st_ino, one.stat().st_mtime_ns, one.read_bytes()) for one in self.path.iterdir()}


class StateIsUsed(Written):
    def test_plan_uses_saved_ages(self):
        alone = run("plan", self.broker.url, *options(FAST))
        self.assertIn("0 to remove", alone.err)
        self.assertIn("1 idle subscription(s) not included: pass the daemon's --config to use the history in its state.path", alone.err)
        ran = self.ask("plan")
        self.assertEqual((ran.code, len(ran.err.splitlines())), (0, 2), ran)
        self.assertRegex(ran.err, rf"tidemark: {self.file}: using the history that the daemon saved \S+( \S+)? ago\n")
        self.assertIn("1 to remove, expected to free 20.0 kB", ran.err)
        self.assertIn("\nunsubscribe 'persistent://acme/shop/orders' 'gone' ", ran.out)

    def test_scan_reports_the_same_ages_as_the_daemon(self):
        known = cursor(self.watching.wait_states(gone="abandoned"))
        found = cursor(self.scan().json())
        for key in ("state", "since_ms", "state_since_ms", "evidence"):
            self.assertEqual(found[key], known[key], key)

    def test_subscription_deleted_since_the_last_write_is_reported(self):
        self.stopped()
        self.broker.behave()
        self.broker.topics[0].subscriptions.pop(0)
        self.assertEqual([one["cursor"] for one in self.scan().json()["removed"]], ["gone"])

    def test_filtered_out_topics_are_not_reported_as_removed(self):
        for part in ("--topic", "acme/shop/orders"), ("--topic", "acme/shop/payments"):
            found = self.scan(*part).json()
            self.assertEqual({one["topic"] for one in found["cursors"]}, {f"persistent://{part[1]}"})
            self.assertEqual(found["removed"], [])

    def test_saved_state_does_not_replace_broker_data(self):
        self.broker.override(SWEEP, body="{}")
        self.broker.override("/admin/v2/tenants", status=403)
        ran = self.scan()
        self.assertEqual((ran.code, ran.out), (3, ""), ran)
        self.assertIn("cannot list topics", ran.err)


class StateIsNotModified(Written):
    def test_the_file_of_a_running_daemon(self):
        self.stopped()
        before = self.files()
        self.assertEqual(cursor(self.scan().json())["state"], "abandoned")
        self.assertEqual(self.files(), before)

    def spoiled(self, change, *words, state="idle"):
        self.stopped()
        change()
        before = self.files()
        ran = self.scan()
        self.assertEqual(cursor(ran.json())["state"], state, ran)
        self.assertEqual(len(ran.err.splitlines()), 1, ran)
        for word in (f"tidemark: {self.file}: ", *words):
            self.assertIn(word, ran.err)
        self.assertEqual(self.files(), before)

    def write(self, change):
        return lambda: self.file.write_bytes(change(self.file.read_bytes()))

    def test_missing_file(self):
        self.spoiled(self.file.unlink, "state file not found; " + TOLD, "Run this command on the daemon's host")

    def test_partial_last_record(self):
        self.spoiled(self.write(lambda good: good + good[:20]), ": using the history that the daemon saved", state="abandoned")

    def test_corrupt_records(self):
        self.spoiled(self.write(lambda good: good[:60] + b"?" * 9 + good[69:] + good), "is damaged in 2 places; using the history", state="abandoned")

    def test_unreadable_file(self):
        self.spoiled(self.write(lambda good: b"?" * 99), "is damaged in 1 place; " + TOLD)

    def test_a_newer_format(self):
        def newer(good):
            return good[:16] + bytes([good[16] ^ 8]) + good[17:26] + bytes([good[26] ^ 8]) + good[27:]
        self.spoiled(self.write(newer), "has format version", TOLD)
