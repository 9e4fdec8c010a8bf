"""Raft as libraries implement it: the specification for validating other people's traces.

**Problem** Real libraries depart from the basic algorithm, Figure 2 of the Raft paper, in ways that
are safe. A candidate gives up when a majority refuses it, a leader steps down when it hears from
nobody, and a voter refuses while it knows a leader. Validated against :mod:`.replication`, their
correct runs look like bugs.

**Idea** Keep the rules on which safety rests, and leave everything else open. A server may step
down, move to a later term or refuse a request at any time. A leader may send any part of its log.
Timers, PreVote, CheckQuorum, leadership transfer and flow control only choose among these steps.

**Source** The library go.etcd.io/raft (version 3.6) and its module etcdraft.tla; D. Ongaro,
"Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014), chapters 4 to 6.

**Modelled** The actions and messages of :mod:`.replication`, and the liberties above. A message
with several entries, or a snapshot, is one message for each entry. A cluster may be bootstrapped
with a committed log. Membership changes add or remove one voter and take effect when they are
applied, as in :mod:`.membership_applied`; a learner is a server that is no voter.

**Left out** Joint consensus, reads and liveness. A follower's configuration, which decides nothing
until it stands for election. A leader that sends entries before it has stored them and then loses
them (:mod:`.deployed`).

**Departs from the source** Quorums depend on the configuration, so models let ``Quorum`` be the
set of all servers, and a server looks for a majority of its voters within it.
"""

from __future__ import annotations

from ..lang import (
    BagNetwork,
    Const,
    Durable,
    Holds,
    Map,
    Model,
    Volatile,
    action,
    fill,
    invariant,
    require,
    step_invariant,
)
from .election import Quorum, Role, Server, Term, Vote
from .replication import AppendEntries, AppendReply, Entry, Log, Raft, RequestVote, Value


class LibraryRaft(Raft):
    """Raft with the liberties that libraries take."""

    outsiders = Const[frozenset[Server]]()  # the servers that are no voters of an empty log
    adds = Const[frozenset[tuple[Value, Server]]]()  # (v, r): command v makes r a voter
    removes = Const[frozenset[tuple[Value, Server]]]()  # (v, r): command v takes r's vote away
    max_bootstrap = Const[int]()  # how many entries a bootstrap log may have

    commit: Durable[Map[Server, int]]  # stored with the entries; see `recover`
    voters: Volatile[Map[Server, frozenset[Server]]]  # the configuration of a candidate or leader
    bootstrap_log: Log  # the entries with which the operator starts the first servers
    decided: Log  # history: the longest log that was ever committed

    def init(self) -> None:
        super().init()
        self.voters = fill(Server, frozenset[Server]())
        self.bootstrap_log = ()
        self.decided = ()

    # ------------------------------------------------------------------------ configurations
    def is_change(self, v: Value) -> bool:
        return any((v, r) in self.adds or (v, r) in self.removes for r in Server)

    def is_voter(self, r: Server, log: Log, n: int) -> bool:
        """Whether server r is a voter after the first n entries of a log."""
        added = max((i + 1 for i in range(n) if (log[i].value, r) in self.adds), default=0)
        removed = max((i + 1 for i in range(n) if (log[i].value, r) in self.removes), default=0)
        return added > removed or (removed == 0 and r not in self.outsiders)

    def committed_voters(self, s: Server) -> frozenset[Server]:
        """The configuration after all the entries that server s knows as committed."""
        return frozenset(r for r in Server if self.is_voter(r, self.log[s], self.commit[s]))

    def changes_after(self, s: Server, n: int) -> int:
        """The number of membership changes after index n in a server's log, bootstrap aside."""
        log = self.log[s]
        first = max(n, len(self.bootstrap_log))
        return sum(1 for i in range(first, len(log)) if self.is_change(log[i].value))

    def quorum_among(self, s: Server, servers: frozenset[Server]) -> bool:
        """Whether these servers are a majority of the configuration of server s."""
        return 2 * len(self.voters[s] & servers) > len(self.voters[s])

    # ----------------------------------------------------------------------------- bootstrap
    @action
    def extend_bootstrap_log(self, t: Term, v: Value) -> None:
        """Before any server starts, the operator writes the first entries, all of one term."""
        require(len(self.bootstrap_log) < self.max_bootstrap)
        require(t > Term.first())
        require(len(self.bootstrap_log) == 0 or self.bootstrap_log[0].term == t)
        require(all(self.term[s] == Term.first() and len(self.log[s]) == 0 for s in Server))
        self.bootstrap_log = self.bootstrap_log + (Entry(t, v),)

    @action
    def bootstrap(self, s: Server) -> None:
        """A new server starts with the bootstrap log, which counts as committed."""
        require(len(self.log[s]) == 0 and len(self.bootstrap_log) > 0)
        self.log[s] = self.bootstrap_log
        self.commit[s] = len(self.bootstrap_log)
        self.remember_commit(s)

    # ----------------------------------------------------------------------------- elections
    def adopt(self, s: Server, t: Term) -> None:
        if t > self.term[s]:
            self.become_follower(s)
        super().adopt(s, t)

    def become_follower(self, s: Server) -> None:
        """Forget what only a candidate or a leader needs."""
        self.role[s] = Role.FOLLOWER
        self.votes[s] = frozenset()
        self.voters[s] = frozenset()
        for r in Server:
            self.next_index[s, r] = 1
            self.match_index[s, r] = 0

    @action
    def step_down(self, s: Server, t: Term) -> None:
        """Become a follower, in this term or a later one, for any reason. Within a term the vote
        stays."""
        require(t >= self.term[s])
        self.adopt(s, t)
        self.become_follower(s)

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """Stand for election, as a voter that has applied every change it knows as committed."""
        require(self.commit[s] >= len(self.bootstrap_log))
        require(t >= self.term_at(self.log[s], len(self.log[s])))
        require(s in self.committed_voters(s))
        super().timeout(s, t)
        self.voters[s] = self.committed_voters(s)

    @action
    def refuse_vote(self, m: RequestVote) -> None:
        """Refuse a vote that Figure 2 might grant, for example because a leader is known."""
        self.network.receive(m)
        self.adopt(m.dest, m.term)
        self.network.send(Vote(m.dest, m.source, self.term[m.dest], granted=False))

    @action
    def handle_vote(self, m: Vote, gives_up: bool) -> None:  # type: ignore[override]  # one choice more
        """Count a vote. After a refusal, a candidate may give up at once."""
        super().handle_vote(m)
        if gives_up:
            require(not m.granted and self.role[m.dest] == Role.CANDIDATE)
            self.become_follower(m.dest)

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        """Lead, with the votes of a majority of the configuration."""
        require(self.role[s] == Role.CANDIDATE)
        require(self.quorum_among(s, frozenset(r for r in q if r in self.votes[s])))
        self.role[s] = Role.LEADER

    # --------------------------------------------------------------------------- replication
    @action
    def client_request(self, s: Server, v: Value) -> None:
        """Append a command; a membership change only once the previous one is applied."""
        require(not self.is_change(v) or self.changes_after(s, self.commit[s]) == 0)
        require(not self.is_change(v) or self.voters[s] == self.committed_voters(s))
        super().client_request(s, v)

    @action
    def replicate(self, s: Server, r: Server, n: int, empty: bool) -> None:
        """Send the entry after index n, or none, whatever is known of the follower."""
        require(n in range(len(self.log[s]) + 1))
        require(self.role[s] == Role.LEADER)
        require(r != s)
        log = self.log[s]
        entry = log[n] if n < len(log) and not empty else None
        self.network.send(
            AppendEntries(s, r, self.term[s], n, self.term_at(log, n), entry, self.commit[s])
        )

    @action
    def announce_commit(self, s: Server, r: Server, n: int) -> None:
        """Tell a follower that index n is committed, as etcd's heartbeats do. They carry no
        consistency check, so the follower must be known to have the entry."""
        require(n in range(min(self.match_index[s, r], self.commit[s]) + 1))
        self.replicate(s, r, n, True)

    @action
    def handle_append_entries(self, m: AppendEntries) -> None:
        super().handle_append_entries(m)
        if self.role[m.dest] == Role.FOLLOWER:
            self.become_follower(m.dest)

    @action
    def acknowledge_commit(self, s: Server, r: Server) -> None:
        """Acknowledge the committed entries without a consistency check: the leader has them."""
        require(r != s and self.commit[s] > 0)
        self.network.send(AppendReply(s, r, self.term[s], success=True, match=self.commit[s]))

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        """Commit an entry of the leader's term that a majority of the configuration stores. A
        leader that is no voter does not count itself."""
        require(n in range(self.commit[s] + 1, len(self.log[s]) + 1))
        require(self.role[s] == Role.LEADER)
        storing = frozenset(r for r in q if r == s or self.match_index[s, r] >= n)
        require(self.quorum_among(s, storing))
        require(self.term_at(self.log[s], n) == self.term[s])
        self.commit[s] = n
        self.remember_commit(s)

    def remember_commit(self, s: Server) -> None:
        if self.commit[s] > len(self.decided):
            self.decided = self.log[s][: self.commit[s]]

    @action
    def apply_change(self, s: Server) -> None:
        """A leader applies the membership change that is committed."""
        require(self.role[s] == Role.LEADER)
        self.voters[s] = self.committed_voters(s)

    # ------------------------------------------------------------------------------- crashes
    @action
    def recover(self, s: Server, n: int) -> None:
        """Restart with commit index n. The stored index may be out of date, but it was stored with
        the latest membership change, and so it covers the one before."""
        require(n in range(self.commit[s] + 1))
        require(self.changes_after(s, n) <= 1)
        self.become_follower(s)
        self.commit[s] = n

    # ---------------------------------------------------------------------------- properties
    @invariant
    def state_machine_safety(self) -> bool:
        """What a server knows as committed is a prefix of the longest log ever committed (R5)."""
        return all(self.agree(self.log[s], self.decided, self.commit[s]) for s in Server)

    @step_invariant
    def decided_grows(self, after: LibraryRaft) -> bool:
        """A committed entry is never replaced, even when every server has forgotten the commit."""
        return self.agree(self.decided, after.decided, len(self.decided))

    @invariant
    def terms_along_log(self) -> bool:
        """Along a log terms never decrease, and after the bootstrap log none is above the server's
        own (R16)."""
        return all(
            (i < len(self.bootstrap_log) or self.log[s][i].term <= self.term[s])
            and (i == 0 or self.log[s][i - 1].term <= self.log[s][i].term)
            for s in Server
            for i in range(len(self.log[s]))
        )

    @step_invariant
    def commit_monotone(self, after: Raft) -> bool:
        """A commit index falls only at a restart, which leaves a follower (R12)."""
        return all(
            after.commit[s] >= self.commit[s] or after.role[s] == Role.FOLLOWER for s in Server
        )


def all_servers(n: int) -> tuple[frozenset[int], ...]:
    """Return the quorum system whose only quorum is the set of all n servers."""
    return (frozenset(range(n)),)


FIXED: dict[str, object] = {"outsiders": set(), "adds": set(), "removes": set(), "max_bootstrap": 0}

# Terms are counted without the first, in which nobody leads. The first model gives a log its
# defaults: every server is a voter, and no command changes that.
MODELS = [
    Model(
        name="2 servers, 2 terms, log 1",
        protocol=LibraryRaft,
        sizes={Server: 2, Term: 3, Value: 1},
        constants={**FIXED, "max_log": 1},
        quorums={Quorum: all_servers},
        network=BagNetwork(capacity=1, loses=True),
        expect=Holds(states=3_142, depth=23),
    ),
    Model(
        name="2 servers, 2 terms, log 2, bootstrap, one is added",
        protocol=LibraryRaft,
        sizes={Server: 2, Term: 3, Value: 2},
        constants={
            **FIXED,
            "max_log": 2,
            "max_bootstrap": 1,
            "outsiders": {1, 2},
            "adds": {(1, 1), (2, 2)},
        },
        quorums={Quorum: all_servers},
        network=BagNetwork(capacity=1, loses=True),
        slow=True,
        expect=Holds(states=82_719, depth=22),
    ),
    Model(
        name="3 servers, 2 terms, log 1",
        protocol=LibraryRaft,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={**FIXED, "max_log": 1},
        quorums={Quorum: all_servers},
        network=BagNetwork(capacity=1, loses=True),
        slow=True,
        expect=Holds(states=458_086, depth=30),
    ),
    Model(
        name="3 servers, 2 terms, log 2, two are added",
        protocol=LibraryRaft,
        sizes={Server: 3, Term: 3, Value: 2},
        constants={**FIXED, "max_log": 2, "outsiders": {2, 3}, "adds": {(1, 2), (2, 3)}},
        quorums={Quorum: all_servers},
        network=BagNetwork(capacity=1, loses=True),
        slow=True,
        expect=Holds(states=1_664_625, depth=40),
    ),
]

# The larger instances of its base do not fit.
COMPANIONS = {LibraryRaft: {"instances": ()}}
