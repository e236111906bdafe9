"""The first screen claims no more than was read. The recordings in partly_read/ show one Pulsar 4.0.7 cluster that fills in two days.

complete   All requests succeed.
ledgers    internalStats and internal-info fail for the topics with two thirds of the data.
one-topic  Requests time out for the topic that has 19% of the data and most of the growth.
retention  The policy requests fail for a topic with an abandoned subscription.
restarted  The broker has restarted, and has not loaded the topics.
"""

import lzma
import pathlib
import re

import pytest

from support.program import run


@pytest.fixture
def screen(tmp_path):
    """Returns a function that replays a recording and returns the output on one line."""

    def replay(name, *arguments):
        packed = pathlib.Path(__file__).parent / "partly_read" / f"{name}.ndjson.xz"
        (tmp_path / packed.stem).write_bytes(lzma.decompress(packed.read_bytes()))
        return " ".join(run("replay", tmp_path / packed.stem, *arguments).out.split())

    return replay


def test_complete_scan_has_no_caveat(screen):
    text = screen("complete")
    assert "so a disk may" not in text and "would leave the disk about" in text and "whole cluster" not in text


UNKNOWN_GROWTH = r"is unknown for \d+% of the stored data, so a disk may fill sooner"


@pytest.mark.parametrize(
    "name, caveat",
    [
        ("ledgers", UNKNOWN_GROWTH),
        ("retention", UNKNOWN_GROWTH),
        ("one-topic", "does not return, it fills in about 22 hours"),
    ],
    ids=["ledgers", "retention", "an earlier date outranks the unknown growth"],
)
def test_partly_read_topics_add_a_caveat_and_steps_promise_no_date(screen, name, caveat):
    top, _, steps = screen(name, "--all").partition("Next step")
    assert re.search(caveat, top.partition("Used space")[0])
    assert not any(claim in steps for claim in ("enough", "in about", "last over")), steps


def test_last_ledgers_of_unloaded_topics_are_not_called_orphans(screen):
    text = screen("restarted", "--all")
    assert "orphan" not in text.replace("orphan_ledgers", "") and "Force a compaction" not in text


def test_replay_of_one_namespace_does_not_report_the_other_namespaces_topics_as_missing(screen):
    assert "stale_topic_metadata" not in screen("complete", "--namespace", "ops/audit", "--all")
