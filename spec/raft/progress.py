"""Progress of Raft: once faults end, a majority elects a leader and commits new commands.

**Problem** A change that keeps Raft safe can still stall it: a server that never gets a vote again,
a follower that is never repaired, an entry that blocks all later ones.

**Claim** Whatever crashes, lost messages and rival leaders have left behind, any majority can go on
by itself. And a leader that nobody deposes needs no further command to commit those that it has.

**Source** D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (USENIX
ATC 2014), section 2 on availability, and section 5.2 on random time-outs.

**Modelled** The constraint `before_faults_end` bounds the faulty past, and the recovery gets more
terms and entries. A server in `absent` has missed all of that past. These classes add no state and
no step, so ``ballotproof check`` combines them with each variant of their base.

**Left out** Time: the check shows that some order of time-outs succeeds, and not how soon random
ones find it.
"""

from __future__ import annotations

from ..lang import (
    BagNetwork,
    Const,
    Holds,
    Model,
    always_eventually,
    constraint,
    faults_end,
    leads_to,
    random_timing,
)
from .election import Election, Role, Server, Term
from .replication import Raft, Value


class ElectionProgress(Election):
    """Raft without logs, and that it elects a leader."""

    past_term = Const[Term]()  # the highest term before faults end

    @constraint
    def before_faults_end(self) -> bool:
        return all(self.term[s] <= self.past_term for s in Server)

    @always_eventually
    def elects_new_leader(self) -> bool:
        """Some server wins a term that begins after the faults."""
        return any(self.role[s] == Role.LEADER and self.term[s] > self.past_term for s in Server)


class RaftProgress(Raft):
    """Raft, and that it commits."""

    past_term = Const[Term]()  # the highest term before faults end
    past_log = Const[int]()  # the longest log until then
    absent = Const[frozenset[Server]]()  # the servers that take no step until then

    @constraint
    def before_faults_end(self) -> bool:
        return all(
            self.term[s] <= (Term.first() if s in self.absent else self.past_term)
            and len(self.log[s]) <= self.past_log
            for s in Server
        )

    @constraint
    def room_to_recover(self) -> bool:
        return all(len(self.log[s]) <= self.past_log + 2 for s in Server)

    @always_eventually
    def commits_new_command(self) -> bool:
        """A majority learns that a command which came after the faults is committed."""
        return 2 * sum(1 for s in Server if self.commit[s] > self.past_log) > len(Server)

    @leads_to
    def leader_finishes(self) -> tuple[bool, bool]:
        """All learn that the last leader's log is committed, with no new election or command."""
        has_proposed = any(
            self.role[s] == Role.LEADER and self.holds(self.log[s], self.past_log, self.past_term)
            for s in Server
        )
        is_committed = all(self.commit[s] >= self.past_log for s in Server)
        return has_proposed, (is_committed or not has_proposed) and self.before_faults_end()


class RaftRivalsProgress(RaftProgress):
    """The same, after two leaders have written conflicting entries. That takes a third voter, so
    the past is narrowed to one part for each server."""

    old_leader = Const[Server]()
    new_leader = Const[Server]()

    @constraint
    def split_brain(self) -> bool:
        """The old leader never learns of the last term, in which only the new one stands."""
        old, new = self.old_leader, self.new_leader
        return (
            self.term[old] < self.past_term
            and (self.role[new] == Role.FOLLOWER or self.term[new] == self.past_term)
            and all(e.term == self.past_term for e in self.log[new])
            and len(self.log[new]) <= 1
            and all(
                self.role[s] == Role.FOLLOWER and len(self.log[s]) == 0
                for s in Server
                if s not in (old, new)
            )
        )


ONE_MESSAGE = BagNetwork(capacity=1, loses=True)

MODELS = [
    Model(
        name="a majority elects",
        protocol=ElectionProgress,
        sizes={Server: 3, Term: 4},
        constants={"past_term": 1},
        network=ONE_MESSAGE,
        restarts=1,
        properties=["elects_new_leader"],
        fairness=[faults_end(Server), random_timing()],
        expect=Holds(states=895, depth=11),
    ),
    Model(
        name="a majority commits",
        protocol=RaftProgress,
        sizes={Server: 3, Term: 5, Value: 1},
        constants={"max_log": 4, "past_term": 2, "past_log": 1, "absent": {3}},
        network=ONE_MESSAGE,
        restarts=1,
        properties=["commits_new_command"],
        fairness=[faults_end(Server), random_timing(within=RaftProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=1_655, depth=25),
    ),
    Model(
        name="a server catches up",
        protocol=RaftProgress,
        sizes={Server: 3, Term: 4, Value: 1},
        constants={"max_log": 5, "past_term": 1, "past_log": 2, "absent": {3}},
        network=ONE_MESSAGE,
        restarts=1,
        properties=["commits_new_command"],
        fairness=[faults_end(Server), random_timing(within=RaftProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=626, depth=20),
    ),
    Model(
        name="conflicts are repaired",
        protocol=RaftRivalsProgress,
        sizes={Server: 3, Term: 5, Value: 1},
        constants={
            "max_log": 5,
            "past_term": 2,
            "past_log": 2,
            "absent": set(),
            "old_leader": 1,
            "new_leader": 2,
        },
        network=ONE_MESSAGE,
        restarts=1,
        properties=["commits_new_command"],
        fairness=[faults_end(Server), random_timing(within=RaftProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=2_681, depth=20),
    ),
    Model(
        name="a stable leader commits",
        protocol=RaftProgress,
        sizes={Server: 2, Term: 3, Value: 1},
        constants={"max_log": 4, "past_term": 2, "past_log": 2, "absent": set()},
        network=ONE_MESSAGE,
        restarts=1,
        properties=["leader_finishes"],
        fairness=[faults_end(Server), random_timing(within=RaftProgress.before_faults_end)],
        expect=Holds(states=3_740, depth=29),
    ),
]
