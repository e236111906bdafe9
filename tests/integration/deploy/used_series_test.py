"""Every recording rule and cluster metric needs a reader. Delete a series together with its last one."""

import json
import re

from alert_rules import ALERTS, RULES
from dashboards import PANELS

from support.program import ROOT

# The acceptance test on a real cluster checks that this total stays constant through broker faults.
READ_EXTERNALLY = {"tidemark_namespace_pinned_bytes"}
RECORDED = {rule["record"]: rule["expr"] for rule in RULES if "record" in rule}


def names_in(text):
    return set(re.findall(r"[\w:]*tidemark[\w:]+", text))


def used_series():
    """Returns the names that an alert, a panel or the restore queries, directly or through a recording rule."""
    used = set(READ_EXTERNALLY)
    for alert in ALERTS.values():
        used |= names_in(alert["expr"] + json.dumps(alert["annotations"]))
    for panel in PANELS.values():
        used |= names_in(" ".join(target["expr"] for target in panel["targets"]))
    for source in (ROOT / "lib/poller/prometheus_reader").glob("*.cc"):
        used |= set(re.findall(r'"(tidemark_\w+)', source.read_text()))
    for name, expr in reversed(RECORDED.items()):  # A rule reads only earlier rules.
        if name in used:
            used |= names_in(expr)
    return used


def test_every_recording_rule_is_read():
    assert RECORDED.keys() - used_series() == set()


def test_every_cluster_metric_is_read():
    cluster_sections, _ = (ROOT / "docs/reference/metrics.md").read_text().split("\n## Daemon\n")
    metrics = set(re.findall(r"^\| `(tidemark_\w+)` \| (?:gauge|counter)", cluster_sections, re.M))
    assert "tidemark_finding" in metrics
    assert metrics - used_series() == set()
