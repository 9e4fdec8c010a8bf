"""The rule for all servers (5.1): adopt a higher term at once.

**Book** ``docs/book/03_elections.md``. **Proof** ``proofs/impl/raft.py``, above all
``votes_remembered``.
"""

from __future__ import annotations

from msgspec.structs import replace

from .log import Term
from .server import Role, Server

__all__ = ["adopt"]


def adopt(s: Server, term: Term) -> Server:
    """Become a follower in the given term if it is higher; otherwise change nothing."""
    if term <= s.term:
        return s
    return replace(s, term=term, voted_for=None, role=Role.FOLLOWER, leader=None, votes=frozenset())
