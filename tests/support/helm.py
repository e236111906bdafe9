"""Renders the Helm chart and recreates a pod's files in a local folder."""
import functools
import json
import subprocess

import pytest
import yaml

from support.program import ROOT

HELM_DIR = ROOT / "deploy/helm"
CHART = HELM_DIR / "tidemark"
MODES = ["single", "sharded", "sidecar-companion"]
REQUIRED = ["--set", "image.repository=registry.example.com/tidemark,pulsar.url=https://pulsar-broker:8443"]
TLS_EXAMPLE = ["--values", HELM_DIR / "examples/pulsar-tls-jwt.yaml"]


@functools.cache
def tool(name):
    """Returns the path of a tool that tools.sh knows. Skips the test if neither the tool nor micromamba is installed."""
    result = subprocess.run([HELM_DIR / "tools.sh", name], capture_output=True, text=True)
    if result.returncode == 77:
        pytest.skip(result.stderr.strip())
    assert result.returncode == 0, result.stderr
    return result.stdout.strip()


def run_tool(name, *arguments, stdin=None, check=True):
    """Runs helm or kubectl, with `stdin` encoded as JSON."""
    result = subprocess.run([tool(name), *arguments], input=json.dumps(stdin), capture_output=True, text=True, timeout=300)
    assert not check or result.returncode == 0, result.stdout + result.stderr
    return result


def render(*arguments, chart=CHART, **values):
    """Returns the objects of a release called tidemark as {"Kind/name": object}."""
    text = run_tool("helm", "template", "tidemark", chart, *REQUIRED, *arguments, "--values", "-", stdin=values).stdout
    return {f"{item['kind']}/{item['metadata']['name']}": item for item in yaml.safe_load_all(text) if item}


def sidecar_overlay():
    """Returns (container, volumes) that the overlay adds to a broker pod."""
    broker = yaml.safe_load((HELM_DIR / "pulsar-overlays/sidecar.yaml").read_text())["broker"]
    return broker["initContainers"][0], broker["extraVolumes"]


def mount_volumes(container, volumes, objects, secrets, root):
    """Writes the container's volumes below `root`. Returns its command and arguments, with paths changed to match.

    `objects` is the result of render(), and `secrets` is {name: {key: text}}.
    """
    def relocate(text):
        for mount in container["volumeMounts"]:
            text = text.replace(mount["mountPath"], f"{root}{mount['mountPath']}")
        return text

    sources = {volume["name"]: volume["projected"]["sources"] for volume in volumes if "projected" in volume}
    for mount in container["volumeMounts"]:
        folder = root / mount["mountPath"].lstrip("/")
        folder.mkdir(parents=True, exist_ok=True)
        for source in sources.get(mount["name"], []):
            if secret := source.get("secret"):
                if secret.get("optional") and secret["name"] not in secrets:
                    continue
                files = {item["path"]: secrets[secret["name"]][item["key"]] for item in secret["items"]}
            else:
                files = objects[f"ConfigMap/{source['configMap']['name']}"]["data"]
            for name, text in files.items():
                (folder / name).write_text(relocate(text))
    return [relocate(argument) for argument in container.get("command", []) + container.get("args", [])]
