"""HTTPS with a token on two brokers that also have plain ports. The broker list contains only the plain ports."""
import pathlib

import pytest

from e2e.infra import monitor
from support.helm import TLS_EXAMPLE, mount_volumes, render
from support.program import Daemon, Report, options, run
from support.waiting import wait_until

pytestmark = pytest.mark.tls


@pytest.fixture
def topics(secure_topics):
    return secure_topics


@pytest.fixture
def settings(secure_cluster, tmp_path):
    (tmp_path / "token").write_text(secure_cluster.token)
    return {"clusters.0.auth.token_file": tmp_path / "token", "clusters.0.tls.ca_file": secure_cluster.certificate.path,
            **secure_cluster.bookie_settings()}


def abandoned(report):
    return {key for key, cursor in report.cursors.items() if cursor["state"] == "abandoned"}


@pytest.mark.parametrize("entry_broker", [0, 1])
def test_scan_finds_every_abandoned_subscription_and_no_live_one(secure_cluster, topics, settings, entry_broker):
    result = monitor.scan(secure_cluster.brokers[entry_broker].tls_url, *options(settings))
    assert result.code == 1, result
    report = Report(result.json())
    assert abandoned(report) == {(topic, "old") for topic in topics.loaded + topics.unloaded}
    for topic in topics.loaded:
        assert report.state(topic, "live") == "ok"
        assert not report.rules_of(topic, "live")
    assert report.document["coverage"]["unknown"] == 0
    secure_cluster.tokens.assert_not_in(result.out, result.err)


def test_check_succeeds(secure_cluster, topics, settings):
    result = run("check", secure_cluster.brokers[0].tls_url, *options(settings))
    assert result.code == 0, result.out


def test_daemon_finds_every_abandoned_subscription_without_loading_topics(secure_cluster, topics, settings):
    expected = {(topic, "old") for topic in topics.loaded + topics.unloaded}
    with monitor.daemon(secure_cluster.brokers[0].tls_url, settings=settings) as daemon:
        daemon.wait_ready()
        daemon.follow(lambda report: abandoned(report) == expected, "all eight subscriptions are abandoned", polls=2)
        assert daemon.total("tidemark_up") == 1
    assert not secure_cluster.loaded_topics() & set(topics.unloaded)


def test_configuration_rendered_from_the_helm_example(secure_cluster, topics, tmp_path):
    addresses = f"pulsar.url={secure_cluster.brokers[0].tls_url},pulsar.bookies.metricsPort={secure_cluster.bookie_http_port}"
    objects = render(*TLS_EXAMPLE, "--set", addresses)
    secrets = {"pulsar-token-admin": {"TOKEN": secure_cluster.token}, "pulsar-ca-tls": {"ca.crt": secure_cluster.certificate.path.read_text()}}

    def arguments(pod):
        return mount_volumes(pod["spec"]["containers"][0], pod["spec"]["volumes"], objects, secrets, tmp_path)

    helm_test = run(*arguments(objects["Pod/tidemark-test"]))
    assert helm_test.code == 0, helm_test

    config = pathlib.Path(arguments(objects["StatefulSet/tidemark"]["spec"]["template"])[-1]).read_text()
    expected = {(topic, "old") for topic in topics.loaded + topics.unloaded}
    # The subscriptions are only seconds old, so the default threshold of eight days is overridden.
    overrides = {"listen": "127.0.0.1:0", "web.probe_listen": "127.0.0.1:0", "detect.abandoned_after": "5s"}
    with Daemon(None, config=config, overrides=overrides) as daemon:
        daemon.wait_ready(120)
        wait_until(lambda: abandoned(daemon.report()) == expected, "all eight subscriptions are abandoned", deadline=200)
        assert daemon.total("tidemark_up") == 1


@pytest.mark.parametrize("missing, error", [("auth.token_file", "401"), ("tls.ca_file", "certificate")])
def test_scan_fails_without_credentials(secure_cluster, settings, missing, error):
    del settings[f"clusters.0.{missing}"]
    result = monitor.scan(secure_cluster.brokers[0].tls_url, *options(settings))
    assert result.code == 3 and error in result.err, result
