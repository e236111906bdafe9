"""Writes the state file, plans, recordings and audit log of a release, and one whole installation.

To add a release to the tests:

1. If it writes a new field, extend cluster.py and this script until a file has it. Add topics instead of changing them,
   because the plans of earlier releases refer to them.
2. Run these commands on the release's commit. The second one prints the fields of the state file that have no value.

       tests/run.sh integration && source deploy/activate.sh && cd tests
       "$TIDEMARK_PYTHON" -m integration.released.write_files VERSION
       "$TIDEMARK_PYTHON" -m integration.released.names >data/released/names.txt

3. Check that each line that left names.txt has an upgrade step in CHANGELOG.md.
4. Add the pages and anchors that the release's messages name to data/released/doc_links.txt.
"""

import json
import lzma
import pathlib
import re
import shutil
import sys
import tempfile
import time

from integration.daemon.cleanup.plan_file import PODS, after_removal, live
from integration.released.cluster import HOLE, START, Cluster, Edited, Used, clock_at
from integration.released.contents import RELEASES, SCHEMA, facts, unused_state_fields
from support.fake_broker import DAY, topic_name, topic_path
from support.fake_scalable import Segment
from support.program import FAST, Daemon, options, run, run_cleanup
from support.proxies import tinyproxy
from support.state_file import rewrite, with_flipped_bit

HOUR = 3600


class UndatedLedgers(Edited):
    """As in Pulsar 2.x, the ledgers have no close times."""

    def internal_info(self):
        body = super().internal_info()
        return body | {"ledgers": [ledger | {"timestamp": 0} for ledger in body["ledgers"]]}


def add_troubled_topics(cluster):
    """Adds topics for the fields of the state that only a history of faults fills."""
    compacted = {"compactedLedger": {"ledgerId": 8, "entries": 10, "size": 2000}}
    unpersisted = {"state": "NoLedger", "cursorLedger": -1, "cursorLedgerLastEntry": -1}
    blocked = {"blockedSubscriptionOnUnackedMsgs": True, "unackedMessages": 120, "msgRateOut": 0, "type": "Shared"}
    blocked |= dict.fromkeys(["lastAckedTimestamp", "lastMarkDeleteAdvancedTimestamp"], (START - DAY) * 1000)
    added = [
        Edited("stuck", Used("worker", consumers=1), extra_stats={"ongoingTxnCount": 1}),
        Edited("table", Used("rewinder", backlog=20), Used("temporary"), live(), extra_internal=compacted),
        Edited("unpersisted", Used("writer", consumers=1, backlog=190, extra_cursor=unpersisted)),
        Edited("miscounted", Used("counter", extra_stats={"msgBacklog": 500}, extra_cursor=HOLE), live()),
        Edited("doubted", Used("stale", days=50, backlog=150, extra_cursor={"readPosition": "10:50"}), live()),
        Edited(
            "drained",
            Used("caught-up", backlog=0),
            extra_internal={"currentLedgerEntries": 5, "currentLedgerSize": 900},
        ),
        Edited("timers", Used("timer", consumers=1, extra_stats={"type": "Shared", "msgOutCounter": 7}), ns="acme/ttl"),
        Edited("blocked", Used("holder", consumers=1, extra_stats=blocked)),
        Edited("migrated", Used("visitor", consumers=1)),
        UndatedLedgers("rolling", Used("reader"), live()),
        Edited("old", Used("forgotten"), live(), ns="acme/excluded"),
    ]
    cluster.add(*added)
    cluster.topic("timers").policies["messageTTL"] = 40 * DAY


def change(cluster, step):
    """Changes the cluster before step number `step` of the daemon's history."""
    cluster.bookie.usage = [70 + step // 3]
    for topic in cluster.broker.topics:
        is_reload = step == 1 or (step == 11 and topic.local == "table")
        topic.published = 100 if is_reload else topic.published + 10 * (topic.local != "parked")
    nightly = cluster.subscription("nightly")
    nightly.consumers = int(step in (2, 5, 8))
    if nightly.consumers:
        nightly.backlog -= 10
        nightly.used = nightly.connected = time.time()
    cluster.subscription("writer").backlog -= 5
    cluster.topic("orders").extra_stats["storageSize"] = 40_000 + 9_000 * step
    expired = max(0, step - 3)
    cluster.subscription("timer").extra_stats.update(msgDelayed=60 - expired, totalMsgExpired=expired)
    dashboard = cluster.subscription("dashboard")
    dashboard.extra_stats["earliestMsgPublishTimeInBacklog"] = (START - 39 * DAY) * 1000
    if step == 6:
        dashboard.backlog -= 10
        dashboard.extra_stats["totalMsgExpired"] += 10
        cluster.subscription("shipper").backlog = 99
        cluster.topic("rolling").first += 1
        cluster.subscription("visitor").consumers = 0
    if step == 8:
        migrated = cluster.topic("migrated")
        migrated.extra_info = {"terminatedPosition": {"ledgerId": migrated.ids[2], "entryId": -1}}
        cluster.broker.scalable["migrated"] = [Segment(0, legacy=migrated, sealed_days=0), Segment(1)]
    if step == 11:
        cluster.subscription("rewinder").backlog = 150
        cluster.topic("table").subscriptions.remove(cluster.subscription("temporary"))
        cluster.subscription("sub_payments").consumers = 0


def write_state(out, work):
    settings = {"url_settings": "    name: fake", "state__path": work / "state", "poll__healthy_sample_ratio": 1}
    with clock_at(START, work) as clock, Cluster() as cluster:
        add_troubled_topics(cluster)
        cluster.broker.clock_ahead = 5
        overrides = {"clusters.0.bookies.urls.0": cluster.bookie.url}
        with Daemon(cluster.broker.url, overrides=overrides, **settings) as daemon:
            for step, pause in enumerate([600, 600, *[6 * HOUR] * 7, *[600] * 5]):
                change(cluster, step)
                daemon.wait_polls(3)
                clock.advance(pause)
                daemon.wait_polls(2)
        # Start again as after a crash that damaged the file. No poll lists the cursors of the excluded namespace.
        [file] = (work / "state").glob("*.state")
        rewrite(file, with_flipped_bit)
        overrides["clusters.0.namespaces.exclude.0"] = "acme/excluded"
        with Daemon(cluster.broker.url, overrides=overrides, **settings) as daemon:
            daemon.wait_polls(3)
    shutil.copyfile(file, out / file.name)
    print("State fields without a value:", sorted(unused_state_fields([file], SCHEMA)), file=sys.stderr)


def check(result, *codes):
    assert result.code in codes, result
    return result


def write_recordings(out, work):
    with clock_at(START, work), Cluster() as cluster:
        cluster.list_second_bookie()
        cluster.broker.override(topic_path("jobs", "internal-info"), hang=True)
        settings = {**FAST, "clusters.0.bookies.urls.0": cluster.bookie.url, "poll.request_timeout": "1s"}
        arguments = {
            "scan": [],
            "polls": ["--for", "3s", "--set", "poll.load_topics=true", "--set", "poll.ledger_list_interval=1h"],
            "tenant": ["--tenant", "acme"],
        }
        for name, more in arguments.items():
            if name == "tenant":
                cluster.broker.override("/admin/v2/(broker-stats|brokers|bookies|tenants).*", status=403)
            file = work / f"{name}.ndjson"
            check(run("record", cluster.broker.url, "--out", file, *options(settings), *more), 0)
            (out / f"{name}.ndjson.xz").write_bytes(lzma.compress(file.read_bytes()))
            replayed = facts(check(run("replay", file, "--format", "json"), 0, 1, 4).json())
            rows = (f" {json.dumps(key)}: {json.dumps(value)}" for key, value in replayed.items())
            (out / f"{name}.facts.json").write_text("{\n" + ",\n".join(rows) + "\n}\n")


def write_plans(out, work):
    """Paths in `work` become /etc/tidemark and /var/lib/tidemark. Nothing else in a plan is edited."""

    def plan(name, *arguments):
        result = check(run("plan", *arguments, *options(FAST)), 0)
        text = result.out.replace(str(work / "saved"), "/var/lib/tidemark").replace(str(work), "/etc/tidemark")
        (out / f"{name}.plan.yaml").write_text(text)

    with clock_at(START, work), Cluster() as cluster:
        url, bookie = cluster.broker.url, f"--set=clusters.0.bookies.urls.0={cluster.bookie.url}"
        plan("cluster", url, bookie, "--include", "dead-letter,replicated")

        # A daemon has seen the last consumer, and the bookie has no admin API.
        config = work / "tidemark.yml"
        override = {"subscription": "nightly", "abandoned_after": "20d"}
        config.write_text(json.dumps({"clusters": [{"url": url, "name": "fake"}], "detect": {"overrides": [override]}}))
        cluster.bookie.override("/api/.*", status=404)
        cluster.subscription("nightly").consumers = 1
        with Daemon(url, url_settings="    name: fake", state__path=work / "saved") as daemon:
            daemon.wait_polls(2)
            cluster.subscription("nightly").consumers = 0
            daemon.wait_polls(2)
        saved = ["--config", config, "--state", work / "saved"]
        plan("in-use", *saved, bookie, "--topic", topic_name("jobs"), "--subscription", "nightly")
        plan("scalable", url, "--topic", "topic://acme/shop/stream", "--subscription", "indexer")
        plan("no-admin-api", url, bookie, "--subscription", "archiver")
        plan("ttl", url, "--topic", "acme/ttl/metrics", "--subscription", "dashboard")
        with tinyproxy(work) as proxy_url:
            plan("proxy", url, f"--set=clusters.0.proxy_url={proxy_url}", "--subscription", "report")

    with clock_at(START, work), Cluster() as cluster:
        url, bookie = cluster.broker.url, f"--set=clusters.0.bookies.urls.0={cluster.bookie.url}"
        cluster.add_growing_leak()
        plan("disk-at-risk", url, bookie)
        cluster.list_second_bookie()
        plan("missing-bookie", url, bookie)


def write_audit_log(out, work):
    log = work / "plan.yaml.audit.jsonl"
    with clock_at(START, work), Cluster() as cluster:
        broker, bookie, plan = cluster.broker, cluster.bookie, work / "plan.yaml"
        settings = [f"--set=clusters.0.bookies.urls.0={bookie.url}", *options(FAST)]
        check(run("plan", broker.url, "--out", plan, *settings), 0)

        def interfere():
            cluster.subscription("shipper").consumers = 1
            cluster.topic("tiered").subscriptions.remove(cluster.subscription("backfill"))

        after_removal(broker, 1, interfere)
        broker.override(".*/subscription/mailer", status=500, body="{}")
        approved = [f"--approve={name}" for name in ("archiver", "shipper", "backfill", "mailer")]
        check(run_cleanup(plan, "--apply", "--yes", "--wait=0s", *approved), 1)

        def compact(*codes):
            arguments = ["--url", broker.url, "--compact", "--apply", "--yes", "--audit-log", log]
            check(run_cleanup(*arguments, *settings, skip_sleeps=True), *codes)

        bookie.usage, bookie.live_bytes, bookie.suspended = [60], 5 * 10**9, True
        compact(0)
        bookie.configuration = {"diskCheckInterval": "10"}
        bookie.usage, bookie.disk_bytes, bookie.live_bytes = [85], 15 * 10**9, None
        compact(1)
        bookie.usage = [99]
        compact(1)
    shutil.copyfile(log, out / log.name)


def write_installation(out, work):
    """A daemon with its rules and history, and the folder of a scheduled cleanup that has run once and has keeps.

    `work` becomes /etc/tidemark in the files, and the broker's address becomes BROKER_ADDRESS.
    """
    config, plan = work / "tidemark.yml", work / "plan.yaml"
    with clock_at(START, work), Cluster() as cluster:
        settings = {
            "listen": "127.0.0.1:0",
            "clusters": [{"name": "fake", "url": cluster.broker.url, "namespaces": {"exclude": ["acme/quota"]}}],
            "poll": {key.removeprefix("poll."): value for key, value in FAST.items()},
            "state": {"path": str(work / "state")},
            "detect": {"overrides": [{"subscription": "archiver", "abandoned_after": "60d"}]},
            "owners": [{"group": "web-*", "owner": "storefront"}],
            "silences": [{"subscription": "export", "reason": "read once a year"}],
        }
        config.write_text(json.dumps(settings, indent=1) + "\n")
        # Only the daemon's history shows this consumer.
        cluster.subscription("backfill").consumers = 1
        with Daemon(None, config=config.read_text()) as daemon:
            daemon.wait_polls(3)
            cluster.subscription("backfill").consumers = 0
            daemon.wait_polls(3)
        check(run("plan", "--config", config, "--out", plan), 0)
        kept = rf'("({PODS[0]}|sub_invoices)", topic: "[^"]*/(orders|sessions)", keep:) false'
        plan.write_text(re.sub(kept, r"\1 true", plan.read_text()))
        check(run_cleanup(plan, "--approve=report", "--apply", "--yes", "--wait=0s"), 0)
        check(run("plan", "--config", config, "--out", plan), 0)
    folder = out / "installation"
    (folder / "state").mkdir(parents=True)
    shutil.copyfile(work / "state/fake.state", folder / "state/fake.state")
    for file in (config, plan, work / "plan.yaml.audit.jsonl"):
        text = file.read_text().replace(str(work), "/etc/tidemark").replace(cluster.broker.authority, "BROKER_ADDRESS")
        (folder / file.name).write_text(text)


def main():
    out = RELEASES / sys.argv[1]
    out.mkdir()
    shutil.copyfile(SCHEMA, out / SCHEMA.name)
    for write in (write_state, write_recordings, write_plans, write_audit_log, write_installation):
        with tempfile.TemporaryDirectory() as work:
            write(out, pathlib.Path(work))


if __name__ == "__main__":
    main()
