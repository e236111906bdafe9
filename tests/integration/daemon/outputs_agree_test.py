"""Every output reports the same subscription counts and bytes for one cluster.

The expected values are calculated from CLUSTER, so the tests also fail if all outputs share a mistake.
"""

import csv
import json
import re
import types
import urllib.parse
from collections import Counter, namedtuple

import pytest
import yaml

from support.fake_broker import Broker, Subscription, Topic
from support.program import Daemon, parse_metrics, run
from support.terminal import on_terminal
from support.waiting import wait_until

ENTRY_BYTES, LEDGER_BYTES = 200, 20000  # the sizes in the fake broker
SHOP, BOOKS = "acme/shop", "acme/books"
GROUP, WEB = "web-*", ["web-6tqg7r5tvm-blgsd", "web-6tqg7r5tvm-x2k4p", "web-6tqg7r5tvm-zq9fd"]
SILENCED, PROTECTED, READER, INTERNAL = "yearly", "parked", "reader-0123456789", "__compaction"
SILENCE = "read once a year"
KEPT = SILENCED, PROTECTED, "audit"  # "audit" is in use on one partition
IDLE_DAYS = {"abandoned": 30, "idle": 3, "ok": 0}  # worst state first


def partitions(state, *backlogs):
    return [(state, backlog) for backlog in backlogs]


# The state and backlog of each subscription on each partition.
CLUSTER = {
    (SHOP, "events"): {"nightly": partitions("idle", 120, 130, 140), "live": partitions("ok", 3, 3, 3)},
    (SHOP, "mixed"): {
        "audit": [("ok", 4), ("abandoned", 170), ("idle", 135)],
        "report": partitions("idle", 165, 50, 45),
        "live": partitions("ok", 3, 3, 3),
    },
    (SHOP, "web"): {WEB[0]: [("abandoned", 180)], WEB[1]: [("abandoned", 145)], "live": [("ok", 3)]},
    (SHOP, "clicks"): {WEB[2]: partitions("abandoned", 160, 175), "live": partitions("ok", 3, 3)},
    (SHOP, "orders-billing-DLQ"): {PROTECTED: [("abandoned", 115)], "live": [("ok", 3)]},
    (SHOP, "payments"): {"billing": [("ok", 0)]},
    (BOOKS, "invoices"): {
        "export": partitions("abandoned", 110, 150, 60),
        "weekly": partitions("idle", 20, 30, 185),
        "live": partitions("ok", 3, 3, 3),
    },
    (BOOKS, "tied"): {"left": [("abandoned", 125)], "right": [("abandoned", 125)], "live": [("ok", 3)]},
    (SHOP, "journal"): {SILENCED: partitions("abandoned", 105, 190), "live": partitions("ok", 3, 3)},
    (BOOKS, "prices"): {
        "quotes": [("abandoned", 155)],
        "live": [("ok", 3)],
        READER: [("ok", 0)],
        INTERNAL: [("ok", 0)],
    },
    (BOOKS, "receipts"): {"billing": partitions("ok", 0, 0)},
}

Cursor = namedtuple("Cursor", "ns topic partition name state backlog")
Row = namedtuple("Row", "state backlog pinned reclaimable")

ALL_CURSORS = [
    Cursor(
        ns,
        f"persistent://{ns}/{local}",
        f"persistent://{ns}/{local}" + (f"-partition-{i}" if len(parts) > 1 else ""),
        name,
        *part,
    )
    for (ns, local), subscriptions in CLUSTER.items()
    for name, parts in subscriptions.items()
    for i, part in enumerate(parts)
]
CURSORS = [cursor for cursor in ALL_CURSORS if cursor.name not in (READER, INTERNAL)]


def group_by(items, key):
    groups = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return groups


def by_partition(cursors):
    return group_by(cursors, lambda cursor: cursor.partition)


def by_subscription(cursors):
    return group_by(cursors, lambda cursor: (cursor.topic, cursor.name))


def worst_state(cursors):
    return min((cursor.state for cursor in cursors), key=list(IDLE_DAYS).index)


def counts(cursors):
    return Counter(map(worst_state, by_subscription(cursors).values()))


def pinned(cursors):
    return sum(ENTRY_BYTES * max(cursor.backlog for cursor in part) for part in by_partition(cursors).values())


def freed(deleted):
    """A partition frees its first ledger when all cursors in that ledger are deleted. A healthy cursor keeps the second ledger."""
    deleted = set(deleted)
    slowest = by_partition(cursor for cursor in CURSORS if cursor.backlog > Topic.SIZE)
    return sum(LEDGER_BYTES for part in slowest.values() if set(part) <= deleted)


def held_bytes(partition):
    """The slowest cursor holds the backlog, except for what a consumer would still need after a cleanup."""
    slowest = max(partition, key=lambda cursor: cursor.backlog)
    if slowest.state == "ok" or slowest.name in (SILENCED, PROTECTED):
        return {slowest: pinned([slowest])}
    consumer = max((cursor for cursor in partition if cursor.state == "ok"), key=lambda cursor: cursor.backlog)
    return {slowest: pinned([slowest]) - pinned([consumer]), consumer: pinned([consumer])}


def held_bytes_by(key):
    sums = Counter()
    for partition in by_partition(CURSORS).values():
        for cursor, held in held_bytes(partition).items():
            sums[key(cursor)] += held
    return sums


def cause_of(cursor):
    return "pinned" if cursor.name in KEPT else {"abandoned": "pinned", "idle": "idle", "ok": "lagging"}[cursor.state]


def removable(cursors):
    return [cursor for cursor in cursors if cursor.state == "abandoned" and cursor.name not in KEPT]


def reclaimable(cursors):
    return freed(removable(cursors))


def reclaimable_on_partition(cursors):
    """Unlike the totals, a partition's own value does not depend on the other partitions."""
    return freed(
        cursor for cursor in cursors if cursor.state == "abandoned" and cursor.name not in (SILENCED, PROTECTED)
    )


def row_of(cursors):
    """Returns the values of one cursor or subscription. Each cursor in a first ledger reports that ledger as reclaimable."""
    return Row(
        worst_state(cursors),
        sum(cursor.backlog for cursor in cursors),
        pinned(cursors),
        sum(LEDGER_BYTES for cursor in cursors if cursor.backlog > Topic.SIZE),
    )


# A subscription that has a consumer on any partition shows nothing as reclaimable.
SUBSCRIPTIONS = {
    key: row_of(cursors)._replace(reclaimable=None)
    if any(cursor.state == "ok" for cursor in cursors)
    else row_of(cursors)
    for key, cursors in by_subscription(CURSORS).items()
}
FINDINGS = {key: row for key, row in SUBSCRIPTIONS.items() if row.state != "ok"}
# A group of one shows what removing only that subscription frees, and no size if it must stay.
UNGROUPED = {
    key: row._replace(reclaimable=None if key[1] in KEPT else freed(by_subscription(CURSORS)[key]))
    for key, row in FINDINGS.items()
    if key[1] not in WEB
}
NAMESPACES = group_by(CURSORS, lambda cursor: cursor.ns)
MEMBERS = [cursor for cursor in CURSORS if cursor.name in WEB]
# The sizes on a topic without findings are unknown until `serve` samples the topic, so the tests do not compare them.
INSPECTED = [cursor for cursor in CURSORS if cursor.topic in {topic for topic, _ in FINDINGS}]


def fake_topics():
    for i, (partition, cursors) in enumerate(by_partition(ALL_CURSORS).items()):
        subscriptions = [
            Subscription(
                cursor.name,
                consumers=int(cursor.state == "ok" and cursor.name != INTERNAL),
                backlog=cursor.backlog,
                idle_days=IDLE_DAYS[cursor.state],
                extra_stats={"isDurable": cursor.name != READER},
            )
            for cursor in cursors
        ]
        yield Topic(partition.rpartition("/")[2], *subscriptions, first_ledger=10 * (i + 1), ns=cursors[0].ns)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    silences = f"silences: [{{subscription: {SILENCED}, reason: {SILENCE}}}]\n"
    recording = str(tmp_path_factory.mktemp("outputs") / "cluster.ndjson")
    with (
        Broker(list(fake_topics())) as broker,
        Daemon(broker.url, config=Daemon(broker.url).config_text(silences)) as daemon,
    ):

        def words(name, *arguments):
            return [name, *([recording] if name == "replay" else []), *arguments, "--config", str(daemon.config)]

        def command(name, *arguments):
            result = run(*words(name, *arguments))
            assert result.code in (0, 1), result
            return result

        def api(endpoint, **parameters):
            status, text = daemon.get(f"/api/v1/{endpoint}?{urllib.parse.urlencode(parameters)}")
            assert status == 200, text
            return json.loads(text) if text.startswith("{") else text

        def has_metadata():
            dated = {
                (cursor["topic"], cursor["cursor"]) for cursor in api("cursors")["cursors"] if cursor["created_ms"]
            }
            return dated >= {(cursor.partition, cursor.name) for cursor in CURSORS if cursor.state == "abandoned"}

        command("record", "--out", recording)
        daemon.wait_ready()
        wait_until(has_metadata, "the metadata of all abandoned cursors")
        daemon.wait_polls(2)
        yield types.SimpleNamespace(daemon=daemon, words=words, run=command, api=api)


def size(count):
    return f"{count / 1000:.1f} kB" if count else "0 B"


def pins(text):
    return re.findall(r"Pins ([\d.]+ k?B)", text)


def pick(item, *keys):
    return tuple(item[key] for key in keys)


def api_row(item):
    return Row(*pick(item, "state", "backlog_entries", "pinned_bytes", "reclaimable_bytes"))


@pytest.mark.parametrize("command", ["scan", "replay"])
def test_table_has_the_expected_counts_sizes_and_row_order(cluster, command):
    text = on_terminal(*cluster.words(command, "--all"), columns=200, NO_COLOR="1")  # wide enough for every column
    states = counts(CURSORS)
    assert f"This removal would free {size(reclaimable(CURSORS))}." in text
    old = sum("live" in subscriptions for subscriptions in CLUSTER.values())  # Their backlogs are in old ledgers.
    assert (
        f"{states['abandoned']} abandoned, {states['idle']} idle, {states['ok'] - old} ok, {old} with an old backlog."
        in text
    )
    storage, _, subscriptions = text.partition("\nSubscriptions")
    shares = re.findall(r"^\w[\w ]*  .*  (\d+)%$", storage, re.M)
    assert sum(map(int, shares)) == pytest.approx(100, abs=len(shares) / 2), storage
    held = held_bytes_by(lambda cursor: GROUP if cursor.name in WEB else cursor.name)
    topic_bytes = 2 * LEDGER_BYTES * len(by_partition(CURSORS))
    expected_shares = {name: 100 * size / topic_bytes for name, size in held.items() if name not in ("live", "billing")}
    shown_shares = {
        name: int(percent) for name, percent in re.findall(r"^\w[\w ]* +'(\S+)' .*  (\d+)%$", storage, re.M)
    }
    assert shown_shares == pytest.approx(expected_shares, abs=1), storage
    lines = subscriptions.splitlines()
    rows = [
        (re.split(r"\s{2,}", line), below) for line, below in zip(lines, lines[1:]) if re.match("abandoned|idle", line)
    ]
    # A row ranks by what it frees together with the groups that share its ledgers, or by what it pins if it must stay.
    ranks = {name: row.pinned if name in KEPT else row.reclaimable for (_, name), row in FINDINGS.items()} | {
        GROUP: reclaimable(MEMBERS)
    }
    sizes = [(ranks[cells[1]], float(cells[-2].split()[0])) for cells, _ in rows]
    assert sizes == sorted(sizes, reverse=True)
    [(group, below)] = [row for row in rows if row[0][1] == GROUP]
    rows.remove((group, below))
    assert pick(group, -2, -1) == (size(pinned(MEMBERS)), size(reclaimable(MEMBERS)))
    assert f"{len(WEB)} abandoned on 2 topics" in below
    suffix = {SILENCED: " (silenced)", PROTECTED: " (protected)"}
    assert sorted(pick(cells, 2, 1, 0, -4, -2, -1) for cells, _ in rows) == sorted(
        (
            topic.removeprefix("persistent://"),
            name,
            row.state + suffix.get(name, ""),
            str(row.backlog),
            size(row.pinned),
            "-" if name in KEPT else size(row.reclaimable),
        )
        for (topic, name), row in UNGROUPED.items()
    )
    assert not any(below.startswith(" ") and "Inactive for" in below for _, below in rows)


@pytest.mark.parametrize("source", ["scan", "replay", "serve"])
def test_json_and_metrics_have_the_expected_storage_by_cause(cluster, source):
    storage = (cluster.api("overview") if source == "serve" else cluster.run(source, "--format", "json").json())[
        "storage"
    ]
    slowest = [max(part, key=lambda cursor: cursor.backlog) for part in by_partition(CURSORS).values()]
    backlogs = held_bytes_by(cause_of)
    assert {cause: storage["by_cause"][cause] for cause in ("pinned", "idle", "lagging")} == backlogs
    assert storage["topic_bytes"] == sum(storage["by_cause"].values()) == 2 * LEDGER_BYTES * len(slowest)
    assert storage["reclaimable_bytes"] == reclaimable(CURSORS)
    for shares in "namespaces", "owners", "largest_topics":
        assert sum((Counter(share["by_cause"]) for share in storage[shares]), Counter()) == +Counter(
            storage["by_cause"]
        ), shares
    samples = (
        cluster.daemon.samples()
        if source == "serve"
        else parse_metrics(cluster.run(source, "--format", "prometheus").out)
    )
    for name in "tidemark_namespace_storage_bytes", "tidemark_owner_storage_bytes":
        exported = sum(
            (Counter({labels["cause"]: value}) for metric, labels, value in samples if metric == name), Counter()
        )
        assert (exported.total(), {cause: exported[cause] for cause in backlogs}) == (
            storage["topic_bytes"],
            backlogs,
        ), name


@pytest.mark.parametrize("source", ["scan", "replay", "csv", "findings", "cursors"])
def test_every_cursor_list_has_the_expected_states_and_sizes(cluster, source):
    if source == "csv":
        items = list(csv.DictReader(cluster.run("scan", "--format", "csv").out.splitlines()))
    elif source in ("scan", "replay"):
        items = cluster.run(source, "--format", "json").json()["cursors"]
    else:
        items = cluster.api(source, **({"include": "healthy"} if source == "findings" else {}))["cursors"]
    assert sorted(pick(item, "topic", "cursor", "state") for item in items) == sorted(
        (cursor.partition, cursor.name, cursor.state) for cursor in ALL_CURSORS
    )
    actual = {pick(item, "topic", "cursor"): item for item in items}
    for cursor in INSPECTED:
        item = actual[cursor.partition, cursor.name]
        numbers = pick(item, "backlog_entries", "pinned_bytes", "reclaimable_bytes", "topic_reclaimable_bytes")
        assert tuple(map(int, numbers)) == (
            *row_of([cursor])[1:],
            reclaimable_on_partition(by_partition(CURSORS)[cursor.partition]),
        ), cursor
    assert {item["cursor"] for item in items if item["protection"]} == {PROTECTED}
    assert {item["cursor"] for item in items if item["silence"]} == {SILENCED}


@pytest.mark.parametrize("source", ["scan", "replay", "serve"])
def test_each_inactive_cursor_has_one_finding_with_its_pinned_bytes(cluster, source):
    findings = (cluster.api("findings") if source == "serve" else cluster.run(source, "--format", "json").json())[
        "findings"
    ]
    assert sorted(
        (*pick(item, "topic", "cursor", "rule"), pins(item["summary"])) for item in findings if item["cursor"]
    ) == sorted(
        (cursor.partition, cursor.name, cursor.state, [size(pinned([cursor]))])
        for cursor in CURSORS
        if cursor.state != "ok"
    )
    [expiration] = [item for item in findings if item["rule"] == "expiration_unset"]  # SHOP has subscriptions to keep
    assert expiration["namespace"] == BOOKS
    assert f"has {counts(removable(NAMESPACES[BOOKS]))['abandoned']} abandoned subscriptions" in expiration["summary"]


@pytest.mark.parametrize("source", ["scan", "replay", "serve"])
def test_metrics_have_the_expected_values_per_namespace_topic_group_and_cursor(cluster, source):
    samples = (
        cluster.daemon.samples()
        if source == "serve"
        else parse_metrics(cluster.run(source, "--format", "prometheus").out)
    )

    def check(name, labels, expected):
        """Compares the series that are not 0."""
        actual = {
            pick(found, *labels): value for metric, found, value in samples if metric == f"tidemark_{name}" and value
        }
        assert actual == {key: value for key, value in expected.items() if value}, name

    def by_state(count):
        return {(ns, state): value for ns, cursors in NAMESPACES.items() for state, value in count(cursors).items()}

    ns = "pulsar_namespace"
    check("subscriptions", [ns, "state"], by_state(counts))
    check("subscription_cursors", [ns, "state"], by_state(lambda cursors: Counter(cursor.state for cursor in cursors)))
    check("namespace_pinned_bytes", [ns], {(name,): pinned(cursors) for name, cursors in NAMESPACES.items()})
    check("namespace_reclaimable_bytes", [ns], {(name,): reclaimable(cursors) for name, cursors in NAMESPACES.items()})
    alerting = [
        cursor for cursor in CURSORS if cursor.state == "abandoned" and cursor.name not in (SILENCED, PROTECTED)
    ]
    groups = group_by(alerting, lambda cursor: (cursor.ns, GROUP if cursor.name in WEB else cursor.name))
    inactive = [cursor for cursor in CURSORS if SUBSCRIPTIONS[cursor.topic, cursor.name].state != "ok"]
    inactive = [cursor for cursor in inactive if cursor.name != "audit"]  # in use on one partition, so in no group
    names = group_by(inactive, lambda cursor: (cursor.ns, GROUP if cursor.name in WEB else cursor.name))
    check(
        "group_subscriptions",
        [ns, "group", "state"],
        {
            (*key, worst_state(cursors)): len(by_subscription(cursors))
            for key, cursors in names.items()
            if key[1] not in (SILENCED, PROTECTED)
        },
    )
    check("group_pinned_bytes", [ns, "group"], {key: pinned(cursors) for key, cursors in names.items()})
    check("group_reclaimable_bytes", [ns, "group"], {key: reclaimable(cursors) for key, cursors in groups.items()})
    rows = {(cursor.partition, cursor.name): row_of([cursor]) for cursor in CURSORS if cursor.state != "ok"}
    for name, field in ("backlog_entries", "backlog"), ("pinned_bytes", "pinned"), ("reclaimable_bytes", "reclaimable"):
        check(f"cursor_{name}", ["topic", "subscription"], {key: getattr(row, field) for key, row in rows.items()})


def test_api_overview_has_the_expected_cluster_and_namespace_totals(cluster):
    overview = cluster.api("overview")
    fields = "subscriptions", "pinned_bytes", "reclaimable_bytes"
    assert pick(overview, *fields) == (counts(CURSORS), pinned(CURSORS), reclaimable(CURSORS))
    assert {item["name"]: pick(item, *fields) for item in overview["namespaces"]} == {
        ns: (counts(cursors), pinned(cursors), reclaimable(cursors)) for ns, cursors in NAMESPACES.items()
    }


@pytest.mark.parametrize("collapse", ["false", "true"])
def test_api_subscription_counts_do_not_depend_on_collapsing_groups(cluster, collapse):
    assert cluster.api("subscriptions", collapse=collapse)["total_subscriptions"] == len(SUBSCRIPTIONS)
    assert {
        state: cluster.api("subscriptions", collapse=collapse, state=state)["total_subscriptions"]
        for state in IDLE_DAYS
    } == counts(CURSORS)


def test_api_subscription_list_sums_partitions_and_shows_their_worst_state(cluster):
    actual = {
        pick(item, "topic", "subscription"): item
        for item in cluster.api("subscriptions")["subscriptions"]
        if item["kind"] == "subscription"
    }
    assert {key: pick(item, "state", "partitions") for key, item in actual.items()} == {
        key: (worst_state(cursors), len(cursors)) for key, cursors in by_subscription(CURSORS).items()
    }
    assert {key: api_row(actual[key]) for key in by_subscription(INSPECTED)} == {
        key: SUBSCRIPTIONS[key] for key in by_subscription(INSPECTED)
    }


def test_api_collapsed_list_has_one_row_per_group_with_its_joint_sizes(cluster):
    items = cluster.api("subscriptions", collapse="true", state="abandoned,idle")["subscriptions"]
    assert [(item["group"], item["members"], api_row(item)) for item in items if item["members"] > 1] == [
        (
            GROUP,
            len(WEB),
            Row("abandoned", sum(cursor.backlog for cursor in MEMBERS), pinned(MEMBERS), reclaimable(MEMBERS)),
        )
    ]
    assert {pick(item, "topic", "subscription"): api_row(item) for item in items if item["members"] == 1} == UNGROUPED


def test_api_subscription_details_have_the_expected_sizes_in_total_and_per_partition(cluster):
    for (topic, name), row in FINDINGS.items():
        response = cluster.api("subscription", topic=topic, subscription=name)
        assert (api_row(response["subscription"]), pins(response["explanation"]["summary"])) == (
            row,
            [size(row.pinned)],
        ), name
        assert [pick(item, "topic", "state", "pinned_bytes") for item in response["partitions"]] == [
            (cursor.partition, cursor.state, pinned([cursor])) for cursor in by_subscription(CURSORS)[topic, name]
        ]
    for cursor in removable(CURSORS):
        response = cluster.api("subscription", topic=cursor.partition, subscription=cursor.name)
        assert pins(response["explanation"]["summary"]) == [size(pinned([cursor]))], cursor


def test_api_topic_has_the_expected_pinned_and_reclaimable_bytes_per_partition(cluster):
    for topic, cursors in group_by(INSPECTED, lambda cursor: cursor.topic).items():
        expected = [(partition, pinned(part), reclaimable(part)) for partition, part in by_partition(cursors).items()]
        fields = "topic", "pinned_bytes", "reclaimable_bytes"
        assert [pick(cluster.api("topic", topic=partition), *fields) for partition in by_partition(cursors)] == expected
        if len(expected) > 1:
            assert [pick(item, *fields) for item in cluster.api("topic", topic=topic)["partitions"]] == expected


@pytest.mark.parametrize(
    "local, name",
    [
        ("invoices", "export"),
        ("invoices-partition-0", "export"),
        ("mixed", "audit"),
        ("events", "nightly"),
        ("journal", SILENCED),
        ("tied", "left"),
    ],
)
def test_explain_prints_the_worst_state_and_the_pinned_bytes_of_the_selected_partitions(cluster, local, name):
    cursors = [
        cursor
        for cursor in CURSORS
        if cursor.name == name and local in (cursor.topic.split("/")[-1], cursor.partition.split("/")[-1])
    ]
    text = cluster.run("explain", f"{cursors[0].ns}/{local}", name).out
    assert (text.partition(":")[0], pins(text)) == (worst_state(cursors), [size(pinned(cursors))]), text


def test_json_and_yaml_plans_list_the_expected_cursors_and_freed_bytes(cluster):
    planned = removable(CURSORS)
    document = cluster.run("plan", "--format", "json").json()
    assert sorted(pick(item, "topic", "subscription", "pinned_bytes") for item in document["remove"]) == sorted(
        (cursor.partition, cursor.name, pinned([cursor])) for cursor in planned
    )
    assert sorted(pick(item, "topic", "subscription") for item in document["skipped"]) == sorted(
        (cursor.partition, cursor.name) for cursor in CURSORS if cursor.state == "abandoned" and cursor not in planned
    )
    assert {
        name: sum(item["frees_bytes"] for item in items)
        for name, items in group_by(document["remove"], lambda item: item["topic"]).items()
    } == {name: freed(cursors) for name, cursors in by_partition(planned).items()}
    assert document["frees_bytes"] == freed(planned)
    assert {item["group"]: item["frees_bytes"] for item in document["groups"]} == {
        name: freed(cursors)
        for name, cursors in group_by(planned, lambda cursor: GROUP if cursor.name in WEB else cursor.name).items()
    }
    text = cluster.run("plan").out
    assert sorted(
        pick(item, "topic", "subscription") for group in yaml.safe_load(text)["remove"] for item in group["cursors"]
    ) == sorted((cursor.partition, cursor.name) for cursor in planned)
    assert (
        f"{len(by_subscription(planned))} subscriptions in {len(document['groups'])} groups. Approving the whole plan would free {size(freed(planned))}."
        in text
    )


def test_plan_counts_the_subscriptions_that_it_leaves_out(cluster):
    notes = cluster.run("plan").err
    assert "Skipped: 3." in notes  # "audit", SILENCED and PROTECTED
    assert f"Not listed: {counts(CURSORS)['idle']} idle subscriptions" in notes


def test_expiration_preview_has_the_same_subscriptions_and_sizes_in_text_json_and_api(cluster):
    # Expiration deletes silenced subscriptions too. The preview claims no bytes for a protected one.
    expired = [cursor for cursor in CURSORS if cursor.state != "ok" and cursor.name != PROTECTED]
    text = cluster.run("plan", "--what-if", "expire=2d").out
    assert (
        f"It can delete {len(FINDINGS)} of {len(SUBSCRIPTIONS)} subscriptions." in text
        and f"would free {size(freed(expired))}." in text
    )
    assert "delete 2 silenced, protected or overridden subscriptions" in text
    listed = Counter()
    for name, count in re.findall(r"^[a-z][a-z, ]*?  +(\S+)(?: \((\d+)\))?  +acme/", text, re.M):
        listed[name] += int(count or 1)
    assert listed == Counter(GROUP if name in WEB else name for _, name in FINDINGS)
    for preview in (
        cluster.run("plan", "--what-if", "expire=2d", "--format", "json").json(),
        cluster.api("what-if", expire="2d"),
    ):
        assert pick(preview, "subscriptions", "expiring", "protected_or_silenced", "frees_bytes", "frees_complete") == (
            len(SUBSCRIPTIONS),
            len(FINDINGS),
            2,
            freed(expired),
            True,
        )
        assert sorted(
            pick(item, "topic", "subscription", "state", "pinned_bytes") for item in preview["deleted"]
        ) == sorted((*key, row.state, row.pinned) for key, row in FINDINGS.items())
        for topic, cursors in group_by(expired, lambda cursor: cursor.topic).items():
            assert sum(item["frees_bytes"] for item in preview["deleted"] if item["topic"] == topic) == freed(
                cursors
            ), topic
        assert {item["subscription"]: item["silence"] for item in preview["deleted"] if item["silence"]} == {
            SILENCED: SILENCE
        }
