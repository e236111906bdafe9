"""An alert outlasts its cause. Its text must then state no old figure, and must not say that the problem continues."""

import re

import pytest
from alert_rules import ALERTS, check, ever_fired, rendered, series
from rules_test import (
    ANNOUNCED,
    BOOKIE,
    COUNT_GROWTH,
    CUMULATIVE,
    FINDING_ALERTS,
    FORECAST,
    GB,
    GROUP,
    GROWTH,
    LEAK,
    NAMESPACE,
    NOTICE,
    TOPIC,
    UNREAD,
)

pytestmark = pytest.mark.alerts

ENDED = "No longer reported: "
UNTIL_70, ALWAYS = "x69 stale", "x300"
REPORTING = [series("tidemark_up", f"1{ALWAYS}"), series("tidemark_shards", f"1{ALWAYS}", shard="0")]
# These outlive every cause, so an annotation could still read them.
FIGURES = [
    series("tidemark_bookie_dir_usage_ratio", "0.86x69 0.2x230", dir="/data", **BOOKIE),
    series("tidemark_namespace_storage_bytes", f"{GB}{ALWAYS}", cause="pinned", **NAMESPACE),
    series("tidemark_cursor_pinned_bytes", f"{GB}{ALWAYS}", subscription="billing", **TOPIC),
    series("tidemark_group_pinned_bytes", f"{GB}{ALWAYS}", **GROUP),
]
# The texts of these alerts are about the past, and depend only on their labels.
PAST_TENSE = {
    "TidemarkAdminApiStall",
    "TidemarkBookieLost",
    "TidemarkConfigReloadFailed",
    "TidemarkDelayedMessagesLost",
    "TidemarkDown",
    "TidemarkLimitReached",
    "TidemarkReadsFail",
    "TidemarkShardsIncomplete",
    "TidemarkSnapshotStale",
    "TidemarkStateNotWritten",
    "TidemarkTopicsNotReadYet",
}


def finding(**labels):
    return [series("tidemark_finding", f"1{UNTIL_70}", **labels)]


# An alert, and a cause for it that ends at minute 70.
CAUSES = [
    *(
        (alert, finding(rule=rule, severity=severity, **labels))
        for alert, rule, severity, labels, *_ in FINDING_ALERTS
        if alert not in PAST_TENSE
    ),
    ("TidemarkSubscriptionCountGrowth", finding(**COUNT_GROWTH, **LEAK)),
    ("TidemarkDiskGrowthFlatTraffic", finding(severity="warning", cause="pinned", **GROWTH)),
    ("TidemarkDiskFullForecast", finding(severity="warning", **FORECAST)),
    ("TidemarkDiskFullSoon", finding(severity="critical", **FORECAST)),
    ("TidemarkRemovalAnnounced", [series(ANNOUNCED, f"3{UNTIL_70}", **NOTICE)]),
    ("TidemarkPartitionsUnread", [series(UNREAD, f"2{UNTIL_70}", subscription="billing", partitions="2,3", **TOPIC)]),
    (
        "TidemarkSubscriptionAbandoned",
        [series("tidemark_group_subscriptions", f"3{UNTIL_70}", state="suspect", **LEAK)],
    ),
    (
        "TidemarkSubscriptionAbandoned",  # A cleanup leaves one subscription, which is below the size floor.
        [
            series("tidemark_group_subscriptions", "3x69 1x230", state="abandoned", **LEAK),
            series(CUMULATIVE, f"{GB}x69 2000x230", **LEAK),
        ],
    ),
]


@pytest.mark.parametrize(("alert", "cause"), CAUSES, ids=[alert for alert, _ in CAUSES])
def test_alert_says_that_its_cause_has_ended_and_has_no_other_text(tmp_path, alert, cause):
    before, *after = rendered(tmp_path, [*REPORTING, *FIGURES, *cause], [alert], [69, *range(70, 200, 3)])
    assert before.minute == 69
    assert not before.texts["summary"].startswith(ENDED)
    assert before.texts["description"]
    assert len(after) >= 4
    for one in after:
        summary = one.texts.pop("summary")
        assert summary.startswith(ENDED), one
        assert not re.search(r"\d|abandoned\.", summary.replace(BOOKIE["bookie"], "")), one
        assert not any(one.texts.values()), one


@pytest.mark.parametrize(("alert", "cause"), CAUSES[:-1], ids=[alert for alert, _ in CAUSES[:-1]])
def test_alert_does_not_say_that_its_cause_has_ended_while_a_shard_is_down(tmp_path, alert, cause):
    shards = [
        series("tidemark_up", f"1{UNTIL_70}"),
        series("tidemark_shards", f"2{UNTIL_70}", shard="0"),
        series("tidemark_up", f"1{ALWAYS}", instance="b"),
        series("tidemark_shards", f"2{ALWAYS}", shard="1", instance="b"),
    ]
    alerts = rendered(tmp_path, shards + cause, [alert], [70, 72, 78])
    assert [one.texts["summary"].startswith(ENDED) for one in alerts] == [False] * 3


@pytest.mark.parametrize(
    ("alert", "values", "labels"),
    [
        ("TidemarkDiskFullForecast", "1x3 stale", FORECAST),
        ("TidemarkDiskFullSoon", "1x1 stale", FORECAST),
        ("TidemarkWritesFail", "1 stale " * 15, {"rule": "writable_bookies_low"}),
        ("TidemarkBookieReadOnly", "1x1 stale " * 10, BOOKIE | {"rule": "bookie_read_only"}),
    ],
)
def test_end_of_a_brief_finding_fires_no_alert(tmp_path, alert, values, labels):
    brief = series("tidemark_finding", values.strip(), severity="critical", **labels)
    check(tmp_path, [*REPORTING, brief], [ever_fired(alert, 40)])


def test_every_other_alert_prints_no_figure():
    assert {alert for alert, _ in CAUSES} == ALERTS.keys() - PAST_TENSE
    for name in PAST_TENSE:
        for text in ALERTS[name]["annotations"].values():
            assert not re.search(r"{{-? *\$value|\| value\b", text), name
