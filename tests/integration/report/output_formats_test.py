"""Checks the sample cluster's JSON, CSV and metrics with parsers that are independent of Tidemark."""
import csv
import io
import json
import subprocess

import pytest

from support.conda import debian_only

INTEGER, NUMBER, TEXT, BOOLEAN, NULL = "integer", "number", "text", "boolean", "null"
STATES = {"unknown", "rewound", "delayed", "abandoned", "suspect", "idle", "unused", "unacked_blocked", "ack_hole",
          "stalled", "lagging", "ok"}
KINDS = {"subscription", "replicator", "dedup", "compaction", "system", "reader"}
LEVELS = {"cursor", "subscription", "topic", "namespace", "tenant", "bookie", "broker", "cluster"}
SEVERITIES = {"info", "warning", "critical"}
ORIGINS = {"per_instance", "batch_job", "test_or_dev", "function_or_sink", "reader_like", "named"}
PROTECTIONS = {"shadow_topic", "shadow_source", "migrated_topic", "replicated", "dead_letter", "function", "reader", "topic_deletion",
               "maybe_replicated"}

FACTS = {"*": (TEXT, INTEGER, NUMBER, BOOLEAN, NULL)}
COUNTS = {"listed": (INTEGER,), "evaluated": (INTEGER,), "unknown": (INTEGER,)}
HOLE = {"first": (TEXT,), "last": (TEXT,), "entries": (INTEGER,), "holes": (INTEGER,), "acked_entries_behind": (INTEGER,),
        "holder": (TEXT, NULL), "inconsistent_ranges": (BOOLEAN,)}
SILENCE = {"reason": (TEXT,), "until_ms": (INTEGER, NULL)}
CONSUMER = {**{field: (TEXT, NULL) for field in ("name", "address", "client_version", "role")}, "metadata": ({"*": (TEXT,)},), "seen_ms": (INTEGER,)}
SPLIT_BYTES = {f"{size}_{part}_bytes": (INTEGER, NULL)
               for size in ("pinned", "reclaimable", "topic_reclaimable") for part in ("bookie", "offloaded")}
CURSOR = {
    "topic": (TEXT,), "cursor": (TEXT,), "kind": (KINDS,), "state": (STATES,), "last_state": (STATES, NULL),
    "state_since_ms": (INTEGER, NULL), "severity": (SEVERITIES,), "drain": ({"none", "ttl", "eviction"},),
    "origin": (ORIGINS,), "group": (TEXT,), "owner": (TEXT, NULL), "silence": (SILENCE, NULL), "since_ms": (INTEGER, NULL),
    "created_ms": (INTEGER, NULL), "age_seconds": ({"low": (INTEGER, NUMBER, NULL), "high": (INTEGER, NUMBER, NULL)},),
    "protection": (PROTECTIONS, NULL), "age_confirmed": (BOOLEAN,),
    "backlog_age_seconds": (INTEGER, NUMBER, NULL), "measured_ms": (INTEGER, NULL), "last_consumer": (CONSUMER, NULL),
    "sizes_estimated": (BOOLEAN,),
    "evidence": ({"observed", "bounded"},), "mark_delete": (TEXT, NULL), "last_confirmed": (TEXT, NULL),
    "consumers": (INTEGER, NULL), "backlog_entries": (INTEGER, NULL), "pinned_entries": (INTEGER, NULL),
    "pinned_bytes": (INTEGER, NULL), "reclaimable_bytes": (INTEGER, NULL), "topic_reclaimable_bytes": (INTEGER, NULL),
    "reclaimable_shared_with": ([TEXT],), "hole": (HOLE, NULL), "stale": (BOOLEAN,), "evidence_facts": (FACTS,), **SPLIT_BYTES}
FINDING = {"rule": (TEXT,), "level": (LEVELS,), "severity": (SEVERITIES,), "topic": (TEXT, NULL),
           "cursor": (TEXT, NULL), "namespace": (TEXT, NULL), "subject": (TEXT,), "since_ms": (INTEGER, NULL),
           "summary": (TEXT,), "evidence": (FACTS,)}
UNATTRIBUTED = {"count": (INTEGER,), "bytes": (INTEGER,), "oldest_ms": (INTEGER, NULL)}
COVERAGE = {**COUNTS, "by_namespace": ({"*": (COUNTS,)},), "unattributed_ledgers": (UNATTRIBUTED, NULL)}
REMOVED = {"topic": (TEXT,), "cursor": (TEXT,), "state": (STATES,), "removed_ms": (INTEGER,), "since_ms": (INTEGER, NULL),
           "pinned_bytes": (INTEGER, NULL)}
CAUSES = "pinned", "idle", "lagging", "replication", "retention", "open_ledger", "partial_ledger", "awaiting_trim", "compacted", "unknown"
STORED = {"topic_bytes": (INTEGER,), "by_cause": ({cause: (INTEGER,) for cause in CAUSES},), "estimated_bytes": (INTEGER,)}
DISKS = {**{f"{part}_bytes": (INTEGER,) for part in ("capacity", "used", "topic", "remainder")},
         "deleted_bytes": (INTEGER, NULL), "unreferenced_bytes": (INTEGER, NULL), "deleted_is_estimate": (BOOLEAN,)}
STORAGE = {**STORED, "unmeasured_topics": (INTEGER,), "unmeasured_last_ledgers": (INTEGER,), "reclaimable_bytes": (INTEGER, NULL),
           "disks": (DISKS, NULL), "not_seen": ([TEXT],),
           **{shares: ([{"name": (TEXT, NULL), **STORED}],) for shares in ("namespaces", "owners", "largest_topics")}}
FINDINGS = {"at_ms": (INTEGER,), "actions": ([{}],), "cursors": ([CURSOR],), "findings": ([FINDING],), "removed": ([REMOVED],), "storage": (STORAGE,),
            "coverage": (COVERAGE,)}
CURSORS = {"at_ms": (INTEGER,), "cursors": ([CURSOR],), "total": (INTEGER,), "offset": (INTEGER,), "limit": (INTEGER,),
           "coverage": (COVERAGE,)}


def scalar_type(value):
    if value is None:
        return NULL
    if isinstance(value, bool):
        return BOOLEAN
    if isinstance(value, int):
        return INTEGER
    return NUMBER if isinstance(value, float) else TEXT


def violations(value, allowed, path):
    """Returns error messages unless value matches one of the allowed types, enums, lists or objects."""
    for option in allowed:
        if isinstance(option, str) and not isinstance(value, (dict, list)) and scalar_type(value) == option:
            return []
        if isinstance(option, set) and isinstance(value, str) and value in option:
            return []
        if isinstance(option, list) and isinstance(value, list):
            return [error for i, item in enumerate(value) for error in violations(item, (option[0],), f"{path}[{i}]")]
        if isinstance(option, dict) and isinstance(value, dict):
            return object_violations(value, option, path)
    return [f"{path}: {json.dumps(value)[:80]} is not allowed here"]


def object_violations(value, shape, path):
    if "*" in shape:
        return [error for key, item in value.items() for error in violations(item, shape["*"], f"{path}.{key}")]
    errors = [f"{path}: {key} is missing" for key in shape if key not in value]
    errors += [f"{path}: {key} is not in the schema" for key in value if key not in shape]
    return errors + [error for key in shape if key in value for error in violations(value[key], shape[key], f"{path}.{key}")]


@pytest.fixture
def render(build_dir):
    return lambda output: subprocess.check_output([build_dir / "bin/report_samples", output]).decode()


@pytest.mark.parametrize("output, schema", [("findings", FINDINGS), ("empty", FINDINGS), ("cursors", CURSORS)])
def test_json_matches_schema(render, output, schema):
    assert violations(json.loads(render(output)), (schema,), output) == []


def test_metrics_pass_promtool_lint(render):
    subprocess.run([debian_only("promtool"), "check", "metrics"], input=render("metrics").encode(), check=True)


def unescape(field):
    """Removes the apostrophe that protects a CSV field against formula injection, and the sample's two escapes."""
    assert "\x1b" not in field and "\u202e" not in field
    return field.removeprefix("'").replace(r"\x1b", "\x1b").replace(r"\u202e", "\u202e")


def text(value):
    return "" if value is None else "true" if value is True else "false" if value is False else str(value)


def position(cursor, name):
    return cursor[name].split(":") if cursor[name] else ["", ""]


def test_csv_matches_json(render):
    cursors = json.loads(render("findings"))["cursors"]
    raw = render("csv")
    rows = list(csv.DictReader(io.StringIO(raw, newline=""), strict=True))
    assert len(rows) == len(cursors), (len(rows), len(cursors))
    assert raw.endswith("\r\n") and raw.isprintable() is False
    for row, cursor in zip(rows, cursors):
        assert None not in row and None not in row.values(), row
        for name in ("topic", "cursor", "group", "owner"):
            assert unescape(row[name]) == text(cursor[name]), (name, row[name], cursor[name])
        for name in ("kind", "state", "last_state", "state_since_ms", "severity", "drain", "origin", "since_ms", "created_ms", "evidence",
                     "consumers", "backlog_entries", "pinned_entries", "pinned_bytes", "reclaimable_bytes", "topic_reclaimable_bytes", "stale",
                     "protection", "age_confirmed", "measured_ms", *SPLIT_BYTES):
            assert row[name] == text(cursor[name]), (name, row[name], cursor[name])
        for name in ("low", "high"):
            assert float(row[f"age_{name}_seconds"] or -1) == (-1 if cursor["age_seconds"][name] is None else cursor["age_seconds"][name]), row
        assert (float(row["backlog_age_seconds"]) if row["backlog_age_seconds"] else None) == cursor["backlog_age_seconds"], row
        for name in ("mark_delete", "last_confirmed"):
            assert [row[f"{name}_ledger_id"], row[f"{name}_entry_id"]] == position(cursor, name), row
        assert row["reclaimable_shared_with_count"] == str(len(cursor["reclaimable_shared_with"])), row
    assert any("\n" in row["cursor"] and '"' in row["cursor"] for row in rows), "the sample has no hostile name"
