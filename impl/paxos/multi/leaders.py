"""Leaders: run phase 1 once for all slots, then propose in each slot.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``lower_blocked``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...core import Deliver, NodeId, Send
from ..ballot import Ballot
from .messages import Accept, Entry, Heartbeat, Missing, Noop, Prepare, Refused, Slot
from .server import (
    Effects,
    LeaderState,
    ProposalWithVotes,
    Rejected,
    Server,
    make_election_timer_effect,
    make_heartbeat_timer_effect,
)

__all__ = [
    "build_heartbeats",
    "on_election_timeout",
    "on_heartbeat_timeout",
    "on_refused",
    "propose_in_free_slots",
    "queue_entry_for_proposal",
    "send_prepare_to_new_members",
    "step_down",
]


# ------------------------------------------------------------------------------ becoming leader
def on_election_timeout(s: Server) -> tuple[Server, Effects]:
    """Poll the group, because no leader was heard. A server outside it only asks what was decided.

    For a leader this is the quorum check: it stays if a quorum has promised since the last one.
    """
    leading, first = s.leading, s.last_executed_slot + 1
    if leading is not None and s.is_quorum(first, leading.promised_by - leading.silent):
        if s.options.check_quorum:
            s = replace(s, leading=replace(leading, silent=leading.promised_by))
        return s, (make_election_timer_effect(s),)
    is_first_timeout = s.durable.round == 0 and s.me not in s.backers
    knows_no_ballot = is_first_timeout and s.durable.promised is None and s.leader is None
    s, effects = step_down(replace(s, leader=None))
    is_member, alone = s.me in s.acceptors_for_slot(first), frozenset({s.me})
    if is_member and (knows_no_ballot or not s.options.pre_vote or s.is_quorum(first, alone)):
        s, asked = _start_ballot(s)
        return s, (*effects, *asked)
    s = replace(s, backers=alone if is_member else frozenset[NodeId]())
    ask = tuple(Send(to, Missing(first, is_member)) for to in s.other_members)
    return s, (*effects, make_election_timer_effect(s), *ask)


def _on_poll_granted(s: Server, sender: NodeId) -> tuple[Server, Effects]:
    """Start a ballot once a quorum has granted the poll. A server that cannot hear a quorum never
    does, so it deposes no leader (D. Ongaro's thesis, section 9.6)."""
    if s.me not in s.backers or s.leading is not None:
        return s, ()  # the poll is over
    s = replace(s, backers=s.backers | {sender})
    if not s.is_quorum(s.last_executed_slot + 1, s.backers):
        return s, ()
    return _start_ballot(s)


def _start_ballot(s: Server) -> tuple[Server, Effects]:
    """Phase 1a: start a ballot above all known ones."""
    promised = s.durable.promised
    above = max(s.durable.round, s.seen, 0 if promised is None else promised.round)
    ballot = Ballot(above + 1, s.me)
    s = replace(
        s,
        durable=replace(s.durable, round=ballot.round),
        leader=None,
        leading=LeaderState(ballot),
        backers=frozenset[NodeId](),
    )
    asked = tuple(Send(to, Prepare(ballot, s.last_executed_slot + 1)) for to in s.all_members)
    return s, (make_election_timer_effect(s), make_heartbeat_timer_effect(s), *asked)


def send_prepare_to_new_members(before: Server, s: Server) -> Effects:
    """Ask the members that are new in a group for their promise."""
    if s.leading is None or s.groups == before.groups:
        return ()
    new = [n for n in s.all_members if n not in before.all_members]
    return tuple(Send(to, Prepare(s.leading.ballot, s.last_executed_slot + 1)) for to in new)


def on_refused(s: Server, m: Refused) -> tuple[Server, Effects]:
    """Give up a refused ballot. The next one must be above the ballot that blocked it."""
    if s.leading is None or s.leading.ballot != m.ballot:
        return s, ()
    return step_down(replace(s, seen=max(s.seen, m.promised.round)))


def step_down(s: Server) -> tuple[Server, Effects]:
    """Stop leading. Waiting entries are rejected; those already proposed may still be chosen."""
    if s.leading is None:
        return s, ()
    waiting = s.leading.waiting
    s = replace(s, leading=None)
    return s, tuple(Deliver(Rejected(entry, s.leader)) for entry in waiting)


# -------------------------------------------------------------------------------- leading
def queue_entry_for_proposal(s: Server, entry: Entry) -> tuple[Server, Effects]:
    """Queue an entry at the leader, which proposes it as soon as a slot is available."""
    leading = s.leading
    if leading is None or not s.is_leader or len(leading.waiting) >= s.options.most_waiting:
        return s, (Deliver(Rejected(entry, s.me if s.is_leader else s.leader)),)
    return replace(s, leading=replace(leading, waiting=(*leading.waiting, entry))), ()


def propose_in_free_slots(s: Server) -> tuple[Server, Effects]:
    """Phase 2a: propose in each free slot whose group is known, while there is anything to
    propose. No-ops fill the slots before a new group, so that it takes over without clients.

    A leader that has left the group proposes nothing, but stays until the group has taken over.
    """
    leading = s.leading
    if leading is None:
        return s, ()
    has_left = s.me not in s.acceptors_for_slot(s.last_executed_slot + 1)
    if leading.overtaken or (has_left and s.is_handed_over):
        return step_down(s)
    if has_left:
        return s, ()
    free, handover = s.last_executed_slot + len(leading.proposals) + 1, max(dict(s.groups))
    if not leading.waiting and not dict(leading.reported) and handover <= free:
        return s, ()
    fresh = max(free, handover, max(dict(leading.reported), default=0) + 1)
    limit = min(fresh + len(leading.waiting), s.last_executed_slot + s.options.window + 1)
    end = next((at for at in range(free, limit) if not s.is_quorum(at, leading.promised_by)), limit)
    if end <= free:
        return s, ()
    new = tuple(
        ProposalWithVotes(choose_entry_to_propose(leading, fresh, slot))
        for slot in range(free, end)
    )
    waiting = leading.waiting[max(0, end - fresh) :]
    leading = replace(leading, proposals=leading.proposals + new, waiting=waiting)
    return replace(s, leading=leading), request_votes(s, leading, free)


def choose_entry_to_propose(leading: LeaderState, fresh: Slot, slot: Slot) -> Entry:
    """Choose the entry to propose in a slot. No vote was reported from slot ``fresh`` on.

    It is the entry of the highest vote reported there (P2c). Below a slot with votes it is a no-op,
    because a client may know that its command came after those. The waiting entries follow.
    """
    reported = dict(leading.reported)
    if slot in reported:
        return reported[slot].entry
    if slot < fresh:
        return Noop()
    return leading.waiting[slot - fresh]


def request_votes(s: Server, leading: LeaderState, start: Slot) -> Effects:
    """Send the proposals from slot ``start`` on to the acceptors that have not voted for them."""
    last, proposals = s.last_executed_slot, leading.proposals
    return tuple(
        Send(to, Accept(leading.ballot, last + 1 + i, proposals[i].entry, last))
        for i in range(start - last - 1, len(proposals))
        for to in s.recipients_for_slot(last + 1 + i)
        if to not in proposals[i].votes
    )


def on_heartbeat_timeout(s: Server) -> tuple[Server, Effects]:
    """Resend the messages that may have been lost, and ask the silent for their promise again. A
    promise also says how far its sender has executed, which a handover waits for."""
    leading = s.leading
    if leading is None:
        return s, ()
    prepare = Prepare(leading.ballot, s.last_executed_slot + 1)
    heard = leading.promised_by - leading.silent
    if not s.is_handed_over:
        heard &= s.informed
    prepares = tuple(Send(to, prepare) for to in s.all_members if to not in heard)
    heartbeats = build_heartbeats(s, leading.ballot) if s.is_leader else ()
    accepts = request_votes(s, leading, s.last_executed_slot + 1)
    recount = _request_recount(s, leading)
    return s, (make_heartbeat_timer_effect(s), *prepares, *heartbeats, *accepts, *recount)


def _request_recount(s: Server, leading: LeaderState) -> Effects:
    """Vote again if the first proposal already has a quorum, because only a vote executes it. That
    happens when the slots below it were learned from another server."""
    last, proposals = s.last_executed_slot, leading.proposals
    if not proposals or not s.is_quorum(last + 1, proposals[0].votes):
        return ()
    return (Send(s.me, Accept(leading.ballot, last + 1, proposals[0].entry, last)),)


def build_heartbeats(s: Server, ballot: Ballot) -> Effects:
    """Build heartbeats, which show that the leader is alive and how far the log is decided."""
    return tuple(Send(to, Heartbeat(ballot, s.last_executed_slot)) for to in s.other_members)
