"""Sends the demo's alerts through a real Prometheus and Alertmanager with the example configuration.

Run pytest with -s to print the notifications.
"""
import collections
import json
import urllib.parse

import pytest

from alerts_stack import Stack
from support.demo import running_demo

pytestmark = pytest.mark.slow

LARGEST_LEAK = ("shop/clicks", "dashboard-trial")
TENANT_GROWTH = ("whole tenant", "generated names")  # The sum of the leaks in a tenant's namespaces.


def problem_of(labels):
    """Returns the cause that the demo's scenario gives an alert, as a place and a name."""
    if "Disk" in labels["alertname"] and "tenant" not in labels:
        return LARGEST_LEAK
    if labels["alertname"] == "TidemarkSubscriptionCountGrowth" or "*" in labels.get("group", ""):
        return labels.get("pulsar_namespace", "whole tenant"), "generated names"
    return labels.get("pulsar_namespace", "cluster"), labels.get("group", labels["alertname"])


def test_each_problem_sends_one_notification_and_the_page_names_the_largest_leak(tmp_path):
    def settled_alerts():
        """Returns the alerts once each has fired, reached Alertmanager, and been delivered or muted."""
        alerts = json.loads(stack.get("prometheus", "/api/v1/alerts"))["data"]["alerts"]
        delivered = {alert["fingerprint"] for alert in stack.received}
        settled = [alert for alert in json.loads(stack.get("alertmanager", "/api/v2/alerts"))
                   if alert["fingerprint"] in delivered or alert["status"]["inhibitedBy"]]
        return stack.alerts("TidemarkSubscriptionAbandoned") and len(settled) == len(alerts) and alerts

    with running_demo(tmp_path) as url, Stack(tmp_path, ["demo"]) as stack:
        stack.addresses["demo"] = urllib.parse.urlsplit(url).netloc
        stack.start_alertmanager()
        stack.start_prometheus()
        fired = stack.wait(settled_alerts, "every alert is delivered or muted")

    notifications = collections.defaultdict(list)
    for alert in stack.received:
        if alert["receiver"] != "discard":
            notifications[alert["receiver"], alert["group_key"]].append(alert)
    for (receiver, _), alerts in sorted(notifications.items()):
        print(receiver, alerts[0]["labels"]["alertname"], *(alert["annotations"]["summary"] for alert in alerts))

    problems = collections.Counter(problem for alerts in notifications.values() for problem in {problem_of(alert["labels"]) for alert in alerts})
    assert max(problems.values()) == 1, problems
    assert TENANT_GROWTH not in problems
    assert {problem_of(alert["labels"]) for alert in fired if alert["labels"]["severity"] != "info"} <= {*problems, TENANT_GROWTH}, "A problem is muted."
    pages = {alert["labels"]["alertname"]: alert["annotations"]["summary"] for alert in stack.received if alert["receiver"] == "pager"}
    assert pages.keys() == {"TidemarkBacklogFillsDisk", "TidemarkDelayedMessagesLost"}
    assert "The largest is dashboard-trial in shop/clicks, which pins 20." in pages["TidemarkBacklogFillsDisk"]
