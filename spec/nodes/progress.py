"""Progress of Paxos and Raft as node code: once faults end, any majority serves its clients.

**Problem** A change that keeps a node safe can still stall its cluster: a timer that is not set
again, a reply that is ignored, a follower that is never repaired.

**Claim** Whatever crashes, lost messages and rivals have left behind, any majority can go on by
itself. And a Raft leader that nobody deposes needs no further command to commit those that it has.

**Source** L. Lamport, "Paxos Made Simple" (2001), section 2.4. D. Ongaro and J. Ousterhout, "In
Search of an Understandable Consensus Algorithm" (2014), sections 2 and 5.6.

**Modelled** The constraint `before_faults_end` bounds the faulty past, and the recovery gets more
ballots, terms and entries. A node in `absent` has missed all of that past. These classes add no
state and no step, so ``ballotproof check`` combines them with each variant of their base.

**Left out** Delays: the models show that some order of timeouts succeeds, and not how soon random
ones find it. So ``check`` also samples recoveries on a clock, with the goals in ``RECOVERY``.
"""

from __future__ import annotations

from ..lang import (
    Const,
    Holds,
    Model,
    always_eventually,
    constraint,
    eventually,
    faults_end,
    leads_to,
    random_timing,
)
from ..lang.nodes.output_class import OutputClass
from ..lang.recovery_goal import RecoveryGoal
from . import paxos, raft


class PaxosProgress(paxos.PaxosCluster):
    """Nodes that run Paxos, and that they learn a value."""

    past_ballots = Const[int]()  # how many are tried before faults end
    absent = Const[frozenset[paxos.Id]]()  # the nodes that take no step until then

    loses_outputs = False  # an output stands for what its node has learned
    ValueOutput = OutputClass(paxos.Value)  # as in the base, since an older copy of it has none

    @constraint
    def before_faults_end(self) -> bool:
        return sum(self.nodes[n].round for n in paxos.Id) <= self.past_ballots and all(
            self.nodes[n].round == 0 and self.nodes[n].promised is None for n in self.absent
        )

    @constraint
    def room_to_recover(self) -> bool:
        return all(self.nodes[n].round <= self.past_ballots + 3 for n in paxos.Id)

    @eventually
    def majority_learns(self) -> bool:
        """A majority of the nodes learns the chosen value, each by proposing."""
        learners = {n for n, v in self.outputs if isinstance(v, self.ValueOutput)}
        return 2 * len(learners) > len(paxos.Id)


class PaxosRivalsProgress(PaxosProgress):
    """The same, after two proposers have each accepted their own value. That takes a third
    acceptor, which only promises."""

    witness = Const[paxos.Id]()

    @constraint
    def split_votes(self) -> bool:
        witness = self.nodes[self.witness]
        return (
            witness.round == 0
            and witness.accepted is None
            and all(self.keeps_to_itself(n) for n in paxos.Id if n != self.witness)
        )

    def keeps_to_itself(self, n: paxos.Id) -> bool:
        promised = self.nodes[n].promised
        return self.nodes[n].round <= 1 and (promised is None or promised.proposer == n)


class RaftProgress(raft.RaftCluster):
    """Servers that run Raft, and that they commit."""

    past_term = Const[int]()  # the highest term before faults end
    past_log = Const[int]()  # the longest log until then
    absent = Const[frozenset[raft.Id]]()  # the servers that do not start until then

    loses_outputs = False  # an output stands for what its server has applied
    AppliedOutput = OutputClass(raft.Applied)  # as in the base, since an older copy of it has none

    def is_below(self, term: int, log: int) -> bool:
        return all(
            self.nodes[s].current_term <= term and len(self.nodes[s].log) <= log for s in raft.Id
        )

    def have_applied(self, index: int) -> frozenset[raft.Id]:
        return frozenset(
            s
            for s, x in self.outputs
            if isinstance(s, raft.Id) and isinstance(x, self.AppliedOutput) and x.index == index
        )

    @constraint
    def before_faults_end(self) -> bool:
        is_early = self.is_below(self.past_term, self.past_log)
        return is_early and not any(self._has_started(s) for s in self.absent)

    @constraint
    def room_to_recover(self) -> bool:
        return self.is_below(self.past_term + 3, self.past_log + 2)

    @always_eventually
    def commits_new_command(self) -> bool:
        """A majority of the members applies a command that came after the faults."""
        applied = self.have_applied(self.past_log + 1)
        return 2 * len(applied) > len(raft.Id) or any(
            self.nodes[s].is_commit_quorum(applied) for s in applied
        )

    @leads_to
    def leader_finishes(self) -> tuple[bool, bool]:
        """All apply the last leader's log, with no further election or command."""
        has_proposed = any(
            self.nodes[s].role == raft.Role.LEADER
            and self.nodes[s].term_at(self.past_log) == self.past_term
            for s in raft.Id
        )
        is_applied = len(self.have_applied(self.past_log)) == len(raft.Id)
        return has_proposed, (is_applied or not has_proposed) and self.before_faults_end()


class StableLeaderProgress(RaftProgress):
    """The same, for a recovery without clients. The log may then grow, since a leader may hold a
    command that it has yet to append."""

    @constraint
    def same_term(self) -> bool:
        return self.is_below(self.past_term, self.past_log + 2)

    @leads_to
    def leader_finishes(self) -> tuple[bool, bool]:
        """All apply the last leader's log, with no further election or command."""
        has_proposed = any(
            self.nodes[s].role == raft.Role.LEADER
            and self.nodes[s].term_at(self.past_log) == self.past_term
            for s in raft.Id
        )
        is_applied = len(self.have_applied(self.past_log)) == len(raft.Id)
        is_stable = all(self.nodes[s].current_term <= self.past_term for s in raft.Id)
        return has_proposed, (is_applied or not has_proposed) and is_stable


class RaftRivalsProgress(RaftProgress):
    """The same, after two leaders have written conflicting entries. That takes a third voter, so
    the past is narrowed to one part for each server."""

    old_leader = Const[raft.Id]()
    new_leader = Const[raft.Id]()

    @constraint
    def split_brain(self) -> bool:
        """The old leader never learns of the last term, in which only the new one stands."""
        old, new = self.nodes[self.old_leader], self.nodes[self.new_leader]
        return (
            old.current_term < self.past_term
            and (new.voted_for is None or new.current_term == self.past_term)
            and all(e.term == self.past_term for e in new.log)
            and len(new.log) <= 1
            and all(
                self.nodes[s].voted_for != s and len(self.nodes[s].log) == 0
                for s in raft.Id
                if s not in (self.old_leader, self.new_leader)
            )
        )


class OwnQuorumsProgress(RaftProgress):
    """The same, for a variant that changes its members. The servers that stay up may then be a
    majority, and yet no quorum."""

    stays_down = Const[raft.Id]()

    def log_rank(self, s: raft.Id) -> tuple[int, int]:
        return self.nodes[s].term_at(len(self.nodes[s].log)), len(self.nodes[s].log)

    @always_eventually
    def commits_if_quorum_is_up(self) -> bool:
        """A new command is applied, unless a server with the newest log misses a quorum."""
        up = frozenset(s for s in raft.Id if s != self.stays_down)
        return self.commits_new_command() or any(
            not (self.nodes[s].is_election_quorum(up) and self.nodes[s].is_commit_quorum(up))
            for s in up
            if all(self.log_rank(other) <= self.log_rank(s) for other in up)
        )


OWN_QUORUMS = {"commits_new_command": (OwnQuorumsProgress, "commits_if_quorum_is_up")}
"""For a goal that counts on any majority, the class and the goal that ask a variant's quorums."""


def _may_lead(node: raft.Raft, servers: frozenset[raft.Id]) -> bool:
    return node.is_election_quorum(servers) and node.is_commit_quorum(servers)


def _lags_behind_leader(node: raft.Raft, other: raft.Raft) -> bool:
    return other.role == raft.Role.LEADER and node.commit_index < other.commit_index


def _term_of(node: raft.Raft) -> int:
    return node.current_term


def _may_choose(node: paxos.Paxos, nodes: frozenset[paxos.Id]) -> bool:
    return node.is_phase_1_quorum(nodes) and node.is_phase_2_quorum(nodes)


RECOVERY = {
    raft.RaftCluster: RecoveryGoal(
        "apply", raft.ELECTION_TIMEOUT_MS, _may_lead, _lags_behind_leader, term_of=_term_of
    ),
    paxos.PaxosCluster: RecoveryGoal("output", is_quorum=_may_choose),
}

UNBOUNDED = {"max_term": 9, "max_log": 9}  # the constraints above are narrower

MODELS = [
    Model(
        name="a majority learns",
        protocol=PaxosProgress,
        sizes={paxos.Id: 3, paxos.Value: 1},
        constants={"max_ballots": 99, "past_ballots": 1, "absent": {1}},
        properties=["majority_learns"],
        fairness=[random_timing(within=PaxosProgress.room_to_recover)],
        expect=Holds(states=51, depth=10),
    ),
    Model(
        name="rivals learn",
        protocol=PaxosProgress,
        sizes={paxos.Id: 2, paxos.Value: 2},
        constants={"max_ballots": 99, "past_ballots": 2, "absent": set()},
        properties=["majority_learns"],
        fairness=[random_timing(within=PaxosProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=2_995, depth=19),
    ),
    Model(
        name="conflicting votes are resolved",
        protocol=PaxosRivalsProgress,
        sizes={paxos.Id: 3, paxos.Value: 2},
        constants={"max_ballots": 99, "past_ballots": 2, "absent": set(), "witness": 1},
        properties=["majority_learns"],
        fairness=[random_timing(within=PaxosProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=961, depth=15),
    ),
    Model(
        name="a majority commits",
        protocol=RaftProgress,
        sizes={raft.Id: 3, raft.Command: 1},
        constants={**UNBOUNDED, "past_term": 2, "past_log": 1, "absent": {3}},
        properties=["commits_new_command"],
        fairness=[random_timing(within=RaftProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=1_296, depth=19),
    ),
    Model(
        name="a server catches up",
        protocol=RaftProgress,
        sizes={raft.Id: 3, raft.Command: 1},
        constants={**UNBOUNDED, "past_term": 1, "past_log": 2, "absent": {3}},
        properties=["commits_new_command"],
        fairness=[random_timing(within=RaftProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=348, depth=19),
    ),
    Model(
        name="conflicts are repaired",
        protocol=RaftRivalsProgress,
        sizes={raft.Id: 3, raft.Command: 1},
        constants={
            **UNBOUNDED,
            "past_term": 2,
            "past_log": 2,
            "absent": set(),
            "old_leader": 1,
            "new_leader": 2,
        },
        properties=["commits_new_command"],
        fairness=[random_timing(within=RaftProgress.room_to_recover)],
        slow=True,
        expect=Holds(states=200, depth=18),
    ),
    Model(
        name="a stable leader commits",
        protocol=StableLeaderProgress,
        sizes={raft.Id: 2, raft.Command: 1},
        constants={**UNBOUNDED, "past_term": 2, "past_log": 1, "absent": set()},
        properties=["leader_finishes"],
        fairness=[
            random_timing(within=StableLeaderProgress.same_term),
            faults_end(raft.Id, StableLeaderProgress.request),
        ],
        expect=Holds(states=1_296, depth=19),
    ),
]
