"""The OpenAPI file, parameter errors, status and the files of the web UI."""

import gzip
import re

import jsonschema
import pytest

from support.fake_broker import BROKER_STATS, Broker, topic_name
from support.openapi import SPEC, Api, parameters_of, resolve, validate
from support.program import ROOT, Daemon
from support.waiting import wait_until

ENDPOINTS = [path.removeprefix("/api/v1/") for path in SPEC["paths"] if path.startswith("/api/v1/")]
JSON_ENDPOINTS = [name for name in ENDPOINTS if name != "state"]  # see cleanup/daemon_answer_test.py
ORDERS = topic_name("orders")
REQUIRED = {
    "topic": {"topic": ORDERS},
    "subscription": {"topic": ORDERS, "subscription": "gone"},
    "what-if": {"expire": "7d"},
}


@pytest.fixture(scope="module")
def daemon():
    with Broker() as broker, Daemon(broker.url) as running:
        running.wait_states(gone="abandoned")
        yield running


def api_of(daemon):
    return Api("http://" + daemon.address)


@pytest.mark.parametrize("endpoint", ENDPOINTS)
def test_examples_match_their_schemas(endpoint):
    for response in SPEC["paths"]["/api/v1/" + endpoint]["get"]["responses"].values():
        for content in resolve(response)["content"].values():
            if "example" in content:
                validate(content["example"], content["schema"])


@pytest.mark.parametrize(
    "value",
    [
        {"listed": 1, "evaluated": 1},
        {"listed": 1, "evaluated": 1, "unknown": 0, "more": 0},
        {"listed": 1, "evaluated": 1, "unknown": None},
    ],
    ids=["missing", "extra", "type"],
)
def test_api_schema_validation_rejects_an_invalid_object(value):
    with pytest.raises(jsonschema.ValidationError):
        validate(value, {"$ref": "#/components/schemas/TopicCounts"})


def test_every_served_endpoint_is_specified():
    sources = "".join(path.read_text() for path in [*ROOT.glob("lib/web/*.cc"), *ROOT.glob("daemon/server/*.cc")])
    assert set(re.findall(r'"/api/v1/([a-z/-]+)"', sources)) == set(ENDPOINTS)


@pytest.mark.parametrize("endpoint", JSON_ENDPOINTS)
def test_every_specified_parameter_is_accepted(daemon, endpoint):
    samples = {
        "cluster": "fake",
        "select": ORDERS + "\ngone",
        "select_group": "acme/shop\ngone",
        "remove": "gone",
        "rule": "abandoned",
    }
    api_of(daemon).get(endpoint, **REQUIRED.get(endpoint, {}))
    for name, parameter in parameters_of("/api/v1/" + endpoint).items():
        schema = resolve(parameter["schema"].get("items", parameter["schema"]))
        by_type = {
            "integer": [1],
            "boolean": ["true", "false"],
            "string": [samples.get(name) or parameter.get("example", "x")],
        }
        for value in schema.get("enum") or by_type[schema["type"]]:
            api_of(daemon).get(endpoint, **{name: value, **REQUIRED.get(endpoint, {})})


@pytest.mark.parametrize("endpoint", JSON_ENDPOINTS)
def test_error_response_names_the_invalid_parameter(daemon, endpoint):
    free_text = {"search", "candidates_search", "owner", "group", "subscription", "subject", "tenant", "cursor"}
    free_lists = {"keep", "remove"} if endpoint == "plan-command" else {"keep"}
    specified = parameters_of("/api/v1/" + endpoint)
    cases = [("colour", "red")] + [(name, "-1") for name in specified.keys() - free_text - free_lists]
    cases += [(name, ["fake", "fake"]) for name in specified.keys() & (free_text | {"cluster"})]
    cases += [(name, []) for name, parameter in specified.items() if parameter.get("required")]
    for name, value in cases:
        status, _, body = api_of(daemon).request(endpoint, **{**REQUIRED.get(endpoint, {}), name: value})
        names_object = name in ("cluster", "rule", "remove") and value == "-1"
        assert status == (404 if names_object else 400) and name in body["error"], (name, value, body)


@pytest.mark.parametrize(
    "name, parameters", [("limit", {"limit": 1001}), ("offset", {"offset": 10001}), ("offset", {"offset": 2**64})]
)
def test_too_large_limit_or_offset_returns_400(daemon, name, parameters):
    status, _, body = api_of(daemon).request("subscriptions", **parameters)
    assert (status, body["error"].split()[0]) == (400, name)


@pytest.mark.parametrize(
    "endpoint, parameters",
    [
        ("topic", {"topic": topic_name("order")}),
        ("topic", {"topic": ORDERS + "-partition-0"}),
        ("subscription", {"topic": ORDERS, "subscription": "billing"}),
        ("subscription", {"topic": ORDERS + "-partition-0", "subscription": "gone"}),
    ],
)
def test_unknown_topic_or_subscription_returns_404(daemon, endpoint, parameters):
    assert api_of(daemon).request(endpoint, **parameters)[0] == 404


@pytest.mark.parametrize("endpoint", ["findings", "cursors"])
def test_large_documents_are_streamed(daemon, endpoint):
    assert api_of(daemon).request(endpoint)[1]["transfer-encoding"] == "chunked"


def test_status_lists_clusters_before_their_first_poll(broker, serve):
    with Broker(cluster="slow") as slow:
        slow.override(BROKER_STATS, hang=True)
        alone = api_of(serve(slow.url, url_settings="    name: slow", poll__broker_stats_idle_timeout="1h"))
        assert alone.get("status")["clusters"] == [{"name": "slow", "poll": None}]
        for endpoint in set(ENDPOINTS) - {"status"}:
            assert alone.request(endpoint, **REQUIRED.get(endpoint, {}))[0] == 503

        both = serve(
            broker.url,
            url_settings=f"    name: fake\n  - url: {slow.url}\n    name: slow",
            poll__broker_stats_idle_timeout="1h",
        )
        both.wait_ready()
        api = api_of(both)
        assert [(cluster["name"], bool(cluster["poll"])) for cluster in api.get("status")["clusters"]] == [
            ("fake", True),
            ("slow", False),
        ]
        for endpoint in ("overview", "findings", "cursors"):
            assert [api.request(endpoint, cluster=name)[0] for name in ("fake", "slow", [])] == [200, 503, 400]


def test_status_lists_the_errors_of_an_outage_as_inactive_after_recovery(broker, serve):
    daemon = serve(broker.url)
    daemon.wait_states(gone="abandoned")

    def wait_for_poll(condition, description):
        def matching_poll():
            poll = api_of(daemon).get("status")["clusters"][0]["poll"]
            return poll if condition(poll) else None

        return wait_until(matching_poll, description)

    healthy = wait_for_poll(lambda poll: not poll["stale"], "a current poll")
    assert (healthy["access"]["mode"], healthy["pulsar_version"], healthy["errors"]) == ("direct", "4.0.7", [])
    assert healthy["coverage"] == {"listed": 2, "evaluated": 2, "unknown": 0}
    broker.override(
        "(?!/admin/v2/persistent/).*", status=503
    )  # a failed request for a topic's policy is retried much later
    wait_for_poll(
        lambda poll: poll["stale"] and any(error["active"] and "503" in error["message"] for error in poll["errors"]),
        "the outage",
    )
    broker.clear_overrides()
    recovered = wait_for_poll(
        lambda poll: not poll["stale"] and not any(error["active"] for error in poll["errors"]), "the recovery"
    )
    assert any(
        "503" in error["message"] and healthy["at_ms"] < error["first_ms"] <= error["last_ms"]
        for error in recovered["errors"]
    )


def test_status_lists_clusters_in_the_order_of_the_configuration(broker, serve):
    with Broker() as slow, Broker() as last:
        slow.override(BROKER_STATS, hang=True)
        clusters = f"    name: west\n  - url: {slow.url}\n    name: north\n  - url: {last.url}\n    name: east"
        api = api_of(serve(broker.url, url_settings=clusters, poll__broker_stats_idle_timeout="1h"))
        wait_until(lambda: sum(bool(one["poll"]) for one in api.get("status")["clusters"]) == 2, "two polls")
        assert [one["name"] for one in api.get("status")["clusters"]] == ["west", "north", "east"]


def test_ui_files_are_compressed_on_request(daemon):
    _, headers, body = daemon.request("/ui/react-dom.js", headers={"Accept-Encoding": "gzip"})
    assert headers["content-encoding"] == "gzip" and gzip.decompress(body) == daemon.request("/ui/react-dom.js")[2]


def test_ui_files_are_served_unchanged_with_a_strict_policy(daemon):
    types = {".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"}
    folder = ROOT / "lib/web/ui"
    files = {f"/ui/{file.relative_to(folder)}": file for file in folder.rglob("*.*")}
    for url, file in {"/": folder / "index.html", **files}.items():
        status, headers, body = daemon.request(url)
        assert (status, headers["content-type"].split(";")[0], body) == (200, types[file.suffix], file.read_bytes()), (
            url
        )
        assert headers["x-content-type-options"] == "nosniff"
        assert set(re.findall(r"(?<=-src )[^;]*", headers["content-security-policy"])) == {"'none'", "'self'"}
    assert "Chart.js v" in daemon.get("/ui/chart.js")[1]
    for url in ("/ui/", "/ui/missing.js", "/ui/../CMakeLists.txt"):
        assert daemon.get(url)[0] == 404
