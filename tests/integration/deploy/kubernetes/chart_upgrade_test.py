"""Which changed values replace the daemon's pod."""

import pytest

from support.helm import render

pytestmark = pytest.mark.slow


def pod_template(**values):
    return render(**values)["StatefulSet/tidemark"]["spec"]["template"]


@pytest.mark.parametrize(
    "values",
    [
        {"config": {"silences": [{"subscription": "audit", "reason": "yearly"}, {"rule": "lagging", "reason": "a"}]}},
        {"config": {"owners": [{"consumer": "shop-.*", "owner": "shop"}], "silences": []}},
        {"config": {"detect": {"abandoned_after": "3d", "overrides": [{"group": "a-*", "abandoned_after": "35d"}]}}},
        {"config": {"silences": [{"cluster": "test", "reason": "a"}]}},
        {"config": {"detect": {"overrides": [{"cluster": "test", "abandoned_after": "1d"}]}}},
        {"pulsar": {"namespaces": {"exclude": ["shop/vault"]}}},
        {"cleanup": {"enabled": True, "groups": ["a-*"], "pulsar": {"tokenSecret": {"name": "writer"}}}},
    ],
)
def test_a_value_that_the_daemon_can_reload_keeps_the_pod(values):
    assert pod_template(**values) == pod_template()


@pytest.mark.parametrize(
    "values",
    [
        {"config": {"poll": {"interval": "2m"}}},
        {"config": {"memory": {"max_bytes": "700MiB"}}},
        {"config": {"restore": {"tls": {"verify": False}}}},
        {"config": {"origins": [{"pattern": "a", "origin": "batch_job"}]}},
        {"pulsar": {"tenant": "shop"}},
        {"pulsar": {"bookies": {"urls": ["http://bookie-0:8000"]}}},
    ],
)
def test_a_value_that_needs_a_restart_replaces_the_pod(values):
    assert pod_template(**values) != pod_template()
