"""Checks the dependency rules of docs/development/architecture.md against the includes and CMake files in lib/ and daemon/."""

import collections
import pathlib
import re

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]

# Each folder in lib/ is a module. It is one library, and each of its subfolders with a CMakeLists.txt is another.
LIBRARY_FOLDERS = [
    path.parent for path in sorted((ROOT / "lib").rglob("CMakeLists.txt")) if "tidemark_library(" in path.read_text()
]
FOLDER_OF = {folder.name: folder for folder in [*LIBRARY_FOLDERS, ROOT / "daemon"]}
MODULE_OF = {
    library: folder.relative_to(ROOT).as_posix().removeprefix("lib/").split("/")[0]
    for library, folder in FOLDER_OF.items()
}

# A module may depend only on modules in earlier layers.
MODULE_LAYERS = [
    {"base"},
    {"http", "model"},
    {"config", "pulsar", "sim"},
    {"history"},
    {"poller", "detector"},
    {"advice", "cleanup", "exporter"},
    {"report"},
    {"daemon"},
]
LAYER_OF_MODULE = {module: layer for layer, modules in enumerate(MODULE_LAYERS) for module in modules}

# The same holds for libraries, both within a module and between modules.
LAYERS = [
    {"base"},
    {"async", "formats"},
    {"http", "model"},
    {"config"},
    {"pulsar", "bookie", "results", "retention", "sim"},
    {"history"},
    {"inventory", "recording", "state_file", "detector"},
    {"collect", "cleanup", "advice", "exporter"},
    {"prometheus_reader"},
    {"report"},
    {"daemon"},
]
LAYER_OF = {library: layer for layer, libraries in enumerate(LAYERS) for library in libraries}
ALL = set(LAYER_OF)

# Only these libraries and files may use Asio and coroutines.
NETWORK = {"async", "http", "collect", "prometheus_reader", "daemon"}
NETWORK_FILES = (
    "lib/sim/http_",
    "lib/cleanup/admin_api.",
    "lib/cleanup/function_registry.",
    "lib/cleanup/bookies/bookie_api.",
    "lib/cleanup/bookies/bookie_reader.",
)
RESTRICTED_LIBRARIES = {
    "async": NETWORK | {"sim", "cleanup"},
    "http": NETWORK,
    "sim": {"daemon"},
    "detector": {"cleanup", "advice", "report", "daemon"},
}

# Header prefix -> the libraries that may include it.
HEADERS = {
    "boost/system/": ALL,
    "fmt/": ALL,
    "sys/": ALL,
    "boost/algorithm/apply_permutation.hpp": {"detector"},
    "boost/algorithm/string/replace.hpp": {"model"},
    "boost/asio": NETWORK,
    "boost/beast": {"async", "http", "sim"},
    "boost/crc.hpp": {"sim", "state_file"},
    "boost/container/": {"detector", "formats", "history"},
    "boost/container_hash/": {"exporter"},
    "boost/flyweight.hpp": {"history"},
    "boost/interprocess/streams/": {"cleanup"},
    "boost/mp11/": {"model"},
    "boost/pending/disjoint_sets.hpp": {"advice"},
    "boost/pfr/": {"model", "results"},
    "boost/unordered/": {"history", "inventory"},
    "boost/url": {"base"},
    "boost/version.hpp": {"http"},
    "spdlog/": {"base"},
    "re2/": {"base"},
    "yaml-cpp/": {"config", "http", "cleanup"},
    "crypt.h": {"http"},
    "google/protobuf/": {"history"},
    "netinet/": {"http"},
    "rapidjson/": {"formats"},
    "utf8proc.h": {"formats"},
    "prometheus/": {"exporter"},
    "CLI/": {"daemon"},
    "openssl/": {"formats", "http"},
    "zlib.h": {"formats", "http"},
    "simdjson.h": {"formats"},
    "xxhash.h": {"pulsar"},
    "xxh_x86dispatch.h": {"pulsar"},
    "zstd.h": {"state_file"},
}

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)', re.M)
COMMENT_OR_STRING = re.compile(r'//[^\n]*|/\*.*?\*/|R"\(.*?\)"|"(?:\\.|[^"\\\n])*"', re.S)


def library_of(path):
    """Returns the library that a file belongs to. `path` is written as in an #include."""
    first, second, *_ = path.split("/")
    return second if FOLDER_OF.get(second) == ROOT / "lib" / first / second else first


def sources_by_library():
    found = collections.defaultdict(dict)
    for path in [*(ROOT / "lib").rglob("*"), *(ROOT / "daemon").rglob("*")]:
        if path.suffix in (".h", ".cc"):
            name = str(path.relative_to(ROOT))
            found[library_of(name.removeprefix("lib/"))][name] = path.read_text()
    return found


SOURCES_OF = sources_by_library()


def modules_allow(module, used):
    return used == module or LAYER_OF_MODULE[used] < LAYER_OF_MODULE[module]


def may_use(library, used):
    if used not in ALL or not modules_allow(MODULE_OF[library], MODULE_OF[used]):
        return False
    return LAYER_OF[used] < LAYER_OF[library] and library in RESTRICTED_LIBRARIES.get(used, ALL)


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
        ("collect", "", '#include "detector/d.h"', "may not include detector"),
        ("detector", "", '#include "poller/inventory/i.h"', "may not include poller"),
        ("advice", "", '#include "cleanup/c.h"', "may not include cleanup"),
        ("pulsar", "", '#include "config/c.h"', "may not include config"),
        ("inventory", "", '#include "poller/collect/c.h"', "may not include poller/collect"),
        ("base", "", '#include "base/formats/f.h"', "may not include base/formats"),
        ("model", "tidemark_library(model DEPS base)", '#include "base/formats/f.h"', "add formats to DEPS"),
        ("unlisted", "", "", "add unlisted to LAYERS"),
    ],
)
def test_dependency_check_reports_a_library_that_breaks_a_rule(library, cmake, source, expected):
    [violation] = violations(library, cmake, {"file.cc": source})
    assert expected in violation


def test_no_output_uses_the_topic_row_type():
    users = {library for library, sources in SOURCES_OF.items() if "TopicRow" in "".join(sources.values())}
    assert users == {"results", "history"}


def test_only_the_command_line_parser_includes_cli11():
    users = [path.name for path in (ROOT / "daemon").rglob("*.*") if "<CLI/" in path.read_text()]
    assert users == ["command_line.cc"]


def test_the_programs_share_code_only_through_the_shared_folder():
    crossing = set()
    for path, text in SOURCES_OF["daemon"].items():
        allowed = ("daemon/shared/", f"daemon/{path.split('/')[1]}/")
        crossing |= {
            (path, header)
            for _, header in INCLUDE.findall(text)
            if header.startswith("daemon/") and not header.startswith(allowed)
        }
    # One file parses both command lines, and calls the selected command of tidemark.
    assert crossing == {("daemon/cli/command_line.cc", "daemon/commands/commands.h")}
