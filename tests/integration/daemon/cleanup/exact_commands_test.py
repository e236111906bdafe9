"""The plan of a printed command lists exactly what the text beside it names, less what it skips with a reason.

It also frees the bytes that its step or page names.
"""

import json
import random
import re
import shlex

import pytest

from integration.daemon.cleanup.plan_file import abandoned, live
from support.daily_topic import DailyTopic
from support.fake_bookie import Bookie
from support.fake_broker import Broker, Subscription, Topic
from support.openapi import Api
from support.program import FAST, ROOT, Daemon, options, run
from support.waiting import wait_until

RECORDINGS = sorted(path for folder in ("data", "integration") for path in (ROOT / "tests" / folder).rglob("*.ndjson"))
NAMESPACES = ["acme/shop", "acme/web", "other/shop"]
OWNERS = ["team-data", "team o'neill"]
# Some names look like globs, groups or options, and match other names if they are not escaped.
CHOSEN = ["export", "export-2x", "web-admin", "web-*", "web-{id}", "a?", "ab", "[a]b", "-f", "two words", "it's", "*"]
PODS = [f"web-6tqg7r5tvm-{suffix}" for suffix in ("blgsd", "x2k4p", "q9z7w", "m4c8d")]
CONSUMERLESS = {"abandoned", "unused", "suspect", "idle"}


def key_of(row):
    return re.sub(r"-partition-\d+$", "", row["topic"]), row.get("subscription", row.get("cursor"))


def namespace_of(topic):
    return "/".join(topic.partition("://")[2].split("/")[:2])


def plan_of(command, *more, **placeholders):
    """Runs a printed `tidemark plan`, and returns its JSON."""
    program, *arguments = (placeholders.get(word, word) for word in shlex.split(command))
    assert (program, arguments[0], arguments[-2:]) == ("tidemark", "plan", ["--out", "plan.yaml"])
    plan = run(*arguments[:-2], "--format", "json", *more).json()
    assert all(row["reason"] for row in plan["skipped"])
    assert not any(row.get("may_be_in_use") for row in plan["remove"])
    return plan


def members_of(plan):
    """Returns the subscriptions that a plan lists, and those that it skips."""
    return set(map(key_of, plan["remove"])), set(map(key_of, plan["skipped"]))


def follow(command, *more, **placeholders):
    return members_of(plan_of(command, *more, **placeholders))


def check_freed_bytes(report, step, plan):
    """A step counts every copy on the disks, with its entry headers. A plan counts the topic data once."""
    if step["frees_bytes"] is None or plan["frees_bytes"] is None:
        return
    planned = sum(row["frees_bookie_bytes"] for row in plan["remove"])
    assert (step["frees_bytes"] == 0) == (planned == 0), step
    if disks := report["storage"]["disks"]:
        disk_bytes_per_byte = disks["topic_bytes"] / sum(report["storage"]["by_cause"].values())
        assert step["frees_bytes"] == pytest.approx(planned * disk_bytes_per_byte, rel=0.02), step
    if named := re.search(r"would free [\d.]+ .?B", step["summary"]):
        assert named[0] in plan["summary"][0], step


def labels_of(text):
    """Returns a test for the cursors that `text` names, as in "'a' on t/ns/x and 'b-*' in t/ns"."""
    labels = re.findall(r"'(.+?)' (on|in) (\S+?)(?=[,;.]?(?: |$))", text)

    def is_named(row):
        topic = key_of(row)[0]
        places = {"on": (topic, topic.removeprefix("persistent://")), "in": (namespace_of(topic),)}
        return any(name in (row["cursor"], row["group"]) and place in places[word] for name, word, place in labels)

    assert labels, text
    return is_named


def check_steps(report, *more, **placeholders):
    """Returns the number of removal steps in the report."""
    steps = [step for step in report["actions"] if re.match(r"tidemark plan .*plan\.yaml$", step["command"] or "")]
    steps = [step for step in steps if "too large to track" not in step["summary"]]
    for step in steps:
        plan = plan_of(step["command"], *more, **placeholders)
        check_freed_bytes(report, step, plan)
        listed, skipped = members_of(plan)
        is_named = labels_of(step["summary"])
        named = {key_of(row) for row in report["cursors"] if is_named(row)}
        if total := re.match(r"Review (\d+) subscriptions", step["summary"]):
            assert len(listed) <= int(total[1]) <= len(listed | skipped), step
            continue
        others = re.search(r"and (\d+) more subscription", step["summary"])
        assert len(listed - named) <= (int(others[1]) if others else 0) <= len((listed | skipped) - named), step
        assert named & (listed | skipped), step
        if re.search("--group|--subscription|--select", step["command"]):
            removable = {key_of(row) for row in report["cursors"] if is_named(row) and row["state"] in CONSUMERLESS}
            assert removable <= listed | skipped, step
    return len(steps)


@pytest.mark.parametrize("path", RECORDINGS, ids=lambda path: f"{path.parent.name}-{path.stem}")
def test_steps_of_a_recording(path):
    check_steps(run("replay", path, "--format", "json", "--fail-on", "never").json(), BROKER_URL=f"--from={path}")


@pytest.mark.parametrize("seed", range(8))
def test_steps_of_a_generated_cluster(seed):
    """A nearly full disk has large idle backlogs, whose names recur with small backlogs in other places."""
    generator = random.Random(seed)
    count = generator.choice([2, 5, 16])
    topics = []
    for number in range(count + 6):
        names = generator.sample(CHOSEN[:3] + PODS + [f"job{letter}" for letter in "abcdefghijklm"], 2)
        idle_days = 3 if number < count else generator.choice([3, 30])
        topics.append(
            DailyTopic(
                f"topic{number}x",
                *(Subscription(name, backlog=290, idle_days=idle_days) for name in names),
                days=3,
                gb=10 / count if number < count else 0.0001,
                ns=generator.choice(NAMESPACES),
                first_ledger=100 * (number + 1),
            )
        )
    with Broker(topics) as broker, Bookie(88) as bookie:
        broker.configuration.update(managedLedgerDefaultEnsembleSize="1", managedLedgerDefaultWriteQuorum="1")
        bookie.disk_bytes = 50 * 10**9
        report = run("scan", broker.url, f"--set=clusters.0.bookies.urls.0={bookie.url}", "--format", "json").json()
        assert report["storage"]["disks"]
        assert check_steps(report, *options(FAST)) > 0


def generated_topics(generator):
    """Returns the topics, and the owner of each abandoned subscription."""
    topics, owners = [], {}
    for number, (ns, name) in enumerate((ns, name) for ns in NAMESPACES for name in ("orders", "orders-v2")):
        chosen = {one: generator.choice([*OWNERS, None]) for one in generator.sample(CHOSEN + PODS, 7)}
        subscriptions = [abandoned(one, properties=owner and {"owner": owner}) for one, owner in chosen.items()]
        topics.append(Topic(name, *subscriptions, live(), ns=ns, first_ledger=100 * (number + 1)))
        owners |= {(topics[-1].name, one): owner for one, owner in chosen.items()}
    return topics, owners


def generated_page(generator, owners):
    """Returns the parameters of a page of the web UI, and the subscriptions that it shows."""
    topic = generator.choice(sorted(owners))[0]
    names = sorted(name for place, name in owners if place == topic)
    some = generator.sample(names, generator.choice([1, 2, 4, len(names)]))
    kind = generator.choice(["ticks", "candidates", "filter", "filter"])
    if kind == "ticks":
        return {"topic": topic, "remove": some}, {(topic, name) for name in some}
    if kind == "candidates":
        return {"topic": topic, "candidates": "true", "keep": some}, {(topic, n) for n in names if n not in some}
    tests = {
        "namespace": (namespace_of(topic), lambda key: namespace_of(key[0]) == namespace_of(topic)),
        "topic": (topic, lambda key: key[0] == topic),
        "owner": (owner := generator.choice(OWNERS), lambda key: owners[key] == owner),
        "group": ("web-*", lambda key: key[1] in PODS),
        "search": ("export", lambda key: "export" in key[1]),
    }
    used = generator.sample(sorted(tests), generator.randint(0, 3))
    return {name: tests[name][0] for name in used}, {key for key in owners if all(tests[n][1](key) for n in used)}


def wait_for_candidates(api, count):
    def total():
        status, _, page = api.request("subscriptions", state="abandoned")
        return page["total"] if status == 200 else None

    wait_until(lambda: total() == count, lambda: f"{count} abandoned subscriptions, not {total()}")


@pytest.mark.parametrize("seed", range(4))
def test_commands_of_generated_pages(seed):
    generator = random.Random(seed)
    topics, owners = generated_topics(generator)
    with Broker(topics) as broker, Daemon(broker.url) as daemon:
        api = Api("http://" + daemon.address)
        wait_for_candidates(api, len(owners))
        owned = sum(owner == OWNERS[0] for owner in owners.values())
        wait_until(lambda: api.get("subscriptions", owner=OWNERS[0])["total"] == owned, "the owners are read")
        for _ in range(12):
            parameters, shown = generated_page(generator, owners)
            command = api.get("plan-command", **parameters)["command"]
            if not command:
                assert not shown, parameters
                continue
            plan = plan_of(command, CONFIG_FILE=daemon.config)
            assert members_of(plan) == (shown, set()), (parameters, command)
            if "remove" in parameters or "candidates" in parameters:
                selection = api.get("topic", **parameters)["selection"]
                assert plan["frees_bytes"] == selection["all_partitions"]["frees_bytes"], (parameters, command)


def test_command_for_thousands_of_ticked_subscriptions(broker):
    names = [f"web-6tqg7r5tvm-{number:05x}" for number in range(0xB0000, 0xB0000 + 3000)]
    broker.topics = [Topic("orders", *map(abandoned, names), live())]
    with Daemon(broker.url) as daemon:
        api = Api("http://" + daemon.address)
        wait_for_candidates(api, len(names))
        ticks = {"topic": broker.topics[0].name, "candidates": "true", "keep": names[:2]}
        assert api.get("topic", **ticks)["selection"]["subscriptions"] == 2998
        listed, _ = follow(api.get("plan-command", **ticks)["command"], CONFIG_FILE=daemon.config)
    assert sorted(name for _, name in listed) == names[2:]


def test_commands_repeat_the_options_of_a_daemon_with_a_configuration_file(broker, tmp_path):
    broker.topics = [Topic("orders", abandoned("month"), Subscription("weeks", backlog=120, idle_days=20), live())]
    with Daemon(broker.url, arguments=["--abandoned-after", "25d", "--state", tmp_path]) as daemon:
        daemon.wait_states(weeks="idle", month="abandoned")
        command = Api("http://" + daemon.address).get("plan-command")["command"]
        assert f" --state {tmp_path} " in command
        assert [name for _, name in follow(command, CONFIG_FILE=daemon.config)[0]] == ["month"]


def test_commands_name_their_cluster(broker):
    broker.topics = [Topic("orders", abandoned("east-only"), live())]
    with Broker([Topic("orders", abandoned("west-only"), live())]) as west:
        clusters = [{"name": "east", "url": broker.url}, {"name": "west", "url": west.url}]
        config = json.dumps({"listen": "127.0.0.1:0", "clusters": clusters})
        with Daemon(None, config=config, overrides=FAST) as daemon:
            api = Api("http://" + daemon.address)

            def steps():
                status, _, overview = api.request("overview", cluster="west")
                return status == 200 and [step for step in overview["actions"] if "plan" in step["command"]]

            for command in (
                wait_until(steps, "a step")[0]["command"],
                api.get("plan-command", cluster="west")["command"],
            ):
                assert [name for _, name in follow(command, CONFIG_FILE=daemon.config)[0]] == ["west-only"]
