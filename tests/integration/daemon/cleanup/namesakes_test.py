"""A job reads its topics in turn, so the use of one subscription keeps its name on all topics of the namespace."""

import time

import pytest

from integration.daemon.cleanup.plan_file import CONFIRMATION, abandoned, after_removal, live, save_history
from support.fake_broker import DAY, TOPOLOGY, Subscription, Topic, topic_path

TOPICS = ("invoices", "payments", "refunds")


@pytest.fixture
def job(cleanup):
    """The job's subscriptions by topic. The approved plan also has the subscription `old`, which is not the job's."""
    subscriptions = {name: abandoned("close") for name in TOPICS}
    topics = [Topic(name, subscription, live()) for name, subscription in subscriptions.items()]
    cleanup.plan(*topics, Topic("orders", abandoned("old"), live()))
    return subscriptions


@pytest.mark.parametrize("topic", ["invoices", "refunds"])
@pytest.mark.parametrize("use", [{"consumers": 1}, {"idle_days": 0}, {"backlog": 100}], ids=str)
def test_dry_run_and_yes_keep_the_name_on_all_topics(cleanup, broker, job, topic, use):
    vars(job[topic]).update(use)
    assert "1 of 4 to be removed, 3 skipped" in cleanup.run().out
    assert cleanup.apply(removed=1, skipped=3).count(f"the same name may be in use on acme/shop/{topic}") == 2
    assert broker.removed == [("orders", "old")]


def test_prompt_shows_the_namesakes_as_skipped(cleanup, broker, job):
    job["refunds"].consumers = 1
    text = cleanup.review("yes")
    assert text.count("[close]: the same name may be in use on acme/shop/refunds") == 2
    assert "Remove 1 subscription and" in text and broker.removed == [("orders", "old")]


def test_use_during_the_confirmation_is_found_before_the_first_removal(cleanup, broker, job):
    with cleanup.terminal() as terminal:
        terminal.wait_for(CONFIRMATION)
        job["refunds"].consumers = 1
        terminal.finish("yes")
    assert broker.removed == [("orders", "old")]


def test_kept_member_protects_the_others(cleanup, job):
    cleanup.edit(r'(refunds", keep: )false', r"\1true")
    job["refunds"].consumers = 1
    cleanup.apply(removed=1, skipped=2, declined=1)


def test_consumer_that_only_the_daemon_saw_protects_the_others(cleanup, broker, job, tmp_path):
    job["refunds"].consumers = 1
    save_history(broker, tmp_path / "state")
    job["refunds"].consumers = 0
    assert cleanup.apply("--state", tmp_path / "state", removed=1, skipped=3).count("the daemon saw it in use") == 3


def test_use_during_the_removals_protects_the_rest(cleanup, broker, job):
    after_removal(broker, 1, lambda: setattr(job["payments"], "consumers", 1))
    cleanup.apply("--approve", "close", removed=1, skipped=2, waiting=1)


def test_consumer_that_only_the_refusal_shows_protects_the_rest(cleanup, broker, job):
    reason = '{"reason":"Subscription has active connected consumers"}'
    broker.override(topic_path("invoices", "subscription/close"), status=412, body=reason)
    assert cleanup.apply(removed=1, skipped=3).count("a consumer has just connected") == 3


def test_unreadable_namesake_fails_the_others_until_it_can_be_read(cleanup, broker, job):
    broker.override(topic_path("refunds", "stats"), status=500, body="")
    assert "cannot check the subscription with the same name on acme/shop/refunds" in cleanup.apply(removed=1, failed=3)
    broker.clear_overrides()
    cleanup.apply(removed=3, gone=1)


def test_prompt_reads_each_namesake_once(cleanup, broker):
    cleanup.plan(*[Topic(f"t{i}", abandoned("close"), live()) for i in range(20)])
    cleanup.review("no", code=2)
    assert len(broker.requests_to(".*/stats")) == 20


ONE_TOPIC = ("--topic", "acme/shop/refunds")


def two_topics(first, **more):
    return Topic("invoices-partition-0", first, live(), **more), Topic("refunds", abandoned("close"), live())


@pytest.mark.parametrize("use", [{"consumers": 1}, {"idle_days": 0}, {"idle_days": 0, "backlog": 0}], ids=str)
@pytest.mark.parametrize("is_before_plan", [True, False])
def test_job_that_has_returned_outside_the_plan_keeps_its_name(cleanup, use, is_before_plan):
    first = abandoned("close")
    vars(first).update(use if is_before_plan else {})
    cleanup.plan(*two_topics(first), arguments=() if is_before_plan else ONE_TOPIC)
    vars(first).update(use)
    assert "0 of 1 to be removed, 1 skipped" in cleanup.run().out
    assert "the same name may be in use on acme/shop/invoices-partition-0" in cleanup.apply(skipped=1)


@pytest.mark.parametrize("connected_days, backlog", [(60, 120), (0.001, 0)], ids=["lagging", "restarted"])
def test_name_that_is_steadily_in_use_elsewhere_is_removed(cleanup, connected_days, backlog):
    service = Subscription("close", consumers=1, backlog=backlog)
    service.connected = time.time() - connected_days * DAY
    cleanup.plan(*two_topics(service))
    cleanup.apply(removed=1)


def test_daemon_tells_a_steady_service_from_a_job(cleanup, broker, tmp_path):
    service = Subscription("close", consumers=1)
    cleanup.plan(*two_topics(service))
    save_history(broker, tmp_path / "state")
    service.consumers = 0
    assert "use the daemon's history" in cleanup.apply(skipped=1)
    cleanup.apply("--state", tmp_path / "state", removed=1)


def test_search_loads_no_topic_outside_the_plan(cleanup, broker):
    cleanup.plan(*two_topics(abandoned("close"), parked=True), Topic("other", live()), arguments=ONE_TOPIC)
    cleanup.apply(removed=1)
    assert broker.requests_to(".*/(invoices-partition-0|other)/(stats|internalStats)") == []
    assert len(broker.requests_to(TOPOLOGY["topics"])) == 1
