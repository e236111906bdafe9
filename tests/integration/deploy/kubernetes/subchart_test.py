"""The values with which a parent chart or a GitOps repository embeds the chart."""

import json

import pytest
import yaml

from support.helm import CHART, by_name, render, run_tool

CLEANUP = {"enabled": True, "groups": ["a-*"]}

pytestmark = pytest.mark.slow


def render_parent(folder, enabled, **dependency):
    run_tool("helm", "package", CHART, "--destination", folder / "charts")
    dependencies = [{"name": "tidemark", "version": "*", **dependency}]
    (folder / "Chart.yaml").write_text(
        json.dumps({"apiVersion": "v2", "name": "parent", "version": "1.0.0", "dependencies": dependencies})
    )
    values = {
        "global": {"imageRegistry": "mirror.test", "imagePullSecrets": ["mirror"], "other": 1},
        "tidemark": {
            "enabled": enabled,
            "image": {"repository": "registry.test/tidemark", "tag": "1"},
            "pulsar": {"url": "http://broker:8080"},
            "cleanup": CLEANUP,
        },
    }
    return run_tool("helm", "template", "platform", folder, "--values", "-", stdin=values, check=False)


def test_a_parent_chart_turns_the_chart_on_and_off_and_sets_the_registry(tmp_path):
    result = render_parent(tmp_path, enabled=True, condition="tidemark.enabled")
    objects = by_name(yaml.safe_load_all(result.stdout))
    assert {"StatefulSet/platform-tidemark", "CronJob/platform-tidemark-cleanup"} <= objects.keys(), result.stderr
    assert result.stdout.count('image: "mirror.test/tidemark:1"') == 4 and "registry.test" not in result.stdout
    assert objects["Pod/platform-tidemark-test"]["spec"]["imagePullSecrets"] == [{"name": "mirror"}]

    result = render_parent(tmp_path, enabled=False, condition="tidemark.enabled")
    assert (result.returncode, result.stdout.strip()) == (0, "")


def test_enabled_false_is_not_ignored_if_the_parent_has_no_condition(tmp_path):
    assert "condition: tidemark.enabled" in render_parent(tmp_path, enabled=False).stderr


@pytest.mark.parametrize(
    "repository, path",
    [
        ("ghcr.io/acme/tidemark", "acme/tidemark"),
        ("registry:5000/tidemark", "tidemark"),
        ("localhost/tidemark", "tidemark"),
        ("acme/tidemark", "acme/tidemark"),
        ("tidemark", "tidemark"),
    ],
)
def test_the_global_registry_replaces_only_a_registry(repository, path):
    objects = render("--set", f"image.repository={repository},image.tag=1,global.imageRegistry=mirror.test/hub/")
    assert objects["Pod/tidemark-test"]["spec"]["containers"][0]["image"] == f"mirror.test/hub/{path}:1"


def test_name_override_renames_every_object():
    objects = render(nameOverride="leaks", cleanup=CLEANUP, monitoring={"operator": "prometheus"})
    assert "CronJob/tidemark-leaks-cleanup" in objects
    for item in objects.values():
        assert item["metadata"]["name"].startswith("tidemark-leaks")
        assert item["metadata"]["labels"]["app.kubernetes.io/name"] == "leaks"


def test_extra_manifests_are_templates_given_as_maps_or_strings():
    as_map = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "{{ .Release.Name }}-map"}}
    as_string = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {{ .Release.Name }}-text\n"
    added = render(extraManifests=[as_map, as_string]).keys() - render().keys()
    assert added == {"ConfigMap/tidemark-map", "Secret/tidemark-text"}
