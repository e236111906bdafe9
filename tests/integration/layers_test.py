"""Checks the dependency rules of docs/development/architecture.md against the includes and CMake files in lib/ and daemon/."""

import collections
import pathlib
import re

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]

# Each folder in lib/ is a module, and one library.
FOLDER_OF = {
    path.parent.name: path.parent for path in [*ROOT.glob("lib/*/CMakeLists.txt"), ROOT / "daemon/CMakeLists.txt"]
}

# A module may depend only on modules in earlier layers.
LAYERS = [
    {"base"},
    {"http", "model"},
    {"config", "pulsar", "sim"},
    {"topics"},
    {"history"},
    {"poller", "detector"},
    {"plan", "exporter"},
    {"advice", "cleanup"},
    {"report", "monitor"},
    {"web"},
    {"daemon"},
]
LAYER_OF = {module: layer for layer, modules in enumerate(LAYERS) for module in modules}
ALL = set(LAYER_OF)

# Within a module, only these files may include a header with the prefix.
UPPER_PARTS = {
    "model/results/": ("lib/model/results/",),
    "history/state_file/": ("lib/history/state_file/",),
    "poller/collect/": ("lib/poller/collect/", "lib/poller/prometheus_reader/"),
    "poller/prometheus_reader/": ("lib/poller/prometheus_reader/",),
}

# Only these modules and files may use Asio and coroutines.
NETWORK = {"http", "monitor", "web", "daemon"}
NETWORK_FILES = (
    "lib/poller/collect/",
    "lib/poller/prometheus_reader/",
    "lib/sim/http_",
    "lib/cleanup/admin_api.",
    "lib/cleanup/function_registry.",
    "lib/cleanup/scheduler.",
    "lib/cleanup/bookies/bookie_api.",
    "lib/cleanup/bookies/bookie_reader.",
)
RESTRICTED_LIBRARIES = {
    "http": NETWORK | {"poller", "sim", "cleanup"},
    "sim": {"daemon"},
    "cleanup": {"daemon"},
    "detector": {"plan", "cleanup", "advice", "report", "monitor", "web", "daemon"},
}

# Header prefix -> the libraries that may include it.
HEADERS = {
    "boost/system/": ALL,
    "fmt/": ALL,
    "sys/": ALL,
    "boost/algorithm/apply_permutation.hpp": {"detector"},
    "boost/algorithm/string/replace.hpp": ALL,
    "boost/asio": NETWORK,
    "boost/beast": {"http", "sim"},
    "boost/crc.hpp": {"history", "sim"},
    "boost/container/": {"base", "detector", "history"},
    "boost/container_hash/": {"exporter"},
    "boost/flyweight.hpp": {"topics"},
    "boost/mp11/": {"model"},
    "boost/pending/disjoint_sets.hpp": {"advice"},
    "boost/pfr/": {"model"},
    "boost/unordered/": {"poller", "topics"},
    "boost/url": {"base"},
    "boost/version.hpp": {"http"},
    "spdlog/": {"base"},
    "re2/": {"base"},
    "yaml-cpp/": {"base", "config", "http", "plan"},
    "crypt.h": {"http"},
    "google/protobuf/": {"history"},
    "netinet/": {"http"},
    "rapidjson/": {"base"},
    "utf8proc.h": {"base"},
    "prometheus/": {"exporter"},
    "CLI/": {"daemon"},
    "openssl/": {"base", "http"},
    "zlib.h": {"base", "http"},
    "simdjson.h": {"base"},
    "xxhash.h": {"pulsar"},
    "xxh_x86dispatch.h": {"pulsar"},
    "zstd.h": {"history"},
}

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)', re.M)
COMMENT_OR_STRING = re.compile(r'//[^\n]*|/\*.*?\*/|R"\(.*?\)"|"(?:\\.|[^"\\\n])*"', re.S)


def library_of(path):
    """Returns the library that a file belongs to. `path` is written as in an #include."""
    return path.split("/")[0]


def sources_by_library():
    found = collections.defaultdict(dict)
    for path in [*(ROOT / "lib").rglob("*"), *(ROOT / "daemon").rglob("*")]:
        if path.suffix in (".h", ".cc"):
            name = str(path.relative_to(ROOT))
            found[library_of(name.removeprefix("lib/"))][name] = path.read_text()
    return found


SOURCES_OF = sources_by_library()


def may_use(library, used):
    return used in ALL and LAYER_OF[used] < LAYER_OF[library] and library in RESTRICTED_LIBRARIES.get(used, ALL)


def declared_dependencies(cmake):
    cmake = re.sub(r"#.*", "", cmake)
    linked = re.findall(r"tidemark_(\w+)", " ".join(re.findall(r"target_link_libraries\(\S+([^)]*)", cmake)))
    return set(" ".join(re.findall(r"DEPS([a-z_\s]+)", cmake)).split()) | (set(linked) & ALL)


def source_violations(library, declared, path, text):
    uses_network = library in NETWORK or path.startswith(NETWORK_FILES)
    for quote, header in INCLUDE.findall(text):
        if quote == "<":
            unlisted = set() if "/" in header else ALL  # standard headers have no folder
            users = next((users for prefix, users in HEADERS.items() if header.startswith(prefix)), unlisted)
            if not (uses_network if users is NETWORK else library in users):
                yield f"{path}: {library} may not include <{header}>"
        elif "/" in header and (used := library_of(header)) != library:
            if not may_use(library, used):
                yield f"{path}: {library} may not include {header}"
            elif used not in declared and library != "daemon":
                yield f"{path}: add {used} to DEPS"
            elif used == "http" and header != "http/spawn.h" and not uses_network:
                yield f"{path}: this file may not include {header}"
        elif any(header.startswith(part) and not path.startswith(users) for part, users in UPPER_PARTS.items()):
            yield f"{path}: this file may not include {header}"
    if not uses_network and re.search(r"\bco_(await|return|yield)\b", COMMENT_OR_STRING.sub("", text)):
        yield f"{path}: {library} may not use coroutines"


def violations(library, cmake, sources):
    """Returns the rules that a library breaks. `sources` maps each path to its contents."""
    if library not in ALL:
        return [f"add {library} to LAYERS"]
    declared = declared_dependencies(cmake)
    found = [f"{library} may not link {used}" for used in declared - {library} if not may_use(library, used)]
    return found + [line for path, text in sources.items() for line in source_violations(library, declared, path, text)]


@pytest.mark.parametrize("library", sorted({*SOURCES_OF, *ALL}))
def test_library_follows_the_dependency_rules(library):
    assert library in SOURCES_OF
    assert violations(library, (FOLDER_OF[library] / "CMakeLists.txt").read_text(), SOURCES_OF[library]) == []


@pytest.mark.parametrize(
    "library, cmake, source, expected",
    [
        ("base", "", '#include "model/m.h"', "may not include model"),
        ("model", "", '#include "http/c.h"', "may not include http"),
        ("detector", "", '#include "sim/world.h"', "may not include sim"),
        ("detector", "", '#include "http/c.h"', "may not include http"),
        ("sim", "", '\n  #  include "detector/d.h"', "may not include detector"),
        ("model", "", "#include <boost/beast/core.hpp>", "may not include <boost/beast"),
        ("detector", "", "#include <boost/asio/post.hpp>", "may not include <boost/asio"),
        ("model", "", "#include <rapidjson/reader.h>", "may not include <rapidjson"),
        ("model", "", '#include "yaml-cpp/yaml.h"', "may not include yaml-cpp"),
        ("model", "", "#include <sqlite/sqlite3.h>", "may not include <sqlite"),
        ("model", "", "#include <zlib.h>", "may not include <zlib.h>"),
        ("sim", "", "int f() { co_return 1; }", "may not use coroutines"),
        ("model", "tidemark_library(model DEPS base http)", "", "may not link http"),
        ("model", "target_link_libraries(tidemark_model PRIVATE tidemark_sim)", "", "may not link sim"),
        ("model", "tidemark_library(model)", '#include "base/a.h"', "add base to DEPS"),
        ("exporter", "", '#include "advice/a.h"', "may not include advice"),
        ("exporter", "", '#include "cleanup/c.h"', "may not include cleanup"),
        ("exporter", "", '#include "report/r.h"', "may not include report"),
        ("poller", "", '#include "detector/d.h"', "may not include detector"),
        ("detector", "", '#include "poller/inventory/i.h"', "may not include poller"),
        ("advice", "", '#include "cleanup/c.h"', "may not include cleanup"),
        ("pulsar", "", '#include "config/c.h"', "may not include config"),
        ("poller", "", '#include "poller/collect/c.h"', "may not include poller/collect"),
        ("poller", "tidemark_library(poller DEPS http)", '#include "http/client/c.h"', "may not include http/client"),
        ("topics", "", '#include "history/h.h"', "may not include history"),
        ("plan", "", '#include "advice/a.h"', "may not include advice"),
        ("web", "", '#include "cleanup/c.h"', "may not include cleanup"),
        ("unlisted", "", "", "add unlisted to LAYERS"),
    ],
)
def test_dependency_check_reports_a_library_that_breaks_a_rule(library, cmake, source, expected):
    [violation] = violations(library, cmake, {"file.cc": source})
    assert expected in violation


def test_no_output_uses_the_topic_row_type():
    users = {library for library, sources in SOURCES_OF.items() if "TopicRow" in "".join(sources.values())}
    assert users == {"model", "topics", "history"}


def test_only_the_command_line_parser_includes_cli11():
    users = [path.name for path in (ROOT / "daemon").rglob("*.*") if "<CLI/" in path.read_text()]
    assert users == ["command_line.cc"]


def test_the_programs_share_code_only_through_cli_and_sources():
    own = {"cleanup": ("cleanup",), "commands": ("commands", "server"), "server": ("server",)}
    crossing = set()
    for path, text in SOURCES_OF["daemon"].items():
        allowed = tuple(f"daemon/{folder}/" for folder in ("cli", "sources", *own.get(path.split("/")[1], ())))
        crossing |= {
            (path, header)
            for _, header in INCLUDE.findall(text)
            if header.startswith("daemon/") and not header.startswith(allowed)
        }
    # One file parses both command lines, and calls the selected command of tidemark.
    assert crossing == {("daemon/cli/command_line.cc", "daemon/commands/commands.h")}
