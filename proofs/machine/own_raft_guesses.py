"""What the fields and messages of a Raft that is written from scratch are likely to mean.

The patterns are as in :mod:`.raft_guesses`, but know no field by its name. A ``flag`` of a node may
also be a test of its role, and ``command`` stands for each field of an entry.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ...spec.machine.language import fact
from ...spec.machine.raft import History
from ...spec.nodes.raft import Entry, Id
from .raft_guesses import (
    are_whole_log,
    follow_index,
    follows_index,
    is_committed_by,
    is_end_of_candidate,
    is_entry_of_leader,
    is_for_another,
    is_from_leader,
    is_not_negative,
    is_stored_by_sender,
    is_stored_if,
    is_vote,
    is_vote_if,
)

__all__ = [
    "follow_index", "follows_index", "is_committed_by", "is_end_of_candidate", "is_entry_of_leader",
    "is_for_another", "is_from_leader", "is_not_negative", "is_stored_by_sender", "is_stored_if",
    "is_vote", "is_vote_if", "are_whole_log",
]  # fmt: skip


class Server:
    """The placeholders for the fields of a node."""

    if TYPE_CHECKING:
        me: Id

    x: int
    flag: bool
    by_peer: dict[Id, int]
    servers: frozenset[Id]


class Message:
    """The placeholders for the fields of a message or an output."""

    term: int
    x: int
    y: int
    flag: bool
    server: Id
    value: Any
    entry: Entry
    entries: tuple[Entry, ...]


# ------------------------------------------------------------------------------------- a candidate
def stands(h: History, s: Id) -> bool:
    """A server has not won its term, and has the log with which it entered that."""
    u, end = h.term(s), h.end_on_entering(s, h.term(s))
    return end[0] < u and u >= 1 and not h.won(s, u) and end == h.end(s)


def supports(h: History, voter: Id, s: Id) -> bool:
    """A voter has voted for a server in its term, with a log that was not ahead of that one's."""
    return h.voted(voter, h.term(s), s, h.end_on_entering(s, h.term(s)))


@fact
def stands_if(h: History, node: Server) -> bool:
    return not node.flag or stands(h, node.me)


@fact
def have_voted_if(h: History, node: Server) -> bool:
    return not node.flag or all(supports(h, s, node.me) for s in node.servers)


@fact
def support_candidate(h: History, node: Server) -> bool:
    return all(stands(h, node.me) and supports(h, s, node.me) for s in node.servers)


# ---------------------------------------------------------------------------- a number of a node
@fact
def is_committed(h: History, node: Server) -> bool:
    return 0 <= node.x <= h.known(node.me)


@fact
def is_past_term(h: History, node: Server) -> bool:
    return node.x <= h.term(node.me)


# ------------------------------------------------------------- what a leader knows of its followers
@fact
def has_every_peer(h: History, node: Server) -> bool:
    return not h.leads(node.me) or all(s in node.by_peer for s in Id if s != node.me)


@fact
def has_leader_too(h: History, node: Server) -> bool:
    return not h.leads(node.me) or node.me in node.by_peer


@fact
def are_natural(h: History, node: Server) -> bool:
    return all(n >= 0 for n in node.by_peer.values())


@fact
def are_indices(h: History, node: Server) -> bool:
    return not h.leads(node.me) or all(
        1 <= n <= h.length(node.me) + 1 for n in node.by_peer.values()
    )


@fact
def are_lengths(h: History, node: Server) -> bool:
    return not h.leads(node.me) or all(n <= h.length(node.me) for n in node.by_peer.values())


@fact
def are_stored(h: History, node: Server) -> bool:
    return all(h.has_acked(s, h.term(node.me), n) for s, n in node.by_peer.items())


@fact
def are_stored_for_leader(h: History, node: Server) -> bool:
    return not h.leads(node.me) or all(
        h.has_acked(s, h.term(node.me), n) for s, n in node.by_peer.items()
    )


# --------------------------------------------------------------------------------------- a message
@fact
def is_sender(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.server == sender


@fact
def is_within_log(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= h.committed(m.term) and m.x <= len(m.entries)


@fact
def is_within_entries(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= h.committed(m.term) and m.x <= m.y + len(m.entries)


@fact
def is_stored_unless(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.flag or h.has_acked(sender, m.term, m.x)


@fact
def are_at_most_one(h: History, sender: Id, to: Id, m: Message) -> bool:
    return len(m.entries) <= 1


# --------------------------------------------------------------------------------------- an output
@fact
def is_applied_entry(h: History, sender: Id, to: Id, m: Message) -> bool:
    return 1 <= m.x <= h.applied() and m.entry == h.chosen(m.x - 1)


@fact
def is_applied_at_index(h: History, sender: Id, to: Id, m: Message) -> bool:
    return 1 <= m.x <= h.applied() and m.value == h.chosen(m.x - 1).command


@fact
def is_applied_at_position(h: History, sender: Id, to: Id, m: Message) -> bool:
    return 0 <= m.x < h.applied() and m.value == h.chosen(m.x).command
