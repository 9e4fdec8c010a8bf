"""How a leader handles the replies of acceptors: promises and votes, counted per slot."""

from __future__ import annotations

from msgspec.structs import replace

from ...core import NodeId, Send
from .learners import execute_next_slot, learn_and_execute_chosen_entries
from .messages import Accepted, Missing, Promise
from .server import Effects, Server

__all__ = ["on_accepted", "on_promise"]


def on_promise(s: Server, sender: NodeId, m: Promise) -> tuple[Server, Effects]:
    """Count a promise.

    The entries that the acceptor knows to be chosen are learned first. Its promise covers only the
    slots above them, so it counts only once they are known here too. In a slot without a proposal,
    the highest reported vote is binding (P2c).
    """
    if s.leading is None or s.leading.ballot != m.ballot:
        return s, ()
    s = learn_and_execute_chosen_entries(s, m.through - len(m.chosen) + 1, m.chosen)
    leading = s.leading
    if s.last_executed_slot < m.through or leading is None:
        return s, (Send(sender, Missing(s.last_executed_slot + 1)),)
    reported = dict(leading.reported)
    for slot, vote in m.votes:
        known = reported.get(slot)
        if slot > s.last_executed_slot + len(leading.proposals) and (
            known is None or vote.ballot > known.ballot
        ):
            reported[slot] = vote
    leading = replace(
        leading,
        promised_by=leading.promised_by | {sender},
        reported=tuple(sorted(reported.items())),
    )
    return replace(s, leading=leading), ()


def on_accepted(s: Server, sender: NodeId, m: Accepted) -> tuple[Server, Effects]:
    """Count a vote. An entry is chosen when a quorum of its slot's group has voted for it in one
    ballot, and is executed once all lower slots are."""
    leading = s.leading
    if leading is None or leading.ballot != m.ballot:
        return s, ()
    place = m.slot - s.last_executed_slot - 1
    if not 0 <= place < len(leading.proposals):
        return s, ()
    proposals = list(leading.proposals)
    proposals[place] = replace(proposals[place], votes=proposals[place].votes | {sender})
    s = replace(s, leading=replace(leading, proposals=tuple(proposals)))
    while s.leading is not None and s.leading.proposals:
        first = s.leading.proposals[0]
        if not s.is_quorum(s.last_executed_slot + 1, first.votes):
            break
        s = execute_next_slot(s, first.entry)
    return s, ()
