"""Acceptors: promises and votes (section 3, phase 1 for all slots, phase 2 for each).

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``promises_true``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...core import NodeId, Send
from .learners import learn_slots_chosen_by_leader, on_missing_entries_request
from .lower_ballot_rules import abandon_own_lower_ballot, refuse_lower_ballot
from .messages import Accept, Accepted, Entry, Missing, Prepare, Promise, Slot, Vote, by_slot
from .server import Effects, Server, make_election_timer_effect

__all__ = ["on_accept", "on_prepare"]


def on_prepare(s: Server, sender: NodeId, m: Prepare) -> tuple[Server, Effects]:
    """Phase 1b: promise to vote in no lower ballot, and report the slots from ``start`` on.

    A repeated request is answered again, because the answer may have been lost. The answer then
    includes votes cast in this very ballot; its leader has already proposed in those slots, and
    ignores them.
    """
    if refused := refuse_lower_ballot(s, sender, m.ballot):
        return s, refused
    s, effects = abandon_own_lower_ballot(s, m.ballot)
    s = replace(s, durable=replace(s.durable, promised=m.ballot))
    promise = Promise(
        m.ballot, s.last_executed_slot, list_chosen_entries_since(s, m.start), s.durable.votes
    )
    return s, (*effects, *_postpone_election(s), Send(sender, promise))


def on_accept(s: Server, sender: NodeId, m: Accept) -> tuple[Server, Effects]:
    """Phase 2b: vote, unless a higher ballot was promised or the slot is known to be decided.

    The leader waits for an answer, so it gets one in every case, if need be a snapshot.
    """
    if refused := refuse_lower_ballot(s, sender, m.ballot):
        return s, refused
    s, effects = abandon_own_lower_ballot(s, m.ballot)
    s = replace(s, leader=m.ballot.leader)
    effects = (*effects, *_postpone_election(s))
    if m.slot <= s.last_executed_slot:
        _, told = on_missing_entries_request(s, sender, Missing(m.slot))
        return s, (*effects, *told)
    votes = by_slot(dict(s.durable.votes) | {m.slot: Vote(m.ballot, m.entry)})
    s = replace(s, durable=replace(s.durable, promised=m.ballot, votes=votes))
    s = learn_slots_chosen_by_leader(s, m.ballot, m.through)
    return s, (*effects, Send(sender, Accepted(m.ballot, m.slot)))


def _postpone_election(s: Server) -> Effects:
    """Reset a follower's timer. A leader's own messages must not postpone its quorum check."""
    return (make_election_timer_effect(s),) if s.leading is None else ()


def list_chosen_entries_since(s: Server, start: Slot) -> tuple[Entry, ...]:
    """Return the entries chosen from slot ``start`` on; none if they are too many or compacted."""
    behind = start - 1 - s.durable.snapshot.through
    entries = s.durable.chosen[behind:] if behind >= 0 else ()
    return entries if len(entries) <= s.options.most_entries else ()
