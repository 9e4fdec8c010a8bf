"""How the machine sees a node of :mod:`ballotproof.spec.nodes.multi_paxos`, and what its fields and
messages mean. As in :mod:`.paxos_facts`, nothing here is trusted.
"""

# A variant has fields that a type checker does not know of.
# mypy: disable-error-code="no-any-return"

from __future__ import annotations

from dataclasses import dataclass

from ...spec.machine import paxos as machine
from ...spec.machine.description import MachineDescription
from ...spec.machine.language import fact, on
from ...spec.machine.paxos import History, at_most
from ...spec.nodes.multi_paxos import (
    Accept,
    Accepted,
    Applied,
    Ballot,
    Chosen,
    Command,
    Heartbeat,
    Id,
    MultiPaxos,
    Prepare,
    Promise,
    Proposal,
    Role,
)
from . import multi_paxos_guesses, paxos_guesses
from .paxos import PaxosTheorem
from .paxos_facts import QUORUMS, PaxosView


@dataclass(frozen=True)
class MultiPaxosView(PaxosView):
    """A node has a vote and a proposal for each slot."""

    def acknowledges(self, i: int) -> bool:
        m = self.message
        return isinstance(m, Accept) and any(
            isinstance(x, Accepted) and x.ballot == m.ballot and x.slot == m.slot == i
            for _, _, x in self.sent
        )

    def stored_vote(self, i: int) -> Ballot | None:
        return ballot_in(self.node.accepted, i)

    def proposing(self, i: int) -> Ballot | None:
        return self.node.proposals[i].ballot if i in self.node.proposals else self.own_vote(i)

    def offer(self, i: int) -> Command | None:
        if i in self.node.proposals:
            return self.node.proposals[i].command
        return self.node.accepted[i].command if i in self.node.accepted else None

    def slots(self) -> set[int]:
        return {*self.node.accepted, *self.node.proposals}


def ballot_in(proposals: dict[int, Proposal], i: int) -> Ballot | None:
    return proposals[i].ballot if i in proposals else None


def is_candidate(node: MultiPaxos) -> bool:
    return node.role == Role.CANDIDATE


def is_leader(node: MultiPaxos) -> bool:
    return node.role == Role.LEADER


def are_proposed(h: History, xs: dict[int, Proposal]) -> bool:
    return all(h.proposes(xs[i].ballot, i, xs[i].command) for i in h.slots() if i in xs)


def are_votes(h: History, s: Id, xs: dict[int, Proposal]) -> bool:
    return all(h.has_voted(s, xs[i].ballot, i) for i in h.slots() if i in xs)


# ---------------------------------------------------------------------------------------- acceptors
@fact
def votes_are_remembered(h: History, node: MultiPaxos) -> bool:
    """An acceptor stores its last vote for each slot."""
    return all(h.last_vote(node.me, i) == ballot_in(node.accepted, i) for i in h.slots())


@fact
def stored_votes_were_cast(h: History, node: MultiPaxos) -> bool:
    """An acceptor has voted for each proposal that it stores."""
    return are_proposed(h, node.accepted) and are_votes(h, node.me, node.accepted)


@fact
def votes_are_promised(h: History, node: MultiPaxos) -> bool:
    """An acceptor has promised the ballot of each of its votes."""
    return all(at_most(h.last_vote(node.me, i), h.promised(node.me)) for i in h.slots())


@fact
def promise_reports_votes(h: History, sender: Id, to: Id, m: Promise) -> bool:
    """The sender has joined the ballot, and had no higher vote than those that it reports."""
    return all(h.reports(sender, m.ballot, i, ballot_in(m.accepted, i)) for i in h.slots())


@fact
def reported_votes_were_cast(h: History, sender: Id, to: Id, m: Promise) -> bool:
    """The sender has voted for each proposal that it reports."""
    return are_proposed(h, m.accepted) and are_votes(h, sender, m.accepted)


@fact
def vote_was_cast(h: History, sender: Id, to: Id, m: Accepted) -> bool:
    """The sender has voted in this ballot and slot."""
    return h.has_voted(sender, m.ballot, m.slot)


# ---------------------------------------------------------------------------------------- proposers
@fact
def round_is_used(h: History, node: MultiPaxos) -> bool:
    """A proposer's rounds count from 1."""
    return node.round >= (0 if node.role == Role.FOLLOWER else 1)


@fact
def ballot_is_new(h: History, node: MultiPaxos) -> bool:
    """A node has proposed in no higher round, and not in the one for which it is a candidate."""
    return all(
        b.round < node.round or (b.round == node.round and node.role != Role.CANDIDATE)
        for b in h.ballots()
        for i in h.slots()
        if on(h.is_proposed(b, i))
        if h.is_proposed(b, i) and b.proposer == node.me
    )


@fact
def promises_are_counted(h: History, node: MultiPaxos) -> bool:
    """Nobody who has answered a candidate had a vote above the highest reported one."""
    return node.role != Role.CANDIDATE or all(
        h.reports(s, node.ballot, i, ballot_in(node.reported, i))
        for s in node.promisers
        for i in h.slots()
    )


@fact
def reports_were_proposed(h: History, node: MultiPaxos) -> bool:
    """The highest reported vote of each slot is for a proposal."""
    return are_proposed(h, node.reported)


@fact
def later_slots_are_free(h: History, node: MultiPaxos) -> bool:
    """After a leader's last slot, its quorum has reported no vote."""
    return node.role != Role.LEADER or all(
        h.is_free(node.ballot, i) for i in h.slots() if i > node.last_slot
    )


@fact
def later_slots_are_unused(h: History, node: MultiPaxos) -> bool:
    """A leader has proposed nothing after its last slot."""
    return node.role != Role.LEADER or all(
        not h.is_proposed(node.ballot, i) for i in h.slots() if i > node.last_slot
    )


@fact
def proposals_are_own(h: History, node: MultiPaxos) -> bool:
    """A node's proposals are those of its ballot."""
    own = node.proposals
    return are_proposed(h, own) and all(own[i].ballot == node.ballot for i in h.slots() if i in own)


@fact
def votes_are_counted(h: History, node: MultiPaxos) -> bool:
    """A leader counts only votes of its ballot."""
    return all(h.has_voted(s, node.ballot, i) for i, s in node.acks)


@fact
def accept_was_proposed(h: History, sender: Id, to: Id, m: Accept) -> bool:
    """The command is that of the ballot and the slot."""
    return h.proposes(m.ballot, m.slot, m.command)


# ------------------------------------------------------------- if a leader votes without a message
@fact
def ballot_has_stood(h: History, sender: Id, to: Id, m: Prepare | Accept | Heartbeat) -> bool:
    """The proposer has reached the round of the ballot."""
    return h.has_stood(m.ballot)


@fact
def own_ballot_is_highest(h: History, node: MultiPaxos) -> bool:
    """A node that promises a higher ballot than its own steps down."""
    return node.role == Role.FOLLOWER or at_most(node.promised, node.ballot)


# --------------------------- if promises leave out the slots that the candidate has already applied
@fact
def round_is_last(h: History, node: MultiPaxos) -> bool:
    """A node has stood in no higher round."""
    return all(
        b.round <= node.round
        for b in h.ballots()
        if on(h.has_stood(b))
        if h.has_stood(b) and b.proposer == node.me
    )


@fact
def candidate_has_applied(h: History, node: MultiPaxos) -> bool:
    """A candidate has not forgotten what it had applied when it stood."""
    return node.role != Role.CANDIDATE or h.applied_on_standing(node.ballot) <= node.applied


@fact
def promise_reports_open_slots(h: History, sender: Id, to: Id, m: Promise) -> bool:
    """A promise reports the votes after the slots that the candidate had applied."""
    return all(
        h.reports(sender, m.ballot, i, ballot_in(m.accepted, i))
        for i in h.slots()
        if i > max(h.applied_on_standing(m.ballot), 0)
    )


@fact
def open_slots_are_reported(h: History, node: MultiPaxos) -> bool:
    """A candidate has the highest reported vote of each slot that it has not applied."""
    return node.role != Role.CANDIDATE or all(
        h.reports(s, node.ballot, i, ballot_in(node.reported, i))
        for s in node.promisers
        for i in h.slots()
        if i > node.applied
    )


# ----------------------------------------------------------------------------------------- learners
@fact
def learned_is_chosen(h: History, node: MultiPaxos) -> bool:
    """A node stores each chosen command under its slot."""
    xs = node.chosen
    return all(xs[i].slot == i and h.is_chosen(i, xs[i].command) for i in h.slots() if i in xs)


@fact
def applied_is_learned(h: History, node: MultiPaxos) -> bool:
    """A node stores the command of each slot that it has applied."""
    return all(i in node.chosen for i in h.slots() if 1 <= i <= node.applied)


@fact
def applied_is_natural(h: History, node: MultiPaxos) -> bool:
    """Slots count from 1."""
    return node.applied >= 0


@fact
def command_is_chosen(h: History, sender: Id, to: Id, m: Chosen | Applied) -> bool:
    """The command is the chosen one of its slot."""
    return h.is_chosen(m.slot, m.command)


@fact
def heartbeat_is_true(h: History, sender: Id, to: Id, m: Heartbeat) -> bool:
    """Each slot that a leader says it has applied is decided."""
    return all(h.is_decided(i) for i in h.slots() if 1 <= i <= m.applied)


TYPES = {
    machine.Server: Id,
    machine.Servers: frozenset[Id],
    machine.Ballot: Ballot,
    machine.Value: Command | None,
}
MACHINE = MachineDescription(
    PaxosTheorem,
    Id,
    MultiPaxosView,
    (paxos_guesses, multi_paxos_guesses),
    types=TYPES,
    phases=(is_candidate, is_leader),
    quorums=QUORUMS,
)
