"""The lemmas of Raft's progress up to a lasting leader: timers, former leaders and elections."""

# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import action, invariant
from ..raft import RaftCoreProof
from ..raft_core.cluster import ConfigFields, Role, Timer
from ..raft_core.instance import Group, Id, core
from ..service.sorts import Call
from .raft_model import PATIENCE, SettlingRaft

Messages = frozenset[core.Message]


def has_echo(requests: Messages, replies: Messages, term: int, least: int, hops: int) -> bool:
    """Whether these messages bring a reply of term `least` or higher within `hops` delays."""
    return (
        any(hops >= 2 and m.term == term for m in requests if isinstance(m, core.AppendEntries))
        or any(
            hops >= 2 and m.term == term for m in requests if isinstance(m, core.InstallSnapshot)
        )
        or any(hops >= 1 and m.term >= least for m in replies if isinstance(m, core.AppendReply))
        or any(hops >= 1 and m.term >= least for m in replies if isinstance(m, core.SnapshotReply))
    )


class FailoverLemmas(RaftCoreProof, SettlingRaft):
    """Why the chosen server comes to lead, and stays."""

    is_quiet: bool  # whether it has timed out since the faults ended, so no old message is left
    top: int  # the highest term at the first such timeout
    has_stood: bool  # whether it has timed out since then, and has not led since

    def init(self, founders: Group, anyone: Id, x: ConfigFields) -> None:
        super().init(founders, anyone, x)
        self.top = 0
        self.is_quiet = self.has_stood = False

    @action
    def settle(self, call: Call) -> None:
        super().settle(call)
        self.is_quiet = self.has_stood = False

    @action
    def election_timeout(self, node: Id) -> None:
        if not self.servers[node].recent and not self.leads(node):
            if not self.is_quiet:
                self.top = max((self.term(a) for a in Id), default=0)
            self.is_quiet = self.has_stood = True
        super().election_timeout(node)

    def handle(self, node: Id, given: core.Input, call: Call | None = None) -> None:
        super().handle(node, given, call)
        self.has_stood = self.has_stood and not self.leads(self.leader)

    # ------------------------------------------------------------------------------ at all times
    def has_timers(self, a: Id) -> bool:
        s = self.servers[a]
        checks = (a, Timer.QUORUM) in self.armed
        if not self.leads(a):
            waits = not s.recent or (a, Timer.ELECTION) in self.armed
            return waits and (s.config.check_quorum or not checks)
        return (
            (a, Timer.HEARTBEAT) in self.armed
            and checks == s.config.check_quorum
            and (s.transfer is None or (a, Timer.TRANSFER) in self.armed)
            and not s.recent
        )

    @invariant
    def timers_run(self) -> bool:
        """A leader has timers for its heartbeat, quorum check and transfer, and a loyal follower an
        election timer. Holds because each is set on entering that state, and again if it lasts."""
        return all(self.has_timers(a) for a in Id)

    @invariant
    def candidate_armed(self) -> bool:
        """A voter without office has an election timer. Holds because a restart, each attempt, the
        loss of office and each message of a leader set it."""
        me, c = self.leader, self.own().configuration
        is_retiring = self.running == me and self.before.role is Role.LEADER
        is_excused = self.leads(me) or is_retiring or c.is_empty or not c.votes(me)
        return not self.is_exact or is_excused or (me, Timer.ELECTION) in self.armed

    @invariant
    def servers_count(self) -> bool:
        """Each server counts towards a quorum. Holds because no disk is lost."""
        return all(self.servers[a].counts for a in Id)

    @invariant
    def replies_count(self) -> bool:
        """So does each reply. Holds because it copies that from its sender."""
        return all(
            m.counts
            for a in Id
            for m in self.sent[a, self.leader]
            if isinstance(m, core.AppendReply | core.SnapshotReply)
        )

    def tracks(self, s: core.Server) -> bool:
        known, voters = s.progress, frozenset(a for a in self.healthy if s.configuration.votes(a))
        return all(any(a == b for b, _ in known) for a in voters) and all(
            known[i][0] != known[j][0] for i in range(len(known)) for j in range(i)
        )

    @invariant
    def followers_tracked(self) -> bool:
        """A leader has one record of each healthy voter. Holds because it makes them for each
        configuration, and keeps them all."""
        return not self.is_exact or all(self.tracks(self.servers[a]) for a in Id if self.leads(a))

    @invariant
    def records_count(self) -> bool:
        """The leader counts each follower. Holds because all replies count."""
        return not self.leads(self.leader) or all(p.counts for _, p in self.own().progress)

    @invariant
    def arrivals_sent(self) -> bool:
        """What must arrive is in flight. Holds because a message leaves both sets together."""
        return all(m in self.sent[a, b] for a in Id for b in Id for m in self.arriving[a, b])

    # -------------------------------------------------------------------------- after the faults
    def is_leading(self) -> bool:
        return self.settled and self.leads(self.leader)

    def rivals(self) -> frozenset[Id]:
        return frozenset(a for a in self.healthy if a != self.leader and self.leads(a))

    @invariant
    def scope_kept(self) -> bool:
        """Only healthy servers take steps, the members stay, and another leader is outdated. Holds
        because nobody else wins an election."""
        return not self.settled or (
            self.is_exact
            and self.leader in self.healthy
            and all(a in self.audible for a in self.healthy)
            and len(self.wanted) > 0
            and self.has_members(self.leader)
            and (self.running is None or self.running in self.healthy)
            and all(self.leads(a) for a in Id if self.running == a and self.has_led)
            and all(self.has_members(a) for a in self.rivals())
            and all(self.term(a) < self.term(self.leader) for a in self.rivals())
            and (self.grace > 0 or (self.leader, Timer.TRANSFER) not in self.armed)
            and (self.grace > 0 or not self.rivals())
            and self.grace >= 0
            and self.is_leaderless != any(self.leads(a) for a in self.healthy)
        )

    @invariant
    def quorum_healthy(self) -> bool:
        """The healthy servers are a quorum. Holds because the leader's configuration stays."""
        return not self.settled or self.is_quorum_healthy()

    @invariant
    def stays_ahead(self) -> bool:
        """No healthy log is more up to date than the leader's. Holds because it only grows."""
        return not self.settled or all(
            self.reaches(self.leader, self.last_index(a), self.last_term(a)) for a in self.healthy
        )

    def hears_soon(self, a: Id, b: Id, least: int, periods: int) -> bool:
        """Whether leader a gets a reply of term `least` or higher from b within `periods`."""
        term = self.term(a)
        return (
            periods >= PATIENCE
            or (periods == PATIENCE - 1 and a in self.beating)
            or has_echo(self.arriving[a, b], self.arriving[b, a], term, least, periods)
            or has_echo(self.sent[a, b], self.sent[b, a], term, least, periods - 1)
        )

    @invariant
    def rivals_refused(self) -> bool:
        """An outdated leader soon steps down. Holds because its next heartbeat is answered with a
        higher term."""
        return not self.settled or all(
            self.hears_soon(a, self.leader, self.term(a) + 1, self.grace) for a in self.rivals()
        )

    # --------------------------------------------------------------------- after the first timeout
    def is_calm(self) -> bool:
        return self.settled and self.is_quiet

    def is_expected(self, sender: Id, to: Id, m: core.Message) -> bool:
        term = self.term(self.leader)
        is_request = sender == self.leader and to != self.leader
        is_reply = sender != self.leader and to == self.leader
        if isinstance(m, core.PreVote):
            return is_request
        if isinstance(m, core.RequestVote):
            return is_request and m.term <= term
        if isinstance(m, core.AppendEntries | core.InstallSnapshot):
            return is_request and m.term <= term and not self.has_stood
        if isinstance(m, core.PreVoteReply):
            return is_reply and (m.granted or m.term <= max(self.top, term))
        return is_reply and not isinstance(m, core.TimeoutNow) and m.term <= max(self.top, term)

    @invariant
    def messages_expected(self) -> bool:
        """The leader sends requests, and the others reply. Holds because there is no rival."""
        return not self.is_calm() or all(
            self.is_expected(a, b, m)
            for a in self.audible
            for b in self.healthy
            for m in self.sent[a, b]
        )

    def follows(self, a: Id) -> bool:
        s = self.servers[a]
        is_free = s.term <= self.term(self.leader) and s.voted_for in (None, self.leader)
        return not self.leads(a) and (s.term <= self.top or is_free)

    @invariant
    def no_rival(self) -> bool:
        """Nobody else leads, or has a vote in a new term. Holds because nobody else stands."""
        role = self.own().role
        if not self.is_calm():
            return not (self.settled and self.has_stood)
        return (
            (role is not Role.LEADER or (self.own().transfer is None and not self.has_stood))
            and (role in (Role.LEADER, Role.FOLLOWER) or self.has_stood)
            and all(a == self.leader or self.follows(a) for a in self.healthy)
            and not any(self.has_stood and self.servers[a].recent for a in self.healthy)
        )

    @invariant
    def contact_coming(self) -> bool:
        """Each healthy follower is heard before the next quorum check. Holds because it answers
        each heartbeat."""
        me = self.leader
        checks = self.is_calm() and self.leads(me) and self.own().config.check_quorum
        return not checks or all(
            p.active or self.hears_soon(me, a, self.term(me), self.patience)
            for a, p in self.own().progress
            if a in self.healthy and a != me
        )

    def is_polling(self) -> bool:
        return self.has_stood and self.own().role is Role.PRE_CANDIDATE

    def is_asking(self) -> bool:
        """Whether the leader waits for answers that will all help it."""
        is_last = self.term(self.leader) > self.top and not self.leads(self.leader)
        return self.is_calm() and (self.is_polling() or is_last)

    @invariant
    def last_term_won(self) -> bool:
        """In a new term, the leader campaigns or leads. Holds because no term is higher, and it
        passes its quorum checks."""
        campaigns = self.has_stood and self.own().role is Role.CANDIDATE
        is_old = self.term(self.leader) <= self.top
        return not self.is_calm() or is_old or campaigns or self.leads(self.leader)

    @invariant
    def answer_missing(self) -> bool:
        """Some healthy server is not counted. Holds because a quorum ends a poll or election."""
        votes = self.own().votes
        return not self.is_asking() or (
            self.leader in votes and any(a not in votes for a in self.healthy)
        )

    def is_under_way(self, a: Id) -> bool:
        me, term = self.leader, self.term(self.leader)
        last, last_term = self.last_index(me), self.last_term(me)
        if self.is_polling():
            return core.PreVote(term + 1, last, last_term) in self.sent[me, a] or any(
                m.term == term + 1 or (m.term > term and not m.granted)
                for m in self.sent[a, me]
                if isinstance(m, core.PreVoteReply)
            )
        is_asked = core.RequestVote(term, last, last_term) in self.sent[me, a]
        return is_asked or core.VoteReply(term, True) in self.sent[a, me]

    @invariant
    def answers_coming(self) -> bool:
        """A request or a helpful reply is in flight for each healthy server that is not counted.
        Holds because it can refuse only for a higher term, which it reports."""
        return not self.is_asking() or all(
            a in self.own().votes or self.is_under_way(a) for a in self.healthy
        )
