"""Learners: find out which entries are chosen, and let lagging servers catch up."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from ...core import NodeId, Send
from ..ballot import Ballot
from .leaders import step_down
from .lower_ballot_rules import abandon_own_lower_ballot, refuse_lower_ballot
from .messages import Chosen, Entry, Heartbeat, Install, Missing, Slot
from .server import Effects, Server, append_chosen_entry, make_election_timer_effect

__all__ = [
    "learn_and_execute_chosen_entries",
    "learn_slots_chosen_by_leader",
    "on_chosen",
    "on_heartbeat",
    "on_install_snapshot",
    "on_missing_entries_request",
]


def learn_and_execute_chosen_entries(s: Server, start: Slot, entries: Iterable[Entry]) -> Server:
    """Learn the entries chosen from slot ``start`` on, and execute those that are next in order.

    A leader that finds another entry chosen in a slot where it has proposed must step down, because
    its proposals up to a slot would no longer be the chosen ones.
    """
    for slot, entry in enumerate(entries, start):
        if slot > s.last_executed_slot + 1:
            break  # there is a gap
        if slot == s.last_executed_slot + 1:
            s = execute_next_slot(s, entry)
    return s


def execute_next_slot(s: Server, entry: Entry) -> Server:
    """Execute the next slot, and drop the leader's bookkeeping for it."""
    leading = s.leading
    if leading is not None:
        mine = leading.proposals[:1]
        leading = replace(
            leading,
            proposals=leading.proposals[1:],
            reported=tuple(
                (at, vote) for at, vote in leading.reported if at > s.last_executed_slot + 1
            ),
            overtaken=leading.overtaken or any(p.entry != entry for p in mine),
        )
    return append_chosen_entry(replace(s, leading=leading), entry)


def learn_slots_chosen_by_leader(s: Server, ballot: Ballot, through: Slot) -> Server:
    """Learn from a leader's report that its proposals up to slot ``through`` are chosen. A server
    that voted for them in that ballot knows the entries."""
    votes = dict(s.durable.votes)
    while s.last_executed_slot < through:
        vote = votes.get(s.last_executed_slot + 1)
        if vote is None or vote.ballot != ballot:
            break
        s = execute_next_slot(s, vote.entry)
    return s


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
    """Send a batch of chosen entries, or the snapshot if they have been compacted."""
    behind = m.start - 1 - s.durable.snapshot.through
    if behind < 0:
        return s, (Send(sender, Install(s.durable.snapshot)),)
    entries = s.durable.chosen[behind : behind + s.options.most_entries]
    if not entries:
        return s, ()
    return s, (Send(sender, Chosen(m.start, entries, s.last_executed_slot)),)


def on_chosen(s: Server, sender: NodeId, m: Chosen) -> tuple[Server, Effects]:
    """Learn the chosen entries, and ask for more if there are more."""
    after = learn_and_execute_chosen_entries(s, m.start, m.entries)
    if s.last_executed_slot < after.last_executed_slot < m.through:
        return after, (Send(sender, Missing(after.last_executed_slot + 1)),)
    return after, ()


def on_install_snapshot(s: Server, m: Install) -> tuple[Server, Effects]:
    """Install a snapshot, and continue after its last slot."""
    snapshot = m.snapshot
    if snapshot.through <= s.last_executed_slot:
        return s, ()
    s, effects = step_down(s)
    votes = tuple((at, vote) for at, vote in s.durable.votes if at > snapshot.through)
    durable = replace(s.durable, snapshot=snapshot, chosen=(), votes=votes)
    return replace(s, durable=durable, groups=snapshot.groups), effects
