"""Liveness of Raft: a leader is eventually elected if one server times out before the others.

**Problem** Two candidates can split the votes of a term, and of the next, and so on. Raft draws
time-outs at random, so that sooner or later one server is so much quicker than the others that it
has their votes before they stand themselves. Does that suffice, and what must the network
guarantee?

**Claim** From some time on there is always a leader, if from some time on only one server times
out, all servers keep running, and a message that is sent again and again arrives in the end.
Without that guarantee from the network the claim is false, and so it is if every server goes on
timing out.

**Source** D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (USENIX
ATC 2014), section 5.2 on split votes, and section 5.6: broadcast time << election time-out << time
between failures. Networks that lose messages, but not one that is sent for ever: *fair-lossy
links*, as in C. Cachin, R. Guerraoui, L. Rodrigues, "Reliable and Secure Distributed Programming"
(2011), section 2.4.2.

**Modelled** As in :mod:`.election`, any server may time out at any moment, until the action
`settle` chooses the server with the fastest timer. An instance has finitely many terms, and failed
elections could use them all up, so the last term is reserved for that server. The instance then
shows that this server becomes the leader, whatever state the earlier terms have left behind.
Without a fastest timer, all servers may become candidates in their last term. Each votes for
itself, and no leader is ever elected.

**For every size** :class:`SettledElection` has a timing assumption that also makes sense with
infinitely many terms, and only one server and one quorum have to keep running. Its liveness is
proved, and so is that of :class:`SettledRaft`: a leader that nobody deposes commits what it has
proposed.

**Left out** Crashes, and leaders that are cut off and deposed: the final leader stays in office, as
there is nobody left to time out.
"""

from __future__ import annotations

from ..lang import (
    BagNetwork,
    Holds,
    Model,
    Violated,
    action,
    eventually_always,
    leads_to,
    no_loss,
    require,
    strongly_fair,
    weakly_fair,
)
from .election import Election, Quorum, RequestVote, Role, Server, Term, Vote
from .replication import AppendEntries, AppendReply, Raft, Value


class LiveElection(Election):
    """Raft without logs, with a server whose clock comes to be the quickest."""

    quickest: Server | None  # whose election time-out is the shortest; None while nobody's is

    def init(self) -> None:
        super().init()
        self.quickest = None

    @action
    def settle(self, s: Server) -> None:
        """From now on the time-out of s is so much shorter that nobody else times out."""
        require(self.quickest is None)
        self.quickest = s

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """Start an election. The last term is reserved for the quickest server."""
        require(self.quickest is None or self.quickest == s)
        require(self.quickest == s or any(t < u for u in Term))
        super().timeout(s, t)

    @eventually_always
    def led(self) -> bool:
        """From some time on somebody leads (L3)."""
        return any(self.role[s] == Role.LEADER for s in Server)


class SettledElection(Election):
    """Raft without logs, in which time-outs may settle."""

    quickest: Server | None  # the only server that still times out, once time-outs have settled
    final_term: Term  # the term in which it waits long enough for its votes
    responsive: Quorum | None  # the servers that answer it

    def init(self) -> None:
        super().init()
        self.quickest = None
        self.final_term = Term.first()
        self.responsive = None

    @action
    def settle(self, s: Server, t: Term, q: Quorum) -> None:
        """From now on only s times out, until it reaches t, a term that no server has used yet."""
        require(self.quickest is None)
        require(all(self.term[r] < t for r in Server))
        self.quickest = s
        self.final_term = t
        self.responsive = q

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """Start an election. Once time-outs have settled, only the quickest server does so."""
        require(self.quickest is None or self.quickest == s)
        require(self.quickest is None or t <= self.final_term)
        super().timeout(s, t)

    # The next four actions add no step. They name the steps that fairness is assumed of.
    @action
    def quickest_asks(self, s: Server, r: Server) -> None:
        """The quickest server asks a responsive one for its vote."""
        require(s == self.quickest and self.responds(r))
        self.request_vote(s, r)

    @action
    def quorum_answers(self, m: RequestVote) -> None:
        """A responsive server answers a request."""
        require(m in self.network)
        require(self.responds(m.dest))
        self.handle_request_vote(m)

    @action
    def quickest_counts(self, m: Vote) -> None:
        """The quickest server receives the answer of a responsive one."""
        require(m in self.network)
        require(m.dest == self.quickest and self.responds(m.source))
        self.handle_vote(m)

    @action
    def quickest_leads(self, s: Server, q: Quorum) -> None:
        """The quickest server finds that it has won."""
        require(s == self.quickest)
        self.become_leader(s, q)

    def responds(self, r: Server) -> bool:
        """Server r is in the responsive quorum."""
        return self.responsive is not None and r in self.responsive

    @eventually_always
    def elects(self) -> bool:
        """If time-outs settle, the quickest server leads from some time on (L3)."""
        return self.quickest is None or self.role[self.quickest] == Role.LEADER


class SettledRaft(Raft):
    """Raft with logs, in which a leader may come to be left alone."""

    leader: Server | None  # the leader that nobody deposes, once there is one
    proposed: int  # the index of the entry that it had appended last by then
    responsive: Quorum | None  # the servers that answer it

    def init(self) -> None:
        super().init()
        self.leader = None
        self.proposed = 0
        self.responsive = None

    @action
    def settle(self, s: Server, q: Quorum) -> None:
        """The leader of the highest term has proposed an entry, and nobody will time out again.

        This may happen after any of its proposals, so what follows holds for each of them.
        """
        require(self.leader is None)
        require(self.role[s] == Role.LEADER)
        require(all(self.term[r] <= self.term[s] for r in Server))
        log = self.log[s]
        require(len(log) > 0 and self.term_at(log, len(log)) == self.term[s])
        self.leader = s
        self.proposed = len(log)
        self.responsive = q

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """Start an election, unless time-outs have settled."""
        require(self.leader is None)
        super().timeout(s, t)

    # The next four actions add no step. They name the steps that fairness is assumed of.
    @action
    def leader_sends(self, s: Server, r: Server) -> None:
        """The leader sends an entry to a responsive server."""
        require(s == self.leader and self.responds(r))
        self.append_entries(s, r)

    @action
    def quorum_appends(self, m: AppendEntries) -> None:
        """A responsive server takes or refuses an entry."""
        require(m in self.network)
        require(self.responds(m.dest))
        self.handle_append_entries(m)

    @action
    def leader_hears(self, m: AppendReply) -> None:
        """The leader receives the answer of a responsive server."""
        require(m in self.network)
        require(m.dest == self.leader and self.responds(m.source))
        self.handle_append_reply(m)

    @action
    def leader_commits(self, s: Server, q: Quorum, n: int) -> None:
        """The leader finds that a quorum stores an entry."""
        require(s == self.leader)
        self.advance_commit(s, q, n)

    def responds(self, r: Server) -> bool:
        """Server r is in the responsive quorum."""
        return self.responsive is not None and r in self.responsive

    @leads_to
    def commits(self) -> tuple[bool, bool]:
        """Once time-outs have settled, the leader's proposed entry is committed."""
        s = self.leader
        return s is not None, s is not None and self.commit[s] >= self.proposed


LEADER_AND_QUORUM_RESPOND = [
    weakly_fair(SettledRaft.leader_sends, each=("s", "r")),
    weakly_fair(SettledRaft.quorum_appends, each="m"),
    weakly_fair(SettledRaft.leader_hears, each="m"),
    weakly_fair(SettledRaft.leader_commits),
    no_loss(),
]
QUICKEST_AND_QUORUM_RESPOND = [
    weakly_fair(SettledElection.timeout),
    weakly_fair(SettledElection.quickest_asks, each=("s", "r")),
    weakly_fair(SettledElection.quorum_answers, each="m"),
    weakly_fair(SettledElection.quickest_counts, each="m"),
    weakly_fair(SettledElection.quickest_leads),
    no_loss(),
]
SERVERS_GO_ON = [
    weakly_fair(LiveElection.timeout, each="s"),
    weakly_fair(LiveElection.become_leader, each="s"),
]
WHAT_IS_REPEATED_ARRIVES = [
    strongly_fair(LiveElection.request_vote, each=("s", "r")),
    strongly_fair(LiveElection.handle_request_vote, each="m"),
    strongly_fair(LiveElection.handle_vote, each="m"),
]
NETWORK_OWES_NOTHING = [
    weakly_fair(LiveElection.request_vote, each=("s", "r")),
    weakly_fair(LiveElection.handle_request_vote, each="m"),
    weakly_fair(LiveElection.handle_vote, each="m"),
]
ONE_IS_QUICKEST = [weakly_fair(LiveElection.settle)]

MODELS = [
    Model(
        name="one clock runs out first",
        protocol=LiveElection,
        sizes={Server: 3, Term: 3},
        network=BagNetwork(capacity=1, loses=True),
        fairness=[*SERVERS_GO_ON, *WHAT_IS_REPEATED_ARRIVES, *ONE_IS_QUICKEST],
        expect=Holds(states=2_855, depth=16),
    ),
    Model(
        name="split votes",
        protocol=LiveElection,
        sizes={Server: 3, Term: 3},
        network=BagNetwork(capacity=1, loses=True),
        fairness=[*SERVERS_GO_ON, *WHAT_IS_REPEATED_ARRIVES],
        expect=Violated("led", steps=3, cycle=18),
    ),
    Model(
        name="every message is lost",
        protocol=LiveElection,
        sizes={Server: 3, Term: 3},
        network=BagNetwork(capacity=1, loses=True),
        fairness=[*SERVERS_GO_ON, *NETWORK_OWES_NOTHING, *ONE_IS_QUICKEST],
        expect=Violated("led", steps=2, cycle=2),
    ),
    Model(
        name="time-outs settle",
        protocol=SettledElection,
        sizes={Server: 2, Term: 3},
        fairness=QUICKEST_AND_QUORUM_RESPOND,
        expect=Holds(states=845, depth=15),
    ),
    Model(
        name="the leader is left alone",
        protocol=SettledRaft,
        sizes={Server: 2, Term: 3, Value: 1},
        constants={"max_log": 2},
        network=BagNetwork(capacity=1),
        fairness=LEADER_AND_QUORUM_RESPOND,
        expect=Holds(states=1_323, depth=28),
    ),
    Model(
        name="the leader hears no reply",
        protocol=SettledRaft,
        sizes={Server: 2, Term: 2, Value: 1},
        constants={"max_log": 1},
        fairness=[f for f in LEADER_AND_QUORUM_RESPOND if "leader_hears" not in f.actions],
        expect=Violated("commits", steps=9, cycle=0),
    ),
]

COMPANIONS = {
    SettledElection: {"proof": "ballotproof.proofs.raft.live"},
    SettledRaft: {"proof": "ballotproof.proofs.raft.live"},
}
