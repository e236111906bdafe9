"""Renders the chart's CronJob, and runs its two containers as local processes."""

import contextlib
import json
import os
import re
import subprocess

import pytest
import yaml

from integration.daemon.cleanup.daemon_setup import cluster, removed
from integration.daemon.cleanup.plan_file import abandoned, live
from support.fake_broker import Topic, refusing_url
from support.helm import CHART, MODES, REQUIRED, mount_volumes, render, run_tool
from support.program import BINARY, CLEANUP_BINARY, FAST, Daemon
from support.security import Authority, bcrypt, fetch
from support.waiting import TIMEOUT, wait_until

ENABLED = {"enabled": True, "groups": ["old"]}

pytestmark = pytest.mark.slow


def job_template(objects):
    return objects["CronJob/tidemark-cleanup"]["spec"]["jobTemplate"]["spec"]["template"]


def server_template(objects):
    return objects["StatefulSet/tidemark"]["spec"]["template"]


def job_containers(objects):
    pod = job_template(objects)["spec"]
    return pod["initContainers"] + pod["containers"]


def secret_names(template):
    sources = template["spec"]["volumes"][0]["projected"]["sources"]
    return {source["secret"]["name"] for source in sources if "secret" in source}


def selects(labels, template):
    return labels.items() <= template["metadata"]["labels"].items()


def run_job(objects, root, daemons, secrets):
    """Runs the containers in order until one fails. Returns the last one's result."""
    for container in job_containers(objects):
        words = mount_volumes(container, job_template(objects)["spec"]["volumes"], objects, secrets, root)
        # Like Kubernetes, replace $$ with $, and $(NAME) with a variable.
        words = [re.sub(r"\$(\$)|\$\(\w+\)", lambda match: match[1] or "EXPANDED", word) for word in words]
        command = [CLEANUP_BINARY, *words[1:]] if words[0] == "tidemark-cleanup" else [BINARY, *words]
        environment = os.environ | {"TIDEMARK_DAEMON": ",".join(daemons)}
        result = subprocess.run(
            command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT
        )
        if result.returncode != 0:
            break
    return result


def start_server(objects, root, secrets, shard=0):
    pod = server_template(objects)["spec"]
    mount_volumes(pod["containers"][0], pod["volumes"], objects, secrets, root)
    overrides = {**FAST, "listen": "127.0.0.1:0", "web.probe_listen": "127.0.0.1:0", "clusters.0.shard": shard}
    return Daemon(None, (root / "etc/tidemark/tidemark.yml").read_text(), overrides=overrides)


def test_there_is_no_job_by_default_or_with_the_values_of_an_older_chart():
    for objects in (render(), render(cleanup=None, networkPolicy={"enabled": True})):
        assert not [name for name in objects if "cleanup" in name]


def test_the_job_gives_30_days_of_notice_and_never_overlaps():
    objects = render(cleanup=ENABLED)
    assert objects["CronJob/tidemark-cleanup"]["spec"]["concurrencyPolicy"] == "Forbid"
    assert job_containers(objects)[1]["args"][-4:] == ["--notice=30d", "--approve=old", "--apply", "--yes"]


def test_the_selection_the_limit_and_the_dry_run_reach_the_commands():
    selection = {"tenants": ["a"], "namespaces": ["a/b", "a/c"], "topics": ["a/b/t"], "owners": ["team a"]}
    plan, cleanup = job_containers(render(cleanup=ENABLED | selection | {"maxRemovals": 0, "dryRun": True}))
    expected = {"--tenant=a", "--namespace=a/b", "--namespace=a/c", "--topic=a/b/t", "--owner=team a"}
    assert expected <= set(plan["args"])
    assert cleanup["args"][-1] == "--max-removals=0"
    assert "--max-removals=2000000" in job_containers(render(cleanup=ENABLED | {"maxRemovals": 2000000}))[1]["args"]


@pytest.mark.parametrize("mode", MODES)
def test_the_job_may_reach_every_server_but_no_service_or_monitor_selects_it(mode):
    objects = render(
        mode=mode,
        cleanup=ENABLED,
        monitoring={"operator": "prometheus"},
        podLabels={"app.kubernetes.io/component": "server"},
        podAnnotations={"prometheus.io/scrape": "true"},
        networkPolicy={
            "enabled": True,
            "ingressFrom": [{"podSelector": {"matchLabels": {"app": "prometheus"}}}],
            "egress": [{"ports": [{"port": 8443}]}],
        },
    )
    job, server = job_template(objects), server_template(objects)
    selectors = [item["spec"]["selector"] for item in objects.values() if item["kind"] == "Service"]
    selectors += [
        objects[f"{kind}/tidemark"]["spec"]["selector"]["matchLabels"] for kind in ("PodMonitor", "StatefulSet")
    ]
    assert not any(selects(labels, job) for labels in selectors) and "annotations" not in job["metadata"]

    policy = objects["NetworkPolicy/tidemark"]["spec"]
    for rule, direction, pod in ((policy["ingress"][-1], "from", job), (policy["egress"][-1], "to", server)):
        assert rule["ports"] == [{"port": 10920, "protocol": "TCP"}]
        assert any(selects(peer["podSelector"]["matchLabels"], pod) for peer in rule[direction])

    hosts = ["tidemark"] if mode == "single" else [f"tidemark-{shard}.tidemark" for shard in range(3)]
    for container in job_containers(objects):
        assert container["env"] == [{"name": "TIDEMARK_DAEMON", "value": ",".join(f"http://{h}:10920" for h in hosts)}]


def test_neither_pod_gets_the_credentials_of_the_other():
    values = {
        "pulsar": {"tokenSecret": {"name": "reader"}, "caSecret": {"name": "ca"}},
        "web": {"configSecret": {"name": "web"}},
    }
    objects = render(cleanup=ENABLED | {"pulsar": {"oauth2KeySecret": {"name": "writer"}}}, **values)
    assert secret_names(server_template(objects)) == {"reader", "ca", "web"}
    assert secret_names(job_template(objects)) == {"writer", "ca"}
    [configured] = yaml.safe_load(objects["ConfigMap/tidemark-cleanup"]["data"]["tidemark.yml"])["clusters"]
    assert list(configured["auth"]) == ["oauth2"]
    assert secret_names(job_template(render(cleanup=ENABLED, **values))) == {"reader", "ca"}


def test_the_audit_log_is_on_the_first_pods_volume_or_on_the_named_claim():
    def claim_and_affinity(**values):
        pod = job_template(render(cleanup=ENABLED | values))["spec"]
        return pod["volumes"][-1]["persistentVolumeClaim"]["claimName"], json.dumps(pod.get("affinity"))

    claim, affinity = claim_and_affinity()
    assert claim == "state-tidemark-0" and '"statefulset.kubernetes.io/pod-name": "tidemark-0"' in affinity
    assert claim_and_affinity(auditLogClaim="audit") == ("audit", "null")


@pytest.mark.parametrize(
    "setting, message",
    [
        ("cleanup.groups=null", "requires cleanup.groups"),
        ("cleanup.groups[0]=", "cleanup.groups.0"),
        ("cleanup.notice=0d", "cleanup.notice must be longer than 0"),
        ("cleanup.notice=", "cleanup.notice"),
        ("cleanup.notice=null", "notice"),
        ("cleanup.maxRemovals=-1", "cleanup.maxRemovals"),
        ("cleanup.namespaces[0]=shop", "cleanup.namespaces.0"),
        ("persistence.enabled=false", "cleanup.auditLogClaim"),
        ("cleanup.pulsar.tokenSecret.name=a,cleanup.pulsar.oauth2KeySecret.name=b", "only one of"),
        ("cleanup.daemon.username=a", "passwordSecret"),
        ("web.configSecret.name=a,web.clientCaSecret.name=b", "the cleanup needs one"),
    ],
)
def test_chart_rejects_a_job_that_cannot_work(setting, message):
    arguments = [CHART, *REQUIRED, "--set", setting, "--values", "-"]
    result = run_tool("helm", "template", *arguments, stdin={"cleanup": ENABLED}, check=False)
    assert message in result.stderr.partition("Error:")[2].replace("/", ".")


def test_jobs_announce_and_then_remove_only_the_listed_names_with_two_protected_shards(tmp_path):
    names = ["-x", "a b;'c\"", "$(HOME)$$"]
    ca = Authority(tmp_path)
    cert, key = ca.issue("tls")
    web = {
        "basic_auth_users": {"job": bcrypt("secret")},
        "tls_server_config": {
            "cert_file": "tls.crt",
            "key_file": "tls.key",
            "client_ca_file": "client-ca.crt",
            "client_auth_type": "RequireAndVerifyClientCert",
        },
    }
    secrets = {
        "web": {"web.yml": json.dumps(web), "password": "secret"},
        "tls": {"tls.crt": cert.read_text(), "tls.key": key.read_text(), "ca.crt": ca.path.read_text()},
    }
    topic = Topic("orders", *map(abandoned, [*names, "unlisted"]), live())
    with cluster([topic]) as broker, contextlib.ExitStack() as stack:
        objects = render(
            "--set",
            f"pulsar.url={broker.url},mode=sharded,shards=2",
            web={"configSecret": {"name": "web"}, "tlsSecret": {"name": "tls"}, "clientCaSecret": {"name": "tls"}},
            cleanup={
                "enabled": True,
                "groups": names,
                "notice": "2s",
                "daemon": {"username": "job", "passwordSecret": {"name": "web"}, "clientCertSecret": {"name": "tls"}},
            },
        )
        assert job_containers(objects)[0]["env"][0]["value"].startswith("https://")
        shards = [stack.enter_context(start_server(objects, tmp_path / str(i), secrets, i)) for i in range(2)]
        for shard in shards:
            wait_until(
                lambda port=shard.port: fetch(port, "/-/ready", "job:secret", ca.client(cert, key))[0] == 200, "a poll"
            )
        urls = [f"https://{shard.address}" for shard in shards]

        assert run_job(objects, tmp_path, [*urls, refusing_url()], secrets).returncode == 3
        assert broker.property_puts == []

        def removed_by_job():
            result = run_job(objects, tmp_path, urls, secrets)
            assert result.returncode == 0, result.stdout + result.stderr
            return removed(broker)

        assert removed_by_job() == [] and broker.property_puts
        wait_until(lambda: removed_by_job() == sorted(names), "a later job removes the listed names", every=1)
    audit = [json.loads(line) for line in (tmp_path / "var/lib/tidemark/cleanup.audit.jsonl").read_text().splitlines()]
    assert sorted(entry["subscription"] for entry in audit if entry["event"] == "removed") == sorted(names)
