"""The Multi-Paxos core makes progress, for any number of servers, ballots and slots.

**Theorem** Let the faults end, and lose all messages in flight. If a majority stays up and
connected, the group stays fixed, and only one suitable server's timers fire, then a command that a
client retries there is executed. ``multi_paxos_model.py`` has the exact assumptions.

**The argument**

1. *The work is finite.* The leader loses a ballot only by catching up, or if its round is at most
   `top`, the highest from before. Within a ballot, each slot above `horizon` gets the client's
   command, and each slot up to there needs finitely many promises and votes.
2. *Some work is done within six periods.* A timer sends a *useful* message: one that is at most
   four hops from lowering the work. Each handler answers it with one that is nearer
   (`help_coming`).
"""

# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Ranking, action, invariant
from ....spec.lang.protocol import methods_of
from ..paxos.multi import DEFINED, MultiPaxosCoreProof
from ..paxos.multi import PROOFS as SAFETY_PROOFS
from ..paxos.multi_servers import Command, Group, Id, ballot, core, wire
from .multi_paxos_model import (
    FAIRNESS,
    Packets,
    SettlingMultiPaxos,
    has_only,
    is_majority_of,
    yields_to,
)

PERIODS = 6
"""The rest of the current period, one for a timer, and four for messages."""

Servers = frozenset[Id]
Stage = tuple[int, int, bool, bool, bool, Servers, Servers]


def round_of(b: ballot.Ballot | None) -> int:
    return 0 if b is None else b.round


def last_proposed(s: core.Server) -> int:
    return s.last_executed_slot + (0 if s.leading is None else len(s.leading.proposals))


class SettlingMultiPaxosProof(MultiPaxosCoreProof, SettlingMultiPaxos):
    """The reasons why nothing stops the leader."""

    top: int  # the highest round that was promised when the faults ended
    highest: int  # no later slot has a proposal
    inherited: int  # the same, when the faults ended or the leader's ballot began
    horizon: int  # that slot, plus the length of its queue then
    countdown: int  # the periods within which the work falls

    def init(self, founders: Group) -> None:
        super().init(founders)
        self.top = self.highest = self.inherited = self.horizon = self.countdown = 0

    @action
    def settle(self, leader: Id, healthy: Group, group: Group, command: Command) -> None:
        super().settle(leader, healthy, group, command)
        x = self.own().leading
        self.top = max((round_of(self.servers[a].durable.promised) for a in Id), default=0)
        self.inherited = self.highest
        self.horizon = self.highest + (0 if x is None else len(x.waiting))
        self.countdown = PERIODS

    @action
    def begin_period(self) -> None:
        super().begin_period()
        self.countdown -= 1

    def handle(self, n: Id, given: core.Input, asked: wire.Entry | None = None) -> None:
        stage, had_ballot = self.stage(), self.own().leading is not None
        super().handle(n, given, asked)
        if self.stage() != stage:
            self.countdown = PERIODS
        if not had_ballot and self.own().leading is not None:
            self.inherited = self.horizon = self.highest

    @action
    def on_election_timeout(self, n: Id) -> None:
        if self.own().leading is None:
            self.countdown = PERIODS
        super().on_election_timeout(n)

    @action
    def finish(self, n: Id) -> None:
        stage = self.stage()
        super().finish(n)
        self.highest = max(self.highest, last_proposed(self.servers[n]))
        if self.stage() != stage:
            self.countdown = PERIODS

    # ------------------------------------------------------------------------- the leader's state
    def last(self) -> int:
        return self.own().last_executed_slot

    def current(self) -> ballot.Ballot:
        return ballot.Ballot(self.own().durable.round, self.leader)

    def has_ballot(self) -> bool:
        x = self.own().leading
        return x is not None and not x.overtaken

    def has_proposal(self) -> bool:
        return last_proposed(self.own()) > self.last()

    def is_finishing(self) -> bool:
        return self.before is not None and self.before.me == self.leader

    def supporters(self) -> Servers:
        """Those that have granted the leader's poll, or promised its ballot."""
        x = self.own().leading
        return self.own().backers if x is None else x.promised_by

    def first_votes(self) -> Servers:
        x = self.own().leading
        return frozenset(
            a for a in Id if x is not None and len(x.proposals) > 0 and a in x.proposals[0].votes
        )

    def stage(self) -> Stage:
        """What changes only when the work falls."""
        return (
            self.last(),
            self.own().durable.round,
            self.has_ballot(),
            self.own().leading is None,
            self.has_proposal(),
            self.supporters(),
            self.first_votes(),
        )

    # ------------------------------------------------------------------------------ at all times
    @invariant
    def timers_run(self) -> bool:
        """Each server has an election timer, and one with a ballot has a heartbeat timer. Holds
        because each timeout sets its timer again."""
        return all(
            (n, core.Timer.ELECTION) in self.armed
            and (s.leading is None or (n, core.Timer.HEARTBEAT) in self.armed)
            for n, s in self.servers.items()
        )

    @invariant
    def ballots_latest(self) -> bool:
        """A server leads only its latest ballot. Holds because a new one replaces the old."""
        return all(x.ballot == ballot.Ballot(s.durable.round, s.me) for s, x in self.leaders())

    @invariant
    def slots_bounded(self) -> bool:
        """No slot above `highest` is used. Holds because that follows the proposals."""
        return (
            len(self.log) <= self.highest
            and all(slot <= self.highest for slot, _ in self.proposed)
            and all(last_proposed(s) <= self.highest for s in self.servers.values())
        )

    # -------------------------------------------------------------------------- after the faults
    @invariant
    def majority_healthy(self) -> bool:
        """The leader is in a healthy majority. Holds because `settle` requires it."""
        return not self.settled or is_majority_of(self.healthy, self.group)

    @invariant
    def group_fixed(self) -> bool:
        """The leader knows one group, and only healthy members of it take steps. Holds because the
        model says so."""
        return not self.settled or (
            has_only(self.own(), self.group)
            and self.leader in self.healthy
            and all(a in self.group for a in self.healthy)
            and (self.before is None or self.before.me in self.healthy)
            and len(self.retried) > 0
            and all(wire.Execute(c) == self.wanted for c in self.retried)
            and (not self.has_polled or self.own().leading is None)
        )

    def is_own(self, b: ballot.Ballot) -> bool:
        return b.leader == self.leader and b.round <= self.own().durable.round

    def is_expected(self, sender: Id, to: Id, m: wire.Message) -> bool:
        if isinstance(m, wire.Prepare | wire.Accept | wire.Heartbeat):
            return sender == self.leader and self.is_own(m.ballot)
        if isinstance(m, wire.Refused):
            return m.ballot.round <= self.top or m.ballot.round < self.own().durable.round
        if isinstance(m, wire.Missing):
            return not m.poll or sender == self.leader
        if isinstance(m, wire.Chosen):
            return not m.granted or to == self.leader
        return True

    @invariant
    def messages_sent(self) -> bool:
        """What is in flight was sent. Holds because the host notes both."""
        return all((a, m) in self.sent for a, _, m in self.due | self.later)

    @invariant
    def messages_expected(self) -> bool:
        """Only the leader polls or has ballots, and its last is not refused if it is above `top`.
        Holds because there is `no_rival`."""
        return not self.settled or all(
            a in self.healthy and to in self.healthy and self.is_expected(a, to, m)
            for a, to, m in self.due | self.later
        )

    def is_old_or_own(self, b: ballot.Ballot | None) -> bool:
        return b is None or b.round <= self.top or self.is_own(b)

    @invariant
    def no_rival(self) -> bool:
        """The other healthy servers only follow the leader. Holds because they hear of nobody else
        (`messages_expected`)."""
        return not self.settled or all(
            self.is_old_or_own(self.servers[a].durable.promised)
            and (a == self.leader or yields_to(self.servers[a], self.leader))
            for a in self.healthy
        )

    # -------------------------------------------------------------------- the client's command
    @invariant
    def later_slots_own(self) -> bool:
        """Only the leader's ballot uses the slots above `inherited`. Holds because nobody else
        proposes (`slots_bounded`)."""
        x = self.own().leading
        return (
            not self.settled
            or x is None
            or (
                self.inherited <= self.horizon
                and self.highest <= max(self.inherited, last_proposed(self.own()))
                and len(self.log) <= max(self.inherited, self.last())
                and all(slot <= self.inherited for slot in dict(x.reported))
            )
        )

    @invariant
    def queue_ends_wanted(self) -> bool:
        """Any other waiting entry will get a slot up to the horizon. Holds because no vote is
        reported in its way (`later_slots_own`)."""
        x, taken = self.own().leading, max(self.inherited, last_proposed(self.own()))
        return (
            not self.settled
            or x is None
            or all(
                x.waiting[i] == self.wanted or taken + i < self.horizon
                for i in range(len(x.waiting))
            )
        )

    @invariant
    def proposals_end_wanted(self) -> bool:
        """The leader proposes the client's command above the horizon. Holds because those entries
        come from its queue (`queue_ends_wanted`, `later_slots_own`)."""
        x = self.own().leading
        return (
            not self.settled
            or x is None
            or all(
                x.proposals[i].entry == self.wanted or self.last() + i < self.horizon
                for i in range(len(x.proposals))
            )
        )

    def is_delivering(self) -> bool:
        before, durable = self.before, self.own().durable
        return (
            before is not None
            and before.me == self.leader
            and max(before.last_executed_slot, durable.snapshot.through) < self.last()
            and durable.chosen[len(durable.chosen) - 1] == self.wanted
        )

    @invariant
    def horizon_ends_wait(self) -> bool:
        """A leader that passes the horizon delivers the command. Holds because it can only do so
        by its own proposals (`proposals_end_wanted`, `later_slots_own`)."""
        is_past = self.settled and self.own().leading is not None and self.last() > self.horizon
        return not is_past or self.is_executed() or self.is_delivering()

    # -------------------------------------------------------------------------- useful messages
    def has_majority(self, servers: Servers) -> bool:
        return self.is_majority(self.group, servers)

    @invariant
    def quorum_or_missing(self) -> bool:
        """The leader has a quorum, or lacks a healthy server. Holds because those are a majority
        (`majority_healthy`)."""
        return not self.settled or (
            self.suffices_or_lacks(self.supporters()) and self.suffices_or_lacks(self.first_votes())
        )

    def suffices_or_lacks(self, servers: Servers) -> bool:
        return self.has_majority(servers) or any(a not in servers for a in self.healthy)

    @invariant
    def poll_open(self) -> bool:
        """An open poll lacks a healthy server. Holds because a quorum starts a ballot
        (`majority_healthy`)."""
        backers = self.own().backers
        return not (self.settled and self.has_polled) or (
            self.leader in backers and any(a not in backers for a in self.healthy)
        )

    def is_poll_of(self, a: Id, sender: Id, to: Id, m: wire.Message) -> bool:
        if isinstance(m, wire.Missing):
            return m.poll and to == a
        return isinstance(m, wire.Chosen) and m.granted and sender == a

    @invariant
    def grants_coming(self) -> bool:
        """The poll or its grant is in flight for each healthy server that is not counted. Holds
        because each grants it (`poll_open`)."""
        return not (self.settled and self.has_polled) or all(
            any(self.is_poll_of(a, b, to, m) for b, to, m in self.due | self.later)
            for a in self.healthy
            if a not in self.own().backers
        )

    def needs_vote(self, a: Id, b: ballot.Ballot, slot: int) -> bool:
        is_first = self.has_proposal() and b == self.current() and slot == self.last() + 1
        return is_first and (a not in self.first_votes() or self.has_majority(self.first_votes()))

    def needs_promise(self, a: Id, b: ballot.Ballot) -> bool:
        return self.own().leading is not None and b == self.current() and a not in self.supporters()

    def is_useful_request(self, to: Id, m: wire.Message, hops: int) -> bool:
        if isinstance(m, wire.Prepare):
            return hops >= 4 and self.needs_promise(to, m.ballot)
        if isinstance(m, wire.Accept):
            return hops >= 2 and self.needs_vote(to, m.ballot, m.slot)
        if not isinstance(m, wire.Missing) or hops < 2:
            return False
        if m.poll:
            return self.has_polled and to not in self.supporters()
        return m.start == self.last() + 1 <= self.servers[to].last_executed_slot

    def is_useful_reply(self, sender: Id, m: wire.Message, hops: int) -> bool:
        if isinstance(m, wire.Promise):
            is_known = m.through <= self.servers[sender].last_executed_slot
            return hops >= 3 and self.needs_promise(sender, m.ballot) and is_known
        if isinstance(m, wire.Accepted):
            return self.needs_vote(sender, m.ballot, m.slot)
        if isinstance(m, wire.Refused):
            return self.own().leading is not None and m.ballot == self.current()
        if isinstance(m, wire.Install):
            return m.snapshot.through > self.last()
        if not isinstance(m, wire.Chosen):
            return False
        if m.granted:
            return self.has_polled and sender not in self.supporters()
        return m.start == self.last() + 1 and len(m.entries) > 0

    def has_useful(self, packets: Packets, hops: int) -> bool:
        """Whether one of these messages lowers the work within so many hops."""
        return hops >= 1 and any(
            (a == self.leader and self.is_useful_request(to, m, hops))
            or (to == self.leader and self.is_useful_reply(a, m, hops))
            for a, to, m in packets
        )

    def is_about_to_act(self) -> bool:
        """Whether the client or a timer is due that the leader needs."""
        x = self.own().leading
        if x is not None and not self.has_proposal() and self.has_majority(x.promised_by):
            return self.is_retry_due or (self.is_finishing() and len(x.waiting) > 0)
        return self.is_timer_due and not self.has_polled

    @invariant
    def help_coming(self) -> bool:
        """The work falls before the countdown ends. Holds because a timer repeats what is missing,
        and each useful message gets a useful answer (`quorum_or_missing`, `poll_open`)."""
        return (
            not self.settled
            or self.countdown >= PERIODS
            or (self.countdown == PERIODS - 1 and self.is_about_to_act())
            or self.has_useful(self.due, self.countdown)
            or self.has_useful(self.later, self.countdown - 1)
        )

    # ------------------------------------------------------------------------------------ ranking
    def work_left(
        self,
    ) -> tuple[
        tuple[int, int, bool, bool, bool, bool],
        tuple[int, Servers, bool, Servers],
        tuple[int, int, bool, bool, Packets, bool],
    ]:
        """What is left until the last ballot, within a ballot, and until the next piece of work."""
        old_rounds = max(0, self.top + 1 - self.own().durable.round)
        return (
            (
                len(self.log) - self.last(),
                old_rounds,
                self.has_ballot() and old_rounds > 0,
                not self.has_ballot(),
                self.own().leading is not None,
                not self.has_polled,
            ),
            (
                self.horizon + 1 - self.last(),
                frozenset(Id) - self.supporters(),
                not self.has_proposal(),
                frozenset(Id) - self.first_votes(),
            ),
            (
                self.countdown,
                self.spare,
                self.is_timer_due,
                self.is_retry_due,
                self.due,
                self.before is not None,
            ),
        )

    def is_any_step(self) -> bool:
        """Every step lowers the rank."""
        return True


def _list_hints() -> dict[str, tuple[str, ...]]:
    """Return the lemmas that the solver is given. Untrusted."""
    basic = ("configured", "next_group_kept", "ballots_latest", "group_fixed")
    quiet = (*basic, "messages_expected", "no_rival", "overtaken_stops")
    bounded = (*quiet, "logs_agree", "logs_agree'", "slots_bounded", "later_slots_own")
    falls = (*quiet, "logs_agree", "logs_agree'", "horizon_ends_wait", "poll_open")
    hints: dict[str, tuple[str, ...]] = {
        "slots_bounded": ("logs_agree", "logs_agree'"),
        **dict.fromkeys(("group_fixed", "messages_expected", "no_rival"), quiet),
        "later_slots_own": bounded,
        "on_promise/later_slots_own": (*bounded, "promises_true"),
        "settle/later_slots_own": ("slots_bounded", "reports_proposed"),
        "queue_ends_wanted": bounded,
        "proposals_end_wanted": (*bounded, "queue_ends_wanted"),
        "horizon_ends_wait": (*bounded, "proposals_end_wanted"),
        "any state/quorum_or_missing": ("majority_healthy",),
        "poll_open": (*quiet, "majority_healthy"),
        "grants_coming": (*quiet, "poll_open"),
        "help_coming": (*quiet, "poll_open"),
        "on_heartbeat_timeout/help_coming": (*basic, "quorum_or_missing"),
        "begin_period/help_coming": (*quiet, "poll_open", "grants_coming", "timers_run"),
        "executes_can_progress": (*basic, "messages_sent", "messages_expected"),
        "settle/defined": DEFINED,
    }
    defined = ("next_group_kept", "next_group_kept'")
    for name in methods_of(SettlingMultiPaxos, "action"):
        used = ("help_coming",) if name == "begin_period" else falls
        hints[f"{name}/executes_rank_never_rises"] = used
        hints[f"{name}/executes_begin_period_stays_helpful"] = (*used, *defined)
        if name in FAIRNESS[0].actions:
            suffix = "" if name == "begin_period" else f"_by_{name}"
            hints[f"executes_begin_period_lowers_rank{suffix}"] = used
    few = ("configured", "overtaken_stops", "next_group_kept", "group_fixed")
    return hints | {"finish/executes_begin_period_stays_helpful": few}


_SAFETY = SAFETY_PROOFS[0]

PROOFS = [
    replace(
        _SAFETY,
        name="progress",
        protocol=SettlingMultiPaxosProof,
        of=SettlingMultiPaxos,
        instances=[
            replace(
                x,
                protocol=SettlingMultiPaxosProof,
                constants={**x.constants, "slack": 1},
                fairness=FAIRNESS,
            )
            for x in _SAFETY.instances
        ],
        lemmas={**_SAFETY.lemmas, **_list_hints()},
        fairness=FAIRNESS,
        timing=[
            "in the end delays are bounded, and only one suitable server's timers fire",
            "its election timer waits for the answers to a poll or a ballot; "
            "competing leaders, one-way links and changes of the group are left to simulation",
        ],
        rankings=[
            Ranking(
                of=SettlingMultiPaxos.executes,
                rank=SettlingMultiPaxosProof.work_left,
                helpful={SettlingMultiPaxos.begin_period: SettlingMultiPaxosProof.is_any_step},
            )
        ],
        span=None,
    )
]
