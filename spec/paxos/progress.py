"""Progress of Paxos and Multi-Paxos: once faults end, a majority chooses a value.

**Problem** A change that keeps Paxos safe can still stall it: an acceptor that never joins or votes
again, or a proposer for which no value is safe.

**Claim** Whatever promises and votes the earlier ballots have left behind, any majority of the
acceptors can get a value chosen by itself. In Multi-Paxos, it gets a new command executed.

**Source** L. Lamport, "Paxos Made Simple" (2001), section 2.4.

**Modelled** The constraint `before_faults_end` bounds the faulty past, and the recovery gets more
ballots. These classes add no state and no step, so ``ballotproof check`` combines them with each
variant of their base.

**Left out** Loss: a message stays in `sent`, and only a higher promise makes it useless. The choice
of a distinguished proposer: random timing lets some ballot run without a rival. :mod:`.duel`
shows what happens otherwise.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import Const, Holds, Model, constraint, eventually, faults_end, random_timing
from ..voting import Acceptor, Ballot
from . import multi
from .single_decree import Accept, Accepted, Prepare, SingleDecree


class PaxosProgress(SingleDecree):
    """Single-decree Paxos, and that it decides."""

    past_ballot = Const[Ballot]()  # the highest ballot before faults end

    @constraint
    def before_faults_end(self) -> bool:
        return all(m.ballot <= self.past_ballot for m in self.sent.of(Prepare))

    @eventually
    def chooses_a_value(self) -> bool:
        """A value is chosen."""
        return any(self.chosen(v) for v in Value)


class PaxosRivalsProgress(PaxosProgress):
    """The same, after two acceptors have voted for different values, and a third ballot may have
    made it too late for further votes. The past is narrowed to that."""

    first_voter = Const[Acceptor]()
    second_voter = Const[Acceptor]()

    @constraint
    def split_votes(self) -> bool:
        proposals = self.sent.of(Accept)
        return (
            all(m.ballot < self.past_ballot for m in proposals)
            and all(m == n or m.value != n.value for m in proposals for n in proposals)
            and all(
                m.acceptor
                == (self.first_voter if m.ballot == Ballot.first() else self.second_voter)
                for m in self.sent.of(Accepted)
            )
            and not self.has_joined(self.second_voter, Ballot.first())
            and not any(
                self.has_joined(self.first_voter, b)
                for b in Ballot
                if Ballot.first() < b < self.past_ballot
            )
        )


class MultiPaxosProgress(multi.MultiDecree):
    """Multi-Paxos, and that it executes commands."""

    past_ballot = Const[Ballot]()  # the highest ballot before faults end
    past_slot = Const[multi.Slot]()  # the highest slot with a proposal until then
    absent = Const[frozenset[Acceptor]]()  # the acceptors that take no step until then

    @constraint
    def before_faults_end(self) -> bool:
        return (
            all(m.ballot <= self.past_ballot for m in self.sent.of(Prepare))
            and all(m.slot <= self.past_slot for m in self.sent.of(multi.Accept))
            and all(self.promised[a] is None for a in self.absent)
        )

    @eventually
    def executes_new_command(self) -> bool:
        """Every replica executes a command that came after the faults."""
        return all(
            any(self.has_command(r, s) for s in multi.Slot if s > self.past_slot)
            for r in multi.Replica
        )

    def has_command(self, r: multi.Replica, s: multi.Slot) -> bool:
        entry = self.executed[r, s]
        return entry is not None and entry.command is not None


MODELS = [
    Model(
        name="a majority chooses",
        protocol=PaxosProgress,
        sizes={Acceptor: 3, Ballot: 4, Value: 2},
        constants={"past_ballot": 1},
        properties=["chooses_a_value"],
        fairness=[faults_end(Acceptor), random_timing()],
        expect=Holds(states=3_921, depth=17),
    ),
    Model(
        name="conflicting votes are resolved",
        protocol=PaxosRivalsProgress,
        sizes={Acceptor: 3, Ballot: 5, Value: 2},
        constants={"past_ballot": 2, "first_voter": 1, "second_voter": 2},
        properties=["chooses_a_value"],
        fairness=[faults_end(Acceptor), random_timing()],
        expect=Holds(states=657, depth=15),
    ),
    Model(
        name="a majority executes",
        protocol=MultiPaxosProgress,
        sizes={Acceptor: 3, Ballot: 4, multi.Slot: 3, multi.Command: 1, multi.Replica: 1},
        constants={"past_ballot": 1, "past_slot": 1, "absent": {3}},
        properties=["executes_new_command"],
        fairness=[faults_end(Acceptor), random_timing()],
        slow=True,
        expect=Holds(states=923, depth=21),
    ),
]
