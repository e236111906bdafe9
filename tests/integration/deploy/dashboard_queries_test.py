"""Runs the dashboard queries against a real Prometheus that has no recording rules."""

import json
import math
import re
import subprocess
import time
from collections import Counter

import pytest
from dashboards import DASHBOARDS, JOB, PANELS, View, column_titles, eventually, get_json, scraped_demo

from support.conda import debian_only
from support.fake_broker import refusing_url
from support.fake_cluster import Cluster
from support.prometheus import Prometheus


def namespace_of(cursor):
    return "/".join(cursor["topic"].split("/")[2:4])


def subscriptions(cursors, *states):
    """Returns one cursor for each subscription in the given states, merging partitions."""
    return list(
        {
            (re.sub(r"-partition-\d+$", "", cursor["topic"]), cursor["cursor"]): cursor
            for cursor in cursors
            if cursor["state"] in states
        }.values()
    )


def assert_headlines(view, cursors):
    reclaimable = {
        cursor["topic"]: cursor["topic_reclaimable_bytes"]
        for cursor in cursors
        if cursor["state"] in ("abandoned", "suspect", "unused")
    }
    for dashboard in ("overview", "namespace"):
        assert view.value(f"{dashboard}/Reclaimable storage") == sum(reclaimable.values())
        assert view.value(f"{dashboard}/Abandoned subscriptions") == len(subscriptions(cursors, "abandoned"))
        assert view.value(f"{dashboard}/Suspect subscriptions") == len(subscriptions(cursors, "suspect"))


def assert_storage(view, storage):
    for dashboard in ("overview", "namespace"):
        assert view.values(f"{dashboard}/Topic data by cause") == {
            (cause,): size for cause, size in storage["by_cause"].items() if size
        }
        assert view.value(f"{dashboard}/Reclaimable storage") == storage["reclaimable_bytes"]
    assert (
        view.value("overview/Topics of unknown size")
        == storage["unmeasured_topics"] + storage["unmeasured_last_ledgers"]
    )
    for panel, shares in (
        ("overview/Topic data by namespace", storage["namespaces"]),
        ("overview/Topic data by owner", storage["owners"]),
    ):
        sizes = {
            tuple(filter(None, [share["name"]])): {"Total": share["topic_bytes"], **share["by_cause"]}
            for share in shares
        }
        titles = column_titles(PANELS[panel])
        shown = {
            titles[target["refId"]]: view.values(panel, index) for index, target in enumerate(PANELS[panel]["targets"])
        }
        other_causes = storage["by_cause"].keys() - shown.keys()
        for row in sizes.values():
            row["acknowledged"] = sum(row[cause] for cause in other_causes)
        assert shown == {title: {name: row[title] for name, row in sizes.items()} for title in titles.values()}


def test_demo_fills_every_panel_and_matches_the_json_api(tmp_path):
    def every_query_has_data():
        empty = []
        for name, panel in PANELS.items():
            for target in panel["targets"]:
                result = view.run(target)
                if not result:
                    empty.append(f"{name} {target['refId']}")
                for labels, value in result:
                    assert math.isfinite(value), name
                    assert set(re.findall(r"{{(\w+)}}", target.get("legendFormat", ""))) <= set(labels), name
        assert not empty, ", ".join(empty)

    def variables_list_the_cluster():
        namespaces = set(get_json(url)["coverage"]["by_namespace"])
        expected = {"cluster": {"demo"}, "tenant": {name.split("/")[0] for name in namespaces}, "namespace": namespaces}
        in_shop = {**expected, "namespace": {name for name in namespaces if name.startswith("shop/")}}
        for dashboard in DASHBOARDS.values():
            for variable in dashboard["templating"]["list"]:
                if variable["type"] == "query":
                    assert view.options(variable) == expected[variable["name"]]
                    assert View(prometheus, "demo", tenant="shop").options(variable) == in_shop[variable["name"]]

    def numbers_match_the_api():
        report = get_json(url)
        cursors = report["cursors"]
        assert subscriptions(cursors, "abandoned")
        assert_headlines(view, cursors)
        assert_storage(view, report["storage"])
        disks = report["storage"]["disks"]
        assert view.values("bookies/Used disk space") == {
            ("topics",): disks["topic_bytes"],
            ("deleted",): disks["deleted_bytes"],
            ("unreferenced",): disks["unreferenced_bytes"],
            ("remainder",): disks["remainder_bytes"],
        }
        categories = view.values("overview/Used space by category")
        assert sum(categories.values()) == pytest.approx(disks["used_bytes"], rel=0.001)
        assert view.value("overview/Held without a consumer") == pytest.approx(
            categories["no_consumer",] / disks["used_bytes"], rel=0.001
        )
        assert_headlines(
            View(prometheus, "demo", tenant="iot"),
            [cursor for cursor in cursors if namespace_of(cursor).startswith("iot/")],
        )
        for names in (["shop/clicks", "iot/gps"], ["shop/core"]):  # shop/core is healthy and must show 0.
            assert_headlines(
                View(prometheus, "demo", namespace=f"({'|'.join(names)})"),
                [cursor for cursor in cursors if namespace_of(cursor) in names],
            )
        assert view.values("namespace/Owners") == Counter(
            tuple(filter(None, (cursor["group"], namespace_of(cursor), cursor["owner"])))
            for cursor in subscriptions(cursors, "abandoned", "suspect", "unused")
            if not cursor["silence"] and cursor["protection"] != "replicated"
        )
        findings = view.values("overview/Findings")
        assert sum(findings.values()) == sum(finding["severity"] != "info" for finding in report["findings"])
        assert ("sender", "shop/invitations", "delayed_outlives_ttl", "critical") in findings
        forecasts = [finding["evidence"] for finding in report["findings"] if finding["rule"] == "disk_full_forecast"]
        first_full = min(forecast["full_ms"] for forecast in forecasts) / 1000
        for dashboard in ("overview", "bookies"):
            assert view.value(f"{dashboard}/First disk full in") == pytest.approx(first_full - time.time(), abs=5)
            assert view.value(f"{dashboard}/Fullest disk") == pytest.approx(
                max(forecast["usage_percent"] for forecast in forecasts) / 100
            )
        assert view.value("overview/Limit of the fullest disk") == pytest.approx(0.95)

    with scraped_demo(tmp_path) as (prometheus, url):
        view = View(prometheus, "demo")
        for check in (variables_list_the_cluster, numbers_match_the_api, every_query_has_data):
            eventually(check)
        # An unmonitored cluster must show neither zeros nor the data of another cluster.
        unmonitored = View(prometheus, "other")
        assert [name for name, panel in PANELS.items() if any(map(unmonitored.run, panel["targets"]))] == []


def test_shards_show_the_same_totals_as_one_daemon(tmp_path, serve):
    def start(name, *lines, **settings):
        return serve(
            cluster.brokers[0].url,
            url_settings="\n".join(f"    {line}" for line in (f"name: {name}", *lines)),
            detect__abandoned_after="5d",
            poll__interval="2s",
            poll__topology_interval="2s",
            silences="[{topic: '.*/events-0.*', reason: test}]",
            **settings,
        )

    def totals_match():
        cursors = daemons[0].findings()["cursors"]
        assert len(subscriptions(cursors, "abandoned")) == 20
        single, shards, limited = (View(prometheus, name) for name in ("single", "shards", "limited"))
        for view, instances in ((single, 1), (shards, 2), (limited, 1)):
            assert_headlines(view, cursors)
            assert_storage(view, daemons[0].findings()["storage"])
            assert sum(view.values("namespace/Owners").values()) == 19  # One subscription is silenced.
            assert view.value("health/Instances polling") == instances
            assert view.value("health/Brokers not responding") == 0
        for name, panel in PANELS.items():
            for index, target in enumerate(panel["targets"]):
                results = [view.values(name, index) for view in (single, shards)]
                if name.startswith("health/"):
                    continue
                if re.search(r"_(age|timestamp)_seconds", target["expr"]):  # Ages depend on when each daemon polled.
                    results = [set(result) for result in results]
                assert results[0] == results[1], f"{name} {target['refId']}"

    with Cluster() as cluster:
        daemons = [start("single"), start("limited", metrics__max_cursor_series=3)]
        daemons += [start("shards", "shards: 2", f"shard: {index}") for index in range(2)]
        with Prometheus(tmp_path, [daemon.address for daemon in daemons], JOB) as prometheus:
            prometheus.wait_for("count(tidemark_up) == 4")
            eventually(totals_match)


def test_only_the_health_dashboard_lists_a_cluster_that_was_never_reached(tmp_path, serve, broker):
    """A daemon that starts before its broker uses the broker's address as the cluster name until it connects."""

    def variables_match():
        for uid, dashboard in DASHBOARDS.items():
            variable = next(item for item in dashboard["templating"]["list"] if item["name"] == "cluster")
            assert View(prometheus, "").options(variable) == (
                {"prod", address} if uid == "tidemark-health" else {"prod"}
            )

    url = refusing_url()
    address = url.removeprefix("http://")
    daemons = [serve(url), serve(broker.url, url_settings="    name: prod")]
    with Prometheus(tmp_path, [daemon.address for daemon in daemons], JOB) as prometheus:
        prometheus.wait_for("count(tidemark_up) == 2")
        eventually(variables_match)


@pytest.mark.parametrize(
    "state, directories, expected",
    [
        pytest.param(1, [(0.5, 100), (0.5, 300)], 100, id="first directory decides"),
        pytest.param(1, [(0.5, 100), (0.5, None)], 100, id="one directory never fills"),
        pytest.param(1, [(0.5, None)], 900, id="only the other bookie fills"),
        pytest.param(1, [(0.5, 100), (0.96, None)], 0, id="one directory is already full"),
        pytest.param(1, [(0.9, -50)], 0, id="forecast has passed"),
        pytest.param(0, [(0.96, None)], 0, id="already read-only"),
    ],
)
def test_first_disk_full_panel_shows_the_earliest_forecast_or_zero_if_a_disk_is_full(
    tmp_path, state, directories, expected
):
    """`directories` holds (usage, seconds until full) for one bookie. A second bookie is full in 900 seconds."""
    series = {'state{bookie="a"': state, 'full_timestamp_seconds{bookie="b", dir="0"': 900}
    for index, (usage, full) in enumerate(directories):
        labels = f'{{bookie="a", dir="{index}"'
        series |= {
            f"dir_usage_ratio{labels}": usage,
            f"dir_usage_limit_ratio{labels}": 0.95,
            f"full_timestamp_seconds{labels}": full,
        }
    inputs = [
        {"series": f'tidemark_bookie_{name}, pulsar_cluster="$cluster"}}', "values": str(value)}
        for name, value in series.items()
        if value is not None
    ]
    query = {
        "expr": PANELS["overview/First disk full in"]["targets"][0]["expr"],
        "exp_samples": [{"labels": "{}", "value": expected}],
    }
    path = tmp_path / "test.yml"
    path.write_text(json.dumps({"tests": [{"interval": "1m", "input_series": inputs, "promql_expr_test": [query]}]}))
    subprocess.run([debian_only("promtool"), "test", "rules", path], check=True)
