"""The rules that take minutes, a bookie or a second cluster, each seen to fire beside a healthy twin and to stop after its runbook's remedy.

Scenarios as those of states/, played at once on a cluster of their own: `test_cluster.py --only rules`.
"""
from broker import Broker
from client import Clients
from rules.counts import CountGrowth, CreationBurst
from rules.expiry import TtlOverdue, TtlRaisedInTime, UnloadedOutlivesTtl
from rules.read_cache import ReadCacheThrash
from rules.replication import LeftoverReplicator, Markers, introduce
from test_states import play_all

ALL = [CountGrowth, CreationBurst, TtlOverdue, TtlRaisedInTime, UnloadedOutlivesTtl, LeftoverReplicator, Markers, ReadCacheThrash]

# Every read goes to the one bookie, entry by entry, and its cache holds two batches.
CLUSTER = {"disks_mb": (1024,), "brokers": 1, "copies": 1,
           "bookie_config": {"dbStorage_readAheadCacheMaxSizeMb": 1},
           "broker_config": {"managedLedgerCacheSizeMB": 0, "dispatcherMaxReadBatchSize": 1, "messageExpiryCheckIntervalInMinutes": 1}}
WINDOWS = {"poll.interval": "1s", "poll.topology_interval": "5s", "poll.topic_requests_per_second": 100, "detect.abandoned_after": "10m",
           "detect.growth_window": "90s", "detect.burst_after": "10s", "detect.thrash_after": "5s", "detect.lag_window": "10s"}


def check_rules(checks, binary, cluster):
    broker = cluster.brokers[0]
    with Broker(cluster.version, cluster.jars) as other, Clients(broker) as clients:
        introduce(broker, other)
        play_all(checks, binary, broker, clients, ALL, {"patient": {**cluster.bookie_settings(), **WINDOWS}})
