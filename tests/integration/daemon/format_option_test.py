"""`--format json` of `check`, and the synonyms `text` and `table`."""

import pytest

from support.fake_broker import NAMESPACE, TOPOLOGY
from support.program import run


def test_check_prints_one_document_with_the_results_of_the_text(broker):
    passed = run("check", broker.url, "--format", "json")
    [cluster] = passed.json()["clusters"]
    assert (passed.code, passed.json()["ok"], cluster["url"], cluster["access_mode"]) == (0, True, broker.url, "direct")

    broker.override(TOPOLOGY["policies"], status=403)
    text, result = run("check", broker.url), run("check", broker.url, "--format", "json")
    [cluster] = result.json()["clusters"]
    assert (text.code, result.code, result.json()["ok"], cluster["ok"], cluster["reachable"]) == (
        1,
        1,
        False,
        False,
        True,
    )
    [failed] = [check for check in cluster["checks"] if check["status"] == "failed"]
    assert (failed["kind"], failed["name"]) == ("endpoint", "namespace policies")
    assert f"{failed['message']}\n        impact: {failed['impact']}\n" in text.out
    assert f"first denial: {cluster['first_denial']}" in text.out


def test_offline_check_lists_no_cluster(broker):
    assert run("check", broker.url, "--offline", "--format", "json").json() == {"ok": True, "clusters": []}


@pytest.mark.parametrize("name", ["text", "table"])
@pytest.mark.parametrize(
    "command, expected",
    [
        (["scan"], "BACKLOG AGE"),
        (["plan"], "BACKLOG AGE"),
        (["check"], "configuration ok"),
        (["explain", f"{NAMESPACE}/orders", "gone"], "Next steps:"),
    ],
    ids=["scan", "plan", "check", "explain"],
)
def test_text_and_table_are_synonyms(broker, command, expected, name):
    assert expected in run(*command, broker.url, "--format", name).out
