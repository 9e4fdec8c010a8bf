"""Check before the proof of Multi-Paxos's progress that it covers the options of each host."""

from __future__ import annotations

from random import Random
from typing import Any

from ....impl.host.live.multi_paxos_host import OPTIONS
from ....impl.paxos.multi.server import Options
from ..progress.multi_paxos_model import PATIENCE, SettlingMultiPaxos
from ..side_by_side import seeds

__all__ = ["PAXOS_HOSTS", "paxos_hosts_are_covered"]

PAXOS_HOSTS: dict[str, Any] = {"run": OPTIONS, "paxos.Node": Options()}


@seeds(1)
def paxos_hosts_are_covered(_: Random) -> None:
    """The model has each host's options, and its quorum check has room for enough periods."""
    for name, options in PAXOS_HOSTS.items():
        assumptions = SettlingMultiPaxos.options_valid, SettlingMultiPaxos.has_queue
        is_allowed = (
            options.pre_vote and options.check_quorum and all(x(options) for x in assumptions)
        )
        assert is_allowed, f"the theorem does not cover the options of {name}"
        has_room = options.election_ticks >= PATIENCE * options.heartbeat_ticks
        assert has_room, f"{name} has fewer than {PATIENCE} heartbeats in an election timeout"
