"""Checks the committed dashboard files. The slow tests install packages from PyPI and npm into the build directory."""

import json
import os
import pathlib
import re
import subprocess
import sys

import pytest
from dashboards import DASHBOARDS, FOLDER, PANELS, View, column_titles, eventually, scraped_demo

from support.program import ROOT

NPM_PACKAGES = ["@grafana/schema@13.2.3", "@grafana/data@13.2.3", "typescript@5", "jsdom@24"]


def test_folder_contains_only_the_four_dashboards():
    """Compose and the Helm chart load every JSON file in the folder."""
    assert set(DASHBOARDS) == {f"tidemark-{name}" for name in ("overview", "namespace", "bookies", "health")}
    assert all(dashboard["uid"] == name for name, dashboard in DASHBOARDS.items())


def test_panels_are_core_types_with_a_description_and_units():
    for name, panel in PANELS.items():
        assert panel["type"] in ("stat", "table", "timeseries") and panel["description"], name
        assert {item["datasource"]["uid"] for item in (panel, *panel["targets"])} == {"${datasource}"}, name
        column_units = [
            item
            for override in panel["fieldConfig"]["overrides"]
            for item in override["properties"]
            if item["id"] == "unit"
        ]
        assert "unit" in panel["fieldConfig"]["defaults"] or len(column_units) == len(panel["targets"]), name


def test_dashboards_open_with_the_default_data_source():
    assert {dashboard["templating"]["list"][0]["current"]["value"] for dashboard in DASHBOARDS.values()} == {"default"}


def test_dashboard_has_a_color_for_every_cause_of_topic_data():
    table = (ROOT / "docs/reference/causes.md").read_text().partition("## Topic data")[2].partition("\n## ")[0]
    overrides = PANELS["overview/Topic data by cause"]["fieldConfig"]["overrides"]
    assert {item["matcher"]["options"] for item in overrides} == set(
        re.findall(r"(?m)^\|[^|]*\|[^|]*\| `(\w+)`", table)
    )


def test_queries_use_only_documented_metrics():
    """Finds a misspelled metric behind an `or` fallback, where the query would still return data."""
    documented = set(re.findall(r"^\| `(\w+)` \|", (ROOT / "docs/reference/metrics.md").read_text(), re.M))
    assert (
        set(re.findall(r"((?:tidemark|process)_\w+?)(?:_sum|_count|_bucket)?\b", json.dumps(DASHBOARDS))) <= documented
    )


@pytest.mark.parametrize("uid", DASHBOARDS)
def test_variables_and_links_resolve(uid):
    def variables(name):
        return {variable["name"] for variable in DASHBOARDS[name]["templating"]["list"]}

    text = json.dumps(DASHBOARDS[uid])
    assert set(re.findall(r"\$\{?([a-z]\w*)", text)) == variables(uid)
    for destination, query in re.findall(r'"/d/([^?"]+)([^"]*)"', text):
        assert {"datasource", "cluster"} <= set(re.findall(r"(?:\$\{|var-)([a-z]\w*)", query)) <= variables(destination)


def test_links_to_the_web_ui_use_documented_pages_and_existing_columns():
    documented = dict(re.findall(r"^\| `#/(\w*)` \|(.*?)\|", (ROOT / "docs/web-ui.md").read_text(), re.M))
    pages = set()
    for source in [*PANELS.values(), *(dashboard["links"] for dashboard in DASHBOARDS.values())]:
        for page, query in re.findall(r'"\$\{ui:raw\}/#/(\w*)\?cluster=([^"]*)"', json.dumps(source)):
            pages.add(page)
            for key, column in re.findall(r"&(\w+)=\$\{__data\.fields\.(\w+)", query):
                assert (
                    f"`{key}`" in documented[page]
                    and column in source["transformations"][-1]["options"]["renameByName"].values()
                )
    assert pages == documented.keys()


@pytest.mark.parametrize("uid", DASHBOARDS)
def test_panels_are_unique_and_do_not_overlap(uid):
    panels = DASHBOARDS[uid]["panels"]
    assert len({panel["id"] for panel in panels}) == len({panel["title"] for panel in panels}) == len(panels)
    boxes = [panel["gridPos"] for panel in panels]
    cells = [(box["x"] + x, box["y"] + y) for box in boxes for x in range(box["w"]) for y in range(box["h"])]
    assert len(cells) == len(set(cells)) and max(x for x, _ in cells) < 24


@pytest.mark.parametrize("name", [name for name, panel in PANELS.items() if panel["type"] == "table"])
def test_table_fits_a_screen_of_1280_pixels(name):
    """Assumes that Grafana's menu is closed."""
    screen, page_padding, scrollbar, grid_columns, grid_gap, panel_border, panel_padding, default_column = (
        1280,
        16,
        16,
        24,
        8,
        1,
        8,
        150,
    )
    panel = PANELS[name]
    grid = screen - 2 * page_padding - scrollbar
    panel_width = (grid + grid_gap) * panel["gridPos"]["w"] / grid_columns - grid_gap
    available = panel_width - 2 * (panel_border + panel_padding) - scrollbar
    widths = {
        override["matcher"]["options"]: item["value"]
        for override in panel["fieldConfig"]["overrides"]
        for item in override["properties"]
        if item["id"] in ("custom.width", "custom.minWidth")
    }
    columns = [*panel["transformations"][-1]["options"]["renameByName"].values(), *column_titles(panel).values()]
    assert sum(widths.get(column, default_column) for column in columns) <= available


@pytest.mark.slow
def test_committed_dashboards_match_the_output_of_their_generator(tmp_path, build_dir):
    venv = build_dir / "grafana-venv"
    subprocess.run([sys.executable, "-m", "venv", venv], check=True)
    subprocess.run([venv / "bin/pip", "install", "-q", "--no-compile", "-r", FOLDER / "requirements.txt"], check=True)
    subprocess.run([venv / "bin/python", "-B", FOLDER / "generate.py", "--output", tmp_path], check=True)
    assert {path.stem: json.loads(path.read_text()) for path in tmp_path.iterdir()} == DASHBOARDS, (
        "Run deploy/grafana/generate.py."
    )


@pytest.fixture(scope="module")
def grafana(build_dir):
    """A function that runs a command of grafana_packages.cjs and returns its result."""
    folder = build_dir / "grafana-npm"
    subprocess.run(
        ["npm", "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--prefer-offline", *NPM_PACKAGES],
        check=True,
    )

    def run(command, argument):
        script = pathlib.Path(__file__).with_name("grafana_packages.cjs")
        return json.loads(
            subprocess.check_output(
                ["node", script, command],
                input=json.dumps(argument),
                text=True,
                cwd=folder,
                env={**os.environ, "NODE_PATH": str(folder / "node_modules")},
            )
        )

    return run


@pytest.mark.slow
def test_files_match_grafana_schema_and_units(grafana):
    errors = grafana("validate", list(DASHBOARDS.values()))
    assert not errors, "\n".join(errors)


@pytest.mark.slow
def test_grafana_schema_validation_reports_misspelled_keys_and_values(grafana):
    text = json.dumps(DASHBOARDS["tidemark-overview"])
    words = [
        "gridPos",
        "showLegend",
        "axisSoftMin",
        "absolute",
        "bottom",
        "decbytes",
        "Bps",
        "right",
        "byName",
        "lastNotNull",
        "url",
    ]
    errors = "\n".join(grafana("validate", [json.loads(text.replace(f'"{word}"', f'"{word}Typo"')) for word in words]))
    assert [word for word in words if f"{word}Typo" not in errors] == []


@pytest.mark.slow
def test_grafana_transformations_join_each_table_even_if_queries_are_empty(grafana, tmp_path):
    tables = {name: panel for name, panel in PANELS.items() if panel["type"] == "table"}
    results = {}

    def query_tables():
        for name, panel in tables.items():
            results[name] = {target["refId"]: View(prometheus, "demo").run(target) for target in panel["targets"]}
            assert all(results[name].values()), name

    with scraped_demo(tmp_path) as (prometheus, _):
        eventually(query_tables)

    # Depending on its version, Grafana omits the frame of an empty query or keeps it without rows.
    cases = []
    for name, by_query in results.items():
        cases.append((name, by_query))
        for ref_id, series in by_query.items():
            cases += [(name, {ref_id: series}), (name, dict.fromkeys(by_query, []) | {ref_id: series})]
    transformed = grafana("transform", [[tables[name]["transformations"], by_query] for name, by_query in cases])
    for (name, by_query), [columns] in zip(cases, transformed, strict=True):
        panel = tables[name]
        titles, label_titles = column_titles(panel), panel["transformations"][-1]["options"]["renameByName"]
        assert {len(values) for values in columns.values()} == {max(map(len, by_query.values()))}, name
        for ref_id, series in by_query.items():
            shown = [value for value in columns.get(titles[ref_id], []) if value is not None]
            assert sorted(shown) == sorted(value for _, value in series), (name, ref_id)
        if by_query == results[name]:
            assert list(columns)[len(label_titles) :] == list(titles.values()), name
            assert {override["matcher"]["options"] for override in panel["fieldConfig"]["overrides"]} <= set(columns), (
                name
            )
        assert set(columns) <= {*label_titles.values(), *titles.values()}, name


@pytest.mark.slow
def test_panels_without_data_have_a_neutral_color_except_instances_polling(grafana):
    stats = {name: panel for name, panel in PANELS.items() if panel["type"] == "stat"}
    colors = dict(zip(stats, grafana("colors", [[panel, []] for panel in stats.values()])))
    assert colors == dict.fromkeys(stats, "text") | {"health/Instances polling": "red"}
    forecast = stats["overview/First disk full in"]
    assert grafana("colors", [[forecast, [days * 86400]] for days in (2, 4, 11)]) == ["red", "orange", "green"]
