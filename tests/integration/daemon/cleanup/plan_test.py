"""The contents, formats and arguments of `tidemark plan`."""

import json
import os
import pathlib
import unittest

import pytest
import yaml

from integration.daemon.cleanup.plan_file import abandoned, cursors, listed, live
from support.fake_broker import NAMESPACE, Broker, Subscription, Topic, topic_name, topic_path
from support.program import FAST, ROOT, Folder, options, run

RECORDING = str(ROOT / "tests" / "data" / "pulsar-4.0.7" / "situation.ndjson")


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(Folder())

    def broker(self, *topics):
        return self.enterContext(Broker(list(topics) or None))

    def plan(self, broker, *arguments, config="", code=0):
        result = run(
            "plan",
            "--config",
            self.folder.write("tidemark.yml", f"clusters: [{{url: {broker.url}}}]\n{config}"),
            *options(FAST),
            *arguments,
        )
        self.assertEqual(result.code, code, result)
        return result.out


class Contents(Case):
    def test_silenced_and_active_subscriptions_are_skipped(self):
        partitions = [
            Topic(
                f"parts-partition-{i}", abandoned("gone"), Subscription("half", consumers=i, backlog=20, idle_days=30)
            )
            for i in range(2)
        ]
        broker = self.broker(
            Topic(
                "orders",
                abandoned("kept", 20, properties={"tidemark.keep": "audit"}),
                abandoned("silenced", 20),
                abandoned("gone"),
                Subscription("young", backlog=10, idle_days=1),
                Subscription("live", consumers=1),
            ),
            *partitions,
        )
        plan = yaml.safe_load(
            self.plan(broker, config="silences: [{subscription: 'silenced', reason: read once a year}]\n")
        )
        self.assertEqual((plan["cluster"], plan["url"]), ("fake", broker.url))
        self.assertCountEqual(
            [(cursor["topic"], cursor["subscription"]) for cursor in cursors(plan)],
            [(topic_name(local), "gone") for local in ("orders", "parts-partition-0", "parts-partition-1")],
        )
        self.assertEqual(
            {entry["subscription"]: entry["reason"] for entry in plan["skipped"]},
            {
                "silenced": "kept or silenced: read once a year",
                "kept": "kept or silenced: audit",
                "half": f"it may still be in use on partition {topic_name('parts-partition-1')} (state: ok)",
            },
        )

    def test_plan_sorts_groups_by_freed_bytes(self):
        broker = self.broker(
            Topic("small", abandoned("job-20250101", 20), Subscription("live", consumers=1)),
            Topic(
                "large",
                abandoned("web-6tqg7r5tvm-blgsd", 180),
                abandoned("web-6tqg7r5tvm-x2k4p", 150),
                Subscription("live", consumers=1),
            ),
            Topic("none", Subscription("idle-1", idle_days=30)),
        )
        config = f"owners: [{{topic: '{NAMESPACE}/small', owner: team-b}}]\n"
        plan = yaml.safe_load(self.plan(broker, config=config))
        self.assertEqual(
            [(group["group"], group.get("owner"), group["frees_bytes"]) for group in plan["remove"]],
            [("web-*", None, 40000), ("job-20250101", "team-b", 20000), ("idle-1", None, 0)],
        )
        # The first removal frees nothing, because the second subscription pins the same ledgers.
        self.assertEqual([cursor["frees_bytes"] for cursor in cursors(plan)], [0, 40000, 20000, 0])

    def test_unloaded_source_of_an_unseen_shadow_topic_is_skipped(self):
        broker = self.broker(
            Topic("busy"), *[Topic(name, abandoned(name), parked=True) for name in ("source", "unreadable", "ordinary")]
        )
        broker.loaded = {"busy"}
        broker.override(topic_path("source", "shadowTopics"), body='["persistent://other/tenant/view"]')
        broker.override(topic_path("unreadable", "shadowTopics"), status=500)
        plan = yaml.safe_load(self.plan(broker, code=4))
        self.assertEqual(listed(plan), ["ordinary"])
        reasons = {entry["subscription"]: entry["reason"] for entry in plan["skipped"]}
        self.assertEqual(reasons.pop("source"), "protected: a removal can delete ledgers that a shadow topic reads")
        self.assertEqual(["may be the source of a shadow topic" in reason for reason in reasons.values()], [True])

    def test_commands_suggest_load_topics_for_a_topic_that_was_not_unloaded_cleanly(self):
        broker = self.broker(Topic("busy"), Topic("crashed", abandoned("export")))
        broker.loaded = {"busy"}  # Without `parked`, the metadata shows no clean unload.
        fix = ["--set", "poll.load_topics=true"]
        explain = ["explain", topic_name("crashed"), "export"]
        self.assertRegex(
            run("scan", broker.url, *options(FAST)).next_command(),
            rf"tidemark scan .* --topic {topic_name('crashed')} {' '.join(fix)}",
        )
        self.assertIn(fix[1], run(*explain, broker.url, *options(FAST)).out)
        self.assertIn("1 subscription whose state is unknown", run("plan", broker.url, *options(FAST)).err)
        self.assertRegex(
            run("scan", broker.url, "--topic", topic_name("busy"), *fix).out,
            rf"tidemark serve {broker.url} --state state\n",
        )
        release = ["plan", broker.url, "--topic", topic_name("crashed"), "--subscription", "export", *options(FAST)]
        self.assertIn(" ".join(fix), run(*release).err)
        self.assertIn("The plan lists 1 subscription", run(*release, *fix).err)

    def test_topic_filter_matches_only_the_topic_and_its_partitions(self):
        broker = self.broker(
            *[Topic(name, abandoned("gone")) for name in ("orders-partition-0", "orders-partition-archive")]
        )
        plan = json.loads(self.plan(broker, "--topic", topic_name("orders"), "--format", "json"))
        self.assertEqual(
            [entry["topic"] for entry in plan["remove"] + plan["skipped"]], [topic_name("orders-partition-0")]
        )

    def test_topic_policy_decides_whether_the_topic_is_deleted(self):
        broker = self.broker(Topic("a", abandoned("inherits")), Topic("b", abandoned("overrides")))
        broker.override(
            f"/admin/v2/namespaces/{NAMESPACE}", body='{"inactive_topic_policies":{"deleteWhileInactive":true}}'
        )
        broker.override(topic_path("b", "inactiveTopicPolicies"), body='{"deleteWhileInactive":false}')
        self.assertEqual(
            {
                entry["subscription"]: (entry["last_subscription"], entry["topic_deleted"])
                for entry in json.loads(self.plan(broker, "--format", "json"))["remove"]
            },
            {"inherits": (True, True), "overrides": (True, False)},
        )

    def test_broker_that_never_deletes_inactive_topics_overrides_the_namespace_policy(self):
        broker = self.broker(Topic("a", abandoned("gone")))
        broker.configuration["brokerDeleteInactiveTopicsEnabled"] = "false"
        broker.override(
            f"/admin/v2/namespaces/{NAMESPACE}", body='{"inactive_topic_policies":{"deleteWhileInactive":true}}'
        )
        [entry] = json.loads(self.plan(broker, "--format", "json"))["remove"]
        self.assertEqual((entry["last_subscription"], entry["topic_deleted"]), (True, False))


class Command(Case):
    def test_plan_from_a_recording_has_the_same_cursors_and_sizes_as_its_replay(self):
        result = run("plan", "--from", RECORDING, "--set", "detect.abandoned_after=5s", "--format", "json")
        self.assertRegex(
            result.err,
            r"(?s)lists 4 subscriptions in \d groups. Approving the whole plan would free 78.9 kB.*Skipped: 3\.",
        )
        replayed = run("replay", RECORDING, "--set", "detect.abandoned_after=5s", "--format", "json").json()["cursors"]
        expected = {
            (cursor["topic"], cursor["cursor"], cursor["mark_delete"])
            for cursor in replayed
            if cursor["state"] == "abandoned" and not cursor["protection"]
        }
        entries, skipped = result.json()["remove"], result.json()["skipped"]
        self.assertEqual(len(entries), 5)
        self.assertEqual(
            [(entry["topic"], "connected reader" in entry["reason"]) for entry in skipped],
            [("persistent://acme/live/orders", True)] * 3,
        )
        self.assertEqual({(entry["topic"], entry["subscription"], entry["mark_delete"]) for entry in entries}, expected)
        totals = {cursor["topic"]: cursor["topic_reclaimable_bytes"] for cursor in replayed}
        sums = {
            topic: sum(entry["frees_bytes"] for entry in entries if entry["topic"] == topic) for topic, _, _ in expected
        }
        self.assertEqual(sums, {topic: totals[topic] for topic in sums})

    def test_topic_with_a_slash_in_its_name_is_planned_without_expiration_advice(self):
        recording = ROOT / "tests" / "integration" / "cases" / "field" / "slash-in-topic.ndjson"
        result = run("plan", "--from", recording, "--abandoned-after", "10m")
        self.assertIn("The plan lists 1 subscription", result.err)
        self.assertNotIn("expiration", result.out)

    def test_out_option_accepts_a_dash_for_stdout_and_writes_through_a_symlink(self):
        text = run("plan", "--from", RECORDING).out
        self.assertEqual(run("plan", "--from", RECORDING, "--out", "-").out, text)
        with Folder() as folder:
            file = folder.write("plan.yaml", "old\n")
            link = folder.path / "link.yaml"
            link.symlink_to(file)
            self.assertEqual(run("plan", "--from", RECORDING, "--out", str(link)).code, 0)
            self.assertEqual((file.read_text(), link.is_symlink()), (text, True))
            self.assertEqual(sorted(folder.path.iterdir()), [link, file])

    def test_out_option_refuses_to_overwrite_an_input_file(self):
        text = pathlib.Path(RECORDING).read_text()
        with Folder() as folder:
            file = folder.write("days.ndjson", text)
            part = folder.write("other.part", text)
            config = folder.write("tidemark.yml", "clusters: [{url: 'http://127.0.0.1:1'}]\n")
            (folder.path / "link").symlink_to(file)
            os.link(file, folder.path / "hard")
            before = sorted((item.name, item.read_text()) for item in folder.path.iterdir())
            for out in ("days.ndjson", "link", "hard"):
                for command in (["plan", "--from", file], ["plan", "--what-if", "expire=7d", "--from", file]):
                    with self.subTest(out=out, command=command):
                        result = run(*command, "--out", str(folder.path / out))
                        self.assertEqual((result.code, len(result.err.splitlines())), (2, 1), result)
                        self.assertIn(str(file), result.err)
            self.assertEqual(run("plan", "--from", part, "--out", str(folder.path / "other")).code, 2)
            self.assertEqual(run("plan", "--config", config, "--out", str(config)).code, 2)
            self.assertEqual(run("record", "--config", config, "--out", str(config)).code, 2)
            self.assertEqual(sorted((item.name, item.read_text()) for item in folder.path.iterdir()), before)

    @unittest.skipUnless(os.path.exists("/dev/full"), "no /dev/full")
    def test_plan_exits_with_2_if_there_is_no_space_for_its_output_file(self):
        result = run("plan", "--from", RECORDING, "--out", "/dev/full")
        self.assertEqual(
            (result.code, result.err), (2, "tidemark: /dev/full: cannot be written: No space left on device\n")
        )

    def test_invalid_arguments_exit_with_2_and_name_the_problem(self):
        for arguments, message in (
            (["--from", RECORDING, "--cluster", "nope"], "--cluster"),
            (["--from", RECORDING, "--min-bytes", "big"], "--min-bytes"),
            (["--from", RECORDING, "--what-if", "expire=7d", "--include", "replicated"], "--include"),
            (["--from", RECORDING, "--out", "/"], "/: cannot be written: Is a directory"),
            (
                ["--from", RECORDING, "--out", "/nowhere/plan.yaml"],
                "/nowhere/plan.yaml: cannot be written: No such file or directory",
            ),
            (["--from", RECORDING, "http://localhost:1"], "not both"),
            ([], "no cluster"),
            (["--from", "/nowhere"], "/nowhere"),
            (["--from", RECORDING, "--out", "/nowhere/plan.yaml"], "/nowhere/plan.yaml"),
            (["--include", "shadow", "--from", RECORDING], "shadow"),
        ):
            result = run("plan", *arguments)
            self.assertEqual((result.code, result.out), (2, ""), result)
            self.assertIn(message, result.err)


@pytest.mark.parametrize("topic", ["__amqp_exchange__orders", "__amqp_queue__billing-partition-0"])
def test_cursor_of_an_amqp_queue_is_protected(cleanup, topic):
    plan = cleanup.plan(Topic(topic, abandoned("billing")), Topic("__heartbeat", abandoned("sink"), live()))
    assert listed(plan) == ["sink"] and "AMQP" in plan["skipped"][0]["reason"]
