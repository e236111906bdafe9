"""Compares the screens and messages that the guides show with those of the programs."""

import os
import pathlib
import re
import subprocess

import pytest

from support.demo import running_demo
from support.program import BINARY, ROOT
from support.waiting import SLOWDOWN

CHECKED_ELSEWHERE = {
    "tutorial.md",  # e2e/tutorial_test.py
    "cleanup.md",  # daemon/cleanup/guide_test.py
    "detection.md",  # unit/pulsar/retention/documented_example_test.cc
}


def screens(page):
    return re.findall(r"(?ms)^```text\n(.*?)^```", page.read_text())


GUIDES = [ROOT / "README.md", *ROOT.glob("docs/*.md"), *ROOT.glob("docs/runbooks/*.md")]
WITH_SCREENS = sorted(page for page in GUIDES if page.name not in CHECKED_ELSEWHERE and screens(page))


def masked(line):
    """Masks what depends on the demo's ports and on the time of day: numbers, bar lengths and column widths."""
    return " ".join(re.sub("█+", "█", re.sub(r"\d+(\.\d+)?", "N", line)).split())


def missing_lines(screen, output):
    """Returns the lines of `screen`, starting with the first that `output` lacks or has in another order."""
    wanted = [line for line in screen.splitlines() if line]
    for line in output.splitlines():
        if wanted and masked(wanted[0]) == masked(line):
            wanted.pop(0)
    return wanted


def first_column(page, heading):
    table = (ROOT / page).read_text().partition(f"\n## {heading}\n")[2].partition("\n#")[0]
    return re.findall(r"(?m)^\| (.*?) \|", table)[1:]


@pytest.fixture(scope="module")
def demo_output(tmp_path_factory):
    """The demo's scan, followed by the output of the plan that it suggests and of that plan's cleanup."""
    folder = tmp_path_factory.mktemp("demo")
    with running_demo(folder):
        scan = (folder / "demo.log").read_text()
        plan = re.findall(r"(?m)^ +(tidemark plan .*)", scan.replace("\\\n", ""))[0]
        return scan + subprocess.check_output(
            ["sh", "-c", f"{plan} && tidemark-cleanup plan.yaml --apply --compact --approve '*' --yes"],
            cwd=folder,
            env={**os.environ, "PATH": f"{pathlib.Path(BINARY).parent}:{os.environ['PATH']}"},
            stderr=subprocess.STDOUT,
            text=True,
            timeout=300 * SLOWDOWN,
        )


@pytest.mark.parametrize("page", WITH_SCREENS, ids=lambda page: page.name)
def test_screens_are_those_of_the_demo(page, demo_output):
    for screen in screens(page):
        assert missing_lines(screen, demo_output) == [], demo_output


def test_a_stale_screen_is_reported():
    output = "Disk 74% full.\n  Remainder   6%  █\n"
    assert missing_lines("Disk 73% full.\n\nRemainder 11% ██\n", output) == []
    assert missing_lines("Disk 74% full.\nOther 6% █\n", output) == ["Other 6% █"]
    assert missing_lines("Remainder 6% █\nDisk 74% full.\n", output) == ["Disk 74% full."]


def test_disk_guide_explains_every_bar():
    causes = (ROOT / "docs/reference/causes.md").read_text()
    bars = set(re.findall(r"(?m)^\| [^|]*\. \| (.*?) \|", causes))
    assert bars and set(first_column("docs/disk-full.md", "Storage by cause")) == bars


def test_recovery_guide_quotes_the_messages_of_the_cleanup():
    files = [*ROOT.glob("lib/**/*.cc"), *ROOT.glob("daemon/cleanup/*.cc")]
    sources = "".join(path.read_text() for path in files)
    quoted = first_column("docs/bookie-recovery.md", "The cleanup refuses a bookie")
    sources = re.sub(r"\{[^{}]*\}%", "N%", sources)  # The guide writes N for a percentage.
    assert quoted and [message for message in quoted if f'"{message}' not in sources] == []
