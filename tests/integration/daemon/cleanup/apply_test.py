"""Applies plans to a fake broker with tidemark-cleanup."""

import json
import re
import signal
import subprocess
import time

import pytest
import yaml

from integration.daemon.cleanup.plan_file import HOSTILE, abandoned, listed, partitions, rows
from support.fake_broker import DAY, TOPOLOGY, Broker, Subscription, Topic, iso, topic_name, topic_path
from support.program import CLEANUP_BINARY, FAST, options, run
from support.waiting import TIMEOUT, wait_until

STATISTICS = ".*/(stats|internalStats|entry/.*)"


def test_tidemark_sends_only_get_requests(broker, serve):
    broker.topics.append(Topic("parked", abandoned("old"), parked=True))
    broker.loaded = {"orders", "payments"}
    for command in (["scan"], ["check"], ["plan"], ["record", "--out", "-"]):
        assert run(*command, broker.url, *options(FAST)).code in (0, 1)
    serve(broker.url).wait_states(gone="abandoned")
    assert broker.methods == {"GET"}


def test_dry_run_changes_nothing_apply_removes_and_a_second_apply_reports_already_gone(cleanup, broker):
    cleanup.plan()
    result = cleanup.run()
    assert rows(result.out)[1:] == [["would remove", "gone", "acme/shop/orders", "20.0 kB"]], result
    assert (result.code, broker.methods, cleanup.log.exists()) == (0, {"GET"}, False)
    assert "No daemon's history is used, so the checks rely on the brokers alone." in result.out
    out = cleanup.apply(removed=1)
    assert "Freed 0 B of the predicted 20.0 kB so far. More can follow" in out  # the fake deletes no ledgers
    assert [path for path, _ in broker.requests_to(".*/subscription/.*")] == [topic_path("orders", "subscription/gone")]
    cleanup.apply(gone=1)
    assert cleanup.events() == ["removing", "removed", "gone"]
    broker.topics.pop(0)
    broker.override(topic_path("orders", "internal-info"), status=500)  # Pulsar's response for a deleted topic
    cleanup.apply(gone=1)


def test_freed_bytes_are_measured_and_the_prediction_ignores_sizes_edited_in_the_plan(cleanup, broker):
    class Trimming(Topic):
        def internal_info(self):
            info = super().internal_info()
            return {**info, "ledgers": info["ledgers"][1 if broker.removed else 0 :]}

    plan = cleanup.plan(Trimming("orders", abandoned("a", 150), abandoned("b", 50)))
    plan["remove"].pop()
    plan["remove"][0]["frees_bytes"] = plan["remove"][0]["cursors"][0]["frees_bytes"] = 1
    cleanup.file.write_text(yaml.safe_dump(plan))
    assert "Freed 20.0 kB, as predicted.\n" in cleanup.apply(removed=1)


def test_dry_run_requests_no_statistics_of_unloaded_topics(cleanup, broker):
    broker.loaded = {"later"}
    cleanup.plan(
        Topic("parked", Subscription("old", backlog=120, idle_days=50), parked=True), Topic("later", abandoned("old"))
    )
    info = broker.topics[1].internal_info()
    info["cursors"]["old"].update(cursorsLedgerId=-1, modificationDate=iso(time.time()))
    broker.override(topic_path("later", "internal-info"), body=json.dumps(info))
    assert "The checks of 2 subscriptions are incomplete, because a topic is unloaded" in cleanup.run().out
    assert broker.requests_to(STATISTICS) == []
    broker.topics[0].subscriptions[0].properties["tidemark.keep"] = "seen only when loaded"
    assert "seen only when loaded" in cleanup.apply(removed=1, skipped=1)


def test_apply_removes_nothing_unless_the_user_types_yes(cleanup, broker):
    cleanup.plan()
    for answer in ("", "no\n"):
        assert (cleanup.run("--apply", answer=answer).code, broker.removed) == (2, [])
    assert (cleanup.run("--apply", answer="yes\n").code, broker.removed) == (0, [("orders", "gone")])


def test_invalid_arguments_change_nothing(cleanup):
    cleanup.plan()
    for arguments in (
        ["--dry-run"],
        ["--force"],
        ["--max-age", "7"],
        ["--audit-log", "/nowhere/log"],
        ["--audit-log", cleanup.file],
        ["--url", ""],
        ["--config", ""],
        ["--client-conf", ""],
    ):
        cleanup.assert_refused(arguments[0], *arguments)
    assert cleanup.run("--yes").code == 2


def test_configuration_without_a_cluster_needs_the_url_option(cleanup, broker, tmp_path):
    cleanup.plan()
    config = tmp_path / "no-cluster.yml"
    config.write_text("poll:\n  interval: 1m\n")
    cleanup.assert_refused("no-cluster.yml: no cluster.*--url", "--config", config)
    assert cleanup.run("--config", config, "--url", broker.url).code == 0


def test_plan_with_yaml_aliases_is_accepted(cleanup):
    plan = cleanup.plan(Topic("orders", abandoned("a"), abandoned("b")))
    plan["remove"][0]["risks"] = plan["remove"][1]["risks"] = ["Reviewed by the shop team."]
    cleanup.file.write_text(yaml.dump(plan))
    assert "*id001" in cleanup.file.read_text()
    cleanup.apply(removed=2)


def test_damaged_plan_changes_nothing(cleanup):
    cleanup.plan(Topic("orders", abandoned("a"), abandoned("b")))
    original = cleanup.file.read_text()
    for pattern, replacement, message in [
        (r"(?s)skipped:.*", "", "plan.yaml: the plan is truncated"),
        (r"\n\n  - group: .*", "", r"plan.yaml:\d+: 'namespace' appears twice"),
        (r"(?s)\n\n  - group: .*?cursors:", "", "not a member of the group 'a'"),
        (r" position: \S+", "", r"plan.yaml:\d+: 'position' is missing"),
        ("10:79", "ten", r"plan.yaml:\d+: 'position' has an invalid value"),
        ("evidence: .*", "keep: true", r"plan.yaml:\d+: unknown key 'keep'"),
        (r".*\{subscription: .*\n", r"\g<0>\g<0>", "listed twice"),
        (r"(?s)  - group: .*?\n\n", r"\g<0>\g<0>", "listed twice"),
        ('shop/orders"', 'shop/.."', "name is invalid"),
        (r"include: \[", "include: [shadow", "'shadow' is not dead-letter or replicated"),
        (r"(?s).*", '{"remove": [], "skipped": []}', "--format yaml"),
        (r"include: \[", "include: [frees-nothing", "'frees-nothing' is not dead-letter or replicated"),
        (r"    approved: .*\n", "", r"plan.yaml:\d+: 'approved' is missing"),
        ("approved: true", "approved: ok", r"plan.yaml:\d+: 'approved' has an invalid value"),
        (r"include: \[", "include: &self [*self", "alias cannot refer to nested"),
        (r"include: \[", f"include: [&long {'x' * 100000}{', *long' * 700}", "more than 64 MiB"),
        ("keep: false", "keep: false, cautions: [anything]", r"plan.yaml:\d+: unknown caution 'anything'"),
        ("tidemark_plan: 3", "tidemark_plan: 2", "another version"),
        ("created: .*", f"created: {iso(time.time() + DAY)}", "in the future"),
        ("created: .*", f"created: {iso(time.time() - 8 * DAY)}", "raise --max-age"),
    ]:
        cleanup.file.write_text(original)
        cleanup.edit(pattern, replacement)
        cleanup.assert_refused(message)
    cleanup.apply("--max-age", "9d", removed=2)


def test_plan_written_for_another_cluster_is_refused(cleanup, broker):
    cleanup.plan()
    broker.cluster = "peer"
    broker.override(TOPOLOGY["clusters"], body='["fake", "peer"]')
    cleanup.assert_refused("written for cluster 'fake', but this is cluster 'peer'")
    broker.cluster = "fake"
    broker.topics[0].created += 1
    cleanup.assert_refused("written for another cluster")
    broker.override("/admin/v2/brokers/.*", status=401)  # a tenant admin cannot read the cluster name
    cleanup.assert_refused("written for another cluster")
    broker.topics[0].created -= 1
    cleanup.apply(removed=1)


def test_plan_without_creation_times_is_refused_if_the_cluster_name_cannot_be_read(cleanup, broker):
    cleanup.plan()
    cleanup.edit(r" topic_created: [^,]*,", "")
    broker.override(TOPOLOGY["runtime_configuration"], status=401)
    cleanup.assert_refused("cannot verify")
    broker.clear_overrides()
    cleanup.apply(removed=1)


def test_tenant_admin_of_pulsar_5_needs_no_cluster_list(cleanup, broker):
    cleanup.plan()
    broker.override("/admin/v2/(clusters|brokers/(fake|configuration/runtime))", status=401)
    cleanup.apply(removed=1)


def batched(payload, key=b"source"):
    """Encodes a short message of a batch: the size of its SingleMessageMetadata, that metadata with one property, and the payload."""

    def field(number, value):
        return bytes([number << 3 | 2, len(value)]) + value

    payload_size = bytes([3 << 3, len(payload)])
    metadata = field(1, field(1, key) + field(2, b"orders")) + payload_size
    return len(metadata).to_bytes(4, "big") + metadata + payload


@pytest.mark.parametrize(
    "header, is_dead_letter",
    [
        (b'X-Pulsar-PROPERTY: {"REAL_TOPIC":"orders"}', True),
        (b"X-Pulsar-PROPERTY-REAL_TOPIC: orders", True),
        (b'X-Pulsar-PROPERTY: {"variable":"REAL_TOPIC"}', False),
        (b'X-Pulsar-PROPERTY: {"UNREAL_TOPIC":"1"}', False),
    ],
)
def test_only_a_property_named_real_topic_marks_a_dead_letter(cleanup, broker, header, is_dead_letter):
    broker.override(
        topic_path("failed", ".*/entry/.*"),
        raw=b"HTTP/1.1 200 OK\r\n%s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n" % header,
    )
    cleanup.plan(Topic("failed", abandoned("gone")))
    assert ("dead-letter" in cleanup.summary) == is_dead_letter, cleanup.summary


@pytest.mark.parametrize("body", [b"# env\n\nREAL_TOPIC=orders", batched(b"REAL_TOPIC")], ids=["single", "batch"])
def test_payload_that_mentions_the_dead_letter_property_is_not_a_dead_letter(cleanup, broker, body):
    broker.override(".*/entry/.*", body=body)
    assert listed(cleanup.plan()) == ["gone"]
    cleanup.apply(removed=1)


def test_dry_run_promises_no_removal_from_an_unloaded_topic(cleanup, broker):
    broker.loaded = {"orders"}
    broker.override(topic_path("failed", ".*/entry/.*"), body=batched(b"order", key=b"REAL_TOPIC"))
    cleanup.plan(
        Topic("failed", Subscription("old", backlog=120, idle_days=50), parked=True), Topic("orders", abandoned("old"))
    )
    out = cleanup.run("-v").out
    assert rows(out)[1][0] == "may remove"
    assert "dead-letter" in cleanup.apply(removed=1, skipped=1)
    assert f"would remove {topic_name('orders')}" in out and f"may remove {topic_name('failed')}" in out
    assert "--apply also checks for consumers, dead letters" in out and "2 of 2 to be removed" in out


def test_dead_letters_are_kept_even_if_the_newest_message_is_an_ordinary_one(cleanup, broker):
    cleanup.plan(Topic("failed", abandoned("old", 50)))
    oldest_backlog_entry = topic_path("failed", "ledger/11/entry/50")
    broker.override(oldest_backlog_entry, body=batched(b"first") + batched(b"second", key=b"REAL_TOPIC"))
    assert "dead-letter" in cleanup.apply(skipped=1)
    assert broker.removed == []


def test_dead_letters_are_kept_if_the_whole_backlog_is_offloaded(cleanup, broker):
    cleanup.plan(Topic("failed", abandoned("old", backlog=50)))
    info, internal = broker.topics[0].internal_info(), broker.topics[0].internal_stats()
    info["ledgers"][1]["isOffloaded"] = internal["ledgers"][1]["offloaded"] = True
    broker.override(topic_path("failed", "internal-info"), body=json.dumps(info))
    broker.override(topic_path("failed", "internalStats"), body=json.dumps(internal))
    broker.override(".*/entry/.*", body=batched(b"order", key=b"REAL_TOPIC"))
    assert "dead-letter" in cleanup.apply(skipped=1)


@pytest.mark.parametrize("change", ["entry deleted", "consumer returned"])
def test_predicted_freed_bytes_drop_to_zero_if_the_slowest_subscription_is_not_removed(cleanup, broker, change):
    slow = abandoned("slow", 180)
    plan = cleanup.plan(Topic("orders", abandoned("fast", 50), slow))
    assert [group["group"] for group in plan["remove"]] == ["slow", "fast"]
    assert "Approved: 2 subscriptions, freeing 40.0 kB." in cleanup.run().out
    if change == "entry deleted":
        del plan["remove"][0]
        cleanup.file.write_text(yaml.safe_dump(plan))
    else:
        slow.consumers = 1
    for out in (cleanup.run().out, cleanup.apply(removed=1, skipped=len(plan["remove"]) - 1)):
        assert ["fast", "acme/shop/orders", "0 B"] in [row[1:] for row in rows(out)]
    assert broker.removed == [("orders", "fast")]


def test_interrupted_removal_finishes_on_partitions_that_free_nothing(cleanup, broker):
    cleanup.plan(
        Topic("parts-partition-0", abandoned("gone")),
        Topic("parts-partition-1", abandoned("gone", 20), Subscription("live", consumers=1, backlog=150)),
    )
    broker.override(topic_path("parts-partition-1", "subscription/gone"), status=500, body="{}", times=1)
    assert "already removed from 1 partition" in cleanup.apply(failed=1)
    cleanup.apply(removed=1)


def test_dead_letter_subscription_is_removed_only_with_the_include_option_and_approval(cleanup):
    assert cleanup.plan(Topic("orders-DLQ", abandoned("parked")))["remove"] == []
    cleanup.apply()
    [entry] = cleanup.plan(arguments=["--include", "replicated,dead-letter"], approve=False)["remove"]
    assert any(risk.startswith("Included on request") for risk in entry["risks"])
    cleanup.apply(waiting=1)
    cleanup.edit("approved: false", "approved: true")
    cleanup.apply(removed=1)


def test_unapproved_subscription_of_an_unreadable_topic_is_not_counted_as_failed(cleanup, broker):
    cleanup.plan(Topic("orders", abandoned("gone"), abandoned("report")), approve=False)
    broker.override(topic_path("orders", "shadowTopics"), status=500)
    cleanup.apply("--approve", "gone", failed=1, waiting=1)
    assert cleanup.events() == ["failed"]


def test_cleanup_continues_with_the_next_topic_after_a_failed_check_or_removal(cleanup, broker):
    cleanup.plan(*[Topic(name, abandoned(f"old_{name}")) for name in "abcdefg"])
    broker.override(topic_path("a", "internal-info"), status=500)
    broker.override(topic_path("b", "internalStats"), body="{}")
    broker.override(topic_path("c", "subscription/old_c"), status=500, body="{}")
    broker.override(topic_path("d", "subscription/old_d"), status=204, body="")  # reports success without deleting
    broker.override(topic_path("e", "shadowTopics"), status=500)
    broker.override(topic_path("f", "stats"), status=500)
    cleanup.apply(removed=1, failed=6)
    assert broker.removed == [("g", "old_g")]


@pytest.mark.parametrize("times, outcome", [(2, "removed"), (None, "failed")])
def test_response_without_ledgers_is_requested_again(cleanup, broker, times, outcome):
    cleanup.plan()
    incomplete = broker.topics[0].internal_stats() | {"ledgers": []}
    broker.override(topic_path("orders", "internalStats"), body=json.dumps(incomplete), times=times)
    cleanup.apply(**{outcome: 1})
    assert bool(broker.removed) == (outcome == "removed")


def test_nothing_is_removed_without_an_audit_entry(cleanup, full_device):
    cleanup.plan()
    assert "No space left" in cleanup.apply("--audit-log", full_device, failed=1)
    assert cleanup.broker.methods == {"GET"}


def test_rerunning_a_killed_cleanup_removes_the_remaining_partitions(cleanup, broker):
    cleanup.plan(*partitions(3))
    second = topic_path("parts-partition-1", "subscription/gone")
    broker.override(second, hang=True, times=1)
    with subprocess.Popen(
        [CLEANUP_BINARY, cleanup.file, "--apply", "--yes", "--set", "poll.request_timeout=5m"]
    ) as process:
        try:
            wait_until(lambda: broker.requests_to(second), "the second removal starts")
            assert "another tidemark-cleanup" in cleanup.run("--apply", "--yes").err
        finally:
            process.kill()
    assert cleanup.events() == ["removing", "removed", "removing"]
    cleanup.apply(removed=1)
    assert len(broker.removed) == 3


def test_removal_continues_after_a_partition_on_which_the_subscription_has_just_been_deleted(cleanup, broker):
    cleanup.plan(*partitions(3))
    remove = broker.remove

    def remove_and_fail(path):
        """Returns a temporary error, so that the remaining partitions are checked again."""
        broker.remove = remove
        remove(path)
        broker.topics[1].subscriptions.clear()
        return 503, "application/json", b"{}"

    broker.remove = remove_and_fail
    cleanup.apply(removed=1)
    assert cleanup.events() == ["removing", "removed", "gone", "removing", "removed"]
    assert broker.removed == [("parts-partition-0", "gone"), ("parts-partition-2", "gone")]


def test_sigterm_during_a_rate_limit_pause_stops_before_the_next_removal(cleanup, broker):
    cleanup.plan(Topic("orders", abandoned("a"), abandoned("b")))
    with subprocess.Popen(
        [CLEANUP_BINARY, cleanup.file, "--apply", "--yes", "--rate", "0.001"], stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            wait_until(lambda: broker.removed, "the first removal")
            process.send_signal(signal.SIGTERM)
            assert "1 of 2 removed" in process.communicate(timeout=TIMEOUT)[0]
        finally:
            process.kill()
    assert (process.returncode, cleanup.events()) == (1, ["removing", "removed"])


def test_rate_limit_does_not_pause_between_partitions(cleanup, broker):
    cleanup.plan(*partitions(3))
    subprocess.run(
        [CLEANUP_BINARY, cleanup.file, "--apply", "--yes", "--rate", "0.001", "--wait", "0s"],
        check=True,
        timeout=TIMEOUT,
    )
    assert len(broker.removed) == 3


@pytest.mark.parametrize("topic", ["persistent://acme/shop/parts", "acme/shop/parts-partition-1"])
def test_entry_under_both_remove_and_skipped_is_rejected(cleanup, topic):
    cleanup.plan(*partitions(2))
    cleanup.edit(r"skipped: \[\]", f"skipped: [{{topic: '{topic}', subscription: gone, reason: still needed}}]")
    cleanup.assert_refused("listed under both 'remove' and 'skipped'")


def test_names_with_special_characters_are_escaped_and_removed_correctly(cleanup, broker):
    topic = "we\"ird $(x)'s \u00e9"
    plan = cleanup.plan(Topic(topic, *map(abandoned, HOSTILE)))
    assert listed(plan) == sorted(HOSTILE)
    assert "\u202e" not in cleanup.file.read_text() + cleanup.apply(removed=len(HOSTILE))
    assert sorted(broker.removed) == sorted((topic, name) for name in HOSTILE)
    assert all(re.fullmatch(r".*/subscription/[^./?]+", path) for path, _ in broker.requests_to(".*/subscription/.*"))


def test_token_goes_only_to_brokers(cleanup, broker):
    token = cleanup.file.with_name("token")
    broker.token = "eyVery.Secret"
    token.write_text(broker.token)
    credentials = ["--token-file", token]
    cleanup.plan(arguments=credentials)
    cleanup.assert_refused("401.*--token-file", code=3)
    path = topic_path("orders", "subscription/gone")
    with Broker(broker.topics, token=broker.token) as other:
        out = ""
        for fault in (
            {"status": 307, "body": "", "location": f"{other.url}/login"},
            {"status": 500, "body": f"Bearer {broker.token}"},
        ):
            broker.override(path, **fault)
            out += cleanup.apply(*credentials, failed=1)
        assert other.requests == []
        broker.brokers = [broker.authority, other.authority]
        broker.override(path, status=307, body="", location=f"{other.url}{path}")
        out += cleanup.apply(*credentials, removed=1)
        assert other.removed == [("orders", "gone")]
    assert "Secret" not in out + cleanup.file.read_text() + cleanup.log.read_text()


@pytest.mark.parametrize(
    "broker_list, suffix, followed",
    [("readable", "?authoritative=false", False), ("denied", "", True), ("denied", "/x", False)],
)
def test_redirect_to_an_unlisted_host_is_followed_only_without_a_broker_list(
    broker, cleanup, broker_list, suffix, followed
):
    cleanup.plan()
    if broker_list == "denied":
        broker.override("/admin/v2/brokers/(fake|configuration/runtime)", status=403, body="")
    path = topic_path("orders", "subscription/gone")
    with Broker(broker.topics) as other:
        broker.override(path, status=307, body="", location=other.url + path + suffix)
        cleanup.apply(removed=int(followed), failed=int(not followed))
        assert bool(other.requests) == followed
