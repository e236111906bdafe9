"""`tidemark check --offline` validates a configuration without the cluster or its secret files."""

import json

import pytest

from support.program import run


@pytest.fixture
def check(broker, tmp_path):
    """A function that checks a configuration whose files are all missing. Its arguments add sections."""
    cluster = {"url": broker.url, "auth": {"token_file": "absent"}, "tls": {"ca_file": "absent"}, "shards": 2}

    def run_check(*arguments, **sections):
        file = tmp_path / "tidemark.yml"
        file.write_text(json.dumps({"clusters": [cluster], "web": {"config_file": "absent"}, **sections}))
        return run("check", "--config", file, *arguments)

    return run_check


def test_valid_file_passes_without_a_request(check, broker, monkeypatch):
    monkeypatch.setenv("HOSTNAME", "pipeline")
    result = check("--offline")
    assert (result.code, result.err, broker.requests) == (0, "", []) and "configuration ok" in result.out, result
    assert check().code == 2


@pytest.mark.parametrize(
    "sections, named",
    [
        ({"detect": {"abandond_after": "3d"}}, "abandond_after"),
        ({"detect": {"abandoned_after": "3"}}, "abandoned_after"),
        ({"silences": [{"subscription": "(", "reason": "needed"}]}, "silences"),
        ({"clusters": [{"url": "http://broker:8080", "shards": 2, "shard": 2}]}, "shard"),
        ({"clusters": []}, "no cluster"),
    ],
    ids=["key", "value", "regular expression", "shard", "no cluster"],
)
def test_invalid_file_exits_with_2_and_names_the_problem(check, sections, named):
    result = check("--offline", **sections)
    assert (result.code, result.out) == (2, "") and named in result.err, result
