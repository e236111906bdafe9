"""Clock skew and clock steps, on Tidemark's host and on brokers, must not cause false `abandoned` findings or delay polling."""
import struct
import time
import unittest

from harness import BUILD_DIR, DAY, SANITIZED, SWEEP, Broker, Daemon, Folder, Subscription, Topic, iso, wait_until

SET_CLOCK = str(BUILD_DIR / "bin" / "libset_clock.so")
NAMED = "    name: fake"
BORN = time.time()


class Weekly(Subscription):
    """A subscription whose activity timestamps are 0, as after a broker restart."""

    def stats(self):
        return {key: 0 if key.startswith("last") else value for key, value in super().stats().items()}


class Young(Topic):
    """A topic created when the test started, which bounds the age of its cursors."""

    def internal_stats(self):
        document = super().internal_stats()
        document["lastLedgerCreatedTimestamp"] = iso(BORN)
        for cursor in document["cursors"].values():
            cursor["lastLedgerSwitchTimestamp"] = iso(BORN)
        return document

    def internal_info(self):
        document = super().internal_info()
        for one in (document, *document["cursors"].values()):
            one["creationDate"] = one["modificationDate"] = iso(BORN)
        return document


class SetClock:
    """Offsets the daemon's wall clock by a number of seconds through LD_PRELOAD."""

    def __init__(self, path, ahead=0):
        self.path = path
        path.write_bytes(struct.pack("q", ahead))
        self.environment = {"LD_PRELOAD": SET_CLOCK, "TIDEMARK_SET_CLOCK": str(path)}

    def set(self, ahead):
        with open(self.path, "r+b") as file:
            file.write(struct.pack("q", ahead))


def cursor(daemon, name="weekly"):
    return next(one for one in daemon.findings()["cursors"] if one["cursor"] == name)


@unittest.skipIf(SANITIZED, "LD_PRELOAD cannot be combined with a sanitizer")
class ClockSteps(unittest.TestCase):
    def setUp(self):
        folder = self.enterContext(Folder())
        self.state = folder.path / "state"
        self.clock = SetClock(folder.path / "clock")
        self.weekly = Weekly("weekly", backlog=120)
        self.broker = self.enterContext(Broker([Young("orders", self.weekly, Weekly("live", consumers=1, backlog=3))]))

    def daemon(self, **settings):
        return Daemon(self.broker.url, environment=self.clock.environment, url_settings=NAMED, state__path=str(self.state), **settings)

    def wait_judged(self, daemon):
        daemon.wait_states(weekly="idle", live="ok")

    def wait_sweeps(self, count=3):
        begin = len(self.broker.asked(SWEEP))
        wait_until(lambda: len(self.broker.asked(SWEEP)) >= begin + count, f"{count} more broker stats requests")

    def check_young(self, daemon):
        """The cursor must be idle and no older than the test."""
        one = cursor(daemon)
        self.assertEqual(one["state"], "idle")
        self.assertLessEqual(one["age_seconds"]["low"], time.time() - BORN + 1)

    def check_follows(self, daemon):
        """The daemon must still detect cursor movement and new topics."""
        place = cursor(daemon)["mark_delete"]
        self.weekly.backlog -= 10
        wait_until(lambda: cursor(daemon)["mark_delete"] != place, "the cursor is seen to move")
        self.broker.topics.append(Young("news", Weekly("reporter", backlog=7), first_ledger=40))
        daemon.wait_states(weekly="idle", reporter="idle")
        self.check_young(daemon)

    def test_step_while_the_daemon_is_stopped(self):
        for ahead in (-10 * DAY, 10 * DAY):
            with self.subTest(ahead=ahead):
                self.clock.set(ahead)
                with self.daemon() as daemon:
                    self.wait_judged(daemon)
                    wait_until(lambda: daemon.log_lines("correcting its timestamps"), "the offset is said")
                    self.check_young(daemon)
                    wait_until(lambda: daemon.total("tidemark_state_bytes") > 0, "the state is written")
                self.clock.set(0)
                with self.daemon() as daemon:
                    self.wait_judged(daemon)
                    wait_until(lambda: daemon.log_lines("Shifted stored timestamps"), "the step is said")
                    self.check_young(daemon)

    def test_step_while_the_daemon_runs(self):
        for ahead in (-10 * DAY, 10 * DAY):
            with self.subTest(ahead=ahead):
                self.clock.set(ahead)
                with self.daemon(poll__topology_interval="300ms") as daemon:
                    self.wait_judged(daemon)
                    self.clock.set(0)
                    wait_until(lambda: daemon.log_lines("restarting the poll loops"), "the step is seen")
                    wait_until(lambda: daemon.log_lines("Shifted stored timestamps"), "the step is said")
                    self.wait_judged(daemon)
                    self.check_follows(daemon)
                self.broker.topics = self.broker.topics[:1]

    def test_step_while_brokers_are_unavailable(self):
        self.clock.set(-10 * DAY)
        with self.daemon() as daemon:
            self.wait_judged(daemon)
            self.broker.override(".*", status=503)
            self.wait_sweeps()
            self.clock.set(0)
            wait_until(lambda: daemon.log_lines("restarting the poll loops"), "the step is seen")
            self.wait_sweeps()
            self.broker.behave()
            self.wait_judged(daemon)
            self.check_young(daemon)


class BrokerClockSkew(unittest.TestCase):
    def test_skew_is_corrected_per_broker(self):
        """One broker's clock is ten days behind. Its cursor, last used an hour ago, must not appear ten days old."""
        late = self.enterContext(Broker([Topic("late", Subscription("hourly", backlog=120, idle_days=1 / 24), first_ledger=10)]))
        right = self.enterContext(Broker([Topic("right", Subscription("daily", backlog=120, idle_days=1), first_ledger=30)]))
        late.clock_ahead = -10 * DAY
        topics = late.topics + right.topics
        for one in (late, right):
            one.brokers = [late.authority, right.authority]
            one.loaded = [topic.local for topic in one.topics]
        for one in (late, right):
            one.topics = topics
        for topic in topics:
            behind = -late.clock_ahead if topic.local == "late" else 0
            topic.subscriptions[0].idle_days += behind / DAY
        with Daemon(right.url, url_settings=NAMED) as daemon:
            daemon.wait_states(hourly="idle", daily="idle")
            daemon.wait_polls(2)
            self.assertLess(cursor(daemon, "hourly")["age_seconds"]["low"], DAY)
            self.assertGreaterEqual(cursor(daemon, "daily")["age_seconds"]["low"], DAY - 5)
            self.assertTrue(daemon.log_lines(late.authority), "the broker whose clock is wrong is named")
