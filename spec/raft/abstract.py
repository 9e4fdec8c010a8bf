"""Raft without messages: the logs of all leaders, and who has stored how much of each.

**Problem** Most of Raft moves entries from server to server. Why it is safe, even while its members
change, does not depend on how they move.

**Idea** Keep one log for each term, that of its leader. A new leader starts from a prefix of an
earlier log, so the logs form a tree. Of a server only two things matter: the term that it has
joined, and how much of each leader's log it has stored. An election is one step, in which the
voters vouch that the new log has what they have stored.

**Source** This project's own abstraction. It is to Raft what :mod:`..voting` is to Paxos, and the
rules for changes are those of :mod:`.membership_single`.

**Modelled** Elections, replication, commits, and changes of one server at a time. That a term has
at most one leader is a guard here. :mod:`.membership_single` and :mod:`.deployed` are proved to
refine this protocol, and so to satisfy its guards.
**Left out** Messages, the logs of followers, snapshots, reads, time, and joint consensus. A crash
loses nothing that is seen here, except entries that a leader has not committed.

**Notation** Log indices count from 1, so the entry at index n is ``log[n - 1]``.
"""

from __future__ import annotations

from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    action,
    any_set,
    constraint,
    fill,
    invariant,
    reachable,
    require,
    step_invariant,
)
from .election import Quorum, Server, Term
from .replication import Entry, Log, Value


class AbstractRaft(Protocol):
    """A replicated log with leaders and changes of membership."""

    founders = Const[frozenset[Server]]()  # the configuration of an empty log
    members = Const[frozenset[tuple[Value, Server]]]()  # (v, r): server r is in configuration v
    max_log = Const[int]()  # no longer logs are explored; the protocol has no such limit

    term: Map[Server, Term]  # the latest term that the server has joined
    leader: Map[Term, Server | None]  # who was elected in the term, if anyone
    log: Map[Term, Log]  # the log of that leader
    stored: Map[tuple[Server, Term], int]  # how much of it the server has stored in that term
    commit: Map[Term, int]  # how much of it the leader has committed

    def init(self) -> None:
        self.term = fill(Server, Term.first())
        self.leader = fill(Term, None)
        self.log = fill(Term, ())
        self.stored = fill((Server, Term), 0)
        self.commit = fill(Term, 0)

    # -------------------------------------------------------------- logs and configurations
    def holds(self, log: Log, n: int, t: Term) -> bool:
        """Whether the entry at index n is of term t. Every log holds index 0."""
        return n == 0 or (0 < n <= len(log) and log[n - 1].term == t)

    def members_of(self, v: Value) -> frozenset[Server]:
        """The configuration that a command stands for; empty if it is for the state machine."""
        return frozenset(r for r in Server if (v, r) in self.members)

    def is_configuration(self, v: Value) -> bool:
        return any((v, r) in self.members for r in Server)

    def latest_change(self, log: Log) -> int:
        """The index of the latest configuration in a log; 0 if it is that of the founders."""
        return max(
            (i + 1 for i in range(len(log)) if self.is_configuration(log[i].value)), default=0
        )

    def configuration(self, log: Log) -> frozenset[Server]:
        n = self.latest_change(log)
        return self.members_of(log[n - 1].value) if n > 0 else self.founders

    def majority_of(self, members: frozenset[Server], servers: frozenset[Server]) -> bool:
        return 2 * len(members & servers) > len(members)

    # ------------------------------------------------------------------------------ actions
    @action
    def join(self, s: Server, t: Term) -> None:
        """Move to a higher term, and store nothing more in the earlier ones."""
        require(t > self.term[s])
        self.term[s] = t

    @action
    def elect(self, s: Server, q: Quorum, parent: Term, n: int) -> None:
        """Lead with the first n entries of an earlier log, if a majority of its configuration has
        joined the term and vouches for it."""
        require(n in range(len(self.log[parent]) + 1))
        t, log = self.term[s], self.log[parent][:n]
        require(self.leader[t] is None and parent <= t)
        require(self.majority_of(self.configuration(log), frozenset(r for r in q)))
        require(all(self.term[r] >= t and self.vouches(r, log, t) for r in q))
        self.leader[t] = s
        self.log[t] = log
        self.stored[s, t] = n

    def vouches(self, r: Server, log: Log, u: Term) -> bool:
        """The log has each entry that server r has stored in the entry's own term, before term u.
        An entry that a leader in between lacks does not count: that leader may have erased it."""
        return all(
            self.holds(log, n, t) or self.is_abandoned(n, t, u)
            for t in Term
            if t < u
            for n in range(1, self.stored[r, t] + 1)
            if self.holds(self.log[t], n, t)
        )

    def is_abandoned(self, n: int, t: Term, u: Term) -> bool:
        """Some leader after term t and before term u lacks the entry of term t at index n."""
        return any(
            t < w < u and self.leader[w] is not None and not self.holds(self.log[w], n, t)
            for w in Term
        )

    @action
    def append(self, s: Server, v: Value) -> None:
        """A leader appends a command. A configuration is in force at once."""
        t = self.term[s]
        require(self.leader[t] == s)
        require(not self.is_configuration(v) or self.may_change(t, v))
        self.log[t] = self.log[t] + (Entry(t, v),)
        self.stored[s, t] = len(self.log[t])

    def may_change(self, t: Term, v: Value) -> bool:
        """One server is added or removed, and the leader has committed the last change and an entry
        of its own term."""
        old, new = self.configuration(self.log[t]), self.members_of(v)
        return (
            len((old - new) | (new - old)) == 1
            and self.latest_change(self.log[t]) <= self.commit[t]
            and self.commit[t] > 0
        )

    @action
    def store(self, s: Server, t: Term, n: int) -> None:
        """Join term t, or stay in it, and store its log up to index n. That may be less than
        before, as long as nothing committed is lost."""
        require(n in range(min(self.stored[s, t], self.commit[t]), len(self.log[t]) + 1))
        require(t >= self.term[s])
        self.term[s] = t
        self.stored[s, t] = n

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        """A leader commits an entry of its own term that a majority of its configuration stores."""
        require(n in range(self.commit[self.term[s]] + 1, len(self.log[self.term[s]]) + 1))
        t = self.term[s]
        require(self.leader[t] == s and self.holds(self.log[t], n, t))
        require(self.majority_of(self.configuration(self.log[t]), frozenset(r for r in q)))
        require(all(self.stored[r, t] >= n for r in q))
        self.commit[t] = n

    # --------------------------------------------------------------------------- properties
    def same(self, log: Log, other: Log, i: int) -> bool:
        """Both logs have an entry at place i, counted from 0, and it is the same."""
        return i < len(log) and i < len(other) and log[i] == other[i]

    @invariant
    def leader_completeness(self) -> bool:
        """What a leader has committed is in the logs of all later leaders."""
        return all(
            self.same(self.log[t], self.log[u], i)
            for t in Term
            for u in Term
            if t <= u and self.leader[u] is not None
            for i in range(self.commit[t])
        )

    @invariant
    def commits_agree(self) -> bool:
        """What two leaders have committed is the same, as far as both have."""
        return all(
            self.same(self.log[t], self.log[u], i)
            for t in Term
            for u in Term
            if self.commit[t] <= self.commit[u]
            for i in range(self.commit[t])
        )

    @step_invariant
    def commits_stay(self, after: AbstractRaft) -> bool:
        """What is committed stays committed, and stays the same."""
        return all(
            after.commit[t] >= self.commit[t]
            and all(self.same(self.log[t], after.log[t], i) for i in range(self.commit[t]))
            for t in Term
        )

    @reachable
    def change_committed(self) -> bool:
        """A change can be completed."""
        return any(0 < self.latest_change(self.log[t]) <= self.commit[t] for t in Term)

    @constraint
    def short_logs(self) -> bool:
        return all(len(self.log[t]) <= self.max_log for t in Term)


MODELS = [
    Model(
        name="2 servers, 2 terms, log 2, one is removed",
        protocol=AbstractRaft,
        sizes={Server: 2, Term: 2, Value: 2},
        constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 1)}},
        quorums={Quorum: any_set},
        assume=False,
        expect=Holds(states=1_948, depth=15),
    ),
]

COMPANIONS = {AbstractRaft: {"proof": "ballotproof.proofs.raft.abstract"}}
