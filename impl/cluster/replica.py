"""One group on one server: the Raft core, the state machine, and the requests that wait for them.

Any server accepts any request. It forwards its writes to the leader as one proposal per turn, and
responds when it applies that proposal itself. For reads it asks the leader for a read index once
per turn, and responds when it has applied the log up to there. It retries when the leader changes
or does not reply.

What may be sent, applied and answered before a sync is decided by :mod:`..raft.turn`. The rules
for batches, retries and timers are in :mod:`.decisions`. The core changes only in ``step``.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Awaitable
from functools import partial
from typing import Protocol

from msgspec import Raw, Struct, msgpack

from ..core import NodeId, Persist, Receive, Send, SetTimer, TimerExpired
from ..raft import sessions, turn
from ..raft.configuration import Configuration
from ..raft.log import Entry
from ..raft.messages import AppendEntries, AppendReply, InstallSnapshot, SnapshotReply
from ..raft.records import Durable, Record
from ..raft.requests import Accepted, Applied, Compact, Propose, Read, ReadReady, Rejected, Restored
from ..raft.restart import recovered
from ..raft.server import Effects, Input, Role, Server, Timer
from ..raft.step import step
from . import decisions
from .commands import Command, Proposal
from .coroutine_tasks import Waiter, suspend
from .divergence import (
    CommittedLogSummary,
    LogsDiverged,
    TermStart,
    extend_term_starts,
    find_conflict_with_leader_log,
)
from .durable_state import LogPosition
from .errors import EtcdError
from .lease_guard import LeaseGuard
from .messages import AskIndex, Forward, Note, Pulse, TellIndex, is_removal_notice
from .request_types_and_json import Answer
from .settings import Tuning
from .slow_work import BackgroundJobQueue, unwrap_job_result_or_raise
from .state_machine import EntryOutcome, MachineFactory, Result, StateMachine
from .trace import Tracer

__all__ = ["Replica", "ReplicaHostInterface"]

BATCH_BYTES = 256 << 10
LATE_BATCHES = decisions.WINDOW // 2
"""A batch that this many others have overtaken is about to stall its session."""
SNAPSHOT_BYTES, ENTRY_BYTES = 4 << 20, 1024
"""The log size that triggers a snapshot, and the overhead counted for each entry. The log is in
memory, and this much of it adds a fifth to a process with a small state."""

SLOW_SNAPSHOT_BYTES = 256 << 10
"""A larger snapshot from the leader is loaded as slow work."""
BACKLOG_BYTES, SCANNED_KEY_BYTES = 1 << 20, 16
"""The size of one slice of the entries that waited for slow work, and what a scanned key counts.
A slice takes some tens of milliseconds."""

LEADERLESS_TIMEOUTS = 2
NEVER = 1 << 62

NOTICE_MS = 5
"""How long a pure commit notification waits for the next entry, which would carry it anyway."""

URGENT = AppendEntries, TellIndex

_encode = msgpack.Encoder().encode
NO_COMMANDS = _encode([])


class ReplicaHostInterface(Protocol):
    """The services that a replica needs from its server."""

    me: NodeId
    now: int
    tuning: Tuning
    lease_guard: LeaseGuard
    tracer: Tracer | None
    create_machine: MachineFactory
    slow_work: BackgroundJobQueue
    records: list[tuple[int, Record]]

    def queue_message(self, to: NodeId, group: int, note: Note, *, early: bool) -> None: ...
    def choose_timeout(self, replica: Replica, timer: SetTimer[Timer]) -> int: ...
    def on_state_machine_changed(self, replica: Replica, before: int) -> None: ...


class InFlightRequest(Struct):
    """A request to the leader. It was last sent in ``term``, and is resent at the time
    ``again``."""

    note: Forward | AskIndex
    tasks: list[Waiter]
    term: int = -1
    again: int = 0
    session: int = 0

    @property
    def is_abandoned(self) -> bool:
        return all(task.over for task in self.tasks)


class Replica:
    """A group's replica. ``origin`` is unique among all replicas, even across restarts."""

    def __init__(
        self,
        home: ReplicaHostInterface,
        group: int,
        voters: tuple[NodeId, ...],
        disk: Durable,
        origin: int,
    ) -> None:
        self.home, self.group, self.origin = home, group, origin
        self.machine = home.create_machine(group, 0, None)
        self.timers: dict[Timer, int] = {}
        self.committed: deque[Applied | Restored] = deque()
        self.backlog = 0
        """The length of ``committed`` after slow work, or after the last slice of those entries."""
        self.delivered = 0
        """The index of the last entry that the core has delivered as committed. After a restart the
        state machine may be ahead of it (:meth:`replay_log`)."""
        self.term_starts: list[TermStart] = []
        self.led_at = home.now
        """When this replica last had a leader, or was started."""
        self.stalled_ms = 0
        """The total length of the stalls and slow jobs of an election timeout or longer."""
        self.log_bytes = 0
        self.notices: dict[NodeId, tuple[int, AppendEntries]] = {}
        self.eager: dict[NodeId, int] = {}
        """For each server: until when it is assumed to have clients waiting for commits."""
        # writes; flight 0 opens the session
        self._outbox = decisions.Outbox()
        self.queue: deque[tuple[bytes, Waiter]] = deque()
        self.flights: dict[int, InFlightRequest] = {}
        self._answered: dict[int, InFlightRequest] = {}
        """The batches that are answered and not acknowledged: a task may yet need its ticket."""
        self._probes: dict[tuple[int, int], InFlightRequest] = {}
        """The empty batches of :meth:`probe_batch`, by session and number."""
        self.held_until: int | None = None
        # reads
        self.read_name = origin
        """The name of the last read that the core was given."""
        self.readers: list[Waiter] = []
        self.questions: dict[int, InFlightRequest] = {}
        self.askers: dict[int, tuple[NodeId, int]] = {}
        self.behind: list[tuple[int, list[Waiter]]] = []
        self.core, effects = recovered(
            home.me, Configuration(voters), disk, home.tuning.raft_config
        )
        self.turn = turn.started(self.core, origin)
        if home.tracer is not None:
            home.tracer.record_replica_start(group, home.now, voters, self.core)
        self._carry_out_effects(effects)

    @property
    def stable(self) -> Server:
        """The core as it was at the last sync."""
        return self.turn.stable

    @property
    def session(self) -> int | None:
        """The session of this server's next batch."""
        return self._outbox.session if self._outbox.is_open else None

    @property
    def is_leader(self) -> bool:
        return self.core.role is Role.LEADER

    @property
    def has_leader(self) -> bool:
        """Whether this server leads, or has heard from the leader within an election timeout."""
        core = self.core
        return core.role is Role.LEADER or (core.leader is not None and core.recent)

    @property
    def is_leaderless_too_long(self) -> bool:
        """Whether there has been no leader for longer than an election takes."""
        waited = self.home.now - self.led_at
        return not self.has_leader and waited > LEADERLESS_TIMEOUTS * self.home.tuning.election_ms

    @property
    def has_pending_work(self) -> bool:
        """Whether a turn would have work to do now."""
        if not self.queue or (self.held_until is not None and self.flights):
            return bool(self.readers)
        return bool(self.readers) or decisions.may_batch(self._outbox, len(self.flights))

    # ----------------------------------------------------------------------------- requests
    def write(self, command: Command, permitted: int | None = None) -> Awaitable[Answer]:
        """Commit and apply a command. **Errors** RequestError and StaleRequestRetry, from the state
        machine."""
        data = _encode((permitted, command))
        return suspend(lambda task: self.queue.append((data, task)))

    def enqueue_write(self, command: Command, permitted: int | None, waiter: Waiter) -> None:
        """Like :meth:`write`, for a caller that is not a coroutine."""
        self.queue.append((_encode((permitted, command)), waiter))

    def read_barrier(self) -> Awaitable[None]:
        """Wait until the state machine has applied everything committed before this call."""
        return suspend(self.readers.append)

    def keep_response_of(self, task: Waiter) -> tuple[int, int, int] | None:
        """Return the session, number and position of a task's command, if it is in a batch that is
        not acknowledged. This server then leaves that session, so that it keeps the response."""
        for sequence, flight in (self.flights | self._answered).items():
            if task in flight.tasks:
                self._outbox = decisions.without_session(self._outbox, flight.session)
                return flight.session, sequence, flight.tasks.index(task)
        return None

    def probe_batch(self, session: int, sequence: int, waiter: Waiter) -> None:
        """Propose an empty batch in place of any server's, and resume with its outcome."""
        operation = sessions.Perform(session, sequence, 0, NO_COMMANDS)
        probe = InFlightRequest(Forward(_encode(Proposal(self.origin, operation))), [])
        self._probes.setdefault((session, sequence), probe).tasks.append(waiter)

    def send_requests_to_leader(self) -> None:
        """Send the leader this turn's writes and reads, and resend what may have been lost."""
        if not (self._outbox.is_open or self.flights):
            self.flights[0] = InFlightRequest(
                Forward(_encode(Proposal(self.origin, sessions.Open()))), []
            )
        if self._answered:
            self._acknowledge_batches()
        if self.queue or self.held_until is not None:
            self._batch_unless_held()
        if self.readers:
            self.turn = turn.with_question(self.turn)
            name = self.turn.question
            self.questions[name] = InFlightRequest(AskIndex(name), self.readers)
            self.readers = []
            if self.home.tracer is not None:
                self.home.tracer.record_read_index_request(self.group, name)
        leader = self.core.leader
        if leader is None or not (self.flights or self.questions or self._probes):
            return
        home, term, is_busy = self.home, self.core.term, self.home.slow_work.is_running
        for flight in (*self.flights.values(), *self.questions.values(), *self._probes.values()):
            if decisions.is_retry_due(flight.term, term, flight.again, home.now, is_busy):
                flight.term, flight.again = term, home.now + home.tuning.election_ms
                self._send_or_deliver_locally(leader, flight.note)

    def _acknowledge_batches(self) -> None:
        for sequence, flight in list(self._answered.items()):
            is_late = self._outbox.sequence - sequence >= LATE_BATCHES
            if is_late or flight.is_abandoned:
                del self._answered[sequence]
                self._outbox = decisions.without_batch(self._outbox, sequence)

    def _batch_unless_held(self) -> None:
        queue, flights, now = self.queue, self.flights, self.home.now
        self.held_until = decisions.hold_until(self.held_until, len(queue), len(flights), now)
        if self.held_until is None:
            while queue and decisions.may_batch(self._outbox, len(flights)):
                self._batch_queued_commands()

    def _batch_queued_commands(self) -> None:
        commands: list[Raw] = []
        tasks: list[Waiter] = []
        queue, room = self.queue, BATCH_BYTES
        while queue and room > 0:
            data, task = queue.popleft()
            if not task.over:
                commands.append(Raw(data))
                tasks.append(task)
                room -= len(data)
        if tasks:
            self._outbox, operation = decisions.with_batch(self._outbox, _encode(commands))
            note = Forward(_encode(Proposal(self.origin, operation)))
            self.flights[operation.sequence] = InFlightRequest(
                note, tasks, session=operation.session
            )

    def drop_abandoned_requests(self) -> None:
        """Drop the requests that no task waits for any more."""
        for sequence in [n for n, x in self.flights.items() if n and x.is_abandoned]:
            del self.flights[sequence]
            self._outbox = decisions.without_batch(self._outbox, sequence)
        self.questions = {n: x for n, x in self.questions.items() if not x.is_abandoned}
        self._probes = {n: x for n, x in self._probes.items() if not x.is_abandoned}
        self.behind = [x for x in self.behind if not all(t.over for t in x[1])]
        while self.queue and self.queue[0][1].over:
            self.queue.popleft()

    # --------------------------------------------------------------------------------- Raft
    def receive(self, sender: NodeId, note: Note) -> None:
        home = self.home
        if home.tuning.lease_reads and isinstance(note, AppendReply | SnapshotReply):
            home.lease_guard.record_acknowledgement(sender, home.now)
        match note:
            case AppendReply():  # first, because it and the next are most frequent
                self.step_core(Receive(sender, note, self.home.now))
            case AppendEntries():
                if note.prev_index < self.core.commit or note.prev_index < self.turn.replayed.index:
                    self._check_leader_for_divergence(sender, note)
                self.turn = turn.with_announcement(self.turn, note.commit)
                self.step_core(Receive(sender, note, self.home.now))
            case InstallSnapshot():
                self._check_leader_for_divergence(sender, note)
                self.step_core(Receive(sender, note, self.home.now))
            case Forward():
                self._send_delayed_commit_notice(sender)
                self.step_core(Propose(note.proposal))
            case AskIndex(name):
                self._send_delayed_commit_notice(sender)
                self.read_name += 1
                self.askers[self.read_name] = sender, name
                may_use_lease = home.lease_guard.allows_lease(home.now)
                self.step_core(Read(self.read_name, home.now, may_use_lease))
            case TellIndex(name, index):
                if name in self.questions:
                    self.behind.append((index, self.questions.pop(name).tasks))
                    if self.home.tracer is not None:
                        self.home.tracer.record_read_index_reply(self.group, note)
            case Pulse():
                pass
            case _:
                self.step_core(Receive(sender, note, self.home.now))

    def _check_leader_for_divergence(
        self, sender: NodeId, m: AppendEntries | InstallSnapshot
    ) -> None:
        """**Errors** LogsDiverged if the message contradicts a committed entry."""
        core = self.core
        commit = max(core.commit, self.turn.replayed.index)
        if (
            m.term >= core.term
            and (first := find_conflict_with_leader_log(core.log, commit, m)) is not None
        ):
            raise LogsDiverged(self.home.me, sender, self.group, first, commit)

    def _send_delayed_commit_notice(self, to: NodeId) -> None:
        self.eager[to] = self.home.now + self.home.tuning.election_ms
        if to in self.notices:
            self._queue_message_to_peer(to, self.notices[to][1])

    @property
    def next_timer_ms(self) -> int:
        """The time of the next timer."""
        due = min(self.timers.values()) if self.timers else NEVER
        for at, _ in self.notices.values():
            due = min(due, at)
        return due if self.held_until is None else min(due, self.held_until)

    def extend_timers_after_stall(self, stalled_ms: int) -> None:
        """Do not count the time in which this server was stalled as silence of the others.

        All servers may stall together, as for a large entry, which must not cause an election.
        Waiting longer is always safe, also for a leader's lease.
        """
        self.led_at = min(self.led_at + stalled_ms, self.home.now)
        timeout = self.home.tuning.election_ms
        if stalled_ms >= timeout:
            self.stalled_ms += stalled_ms
        for timer in (Timer.ELECTION, Timer.QUORUM):
            if (at := self.timers.get(timer)) is not None:
                self.timers[timer] = decisions.after_stall(at, self.home.now, stalled_ms, timeout)

    def fire_timers(self) -> None:
        now = self.home.now
        for to, (at, notice) in list(self.notices.items()):
            if at <= now:
                self._queue_message_to_peer(to, notice)
        for timer, at in list(self.timers.items()):
            if self.timers[timer] != at:  # an earlier timer's step has set it again
                continue
            earliest = self.home.lease_guard.loyal_until if timer is Timer.ELECTION else at
            if decisions.may_fire(at, now, earliest):
                del self.timers[timer]
                self.step_core(TimerExpired(timer, now))
            elif at <= now:
                self.timers[timer] = earliest

    def step_core(self, given: Input) -> None:
        before = self.core
        self.core, effects = step(before, given)
        if effects and isinstance(first := effects[0], Persist):
            self.turn = turn.with_record(self.turn, before, first.record)
        if (tracer := self.home.tracer) is not None:
            tracer.record_step(
                self.group, self.home.now, given, self.core, effects, self._is_early, self.askers
            )
        if effects:
            commits = self.core.commit > before.commit and self.core.reads is before.reads
            self._carry_out_effects(effects, commits=commits)

    def _carry_out_effects(self, effects: Effects, *, commits: bool = False) -> None:
        home = self.home
        for effect in effects:
            if isinstance(effect, Send):
                to, m = effect.to, effect.message
                notice = commits and self.eager.get(to, 0) <= home.now
                if notice and isinstance(m, AppendEntries) and not m.entries:
                    self.notices[to] = home.now + NOTICE_MS, m
                elif not is_removal_notice(m):
                    self._queue_message_to_peer(to, m)
            elif isinstance(effect, SetTimer):
                self.timers[effect.timer] = home.now + home.choose_timeout(self, effect)
            elif isinstance(effect, Persist):
                home.records.append((self.group, effect.record))
            elif isinstance(value := effect.value, Applied):
                self.committed.append(value)
            elif not isinstance(value, Accepted):
                self._handle_snapshot_or_read_output(value)

    def _queue_message_to_peer(self, to: NodeId, note: Note) -> None:
        self.notices.pop(to, None)
        self.home.queue_message(to, self.group, note, early=self._is_early(note))

    def _is_early(self, note: Note) -> bool:
        """Whether a message leaves before the sync. Only those that clients wait for do, because
        each batch of messages costs a system call."""
        return isinstance(note, URGENT) and turn.may_send(self.turn, self.core)

    def _handle_snapshot_or_read_output(self, value: object) -> None:
        match value:
            case Restored():
                self.committed.append(value)
            case ReadReady(name, index):
                asker, name = self.askers.pop(name)
                self._send_or_deliver_locally(asker, TellIndex(name, index))
            case Rejected(Read(name)):
                del self.askers[name]
            case _:
                pass

    def _send_or_deliver_locally(self, to: NodeId, note: Note) -> None:
        if to == self.home.me:
            self.receive(to, note)
        else:
            early = not isinstance(note, TellIndex) or self._is_early(note)
            self.home.queue_message(to, self.group, note, early=early)

    # ------------------------------------------------------------------------ state machine
    def announce_commit_before_slow_apply(self) -> bool:
        """If this leader may need long for a committed entry, tell the followers of the commit now,
        and return True: the entry must wait until those messages have left. All servers then work
        on it together, and if they stall, none misses the leader
        (:meth:`extend_timers_after_stall`)."""
        for x in self.committed:
            data = x.entry.payload if isinstance(x, Applied) else None
            if isinstance(data, bytes) and self.machine.may_be_slow_to_apply(data):
                break
        else:
            return False
        self.send_commit_notices()
        return True

    def send_commit_notices(self) -> None:
        """Send the commit notifications that wait for the next entry."""
        for to, (_, notice) in list(self.notices.items()):
            self._queue_message_to_peer(to, notice)

    def apply_committed(self) -> None:
        """Apply the committed entries that are also on this server's disk.

        Of a backlog, apply one slice, so that heartbeats go on. A slice has more entries than were
        committed since the last one, so the backlog ends under any load.
        """
        committed, slow_work, tracer = self.committed, self.home.slow_work, self.home.tracer
        backlog, self.backlog = 0 if slow_work.jobs else self.backlog, 0
        slice_end = backlog and self._cumulative_apply_cost_bytes() + BACKLOG_BYTES
        while committed and not slow_work.jobs:
            if (
                backlog
                and len(committed) < backlog
                and self._cumulative_apply_cost_bytes() >= slice_end
            ):
                self.backlog = len(committed)
                break
            x = committed[0]
            index = x.index if isinstance(x, Applied) else x.snapshot.index
            if not turn.may_apply(self.turn, self.core, index):
                break
            committed.popleft()
            if isinstance(x, Restored):
                self._load_snapshot(x)
            elif index > self.machine.index and self._should_apply_in_background(x.entry):
                self._apply_in_background(x)
            else:
                if tracer is not None:
                    tracer.record_applied_entry(self.group, x)
                if index > self.machine.index:
                    self._apply_entry_and_notify(index, x.entry)
                self.delivered = index
        if self.behind and not slow_work.is_running and self.delivered == self.machine.index:
            waiting, self.behind = self.behind, []
            for index, tasks in waiting:
                if turn.may_answer(index, self.machine.index):
                    for task in tasks:
                        task.resume()
                else:
                    self.behind.append((index, tasks))

    def _cumulative_apply_cost_bytes(self) -> int:
        """Return a number of bytes that grows with the time spent on applying entries."""
        scanned = self.machine.keys.scanned
        return self.log_bytes + ENTRY_BYTES * self.delivered + SCANNED_KEY_BYTES * scanned

    def replay_log(self, committed: LogPosition) -> None:
        """Apply the log up to an entry that was known to be committed before a restart.

        Raft forgets the commit index when it restarts. Without this, a server that finds no leader
        would have only its last snapshot to serve.
        """
        self.turn = turn.with_hint(self.turn, self.core, committed)
        self._replay_log_until(self.turn.replayed.index)

    @property
    def durable_commit_position(self) -> LogPosition:
        """The last entry that is on this server's disk and known to be committed."""
        return turn.committed_position(self.turn)

    def refresh_committed_log_summary(self) -> CommittedLogSummary:
        """Record the terms that have started since the last call, and return the history."""
        commit = self.durable_commit_position
        self.term_starts = extend_term_starts(self.term_starts, self.stable.log, commit.index)
        return CommittedLogSummary(self.term_starts, commit, self.has_leader)

    def _replay_log_until(self, last: int) -> None:
        log = self.core.log
        while log.base <= self.machine.index < last:
            self._apply_entry_and_notify(
                self.machine.index + 1, log.at(self.machine.index + 1), replays=True
            )

    def _load_snapshot(self, x: Restored) -> None:
        index, data, slow_work = x.snapshot.index, x.snapshot.data, self.home.slow_work
        load = self.machine.make_snapshot_loader(index, data)

        def install(outcome: StateMachine | Exception) -> None:
            before, replayed = self.machine.keys.revision, self.machine.index
            self.machine, self.log_bytes, self.delivered = (
                unwrap_job_result_or_raise(outcome),
                0,
                index,
            )
            if self.home.tracer is not None:
                self.home.tracer.record_applied_entry(self.group, x)
            self.home.on_state_machine_changed(self, before)
            self._replay_log_until(replayed)

        is_slow = len(data) > SLOW_SNAPSHOT_BYTES and index > self.machine.index
        if is_slow and slow_work.start_thread is not None:
            slow_work.submit(load, install)
        else:
            install(load())

    def _should_apply_in_background(self, entry: Entry) -> bool:
        return (
            isinstance(entry.payload, bytes)
            and self.machine.may_be_slow_to_apply(entry.payload)
            and self.machine.applies_on_any_thread
            and self.home.slow_work.start_thread is not None
        )

    def _apply_in_background(self, x: Applied) -> None:
        """The job has a tracer of its own. The trace shows the entry at the moment it ends."""
        before, tracer, job_tracer = self.machine.keys.revision, self.home.tracer, Tracer()

        def finish(outcome: EntryOutcome | Exception | None) -> None:
            if tracer is not None:
                tracer.record_applied_entry(self.group, x)
                tracer.append_events_from(job_tracer)
            self.delivered = x.index
            self._notify_watches_and_waiters(before, unwrap_job_result_or_raise(outcome))

        work = partial(self._feed_entry_to_state_machine, x.index, x.entry, tracer and job_tracer)
        self.home.slow_work.submit(work, finish, on_all_servers=True)

    def _apply_entry_and_notify(self, index: int, entry: Entry, *, replays: bool = False) -> None:
        machine, slow_work = self.machine, self.home.slow_work
        before = machine.keys.revision
        done = self._feed_entry_to_state_machine(index, entry, self.home.tracer)
        if (work := machine.follow_up) is not None:
            machine.follow_up = None
            if replays or slow_work.start_thread is None:
                work()
            else:
                slow_work.submit(work, unwrap_job_result_or_raise, on_all_servers=True)
        if isinstance(entry.payload, bytes):
            self._notify_watches_and_waiters(before, done)

    def _feed_entry_to_state_machine(
        self, index: int, entry: Entry, tracer: Tracer | None
    ) -> EntryOutcome | None:
        assert index == self.machine.index + 1, "an entry is applied out of order"
        self.machine.index, data = index, entry.payload
        if not isinstance(data, bytes):
            return None
        self.log_bytes += len(data)
        if tracer is not None:
            return tracer.apply_entry_and_trace_session(self.machine, data)
        return self.machine.apply(data, type(self.machine).execute_command)

    def _notify_watches_and_waiters(self, before: int, done: EntryOutcome | None) -> None:
        """Notify the watches and requests of an entry that was applied at revision ``before``."""
        self.home.on_state_machine_changed(self, before)
        if done is None or done[0].origin != self.origin:
            return
        proposal, outcome, results = done
        operation = proposal.operation
        if isinstance(outcome, sessions.Opened):
            self._outbox = decisions.with_session(self._outbox, outcome.session)
            self.flights.pop(0, None)
        elif isinstance(operation, sessions.Perform):
            if operation.command != NO_COMMANDS:
                self._answer_batch(operation.sequence, outcome, results)
            elif probe := self._probes.pop((operation.session, operation.sequence), None):
                for task in probe.tasks:
                    task.resume(outcome)

    def _answer_batch(
        self, sequence: int, outcome: sessions.Outcome, results: list[Result]
    ) -> None:
        """``results`` is the session's response before it was encoded. It is empty if the batch has
        run before, as in entries that this server skipped by installing a snapshot."""
        if (flight := self.flights.pop(sequence, None)) is None:
            return
        self._answered[sequence] = flight
        if overtaken := self.flights.get(sequence - LATE_BATCHES):
            overtaken.again = self.home.now
        if isinstance(outcome, sessions.Closed):
            self._outbox = decisions.without_session(self._outbox, flight.session)
        results = results or self.machine.get_cached_session_results(outcome)
        results = results or [EtcdError.TIMEOUT() for _ in flight.tasks]
        for task, result in zip(flight.tasks, results, strict=True):
            task.resume(result)
        self._acknowledge_batches()

    @property
    def is_log_worth_compacting(self) -> bool:
        """Whether the log since the last snapshot is worth replacing. It must be at least as large
        as that snapshot."""
        last, index = self.core.snapshot, self.machine.snapshot_index
        since, size = (index, 0) if last is None else (index - last.index, len(last.data))
        return (
            since >= self.home.tuning.snapshot_entries or self.log_bytes > SNAPSHOT_BYTES
        ) and self.log_bytes + since * ENTRY_BYTES >= size

    @property
    def is_snapshot_due(self) -> bool:
        return self.is_log_worth_compacting and self.can_compact

    @property
    def can_compact(self) -> bool:
        """Whether the state machine has a newer snapshot that the core would accept. A server that
        joined waits until it knows the configuration at that index."""
        last, index = self.core.snapshot, self.machine.snapshot_index
        return (0 if last is None else last.index) < index <= self.core.commit and any(
            p.index <= index and p.configuration.voters for p in self.core.configurations
        )

    def compact(self, *, keeps_entries: bool = True) -> None:
        self.refresh_committed_log_summary()
        self.log_bytes = 0
        self.step_core(Compact(self.machine.snapshot_index, self.machine.snapshot(), keeps_entries))
