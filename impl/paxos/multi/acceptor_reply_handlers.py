"""How a leader handles the replies of acceptors: promises and votes, counted per slot.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``leaders_informed``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ...core import NodeId, Send
from .learners import execute, learn_and_execute_chosen_entries
from .messages import Accepted, Missing, Promise, by_slot
from .server import Effects, Server, note_report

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
    reported, proposed = dict(leading.reported), s.last_executed_slot + len(leading.proposals)
    higher = {
        slot: vote
        for slot, vote in dict(m.votes).items()
        if slot > proposed and (slot not in reported or vote.ballot > reported[slot].ballot)
    }
    leading = replace(
        leading,
        promised_by=leading.promised_by | {sender},
        reported=by_slot(reported | higher),
        silent=leading.silent - {sender},
    )
    return note_report(replace(s, leading=leading), sender, m.through), ()


def on_accepted(s: Server, sender: NodeId, m: Accepted) -> tuple[Server, Effects]:
    """Count a vote. An entry is chosen when a quorum of its slot's group has voted for it in one
    ballot, and is executed once all lower slots are."""
    leading = s.leading
    if leading is None or leading.ballot != m.ballot:
        return s, ()
    first = s.last_executed_slot + 1
    place = m.slot - first
    if not 0 <= place < len(leading.proposals):
        return s, ()
    counted = replace(leading.proposals[place], votes=leading.proposals[place].votes | {sender})
    proposals = (*leading.proposals[:place], counted, *leading.proposals[place + 1 :])
    chosen = next(
        (i for i in range(len(proposals)) if not s.is_quorum(first + i, proposals[i].votes)),
        len(proposals),
    )
    s = replace(s, leading=replace(leading, proposals=proposals))
    return execute(s, tuple(p.entry for p in leading.proposals[:chosen])), ()
