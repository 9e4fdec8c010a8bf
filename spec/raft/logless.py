"""MongoDB's reconfiguration: the configuration is replicated beside the log, and not in it.

**Problem** In :mod:`.membership` a change waits in the log behind all other entries, and it is most
needed when the log is stuck.

**Idea** Only the latest configuration matters, so each server keeps just that one, with a term and
a version, and servers pass newer ones on. That is Raft with a log of one entry. A voter refuses a
candidate whose configuration is older; a new leader stamps its own with its term.

A leader may move to a new configuration whose quorums intersect those of the current one. First a
quorum must have the current configuration, and a quorum must be in the leader's term, so that no
older configuration can elect a leader. All committed log entries must also be on a quorum of the
current configuration, so that the next one inherits them.

**Source** W. Schultz, S. Zhou, I. Dardik, S. Tripakis, "Design and Analysis of a Logless Dynamic
Reconfiguration Protocol" (OPODIS 2021); the modules MongoLoglessDynamicRaft and MongoRaftReconfig
of will62794/logless-reconfig.

**Modelled** As in the source, there are no messages: an election is one step, and a server reads
the state of another. A log entry is represented only by its term. Any configuration may be the
first.

**Departs from the source** A candidate may move to any higher term. The quorums of each
configuration are a constant, so that the proof is not limited to majorities.
"""

from __future__ import annotations

from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    SubsetOf,
    action,
    any_set,
    assumption,
    fill,
    invariant,
    reachable,
    record,
    require,
)
from .election import Server, Term

# ------------------------------------------------------------------------------- constants


class Group(SubsetOf[Server]):
    """Some servers: a configuration, or a quorum of one."""


def majorities(servers: int) -> set[tuple[int, int]]:
    """Each group with each of its smallest majorities, by their numbers in ``any_set``."""
    groups = list(enumerate(any_set(servers), start=1))
    return {(i, j) for i, c in groups for j, q in groups if q <= c and len(q) == len(c) // 2 + 1}


class Logless(Protocol):
    """Elections and configurations."""

    quorums = Const[frozenset[tuple[Group, Group]]]()  # (c, q): q is a quorum of configuration c
    max_version = Const[int]()  # no more changes are explored; the protocol has no such limit

    term: Map[Server, Term]
    leads: Map[Server, bool]
    config: Map[Server, Group]
    config_term: Map[Server, Term]
    version: Map[Server, int]

    @assumption
    def quorums_meet(self) -> bool:
        """Any two quorums of one configuration intersect."""
        return all(self.overlap(c, c) for c in Group)

    def overlap(self, c: Group, d: Group) -> bool:
        """Every quorum of the one configuration intersects every quorum of the other."""
        return all(
            any(s in q for s in p)
            for p in Group
            if (c, p) in self.quorums
            for q in Group
            if (d, q) in self.quorums
        )

    def init(self, first: Group) -> None:
        self.term = fill(Server, Term.first())
        self.leads = fill(Server, False)
        self.config = fill(Server, first)
        self.config_term = fill(Server, Term.first())
        self.version = fill(Server, 0)

    def is_quorum(self, s: Server, q: Group) -> bool:
        return (self.config[s], q) in self.quorums

    def is_newer(self, s: Server, r: Server) -> bool:
        """The configuration of s is of a later term than that of r, or a later version in it."""
        return self.config_term[s] > self.config_term[r] or (
            self.config_term[s] == self.config_term[r] and self.version[s] > self.version[r]
        )

    # ----------------------------------------------------------------------------- actions
    @action
    def elect(self, s: Server, q: Group, t: Term) -> None:
        """A quorum of its configuration elects a server, which stamps that with the new term."""
        require(s in q and self.is_quorum(s, q))
        require(all(self.term[r] < t and self.supports(r, s) for r in q))
        for r in Server:
            if r in q:
                self.term[r] = t
                self.leads[r] = r == s
        self.config_term[s] = t

    def supports(self, r: Server, s: Server) -> bool:
        """Voter r has no newer configuration than candidate s."""
        return not self.is_newer(r, s)

    @action
    def reconfigure(self, s: Server, new: Group) -> None:
        """A leader moves to the next configuration."""
        require(self.leads[s] and s in new and self.version[s] < self.max_version)
        require(self.config_spread(s) and self.term_spread(s) and self.is_near(s, new))
        self.config[s] = new
        self.config_term[s] = self.term[s]
        self.version[s] += 1

    def config_spread(self, s: Server) -> bool:
        """Q1, the config quorum check: a quorum has the leader's configuration."""
        return any(
            all(not self.is_newer(r, s) and not self.is_newer(s, r) for r in q)
            for q in Group
            if self.is_quorum(s, q)
        )

    def term_spread(self, s: Server) -> bool:
        """Q2, the term quorum check: a quorum is in the leader's term."""
        return any(
            all(self.term[r] == self.term[s] for r in q) for q in Group if self.is_quorum(s, q)
        )

    def is_near(self, s: Server, new: Group) -> bool:
        """The quorums of the new configuration intersect those of the present one."""
        return self.overlap(self.config[s], new)

    @action
    def send_config(self, s: Server, r: Server) -> None:
        """A follower takes a newer configuration, from anybody."""
        require(not self.leads[r] and self.is_newer(s, r))
        self.config[r] = self.config[s]
        self.config_term[r] = self.config_term[s]
        self.version[r] = self.version[s]

    @action
    def send_term(self, s: Server, r: Server) -> None:
        """A server meets a higher term, and follows."""
        require(self.term[s] > self.term[r])
        self.term[r] = self.term[s]
        self.leads[r] = False

    # -------------------------------------------------------------------------- properties
    @invariant
    def one_leader_at_a_time(self) -> bool:
        """No two servers lead one term (R1)."""
        return all(
            s == r
            for s in Server
            for r in Server
            if self.leads[s] and self.leads[r] and self.term[s] == self.term[r]
        )

    @reachable
    def reconfigured(self) -> bool:
        """Servers can have different configurations."""
        return any(self.config[s] != self.config[r] for s in Server for r in Server)


@record
class Committed:
    """The leader of this term has committed its own entry at this index."""

    index: int
    term: Term


class LoglessWithLog(Logless):
    """Adds the log of operations, which followers fetch from any server."""

    max_log = Const[int]()  # no longer logs are explored

    log: Map[Server, tuple[Term, ...]]
    committed: Set[Committed]

    def init(self, first: Group) -> None:
        super().init(first)
        self.log = fill(Server, ())
        self.committed = Set()

    def last_term(self, s: Server) -> Term:
        n = len(self.log[s])
        return self.log[s][n - 1] if n > 0 else Term.first()

    def has(self, s: Server, n: int, t: Term) -> bool:
        """The entry at index n is of term t."""
        return n <= 0 or (n <= len(self.log[s]) and self.log[s][n - 1] == t)

    def supports(self, r: Server, s: Server) -> bool:
        """The voter's log must also be no more up to date than the candidate's."""
        return super().supports(r, s) and (
            self.last_term(s) > self.last_term(r)
            or (self.last_term(s) == self.last_term(r) and len(self.log[s]) >= len(self.log[r]))
        )

    @action
    def client_request(self, s: Server) -> None:
        """A leader appends an entry."""
        require(self.leads[s] and len(self.log[s]) < self.max_log)
        self.log[s] = self.log[s] + (self.term[s],)

    @action
    def fetch(self, r: Server, s: Server) -> None:
        """A follower takes the next entry of a log that continues its own."""
        n = len(self.log[r])
        require(not self.leads[r] and n < len(self.log[s]) and self.has(s, n, self.last_term(r)))
        self.log[r] = self.log[r] + (self.log[s][n],)

    @action
    def roll_back(self, r: Server, s: Server) -> None:
        """A follower drops its last entry, if another log ends in a later term and lacks that
        entry."""
        n = len(self.log[r])
        require(not self.leads[r] and self.last_term(r) < self.last_term(s))
        require(n > 0 and not self.has(s, n, self.last_term(r)))
        self.log[r] = self.log[r][: n - 1]

    @action
    def commit(self, s: Server) -> None:
        """A leader commits its last entry."""
        n = len(self.log[s])
        require(self.leads[s] and n > 0 and self.entry_spread(s, n))
        self.committed.add(Committed(n, self.term[s]))

    def entry_spread(self, s: Server, n: int) -> bool:
        """A quorum is in the leader's term, and has an entry of that term at index n."""
        t = self.term[s]
        return any(
            all(self.term[r] == t and self.has(r, n, t) for r in q)
            for q in Group
            if self.is_quorum(s, q)
        )

    @action
    def reconfigure(self, s: Server, new: Group) -> None:
        """A leader moves on only when the log allows it, too."""
        require(self.log_spread(s))
        super().reconfigure(s, new)

    def log_spread(self, s: Server) -> bool:
        """The paper's *oplog commitment*: a quorum of the current configuration, in the leader's
        term, has every committed entry."""
        own = frozenset(c for c in self.committed if c.term == self.term[s])
        return not self.committed or (
            len(own) > 0 and all(self.entry_spread(s, c.index) for c in own)
        )

    @invariant
    def leader_completeness(self) -> bool:
        """What is committed is in the log of every leader of that term or a later one (R4)."""
        return all(
            self.has(s, c.index, c.term)
            for c in self.committed
            for s in Server
            if self.leads[s] and self.term[s] >= c.term
        )

    @invariant
    def state_machine_safety(self) -> bool:
        """At most one entry is committed at an index (R5)."""
        return all(c == d for c in self.committed for d in self.committed if c.index == d.index)


# Terms are counted without the first, in which nobody leads.
MODELS = [
    Model(
        name="2 servers, 2 terms, 2 changes",
        protocol=Logless,
        sizes={Server: 2, Term: 3},
        quorums={Group: any_set},
        constants={"quorums": majorities(2), "max_version": 2},
        expect=Holds(states=275, depth=8),
    ),
    Model(
        name="3 servers, 3 terms, 3 changes",
        protocol=Logless,
        sizes={Server: 3, Term: 4},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 3},
        slow=True,
        expect=Holds(states=156_304, depth=16),
    ),
    Model(
        name="3 servers, 2 terms, 2 changes, log 2",
        protocol=LoglessWithLog,
        sizes={Server: 3, Term: 3},
        quorums={Group: any_set},
        constants={"quorums": majorities(3), "max_version": 2, "max_log": 2},
        slow=True,
        expect=Holds(states=1_539_319, depth=24),
    ),
]

# What `check` goes on to, for a variant.
COMPANIONS = {
    Logless: {
        "proof": "ballotproof.proofs.raft.logless",
        "instances": [
            "Server=3 Term=4 max_version=3 quorums="
            + ",".join(f"{c}:{q}" for c, q in sorted(majorities(3))),
            "Server=4 Term=4 max_version=2 quorums="
            + ",".join(f"{c}:{q}" for c, q in sorted(majorities(4))),
        ],
    }
}
