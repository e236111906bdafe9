"""Forged broker responses must neither exceed memory.max_bytes nor control a terminal."""

import json
import re
import subprocess

import pytest

from support.fake_broker import BROKER_STATS, TOPIC_PATHS, TOPOLOGY, Subscription, Topic
from support.program import BINARY, CLEANUP_BINARY, FAST, SANITIZED, options
from support.waiting import TIMEOUT, wait_until

LIMIT_MIB = 80
LONG = "x" * 30000
COUNT = 3000  # that many long names exceed the limit


def stats_of(topics):
    """Returns broker stats for pairs of a topic name and the JSON members of its subscriptions."""
    members = (
        f'"{topic}":{{"publishers":[],"subscriptions":{{{subscriptions}}},"storageSize":1,"backlogSize":1}}'
        for topic, subscriptions in topics
    )
    return '{"acme/shop":{"0x00000000_0xffffffff":{"persistent":{' + ",".join(members) + "}}}}"


def idle(name):
    return f'"{name}":{{"consumers":[],"msgBacklog":5}}'


def numbered(pattern, count):
    return (pattern % i for i in range(count))


FORGED = {
    "topic names": (
        BROKER_STATS,
        lambda: stats_of((name, idle("s")) for name in numbered(f"persistent://acme/shop/{LONG}%d", COUNT)),
    ),
    "subscription names": (
        BROKER_STATS,
        lambda: stats_of((f"persistent://acme/shop/{i}", idle(f"{LONG}{i}")) for i in range(COUNT)),
    ),
    "namespace names": (
        BROKER_STATS,
        lambda: stats_of((name, "") for name in numbered(f"persistent://acme/shop/{LONG}%d/t", COUNT)),
    ),
    "namespaces with topics": (
        BROKER_STATS,
        lambda: stats_of((name, idle("s")) for name in numbered("persistent://acme/shop/%d/t", 30_000)),
    ),
    "unknown kind of topic": (
        BROKER_STATS,
        lambda: stats_of((name, "") for name in numbered(f"new://acme/{LONG}%d/t", COUNT)),
    ),
    "tiny subscriptions": (
        BROKER_STATS,
        lambda: stats_of([("persistent://acme/shop/t", ",".join(numbered('"%x":{}', 700_000)))]),
    ),
    "topic list": (TOPOLOGY["topics"], lambda: json.dumps(list(numbered(f"persistent://acme/shop/{LONG}%d", COUNT)))),
    "tenants": (TOPOLOGY["tenants"], lambda: json.dumps(list(numbered("t%d", 1_000_000)))),
    "namespaces": (TOPOLOGY["namespaces"], lambda: json.dumps(list(numbered("acme/%d", 1_000_000)))),
    "brokers": (TOPOLOGY["brokers"], lambda: json.dumps(list(numbered("127.0.0.1:1%d", 600_000)))),
    "namespace properties": (
        TOPOLOGY["policies"],
        lambda: json.dumps({"properties": dict.fromkeys(range(600_000), "")}),
    ),
    "consumers": (
        TOPIC_PATHS["stats"],
        lambda: '{"subscriptions":{"gone":{"consumers":[' + "{}," * 3_000_000 + "{}]}}}",
    ),
}


@pytest.mark.skipif(SANITIZED, reason="sanitizers multiply the memory use")
@pytest.mark.parametrize("case", FORGED)
def test_oversized_response_causes_a_warning_and_memory_stays_below_the_limit(broker, serve, case):
    path, body = FORGED[case]
    broker.override(path, body=body())
    daemon = serve(broker.url, memory__max_bytes=f"{LIMIT_MIB}MiB")
    daemon.wait_ready()
    assert broker.requests_to(path)
    assert daemon.peak_kb() < LIMIT_MIB << 10
    wait_until(
        lambda: re.search("memory.max_bytes|too large|unknown kind", daemon.log_text()),
        "a warning about what is not monitored",
    )


def test_long_consumer_names_across_many_topics_cause_a_too_large_decode_error(broker, serve):
    broker.topics = [
        Topic(f"t{i}", Subscription("gone", backlog=120, idle_days=30), Subscription("live", consumers=1))
        for i in range(10)
    ]
    for topic in broker.topics:
        topic.subscriptions[1].extra_stats = {"consumers": [{"consumerName": LONG}] * 30}
    daemon = serve(broker.url, memory__max_bytes="41MiB")
    daemon.wait_total(0, "tidemark_decode_errors_total", endpoint="stats", reason="too_large")


ATTACK = "\x1b]52;c;ZXZpbA==\x07\r\x7f\x9b2J\u202e"
COMMANDS = [
    *(["scan", "--all", "--format", name] for name in ("table", "json", "csv", "prometheus")),
    *(["plan", "--format", name] for name in ("yaml", "json")),
    ["check"],
    ["scan", "-v"],
    ["record", "--out", "-"],
    ["scan", "--namespace", "acme/missing"],
]


def assert_harmless(output):
    assert not re.search("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202e]", output.decode().replace("\r\n", "\n")), output


def output_of(*command):
    return subprocess.run(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT
    ).stdout


@pytest.mark.parametrize("forged", ["names", "cluster", "brokers", "bookies", "errors"])
def test_no_output_has_control_characters(broker, serve, forged):
    gone = Subscription("gone" + ATTACK, backlog=120, idle_days=30, properties={"owner": ATTACK})
    live = Subscription("live", consumers=1, backlog=3)
    live.client = {"consumerName": ATTACK, "metadata": {"team": ATTACK}}
    broker.topics = [Topic("orders", gone, live)]
    if forged == "names":
        broker.override(BROKER_STATS, body=json.dumps(broker.broker_stats(), ensure_ascii=False))
    elif forged == "cluster":
        broker.configuration["clusterName"] = ATTACK
    elif forged == "brokers":
        broker.brokers = [ATTACK + ":8080"]
    elif forged == "bookies":
        broker.override(TOPOLOGY["bookies"], body=json.dumps({"bookies": [{"bookieId": ATTACK + ":3181"}]}))
    else:
        broker.override(
            BROKER_STATS,
            body=json.dumps(
                {"acme/shop": {"b": {"persistent": {"persistent://acme/shop/" + ATTACK: {}}}}}, ensure_ascii=False
            ),
        )
        broker.override(".*/(stats|internalStats)", status=403, body=json.dumps({"reason": ATTACK}))
    for command, *arguments in COMMANDS:
        assert_harmless(output_of(BINARY, command, broker.url, *arguments, *options(FAST)))
    daemon = serve(broker.url, log__level="debug")
    daemon.wait_ready()
    for path in ("/metrics", "/api/v1/status", "/api/v1/findings", "/api/v1/overview", "/api/v1/topic?%C2%9B%1B=1"):
        assert_harmless(daemon.request(path)[2])
    assert_harmless(daemon.log_text().encode())


def test_cleanup_and_explain_escape_names(broker, tmp_path):
    broker.topics = [
        Topic("orders", Subscription("gone" + ATTACK, backlog=120, idle_days=30), Subscription("live", consumers=1))
    ]
    plan = tmp_path / "plan.yaml"
    output_of(BINARY, "plan", broker.url, "--out", plan)
    dry_run = output_of(CLEANUP_BINARY, plan, "--approve", "*")
    explanation = output_of(BINARY, "explain", broker.topics[0].name, "gone" + ATTACK, broker.url)
    plan.write_text(plan.read_text() + json.dumps("gone" + ATTACK) + ": 1\n")
    for output in (dry_run, explanation, output_of(CLEANUP_BINARY, plan)):
        assert rb"gone\x1b]52" in output
        assert_harmless(output)


@pytest.mark.parametrize("name, printed", [("", ""), ("red\x1b[31m", r"red\x1b[31m")], ids=["empty", "control"])
def test_explain_finds_a_subscription_by_its_printed_name(broker, name, printed):
    broker.topics = [Topic("orders", Subscription(name, backlog=120, idle_days=30), Subscription("live", consumers=1))]
    topic = broker.topics[0].name
    assert f"abandoned: {topic} [{printed}]" in output_of(BINARY, "explain", topic, printed, broker.url).decode()
