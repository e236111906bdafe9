"""`tidemark replay` honors a configured detect.held_min_bytes, and says when it applies no threshold."""
import pathlib

from support.program import run

RECORDING = str(pathlib.Path(__file__).parents[1] / "cases/edited/held-bytes.ndjson")


def count_held(*arguments):
    findings = run("replay", RECORDING, "--format", "json", *arguments).json()["findings"]
    return sum(finding["rule"] == "held_without_cursor" for finding in findings)


def test_held_min_bytes_on_the_command_line_hides_smaller_findings():
    assert count_held("--set", "detect.held_min_bytes=1") > 0
    assert count_held("--set", "detect.held_min_bytes=100TiB") == 0


def test_held_min_bytes_in_a_configuration_file_hides_smaller_findings(tmp_path):
    config = tmp_path / "tidemark.yml"
    config.write_text("detect: {held_min_bytes: 100TiB}")
    assert count_held("--config", str(config)) == 0


def test_replay_says_that_it_shows_findings_of_any_size_unless_held_min_bytes_is_set():
    assert "findings of any size" in run("replay", RECORDING).err
    assert run("replay", RECORDING, "--set", "detect.held_min_bytes=1").err == ""
