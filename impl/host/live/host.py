"""Run one Raft core, and execute its effects in order.

In each step the host first stores and syncs the durable record together with the trace lines. Then
it writes those lines to the trace. Only then does it send messages, set timers, apply entries and
answer clients. A step completes before the next input is handled, so a sync blocks the server.
"""

from __future__ import annotations

import asyncio
import logging
import random
from collections.abc import Callable
from typing import assert_never

from msgspec.structs import replace

from ...core import Deliver, NodeId, Persist, Receive, Send, SetTimer, TimerExpired
from ...raft.config import FIGURE_2
from ...raft.configuration import Configuration
from ...raft.log import Term
from ...raft.messages import Message
from ...raft.requests import Accepted, Applied, Propose, Read, ReadReady, Rejected, Restored
from ...raft.restart import recovered
from ...raft.server import Effects, Input, Role, Server, Timer
from ...raft.step import step
from ..simulator.key_value_store import KeyValueStore, decode_command, encode_command
from ..simulator.results import Observed
from ..transport.address import format_server_name
from ..transport.cluster_identity import ClusterIdentity
from .cluster_naming import get_replicated_cluster_name, make_cluster_name_command
from .stored_state import Disk, RecordWithTraceLines
from .trace_file_writer import TimestampedTraceLines, TraceFileWriter
from .wire import Answer, Call, Packet

__all__ = ["CONFIG", "Host"]

log = logging.getLogger(__name__)

CONFIG = replace(FIGURE_2, most_uncommitted=1_000)
"""Figure 2, with a bound on the commands that a leader collects while it cannot commit."""

Reply = Callable[[Answer], None]


class Host:
    """The host of one server. ``send`` is the network, which may lose messages. ``tick`` is in
    seconds.

    **Errors** Storage errors and ProtocolError propagate from :meth:`step_core` and its callers;
    during a timer they are passed to ``failed``. The server must then stop.
    """

    def __init__(
        self,
        me: NodeId,
        servers: int,
        disk: Disk,
        journal: TraceFileWriter,
        send: Callable[[NodeId, Packet], None],
        failed: Callable[[Exception], None],
        tick: float,
        belonging: ClusterIdentity,
        *,
        new: bool,
    ) -> None:
        self.me, self.disk, self.journal, self.tick = me, disk, journal, tick
        self.belonging = belonging
        self.naming: Term = 0
        self.send, self.failed = send, failed
        self.loop = asyncio.get_running_loop()
        self.began = self.loop.time()
        self.chance = random.SystemRandom()
        self.timers: dict[Timer, asyncio.TimerHandle] = {}
        self.app = KeyValueStore()
        self.writes: dict[tuple[int, int], Reply] = {}
        self.reads: dict[int, tuple[Call, Reply]] = {}
        self.read_names = 0
        self.stopped = False
        initial = Configuration(tuple(range(servers)))
        self.core, effects = recovered(me, initial, disk.state.durable, CONFIG)
        if not new:
            journal.write(
                journal.timestamp_step_lines(
                    self.build_step_for_trace(None, self.core, (), crashed=0)
                )
            )
        self.execute_effects(effects, TimestampedTraceLines())

    @property
    def now_ticks(self) -> int:
        """The time in ticks. The loop's clock is monotonic (asyncio-eventloop, ``loop.time``): it
        does not jump when the system clock is set, and it stops while the machine sleeps."""
        return int((self.loop.time() - self.began) / self.tick)

    def build_step_for_trace(
        self, given: Input | None, before: Server, effects: Effects, crashed: int | None = None
    ) -> Observed:
        return Observed(self.now_ticks, self.me, given, before, self.core, effects, crashed)

    # ------------------------------------------------------------------------------- inputs
    def receive(self, sender: NodeId, packet: Packet) -> None:
        self.journal.advance_lamport_clock(packet.at)
        self.step_core(Receive(sender, packet.message, self.now_ticks))

    def handle_client_call(self, call: Call, reply: Reply) -> None:
        """Handle a client's call. It is answered at most once; without an answer the client
        retries."""
        if call.name == "read":
            self.read_names += 1
            self.reads[self.read_names] = (call, reply)
            self.step_core(Read(self.read_names, self.now_ticks))
        else:
            self.writes[call.client, call.number] = reply
            data = encode_command(call.client, call.number, "write", call.key, call.value)
            self.step_core(Propose(data))

    def drop_client_calls(self, reply: Reply) -> None:
        """Drop the pending calls of a client that has disconnected."""
        self.writes = {k: r for k, r in self.writes.items() if r != reply}
        self.reads = {k: (c, r) for k, (c, r) in self.reads.items() if r != reply}

    def on_timer(self, timer: Timer) -> None:
        self.timers.pop(timer, None)
        try:
            self.step_core(TimerExpired(timer, self.now_ticks))
        except Exception as error:
            self.failed(error)

    def step_core(self, given: Input) -> None:
        before = self.core
        self.core, effects = step(before, given)
        self.execute_effects(
            effects,
            self.journal.timestamp_step_lines(self.build_step_for_trace(given, before, effects)),
        )
        self.propose_cluster_name()

    def propose_cluster_name(self) -> None:
        """Propose a name for the cluster if this server leads, has applied all entries of earlier
        terms, and has found no name among them."""
        core = self.core
        if (
            core.role is Role.LEADER
            and self.naming != core.term == core.log.term_at(core.commit)
            and get_replicated_cluster_name(self.app) is None
        ):
            self.naming = core.term
            self.step_core(Propose(make_cluster_name_command(self.belonging)))

    def adopt_cluster_name(self, cluster: str) -> None:
        """Record the cluster's name. **Errors** StorageFailure if the store has another one."""
        if self.disk.store.owner is not None:
            self.disk.store.belongs_to(cluster)
        self.belonging.name = cluster
        log.info("%s is of cluster %s", format_server_name(self.me), cluster)

    # ------------------------------------------------------------------------------ effects
    def execute_effects(self, effects: Effects, stamp: TimestampedTraceLines) -> None:
        """Execute the effects of one step. It has at most one Persist, which comes first."""
        for effect in effects:
            if isinstance(effect, Persist):
                self.disk.persist(RecordWithTraceLines(effect.record, stamp))
                self.disk.sync()
        self.journal.write(stamp)
        for effect in effects:
            match effect:
                case Persist():
                    pass
                case Send(to, message):
                    self.send_message(to, message)
                case SetTimer(timer, least, most):
                    self.set_timer(timer, self.chance.uniform(least, most))
                case Deliver(value):
                    self.handle_core_output(value)
                case _:
                    assert_never(effect)

    def send_message(self, to: NodeId, message: Message) -> None:
        self.send(to, Packet(self.journal.clock, message))

    def set_timer(self, timer: Timer, ticks: float) -> None:
        old = self.timers.pop(timer, None)
        if old is not None:
            old.cancel()
        self.timers[timer] = self.loop.call_later(ticks * self.tick, self.on_timer, timer)

    def handle_core_output(self, value: object) -> None:
        match value:
            case Applied(index, entry):
                payload = entry.payload
                done = self.app.apply(index, payload if isinstance(payload, bytes) else None)
                if done is not None:
                    client, number, result = done
                    if (cluster := get_replicated_cluster_name(self.app)) not in (
                        None,
                        self.belonging.name,
                    ):
                        self.adopt_cluster_name(cluster)
                    reply = self.writes.pop((client, number), None)
                    if reply is not None:
                        reply(Answer(number, result))
            case ReadReady(name, _):
                asked = self.reads.pop(name, None)
                if asked is not None:
                    call, reply = asked
                    reply(Answer(call.number, self.app.values.get(call.key)))
            case Rejected(Propose(data), reason, leader):
                client, number, *_ = decode_command(data)
                reply = self.writes.pop((client, number), None)
                if reply is not None:
                    reply(Answer(number, refused=reason.value, leader=leader))
            case Rejected(Read(name), reason, leader):
                asked = self.reads.pop(name, None)
                if asked is not None:
                    call, reply = asked
                    reply(Answer(call.number, refused=reason.value, leader=leader))
            case Accepted():
                pass
            case Restored() | Rejected():
                raise TypeError(f"{value!r} was not asked for")
            case _:
                raise TypeError(f"{value!r} is not a value that Raft delivers")

    def stop(self) -> None:
        """Cancel all timers and close the files. Further calls have no effect."""
        if self.stopped:
            return
        self.stopped = True
        for timer in self.timers.values():
            timer.cancel()
        self.timers.clear()
        self.journal.close()
        self.disk.close()
