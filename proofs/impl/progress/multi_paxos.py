"""The Multi-Paxos core makes progress, for any number of servers, ballots and slots.

**Theorem** Let the faults end in any state, with any messages in flight. If a majority stays up and
connected, the group stays fixed, and one server is left alone, then a client that retries a command
there is answered, and every server of the majority executes the command. No other client may
write before that answer; ``multi_paxos_model.py`` has the exact assumptions.

**The argument**

1. *Former leaders* step down, and their messages run out (``multi_paxos_failover.py``). A follower
   forgets its old leader when its timer fires, and then grants the poll.
2. *The work is finite.* The leader loses a ballot only while it is behind, or if its round is at
   most `top`, the highest from before. A leader that is behind may fail its quorum check, but it
   learns a missing entry before the third failure (`entries_coming`). Within a ballot, each slot
   above `horizon` gets the client's command, and each slot up to there needs finitely many promises
   and votes.
3. *Some work is done within six periods.* A timer sends a *useful* message: one that is at most
   four hops from lowering the work. Each handler answers it with one that is nearer
   (`help_coming`).
4. *The followers catch up*, one after another, by heartbeats alone (`laggard_advances`).
"""

# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Ranking, action, invariant
from ....spec.lang.protocol import methods_of
from ..hosts.multi_paxos_settings import paxos_hosts_are_covered
from ..paxos.multi import DEFINED
from ..paxos.multi import PROOFS as SAFETY_PROOFS
from ..paxos.multi_servers import Group, Id, ballot, core, queue_of, wire
from .multi_paxos_failover import FailoverLemmas, round_of
from .multi_paxos_model import FAIRNESS, PATIENCE, Packets, SettlingMultiPaxos

PERIODS = 6
"""The rest of the current period, one for a timer, and four for messages."""
RETRIES = 2
"""How many quorum checks a leader that is behind may fail before it learns another entry."""

Servers = frozenset[Id]
Stage = tuple[int, int, bool, bool, bool, Servers, Servers]


def last_proposed(s: core.Server) -> int:
    return s.last_executed_slot + (0 if s.leading is None else len(s.leading.proposals))


class SettlingMultiPaxosProof(FailoverLemmas):
    """The reasons why nothing stops the leader after the grace."""

    top: int  # the highest round when the grace ended
    highest: int  # no later slot has a proposal
    inherited: int  # the same, when the grace ended or the leader's ballot began
    horizon: int  # that slot, plus the length of its queue then
    pupil: Id  # the laggard that the proof attends to
    countdown: int  # the periods within which the work falls
    is_catching_up: bool  # whether a promise has shown the leader to lag, since its timer was set
    retries: int  # what is left of `RETRIES`

    def init(self, founders: Group) -> None:
        super().init(founders)
        self.top = self.highest = self.inherited = self.horizon = self.countdown = 0
        self.pupil = Id.first()
        self.is_catching_up = False
        self.retries = RETRIES

    @action
    def begin_period(self) -> None:
        self.countdown -= 1
        if self.grace > 0:
            x, disk = self.own().leading, self.own().durable
            promised = max((round_of(self.servers[a].durable.promised) for a in Id), default=0)
            self.top = max(promised, disk.round)
            self.inherited = self.highest
            self.horizon = self.highest + (0 if x is None else len(x.waiting))
            self.countdown = PERIODS
            self.retries = RETRIES
        super().begin_period()

    def set_timers(self, n: Id, effects: core.Effects) -> None:
        super().set_timers(n, effects)
        self.is_catching_up = self.is_catching_up and not (n == self.leader and self.is_postponed)

    def handle(self, n: Id, given: core.Input, asked: wire.Entry | None = None) -> None:
        stage, last_round, gap = self.stage(), self.own().durable.round, self.gap()
        was_spreading, lag = self.is_spreading(), self.lag()
        super().handle(n, given, asked)
        self.note_work(stage, was_spreading)
        if self.lag() != lag:
            self.countdown = PERIODS
            self.choose_pupil()
        if self.own().durable.round != last_round:
            self.inherited = self.horizon = self.highest
        if gap > 0 and self.gap() < gap:
            self.retries = RETRIES

    @action
    def on_promise(self, n: Id, sender: Id, m: wire.Promise) -> None:
        super().on_promise(n, sender, m)
        is_current = n == self.leader and self.has_ballot() and m.ballot == self.current()
        if is_current and self.last() < m.through <= self.servers[sender].last_executed_slot:
            self.is_catching_up = True

    @action
    def on_election_timeout(self, n: Id) -> None:
        if n == self.leader and self.own().leading is None:
            self.countdown = PERIODS
        elif n == self.leader and not self.has_majority(self.heard()):
            self.retries -= 1
        super().on_election_timeout(n)

    @action
    def finish(self, n: Id) -> None:
        stage, was_spreading, answered_at = self.stage(), self.is_spreading(), self.answered_at
        super().finish(n)
        self.highest = max(self.highest, last_proposed(self.servers[n]))
        self.note_work(stage, was_spreading)
        if self.answered_at != answered_at:
            self.countdown = PERIODS
            self.pupil = min(self.laggards(), default=self.leader)

    def note_work(self, stage: Stage, was_spreading: bool) -> None:
        if self.is_spreading() != was_spreading or (not was_spreading and self.stage() != stage):
            self.countdown = PERIODS

    def choose_pupil(self) -> None:
        if self.lag() == 0:
            self.pupil = min(self.laggards(), default=self.leader)

    # ------------------------------------------------------------------------- the leader's state
    def last(self) -> int:
        return self.own().last_executed_slot

    def gap(self) -> int:
        """How many chosen entries the leader has not learned."""
        return len(self.log) - self.last()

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
    def slots_bounded(self) -> bool:
        """No slot above `highest` is used. Holds because that follows the proposals."""
        return (
            len(self.log) <= self.highest
            and all(slot <= self.highest for slot, _ in self.proposed)
            and all(last_proposed(s) <= self.highest for s in self.servers.values())
        )

    # -------------------------------------------------------------------------- after the grace
    def is_own(self, b: ballot.Ballot) -> bool:
        return b.leader == self.leader and b.round <= self.own().durable.round

    def is_expected(self, sender: Id, to: Id, m: wire.Message) -> bool:
        if isinstance(m, wire.Prepare | wire.Accept | wire.Heartbeat):
            return sender == self.leader and self.is_own(m.ballot)
        if isinstance(m, wire.Refused):
            is_old = m.ballot.round <= self.top or m.ballot.round < self.own().durable.round
            return is_old or m.ballot.leader != self.leader
        return True

    @invariant
    def messages_expected(self) -> bool:
        """Only the leader has ballots, and its last is not refused if it is above `top`. Holds
        because there is `no_rival`."""
        return not self.is_calm() or all(
            a in self.healthy and to in self.healthy and self.is_expected(a, to, m)
            for a, to, m in self.due | self.later
        )

    def is_old_or_own(self, b: ballot.Ballot | None) -> bool:
        return b is None or b.round <= self.top or self.is_own(b)

    @invariant
    def no_rival(self) -> bool:
        """The other healthy servers have no ballot, and during a poll no other leader. Holds
        because they hear of nobody else (`messages_expected`)."""
        return not self.is_calm() or (
            all(self.is_old_or_own(self.servers[a].durable.promised) for a in self.healthy)
            and not self.rivals()
            and not (self.has_polled and self.stragglers())
        )

    # -------------------------------------------------------------------- the client's command
    @invariant
    def later_slots_own(self) -> bool:
        """Only the leader's ballot uses the slots above `inherited`. Holds because nobody else
        proposes (`slots_bounded`)."""
        x = self.own().leading
        return (
            not self.is_calm()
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
            not self.is_calm()
            or x is None
            or self.answered_at > 0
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
            not self.is_calm()
            or x is None
            or self.answered_at > 0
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
        is_past = self.is_calm() and self.own().leading is not None and self.last() > self.horizon
        return not is_past or self.answered_at > 0 or self.is_delivering()

    # -------------------------------------------------------------------------- useful messages
    def has_majority(self, servers: Servers) -> bool:
        return self.is_majority(self.group, servers)

    @invariant
    def quorum_or_missing(self) -> bool:
        """The leader has a quorum, or lacks a healthy server. Holds because those are a majority
        (`majority_healthy`)."""
        return not self.is_calm() or (
            self.suffices_or_lacks(self.supporters())
            and self.suffices_or_lacks(self.first_votes())
            and self.suffices_or_lacks(self.heard())
        )

    def suffices_or_lacks(self, servers: Servers) -> bool:
        return self.has_majority(servers) or any(a not in servers for a in self.healthy)

    @invariant
    def poll_open(self) -> bool:
        """An open poll lacks a healthy server. Holds because a quorum starts a ballot
        (`majority_healthy`)."""
        backers = self.own().backers
        return not (self.is_calm() and self.has_polled) or (
            self.leader in backers and any(a not in backers for a in self.healthy)
        )

    def is_poll_of(self, a: Id, sender: Id, to: Id, m: wire.Message) -> bool:
        if isinstance(m, wire.Missing):
            return m.poll and sender == self.leader and to == a
        return isinstance(m, wire.Chosen) and m.granted and sender == a and to == self.leader

    @invariant
    def grants_coming(self) -> bool:
        """The poll or its grant is in flight for each healthy server that is not counted. Holds
        because each grants it (`poll_open`)."""
        return not (self.is_calm() and self.has_polled) or all(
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
        """Whether one of these messages lowers the work within `hops` message delays."""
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
            not self.is_calm()
            or self.is_spreading()
            or self.countdown >= PERIODS
            or (self.countdown == PERIODS - 1 and self.is_about_to_act())
            or self.has_useful(self.due, self.countdown)
            or self.has_useful(self.later, self.countdown - 1)
        )

    # --------------------------------------------------------------------------- the quorum check
    def heard(self) -> Servers:
        x = self.own().leading
        return frozenset(a for a in Id if x is not None and a in x.promised_by - x.silent)

    def is_renewal(self, a: Id, sender: Id, to: Id, m: wire.Message, hops: int) -> bool:
        if isinstance(m, wire.Prepare):
            return hops >= 2 and (sender, to) == (self.leader, a) and m.ballot == self.current()
        is_answer = hops >= 1 and (sender, to) == (a, self.leader)
        if isinstance(m, wire.Promise):
            is_known = m.through <= self.servers[sender].last_executed_slot
            return is_answer and m.ballot == self.current() and is_known
        return isinstance(m, wire.Refused) and is_answer and m.ballot == self.current()

    @invariant
    def promises_coming(self) -> bool:
        """Each healthy server promises again before the next quorum check, unless the leader lags.
        Holds because each heartbeat asks those that have not."""
        left = self.patience
        if not self.is_calm() or self.own().leading is None or self.is_catching_up:
            return True
        if left >= PATIENCE or (left == PATIENCE - 1 and self.is_timer_due):
            return True
        return all(
            a in self.heard()
            or any(self.is_renewal(a, b, to, m, left) for b, to, m in self.due)
            or any(self.is_renewal(a, b, to, m, left - 1) for b, to, m in self.later)
            for a in self.healthy
        )

    def is_catch_up(self, sender: Id, to: Id, m: wire.Message, hops: int) -> bool:
        """Whether a message brings the leader its next entry within `hops` message delays."""
        if isinstance(m, wire.Missing):
            is_known = m.start == self.last() + 1 <= self.servers[to].last_executed_slot
            return hops >= 2 and sender == self.leader and is_known and not m.poll
        is_answer = hops >= 1 and to == self.leader
        if isinstance(m, wire.Chosen):
            return is_answer and m.start == self.last() + 1 and len(m.entries) > 0 and not m.granted
        return isinstance(m, wire.Install) and is_answer and m.snapshot.through > self.last()

    @invariant
    def entries_coming(self) -> bool:
        """A leader that is behind learns an entry before it runs out of retries. Holds because it
        asks the sender of a promise that is ahead, and the answer is faster than a quorum check."""
        if not self.is_calm() or self.retries >= RETRIES:
            return True
        left = PATIENCE if self.retries > 0 else self.patience
        is_coming = any(self.is_catch_up(a, to, m, left) for a, to, m in self.due) or any(
            self.is_catch_up(a, to, m, left - 1) for a, to, m in self.later
        )
        is_needed = self.retries <= 0 or self.is_catching_up
        return not is_needed or (self.gap() > 0 and is_coming)

    # ------------------------------------------------------------------------------ the followers
    def is_spreading(self) -> bool:
        """Whether the client has its answer, and the leader sends heartbeats."""
        return self.answered_at > 0 and self.has_ballot() and self.is_elected(self.leader)

    def lag(self) -> int:
        missing = self.answered_at - self.servers[self.pupil].last_executed_slot
        return max(0, missing) if self.answered_at > 0 else 0

    @invariant
    def pupil_lags(self) -> bool:
        """The proof attends to a laggard, if there is one. Holds because the ghost code then picks
        the next."""
        is_chosen = self.pupil in self.healthy and (self.lag() > 0 or not self.laggards())
        return (
            not self.settled
            or self.answered_at == 0
            or (0 < self.answered_at <= self.last() and is_chosen)
        )

    def helps_laggard(self, sender: Id, to: Id, m: wire.Message, hops: int) -> bool:
        last = self.servers[self.pupil].last_executed_slot
        is_told = (sender, to) == (self.leader, self.pupil)
        is_asked = (sender, to) == (self.pupil, self.leader)
        if isinstance(m, wire.Heartbeat):
            return hops >= 3 and is_told and m.ballot == self.current() and m.through > last
        if isinstance(m, wire.Missing):
            return hops >= 2 and is_asked and m.start == last + 1
        if isinstance(m, wire.Refused):
            return hops >= 1 and is_asked and m.ballot == self.current()
        if isinstance(m, wire.Chosen):
            is_next = m.start == last + 1 and len(m.entries) > 0 and not m.granted
            return hops >= 1 and is_told and is_next
        return isinstance(m, wire.Install) and hops >= 1 and is_told and m.snapshot.through > last

    @invariant
    def laggard_advances(self) -> bool:
        """That laggard advances before the countdown ends. Holds because a heartbeat makes it ask
        for what it lacks."""
        return (
            not (self.is_calm() and self.is_spreading() and self.lag() > 0)
            or self.countdown >= PERIODS
            or (self.countdown == PERIODS - 1 and self.is_timer_due)
            or any(self.helps_laggard(a, to, m, self.countdown) for a, to, m in self.due)
            or any(self.helps_laggard(a, to, m, self.countdown - 1) for a, to, m in self.later)
        )

    # ------------------------------------------------------------------------------------ ranking
    def work_left(
        self,
    ) -> tuple[
        tuple[int, Servers],
        tuple[int, int, int, bool, bool, bool, bool, Servers],
        tuple[bool, Servers, int, bool],
        tuple[int, Servers, bool, Servers],
        tuple[int, int, Servers, bool, bool, Packets, bool],
    ]:
        """What is left of the grace, until the last ballot, until all have the command, within a
        ballot, and until the next piece of work."""
        is_calm = self.grace <= 0
        is_working = is_calm and not self.is_spreading()
        old_rounds = max(0, self.top + 1 - self.own().durable.round) if is_calm else 0
        planned = max(self.inherited, last_proposed(self.own())) + len(queue_of(self.own()))
        end = self.horizon + 1 if self.answered_at == 0 else planned
        return (
            (self.grace, self.rivals()),
            (
                self.gap() if is_calm else 0,
                self.retries if is_calm else 0,
                old_rounds,
                self.has_ballot() and old_rounds > 0,
                is_calm and not self.has_ballot(),
                is_calm and self.own().leading is not None,
                not self.has_polled,
                frozenset(a for a in self.stragglers() if is_calm),
            ),
            (self.answered_at == 0, self.laggards(), self.lag(), is_working),
            (
                end - self.last() if is_working else 0,
                frozenset(a for a in Id if is_working and a not in self.supporters()),
                is_working and not self.has_proposal(),
                frozenset(a for a in Id if is_working and a not in self.first_votes()),
            ),
            (
                self.countdown if is_calm else 0,
                self.spare,
                self.beating,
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
    early = (*basic, "rivals_outdated", "overtaken_stops")
    quiet = (*basic, "messages_expected", "no_rival", "overtaken_stops")
    bounded = (*quiet, "logs_agree", "logs_agree'", "slots_bounded", "later_slots_own")
    falls = (*quiet, "logs_agree", "logs_agree'", "horizon_ends_wait", "poll_open", "pupil_lags")
    calms = (*quiet, "others_silenced", "messages_sent", "ballots_issued")
    checks = ("promises_coming", "entries_coming", "quorum_or_missing")
    hints: dict[str, tuple[str, ...]] = {
        "slots_bounded": ("logs_agree", "logs_agree'"),
        "ballots_issued": ("configured", "ballots_latest"),
        **dict.fromkeys(("group_fixed", "rivals_outdated", "rivals_refused"), early),
        "others_silenced": (*early, "rivals_refused"),
        **dict.fromkeys(("messages_expected", "no_rival"), quiet),
        **dict.fromkeys(("begin_period/messages_expected", "begin_period/no_rival"), calms),
        "on_election_timeout/no_rival": (*quiet, *checks),
        "later_slots_own": bounded,
        "on_election_timeout/later_slots_own": (*bounded, *checks),
        "on_promise/later_slots_own": (*bounded, "promises_true"),
        "begin_period/later_slots_own": ("slots_bounded", "reports_proposed"),
        "queue_ends_wanted": bounded,
        "proposals_end_wanted": (*bounded, "queue_ends_wanted"),
        "horizon_ends_wait": (*bounded, "proposals_end_wanted", "pupil_lags"),
        "any state/quorum_or_missing": ("majority_healthy",),
        "poll_open": (*quiet, "majority_healthy"),
        "grants_coming": (*quiet, "poll_open"),
        "help_coming": (*quiet, "poll_open"),
        "on_heartbeat_timeout/help_coming": (*basic, "quorum_or_missing"),
        "begin_period/help_coming": (
            *(*quiet, "poll_open", "grants_coming", "timers_run", "pupil_lags"),
        ),
        "promises_coming": quiet,
        "begin_period/promises_coming": (*basic, "timers_run"),
        "entries_coming": (*quiet, "logs_agree", "logs_agree'"),
        "on_election_timeout/entries_coming": (*quiet, *checks),
        "pupil_lags": (*basic, "logs_agree"),
        "laggard_advances": (*quiet, "pupil_lags", "logs_agree"),
        "begin_period/laggard_advances": (*basic, "timers_run"),
        "executes_can_progress": (*basic, "messages_sent", "timers_run"),
        "settle/defined": DEFINED,
    }
    for name in methods_of(SettlingMultiPaxos, "action"):
        used = {
            "begin_period": ("group_fixed", "help_coming", "laggard_advances", "pupil_lags"),
            "finish": (*falls, "later_slots_own"),
            "on_election_timeout": (*falls, *checks, "rivals_outdated"),
        }.get(name, falls)
        hints[f"{name}/executes_rank_never_rises"] = used
        if name in FAIRNESS[0].actions:
            suffix = "" if name == "begin_period" else f"_by_{name}"
            hints[f"executes_begin_period_lowers_rank{suffix}"] = used
    return hints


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
        contract_tests=(*_SAFETY.contract_tests, paxos_hosts_are_covered),
        timing=[
            "in the end delays are bounded, and only one server begins ballots",
            "its election timer is slower than the messages and the others' timers; competing "
            "leaders, one-way links and changes of the group are left to simulation",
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
