"""Learners: find out which entries are chosen, and let lagging servers catch up.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``logs_agree``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...core import NodeId, Send
from ..ballot import Ballot
from .leaders import step_down
from .lower_ballot_rules import abandon_own_lower_ballot, refuse_lower_ballot
from .messages import Chosen, Entry, Heartbeat, Install, Missing, Slot
from .server import (
    Effects,
    Server,
    append_chosen_entries,
    make_election_timer_effect,
    note_report,
    votes_above,
)

__all__ = [
    "execute",
    "learn_and_execute_chosen_entries",
    "learn_slots_chosen_by_leader",
    "on_chosen",
    "on_heartbeat",
    "on_install_snapshot",
    "on_missing_entries_request",
]


def learn_and_execute_chosen_entries(s: Server, start: Slot, entries: tuple[Entry, ...]) -> Server:
    """Execute the entries chosen from slot ``start`` on, unless there is a gap before them."""
    known = s.last_executed_slot + 1 - start
    return execute(s, tuple(entries)[known:]) if known >= 0 else s


def execute(s: Server, entries: tuple[Entry, ...]) -> Server:
    """Execute the next slots, and drop the leader's bookkeeping for them.

    A leader that finds another entry chosen in a slot where it has proposed must step down, because
    its proposals up to a slot would no longer be the chosen ones.
    """
    if not entries:
        return s
    leading = s.leading
    if leading is not None:
        mine = leading.proposals[: len(entries)]
        is_overtaken = any(mine[i].entry != entries[i] for i in range(len(mine)))
        leading = replace(
            leading,
            proposals=leading.proposals[len(entries) :],
            reported=votes_above(leading.reported, s.last_executed_slot + len(entries)),
            overtaken=leading.overtaken or is_overtaken,
        )
    return append_chosen_entries(replace(s, leading=leading), entries)


def learn_slots_chosen_by_leader(s: Server, ballot: Ballot, through: Slot) -> Server:
    """Learn from a leader's report that its proposals up to slot ``through`` are chosen. A server
    that voted for them in that ballot knows the entries."""
    if through <= s.last_executed_slot:
        return s
    votes, first = dict(s.durable.votes), s.last_executed_slot + 1
    end = next(
        (at for at in range(first, through + 1) if at not in votes or votes[at].ballot != ballot),
        through + 1,
    )
    return execute(s, tuple(votes[slot].entry for slot in range(first, end)))


def on_heartbeat(s: Server, sender: NodeId, m: Heartbeat) -> tuple[Server, Effects]:
    """Handle a heartbeat, and ask for any missed entries."""
    if refused := refuse_lower_ballot(s, sender, m.ballot):
        return s, refused
    s, effects = abandon_own_lower_ballot(s, m.ballot)
    s = learn_slots_chosen_by_leader(replace(s, leader=m.ballot.leader), m.ballot, m.through)
    ask = (
        (Send(sender, Missing(s.last_executed_slot + 1)),)
        if s.last_executed_slot < m.through
        else ()
    )
    return s, (*effects, make_election_timer_effect(s), *ask)


def on_missing_entries_request(s: Server, sender: NodeId, m: Missing) -> tuple[Server, Effects]:
    """Send a batch of chosen entries, or the snapshot if they have been compacted.

    If the sender knows more, ask it in turn: it may be the only server of an earlier group that is
    left, and this one may never have heard of it. A server outside the groups is answered even if
    it lacks nothing, because it waits to hear that it may stop.
    """
    if m.start > s.last_executed_slot + 1:
        return s, (Send(sender, Missing(s.last_executed_slot + 1)),)
    behind = m.start - 1 - s.durable.snapshot.through
    if behind < 0:
        return s, (Send(sender, Install(s.durable.snapshot)),)
    entries = s.durable.chosen[behind : behind + s.options.most_entries]
    if not entries and sender in s.all_members:
        return s, ()
    return s, (Send(sender, Chosen(m.start, entries, s.last_executed_slot)),)


def _on_poll(s: Server, sender: NodeId, m: Missing) -> tuple[Server, Effects]:
    """Tell the sender what it lacks, and grant its poll unless another leader seems alive. A grant
    promises nothing."""
    _, told = on_missing_entries_request(s, sender, m)
    last, leader = s.last_executed_slot, s.leader
    follows_another = (
        leader is not None
        and leader not in (s.me, sender)
        and leader in s.acceptors_for_slot(last + 1)
    )
    if s.options.check_quorum and (s.is_leader or follows_another):
        return s, told
    return s, (*told, Send(sender, Chosen(last + 1, (), last, granted=True)))


def on_chosen(s: Server, sender: NodeId, m: Chosen) -> tuple[Server, Effects]:
    """Learn the chosen entries, and ask for more if there are more."""
    after = note_report(learn_and_execute_chosen_entries(s, m.start, m.entries), sender, m.through)
    if s.last_executed_slot < after.last_executed_slot < m.through:
        return after, (Send(sender, Missing(after.last_executed_slot + 1)),)
    return after, ()


def on_install_snapshot(s: Server, m: Install) -> tuple[Server, Effects]:
    """Install a snapshot, and continue after its last slot."""
    snapshot = m.snapshot
    if snapshot.through <= s.last_executed_slot:
        return s, ()
    s, effects = step_down(s)
    votes = votes_above(s.durable.votes, snapshot.through)
    durable = replace(s.durable, snapshot=snapshot, chosen=(), votes=votes)
    return replace(s, durable=durable, groups=snapshot.groups), effects
