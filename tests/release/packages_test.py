"""Checks the files in dist/, installs the packages in clean roots, and lints the workflows that publish them."""

import re
import shutil
import subprocess
import tarfile

import pytest
import yaml

from support.helm import CHART, render, run_tool, tool
from support.program import ROOT
from support.release import (
    ARCHITECTURES,
    DIST,
    HOST_ARCH,
    PROCESSORS,
    VERSION,
    Root,
    needs_root,
    output_of,
    unpack_tarball,
)

CONFIG = "/etc/tidemark/tidemark.yml"
UNIT = "/usr/lib/systemd/system/tidemark.service"
STATIC_LINKING_TAGS = {"embedded-library", "shared-library-lacks-prerequisites", "statically-linked-binary"}


def deb(arch=HOST_ARCH):
    return DIST / f"tidemark_{VERSION}-1_{arch}.deb"


def rpm(arch=HOST_ARCH):
    return DIST / f"tidemark-{VERSION}-1.{PROCESSORS[arch]}.rpm"


def files_named_tidemark(root):
    return sorted(str(path.relative_to(root.path)) for path in root.path.rglob("*tidemark*"))


def assert_has_guides(folder, program):
    """Checks that `folder` has every guide that the program's messages refer to, and every file that a user guide links to."""
    guides = set(re.findall(rb"docs/[\w/-]+\.md", program.read_bytes()))
    assert guides and [guide for guide in guides if not (folder / guide.decode()).is_file()] == []
    assert not (folder / "docs/development").exists() and not (folder / "CONTRIBUTING.md").exists()
    pages = [*folder.glob("*.md"), *folder.glob("docs/**/*.md")]
    links = [(page, link) for page in pages for link in re.findall(r"\]\(([^)#:]+)[)#]", page.read_text())]
    assert links and [(page.name, link) for page, link in links if not (page.parent / link).exists()] == []


def assert_installed(root, zsh_folder):
    assert_has_guides(root / "/usr/share/doc/tidemark", root / "/usr/bin/tidemark")
    assert root.run("/usr/bin/tidemark-cleanup", "--version").startswith(f"tidemark-cleanup {VERSION} ")
    assert 'ExecStart="/usr/bin/tidemark" serve' in (root / UNIT).read_text()
    for name in (
        "man/man1/tidemark.1.gz",
        "man/man1/tidemark-scan.1.gz",
        "bash-completion/completions/tidemark",
        f"zsh/{zsh_folder}/_tidemark",
        "tidemark/config/example.yml",
        "tidemark/prometheus/tidemark.rules.yml",
    ):
        assert (root / f"/usr/share/{name}").is_file()
    assert list(root.path.glob("usr/share/*/tidemark/third-party-licenses.txt"))


def test_checksums_cover_exactly_the_expected_files():
    expected = {f"tidemark-{VERSION}.tgz", "third-party-licenses.txt"}
    for arch in ARCHITECTURES:
        expected |= {f"tidemark-{VERSION}.linux-{arch}.tar.gz", deb(arch).name, rpm(arch).name}
    assert {path.name for path in DIST.iterdir()} == expected | {"sha256sums.txt"}
    assert set(output_of("sha256sum", "--check", "sha256sums.txt", cwd=DIST).splitlines()) == {
        f"{name}: OK" for name in expected
    }


def test_tarball_has_the_guides(tmp_path):
    folder = unpack_tarball(tmp_path)
    assert_has_guides(folder, folder / "tidemark")


def test_tarball_has_the_licenses_of_the_bundled_libraries(tmp_path):
    folder = unpack_tarball(tmp_path)
    assert list(tmp_path.iterdir()) == [folder] and (folder / "LICENSE").is_file()
    sections = re.findall(r"^======== (\S+)", (folder / "third-party-licenses.txt").read_text(), re.M)
    for name in (
        "boost",
        "chart.js",
        "cli11",
        "fmtlib",
        "gcc",
        "glibc",
        "libxcrypt",
        "libzstd",
        "node-react",
        "openssl",
        "prometheus-cpp",
        "protobuf",
        "rapidjson",
        "re2",
        "simdjson",
        "spdlog",
        "utf8proc",
        "xxhash",
        "yaml-cpp",
        "zlib",
        "LGPL-2.1",
    ):
        assert any(name in section for section in sections), name


@pytest.mark.parametrize("arch", ARCHITECTURES)
def test_lintian_finds_no_error_except_static_linking(arch):
    result = subprocess.run(["lintian", "--fail-on", "none", deb(arch)], capture_output=True, text=True, timeout=600)
    assert result.returncode == 0, result.stderr
    assert set(re.findall(r"^E: tidemark: (\S+)", result.stdout, re.M)) <= STATIC_LINKING_TAGS, result.stdout


@pytest.fixture(scope="module")
def newer_deb(tmp_path_factory):
    folder = tmp_path_factory.mktemp("newer")
    output_of("dpkg-deb", "--raw-extract", deb(), folder / "files")
    control = folder / "files/DEBIAN/control"
    control.write_text(control.read_text().replace(f"Version: {VERSION}-1", f"Version: {VERSION}-2"))
    output_of("dpkg-deb", "-Znone", "--build", folder / "files", folder / "new.deb")
    return folder / "new.deb"


@pytest.fixture(params=["bookworm", "trixie"])
def debian(request, tmp_path):
    root = Root(tmp_path / "root")
    root.path.mkdir()
    output_of("tar", "-xf", output_of(ROOT / "tests/support/debian_root.sh", request.param).strip(), "-C", root.path)
    yield root
    shutil.rmtree(root.path)


@needs_root
def test_deb_installs_upgrades_and_purges(debian, newer_deb, broker):
    shutil.copy(deb(), debian / "old.deb")
    shutil.copy(newer_deb, debian / "new.deb")
    debian.run("dpkg", "--install", "/old.deb")
    assert_installed(debian, "vendor-completions")

    # systemd creates this layout for a service with DynamicUser.
    state = debian / "/var/lib/private/tidemark"
    state.mkdir(parents=True)
    (debian / "/var/lib/tidemark").symlink_to("private/tidemark")
    debian.write(CONFIG, (debian / CONFIG).read_text().replace("http://localhost:8080", broker.url))
    with debian.serve("--config", CONFIG):
        pass
    assert list(state.iterdir())
    saved = {path: path.read_bytes() for path in [debian / CONFIG, *state.iterdir()]}

    debian.run("dpkg", "--install", "/new.deb")
    assert debian.run("dpkg-query", "--show", "tidemark").split() == ["tidemark", f"{VERSION}-2"]
    assert {path: path.read_bytes() for path in saved} == saved
    debian.run("dpkg", "--remove", "tidemark")
    assert {path: path.read_bytes() for path in saved} == saved
    debian.run("dpkg", "--purge", "tidemark")
    assert files_named_tidemark(debian) == []


@needs_root
def test_purge_empties_a_mounted_state_directory(tmp_path):
    state = tmp_path / "var/lib/tidemark"
    state.mkdir(parents=True)
    script = 'mount -t tmpfs tmpfs "$1" && touch "$1/history" && DPKG_ROOT=$2 sh "$3" purge && ls -A "$1"'
    assert (
        output_of("unshare", "--mount", "sh", "-c", script, "sh", state, tmp_path, ROOT / "deploy/release/deb/postrm")
        == ""
    )


@needs_root
def test_rpm_installs_into_an_empty_root(tmp_path):
    root = Root(tmp_path)
    output_of("rpm", "--root", root.path, "--install", rpm())
    assert_installed(root, "site-functions")
    assert output_of("rpm", "--root", root.path, "--query", "--configfiles", "tidemark").split() == [CONFIG]
    output_of("rpm", "--root", root.path, "--erase", "tidemark")
    assert files_named_tidemark(root) == []


def test_chart_is_what_helm_would_package(tmp_path):
    def contents(path):
        with tarfile.open(path) as archive:
            files = {member.name: archive.extractfile(member).read() for member in archive}
        return {
            **files,
            "tidemark/Chart.yaml": yaml.safe_load(files["tidemark/Chart.yaml"]),
        }  # Helm reformats this file

    name = f"tidemark-{VERSION}.tgz"
    run_tool("helm", "package", CHART, "--destination", tmp_path)
    assert contents(DIST / name) == contents(tmp_path / name)
    assert render(chart=DIST / name) == render()


def test_workflows_are_valid():
    output_of(tool("actionlint"), *ROOT.glob(".github/workflows/*.yml"), cwd=ROOT)
