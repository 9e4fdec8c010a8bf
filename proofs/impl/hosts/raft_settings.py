"""Check before the proof of Raft's progress that it covers the settings of each shipped host."""

from __future__ import annotations

from random import Random
from types import SimpleNamespace
from typing import Any

from ....impl.cluster.settings import Tuning
from ....impl.host.live.host import CONFIG, PIPELINED
from ....impl.raft.config import Config
from ..progress.raft_model import PATIENCE, is_covered
from ..raft_core.cluster import RaftCore
from ..side_by_side import seeds

__all__ = ["RAFT_HOSTS", "raft_hosts_are_covered"]

RAFT_HOSTS = {
    "serve and Replica": Tuning().raft_config,
    "serve and Replica with lease_reads": Tuning(lease_reads=True).raft_config,
    "run": PIPELINED,
    "run --trace": CONFIG,
    "raft.Node": Config(),
}


@seeds(1)
def raft_hosts_are_covered(_: Random) -> None:
    """The model allows each host's settings, and its quorum check has room for enough periods."""
    for name, config in RAFT_HOSTS.items():
        cluster: Any = SimpleNamespace(longest_lease=config.lease_ticks)
        is_allowed = RaftCore.allows(cluster, config) and is_covered(config)
        assert is_allowed, f"the theorem does not cover the settings of {name}"
        has_room = config.election_ticks >= PATIENCE * config.heartbeat_ticks
        assert has_room, f"{name} has fewer than {PATIENCE} heartbeats in an election timeout"
