"""Ballot numbers, which are unique to the server that leads them.

**Book** ``docs/book/13_paxos.md``. **Proof** ``proofs/impl/paxos/single_decree.py``, above all
``own_ballots``.
"""

from __future__ import annotations

from msgspec import Struct

from ..core import NodeId

__all__ = ["Ballot"]


class Ballot(Struct, frozen=True, order=True):
    """A ballot: ordered by round and then by leader, so the servers' ballots interleave."""

    round: int
    leader: NodeId
