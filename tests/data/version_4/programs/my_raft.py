"""Raft, with another timeout."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import action, require
from ballotproof.spec.raft.election import Role, Server, Term
from ballotproof.spec.raft.replication import MODELS as KNOWN
from ballotproof.spec.raft.replication import Raft


class MyRaft(Raft):
    """Raft, but for one rule."""

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """5.2. Having heard of no leader for too long, stand for election in a higher term."""
        require(t > self.term[s])
        require(self.role[s] != Role.LEADER)
        self.term[s] = t
        self.voted_for[s] = s
        self.role[s] = Role.CANDIDATE
        self.votes[s] = frozenset({s})


MODELS = [
    replace(model, protocol=MyRaft, expect=None, slow=False)
    for model in KNOWN
    if model.protocol is Raft
    and (not model.slow or model.name == "3 servers, 2 terms, log 1, 1 message in flight")
]
# Bounded networks come first, since a bug can make the other models very large.
MODELS.sort(key=lambda model: model.network is None)
