"""The stages of tests/run.sh, its help, the weekly workflow and the documentation agree."""
import re
import subprocess

import yaml

from support.program import ROOT

SCRIPT = ROOT / "tests/run.sh"
STAGES = re.findall(r"^stage_(\w+)\(\)", SCRIPT.read_text(), re.M)


def test_help_lists_every_stage():
    """--all and --extended run the stages that the help lists."""
    assert re.findall(r"^  ([a-z]\w*)", subprocess.check_output([SCRIPT, "--help"], text=True), re.M) == STAGES


def test_weekly_workflow_runs_every_stage():
    workflow = yaml.safe_load((ROOT / ".github/workflows/weekly.yml").read_text())
    assert workflow["jobs"]["extended"]["strategy"]["matrix"]["stage"] == STAGES


def test_documentation_and_workflows_name_existing_stages():
    files = [ROOT / ".ci/run", *ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob(".github/workflows/*.yml")]
    commands = [command for file in files for command in re.findall(r"tests/run\.sh((?: (?:--)?\w+)+)", file.read_text())]
    assert commands and set("".join(commands).split()) <= {*STAGES, "default", "--all", "--extended", "--help"}
