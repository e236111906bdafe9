"""A client with random names, from the scan to the cleanup. tests/unit/detector/learned_groups_test.cc has the shapes of names."""

import json
import random
import string

import pytest

from integration.daemon.cleanup.plan_file import QUESTION, listed, live, unwrapped
from support.fake_broker import DAY, NAMESPACE, STARTED, TOPOLOGY, Subscription, Topic, encoded, iso
from support.program import FAST, Daemon, options, run
from support.waiting import wait_until

GROUP = "sub_{random}"
CONFIGURED = {"origins.0.pattern": "^sub_", "origins.0.origin": "per_instance", "origins.0.group": "vector"}


class Lived(Subscription):
    """Times are in days before the test. Without `used`, a consumer is connected."""

    def __init__(self, name, created, used=None):
        super().__init__(name, consumers=int(used is None), backlog=3 if used is None else 120, idle_days=used or 0)
        self.created = created


class DatedTopic(Topic):
    def internal_info(self):
        info = super().internal_info()
        for subscription in self.subscriptions:
            info["cursors"][encoded(subscription.name)]["creationDate"] = iso(
                STARTED - getattr(subscription, "created", 60) * DAY
            )
        return info


def random_name():
    return "sub_" + "".join(random.choices(string.ascii_letters, k=8))


def leftovers(count):
    """A client restarted once a day, until day 20 before the test."""
    return [Lived(random_name(), 20 + i + 1, 20 + i) for i in range(count)]


def names(subscriptions):
    return sorted(subscription.name for subscription in subscriptions)


@pytest.fixture
def lookalikes():
    return [Lived("sub_invoices", 60, 12), Lived("sub_payments", 60), Lived("sub_1", 60, 12), Lived("sub_2", 60, 12)]


def test_leak_is_one_row_one_finding_and_one_question(cleanup, broker):
    leaked = leftovers(12)
    plan = cleanup.plan(
        DatedTopic("orders", *leaked, Lived(random_name(), 20), Lived("sub_payments", 60), live()), approve=False
    )
    assert [(group["group"], group["connected"]) for group in plan["remove"]] == [(GROUP, 1)]
    assert (
        "fixed subscription name" in plan["remove"][0]["prevention"]
        and "used one after another" in plan["remove"][0]["risks"][0]
    )
    assert "fixed subscription name" in unwrapped(run("explain", NAMESPACE, GROUP, broker.url, *options(FAST)).out)
    findings = run("scan", broker.url, "--format", "json", *options(FAST)).json()["findings"]
    assert [row["evidence"]["group"] for row in findings if row["rule"] == "subscription_count_growth"] == [GROUP]

    dialog = cleanup.review("y", "yes")
    assert (dialog.count(QUESTION), "Connected: 1 subscription of this group" in dialog) == (1, True), dialog
    assert sorted(name for _, name in broker.removed) == names(leaked)


@pytest.mark.parametrize("count, shown", [(12, 12), (105, 100)])
def test_prompt_lists_the_members_of_a_learned_group_or_warns_of_lookalikes(cleanup, count, shown):
    leaked = leftovers(count)
    cleanup.plan(DatedTopic("orders", *leaked, live()), approve=False)
    question = cleanup.review("q").partition(QUESTION)[0]
    assert sum(name in question for name in names(leaked)) == shown
    assert ("may be a look-alike" in question) == (shown < count)


@pytest.mark.parametrize("count, removed", [(12, 12), (3, 0)], ids=["the plan has the group", "too few for a group"])
def test_approving_a_group_removes_nothing_outside_it(cleanup, broker, lookalikes, count, removed):
    leaked = leftovers(count)
    cleanup.plan(DatedTopic("orders", *leaked, *lookalikes, live()), approve=False)
    cleanup.apply("--approve", GROUP, removed=removed, waiting=3 + count - removed)
    assert sorted(name for _, name in broker.removed) == names(leaked[:removed])


def test_group_name_selects_only_its_members_for_a_plan(cleanup, lookalikes):
    leaked = leftovers(12)
    assert listed(
        cleanup.plan(DatedTopic("orders", *leaked, *lookalikes, live()), arguments=["--subscription", GROUP])
    ) == names(leaked)


def test_lookalike_does_not_inherit_an_approval_if_its_header_is_deleted(cleanup):
    cleanup.plan(
        DatedTopic("orders", *leftovers(12), live()),
        DatedTopic("bills", Subscription("sub_invoices", backlog=5, idle_days=30), live()),
    )
    cleanup.edit(r'(?s)\n\n  - group: "sub_invoices".*?cursors:', "")
    cleanup.assert_refused("not a member of the group")


def test_configured_pattern_defines_a_group(cleanup, broker):
    leaked = leftovers(2)
    plan = cleanup.plan(
        DatedTopic("orders", *leaked, Lived(random_name(), 20), Lived("audit", 60, 12), live()),
        arguments=options(CONFIGURED),
        approve=False,
    )
    assert {group["group"]: group["connected"] for group in plan["remove"]} == {"{group:vector}": 1, "audit": 0}
    cleanup.apply("--approve", "{group:vector}", removed=2, waiting=1)
    assert sorted(name for _, name in broker.removed) == names(leaked)


def test_cleanup_and_restart_do_not_rename_the_alert(broker, tmp_path):
    def alerting_groups(daemon):
        return {
            labels["group"]: value
            for name, labels, value in daemon.samples()
            if name == "tidemark_group_subscriptions" and labels["state"] == "abandoned" and value
        }

    leaked, lookalike = leftovers(12), Lived("sub_invoices", 32.5, 25)
    topic = DatedTopic("orders", *leaked, lookalike, live())
    broker.topics = [topic]
    with Daemon(broker.url, state__path=tmp_path) as daemon:
        wait_until(lambda: alerting_groups(daemon) == {GROUP: 12, "sub_invoices": 1}, "the group is learned")
        topic.subscriptions = [*leaked[:2], lookalike, live()]
        wait_until(lambda: alerting_groups(daemon) == {GROUP: 2, "sub_invoices": 1}, "the cleanup is seen")
    with Daemon(broker.url, state__path=tmp_path) as daemon:
        daemon.wait_ready()
        assert alerting_groups(daemon) == {GROUP: 2, "sub_invoices": 1}
        daemon.wait_polls(3)
        assert alerting_groups(daemon) == {GROUP: 2, "sub_invoices": 1}


def test_restart_during_an_outage_keeps_the_count_growth_and_the_quota_warning(broker, tmp_path):
    def warnings(daemon):
        return {
            labels["rule"]
            for name, labels, _ in daemon.samples()
            if name == "tidemark_finding" and labels["severity"] == "warning"
        }

    expected = {"subscription_count_growth", "quota_forecast"}
    broker.topics = [DatedTopic("orders", *leftovers(12), live())]
    quota = {"destination_storage": {"limitSize": 26_000, "limitTime": -1, "policy": "producer_exception"}}
    broker.override(TOPOLOGY["policies"], body=json.dumps({"backlog_quota_map": quota}))
    with Daemon(broker.url, state__path=tmp_path) as daemon:
        wait_until(lambda: expected <= warnings(daemon), "both findings")
    broker.clear_overrides()
    broker.override(".*", status=503)
    with Daemon(broker.url, state__path=tmp_path) as daemon:
        wait_until(lambda: expected <= warnings(daemon), lambda: f"both findings; got {warnings(daemon)}")


def test_names_that_each_have_a_group_of_their_own_by_name_are_one_leak(cleanup):
    """Only the hash at the end of each name is unmistakably generated."""
    generator = random.Random(1)

    def name():
        return f"relay-{''.join(generator.choices(string.ascii_lowercase, k=8))}-{generator.getrandbits(128):032x}"

    leaked = [Lived(name(), 20 + i + 1, 20 + i) for i in range(12)]
    plan = cleanup.plan(DatedTopic("orders", *leaked, live()), approve=False)
    assert [len(group["cursors"]) for group in plan["remove"]] == [12]
