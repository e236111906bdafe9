"""The scan, the plan, the dry run and the prompt word the outcome of a removal in the same sentence."""

import re

import pytest

from integration.daemon.cleanup.plan_file import QUESTION
from support.daily_topic import DailyTopic
from support.fake_bookie import Bookie
from support.fake_broker import Subscription
from support.headline import headline_of
from support.program import run

OUTCOME = re.compile(r" would (?:leave the disk|free) .*?\.(?=\s|$)")
DAYS = 20


@pytest.fixture
def bookie(broker):
    broker.configuration.update(managedLedgerDefaultEnsembleSize="1", managedLedgerDefaultWriteQuorum="1")
    with Bookie(88) as running:
        running.configuration["majorCompactionThreshold"] = "0.8"
        yield running


def urls(*bookies):
    return [f"--set=clusters.0.bookies.urls.{i}={bookie.url}" for i, bookie in enumerate(bookies)]


def leaks(*gb_per_day):
    """Returns one topic with a leak for each rate. A bookie's disk has 50 GB."""
    return [
        DailyTopic(
            name,
            Subscription(name, backlog=100 * DAYS - 10, idle_days=DAYS),
            days=DAYS,
            gb=gb,
            first_ledger=100 * i + 10,
        )
        for i, (name, gb) in enumerate(zip("abcd", gb_per_day, strict=False))
    ]


def outcome(text, subject):
    """Returns what follows the subject in its sentence, or None if `text` has no such sentence."""
    found = re.search(f"{subject}({OUTCOME.pattern})", text)
    return found and found[1]


def outcomes_before_each_question(cleanup, answers):
    questions = cleanup.review(*answers, "no", code=2).split(QUESTION)[:-1]
    return [outcome(text, "approved so far") for text in questions]


@pytest.mark.parametrize(
    "threshold, gb_per_day, expected",
    [
        ("0.8", 2, " would leave the disk about 8% full, and would free 40.0 GB."),
        (
            "0.5",
            1,
            " would free 20.0 GB, which may be too little for the bookies to compact (majorCompactionThreshold=0.5).",
        ),
        (None, 0.4, " would free 8.0 GB, which may be too little for the bookies to compact."),
    ],
    ids=["a promise", "a threshold that was read", "a threshold that is unknown"],
)
def test_every_output_has_the_same_outcome(cleanup, broker, bookie, threshold, gb_per_day, expected):
    del bookie.configuration["majorCompactionThreshold"]
    if threshold:
        bookie.configuration["majorCompactionThreshold"] = threshold
    cleanup.plan(*leaks(gb_per_day), arguments=urls(bookie))
    assert outcome(headline_of(run("scan", broker.url, *urls(bookie)).out), "Removing them") == expected
    assert outcome(cleanup.summary, "Approving the whole plan") == expected
    assert outcome(cleanup.run().out, "The approved removals") == expected
    assert outcome(cleanup.review("no", code=2), "The approved removals") == expected


def test_prompt_shows_the_outcome_of_the_groups_approved_so_far(cleanup, bookie):
    cleanup.plan(*leaks(1, 0.5, 0.01), arguments=urls(bookie), approve=False)
    first = " would leave the disk about 48% full, and would free 20.0 GB."
    both = " would leave the disk about 28% full, and would free 30.0 GB."
    assert outcomes_before_each_question(cleanup, "yyn") == [None, first, both]
    assert outcomes_before_each_question(cleanup, "yny") == [None, first, first]


def test_approved_group_that_the_checks_keep_does_not_count(cleanup, broker, bookie):
    cleanup.plan(*leaks(1, 0.5, 0.01), arguments=urls(bookie), approve=False)
    broker.topics[0].subscriptions[1].consumers = 1
    assert (
        outcomes_before_each_question(cleanup, "yyy")[-1]
        == " would leave the disk about 68% full, and would free 10.0 GB."
    )


def test_no_usage_is_promised_if_the_bookies_hold_unequal_amounts(cleanup, broker, bookie):
    """The fullest bookie may hold none of the leak."""
    with Bookie(70) as second, Bookie(70) as third:
        for other in second, third:
            other.configuration["majorCompactionThreshold"] = "0.8"
        cleanup.plan(*leaks(3), arguments=urls(bookie, second, third))
        expected = (
            " would free 60.0 GB; the effect on each disk is unknown, because the bookies hold unequal amounts of data."
        )
        assert outcome(cleanup.summary, "Approving the whole plan") == expected
        assert expected in headline_of(run("scan", broker.url, *urls(bookie, second, third)).out)
