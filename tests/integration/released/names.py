"""Collects the names on which users' scripts and configurations depend. See docs/development/release.md.

Usage, in tests/: python3 -m integration.released.names >data/released/names.txt
"""

import csv
import json
import lzma
import pathlib
import re
import tempfile
import typing

import yaml

from integration.released.contents import RELEASES, field_paths
from support.openapi import SPEC, parameters_of, resolve
from support.program import BINARY, CLEANUP_BINARY, ROOT, parse_metrics, run

# The keys of these JSON objects are data, or are not documented.
MAPS = re.compile(r"\b(by_namespace|evidence|evidence_facts|metadata)\.")


class Name(typing.NamedTuple):
    """`owner` is the command, metric or API path that has the name, or empty."""

    kind: str
    owner: str
    name: str


def read(path):
    return (ROOT / path).read_text()


def output(*arguments, program=BINARY):
    result = run(*arguments, program=program)
    assert result.out, result
    return result.out


def command_line():
    helps = {"tidemark": output("--help"), "tidemark-cleanup": output("--help", program=CLEANUP_BINARY)}
    for command in re.findall(r"(?m)^  ([a-z]+)  ", helps["tidemark"]):
        helps[f"tidemark {command}"] = output(command, "--help")
    for command, text in helps.items():
        yield Name("command", "", command)
        for short, long in re.findall(r"(?m)^  (?:(-\w), )?(--[a-z0-9.-]+)", text):
            yield from (Name("option", command, option) for option in (short, long) if option)


def schema_paths(schema, prefix=""):
    """Like field_paths(), for a JSON schema. The keys of a map become "*"."""
    schema = resolve(schema)
    for part in [*schema.get("oneOf", []), *schema.get("anyOf", []), *schema.get("allOf", []), schema.get("items")]:
        if part:
            yield from schema_paths(part, prefix)
    if isinstance(schema.get("additionalProperties"), dict):
        yield from schema_paths(schema["additionalProperties"], f"{prefix}*.")
    for key, value in schema.get("properties", {}).items():
        yield prefix + key
        yield from schema_paths(value, f"{prefix}{key}.")


def references():
    """Unit tests generate these pages from the programs' own tables."""
    for key in re.findall(r"(?m)^\| `(\S+)`", read("docs/reference/configuration.md")):
        yield Name("key", "", key.replace("[]", ""))
    for metric, labels in re.findall(r"(?m)^\| `(\w+)` \| \w+ \|([^|]*)\|", read("docs/reference/metrics.md")):
        yield Name("metric", "", metric)
        yield from (Name("label", metric, label) for label in re.findall(r"`(\w+)`", labels))
    for rule in re.findall(r"(?m)^(?:\||###) `(\w+)`", read("docs/reference/rules.md")):
        yield Name("rule", "", rule)


def api():
    """tests/integration/api checks the daemon's responses against the specification."""
    for path, methods in SPEC["paths"].items():
        yield Name("path", "", path)
        if "get" in methods:
            yield from (Name("parameter", path, name) for name in parameters_of(path))
            body = resolve(methods["get"]["responses"]["200"]).get("content", {}).get("application/json", {})
            yield from (Name("field", path, field) for field in schema_paths(body.get("schema", {})))


def deployment():
    for group in yaml.safe_load(read("deploy/prometheus/tidemark.rules.yml"))["groups"]:
        for rule in group["rules"]:
            yield Name("alert", "", rule["alert"]) if "alert" in rule else Name("metric", "", rule["record"])
    for value in schema_paths(json.loads(read("deploy/helm/tidemark/values.schema.json"))):
        if not value.startswith("config."):  # those are the configuration keys
            yield Name("chart-value", "", value)


def outputs():
    """`replay` prints what `scan` prints."""
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "scan.ndjson")
        file.write_bytes(lzma.decompress((RELEASES / "1.0.0/scan.ndjson.xz").read_bytes()))
        for command, arguments in {
            "tidemark scan": ["replay", file],
            "tidemark plan": ["plan", "--from", file],
        }.items():
            fields = field_paths(json.loads(output(*arguments, "--format", "json")))
            yield from (Name("field", command, field) for field in fields if not MAPS.search(field))
        # Its lists have the fields of /api/v1/what-if.
        for field in json.loads(output("plan", "--from", file, "--what-if", "expire=7d", "--format", "json")):
            yield Name("field", "tidemark plan --what-if", field)
        for column in next(csv.reader(output("replay", file, "--format", "csv").splitlines())):
            yield Name("column", "tidemark scan", column)
        # The metrics reference omits the labels that all of a cluster's metrics have.
        samples = parse_metrics(output("replay", file, "--format", "prometheus"))
        yield from (Name("label", "", label) for label in set.intersection(*(set(row[1]) for row in samples)))


def current_names():
    return {*command_line(), *references(), *api(), *deployment(), *outputs()}


def format_names(names):
    """Writes a heading such as "[option tidemark scan]" before the names of each kind and owner."""
    lines, last = [], None
    for kind, owner, name in sorted(names):
        if (kind, owner) != last:
            lines.append(f"\n[{kind} {owner}".rstrip() + "]")
        lines.append(name)
        last = kind, owner
    return "\n".join(lines)


def parse_names(text):
    return {
        Name(kind, owner, name)
        for kind, owner, names in re.findall(r"(?m)^\[([a-z-]+) ?(.*)\]\n((?:.+\n)+)", text)
        for name in names.splitlines()
    }


if __name__ == "__main__":
    print("# The names of the last release. Never remove one by hand; see docs/development/release.md.")
    print(format_names(current_names()))
