#!/usr/bin/env python3
"""The whole way of each alert, with nothing between that is not real but the clusters: a daemon, Prometheus, Alertmanager, a webhook.

    alerts_test.py --tidemark build/dev/daemon/tidemark

What an operator does goes to the demo's simulated brokers and bookies as it would to real ones; what never goes wrong there does in faulty_cluster.py.
Ends with `N passed, M failed, K skipped`; exit code 1 when a check failed.
"""
import argparse
import contextlib
import json
import pathlib
import re
import shutil
import signal
import sys
import urllib.error
import urllib.parse
import urllib.request

from alerts_stack import DEADLINE, DEPLOY, ROOT, Stack, Webhook, request
from faulty_cluster import FaultyCluster

sys.path.insert(0, str(ROOT / "tests" / "e2e"))
from checks import Checks  # noqa: E402
from waiting import wait_until  # noqa: E402

# What the demo's own stories bring, one after the other.
STORIES = {  # alert: where it arrives
    "TidemarkAckHole": "team-shop",
    "TidemarkUnackedBlocked": "team-shop",
    "TidemarkLagging": "team-shop",
    "TidemarkStalled": "platform",
    "TidemarkReplicationFillsDisk": "pager",
    "TidemarkLeftoverReplicator": "platform",
    "TidemarkTtlOverdue": "platform",
    "TidemarkDelayedOutlivesTtl": "platform",
    "TidemarkTtlRetention": "nobody",
    "TidemarkGrowthWithoutPublishers": "nobody",
    "TidemarkStaleTopicMetadata": "nobody",
    "TidemarkAdminApiStall": "platform",  # first of all: it is over after half a minute
    "TidemarkBrokersPartial": "platform",  # the same broker
    "TidemarkBookieUnregistered": "pager",
    "TidemarkReadCacheThrash": "platform",
    "TidemarkQuotaForecast": "platform",
    "TidemarkDiskGrowthFlatTraffic": "platform",
    "TidemarkDiskFullForecast": "platform",
    "TidemarkReclaimStuck": "platform",
    "TidemarkSubscriptionCountGrowth": "platform",
}
FAULTS = {  # of the faulty cluster, all at once
    "TidemarkDanglingPosition": "platform",
    "TidemarkPositionNotPersisted": "platform",
    "TidemarkHeldWithoutCursor": "platform",
    "TidemarkExpirationIneffective": "platform",
    "TidemarkTopicsLoaded": "nobody",
    "TidemarkBookiesUnreadable": "platform",
    "TidemarkDiskFullSoon": "pager",
    "TidemarkExpirationAtRisk": "platform",  # last of all: pauses are learnt for a minute and a half
}
GROUP = {"tenant": "analytics", "pulsar_namespace": "analytics/archive", "group": "loader", "subscription_owner": "team-archive"}


class Demo:
    """The simulated cluster and its daemon, as operators see them and what they do there."""

    def __init__(self, stack):
        self.address = stack.addresses["demo"]
        self.brokers = re.search(r"simulated cluster at (http://\S+?),", stack.log("demo"))[1]

    @staticmethod
    def command():
        # A poll waits twice for a broker that hangs, and series are shown for three polls: two polls that wait must fit in, as they do by default.
        pace = ("poll.interval=1600ms", "poll.request_timeout=1100ms", "poll.broker_stats_idle_timeout=1100ms", "detect.growth_window=30d")
        # No faster: between two polls of a busy machine must be no day, else nobody can tell that a burst was used for no more than a day.
        return ["demo", "--days-per-second", "0.3", *(f"--set={one}" for one in pace)]

    def api(self, path):
        return json.loads(request(f"http://{self.address}/api/v1/{path}"))

    def bookies(self):
        """The addresses of the simulated bookies, as the daemon's metrics name them; the one with the smallest disk, which fills by itself, last."""
        return [name for name, _ in sorted(re.findall(r'tidemark_bookie_dir_usage_ratio\{[^}]*bookie="([^"]*)"[^}]*\} (\S+)',
                                                      request(f"http://{self.address}/metrics")), key=lambda one: float(one[1]))]

    @staticmethod
    def set_read_only(bookie, wanted):
        request(f"http://{bookie}/api/v1/bookie/state/readonly", "PUT", json.dumps({"readOnly": wanted}).encode())

    def unsubscribe(self, namespace, begin=""):
        """Subscriptions without a consumer whose names begin so; how many there were."""
        left = [one for one in self.api(f"cursors?namespace={namespace}")["cursors"] if one["cursor"].startswith(begin) and not one["consumers"]]
        for one in left:
            twice = urllib.parse.quote(urllib.parse.quote(one["cursor"], safe=""), safe="")
            with contextlib.suppress(urllib.error.HTTPError):  # gone since
                request(f"{self.brokers}/admin/v2/{one['topic'].replace('://', '/')}/subscription/{twice}", "DELETE")
        return len(left)


class Run:
    """What the checks share."""

    def __init__(self, checks, hook, stack, clusters):
        self.checks, self.hook, self.stack, self.clusters = checks, hook, stack, clusters
        self.demo = Demo(stack)

    def came(self, receiver, name, **labels):
        """It did, and may be over."""
        wait_until(lambda: self.hook.receivers(name, **labels), DEADLINE, lambda: f"{name} at {receiver}; came: {sorted(self.hook.names())}")
        self.checks.equal(self.hook.receivers(name, **labels), {receiver}, f"{name} arrives at {receiver} and nowhere else")

    def comes(self, receiver, name, **labels):
        wait_until(lambda: self.hook.status(receiver, name, **labels) == "firing", DEADLINE,
                   lambda: f"{name} at {receiver}; came: {list(self.hook.alerts.items())}")
        self.came(receiver, name, **labels)

    def resolves(self, receiver, name, **labels):
        wait_until(lambda: self.hook.status(receiver, name, **labels) == "resolved", DEADLINE, f"{name} is resolved at {receiver}")
        self.checks.that(True, f"{name} is resolved at {receiver}")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--tidemark", required=True)
    binary = str(pathlib.Path(parser.parse_args().tidemark).resolve())
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    checks = Checks("alerts")
    missing = [tool for tool in ("prometheus", "prometheus-alertmanager") if not shutil.which(tool)]
    if missing:
        checks.skip("end to end", f"{missing[0]} is not installed (deploy/install.sh test)")
    else:
        hook = Webhook()
        with checks.section("end to end"), FaultyCluster() as clusters, Stack(binary, hook, {"demo": Demo.command(), **clusters.daemons()}) as stack:
            run = Run(checks, hook, stack, clusters)
            # While one waits for its alerts the stories of the others go on.
            for check in (check_bookies, check_inhibition, check_clean_up, check_burst, check_lost_ledgers, check_daemons, check_faults, check_stories):
                with checks.section(check.__name__):
                    check(run)
        there = set(re.findall(r"- alert: (\w+)", (DEPLOY / "tidemark.rules.yml").read_text()))
        checks.equal(there - {name for name, _ in hook.resolved}, set(), "every alert arrived and was resolved")
    print(f"{checks.passed} passed, {checks.failed} failed, {checks.skipped} skipped")
    return 1 if checks.failed else 0


def check_bookies(run):
    """One bookie takes no writes, then a second one; both come back."""
    demo = run.demo
    wait_until(lambda: len(demo.bookies()) == 3, DEADLINE, "three bookies in the metrics")
    first, second, _ = demo.bookies()
    demo.set_read_only(first, True)
    run.comes("pager", "TidemarkBookieReadOnly", bookie=first)
    run.comes("platform", "TidemarkWritableBookiesLow")
    demo.set_read_only(second, True)
    run.comes("pager", "TidemarkWritesFail")
    for bookie in (first, second):
        demo.set_read_only(bookie, False)
    for name in ("TidemarkBookieReadOnly", "TidemarkWritesFail"):
        run.resolves("pager", name)
    run.resolves("platform", "TidemarkWritableBookiesLow")


def check_inhibition(run):
    """Of two disks that will be full the one is silent whose bookie is read-only already. Whether the rules find both is promtool's part."""
    bookie = run.demo.bookies()[0]
    run.demo.set_read_only(bookie, True)
    wait_until(lambda: run.hook.status("pager", "TidemarkBookieReadOnly", bookie=bookie) == "firing", DEADLINE, "it is read-only")
    forecast = {"alertname": "TidemarkDiskFullForecast", "severity": "warning", "pulsar_cluster": "demo"}
    for name in (bookie, "another:8000"):
        alert = {"labels": {**forecast, "bookie": name}, "annotations": {}}
        post = urllib.request.Request(f"http://{run.stack.addresses['alertmanager']}/api/v2/alerts", json.dumps([alert]).encode(),
                                      {"Content-Type": "application/json"})
        urllib.request.urlopen(post, timeout=30).close()
    run.comes("platform", "TidemarkDiskFullForecast", bookie="another:8000")
    run.checks.equal(run.hook.status("platform", "TidemarkDiskFullForecast", bookie=bookie), None, "a read-only bookie silences its own forecast")
    run.demo.set_read_only(bookie, False)
    run.resolves("pager", "TidemarkBookieReadOnly")


def check_clean_up(run):
    """Leftovers of a group, which nobody makes anew: removed, they are over."""
    run.comes("team-data", "TidemarkSubscriptionAbandoned", **GROUP)
    annotations = run.hook.one("TidemarkSubscriptionAbandoned", **GROUP)
    run.checks.that("loader in analytics/archive" in annotations["summary"], "the summary says whose they are", annotations["summary"])
    run.checks.that("would free" in annotations["description"] and "Worst topic" in annotations["description"], "the description says what it costs",
                    annotations["description"])
    page, _, anchor = annotations["runbook_url"].partition("#")
    run.checks.that(anchor in (ROOT / page).read_text().lower().replace(" ", "-"), "the runbook is there", annotations["runbook_url"])
    wait_until(lambda: run.demo.unsubscribe("analytics/archive", "loader") == 0, DEADLINE, "no loader is left")
    run.resolves("team-data", "TidemarkSubscriptionAbandoned", **GROUP)


def check_burst(run):
    """A load test's subscriptions, made at once; the twin that unsubscribes is in no alert."""
    run.comes("platform", "TidemarkCreationBurst")
    found = [one for one in run.demo.api("findings")["findings"] if one["rule"] == "creation_burst"]
    run.checks.equal({one["topic"] for one in found}, {"persistent://shop/loadtest/checkout-0"}, "the burst is on its topic and on no other one")
    run.demo.unsubscribe("shop/loadtest", "load-test-")
    run.resolves("platform", "TidemarkCreationBurst")


def check_lost_ledgers(run):
    """Nothing refers to a ledger, until somebody deletes it."""
    run.comes("platform", "TidemarkOrphanLedgers")
    run.clusters.lost_ledgers.clear()
    run.resolves("platform", "TidemarkOrphanLedgers")


def check_daemons(run):
    """Two daemons share a healthy cluster. One hangs, the other has no room for more names and cannot write down what it knows; then nobody answers it."""
    stack, clusters, healthy = run.stack, run.clusters, {"pulsar_cluster": "healthy"}
    names = ("TidemarkHistoryFull", "TidemarkStateNotWritten", "TidemarkShardsIncomplete")
    away = clusters.state.rename(clusters.folder.path / "away")
    stack.freeze("second half")
    for name in names:
        run.comes("platform", name, **healthy)
    run.comes("platform", "TidemarkDown", instance=stack.addresses["second half"])
    clusters.configure_half(0)  # with room
    request(f"http://{stack.addresses['first half']}/-/reload", "POST")
    away.rename(clusters.state)
    stack.resume("second half")
    for name in names:
        run.resolves("platform", name, **healthy)
    run.resolves("platform", "TidemarkDown")
    clusters.healthy.override(".*", hang=True)
    run.comes("platform", "TidemarkSnapshotStale", **healthy)
    clusters.healthy.behave()
    run.resolves("platform", "TidemarkSnapshotStale", **healthy)


def check_faults(run):
    """What is wrong in the faulty cluster is mended once all of it was told."""
    for name, receiver in FAULTS.items():
        run.came(receiver, name, pulsar_cluster="faulty")
    run.clusters.mend()
    for name, receiver in FAULTS.items():
        run.resolves(receiver, name, pulsar_cluster="faulty")


def clean_up_behind_jobs(run):
    """Nobody stops the jobs that leave subscriptions behind. Whether these are no alert any more."""
    for namespace in ("analytics/reports", "shop/orders"):
        run.demo.unsubscribe(namespace)
    return run.hook.status("platform", "TidemarkSubscriptionCountGrowth") == "resolved"


def check_stories(run):
    """What goes wrong in the demo, and is mended there, came and went meanwhile or will. Of its healthy twins nobody was told."""
    for name, receiver in STORIES.items():
        run.came(receiver, name, pulsar_cluster="demo")
    wait_until(lambda: clean_up_behind_jobs(run), DEADLINE, "TidemarkSubscriptionCountGrowth is resolved", every=1)
    for name in STORIES:
        wait_until(lambda name=name: (name, "demo") in run.hook.resolved, DEADLINE, lambda name=name: f"{name} is resolved; {run.hook.alerts}")
        run.checks.that(True, f"{name} is resolved")


if __name__ == "__main__":
    sys.exit(main())
