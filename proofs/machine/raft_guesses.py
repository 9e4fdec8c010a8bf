"""What a field or a message that a variant adds to Raft is likely to mean.

Each function is a pattern. ``prove`` tries it with each of the new fields that has the type of a
placeholder, and keeps the guesses that it can prove. ``term`` takes only a field with that word in
its name.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...spec.machine.language import fact
from ...spec.machine.raft import History
from ...spec.nodes.raft import Command, Entry, Id, Role
from ...spec.nodes.raft_snapshots import Snapshot
from .raft_facts import is_snapshot


class Server:
    """The fields of a node that the patterns read, and then the placeholders for the new ones."""

    if TYPE_CHECKING:
        me: Id
        current_term: int
        role: Role
        log: tuple[Entry, ...]
        commit_index: int

    x: int
    y: int
    flag: bool
    peer: Id | None
    by_peer: dict[Id, int]
    servers: frozenset[Id]
    entries: tuple[Entry, ...]


class Message:
    """The placeholders for the fields of a message or an output."""

    term: int
    x: int
    y: int
    flag: bool
    server: Id
    value: Command | None
    snapshot: Snapshot
    entry: Entry | None
    entries: tuple[Entry, ...]


# ----------------------------------------------------------------------------- a number of a node
@fact
def is_natural(h: History, node: Server) -> bool:
    return node.x >= 0


@fact
def is_committed(h: History, node: Server) -> bool:
    return node.x <= h.committed(node.current_term)


@fact
def is_applied(h: History, node: Server) -> bool:
    return node.x <= node.commit_index


@fact
def was_applied(h: History, node: Server) -> bool:
    return node.x <= h.applied()


@fact
def is_stored(h: History, node: Server) -> bool:
    return node.x <= h.stored(node.me)


@fact
def ends_chosen_prefix(h: History, node: Server) -> bool:
    return h.has_committed(node.me, node.x)


@fact
def ends_led_prefix(h: History, node: Server) -> bool:
    return node.x <= h.led_length(node.current_term) and h.follows(
        node.me, node.current_term, node.x
    )


@fact
def is_in_leaders_log(h: History, node: Server) -> bool:
    return node.role != Role.LEADER or node.x <= len(node.log)


@fact
def is_after_start(h: History, node: Server) -> bool:
    return node.role != Role.LEADER or node.x >= h.start(node.current_term)


@fact
def is_in_own_term(h: History, node: Server) -> bool:
    return node.role != Role.LEADER or node.x > h.start(node.current_term)


@fact
def is_after_changes(h: History, node: Server) -> bool:
    return node.role != Role.LEADER or h.last_change(node.me, len(node.log)) <= node.x


@fact
def is_past_term(h: History, node: Server) -> bool:
    return node.x <= node.current_term


@fact
def is_last_term(h: History, node: Server) -> bool:
    return node.x == h.end(node.me)[0]


@fact
def is_at_most(h: History, node: Server) -> bool:
    return node.x <= node.y


@fact
def only_at_leader(h: History, node: Server) -> bool:
    return not node.flag or node.role == Role.LEADER


@fact
def has_committed_in_term(h: History, node: Server) -> bool:
    is_ready = node.role == Role.FOLLOWER or h.known(node.me) > h.start(node.current_term)
    return not node.flag or (is_ready and node.role != Role.CANDIDATE)


# ------------------------------------------------------------------------ a collection of a node
@fact
def is_another(h: History, node: Server) -> bool:
    return node.peer != node.me


@fact
def is_leader(h: History, node: Server) -> bool:
    return node.peer is None or h.won(node.peer, node.current_term)


@fact
def has_every_peer(h: History, node: Server) -> bool:
    return node.role != Role.LEADER or all(s in node.by_peer for s in Id)


@fact
def are_natural(h: History, node: Server) -> bool:
    return all(n >= 0 for n in node.by_peer.values())


@fact
def are_stored(h: History, node: Server) -> bool:
    return all(n <= h.acked(s, node.current_term) for s, n in node.by_peer.items())


@fact
def are_in_leaders_log(h: History, node: Server) -> bool:
    return node.role == Role.FOLLOWER or all(n <= len(node.log) for n in node.by_peer.values())


@fact
def have_voted(h: History, node: Server) -> bool:
    return node.role != Role.CANDIDATE or all(
        h.voted(s, node.current_term, node.me, h.end(node.me)) for s in node.servers
    )


@fact
def are_prefix(h: History, node: Server) -> bool:
    return len(node.entries) <= len(node.log) and node.entries == node.log[: len(node.entries)]


# ----------------------------------------------------------------------- a record that a node keeps
@fact
def is_of_this_term(h: History, node: Server, x: Message) -> bool:
    return x.term == node.current_term


@fact
def is_not_ahead(h: History, node: Server, x: Message) -> bool:
    return x.term <= node.current_term


@fact
def is_chosen(h: History, node: Server, x: Snapshot) -> bool:
    return is_snapshot(h, node.current_term, x)


@fact
def is_of_own_state(h: History, node: Server, x: Snapshot) -> bool:
    return x.index <= node.commit_index


# --------------------------------------------------------------------------------------- a message
@fact
def is_for_another(h: History, sender: Id, to: Id, m: Message) -> bool:
    return sender != to


@fact
def has_leader(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.elected(m.term)


@fact
def is_from_leader(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.won(sender, m.term)


@fact
def is_vote(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.voted(sender, m.term, to, h.end_on_entering(to, m.term))


@fact
def is_vote_if(h: History, sender: Id, to: Id, m: Message) -> bool:
    return not m.flag or h.voted(sender, m.term, to, h.end_on_entering(to, m.term))


@fact
def is_vote_for_successor(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.voted(sender, m.term, to, h.led_end(m.term - 1, h.acked(to, m.term - 1)))


@fact
def is_end_of_candidate(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.end_on_entering(sender, m.term) == (m.y, m.x)


@fact
def is_not_negative(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x >= 0


@fact
def is_not_above(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= m.y


@fact
def is_committed_by(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= h.committed(m.term)


@fact
def is_applied_somewhere(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= h.applied()


@fact
def is_led(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= h.led_length(m.term)


@fact
def is_stored_by_sender(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.has_acked(sender, m.term, m.x)


@fact
def is_stored_if(h: History, sender: Id, to: Id, m: Message) -> bool:
    return not m.flag or h.has_acked(sender, m.term, m.x)


@fact
def is_stored_by_recipient(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.has_acked(to, m.term, m.x)


@fact
def is_stored_by(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.has_acked(m.server, m.term, m.x)


@fact
def is_entry_of_leader(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.is_led_end(m.term, m.x, m.y)


@fact
def is_entry(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= 0 or h.is_led_end(m.y, m.x, m.y)


@fact
def is_end_of_follower(h: History, sender: Id, to: Id, m: Message) -> bool:
    is_final = h.elected(m.term) and (m.y < m.term or m.x <= h.led_length(m.term))
    return is_final and (not h.leader_has(m.term, m.x - 1, m.y) or h.has_acked(sender, m.term, m.x))


@fact
def is_chosen_snapshot(h: History, sender: Id, to: Id, m: Message) -> bool:
    return is_snapshot(h, m.term, m.snapshot)


@fact
def is_chosen_entry(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x <= 0 or m.y == h.chosen(m.x - 1).term


@fact
def follows_index(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.entry is None or (m.x < h.led_length(m.term) and m.entry == h.led(m.term, m.x))


@fact
def follow_index(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.x >= 0 and h.are_led(m.term, m.x, m.entries)


@fact
def are_whole_log(h: History, sender: Id, to: Id, m: Message) -> bool:
    return len(m.entries) >= h.start(m.term) and h.are_led(m.term, 0, m.entries)


@fact
def is_state(h: History, sender: Id, to: Id, m: Message) -> bool:
    return m.value == h.value_at(m.x)


@fact
def is_number_of_sender(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.is_used(sender, m.x)


@fact
def is_number_of(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.is_used(m.server, m.x)


@fact
def confirms(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.is_used(m.server, m.x) and h.term_then(m.server, m.x, sender) <= m.term


@fact
def is_fresh(h: History, sender: Id, to: Id, m: Message) -> bool:
    return h.is_used(to, m.x) and h.floor(to, m.x) <= m.y
