"""Checks how deploy/install.sh chooses between apt and conda, and the download of Chart.js. The package managers are stubs."""

import re
import shutil
import subprocess

import pytest

from support.program import ROOT

APT = {"apt-get": 'echo "$(umask) $SUDO_USER $*" >>"$HOME/apt.calls"', "apt-cache": "echo Candidate: 1"}
SUDO = {"sudo": '[ "$1" = -n ] || SUDO_USER=operator exec "$@"'}
CONDA = """echo "$*" >>"$HOME/conda.calls"
           while [ "$1" != --prefix ]; do shift; done
           mkdir -p "$2/bin" "$2/ssl" && : >"$2/ssl/cacert.pem" && cp "$HOME/bin/openssl" "$2/bin/" """


class Host:
    """A checkout on a system without packages, whose user is not root and has umask 077."""

    def __init__(self, folder):
        self.folder = folder
        shutil.copytree(ROOT / "deploy", folder / "deploy")
        (folder / "tests").mkdir()
        for name in ("environment.yml", "tests/run.sh"):
            shutil.copy(ROOT / name, folder / name)
        (folder / "bin").mkdir()
        for name in ("bash", "cat", "cp", "dirname", "env", "mkdir", "mktemp", "nproc", "realpath", "rm", "sed"):
            (folder / "bin" / name).symlink_to(shutil.which(name))
        self.add_programs({"openssl": "cat >/dev/null"})

    def add_programs(self, scripts):
        for name, script in scripts.items():
            (self.folder / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.folder / "bin" / name).chmod(0o755)

    def run(self, *command, status=0, **variables):
        environment = {
            "PATH": self.folder / "bin",
            "HOME": self.folder,
            "EUID": "1000",
            **variables,
        }  # bash takes EUID from here
        result = subprocess.run(command, cwd=self.folder, env=environment, umask=0o077, capture_output=True, text=True)
        assert result.returncode == status, result
        return result

    def calls(self, program):
        log = self.folder / f"{program}.calls"
        return log.read_text() if log.exists() else ""


@pytest.fixture
def host(tmp_path):
    return Host(tmp_path)


def test_apt_is_preferred_and_installs_files_that_all_users_can_read(host):
    host.add_programs(APT | SUDO | {"micromamba": CONDA})
    host.run("deploy/install.sh")
    assert re.fullmatch(r"0022 operator .* update\n0022 operator .* install .* cmake .*\n", host.calls("apt"))
    assert host.calls("conda") == ""


@pytest.mark.parametrize(
    "programs",
    [
        pytest.param({}, id="no apt"),
        pytest.param(APT, id="no sudo"),
        pytest.param(APT | {"sudo": "exit 1"}, id="sudo refuses"),
        pytest.param(APT | SUDO | {"apt-cache": "echo 'Candidate: (none)'"}, id="old distribution"),
    ],
)
@pytest.mark.parametrize("conda", ["micromamba", "mamba", "conda"])
def test_conda_installs_once_where_apt_cannot(host, programs, conda):
    host.add_programs(programs | {conda: CONDA})
    host.run("deploy/install.sh")
    host.run("deploy/install.sh", "test", "pulsar")
    assert re.fullmatch(r"create .*/build/conda .* gxx .* openjdk .*\n", host.calls("conda"))


def test_conda_is_found_through_the_conda_exe_variable(host):
    host.add_programs({"elsewhere": CONDA})
    host.run("deploy/install.sh", CONDA_EXE=host.folder / "bin/elsewhere")
    assert host.calls("conda")


def test_a_package_added_to_the_environment_is_installed(host):
    host.add_programs({"conda": CONDA})
    host.run("deploy/install.sh")
    with open(host.folder / "environment.yml", "a") as file:
        file.write("  - added >=1\n")
    host.run("deploy/install.sh")
    assert re.fullmatch(r"create .*\ninstall .* added >=1\n", host.calls("conda"))


def test_lint_tools_are_not_installed_with_conda_and_the_error_asks_for_root(host):
    host.add_programs({"conda": CONDA})
    assert (
        "Run 'deploy/install.sh build lint' as root" in host.run("deploy/install.sh", "build", "lint", status=1).stderr
    )
    assert host.calls("conda") == ""


@pytest.mark.parametrize("script", ["deploy/demo.sh", "tests/run.sh"])
def test_without_apt_and_conda_the_scripts_stop_and_name_the_options(host, script):
    result = host.run(script, status=1)
    assert all(option in result.stderr for option in ("micromamba", "as root", "Docker", "cmake -B build"))
    assert not (host.folder / "build").exists()


def test_chart_js_with_another_checksum_is_rejected(host):
    host.add_programs({"npm": "echo forged >chart.js-3.9.1.tgz"})
    result = host.run(
        shutil.which("cmake"),
        "-DCMAKE_IGNORE_PATH=/usr/share/javascript/chart.js",
        "-P",
        ROOT / "cmake/ui_libraries.cmake",
        status=1,
    )
    assert "has the checksum" in " ".join(result.stderr.split())
