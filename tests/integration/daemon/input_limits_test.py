"""Input far beyond real sizes gets a short refusal that names the cause, and nothing is dropped silently."""

import json
import shlex

import pytest

from support.fake_broker import Broker, Subscription, Topic
from support.program import BINARY, CLEANUP_BINARY, FAST, SANITIZED, Daemon, options, run, run_cleanup

CLUSTER = "clusters: [{url: 'http://localhost:1'}]\n"


@pytest.mark.parametrize(
    "owners, message",
    [
        ("[&a {topic: a, owner: " + "a" * 100 + "}" + ",*a" * 20_000 + "]", "aliases expand to more than 1 MiB"),
        ("[" * 100_000, "nested too deeply"),
        ("\n" + "- {topic: '(', owner: a}\n" * 1000, "and at least 80 more"),
    ],
    ids=["aliases", "nesting", "errors"],
)
def test_configuration(tmp_path, owners, message):
    config = tmp_path / "tidemark.yml"
    config.write_text(f"{CLUSTER}owners: {owners}")
    done = run("check", "--offline", "--config", config)
    assert done.code == 2
    assert message in done.err


@pytest.mark.skipif(SANITIZED, reason="a sanitizer needs unlimited address space")
@pytest.mark.parametrize("is_web_config", [False, True])
@pytest.mark.parametrize(
    "start, repeated, message",
    [("a: [", "x,", "over 200,000"), ("a: {", "x,", "over 200,000"), ("{", "x,", "too long"), ("", "[[", "too long")],
)
def test_dense_configuration_is_refused_within_a_memory_limit(tmp_path, is_web_config, start, repeated, message):
    dense = tmp_path / "dense.yml"
    dense.write_text(start + repeated * 500_000)
    check = ["http://localhost:1", f"--set=web.config_file={dense}"] if is_web_config else ["--config", str(dense)]
    done = run("-c", f"ulimit -d 230000; {shlex.join([BINARY, 'check', *check])}", program="sh")
    assert (done.code, message in done.err) == (2, True), done


@pytest.mark.parametrize("is_json", [False, True])
def test_configuration_may_be_full_of_short_rules(tmp_path, is_json):
    owners = [{"topic": f"a/b/{i}", "owner": "c"} for i in range(27_000)]
    lines = "".join(f"- {{topic: {rule['topic']}, owner: c}}\n" for rule in owners)
    whole = {"clusters": [{"url": "http://localhost:1"}], "owners": owners}
    config = tmp_path / "tidemark.yml"
    config.write_text(json.dumps(whole) if is_json else f"{CLUSTER}owners:\n{lines}")
    done = run("check", "--offline", "--config", config)
    assert done.code == 0, done


def test_configuration_may_have_ordinary_aliases(tmp_path):
    config = tmp_path / "tidemark.yml"
    config.write_text(CLUSTER + "owners: [{topic: a/b/c, owner: &o shop}" + ", {topic: a/b/d, owner: *o}" * 500 + "]")
    assert run("check", "--offline", "--config", config).code == 0


@pytest.mark.parametrize(
    "text, message",
    [
        ("tidemark_plan: " + "[" * 100_000, "nested too deeply"),
        ("- a\n- [\n", "not a Tidemark plan"),
        ("tidemark_plan: " + "x" * 2**21, "longer than 1 MiB"),
    ],
    ids=["nesting", "list", "value"],
)
def test_plan(tmp_path, text, message):
    (tmp_path / "plan.yaml").write_text(text)
    done = run_cleanup(tmp_path / "plan.yaml")
    assert done.code == 2
    assert message in done.err


@pytest.mark.skipif(SANITIZED, reason="a sanitizer needs unlimited address space")
@pytest.mark.parametrize(
    "start, repeated, end, message",
    [
        ("remove: [", "x,", "x]", "over a million values"),
        ("remove:\n", "- x\n", "", "over a million values"),
        ("skipped: [", "{topic,subscription},", "x]", "over a million values"),
        ("remove:\n- [", "x,", "x]", "in brackets is too long"),
        ("remove: ", "[", "", "in brackets is too long"),
    ],
)
def test_huge_plan_is_refused_within_a_memory_limit(tmp_path, start, repeated, end, message):
    plan = tmp_path / "plan.yaml"
    plan.write_text(f"tidemark_plan: 3\n{start}{repeated * (60_000_000 // len(repeated))}{end}\n")
    done = run("-c", f"ulimit -v 1500000; {shlex.join([CLEANUP_BINARY, str(plan)])}", program="sh")
    plan.unlink()
    assert (done.code, message in done.err) == (2, True), done


def test_directory_as_a_plan(tmp_path):
    done = run_cleanup(tmp_path)
    assert done.code == 2
    assert "Is a directory" in done.err


@pytest.fixture
def recording(tmp_path):
    path = tmp_path / "cluster.ndjson"
    with Broker() as broker:
        assert run("record", broker.url, "--out", path, *options(FAST)).code == 0
    return path


@pytest.mark.skipif(SANITIZED, reason="a sanitizer needs unlimited address space")
def test_replay_fails_on_a_line_that_does_not_fit_in_memory(recording):
    file = shlex.quote(str(recording))
    lines = f"(head -n -4 {file}; head -c 500000000 /dev/zero; tail -n 4 {file}) 2>/dev/null"
    replay = f"{shlex.quote(BINARY)} replay /dev/stdin --fail-on never"
    done = run("-c", f"ulimit -v 400000; {lines} | {replay}", program="sh")
    assert (done.code, done.out) == (2, "")
    assert "does not fit in memory" in done.err


@pytest.mark.skipif(SANITIZED, reason="a sanitizer needs unlimited address space")
def test_endless_first_line_is_not_a_recording():
    done = run("-c", f"ulimit -v 400000; {shlex.quote(BINARY)} replay /dev/zero", program="sh")
    assert done.code == 2
    assert "not a tidemark recording" in done.err


def test_replay_counts_most_damaged_responses(recording):
    last = json.loads(recording.read_text().splitlines()[-1])
    damaged = last | {"target": "broker", "path": "/admin/v2/tenants", "status": 200, "body": "damaged"}
    with recording.open("a") as file:
        file.write(f"{json.dumps(damaged)}\n" * 100)
    notes = run("replay", recording).err.splitlines()
    assert len(notes) == 21
    assert "80 more" in notes[-1]


def test_state_that_does_not_fit_is_kept_aside_and_reported(tmp_path):
    topics = [Topic(f"orders-{i}", Subscription("live", consumers=1)) for i in range(4000)]
    with Broker(topics) as broker:
        state = {"url_settings": "    name: fake", "state__path": str(tmp_path)}
        with Daemon(broker.url, **state) as daemon:
            daemon.wait_polls(2)
        with Daemon(broker.url, **state) as daemon:
            daemon.wait_polls(2)
            assert daemon.values("tidemark_untracked", kind="histories") == [0]
        whole = (tmp_path / "fake.state").read_bytes()
        with Daemon(broker.url, memory__max_bytes="41MiB", **state) as daemon:
            daemon.wait_polls(2)
            assert 0 < daemon.total("tidemark_untracked", kind="histories") < len(topics)
            omitted = daemon.total("tidemark_untracked", kind="histories")
        [backup] = tmp_path.glob("fake.state.oversized-*")
        assert backup.read_bytes() == whole

        with Daemon(broker.url, **state) as daemon:  # A higher limit alone restores nothing.
            daemon.wait_polls(2)
            assert daemon.values("tidemark_untracked", kind="histories") == [omitted]
        backup.rename(tmp_path / "fake.state")
        with Daemon(broker.url, **state) as daemon:
            daemon.wait_polls(2)
            assert daemon.values("tidemark_untracked", kind="histories") == [0]


@pytest.mark.parametrize("source", ["--state", "--daemon"])
def test_scan_refuses_a_history_that_does_not_fit(tmp_path, source):
    """Long names make the history of 600 topics larger than the 5 MB that a limit of 41 MiB leaves for it."""
    names = [f"{i}-{'x' * 1000}" for i in range(10)]
    topics = [Topic(f"orders-{i}", *(Subscription(name, consumers=1) for name in names)) for i in range(600)]
    with (
        Broker(topics) as broker,
        Daemon(broker.url, state__path=str(tmp_path), poll__interval="1h") as daemon,
    ):
        daemon.wait_ready()
        if source == "--state":
            daemon.end()
        location = tmp_path if source == "--state" else f"http://{daemon.address}"
        scan = ["scan", broker.url, source, location, "--set", "memory.max_bytes=41MiB", "--fail-on", "never"]
        done = run(*scan)
        assert (done.code, "needs more than" in done.err, "raise memory.max_bytes" in done.err) == (3, True, True), done
        done = run(*scan, "--topic", "acme/shop/orders-1")
        assert (done.code, "using the history" in done.err) == (0, True), done
