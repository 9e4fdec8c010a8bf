"""The Raft core makes progress, for any number of servers, terms and entries.

**Theorem** Let the faults end, and lose all messages in flight. If a quorum stays up and connected,
the members stay fixed, and only its most up-to-date server stands for election, then a command that
a client retries there is applied. That holds with or without PreVote, stickiness, hints and
pipelining, if that server has no snapshot. ``raft_model.py`` has the exact assumptions.

**The argument**

1. *Elections.* Each attempt raises the candidate's term, until that is above `top`, the highest
   from before. Then every healthy server votes for it (`answers_coming`).
2. *Log repair.* The proof attends to one follower after another. Within six periods, its match
   index rises, or the search for it takes a step back (`help_coming`).
3. *Commitment.* The last follower that reaches the command commits it (`someone_behind`).
"""

# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Ranking, action, invariant
from ..raft import PROOFS as SAFETY_PROOFS
from ..raft import RaftCoreProof
from ..raft_core.cluster import ConfigFields, Role, Timer
from ..raft_core.ghosts import end_of
from ..raft_core.instance import Group, Id, core
from ..service.sorts import Call
from .raft_bounds import lower_bounds
from .raft_hints import list_hints
from .raft_model import FAIRNESS, SettlingRaft, has_sound_windows, is_in_scope, tracks

PERIODS = 6
"""The rest of the current period, one for a heartbeat, and four for messages."""

Messages = frozenset[core.Message]
Packets = frozenset[tuple[Id, Id, core.Message]]


class SettlingRaftProof(RaftCoreProof, SettlingRaft):
    """The reasons why nothing stops the leader."""

    top: int  # the highest term when the faults ended
    has_stood: bool  # whether the leader has timed out since then, and has not led since
    target: int  # the first index of the command in its present term, or 0
    place: int  # the position in its records of the follower that the proof attends to
    countdown: int  # the periods within which that follower advances

    def init(self, founders: Group, anyone: Id, x: ConfigFields) -> None:
        super().init(founders, anyone, x)
        self.top = self.target = self.place = self.countdown = 0
        self.has_stood = False

    @action
    def settle(self, leader: Id, healthy: Group, call: Call) -> None:
        super().settle(leader, healthy, call)
        self.top = max((self.term(a) for a in Id), default=0)
        self.has_stood = False
        self.target = self.place = 0
        self.countdown = PERIODS

    @action
    def begin_period(self) -> None:
        super().begin_period()
        self.countdown -= 1
        if self.target > 0 and not self.is_repairing():
            self.place += 1
            self.countdown = PERIODS

    @action
    def election_timeout(self, node: Id) -> None:
        self.has_stood = self.has_stood or not self.servers[node].recent
        super().election_timeout(node)

    @action
    def propose(self, node: Id, call: Call) -> None:
        super().propose(node, call)
        if self.target == 0:
            self.target = self.last_index(node)
            self.countdown = PERIODS

    @action
    def on_append_reply(self, node: Id, sender: Id, m: core.AppendReply) -> None:
        was_repairing, distance = self.is_repairing(), self.distance()
        super().on_append_reply(node, sender, m)
        if was_repairing and self.distance() != distance:
            self.countdown = PERIODS

    def handle(self, node: Id, given: core.Input, call: Call | None = None) -> None:
        super().handle(node, given, call)
        if self.leads(self.leader):
            self.has_stood = False
        else:
            self.target = self.place = 0
            self.countdown = PERIODS

    # ------------------------------------------------------------------------------ at all times
    @invariant
    def timers_run(self) -> bool:
        """A leader has a heartbeat timer, and a loyal follower an election timer. Holds because
        each is set on entering that state, and the first again when it fires."""
        return all(
            (not self.leads(a) or ((a, Timer.HEARTBEAT) in self.armed and not s.recent))
            and (not s.recent or (a, Timer.ELECTION) in self.armed)
            for a, s in self.servers.items()
        )

    @invariant
    def acknowledged_held(self) -> bool:
        """A server keeps all that it has acknowledged in its present term. Holds because that
        term's leader sends nothing that conflicts with it."""
        return all(
            self.holds(a, i, x)
            for a, t, j in self.acknowledged
            if t == self.term(a)
            for u, i, x in self.leader_log
            if u == t and i <= j
        )

    # -------------------------------------------------------------------------- after the faults
    def in_flight(self) -> Packets:
        return frozenset(
            (a, b, m) for a in self.healthy for b in self.healthy for m in self.sent[a, b]
        )

    def is_leading(self) -> bool:
        return self.settled and self.leads(self.leader)

    @invariant
    def scope_kept(self) -> bool:
        """The leader stays within the scope. Holds because it receives only replies."""
        return not self.settled or (
            is_in_scope(self.own(), self.healthy)
            and self.leader in self.healthy
            and len(self.wanted) > 0
            and (self.running is None or self.running in self.healthy)
            and (self.leads(self.leader) or (self.target == 0 and self.countdown == PERIODS))
            and (self.target > 0 or (self.target == 0 and self.place == 0))
            and self.place >= 0
            and (self.running in (None, self.leader) or not self.has_led)
            and not (self.has_stood and self.leads(self.leader))
        )

    @invariant
    def quorum_healthy(self) -> bool:
        """The healthy servers are a quorum. Holds because the leader's configuration stays."""
        return not self.settled or (
            self.own().configuration.quorum(frozenset(self.healthy))
            and any(a != self.leader for a in self.healthy)
        )

    @invariant
    def candidate_armed(self) -> bool:
        """Without office, the leader has an election timer. Holds because each attempt sets it."""
        is_retiring = self.running == self.leader and self.before.role is Role.LEADER
        is_armed = (self.leader, Timer.ELECTION) in self.armed
        return not self.settled or self.leads(self.leader) or is_retiring or is_armed

    @invariant
    def arrivals_sent(self) -> bool:
        """What must arrive is in flight. Holds because a message leaves both sets together."""
        return all(m in self.sent[a, b] for a in Id for b in Id for m in self.arriving[a, b])

    def is_expected(self, sender: Id, to: Id, m: core.Message) -> bool:
        term = self.term(self.leader)
        is_request = sender == self.leader and to != self.leader
        is_reply = sender != self.leader and to == self.leader
        if isinstance(m, core.PreVote):
            return is_request
        if isinstance(m, core.RequestVote):
            return is_request and m.term <= term
        if isinstance(m, core.AppendEntries):
            is_own = m.term <= term and self.reaches(self.leader, end_of(m), m.term)
            return is_request and is_own and not self.has_stood
        if isinstance(m, core.PreVoteReply):
            return is_reply and (m.granted or m.term <= max(self.top, term))
        if isinstance(m, core.AppendReply):
            return is_reply and m.term <= max(self.top, term) and m.counts
        return isinstance(m, core.VoteReply) and is_reply and m.term <= max(self.top, term)

    @invariant
    def messages_expected(self) -> bool:
        """The leader sends requests, and the others reply. Holds because there is no rival."""
        has_old_poll = self.own().role is Role.PRE_CANDIDATE and not self.has_stood
        return not self.settled or all(
            self.is_expected(a, b, m) and not has_old_poll for a, b, m in self.in_flight()
        )

    def follows(self, a: Id) -> bool:
        s = self.servers[a]
        is_free = s.term <= self.term(self.leader) and s.voted_for in (None, self.leader)
        return not self.leads(a) and s.counts and (s.term <= self.top or is_free)

    @invariant
    def no_rival(self) -> bool:
        """Nobody else leads, or has a vote in a new term. Holds because nobody else stands."""
        return not self.settled or all(
            (a == self.leader or self.follows(a))
            and not (self.has_stood and self.servers[a].recent)
            for a in self.healthy
        )

    @invariant
    def stays_ahead(self) -> bool:
        """No healthy log is more up to date than the leader's. Holds because they only copy it."""
        return not self.settled or all(
            self.reaches(self.leader, self.last_index(a), self.last_term(a)) for a in self.healthy
        )

    # ---------------------------------------------------------------------------------- elections
    def is_polling(self) -> bool:
        return self.has_stood and self.own().role is Role.PRE_CANDIDATE

    def is_asking(self) -> bool:
        """Whether the leader waits for answers that will all help it."""
        is_last = self.term(self.leader) > self.top and not self.leads(self.leader)
        return self.settled and (self.is_polling() or is_last)

    @invariant
    def last_term_won(self) -> bool:
        """In a new term, the leader campaigns or leads. Holds because no term is higher."""
        campaigns = self.has_stood and self.own().role is Role.CANDIDATE
        is_old = self.term(self.leader) <= self.top
        return not self.settled or is_old or campaigns or self.leads(self.leader)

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

    # --------------------------------------------------------------------------------- commitment
    @invariant
    def followers_tracked(self) -> bool:
        """The leader has one record of each healthy server. Holds because it keeps them all."""
        return not self.is_leading() or tracks(self.own(), self.healthy)

    @invariant
    def windows_sound(self) -> bool:
        """Only unacknowledged entries fill a window. Holds because each reply frees its part."""
        return not self.is_leading() or has_sound_windows(self.own())

    def has_target(self) -> bool:
        return self.settled and self.target > 0

    @invariant
    def target_appended(self) -> bool:
        """The command is in the log, in the leader's term. Holds because that log only grows."""
        slots = self.own().log.slots
        return not self.has_target() or (
            self.target < len(slots)
            and self.is_wanted(slots[self.target])
            and all(slots[i].term == self.own().term for i in range(self.target, len(slots)))
        )

    def is_behind(self, i: int) -> bool:
        a, p = self.own().progress[i]
        return a in self.healthy and a != self.leader and p.match < self.target

    @invariant
    def earlier_repaired(self) -> bool:
        """The earlier followers have the command. Holds because no match index falls."""
        return not self.has_target() or not any(
            self.is_behind(i) for i in range(len(self.own().progress)) if i < self.place
        )

    @invariant
    def someone_behind(self) -> bool:
        """Until the command is committed, a healthy follower is not known to have it. Holds because
        the median reaches it with the last."""
        is_open = self.has_target() and self.own().commit < self.target
        return not is_open or any(self.is_behind(i) for i in range(len(self.own().progress)))

    # --------------------------------------------------------------------------------- log repair
    def is_repairing(self) -> bool:
        return 0 <= self.place < len(self.own().progress) and self.is_behind(self.place)

    def distance(self) -> tuple[int, int]:
        """The entries that the follower is not known to have, and the steps left in the search."""
        if not self.is_repairing():
            return 0, 0
        p = self.own().progress[self.place][1]
        return self.target - p.match, p.next - p.match - 1 if p.flow is core.Flow.PROBE else 0

    @invariant
    def match_known(self) -> bool:
        """The entry at that follower's match index is in the log of the term. Holds because it is
        in the leader's. This uses `indices_ordered`, `progress_true`, `scope_kept`, `log_backed`
        and `leader_current`."""
        if not (self.is_leading() and self.is_repairing()):
            return True
        n = self.own().progress[self.place][1].match
        return self.has(self.own().term, n, self.term_at(self.leader, n))

    @invariant
    def match_held(self) -> bool:
        """The follower has the entry at its match index, or a higher term. Holds because it has
        acknowledged that entry. This uses `indices_ordered`, `progress_true`, `acknowledged_held`,
        `acknowledged_exists`, `log_complete`, `log_backed`, `leader_current`, `entries_originate`,
        `match_known` and `last_known`."""
        if not (self.is_leading() and self.is_repairing()):
            return True
        a, p = self.own().progress[self.place]
        is_held = self.log(a).holds(p.match, self.term_at(self.leader, p.match))
        return is_held or self.term(a) > self.term(self.leader)

    def is_useful_request(self, m: core.AppendEntries, p: core.Progress, hops: int) -> bool:
        fits = m.prev_index == p.match and m.prev_term == self.term_at(self.leader, p.match)
        if fits and len(m.entries) > 0:
            return hops >= 2
        if p.flow is core.Flow.REPLICATE:
            return hops >= 4 and m.prev_index > p.match
        if p.next > p.match + 1:
            return hops >= 2 and m.prev_index == p.next - 1
        return hops >= 4 and fits and self.own().config.window > 0

    def is_useful_reply(self, m: core.AppendReply, p: core.Progress, hops: int) -> bool:
        if m.term > self.own().term or (m.success and m.match > p.match):
            return hops >= 1
        if p.flow is core.Flow.REPLICATE:
            is_news = m.refused is None or m.refused.prev_index > p.match
            return hops >= 3 and not m.success and is_news
        if p.next > p.match + 1:
            is_news = m.refused is None or m.refused.prev_index == p.next - 1
            return hops >= 1 and not m.success and is_news
        return hops >= 3 and m.success and self.own().config.window > 0

    def has_useful(self, requests: Messages, replies: Messages, hops: int) -> bool:
        """Whether one of these messages lowers the distance within so many hops."""
        p, term = self.own().progress[self.place][1], self.own().term
        return any(
            m.term == term and self.is_useful_request(m, p, hops)
            for m in requests
            if isinstance(m, core.AppendEntries)
        ) or any(
            m.term >= term and self.is_useful_reply(m, p, hops)
            for m in replies
            if isinstance(m, core.AppendReply)
        )

    @invariant
    def help_coming(self) -> bool:
        """The distance falls before the countdown ends. Holds because each heartbeat is useful, and
        each useful message gets a useful answer."""
        if not self.is_leading() or self.countdown >= PERIODS:
            return True
        if self.target == 0:
            return self.countdown == PERIODS - 1 and self.is_retry_due
        if not self.is_repairing():
            return False
        me, a = self.leader, self.own().progress[self.place][0]
        return (
            (self.countdown == PERIODS - 1 and self.is_heartbeat_due)
            or self.has_useful(self.arriving[me, a], self.arriving[a, me], self.countdown)
            or self.has_useful(self.sent[me, a], self.sent[a, me], self.countdown - 1)
        )

    # ------------------------------------------------------------------------------------ ranking
    def work_left(
        self,
    ) -> tuple[
        tuple[int, bool, bool, Packets, frozenset[Id], Packets],
        tuple[bool, int, tuple[int, int]],
        tuple[int, int, bool, bool, Packets, bool],
    ]:
        """What is left until the last election, until the commit, and until the next advance."""
        me, waits = self.leader, not self.leads(self.leader)
        return (
            (
                self.top + 1 - self.term(me),
                waits,
                not self.is_polling(),
                frozenset((me, a, m) for a in self.healthy for m in self.sent[me, a] if waits),
                frozenset(a for a in self.healthy if waits and self.servers[a].recent),
                frozenset((a, me, m) for a in self.healthy for m in self.sent[a, me] if waits),
            ),
            (self.target == 0, len(self.own().progress) - self.place, self.distance()),
            (
                self.countdown,
                self.spare,
                self.is_heartbeat_due,
                self.is_retry_due,
                frozenset((a, b, m) for a in Id for b in Id for m in self.arriving[a, b]),
                self.running is not None,
            ),
        )

    def is_any_step(self) -> bool:
        """Every fair step lowers the rank."""
        return True


_SAFETY = SAFETY_PROOFS[0]

PROOFS = [
    replace(
        _SAFETY,
        name="progress",
        protocol=SettlingRaftProof,
        of=SettlingRaft,
        instances=[
            replace(
                x,
                protocol=SettlingRaftProof,
                constants={**x.constants, "slack": 1},
                fairness=FAIRNESS,
            )
            for x in _SAFETY.instances
        ],
        scenario=(*_SAFETY.scenario, "settle s2", "begin_period"),
        lemmas=list_hints(SettlingRaftProof),
        contract_tests=(*_SAFETY.contract_tests, lower_bounds),
        fairness=FAIRNESS,
        timing=[
            "in the end delays are bounded, and only the most up-to-date healthy server stands",
            "its election timer is slower than the messages, and it passes its quorum checks; "
            "snapshots, competing candidates, one-way links, lost disks, transfers, reads and "
            "changes of members are left to simulation",
        ],
        rankings=[
            Ranking(
                of=SettlingRaft.executes,
                rank=SettlingRaftProof.work_left,
                helpful={SettlingRaft.begin_period: SettlingRaftProof.is_any_step},
            )
        ],
        span=None,
    )
]
