"""The lemmas of Raft's progress under one leader: log repair, snapshots and commitment.

The proof attends to one follower after another, in three passes. The first empties the leader's
backlog, the second replicates the client's command, and the third spreads the commit index. A pass
begins anew when the leader compacts its log, which it can do only finitely often before the next.
"""

# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import action, invariant, require
from ..raft_core.cluster import ConfigFields
from ..raft_core.instance import Group, Id, core, size_of
from ..service.sorts import Call
from .raft_failover import FailoverLemmas, Messages

PERIODS = 8
"""The rest of the current period, one for stale replies, and twice a heartbeat and its two hops."""
BEAT = 5
"""For entries, one heartbeat and four hops suffice."""

Flow = core.Flow
Packets = frozenset[tuple[Id, Id, core.Message]]
Stage = tuple[bool, int, bool, int, bool]
Distance = tuple[Stage, int]


def is_sound(p: core.Progress, s: core.Server) -> bool:
    size, window = len(p.inflight), s.config.window
    if p.flow is Flow.SNAPSHOT:
        return p.match < p.next and p.match < s.log.base and p.sending is not None
    if p.flow is Flow.REPLICATE and window == 0:
        return p.next == p.match + 1
    is_open = size == 0 or (p.match + 1 < p.next and p.inflight[size - 1] < p.next)
    return p.match < p.next and (p.flow is Flow.PROBE or is_open)


class RepairLemmas(FailoverLemmas):
    """Why each healthy follower catches up with a leader that stays."""

    place: int  # the position in its records of the follower that the proof attends to
    countdown: int  # the periods within which that follower advances
    is_counting: bool  # whether a period has begun since it reached its present stage
    earlier: Packets  # those that were in flight then, less the late chunks that have arrived

    def init(self, founders: Group, anyone: Id, x: ConfigFields) -> None:
        super().init(founders, anyone, x)
        self.earlier = frozenset()
        self.begin_pass()

    def begin_pass(self) -> None:
        self.place = 0
        self.begin_stage()

    def begin_stage(self) -> None:
        self.countdown = PERIODS
        self.is_counting = False

    @action
    def settle(self, call: Call) -> None:
        super().settle(call)
        self.begin_pass()

    @action
    def begin_period(self) -> None:
        if self.is_counting:
            self.countdown -= 1
            if self.place < len(self.own().progress) and not self.is_repairing():
                self.place += 1
                self.begin_stage()
        elif self.grace <= 0 and self.leads(self.leader):
            self.is_counting = True
            self.earlier = frozenset((a, b, m) for a in Id for b in Id for m in self.sent[a, b])
        super().begin_period()

    @action
    def propose(self, node: Id, call: Call) -> None:
        target = self.target
        super().propose(node, call)
        if self.target != target:
            self.begin_pass()

    @action
    def finish_step(self, node: Id) -> None:
        answer = self.answered_at
        super().finish_step(node)
        if self.answered_at != answer:
            self.begin_pass()

    @action
    def compact(self, node: Id, index: int) -> None:
        compacted = self.own().snapshot_index
        super().compact(node, index)
        if self.own().snapshot_index != compacted:
            self.begin_pass()

    @action
    def on_install_snapshot(self, node: Id, sender: Id, m: core.InstallSnapshot) -> None:
        require(m in self.sent[sender, node])
        if self.is_late_chunk(node, m):
            self.countdown = PERIODS
            self.earlier -= {(sender, node, m)}
        super().on_install_snapshot(node, sender, m)

    def handle(self, node: Id, given: core.Input, call: Call | None = None) -> None:
        distance = self.distance()
        super().handle(node, given, call)
        self.note_advance(distance)

    def _continue_step(self, node: Id, result: tuple[core.Server, core.Effects]) -> None:
        distance = self.distance()
        super()._continue_step(node, result)
        self.note_advance(distance)

    def note_advance(self, before: Distance) -> None:
        """Restart the countdown if the distance has changed."""
        if not self.leads(self.leader):
            self.begin_pass()
        stage, missing_bytes = self.distance()
        if stage != before[0]:
            self.begin_stage()
        elif missing_bytes != before[1]:
            self.countdown = PERIODS

    # ------------------------------------------------------------------------------ at all times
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

    @invariant
    def windows_sound(self) -> bool:
        """Only unacknowledged entries fill a window, and only a follower before the log's base is
        sent a snapshot. Holds because each reply frees its part, or ends the transfer."""
        s = self.own()
        is_leading = self.is_exact and self.leads(self.leader)
        return not is_leading or all(is_sound(p, s) for _, p in s.progress)

    def awaits_follower(self, n: int) -> bool:
        """Whether an index is committed, or a healthy follower is not known to have it."""
        return self.own().commit >= n or any(
            a in self.healthy and a != self.leader and p.match < n for a, p in self.own().progress
        )

    @invariant
    def backlog_awaited(self) -> bool:
        """A leader has a backlog only while a follower of each quorum lacks its last entry. Holds
        because the median reaches that entry with the last of them."""
        is_counting = self.is_exact and self.leads(self.leader) and self.has_quorum()
        return not is_counting or self.awaits_follower(self.last_index(self.leader))

    # --------------------------------------------------------------------------------- commitment
    @invariant
    def pass_kept(self) -> bool:
        """A pass begins anew with each reign, and the client has its answer once its entry is
        committed. Holds because the ghost code and `finish_step` see to it."""
        is_waiting = self.grace > 0 or not self.leads(self.leader)
        is_pending = self.answered_at == 0 and 0 < self.target <= self.own().commit
        return not self.settled or (
            min(self.place, self.target, self.answered_at) >= 0
            and self.answered_at <= self.own().commit
            and (not is_waiting or (self.place == 0 and not self.is_counting))
            and (self.is_counting or self.countdown == PERIODS)
            and (self.leads(self.leader) or self.target == 0)
            and (self.running is not None or not is_pending)
        )

    @invariant
    def target_appended(self) -> bool:
        """The command is in the log, in the leader's term. Holds because that log only grows."""
        slots = self.own().log.slots
        return not (self.settled and self.target > 0) or (
            self.target < len(slots)
            and self.is_wanted(slots[self.target])
            and all(slots[i].term == self.own().term for i in range(self.target, len(slots)))
        )

    @invariant
    def target_awaited(self) -> bool:
        """Until the command is committed, a healthy follower is not known to have it. Holds because
        the median reaches it with the last."""
        return not (self.settled and self.target > 0) or self.awaits_follower(self.target)

    def goal(self) -> int:
        """The index to which this pass brings the followers."""
        return (
            self.target
            if self.target > 0 and self.answered_at == 0
            else self.last_index(self.leader)
        )

    def is_behind(self, i: int) -> bool:
        a, p = self.own().progress[i]
        lags = self.commit(a) < self.answered_at if self.answered_at > 0 else p.match < self.goal()
        return a in self.healthy and a != self.leader and lags

    @invariant
    def earlier_repaired(self) -> bool:
        """This pass is done with the earlier followers. Holds because no match index or commit
        index falls."""
        return not self.is_leading() or not any(
            self.is_behind(i) for i in range(len(self.own().progress)) if i < self.place
        )

    # --------------------------------------------------------------------------------- log repair
    def is_repairing(self) -> bool:
        is_placed = self.leads(self.leader) and 0 <= self.place < len(self.own().progress)
        return is_placed and self.is_behind(self.place)

    def received(self, a: Id, x: core.Snapshot) -> int:
        """How many bytes a follower has of the leader's snapshot."""
        part = self.servers[a].incoming
        if part is None or (part.term, part.last_index) != (self.own().term, x.index):
            return min(0, size_of(x.data))
        return min(part.received, size_of(x.data))

    def distance(self) -> Distance:
        """The entries that the follower is not known to have, the steps left in the search for
        them, and the bytes that it lacks of a snapshot."""
        if not self.is_repairing():
            return (False, 0, False, 0, False), 0
        a, p = self.own().progress[self.place]
        entries, sending = self.goal() - p.match, p.sending
        if p.flow is not Flow.SNAPSHOT or sending is None:
            steps = p.next - p.match if p.flow is Flow.PROBE else 1
            return (True, entries, True, steps, False), 0
        x = sending.snapshot
        missing = 0 if self.commit(a) >= x.index else size_of(x.data) - self.received(a, x) + 1
        return (True, entries, False, 0, x.index < self.own().log.base), missing

    def is_matched_in_log(self) -> bool:
        if not (self.settled and self.is_repairing()):
            return False
        return self.own().progress[self.place][1].match >= self.own().log.base

    @invariant
    def match_known(self) -> bool:
        """The entry at that follower's match index is in the log of the term. Holds because it is
        in the leader's. This uses `indices_ordered`, `progress_true`, `log_backed` and
        `leader_current`."""
        if not self.is_matched_in_log():
            return True
        n = self.own().progress[self.place][1].match
        return self.has(self.own().term, n, self.term_at(self.leader, n))

    @invariant
    def match_held(self) -> bool:
        """The follower has the entry at its match index, or a higher term. Holds because it has
        acknowledged that entry. This uses `indices_ordered`, `progress_true`, `acknowledged_held`,
        `acknowledged_exists`, `log_complete`, `log_backed`, `leader_current`, `entries_originate`,
        `match_known` and `last_known`."""
        if not self.is_matched_in_log():
            return True
        a, p = self.own().progress[self.place]
        is_held = self.log(a).holds(p.match, self.term_at(self.leader, p.match))
        return is_held or self.term(a) > self.term(self.leader)

    def is_useful_request(self, m: core.AppendEntries, p: core.Progress, hops: int) -> bool:
        is_kept = m.prev_index == p.match >= self.own().log.base
        fits = is_kept and m.prev_term == self.term_at(self.leader, p.match)
        if p.match == self.last_index(self.leader):
            return hops >= 2 and fits and m.commit >= self.answered_at
        if fits and len(m.entries) > 0:
            return hops >= 2
        if p.flow is Flow.REPLICATE:
            return hops >= 4 and m.prev_index > p.match
        if p.next > p.match + 1:
            return hops >= 2 and m.prev_index == p.next - 1
        return hops >= 4 and fits and self.own().config.window > 0

    def is_decisive(self, m: core.AppendReply, p: core.Progress) -> bool:
        return m.term > self.own().term or (m.success and m.match > p.match)

    def is_useful_reply(self, m: core.AppendReply, p: core.Progress, hops: int) -> bool:
        if self.is_decisive(m, p):
            return hops >= 1
        if p.match == self.last_index(self.leader):
            return False
        if p.flow is Flow.REPLICATE:
            is_fresh = m.refused is None or m.refused.prev_index > p.match
            return hops >= 3 and not m.success and is_fresh
        if p.next > p.match + 1:
            is_fresh = m.refused is None or m.refused.prev_index == p.next - 1
            return hops >= 1 and not m.success and is_fresh
        return hops >= 3 and m.success and self.own().config.window > 0

    def has_useful(self, requests: Messages, replies: Messages, hops: int) -> bool:
        """Whether one of these messages lowers the distance within `hops` message delays."""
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
    def retry_coming(self) -> bool:
        """After a pass, the next retry is accepted. Holds because no backlog is left."""
        is_idle = self.is_leading() and self.countdown < PERIODS and not self.is_repairing()
        return not is_idle or (
            self.place >= len(self.own().progress)
            and (self.answered_at > 0 or (self.countdown == PERIODS - 1 and self.is_retry_due))
        )

    @invariant
    def help_coming(self) -> bool:
        """The distance falls before the countdown ends. Holds because each heartbeat is useful, and
        each useful message gets a useful answer."""
        if not (self.settled and self.is_repairing()) or self.countdown > BEAT:
            return True
        me, (a, p) = self.leader, self.own().progress[self.place]
        if p.flow is Flow.SNAPSHOT or (self.countdown == BEAT and me in self.beating):
            return True
        return p.next > self.own().log.base and (
            self.has_useful(self.arriving[me, a], self.arriving[a, me], self.countdown)
            or self.has_useful(self.sent[me, a], self.sent[a, me], self.countdown - 1)
        )

    # ---------------------------------------------------------------------------------- snapshots
    def is_sending_snapshot(self) -> bool:
        is_repairing = self.settled and self.is_repairing()
        return is_repairing and self.own().progress[self.place][1].flow is Flow.SNAPSHOT

    def is_late_chunk(self, to: Id, m: core.InstallSnapshot) -> bool:
        """Whether a message is a chunk for the follower from another snapshot or term. It may
        displace the follower's part of the snapshot, or make it report an empty one."""
        if not (self.is_counting and self.is_sending_snapshot()):
            return False
        a, p = self.own().progress[self.place]
        if p.sending is None or to != a:
            return False
        return (m.term, m.last_index) != (self.own().term, p.sending.snapshot.index)

    @invariant
    def late_chunks_earlier(self) -> bool:
        """Each late chunk was in flight when the transfer began. Holds because only the leader
        sends chunks, and only those of this snapshot."""
        return all(
            (a, b, m) in self.earlier
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.InstallSnapshot) and self.is_late_chunk(b, m)
        )

    def is_about(self, m: core.SnapshotReply, x: core.Snapshot) -> bool:
        return m.term == self.own().term and m.last_index == x.index

    @invariant
    def replies_fresh(self) -> bool:
        """While the follower's part of the snapshot does not grow, the replies that report another
        length run out. Holds because each new one reports the true length."""
        if not self.is_sending_snapshot() or self.countdown >= PERIODS:
            return True
        a, p = self.own().progress[self.place]
        if p.sending is None:
            return True
        x = p.sending.snapshot
        return self.commit(a) >= x.index or all(
            min(m.received, size_of(x.data)) == self.received(a, x)
            or (self.countdown == PERIODS - 1 and m in self.arriving[a, self.leader])
            for m in self.sent[a, self.leader]
            if isinstance(m, core.SnapshotReply) and self.is_about(m, x)
        )

    def has_useful_chunk(
        self, requests: Messages, replies: Messages, x: core.Snapshot, hops: int
    ) -> bool:
        """A chunk that the follower lacks helps at once. Any other makes it report its length, from
        which the next heartbeat goes on."""
        (a, p), term = self.own().progress[self.place], self.own().term
        size, have = size_of(x.data), self.received(a, x)
        is_whole = self.commit(a) >= x.index or have == size
        return (
            any(
                hops >= (2 if is_whole or m.offset <= have < m.data.end else 5)
                for m in requests
                if isinstance(m, core.InstallSnapshot)
                and term <= m.term <= term  # an equation would end up in the solver's trigger
                and x.index <= m.last_index <= x.index
                and m.size <= size
            )
            or any(
                (hops >= 1 and m.term > term) or (hops >= 4 and self.is_about(m, x))
                for m in replies
                if isinstance(m, core.SnapshotReply)
            )
            or any(
                hops >= 1 and m.term >= term and self.is_decisive(m, p)
                for m in replies
                if isinstance(m, core.AppendReply)
            )
        )

    @invariant
    def chunks_coming(self) -> bool:
        """The transfer advances before the countdown ends. Holds because a first heartbeat tells
        the leader what the follower has, and a second sends the next chunk."""
        me, left = self.leader, self.countdown
        if not self.is_sending_snapshot() or left > PERIODS - 2:
            return True
        a, p = self.own().progress[self.place]
        if p.sending is None or (left == PERIODS - 2 and me in self.beating):
            return True
        x = p.sending.snapshot
        is_agreed = min(p.sending.arrived, size_of(x.data)) == self.received(a, x)
        beats = left > 3 or (left == 3 and me in self.beating)
        return x.index >= self.own().log.base and (
            (beats and (is_agreed or self.commit(a) >= x.index))
            or self.has_useful_chunk(self.arriving[me, a], self.arriving[a, me], x, left)
            or self.has_useful_chunk(self.sent[me, a], self.sent[a, me], x, left - 1)
        )
