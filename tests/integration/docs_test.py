"""Checks the hand-written documentation. Unit tests check the generated reference pages."""

import pathlib
import re
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("deploy/**/*.md")])
OPTION = re.compile(r"--[a-z][\w.-]*\w")
each_page = pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))


def prose(page):
    return re.sub(r"^ *```.*?^ *```", "", page.read_text(), flags=re.M | re.S)


def anchors(page):
    """Returns the page's explicit anchors, and those that GitHub generates for its headings."""
    return set(re.findall(r'<a id="([\w-]+)">', prose(page))) | {
        re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        for heading in re.findall(r"^#+ (.*)", prose(page), re.M)
    }


def broken_links(page):
    for link in re.findall(r"\]\((?![a-z]+:)([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
        path, _, anchor = link.partition("#")
        target = page.parent / path if path else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            yield link


def metric_names(page):
    return {re.sub(r"_(bucket|sum|count)$", "", name) for name in re.findall(r"`(tidemark_\w+)[`{ ]", page.read_text())}


@each_page
def test_links_resolve(page):
    assert list(broken_links(page)) == []


def test_broken_links_are_reported(tmp_path):
    page = tmp_path / "page.md"
    page.write_text(
        "# A heading\n[a](#a-heading) [b](page.md#other) [c](missing.md) [d](https://example.org) `[e](code)`"
    )
    assert list(broken_links(page)) == ["page.md#other", "missing.md"]


def dead_references(text):
    """Returns the pages and anchors that `text` names, as a path under docs/ or as a runbook's URL, and that do not exist."""
    text = text.replace("https://runbooks.example.com/tidemark/", "docs/runbooks/")
    references = re.findall(r"\b(docs/[\w/-]+\.md)(?:#([\w-]+))?", text)
    sections = re.findall(r'"([A-Z][^"\n]+)" in (docs/[\w/-]+\.md)', text)
    references += [(path, title.lower().replace(" ", "-")) for title, path in sections]
    return [
        f"{path}#{anchor}"
        for path, anchor in references
        if not (ROOT / path).is_file() or (anchor and anchor not in anchors(ROOT / path))
    ]


def test_dead_references_are_reported():
    text = 'docs/cleanup.md#approve, docs/gone.md, "No title" in docs/scale.md, https://runbooks.example.com/tidemark/stuck.md#x'
    assert dead_references(text) == ["docs/gone.md#", "docs/runbooks/stuck.md#x", "docs/scale.md#no-title"]


@pytest.mark.parametrize("folder", ["lib", "daemon", "deploy", "config"])
def test_pages_that_the_sources_name_exist(folder):
    files = [path for path in (ROOT / folder).rglob("*") if path.is_file() and path.suffix != ".pyc"]
    dead = {str(path): dead_references(path.read_text(errors="replace")) for path in files}
    assert files and {path: references for path, references in dead.items() if references} == {}


def test_pages_that_a_release_names_exist():
    released = (ROOT / "tests/data/released/doc_links.txt").read_text()
    assert "docs/runbooks/storage.md#tidemarkdatanotdeleted" in released
    assert dead_references(released) == []


@each_page
def test_mentioned_metrics_exist(page):
    assert metric_names(page) - metric_names(ROOT / "docs/reference/metrics.md") == set()


def test_every_command_is_documented(tidemark):
    help_text = subprocess.check_output([tidemark, "--help"], text=True)
    commands = re.findall(r"^  ([a-z]+)  ", help_text, re.M)
    table = (ROOT / "docs/reference/commands.md").read_text().split("\n## ")[0]
    assert sorted(commands) == sorted(re.findall(r"^\| `(\w+)`", table, re.M))


@each_page
def test_options_in_commands_exist(page, tidemark):
    text = page.read_text().replace("\\\n", "")
    for suffix, command, arguments in re.findall(
        r"(?:^ *|`|sudo | -- )tidemark(?:(-cleanup)| ([a-z]+))( [^`|#\n]*)", text, re.M
    ):
        help_text = subprocess.check_output([tidemark + suffix, *command.split(), "--help"], text=True)
        assert set(OPTION.findall(arguments)) <= set(OPTION.findall(help_text)), (
            f"tidemark{suffix} {command}{arguments}"
        )


@each_page
def test_mentioned_configuration_keys_exist(page):
    keys = {
        key.replace("[]", "")
        for key in re.findall(r"^\| `(\S+)`", (ROOT / "docs/reference/configuration.md").read_text(), re.M)
    }
    sections = "|".join({key.partition(".")[0] for key in keys} - {"web"})  # The Helm chart has its own `web` section.
    mentioned = re.findall(
        rf"(?:`|--set '?)(?:config\.)?((?:{sections})(?:\[\]|\.\d+)?(?:\.[a-z_0-9]+)+)[`=:]", page.read_text()
    )
    names = {re.sub(r"\[\]|\.\d+", "", name) for name in mentioned}
    assert {name for name in names if not any(f"{key}.".startswith(f"{name}.") for key in keys)} == set()


@each_page
def test_configuration_examples_are_valid(page, tidemark, tmp_path):
    sections = set(re.findall(r"^## (\w+)", (ROOT / "docs/reference/configuration.md").read_text(), re.M))
    for example in re.findall(r"^```yaml\n(.*?)^```", page.read_text(), re.M | re.S):
        if example.partition(":")[0] in sections - {"web"}:  # The Helm chart has its own `web` section.
            (tmp_path / "example.yml").write_text(example)
            # replay validates the configuration before it opens the recording, and contacts no cluster.
            result = subprocess.run(
                [tidemark, "replay", "missing.ndjson", "--config", "example.yml"],
                cwd=tmp_path,
                capture_output=True,
                text=True,
            )
            assert "missing.ndjson" in result.stderr, example


SCAN_ALL = r"tidemark scan .*--all"
WHAT_IF = r"tidemark plan .*--what-if expire="


@pytest.mark.parametrize(
    "words, command, rule",
    [
        ("cursor leak", "tidemark scan", "abandoned"),
        ("Topic has active subscriptions", SCAN_ALL, "deletion_blocked"),
        ("Topic has active producers/subscriptions", SCAN_ALL, "deletion_blocked"),
        ("markDeletePosition", "tidemark explain ", None),
        ("lastConfirmedEntry", "tidemark explain ", None),
        ("subscriptionExpirationTimeMinutes", WHAT_IF, "expiration_unset"),
        ("namespaces set-subscription-expiration-time", WHAT_IF, "expiration_unset"),
        ("2.8.1", WHAT_IF, "expiration_legacy_zero"),
        ("remove-subscription-expiration-time", WHAT_IF, "expiration_legacy_zero"),
        ("messageTTL", SCAN_ALL, "ttl_retention"),
        ("ZooKeeper", SCAN_ALL, "stale_topic_metadata"),
        ("bookie_ledger_dir", "tidemark scan", None),
        ("bookie_SERVER_STATUS", "tidemark scan", "bookie_read_only"),
        ("600,000 topics", "tidemark scan ", None),
    ],
)
def test_a_search_for_pulsars_words_leads_to_a_command(words, command, rule):
    """The first section that has the words must have the command, and name the rule or state that it reports."""
    sections = (ROOT / "docs/symptoms.md").read_text().split("\n## ")[1:]
    section = next((section for section in sections if words in section), "")
    commands = "".join(re.findall(r"^```sh\n(.*?)^```", section, re.M | re.S))
    assert re.search(f"^{command}", commands, re.M), section
    if rule:
        assert f"`{rule}`" in section
        assert re.search(rf"^(\||###) `{rule}`", (ROOT / "docs/reference/rules.md").read_text(), re.M)


def test_the_readme_lists_every_page():
    table = (ROOT / "README.md").read_text().partition("\n## Documentation\n")[2]
    listed = {ROOT / path for path in re.findall(r"\]\(([^)#]+)", table)}
    assert {page for page in ROOT.glob("docs/**/*.md") if page.parent.name != "runbooks"} - listed == set()
