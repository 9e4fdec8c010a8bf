"""Egalitarian Paxos: no leader and no log; replicas agree on what each command depends on.

**Problem** In :mod:`.multi` all commands go through one leader, which may be busy or far away.

**Idea** The replica that receives a command leads an *instance* for it. It asks a quorum which
other commands they have seen: these are its *dependencies*. Quorums intersect, so of two commands
at least one depends on the other, and that is enough to execute them in one order everywhere. If a
fast quorum adds nothing to what the leader had seen, the command is committed after one round trip.
Otherwise the union of the answers goes through phase 2 of Paxos. When a leader stops, anybody
finishes its instance in a higher ballot.

**Source** I. Moraru, D. Andersen, M. Kaminsky, "There Is More Consensus in Egalitarian Parliaments"
(SOSP 2013), and the module EgalitarianPaxos of efficient/epaxos; with the correction of P. Sutra,
"On the correctness of Egalitarian Paxos" (2020): a replica remembers the ballot of its vote apart
from the ballot that it has joined.

**Modelled** The commit protocol and recovery, with fast quorums of all replicas but one. Each
command has one instance, and any two commands conflict, so they must be ordered. Messages are a set
that only grows. A ballot may be started at any time, so replicas join it without a message.

**Left out** The execution of commands, with the sequence numbers that order a cycle of
dependencies. Also the paper's optimisation with smaller fast quorums, whose recovery needs a
further message, TryPreAccept.

**Departs from the source** A PreAccept goes to everybody, and not to one fast quorum. So the fast
path needs answers that equal the leader's own, and a replica remembers whether its answer did. A
no-op, which depends on nothing, skips PreAccept.
"""

from __future__ import annotations

from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    QuorumOf,
    Set,
    SubsetOf,
    action,
    any_set,
    assumption,
    at_least,
    fill,
    invariant,
    reachable,
    record,
    require,
)
from ..voting import Ballot
from .multi import Command, Replica

# ------------------------------------------------------------------------------- constants


class SlowQuorum(QuorumOf[Replica]):
    """Enough replicas for the slow path and for recovery: a majority."""


class FastQuorum(SubsetOf[Replica]):
    """Enough replicas to commit after one round trip."""


class Commands(SubsetOf[Command]):
    """A command together with those that it depends on. None in its place is the no-op."""


@record
class Vote:
    """What a replica has accepted in an instance, and in which ballot."""

    ballot: Ballot
    deps: Commands | None


# -------------------------------------------------------------------------------- messages


@record
class PreAccept:
    """Phase 1: which commands have you seen, beside these?"""

    command: Command
    ballot: Ballot
    deps: Commands


@record
class PreAcceptOk:
    """The answer: those, and all that the replica has seen."""

    replica: Replica
    command: Command
    ballot: Ballot
    deps: Commands


@record
class Accept:
    """Phase 2: the proposal of a ballot."""

    command: Command
    ballot: Ballot
    deps: Commands | None


@record
class AcceptOk:
    """A replica has voted for it."""

    replica: Replica
    command: Command
    ballot: Ballot


@record
class Commit:
    """The instance is decided."""

    command: Command
    deps: Commands | None


@record
class PrepareOk:
    """Recovery: a replica has joined a ballot, and says what it has of the instance."""

    replica: Replica
    command: Command
    ballot: Ballot
    seen: bool
    agreed: bool
    vote: Vote | None


class Egalitarian(Protocol):
    """The commit protocol of EPaxos, with recovery."""

    leader: Map[Command, Replica | None]  # who has received the command; it owns the first ballot
    seen: Map[Replica, frozenset[Command]]
    agreed: Map[tuple[Replica, Command], bool]  # had nothing to add in the first ballot
    promised: Map[tuple[Replica, Command], Ballot]  # the highest ballot joined
    vote: Map[tuple[Replica, Command], Vote | None]  # the latest vote, if any
    sent: Set[PreAccept | PreAcceptOk | Accept | AcceptOk | Commit | PrepareOk]

    @assumption
    def fast_is_slow(self) -> bool:
        """A fast quorum contains a slow one."""
        return all(any(all(r in f for r in q) for q in SlowQuorum) for f in FastQuorum)

    @assumption
    def fast_shows(self) -> bool:
        """If a quorum excludes the leader, its intersection with a fast quorum, plus the leader, is
        a quorum."""
        return all(
            any(all(r == leader or (r in f and r in q) for r in p) for p in SlowQuorum)
            for f in FastQuorum
            for q in SlowQuorum
            for leader in f
            if leader not in q
        )

    def init(self) -> None:
        self.leader = fill(Command, None)
        self.seen = fill(Replica, frozenset[Command]())
        self.agreed = fill((Replica, Command), False)
        self.promised = fill((Replica, Command), Ballot.first())
        self.vote = fill((Replica, Command), None)
        self.sent = Set()

    def see(self, r: Replica, c: Command) -> None:
        self.seen[r] = self.seen[r] | {c}

    def join(self, r: Replica, c: Command, b: Ballot) -> None:
        """Take part in ballot b of an instance, unless a higher one was joined."""
        require(b >= self.promised[r, c])
        self.promised[r, c] = b

    def lists(self, deps: Commands, c: Command, others: frozenset[Command]) -> bool:
        """deps is command c with these others."""
        return all((x in deps) == (x == c or x in others) for x in Command)

    # ----------------------------------------------------------------- the commit protocol
    @action
    def propose(self, r: Replica, c: Command, deps: Commands) -> None:
        """A replica receives a command, and sends it out with all that it has seen."""
        require(self.leader[c] is None and self.lists(deps, c, self.seen[r]))
        self.leader[c] = r
        self.see(r, c)
        self.agreed[r, c] = True
        self.sent.add(PreAccept(c, Ballot.first(), deps))
        self.sent.add(PreAcceptOk(r, c, Ballot.first(), deps))

    @action
    def pre_accept(self, r: Replica, m: PreAccept, deps: Commands) -> None:
        """A replica answers a PreAccept, once in a ballot. It adds the commands that it has seen to
        the dependencies."""
        require(m in self.sent)
        c = m.command
        require(not self.has_answered(r, m))
        require(
            self.lists(deps, c, frozenset(x for x in Command if x in m.deps or x in self.seen[r]))
        )
        self.join(r, c, m.ballot)
        self.see(r, c)
        if m.ballot == Ballot.first() and deps == m.deps:
            self.agreed[r, c] = True
        self.sent.add(PreAcceptOk(r, c, m.ballot, deps))

    def has_answered(self, r: Replica, m: PreAccept) -> bool:
        return any(PreAcceptOk(r, m.command, m.ballot, deps) in self.sent for deps in Commands)

    @action
    def commit_fast(self, r: Replica, m: PreAccept, f: FastQuorum) -> None:
        """The fast path: commit at once if no member of a fast quorum has added a dependency. The
        leader also records a vote for these dependencies in the first ballot, so that it can report
        them in a recovery."""
        require(m in self.sent)
        c, b = m.command, m.ballot
        require(b == Ballot.first() and self.leader[c] == r and r in f)
        require(all(PreAcceptOk(x, c, b, m.deps) in self.sent for x in f))
        self.put_forward(c, b, m.deps)
        self.cast(r, c, b, m.deps)
        self.sent.add(Commit(c, m.deps))

    def put_forward(self, c: Command, b: Ballot, deps: Commands | None) -> None:
        """Make the one proposal of a ballot."""
        require(not any(m.command == c and m.ballot == b for m in self.sent.of(Accept)))
        self.sent.add(Accept(c, b, deps))

    def cast(self, r: Replica, c: Command, b: Ballot, deps: Commands | None) -> None:
        self.join(r, c, b)
        self.vote[r, c] = Vote(b, deps)
        self.sent.add(AcceptOk(r, c, b))

    @action
    def unite(self, m: PreAccept, q: SlowQuorum, deps: Commands) -> None:
        """The slow path: propose the union of the answers of a quorum."""
        require(m in self.sent)
        c, b = m.command, m.ballot
        require(all(self.has_answered(r, m) for r in q))
        union = frozenset(
            x
            for x in Command
            if any(x in d and PreAcceptOk(r, c, b, d) in self.sent for r in q for d in Commands)
        )
        require(self.lists(deps, c, union))
        self.put_forward(c, b, deps)

    @action
    def accept(self, r: Replica, m: Accept) -> None:
        """Vote for a proposal, as in Paxos."""
        require(m in self.sent)
        self.cast(r, m.command, m.ballot, m.deps)
        if m.deps is not None:
            self.see(r, m.command)

    @action
    def commit(self, m: Accept, q: SlowQuorum) -> None:
        """Commit a proposal for which a quorum has voted."""
        require(m in self.sent)
        require(all(AcceptOk(r, m.command, m.ballot) in self.sent for r in q))
        self.sent.add(Commit(m.command, m.deps))

    # ---------------------------------------------------------------------------- recovery
    @action
    def prepare(self, r: Replica, c: Command, b: Ballot) -> None:
        """Recovery, which the paper calls Explicit Prepare. A replica joins a higher ballot of an
        instance, and reports its vote and whether it agreed with the leader's dependencies."""
        require(self.leader[c] is not None and b > self.promised[r, c])
        self.join(r, c, b)
        self.sent.add(PrepareOk(r, c, b, c in self.seen[r], self.agreed[r, c], self.vote[r, c]))

    def reports(self, c: Command, b: Ballot, q: SlowQuorum) -> frozenset[PrepareOk]:
        return frozenset(
            m
            for m in self.sent.of(PrepareOk)
            if m.command == c and m.ballot == b and m.replica in q
        )

    def may_recover(self, c: Command, b: Ballot, q: SlowQuorum) -> bool:
        """All of q have reported, and the leader of ballot b has not acted on reports yet."""
        return (
            all(any(m.replica == r for m in self.reports(c, b, q)) for r in q)
            and not any(m.command == c and m.ballot == b for m in self.sent.of(PreAccept))
            and not any(m.command == c and m.ballot == b for m in self.sent.of(Accept))
        )

    @action
    def recover_vote(self, c: Command, b: Ballot, q: SlowQuorum, deps: Commands | None) -> None:
        """If votes are reported, propose the highest again, as in Paxos."""
        require(self.may_recover(c, b, q))
        votes = frozenset(m.vote for m in self.reports(c, b, q) if m.vote is not None)
        require(any(w.deps == deps and all(u.ballot <= w.ballot for u in votes) for w in votes))
        self.put_forward(c, b, deps)

    @action
    def recover(self, first: PreAccept, b: Ballot, q: SlowQuorum) -> None:
        """Recover an instance for which no vote is reported. If a quorum, counting the leader,
        agreed with the leader's dependencies, the fast path may have been taken, so propose those.
        Otherwise collect dependencies again, without a fast path. If no replica has seen the
        command, propose the no-op."""
        require(first in self.sent)
        c = first.command
        require(first.ballot == Ballot.first() and self.may_recover(c, b, q))
        reports = self.reports(c, b, q)
        require(all(m.vote is None for m in reports))
        if self.quorum_agreed(c, b, q):
            self.put_forward(c, b, first.deps)
        elif any(m.seen for m in reports):
            self.sent.add(PreAccept(c, b, first.deps))
        else:
            self.put_forward(c, b, None)

    def quorum_agreed(self, c: Command, b: Ballot, q: SlowQuorum) -> bool:
        return any(
            all(self.leader[c] == r or (r in q and self.has_agreed(r, c, b)) for r in p)
            for p in SlowQuorum
        )

    def has_agreed(self, r: Replica, c: Command, b: Ballot) -> bool:
        return any(
            m.replica == r and m.command == c and m.ballot == b and m.agreed
            for m in self.sent.of(PrepareOk)
        )

    # -------------------------------------------------------------------------- properties
    @invariant
    def consistency(self) -> bool:
        """An instance is committed with one set of dependencies (E1)."""
        return all(
            m.deps == n.deps
            for m in self.sent.of(Commit)
            for n in self.sent.of(Commit)
            if m.command == n.command
        )

    @invariant
    def ordered(self) -> bool:
        """Of two committed commands, one depends on the other (E2)."""
        return all(
            m.deps is None or n.deps is None or m.command in n.deps or n.command in m.deps
            for m in self.sent.of(Commit)
            for n in self.sent.of(Commit)
            if m.command != n.command
        )

    @reachable
    def all_committed(self) -> bool:
        """Every command can be committed."""
        return all(any(Commit(c, deps) in self.sent for deps in Commands) for c in Command)


class GuidedEgalitarian(Egalitarian):
    """The same with fewer behaviours, so that a search gets further."""

    receives = Const[frozenset[tuple[Command, Replica]]]()  # who may lead which command
    runs = Const[frozenset[tuple[Command, Ballot]]]()  # in which of its ballots messages arrive
    reaches = Const[frozenset[tuple[Ballot, Replica]]]()  # and at whom

    @action
    def propose(self, r: Replica, c: Command, deps: Commands) -> None:
        require((c, r) in self.receives)
        super().propose(r, c, deps)

    def join(self, r: Replica, c: Command, b: Ballot) -> None:
        require((c, b) in self.runs and (b, r) in self.reaches)
        super().join(r, c, b)


# Of three replicas, two are a fast quorum.
MODELS = [
    Model(
        name="3 replicas, 1 command, 2 ballots",
        protocol=Egalitarian,
        sizes={Replica: 3, Command: 1, Ballot: 2},
        quorums={Commands: any_set, FastQuorum: at_least(2)},
        slow=True,
        expect=Holds(states=8_017, depth=17),
    ),
    Model(
        name="2 replicas, 2 commands, 1 ballot",
        protocol=Egalitarian,
        sizes={Replica: 2, Command: 2, Ballot: 1},
        quorums={Commands: any_set, FastQuorum: at_least(2)},
        expect=Holds(states=779, depth=13),
    ),
    Model(
        name="3 replicas, 2 commands, 1 ballot",
        protocol=Egalitarian,
        sizes={Replica: 3, Command: 2, Ballot: 1},
        quorums={Commands: any_set, FastQuorum: at_least(2)},
        slow=True,
        expect=Holds(states=86_959, depth=17),
    ),
]

COMPANIONS = {
    Egalitarian: {"proof": "ballotproof.proofs.paxos.egalitarian"},
    GuidedEgalitarian: {"only_if_named": True},
}
