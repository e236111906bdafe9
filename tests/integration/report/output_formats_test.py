"""Checks the sample cluster's JSON, CSV and metrics with parsers that are independent of Tidemark."""

import csv
import io
import json
import subprocess

import pytest

from support.conda import debian_only
from support.openapi import response_schema, validate

SPLIT_BYTES = [
    f"{size}_{part}_bytes"
    for size in ("pinned", "reclaimable", "topic_reclaimable")
    for part in ("bookie", "offloaded")
]


@pytest.fixture
def render(build_dir):
    return lambda output: subprocess.check_output([build_dir / "bin/report_samples", output]).decode()


@pytest.mark.parametrize("output, endpoint", [("findings", "findings"), ("empty", "findings"), ("cursors", "cursors")])
def test_json_matches_the_openapi_schema(render, output, endpoint):
    validate(json.loads(render(output)), response_schema("/api/v1/" + endpoint))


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
        for name in (
            "kind",
            "state",
            "last_state",
            "state_since_ms",
            "severity",
            "drain",
            "origin",
            "since_ms",
            "created_ms",
            "evidence",
            "consumers",
            "backlog_entries",
            "pinned_entries",
            "pinned_bytes",
            "reclaimable_bytes",
            "topic_reclaimable_bytes",
            "stale",
            "protection",
            "age_confirmed",
            "measured_ms",
            "notice_due_ms",
            *SPLIT_BYTES,
        ):
            assert row[name] == text(cursor[name]), (name, row[name], cursor[name])
        for name in ("low", "high"):
            assert float(row[f"age_{name}_seconds"] or -1) == (
                -1 if cursor["age_seconds"][name] is None else cursor["age_seconds"][name]
            ), row
        assert (float(row["backlog_age_seconds"]) if row["backlog_age_seconds"] else None) == cursor[
            "backlog_age_seconds"
        ], row
        for name in ("mark_delete", "last_confirmed"):
            assert [row[f"{name}_ledger_id"], row[f"{name}_entry_id"]] == position(cursor, name), row
        assert row["reclaimable_shared_with_count"] == str(len(cursor["reclaimable_shared_with"])), row
    assert any("\n" in row["cursor"] and '"' in row["cursor"] for row in rows), "the sample has no hostile name"
