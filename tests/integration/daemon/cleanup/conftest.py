"""The fixture that the cleanup tests share."""
import pytest

from integration.daemon.cleanup.plan_file import Cleanup


@pytest.fixture
def cleanup(broker, tmp_path):
    return Cleanup(broker, tmp_path)
