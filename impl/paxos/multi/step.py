"""One step of a Multi-Paxos server.

A handler updates the state and returns the messages to send. What must be persisted, and what is
delivered to the application, is derived by comparing the states before and after the step. The
resulting record precedes all messages, so a handler cannot forget it.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``stored``.
"""

from __future__ import annotations

from typing import assert_never

from msgspec.structs import replace

from ...core import NodeId, Persist, Receive, Send, TimerExpired
from .acceptor_reply_handlers import on_accepted, on_promise
from .acceptors import on_accept, on_prepare
from .leaders import (
    _on_poll_granted,
    build_heartbeats,
    on_election_timeout,
    on_heartbeat_timeout,
    on_refused,
    propose_in_free_slots,
    queue_entry_for_proposal,
    send_prepare_to_new_members,
)
from .learners import (
    _on_poll,
    on_chosen,
    on_heartbeat,
    on_install_snapshot,
    on_missing_entries_request,
)
from .messages import (
    Accept,
    Accepted,
    Chosen,
    Execute,
    Heartbeat,
    Install,
    Message,
    Missing,
    Prepare,
    Promise,
    Reconfigure,
    Refused,
    Snapshot,
    by_slot,
)
from .server import (
    ChangeMembership,
    Compact,
    DurableStateUpdate,
    Effects,
    Input,
    Propose,
    Server,
    Timer,
    deliver_entries,
    groups_after_entries,
    make_election_timer_effect,
)

__all__ = ["step"]


def step(s: Server, given: Input) -> tuple[Server, Effects]:
    """Handle one input. The effects are ordered: persist, then send, then execute."""
    handled, effects = handle_input(s, given)
    after, first, messages, entries = finish_step(s, handled)
    return after, (*first, *effects, *messages, *entries)


def finish_step(before: Server, s: Server) -> tuple[Server, Effects, Effects, Effects]:
    """Do what follows every handler. Return the final state, the effects that precede the
    handler's (the record, and perhaps a timer), further messages, and the entries to execute."""
    if s.groups != before.groups:
        s = replace(s, informed=frozenset[NodeId]())
    after, proposed = propose_in_free_slots(s)
    has_proposed = _count_proposals(after) > _count_proposals(s)
    news = () if has_proposed else announce_chosen_slots(before, after)
    handover = _announce_handover(before, s)
    messages = (*send_prepare_to_new_members(before, after), *proposed, *news, *handover)
    first = build_persist_effects(before, after)
    if before.leading is not None and after.leading is None:
        first += (make_election_timer_effect(after),)  # it waits for another leader now
    return after, first, messages, deliver_entries(after.durable, before.last_executed_slot)


def handle_input(s: Server, given: Input) -> tuple[Server, Effects]:
    match given:
        case Propose(command):
            return queue_entry_for_proposal(s, Execute(command))
        case ChangeMembership(members):
            return queue_entry_for_proposal(s, Reconfigure(members))
        case Compact():
            return compact(s, given), ()
        case TimerExpired(Timer.ELECTION):
            return on_election_timeout(s)
        case TimerExpired():
            return on_heartbeat_timeout(s)
        case Receive(sender, message):
            return handle_message(s, sender, message)
        case _:
            assert_never(given)


def handle_message(s: Server, sender: NodeId, m: Message) -> tuple[Server, Effects]:
    match m:
        case Prepare():
            return on_prepare(s, sender, m)
        case Promise():
            return on_promise(s, sender, m)
        case Accept():
            return on_accept(s, sender, m)
        case Accepted():
            return on_accepted(s, sender, m)
        case Refused():
            return on_refused(s, m)
        case Heartbeat():
            return on_heartbeat(s, sender, m)
        case Missing() if m.poll:
            return _on_poll(s, sender, m)
        case Missing():
            return on_missing_entries_request(s, sender, m)
        case Chosen() if m.granted:
            return _on_poll_granted(s, sender)
        case Chosen():
            return on_chosen(s, sender, m)
        case Install():
            return on_install_snapshot(s, m)
        case _:
            assert_never(m)


def compact(s: Server, given: Compact) -> Server:
    """Replace the entries up to a slot with a snapshot, but never beyond the executed ones."""
    old = s.durable.snapshot
    if not old.through < given.through <= s.last_executed_slot:
        return s
    entries = s.durable.chosen[: given.through - old.through]
    groups = groups_after_entries(old.groups, old.through + 1, entries, s.options)
    snapshot = Snapshot(given.through, groups, given.state)
    chosen = s.durable.chosen[len(entries) :]
    return replace(s, durable=replace(s.durable, snapshot=snapshot, chosen=chosen))


def _count_proposals(s: Server) -> int:
    return 0 if s.leading is None else len(s.leading.proposals)


def announce_chosen_slots(before: Server, s: Server) -> Effects:
    """Send heartbeats when more slots have been decided, unless a proposal already says so."""
    if s.leading is None or s.last_executed_slot == before.last_executed_slot or not s.is_leader:
        return ()
    return build_heartbeats(s, s.leading.ballot)


def _announce_handover(before: Server, s: Server) -> Effects:
    """Tell the old and the new group when the old one's last slot is decided. No later heartbeat
    goes to a server that has left. A leader that has left also asks who has taken over."""
    leading = s.leading
    if leading is None or leading.overtaken or s.groups == before.groups:
        return ()
    news = Heartbeat(leading.ballot, s.last_executed_slot)
    left = tuple(Send(to, news) for to in before.other_members if to not in s.all_members)
    if s.me in s.acceptors_for_slot(s.last_executed_slot + 1):
        return left
    asked = tuple(Send(to, Prepare(leading.ballot, news.through + 1)) for to in s.other_members)
    return (*left, *build_heartbeats(s, leading.ballot), *asked)


def build_persist_effects(before: Server, after: Server) -> Effects:
    """Return one record with the step's changes to the state that must survive a crash."""
    old, new = before.durable, after.durable
    if old == new:
        return ()
    snapshot = None if old.snapshot == new.snapshot else new.snapshot
    behind = max(before.last_executed_slot, new.snapshot.through) - new.snapshot.through
    stored = dict(old.votes)
    votes = by_slot({at: vote for at, vote in dict(new.votes).items() if stored.get(at) != vote})
    return (
        Persist(
            DurableStateUpdate(
                new.round,
                new.promised,
                after.last_executed_slot,
                snapshot,
                new.chosen[behind:],
                votes,
            )
        ),
    )
