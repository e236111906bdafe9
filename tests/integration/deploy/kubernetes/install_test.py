"""Installs the Helm chart and the plain manifests on a real API server that enforces the `restricted` Pod Security profile."""

import json
import secrets

import pytest
from control_plane import control_plane

from support.helm import CHART, MANIFESTS, MODES, REQUIRED, TLS_EXAMPLE, render, sidecar_overlay
from support.program import ROOT
from support.waiting import wait_until

MONITORING_KINDS = "podmonitors,prometheusrules,vmpodscrapes,vmrules"
RELEASE = ["tidemark", CHART, *REQUIRED]

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with control_plane(tmp_path_factory.mktemp("kubernetes")) as client:
        for kind in ("PodMonitor", "PrometheusRule"):
            client.define_resource("monitoring.coreos.com", "v1", kind)
        for kind in ("VMPodScrape", "VMRule"):
            client.define_resource("operator.victoriametrics.com", "v1beta1", kind)
        yield client


@pytest.fixture
def namespace(cluster):
    return cluster.create_restricted_namespace(f"test-{secrets.token_hex(4)}")


def wait_for_pods(namespace, count, replacing=None):
    """Waits until exactly `count` pods exist and they differ from `replacing`. Returns their UIDs."""

    def expected_pods():
        pods = namespace.uids("pods")
        return len(pods) == count and pods != replacing and pods

    return wait_until(
        expected_pods, lambda: f"{count} pods; events:\n{namespace.kubectl('get', 'events').stdout}", every=0.5
    )


@pytest.mark.parametrize("mode", MODES)
def test_upgrade_replaces_the_pods_and_a_reinstall_reuses_the_volume_claims(namespace, mode):
    release = [*RELEASE, "--set", f"mode={mode}"]
    replicas = 3 if mode == "sharded" else 1

    namespace.helm("install", *release)
    pods = wait_for_pods(namespace, replicas)
    claims = namespace.uids("pvc")
    assert len(claims) == replicas
    assert set(namespace.uids(MONITORING_KINDS)) == {"VMRule/tidemark", "VMPodScrape/tidemark"}

    namespace.helm(
        "upgrade",
        *release,
        "--set",
        "config.poll.interval=2m,monitoring.operator=prometheus,networkPolicy.enabled=true",
    )
    wait_for_pods(namespace, replicas, replacing=pods)
    assert set(namespace.uids(MONITORING_KINDS)) == {"PrometheusRule/tidemark", "PodMonitor/tidemark"}
    assert namespace.uids("networkpolicies")

    namespace.helm("uninstall", "tidemark")
    wait_until(
        lambda: not namespace.uids(f"all,configmaps,networkpolicies,{MONITORING_KINDS}"),
        "all objects are deleted",
        every=0.5,
    )
    namespace.helm("install", *release, *TLS_EXAMPLE)
    wait_for_pods(namespace, replicas)
    assert namespace.uids("pvc") == claims


def test_helm_upgrade_switches_between_single_and_sharded_mode(namespace):
    for mode, replicas in [("single", 1), ("sharded", 3), ("single", 1)]:
        namespace.helm("upgrade", "--install", *RELEASE, "--set", f"mode={mode}")
        wait_for_pods(namespace, replicas)


def test_upgrade_changes_the_service_and_the_labels(namespace):
    namespace.helm("install", *RELEASE)
    for service in [
        {"type": "LoadBalancer", "port": 80, "loadBalancerSourceRanges": ["10.0.0.0/8"]},
        {"type": "NodePort", "nodePort": 30020},
        {"type": "ClusterIP"},
    ]:
        namespace.helm(
            "upgrade",
            *RELEASE,
            "--values",
            "-",
            stdin={"service": service, "commonLabels": {"exposure": service["type"]}},
        )
        spec = json.loads(namespace.kubectl("get", "service/tidemark-web", "--output=json").stdout)["spec"]
        assert service.items() <= (spec | spec["ports"][0]).items()


def test_each_ingress_host_reaches_the_pod_of_one_shard(namespace):
    namespace.helm(
        "install",
        *RELEASE,
        "--values",
        "-",
        stdin={
            "mode": "sharded",
            "ingress": {
                "enabled": True,
                "className": "nginx",
                "hosts": [{"host": "first.test"}, {"host": "last.test", "shard": 2}],
                "tls": [{"secretName": "tls", "hosts": ["first.test"]}],
            },
        },
    )
    wait_for_pods(namespace, 3)
    reached = {}
    for rule in json.loads(namespace.kubectl("get", "ingress/tidemark", "--output=json").stdout)["spec"]["rules"]:
        service = rule["http"]["paths"][0]["backend"]["service"]["name"]
        labels = json.loads(namespace.kubectl("get", "service", service, "--output=json").stdout)["spec"]["selector"]
        selector = ",".join(f"{key}={value}" for key, value in labels.items())
        reached[rule["host"]] = namespace.kubectl("get", "pods", "--selector", selector, "--output=name").stdout.split()
    assert reached == {"first.test": ["pod/tidemark-0"], "last.test": ["pod/tidemark-2"]}


def test_install_with_optional_values_and_the_longest_release_name(namespace):
    namespace.helm(
        "install",
        "x" * 53,
        CHART,
        *REQUIRED,
        "--values",
        "-",
        stdin={
            "persistence": {"enabled": False},
            "image": {"tag": "20270101"},
            "imagePullSecrets": [{"name": "registry"}],
            "podLabels": {"team": "a"},
            "podAnnotations": {"note": "b"},
            "nodeSelector": {"pool": "c"},
            "tolerations": [{"operator": "Exists"}],
            "extraVolumes": [{"name": "extra", "emptyDir": {}}],
            "extraVolumeMounts": [{"name": "extra", "mountPath": "/extra"}],
            "commonLabels": {"cost-center": "42"},
            "serviceAccount": {"name": "monitor", "automountServiceAccountToken": True},
            "extraEnv": [{"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}],
            "extraContainers": [
                {
                    "name": "proxy",
                    "image": "proxy",
                    "ports": [{"name": "login", "containerPort": 4180}],
                    "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
                }
            ],
            "service": {"targetPort": "login"},
            "cleanup": {"enabled": True, "groups": ["a-*"], "auditLogClaim": "audit", "timeZone": "Europe/Berlin"},
            "ingress": {"enabled": True, "hosts": [{"host": "ops.test"}]},
            "networkPolicy": {"enabled": True, "egress": [{"ports": [{"port": 8443}]}]},
        },
    )
    wait_for_pods(namespace, 1)
    assert namespace.kubectl("get", "pods", "--output=jsonpath={..image}").stdout.endswith(":20270101 proxy")
    assert not namespace.uids("pvc")


@pytest.mark.parametrize("name", MANIFESTS)
def test_plain_manifest_is_accepted(namespace, name):
    namespace.kubectl("apply", "--warnings-as-errors", "-f", ROOT / f"deploy/kubernetes/{name}.yaml")
    wait_for_pods(namespace, 3 if name == "sharded" else 1)


def test_restricted_profile_admits_the_pod_of_the_cleanup(namespace):
    namespace.helm("install", *RELEASE, "--set", "cleanup.enabled=true,cleanup.groups={a-*},cleanup.suspend=true")
    cron_job = json.loads(namespace.kubectl("get", "cronjob/tidemark-cleanup", "--output=json").stdout)
    spec = cron_job["spec"]["jobTemplate"]["spec"]["template"]["spec"]
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "cleanup"}, "spec": spec}
    namespace.kubectl("create", "--dry-run=server", "--warnings-as-errors", "-f-", stdin=pod)


def test_restricted_profile_admits_the_commands_pod(namespace):
    namespace.kubectl(
        "create", "--dry-run=server", "--warnings-as-errors", "-f", ROOT / "deploy/kubernetes/sidecar-commands.yaml"
    )


def test_restricted_profile_admits_the_test_pod_and_the_sidecar(namespace):
    objects = render(*namespace.options)
    namespace.kubectl("create", "-f-", stdin=objects["ServiceAccount/tidemark"])
    pod = objects["Pod/tidemark-test"]
    sidecar, volumes, extra_objects = sidecar_overlay()
    for item in extra_objects.values():
        namespace.kubectl("create", "--warnings-as-errors", "-f-", stdin=item)
    pod["spec"]["initContainers"] = [sidecar]
    pod["spec"]["volumes"] += volumes
    namespace.kubectl("create", "--dry-run=server", "--warnings-as-errors", "-f-", stdin=pod)

    del sidecar["securityContext"]
    assert "forbidden: violates PodSecurity" in namespace.kubectl("create", "-f-", stdin=pod, check=False).stderr


@pytest.mark.parametrize(
    "setting, name",
    [
        ("pulsar.url=", "pulsar.url"),
        ("pulsar.url=pulsar://broker:6650", "pulsar.url"),
        ("pulsar.url=http://broker:8080/admin", "pulsar.url"),
        ("pulsar.url=http://broker:8080,pulsar.caSecret.name=ca", "pulsar.caSecret"),
        ("pulsar.tokenSecret.nmae=admin", "nmae"),
        ("image.repository=", "image.repository"),
        ("image.repository=tidemark:1.0", "image.repository"),
        ("persistance.enabled=false", "persistance"),
        ("persistence.size=1GB", "persistence.size"),
        ("mode=shards", "mode"),
        ("mode=sharded,shards=0", "shards"),
        ("resources.limits.memroy=1Gi", "memroy"),
        ("securityContext.readOnlyRootFileSystem=true", "readOnlyRootFileSystem"),
        ("config.listen=0.0.0.0:80", "listen"),
        ("config.detect.abandoned_aftr=3d", "abandoned_aftr"),
        ("config.detect.abandoned_after=3", "config.detect.abandoned_after"),
        ("config.detect.disk_window=1d", "config.detect.disk_window"),
        ("config.poll.interval=1d1ms", "config.poll.interval"),
        ("config.memory.max_bytes=64Mi", "config.memory.max_bytes"),
        ("config.memory.max_bytes=40MiB", "config.memory.max_bytes"),
        ("config.owners[0].owner=team,config.owners[0].topic=(", "config.owners.0.topic"),
        ("config.silences[0].topic=audit", "reason"),
        ("config.restore.auth.basic.user=admin", "config.restore.auth"),
        ("config.restore.tls.key_file=/key", "config.restore.tls"),
    ],
)
def test_install_fails_and_names_the_invalid_value(cluster, setting, name):
    result = cluster.helm("install", "--generate-name", CHART, *REQUIRED, "--set", setting, check=False)
    assert result.returncode != 0
    assert name in result.stderr.partition("INSTALLATION FAILED")[2].replace("/", "."), result.stderr


@pytest.mark.parametrize(
    "setting, value",
    [
        ("podSecurityContext.runAsUser=nobody", "runAsUser"),
        ("tolerations[0].operator=Exists,tolerations[0].effect=Noschedule", "Noschedule"),
        ("podLabels.team=two words", "two words"),
        ("extraVolumeMounts[0].name=undefined,extraVolumeMounts[0].mountPath=/extra", "undefined"),
    ],
)
def test_install_fails_for_a_pod_field_that_only_the_api_server_checks(namespace, setting, value):
    result = namespace.helm("install", *RELEASE, "--set", setting, check=False)
    assert value in result.stderr.partition("INSTALLATION FAILED")[2], result.stderr
