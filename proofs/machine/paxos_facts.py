"""How the machine sees a node of :mod:`ballotproof.spec.nodes.paxos`, and what its fields and
messages mean.

Nothing here is trusted: ``prove`` proves each fact again for the class at hand, and leaves out one
that a variant breaks. A variant's fact of the same name replaces it.
"""

# A variant has fields that a type checker does not know of.
# mypy: disable-error-code="no-any-return"

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from ...spec.machine import paxos as machine
from ...spec.machine.description import MachineDescription
from ...spec.machine.language import View, fact, on
from ...spec.machine.paxos import History, at_most
from ...spec.nodes.paxos import Accept, Accepted, Ballot, Id, Paxos, PaxosCluster, Promise, Value
from . import paxos_guesses
from .paxos import PaxosTheorem


@dataclass(frozen=True)
class PaxosView(View):
    """Each method gives the function of the same name in :mod:`ballotproof.spec.machine.paxos`."""

    def promised(self) -> machine.Ballot | None:
        return self.node.promised

    def accepted(self, i: int) -> machine.Ballot | None:
        """A reply is a vote, even if the acceptor goes on storing a higher one."""
        return self.message.ballot if self.acknowledges(i) else self.stored_vote(i)

    def acknowledges(self, i: int) -> bool:
        return isinstance(self.message, Accept) and any(
            isinstance(x, Accepted) and x.ballot == self.message.ballot and i == 1
            for _, _, x in self.sent
        )

    def stored_vote(self, i: int) -> machine.Ballot | None:
        return ballot_of(self.node.accepted) if i == 1 else None

    def proposing(self, i: int) -> machine.Ballot | None:
        if i != 1:
            return None
        return self.node.ballot if self.node.proposed is not None else self.own_vote(i)

    def offer(self, i: int) -> machine.Value:
        is_over = self.node.proposed is None and self.node.accepted is not None
        return self.node.accepted.value if is_over else self.node.proposed

    def own_vote(self, i: int) -> machine.Ballot | None:
        """A proposer that is a quorum by itself may propose, vote and finish in one step. Only its
        vote then shows the proposal."""
        b = self.stored_vote(i)
        return b if b is not None and b.proposer == self.node.me else None

    def round(self) -> int:
        return self.node.round

    def applies(self) -> int:
        return getattr(self.node, "applied", 0)

    def can_prepare(self, b: machine.Ballot, q: machine.Servers) -> bool:
        return self.proposer_of(b).is_phase_1_quorum(q)

    def can_choose(self, b: machine.Ballot, q: machine.Servers) -> bool:
        return self.proposer_of(b).is_phase_2_quorum(q)

    def proposer_of(self, b: machine.Ballot) -> Any:
        return replace(self.node, me=b.proposer, round=b.round)

    def is_usable(self, b: machine.Ballot) -> bool:
        return b.round >= 1

    def is_current(self) -> bool:
        """The fact that the machine's server is still this node, if `history` is the same state."""
        return self.history.promised(self.node.me) == self.promised()

    # Plain Python tries these slots, and the ballots that they have.
    def slots(self) -> set[int]:
        return {1}

    def ballots(self) -> set[machine.Ballot]:
        own = (x(i) for i in self.slots() for x in (self.accepted, self.proposing))
        return {self.node.ballot, self.promised(), *own} - {None}


def ballot_of(proposal: Accept | None) -> Ballot | None:
    return None if proposal is None else proposal.ballot


def is_preparing(node: Paxos) -> bool:
    return node.wanted is not None


def is_proposing(node: Paxos) -> bool:
    return node.proposed is not None


def is_vote(h: History, s: Id, x: Accept | None) -> bool:
    return x is None or (h.has_voted(s, x.ballot, 1) and h.proposes(x.ballot, 1, x.value))


@fact
def vote_is_remembered(h: History, node: Paxos) -> bool:
    """An acceptor stores its last vote."""
    return h.last_vote(node.me, 1) == ballot_of(node.accepted)


@fact
def stored_vote_was_cast(h: History, node: Paxos) -> bool:
    """An acceptor has voted for the proposal that it stores."""
    return is_vote(h, node.me, node.accepted)


@fact
def vote_is_promised(h: History, node: Paxos) -> bool:
    """An acceptor has promised the ballot of its last vote."""
    return at_most(h.last_vote(node.me, 1), h.promised(node.me))


@fact
def round_is_used(h: History, node: Paxos) -> bool:
    """A proposer's rounds count from 1."""
    return node.round >= (0 if node.wanted is None else 1)


@fact
def ballot_is_new(h: History, node: Paxos) -> bool:
    """A node has proposed in no higher round, and not in the one whose phase 1 it runs."""
    return all(
        b.round < node.round or (b.round == node.round and node.wanted is None)
        for b in h.ballots()
        if on(h.is_proposed(b, 1))
        if h.is_proposed(b, 1) and b.proposer == node.me
    )


@fact
def promises_are_counted(h: History, node: Paxos) -> bool:
    """In phase 1, nobody who has replied had a vote above the highest reported one."""
    top = ballot_of(node.highest)
    return node.wanted is None or all(h.reports(s, node.ballot, 1, top) for s in node.replies)


@fact
def highest_was_proposed(h: History, node: Paxos) -> bool:
    """The highest reported vote is for a proposal."""
    return node.highest is None or h.proposes(node.highest.ballot, 1, node.highest.value)


@fact
def value_is_proposed(h: History, node: Paxos) -> bool:
    """In phase 2, the value is that of the node's ballot."""
    return node.proposed is None or h.proposes(node.ballot, 1, node.proposed)


@fact
def votes_are_counted(h: History, node: Paxos) -> bool:
    """In phase 2, all who have replied have voted in the node's ballot."""
    return node.proposed is None or all(h.has_voted(s, node.ballot, 1) for s in node.replies)


@fact
def promise_reports_vote(h: History, sender: Id, to: Id, m: Promise) -> bool:
    """The sender has joined the ballot, and had no higher vote than the one that it reports."""
    return h.reports(sender, m.ballot, 1, ballot_of(m.accepted))


@fact
def reported_vote_was_cast(h: History, sender: Id, to: Id, m: Promise) -> bool:
    """The sender has voted for the proposal that it reports."""
    return is_vote(h, sender, m.accepted)


@fact
def accept_was_proposed(h: History, sender: Id, to: Id, m: Accept) -> bool:
    """The value is that of the ballot."""
    return h.proposes(m.ballot, 1, m.value)


@fact
def vote_was_cast(h: History, sender: Id, to: Id, m: Accepted) -> bool:
    """The sender has voted in the ballot."""
    return h.has_voted(sender, m.ballot, 1)


@fact
def outputs_are_chosen(h: History, cluster: PaxosCluster) -> bool:
    """A node outputs only the chosen value."""
    return all(h.is_chosen(1, x) for _, x in cluster.outputs if isinstance(x, Value))


QUORUMS = "is_phase_1_quorum", "is_phase_2_quorum"
TYPES = {
    machine.Server: Id,
    machine.Servers: frozenset[Id],
    machine.Ballot: Ballot,
    machine.Value: Value,
}
MACHINE = MachineDescription(
    PaxosTheorem,
    Id,
    PaxosView,
    (paxos_guesses,),
    types=TYPES,
    only_values={machine.Slot: 1},
    phases=(is_preparing, is_proposing),
    quorums=QUORUMS,
)
