"""`scan` and `plan` with a daemon's configuration go on from what it has written, and leave that as it is."""
import signal
import unittest

from harness import FAST, SWEEP, options, run
from state_test import FILE, NAMED, State, cursor

TOLD = "ages are what the cluster tells"


class Written(State):
    """A daemon has watched; then the topic was loaded again, and the broker knows nothing of before."""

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
        """The daemon writes no more, and still holds its folder."""
        self.written(self.watching)
        self.watching.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.watching.process.send_signal, signal.SIGCONT)

    def files(self):
        return {one.name: (one.stat().st_ino, one.stat().st_mtime_ns, one.read_bytes()) for one in self.path.iterdir()}


class TakenUp(Written):
    def test_a_plan_removes_what_the_daemon_calls_abandoned(self):
        """It said '0 to remove', and nothing else."""
        alone = run("plan", self.broker.url, *options(FAST))
        self.assertIn("0 to remove", alone.err)
        self.assertIn("1 idle and not in it: what a daemon with state.path remembers counts with its --config", alone.err)
        ran = self.ask("plan")
        self.assertEqual((ran.code, len(ran.err.splitlines())), (0, 2), ran)
        self.assertRegex(ran.err, rf"tidemark: {self.file}: ages go on from what the daemon knew \S+( \S+)? ago\n")
        self.assertIn("1 to remove, expected to free 20.0 kB", ran.err)
        self.assertIn("\nunsubscribe 'persistent://acme/shop/orders' 'gone' ", ran.out)

    def test_ages_are_the_daemon_s(self):
        known = cursor(self.watching.wait_states(gone="abandoned"))
        found = cursor(self.scan().json())
        for key in ("state", "since_ms", "state_since_ms", "evidence"):
            self.assertEqual(found[key], known[key], key)

    def test_who_was_removed_since_is_told(self):
        self.stopped()
        self.broker.behave()
        self.broker.topics[0].subscriptions.pop(0)
        self.assertEqual([one["cursor"] for one in self.scan().json()["removed"]], ["gone"])

    def test_of_a_part_of_the_cluster_the_rest_is_not_gone(self):
        for part in ("--topic", "acme/shop/orders"), ("--topic", "acme/shop/payments"):
            found = self.scan(*part).json()
            self.assertEqual({one["topic"] for one in found["cursors"]}, {f"persistent://{part[1]}"})
            self.assertEqual(found["removed"], [])

    def test_what_is_remembered_is_no_look(self):
        self.broker.override(SWEEP, body="{}")
        self.broker.override("/admin/v2/tenants", status=403)
        ran = self.scan()
        self.assertEqual((ran.code, ran.out), (3, ""), ran)
        self.assertIn("nothing can be judged", ran.err)


class LeftAsItIs(Written):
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

    def test_none(self):
        self.spoiled(self.file.unlink, "there is none; " + TOLD, "run this where the daemon runs")

    def test_a_torn_end(self):
        self.spoiled(self.write(lambda good: good + good[:20]), ": ages go on from what the daemon knew", state="abandoned")

    def test_damage(self):
        self.spoiled(self.write(lambda good: good[:60] + b"?" * 9 + good[69:] + good), "is damaged in 2 places; ages go on", state="abandoned")

    def test_nothing_that_can_be_read(self):
        self.spoiled(self.write(lambda good: b"?" * 99), "is damaged in 1 place; " + TOLD)

    def test_a_newer_format(self):
        def newer(good):
            return good[:16] + bytes([good[16] ^ 8]) + good[17:26] + bytes([good[26] ^ 8]) + good[27:]
        self.spoiled(self.write(newer), "is of format", TOLD)


if __name__ == "__main__":
    unittest.main()
