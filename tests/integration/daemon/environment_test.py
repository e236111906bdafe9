"""TIDEMARK_URL, TIDEMARK_CONFIG, the options that Prometheus's programs have, and the start of the help."""

import json
import pathlib
import re
import shlex

import pytest

from integration.daemon.cleanup.plan_file import Cleanup, abandoned, live
from support.fake_bookie import Bookie
from support.fake_broker import Broker, Topic
from support.program import Daemon, run, run_cleanup
from support.security import unsigned_jwt

TOKEN = unsigned_jwt(sub="watcher")


@pytest.fixture(autouse=True)
def in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def orders():
    return [Topic("orders", abandoned("old"), abandoned("audit"), live())]


@pytest.fixture
def prod():
    with Broker(orders(), token=TOKEN) as running:
        yield running


@pytest.fixture
def other():
    with Broker(orders()) as running:
        yield running


def write_config(name, **sections):
    pathlib.Path(name).write_text(json.dumps(sections))
    return name


@pytest.fixture
def prod_config(prod):
    pathlib.Path("token").write_text(TOKEN)
    return write_config("prod.yml", clusters=[{"url": prod.url, "auth": {"token_file": "token"}}])


@pytest.mark.parametrize(
    "command, code",
    [("scan", 1), ("plan", 0), ("explain acme/shop/orders old", 0), ("record --out file", 0), ("check --offline", 0)],
)
@pytest.mark.parametrize("variable", ["TIDEMARK_URL", "TIDEMARK_CONFIG"])
def test_variable_names_the_cluster(other, monkeypatch, command, code, variable):
    assert run(*command.split()).code == 2
    file = write_config("other.yml", clusters=[{"url": other.url}])
    monkeypatch.setenv(variable, other.url if variable == "TIDEMARK_URL" else file)
    result = run(*command.split())
    assert result.code == code, result


def test_arguments_win(prod, other, prod_config, monkeypatch):
    monkeypatch.setenv("TIDEMARK_URL", other.url)
    assert run("scan", "--config", prod_config).code == 1
    assert run("scan", prod.url, "--token-file", "token").code == 1
    monkeypatch.setenv("TIDEMARK_CONFIG", "missing.yml")
    assert run("scan", "--config", prod_config).code == 1
    assert other.requests == []


def test_url_variable_completes_a_configuration_without_clusters(other, monkeypatch):
    monkeypatch.setenv("TIDEMARK_URL", other.url)
    rules = write_config("rules.yml", silences=[{"subscription": "audit", "reason": "legal hold"}])
    plan = run("plan", "--config", rules, "--format", "json").json()
    assert [row["subscription"] for row in plan["remove"]] == ["old"]


def test_explain_does_not_take_the_url_for_a_subscription(other, monkeypatch):
    monkeypatch.setenv("TIDEMARK_URL", other.url)
    result = run("explain", "acme/shop/orders", other.url)
    assert result.code == 2 and "the subscription is missing" in result.err, result


def test_recording_ignores_the_url_variable(other, monkeypatch):
    monkeypatch.setenv("TIDEMARK_URL", other.url)
    assert run("record", "--out", "file").code == 0
    other.requests.clear()
    assert (run("replay", "file").code, run("plan", "--from", "file").code, other.requests) == (1, 0, [])


@pytest.mark.parametrize("has_url", [True, False], ids=["another URL", "no URL"])
@pytest.mark.parametrize("way", ["argument", "variable", "set", "client.conf"])
def test_credentials_go_only_to_the_url_of_their_file(other, prod_config, monkeypatch, way, has_url):
    if not has_url:
        pathlib.Path("token").write_text(TOKEN)
        prod_config = write_config("no-url.yml", clusters=[{"auth": {"token_file": "token"}}])
    monkeypatch.setenv("TIDEMARK_CONFIG", prod_config)
    if way == "variable":
        monkeypatch.setenv("TIDEMARK_URL", other.url)
    pathlib.Path("client.conf").write_text(f"webServiceUrl={other.url}\n")
    arguments = {
        "argument": [other.url],
        "set": ["--set", f"clusters.0.url={other.url}"],
        "client.conf": ["--client-conf", "client.conf"],
    }
    result = run("scan", *arguments.get(way, []))
    assert result.code == 2 and "$TIDEMARK_CONFIG" in result.err, result
    assert other.requests == []


@pytest.mark.parametrize("variable", ["TIDEMARK_URL", "TIDEMARK_CONFIG"])
def test_printed_commands_work_in_another_shell(prod, prod_config, monkeypatch, variable):
    with monkeypatch.context() as shell:
        shell.setenv(variable, prod.url if variable == "TIDEMARK_URL" else prod_config)
        explanation = run("explain", "acme/shop/orders", "old", "--token-file", "token")
    [command] = re.findall(r"(?m)^  tidemark (plan .*)", explanation.out)
    planned = run(*shlex.split(command))
    assert planned.code == 0, planned
    removal = run_cleanup("plan.yaml", "--token-file", "token", "--approve=old", "--apply", "--yes", "--wait=0s")
    assert (removal.code, prod.removed) == (0, [("orders", "old")]), removal


def test_cleanup_stays_with_the_url_of_its_plan(prod, other, tmp_path, monkeypatch):
    cleanup = Cleanup(other, tmp_path)
    cleanup.plan()
    monkeypatch.setenv("TIDEMARK_URL", prod.url)
    result = cleanup.run("--apply", "--yes")
    assert (len(other.removed), prod.requests) == (2, []), result
    assert "$TIDEMARK_URL is ignored" in result.err


def test_cleanup_refuses_the_variable_of_another_cluster(prod, other, prod_config, tmp_path, monkeypatch):
    cleanup = Cleanup(other, tmp_path)
    cleanup.plan()
    monkeypatch.setenv("TIDEMARK_CONFIG", prod_config)
    result = cleanup.run("--apply", "--yes")
    assert (result.code, other.requests, prod.requests) == (2, [], []), result
    assert "$TIDEMARK_CONFIG" in result.err


@pytest.mark.parametrize("is_in_plan", [False, True])
def test_cleanup_obeys_the_configuration_of_its_plan_or_else_the_variable(other, tmp_path, monkeypatch, is_in_plan):
    cleanup = Cleanup(other, tmp_path)
    cleanup.plan(arguments=["--config", write_config("rules.yml")] if is_in_plan else [])
    write_config("rules.yml", silences=[{"subscription": "audit", "reason": "legal hold"}])
    monkeypatch.setenv("TIDEMARK_CONFIG", write_config("empty.yml") if is_in_plan else "rules.yml")
    result = cleanup.run("--apply", "--yes")
    assert other.removed == [("orders", "old")], result
    assert ("$TIDEMARK_CONFIG is ignored" in result.err) == is_in_plan


def test_cleanup_without_a_plan_uses_the_url_variable(other, monkeypatch):
    monkeypatch.setenv("TIDEMARK_URL", other.url)
    with Bookie(50) as bookie:
        result = run_cleanup("--compact", f"--set=clusters.0.bookies.urls.0={bookie.url}", skip_sleeps=True)
    assert result.code == 0 and bookie.authority in result.out, result


def test_daemon_takes_the_options_of_an_exporter(other):
    # The configured address is taken, so the daemon starts only if the option replaces it.
    config = json.dumps({"listen": other.authority, "clusters": [{"url": other.url}]})
    arguments = ["--web.listen-address=127.0.0.1:0", "--log.format", "json", "--log.level", "debug"]
    with Daemon(other.url, config=config, arguments=arguments) as daemon:
        daemon.wait_ready()
        daemon.end()
        lines = [json.loads(line) for line in daemon.log_text().splitlines()]
    assert {tuple(line) for line in lines} == {("time", "level", "module", "msg")}
    assert {line["level"] for line in lines} == {"debug", "info", "warning"}


@pytest.mark.parametrize("option, code", [("--log.level=warn", 0), ("--log.level=loud", 2), ("--log.format=xml", 2)])
def test_log_options_are_validated(other, option, code):
    assert run("check", other.url, "--offline", option).code == code


@pytest.mark.parametrize("command", ["serve", "scan", "explain", "plan", "check", "record", "replay", "demo", None])
def test_help_begins_with_a_few_options(command):
    text = (run(command, "--help") if command else run_cleanup("--help")).out
    first = text.partition("\nOptions:\n")[2].partition("\n\n")[0]
    assert 1 <= len(re.findall(r"(?m)^  -", first)) <= 8
    assert "--set" in text.partition("\nMore options:\n")[2]
