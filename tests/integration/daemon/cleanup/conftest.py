"""The fixture that the cleanup tests share."""
import fcntl

import pytest

from integration.daemon.cleanup.plan_file import Cleanup


@pytest.fixture
def cleanup(broker, tmp_path):
    return Cleanup(broker, tmp_path)


@pytest.fixture
def full_device():
    """An audit log that cannot be written. tidemark-cleanup locks it, so parallel tests take turns."""
    with open(__file__, "rb") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        yield "/dev/full"
