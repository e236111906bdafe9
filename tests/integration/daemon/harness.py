"""Former names of the helpers in tests/support. New tests import from `support` directly."""
import gzip
import pathlib
import sys
import urllib.parse

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from support import fake_broker, program  # noqa: E402

globals().update({name: value for module in (fake_broker, program) for name, value in vars(module).items() if not name.startswith("_")})
SWEEP, OF_A_TOPIC, HASTE = fake_broker.BROKER_STATS, fake_broker.TOPIC_PATHS, fake_broker.SHORT_TIMEOUTS
PATIENCE, Onlooker = program.TIMEOUT, program.StateRecorder
fake_broker.Broker.asked = fake_broker.Broker.requests_to
fake_broker.Broker.behave = fake_broker.Broker.clear_overrides
program.Daemon.ask = program.Daemon.request


def gunzip(body):
    return gzip.decompress(body).decode()


def query(**parameters):
    return urllib.parse.urlencode(parameters)
