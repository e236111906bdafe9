"""Renders the Helm chart without a cluster."""

import json
import os
import pathlib
import re
import runpy
import shutil
import subprocess

import pytest
import yaml

from support.conda import debian_only
from support.fake_broker import Broker, refusing_url
from support.helm import (
    CHART,
    HELM_DIR,
    MANIFESTS,
    MODES,
    REQUIRED,
    TLS_EXAMPLE,
    by_name,
    manifest,
    mount_volumes,
    render,
    run_tool,
    sidecar_overlay,
    tool,
    victoria_metrics_port,
)
from support.program import ROOT, Daemon, run
from support.security import Authority, Issuer, bcrypt, fetch
from support.waiting import wait_until

GENERATOR = runpy.run_path(str(HELM_DIR / "generate.py"))
OPERATORS = [
    ("monitoring.coreos.com/v1", "PodMonitor", "PrometheusRule"),
    ("operator.victoriametrics.com/v1beta1", "VMPodScrape", "VMRule"),
]
INGRESS = {"enabled": True, "hosts": [{"host": "ui.ops.test"}]}
LOGIN_PROXY = {"name": "proxy", "image": "proxy", "ports": [{"name": "login", "containerPort": 4180}]}
SCRAPE_LOGIN = {"basicAuth": {key: {"name": "web", "key": key} for key in ("username", "password")}}

pytestmark = pytest.mark.slow


def rendered_rules(**values):
    """Returns the alerting and recording rules for the given values under `rules`."""
    groups = render(monitoring={"operator": "prometheus"}, rules=values)["PrometheusRule/tidemark"]["spec"]["groups"]
    return [rule for group in groups for rule in group["rules"]]


def notes(**values):
    """Returns the text that `helm install` prints."""
    return run_tool(
        "helm", "install", "tidemark", CHART, *REQUIRED, "--dry-run=client", "--values", "-", stdin=values
    ).stdout.partition("\nNOTES:")[2]


def run_test_pod(objects, folder, **secrets):
    pod = objects["Pod/tidemark-test"]["spec"]
    return run(*mount_volumes(pod["containers"][0], pod["volumes"], objects, secrets, folder))


def find_server(objects):
    """Returns the spec of the StatefulSet and its Tidemark container."""
    [spec] = [item["spec"] for item in objects.values() if item["kind"] == "StatefulSet"]
    [container] = [container for container in spec["template"]["spec"]["containers"] if container["name"] == "tidemark"]
    return spec, container


@pytest.mark.parametrize("files", ["schema_files", "manifest_files"])
def test_generated_files_are_current(files):
    tool("helm")
    for path, text in GENERATOR[files]():
        assert path.read_text() == text, f"{path} is out of date; run deploy/helm/generate.py"


def commands_pod():
    return manifest("sidecar-commands")["Pod/tidemark-commands"]["spec"]


def test_commands_pod_has_the_files_of_the_sidecar():
    sidecar, volumes, _ = sidecar_overlay()
    del volumes[0]["projected"]["sources"][0]["configMap"]["optional"]
    pod = commands_pod()
    assert pod["volumes"] == volumes
    for key in ("volumeMounts", "workingDir", "securityContext"):
        assert pod["containers"][0][key] == sidecar[key]


def test_image_tags_match_the_program_version():
    version = yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"]
    assert version in run("--version").out.split()
    for container in (sidecar_overlay()[0], find_server(manifest("standalone"))[1], commands_pod()["containers"][0]):
        assert container["image"].endswith(f":{version}")


def working_volume(container):
    """Returns the name of the writable volume that is mounted at the container's working directory."""
    [mount] = [mount for mount in container["volumeMounts"] if mount["mountPath"] == container["workingDir"]]
    assert not mount.get("readOnly")
    return mount["name"]


@pytest.mark.parametrize("persistence", [True, False])
@pytest.mark.parametrize("mode", MODES)
def test_working_directory_of_the_pod_is_on_a_writable_volume(mode, persistence):
    spec = render(mode=mode, persistence={"enabled": persistence})["StatefulSet/tidemark"]["spec"]
    pod = spec["template"]["spec"]
    claims = [claim["metadata"]["name"] for claim in spec.get("volumeClaimTemplates", [])]
    empty_dirs = [volume["name"] for volume in pod["volumes"] if "emptyDir" in volume]
    assert working_volume(pod["containers"][0]) in (claims if persistence else empty_dirs)
    assert pod["securityContext"]["fsGroup"] == pod["securityContext"]["runAsGroup"]


@pytest.mark.parametrize("name", MANIFESTS)
def test_plain_manifest_monitors_a_broker_and_saves_the_state_on_its_volume(name, broker, tmp_path):
    objects = manifest(name)
    spec, container = find_server(objects)
    assert working_volume(container) in [claim["metadata"]["name"] for claim in spec["volumeClaimTemplates"]]
    arguments = mount_volumes(container, spec["template"]["spec"]["volumes"], objects, {}, tmp_path)
    config = pathlib.Path(arguments[-1]).read_text()
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    assert (
        yaml.safe_load(config)["web"]["probe_listen"]
        == f"0.0.0.0:{ports[container['livenessProbe']['httpGet']['port']]}"
    )

    overrides = {
        "clusters.0.url": broker.url,
        "clusters.0.shard": 0,
        "listen": "127.0.0.1:0",
        "web.probe_listen": "127.0.0.1:0",
    }
    with Daemon(None, config, overrides=overrides) as daemon:
        daemon.wait_total(0, "tidemark_up")
        daemon.wait_total(0, "tidemark_state_last_write_timestamp_seconds")
    assert list((tmp_path / container["workingDir"].lstrip("/")).iterdir())


@pytest.mark.parametrize("port", [8429, 8428], ids=["Pulsar charts 4.0 to 4.5", "later charts"])
def test_chart_and_sidecar_reach_the_victoria_metrics_of_the_pulsar_chart(port):
    chart = render(pulsar={"helmRelease": "pulsar"}, config={"restore": {"timeout": "1m"}})
    for objects, name in ((chart, "tidemark"), (sidecar_overlay()[2], "tidemark-sidecar")):
        restore = yaml.safe_load(objects[f"ConfigMap/{name}"]["data"]["tidemark.yml"])["restore"]
        assert victoria_metrics_port(restore["prometheus_url"], objects, port) == port
    assert "timeout: 1m" in chart["ConfigMap/tidemark"]["data"]["tidemark.yml"]


def test_prometheus_history_values_reach_the_configuration():
    objects = render(
        pulsar={"prometheusSelector": 'env="prod"'}, config={"restore": {"prometheus_url": "http://prometheus:9090"}}
    )
    config = yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"])
    assert (config["clusters"][0]["prometheus_selector"], config["restore"]["prometheus_url"]) == (
        'env="prod"',
        "http://prometheus:9090",
    )


def test_lint_passes():
    run_tool("helm", "lint", "--strict", CHART, *REQUIRED)


def test_packaged_chart_renders_the_same_objects(tmp_path):
    run_tool("helm", "package", CHART, "--destination", tmp_path)
    monitoring = {"operator": "prometheus"}
    assert render(chart=next(tmp_path.glob("*.tgz")), monitoring=monitoring) == render(monitoring=monitoring)


@pytest.mark.parametrize("api, scrape, rule", OPERATORS)
def test_rules_equal_the_rule_file_with_the_runbook_url_replaced(api, scrape, rule):
    spec = render(
        "--api-versions",
        f"{api}/{scrape}",
        rules={"runbookBaseUrl": "https://wiki.test/books/"},
        web={"externalUrl": "https://ops.test/tidemark/"},
    )[f"{rule}/tidemark"]["spec"]
    source = (
        (ROOT / "deploy/prometheus/tidemark.rules.yml")
        .read_text()
        .replace("https://tidemark.example.com", "https://ops.test/tidemark")
    )
    assert spec == yaml.safe_load(source.replace("https://runbooks.example.com/tidemark", "https://wiki.test/books"))
    urls = [
        item["annotations"]["runbook_url"] for group in spec["groups"] for item in group["rules"] if "alert" in item
    ]
    assert {url.rpartition("/")[0] for url in urls} == {"https://wiki.test/books"}


def test_dashboards_equal_the_dashboard_files():
    rendered = {name: json.loads(text) for name, text in render()["ConfigMap/tidemark-dashboards"]["data"].items()}
    assert rendered == {path.name: json.loads(path.read_text()) for path in (ROOT / "deploy/grafana").glob("*.json")}


def test_dashboards_link_to_the_external_url():
    for text in render(web={"externalUrl": "https://ops.test/tidemark/"})["ConfigMap/tidemark-dashboards"][
        "data"
    ].values():
        ui = next(variable for variable in json.loads(text)["templating"]["list"] if variable["name"] == "ui")
        assert ui["query"] == ui["current"]["value"] == "https://ops.test/tidemark"


@pytest.mark.parametrize(
    "values, url",
    [
        ({"ingress": INGRESS}, "http://ui.ops.test"),
        ({"ingress": {**INGRESS, "tls": [{"hosts": ["ui.ops.test"]}]}}, "https://ui.ops.test"),
        ({"ingress": {**INGRESS, "tls": [{"hosts": ["*.ops.test"]}]}}, "https://ui.ops.test"),
        ({"ingress": {**INGRESS, "tls": [{"secretName": "tls"}]}}, "https://ui.ops.test"),
        ({"ingress": {**INGRESS, "tls": [{"hosts": ["other.test"]}]}}, "http://ui.ops.test"),
        (
            {"ingress": {**INGRESS, "hosts": [{"host": "ops.test", "paths": [{"path": "/tidemark/"}]}]}},
            "http://ops.test/tidemark",
        ),
        ({"ingress": INGRESS, "web": {"externalUrl": "https://portal.test"}}, "https://portal.test"),
        ({"ingress": {**INGRESS, "hosts": [{"host": "ops.test", "paths": [{"path": "/tidemark/(.*)"}]}]}}, None),
        ({"ingress": {**INGRESS, "hosts": [{"host": "*.ops.test"}]}}, None),
        ({"ingress": {**INGRESS, "enabled": False}}, None),
        ({"ingress": INGRESS, "mode": "sharded"}, None),
    ],
)
def test_links_use_the_ingress_only_if_it_shows_every_finding_at_a_known_url(values, url):
    objects = render(monitoring={"operator": "prometheus"}, **values)
    assert set(re.findall(r'"ui_url": "(.*?)/#/', json.dumps(objects["PrometheusRule/tidemark"]))) == (
        {url} if url else set()
    )
    assert (
        f'"{url or "http://localhost:10920"}"'
        in objects["ConfigMap/tidemark-dashboards"]["data"]["tidemark-overview.json"]
    )


@pytest.mark.parametrize(
    "values, exposed",
    [
        ({}, []),
        ({"ingress": INGRESS}, ["Ingress"]),
        ({"ingress": INGRESS, "web": {"configSecret": {"name": "web"}, "tlsSecret": {"name": "tls"}}}, ["Ingress"]),
        ({"ingress": INGRESS, "extraContainers": [LOGIN_PROXY]}, ["Ingress"]),
        ({"ingress": {**INGRESS, "annotations": {"alb.ingress.kubernetes.io/auth-type": "none"}}}, ["Ingress"]),
        (
            {
                "ingress": {**INGRESS, "annotations": {"nginx.ingress.kubernetes.io/auth-type": "basic"}},
                "service": {"type": "NodePort"},
            },
            ["Service"],
        ),
        ({"ingress": INGRESS, "web": {"configSecret": {"name": "web"}}, "monitoring": SCRAPE_LOGIN}, []),
        (
            {
                "ingress": INGRESS,
                "extraContainers": [LOGIN_PROXY],
                "service": {"type": "LoadBalancer", "targetPort": "login"},
            },
            [],
        ),
    ],
)
def test_publishing_the_ui_without_authentication_causes_a_warning(values, exposed):
    assert re.findall(r"WARNING: The (\w+) .*no authentication", notes(**values)) == exposed


def test_ingress_reaches_the_login_proxy_through_the_service_and_the_network_policy():
    objects = render(
        ingress=INGRESS,
        extraContainers=[LOGIN_PROXY],
        service={"port": 80, "targetPort": "login"},
        networkPolicy={"enabled": True},
    )
    backend = objects["Ingress/tidemark"]["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]
    assert objects[f"Service/{backend['name']}"]["spec"]["ports"] == [
        {"name": backend["port"]["name"], "port": 80, "targetPort": "login"}
    ]
    assert [port["port"] for port in objects["NetworkPolicy/tidemark"]["spec"]["ingress"][0]["ports"]] == [
        10920,
        "login",
    ]


@pytest.mark.parametrize("annotation", ["runbook_url", "ui_url"])
def test_alerts_have_no_link_without_a_base_url(annotation):
    assert annotation not in str(render(monitoring={"operator": "prometheus"})["PrometheusRule/tidemark"])


def test_alerts_name_their_runbook_file_without_a_base_url():
    paths = {rule["annotations"]["runbook"].partition("#")[0] for rule in rendered_rules() if "alert" in rule}
    assert paths and all((ROOT / path).is_file() for path in paths)


def test_disabling_an_alert_in_the_chart_removes_only_that_rule():
    default = rendered_rules()
    disabled, kept, *_ = sorted({rule["alert"] for rule in default if "alert" in rule})
    assert rendered_rules(disabled={disabled: True, kept: False}) == [
        rule for rule in default if rule.get("alert") != disabled
    ]


def test_routing_labels_are_added_to_alerts_but_not_to_recording_rules():
    labels = {"team": "streaming", "namespace": "pulsar"}
    expected = [{**rule, "labels": rule["labels"] | labels} if "alert" in rule else rule for rule in rendered_rules()]
    assert rendered_rules(additionalRuleLabels=labels) == expected


@pytest.mark.parametrize(
    "size, expected",
    [
        (0, 0),
        ("1GiB", 2**30),
        ("500MB", 500 * 10**6),
        ("500M", 500 * 2**20),
        ("57.8 GB", 57_800_000_000),
        ("20kB", 20_000),
        ("999 B", 999),
        (5_000_000_000, 5_000_000_000),
    ],
)
def test_minimum_size_of_abandoned_alerts_is_recorded_in_bytes(size, expected):
    rules = rendered_rules(abandonedMinBytes=size)
    assert [rule["expr"] for rule in rules if rule.get("record") == "tidemark:abandoned_alert_min_bytes"] == [
        f"vector({expected})"
    ]


def test_the_published_chart_names_the_published_image(tmp_path):
    """Runs publish.sh in a copy of the project. Docker, GitHub and the registry are replaced by scripts."""
    shutil.copytree(ROOT / "deploy", tmp_path / "deploy")
    shutil.copy(ROOT / "CMakeLists.txt", tmp_path)
    version = subprocess.check_output([ROOT / "deploy/release/version.sh"], text=True).strip()
    (tmp_path / "CHANGELOG.md").write_text(f"## {version} - 2027-01-01\n")
    run_tool("helm", "package", CHART, "--destination", tmp_path / "dist")
    subprocess.run(
        "touch third-party-licenses.txt && sha256sum t* >sha256sums.txt", shell=True, cwd=tmp_path / "dist", check=True
    )
    for name, script in {
        "docker": "true",
        "gh": '[ "$2" = create ] && cd dist && sha256sum --check sha256sums.txt',
        "helm": f'case $1 in package) {tool("helm")} "$@";; push) cp "$2" pushed.tgz;; esac',
    }.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    environment = {
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "GITHUB_REPOSITORY": "Acme/tidemark",
        "GITHUB_ACTOR": "test",
        "GH_TOKEN": "test",
    }
    subprocess.run([tmp_path / "deploy/publish.sh", f"v{version}"], env=os.environ | environment, check=True)
    assert (
        f"/acme/tidemark:{version}"
        in run_tool("helm", "template", tmp_path / "pushed.tgz", "--set", "pulsar.url=http://broker:8080").stdout
    )


def test_promtool_accepts_the_adjusted_rules(tmp_path):
    values = {"additionalRuleLabels": {"team": "streaming"}, "disabled": {"TidemarkDown": True}}
    path = tmp_path / "rules.yml"
    path.write_text(
        yaml.safe_dump(render(monitoring={"operator": "prometheus"}, rules=values)["PrometheusRule/tidemark"]["spec"])
    )
    subprocess.run([debian_only("promtool"), "check", "rules", path], check=True)


@pytest.mark.parametrize("api, scrape, rule", OPERATORS)
def test_scrape_object_selects_the_server(api, scrape, rule):
    objects = render("--api-versions", f"{api}/{scrape}", rules={"enabled": False})
    assert f"{rule}/tidemark" not in objects
    server = objects["StatefulSet/tidemark"]["spec"]["template"]
    spec = objects[f"{scrape}/tidemark"]["spec"]
    assert spec["selector"]["matchLabels"].items() <= server["metadata"]["labels"].items()
    assert spec["podMetricsEndpoints"][0]["port"] == server["spec"]["containers"][0]["ports"][0]["name"]


@pytest.mark.parametrize(
    "operator, scrape, target_key, metric_key",
    [
        ("prometheus", "PodMonitor", "relabelings", "metricRelabelings"),
        ("victoriametrics", "VMPodScrape", "relabelConfigs", "metricRelabelConfigs"),
    ],
)
def test_relabelings_and_the_scrape_timeout_reach_the_scrape_object(operator, scrape, target_key, metric_key):
    def endpoint(**values):
        return render(monitoring={"operator": operator, **values})[f"{scrape}/tidemark"]["spec"]["podMetricsEndpoints"][
            0
        ]

    target_rule = {"targetLabel": "env", "replacement": "prod"}
    metric_rule = {"action": "drop", "sourceLabels": ["__name__"], "regex": "process_.*"}
    default = endpoint()
    assert not {"scrapeTimeout", metric_key} & default.keys()
    expected = default | {
        "scrapeTimeout": "30s",
        target_key: [*default[target_key], target_rule],
        metric_key: [metric_rule],
    }
    assert endpoint(scrapeTimeout="30s", relabelings=[target_rule], metricRelabelings=[metric_rule]) == expected


def test_command_in_the_guide_renders_only_the_rules_and_dashboards_for_a_sidecar():
    guide = (ROOT / "docs/sidecar.md").read_text().replace("\\\n", "")
    arguments = re.search(r"helm template tidemark deploy/helm/tidemark (.*)\| kubectl apply", guide)[1].split()
    text = run_tool("helm", "template", "tidemark", CHART, *arguments).stdout
    assert set(by_name(yaml.safe_load_all(text))) == {"VMRule/tidemark", "ConfigMap/tidemark-dashboards"}


@pytest.mark.parametrize(
    "setting, message",
    [
        ("pulsar.url=pulsar+ssl://broker:6651", "pulsar.url must be the web service URL"),
        ("pulsar.url=http://broker:65536", "pulsar.url"),
        ("pulsar.bookies.urls[0]=http://bookie:0", "pulsar.bookies.urls"),
        ("image.tag=sha256:abc", "image.tag"),
        ("shards=3", "Set mode=sharded"),
        ("monitoring.interval=0s", "monitoring.interval"),
        ("monitoring.interval=5m", "monitoring.interval"),
        ("monitoring.scrapeTimeout=31s", "monitoring.scrapeTimeout must not exceed"),
        ("monitoring.metricRelabelings[0].source_labels[0]=topic", "source_labels"),
        ("resources.limits.memory=512m", "resources.limits.memory"),
        ("persistence.size=500m", "persistence.size"),
        ("pulsar.oauth2.audience=a", "pulsar.oauth2.keySecret"),
        ("pulsar.oauth2.keySecret.name=a,pulsar.tokenSecret.name=b", "only one of"),
        ("web.tlsSecret.name=a", "web.configSecret"),
        ("web.tlsSecret.name=a,web.configSecret.name=b,monitoring.operator=prometheus", "monitoring.tlsConfig"),
        ("fullnameOverride=a.b", "fullnameOverride"),
        ("pulsar.url=pulsar-broker:8080", "pulsar.url must be a URL of the form http:"),
        ("pulsar.tenant=shop/orders", "pulsar.tenant"),
        ("pulsar.clusterName=two\nlines", "pulsar.clusterName"),
        ("pulsar.prometheusSelector=env=prod", "pulsar.prometheusSelector"),
        ("persistence.size=10", "persistence.size"),
        ("monitoring.basicAuth.username.name=a,monitoring.basicAuth.username.key=b", "password"),
        ("rules.runbookBaseUrl=wiki/runbooks", "rules.runbookBaseUrl"),
        ("web.externalUrl=ops.test/tidemark", "web.externalUrl"),
        ("config.restore.prometheus_url=http://prometheus:99999", "config.restore.prometheus_url"),
        ("pulsar.helmRelease=pulsar,config.restore.prometheus_url=http://prometheus:9090", "pulsar.helmRelease"),
        ("config.memory.max_bytes=42MB", "config.memory.max_bytes"),
        ("config.owners[0].topic=a,config.owners[0].owner=", "config.owners.0.owner"),
        ("config.silences[0].topic=a,config.silences[0].reason=two\nlines", "config.silences.0.reason"),
        ("config.silences[0].reason=a", "config.silences.0 selects nothing"),
        ("config.silences[0].reason=a,config.silences[0].topic=", "config.silences.0 selects nothing"),
        ("config.owners[0].owner=a", "config.owners.0 selects nothing"),
        ("config.detect.overrides[0].abandoned_after=35d", "config.detect.overrides.0 selects nothing"),
        ("extraEnv[0].name=PORT,extraEnv[0].value=1", "extraEnv.0.value"),
        ("pulsar.url=http://broker:8080,pulsar.clientCertSecret.name=a", "pulsar.clientCertSecret"),
        ("ingress.enabled=true", "ingress.hosts"),
        ("ingress.hosts[0].host=https://ops.test", "ingress.hosts.0.host"),
        ("mode=sharded,ingress.hosts[0].host=ops.test,ingress.hosts[0].shard=3", "number of pods, which is 3"),
        ("service.targetPort=login", "service.targetPort"),
        ("service.nodePort=30920", "service.type"),
        ("mode=sharded,service.type=NodePort,service.nodePort=30920", "Remove service.nodePort"),
        ("replicas=2", "count every subscription twice"),
        ("replicaCount=2", "count every subscription twice"),
        (
            "monitoring.operator=prometheus,rules.disabled.TidemarkDwon=true",
            "rules.disabled.TidemarkDwon is not an alert",
        ),
        (
            "monitoring.operator=prometheus,rules.additionalRuleLabels.severity=low",
            "rules.additionalRuleLabels.severity",
        ),
        ("monitoring.operator=prometheus,rules.additionalRuleLabels.topic=a", "rules.additionalRuleLabels.topic"),
        ("rules.additionalRuleLabels.on-call=a", "on-call"),
        ("rules.abandonedMinBytes=-1", "rules.abandonedMinBytes"),
        # These two would allow every peer.
        ("networkPolicy.ingressFrom[0].podSelector.matchLabel.app=prometheus", "matchLabel"),
        ("networkPolicy.enabled=true,networkPolicy.ingressFrom=null", "missing property 'ingressFrom'"),
        ("pulsar.tokenSecret=null", "missing property 'tokenSecret'"),
    ],
)
def test_chart_rejects_invalid_values_with_a_specific_message(setting, message):
    result = run_tool("helm", "template", CHART, *REQUIRED, "--set", setting, check=False)
    assert message in result.stderr.partition("Error:")[2].replace("/", ".")


@pytest.mark.parametrize(
    "name, value",
    [
        ("pulsar.url", "https://admin:hunter2@broker:8443"),
        ("pulsar.bookies.urls[0]", "http://admin:hunter2@bookie:8000"),
        ("config.restore.prometheus_url", "https://admin:hunter2@prometheus"),
        ("config.restore.prometheus_url", "https://prometheus/?token=hunter2"),
        ("pulsar.proxyUrl", "http://admin:hunter2@proxy:3128"),
        ("config.restore.proxy_url", "socks5://admin:hunter2@proxy"),
        ("config.restore.auth.token_file", "hunter2"),
    ],
)
def test_misplaced_secret_is_rejected_and_not_printed(name, value):
    result = run_tool("helm", "template", CHART, *REQUIRED, "--set", f"{name}={value}", check=False)
    assert name.removesuffix("[0]") in result.stderr and "hunter2" not in result.stdout + result.stderr


@pytest.mark.parametrize(
    "setting, count", [("mode=sharded", 3), ("mode=sharded,shards=5", 5), ("mode=single,shards=null", 1)]
)
def test_every_shard_has_one_pod(setting, count):
    objects = render("--set", setting)
    [cluster] = yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"])["clusters"]
    assert objects["StatefulSet/tidemark"]["spec"]["replicas"] == cluster.get("shards", 1) == count


@pytest.mark.parametrize("tag", ["1.0", "1.10", "010", "1e3", "0", "20270101"])
def test_numeric_image_tag_is_preserved_or_rejected(tag, tmp_path):
    quoted, unquoted = tmp_path / "quoted.yaml", tmp_path / "unquoted.yaml"
    quoted.write_text(f'image: {{tag: "{tag}"}}')
    unquoted.write_text(f"image: {{tag: {tag}}}")
    for arguments in (["--values", quoted], ["--set", f"image.tag={tag}"]):
        assert render(*arguments)["Pod/tidemark-test"]["spec"]["containers"][0]["image"].endswith(f":{tag}")
    assert (
        "image.tag was read as a number"
        in run_tool("helm", "template", CHART, *REQUIRED, "--values", unquoted, check=False).stderr
    )


def test_optional_chart_values_can_be_unset_with_null():
    objects = render(
        resources=None,
        podSecurityContext={"runAsUser": None},
        tolerations=None,
        config={"memory": None},
        podLabels=None,
        commonLabels=None,
        rules={"additionalRuleLabels": None, "disabled": None},
        monitoring={"operator": "prometheus"},
    )
    assert "runAsUser" not in objects["StatefulSet/tidemark"]["spec"]["template"]["spec"]["securityContext"]


def test_chart_accepts_an_ipv6_url_an_image_digest_and_a_selector_with_quotes():
    render(
        pulsar={"prometheusSelector": r'{env=~"a|b\"", zone!=""}'},
        config={
            "restore": {
                "prometheus_url": "http://vmselect:8481/select/0:1/prometheus",
                "auth": {"token_file": "/secrets/token"},
            }
        },
    )
    tag = "1.0@sha256:" + "a" * 64
    objects = render("--set", f"pulsar.url=http://[::1]:65535/,monitoring.interval=2m,image.tag={tag}")
    assert objects["Pod/tidemark-test"]["spec"]["containers"][0]["image"].endswith(f":{tag}")


def test_pod_labels_neither_duplicate_nor_replace_the_release_labels():
    text = run_tool(
        "helm",
        "template",
        CHART,
        *REQUIRED,
        "--show-only",
        "templates/tests/check.yaml",
        "--values",
        "-",
        stdin={"podLabels": {"app.kubernetes.io/name": "other", "app.kubernetes.io/version": "custom"}},
    ).stdout
    assert text.count("app.kubernetes.io/name:") == text.count("app.kubernetes.io/version:") == 1
    assert yaml.safe_load(text)["metadata"]["labels"]["app.kubernetes.io/name"] == "tidemark"


def test_common_labels_are_on_every_object_and_change_no_immutable_field():
    values = {
        "mode": "sharded",
        "monitoring": {"operator": "prometheus"},
        "networkPolicy": {"enabled": True},
        "ingress": INGRESS,
    }
    objects = render(commonLabels={"team": "streaming", "app.kubernetes.io/name": "other"}, **values)
    spec, default = objects["StatefulSet/tidemark"]["spec"], render(**values)["StatefulSet/tidemark"]["spec"]
    for item in (*objects.values(), spec["template"]):
        assert item["metadata"]["labels"].items() >= {"team": "streaming", "app.kubernetes.io/name": "tidemark"}.items()
    assert (spec["selector"], spec["volumeClaimTemplates"]) == (default["selector"], default["volumeClaimTemplates"])


@pytest.mark.parametrize(
    "values, name, created",
    [
        ({}, "tidemark", True),
        ({"name": "monitor"}, "monitor", True),
        ({"create": False, "name": "existing"}, "existing", False),
        ({"create": False}, "default", False),
    ],
)
def test_both_pods_use_the_service_account(values, name, created):
    objects = render(serviceAccount={**values, "annotations": {"role": "reader"}})
    for pod in (objects["StatefulSet/tidemark"]["spec"]["template"], objects["Pod/tidemark-test"]):
        assert (pod["spec"]["serviceAccountName"], pod["spec"]["automountServiceAccountToken"]) == (name, False)
    accounts = {
        item["metadata"]["name"]: item["metadata"]["annotations"]
        for item in objects.values()
        if item["kind"] == "ServiceAccount"
    }
    assert accounts == ({name: {"role": "reader"}} if created else {})


def test_the_test_pod_gets_the_extra_environment_but_no_extra_container():
    environment, extra = [{"name": "SSL_CERT_DIR", "value": "/certs"}], {"name": "proxy", "image": "proxy"}
    objects = render(extraEnv=environment, extraContainers=[extra])
    server, proxy = objects["StatefulSet/tidemark"]["spec"]["template"]["spec"]["containers"]
    [check] = objects["Pod/tidemark-test"]["spec"][
        "containers"
    ]  # A second container would keep `helm test` from finishing.
    assert server["env"] == check["env"] == environment and proxy == extra


def test_the_private_key_of_the_ca_is_not_mounted(tmp_path):
    objects = render(*TLS_EXAMPLE)
    pod = objects["StatefulSet/tidemark"]["spec"]["template"]["spec"]
    secrets = {"pulsar-token-admin": {"TOKEN": ""}, "pulsar-ca-tls": {"ca.crt": "", "tls.key": ""}}
    mount_volumes(pod["containers"][0], pod["volumes"], objects, secrets, tmp_path)
    assert {path.name for path in tmp_path.rglob("*") if path.is_file()} == {"tidemark.yml", "token", "ca.crt"}


@pytest.mark.parametrize("mode", MODES)
def test_helm_test_command_passes_only_if_pulsar_is_readable(mode, tmp_path):
    def check(url, token):
        return run_test_pod(
            render("--set", f"pulsar.url={url},pulsar.tokenSecret.name=admin", mode=mode),
            tmp_path,
            admin={"TOKEN": token},
        )

    with Broker(token="correct-token") as broker:
        assert check(broker.url, "correct-token").code == 0
        denied = check(broker.url, "wrong-token")
        assert denied.code != 0 and "401" in denied.out + denied.err
    assert check(refusing_url(), "correct-token").code == 3


def test_client_certificate_is_sent_to_pulsar(tmp_path):
    ca = Authority(tmp_path)
    cert, key = ca.issue("client")
    secrets = {
        "ca": {"ca.crt": ca.path.read_text()},
        "client": {"tls.crt": cert.read_text(), "tls.key": key.read_text()},
    }
    with Broker(tls=ca.server(require_client=True)) as broker:
        setting = f"pulsar.url={broker.url},pulsar.caSecret.name=ca"
        assert run_test_pod(render("--set", setting), tmp_path, **secrets).code == 3
        assert (
            run_test_pod(render("--set", f"{setting},pulsar.clientCertSecret.name=client"), tmp_path, **secrets).code
            == 0
        )


@pytest.mark.parametrize("api, scrape, rule", OPERATORS)
def test_pod_with_tls_basic_auth_and_oauth2_can_be_probed_and_scraped(api, scrape, rule, tmp_path):
    ca = Authority(tmp_path)
    cert, key = ca.issue("tls")
    web = {
        "basic_auth_users": {"prometheus": bcrypt("secret")},
        "tls_server_config": {
            "cert_file": "tls.crt",
            "key_file": "tls.key",
            "client_ca_file": "client-ca.crt",
            "client_auth_type": "RequireAndVerifyClientCert",
        },
    }
    with Broker(token="access-token") as broker, Issuer("access-token") as issuer:
        secrets = {
            "tidemark-oauth2": {"key.json": issuer.key()},
            "tidemark-web": {"web.yml": json.dumps(web), "username": "prometheus", "password": "secret"},
            "tidemark-tls": {"tls.crt": cert.read_text(), "tls.key": key.read_text(), "ca.crt": ca.path.read_text()},
        }
        objects = render(
            "--values",
            HELM_DIR / "examples/https.yaml",
            "--api-versions",
            f"{api}/{scrape}",
            "--set",
            f"pulsar.url={broker.url}",
            web={"clientCaSecret": {"name": "tidemark-tls"}},
            pulsar={"oauth2": {"keySecret": {"name": "tidemark-oauth2"}, "audience": "urn:pulsar"}},
        )
        pod = objects["StatefulSet/tidemark"]["spec"]["template"]["spec"]
        [container] = pod["containers"]
        mount_volumes(container, pod["volumes"], objects, secrets, tmp_path)
        config = (tmp_path / "etc/tidemark/tidemark.yml").read_text()
        [endpoint] = objects[f"{scrape}/tidemark"]["spec"]["podMetricsEndpoints"]
        assert endpoint["scheme"] == "https" and endpoint["tlsConfig"]["ca"]["secret"] == {
            "name": "tidemark-tls",
            "key": "ca.crt",
        }
        login = ":".join(
            secrets[item["name"]][item["key"]] for item in map(endpoint["basicAuth"].get, ("username", "password"))
        )
        with Daemon(None, config, overrides={"listen": "127.0.0.1:0", "web.probe_listen": "127.0.0.1:0"}) as daemon:
            wait_until(
                lambda: re.search(
                    r"(?m)^tidemark_up\S* 1$", fetch(daemon.port, endpoint["path"], login, ca.client(cert, key))[2]
                ),
                "a poll",
            )
            assert (
                fetch(daemon.port, tls=ca.client(cert, key))[0] == 401 and issuer.grants[0]["audience"] == "urn:pulsar"
            )
            ports = {port["name"]: port["containerPort"] for port in container["ports"]}
            for probe in [container[name]["httpGet"] for name in ("livenessProbe", "readinessProbe")]:
                assert yaml.safe_load(config)["web"]["probe_listen"] == f"0.0.0.0:{ports[probe['port']]}"
                assert (
                    fetch(int(re.search(r"probes enabled. port=(\d+)", daemon.log_text())[1]), probe["path"])[0] == 200
                )


@pytest.mark.parametrize("mode", MODES)
def test_probes_use_their_own_port_by_default(mode):
    objects = render(mode=mode)
    [container] = objects["StatefulSet/tidemark"]["spec"]["template"]["spec"]["containers"]
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    assert {ports[container[name]["httpGet"]["port"]] for name in ("livenessProbe", "readinessProbe")} == {10921}
    assert yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"])["web"] == {
        "probe_listen": "0.0.0.0:10921"
    }


def test_chart_and_program_accept_every_config_key_with_its_default(broker, tmp_path):
    config = {"silences": [{"subscription": r"audit-\d+", "reason": "yearly audit", "until": "2099-12-31"}]}
    for key, default, _ in GENERATOR["config_keys"]():
        if default not in ("none", "required"):
            *sections, name = key.split(".")
            parent = config
            for section in sections:
                parent = parent.setdefault(section, {})
            parent[name] = yaml.safe_load(default)
    objects = render("--set", f"pulsar.url={broker.url}", config=config)
    config["state"] = {"path": "/var/lib/tidemark"}
    assert config.items() <= yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"]).items()
    assert run_test_pod(objects, tmp_path).code == 0


def test_pulsar_tenant_value_appears_in_the_rendered_cluster_configuration():
    objects = render(*TLS_EXAMPLE, "--set", "pulsar.tenant=acme")
    assert yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"])["clusters"][0]["tenant"] == "acme"


def test_proxy_headers_and_patterns_reach_the_configuration():
    objects = render(
        *TLS_EXAMPLE,
        "--set",
        "pulsar.proxyUrl=http://proxy:3128,pulsar.namespaces.exclude[0]=a/.*",
        "--set",
        "config.restore.http_headers.X-Scope-OrgID.values[0]=a",
        "--set",
        "config.detect.overrides[0].subscription=job,config.detect.overrides[0].abandoned_after=35d",
    )
    config = yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"])
    assert {"proxy_url": "http://proxy:3128", "namespaces": {"exclude": ["a/.*"]}}.items() <= config["clusters"][
        0
    ].items()
    assert config["restore"]["http_headers"] == {"X-Scope-OrgID": {"values": ["a"]}}
    assert config["detect"]["overrides"] == [{"subscription": "job", "abandoned_after": "35d"}]


def test_several_hosts_and_broker_hosts_reach_the_configuration():
    objects = render("--set", r"pulsar.url=http://a:8080\,[::1]:8080/,pulsar.brokerHosts[0]=*.example")
    cluster = yaml.safe_load(objects["ConfigMap/tidemark"]["data"]["tidemark.yml"])["clusters"][0]
    assert (cluster["url"], cluster["broker_hosts"]) == ("http://a:8080,[::1]:8080/", ["*.example"])
