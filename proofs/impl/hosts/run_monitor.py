"""A monitor of what the proofs assume of a host of ``ballotproof run``, with either core."""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from ....impl.core import Deliver, NodeId, Receive, Send, SetTimer, TimerExpired
from ....impl.host.live.core_host import Reply
from ....impl.host.live.wire import Answer, Call
from ....impl.paxos.multi import messages as wire
from ....impl.paxos.multi import server as paxos
from ....impl.paxos.multi.messages import Execute
from ....impl.paxos.multi.step import step as paxos_step
from ....impl.paxos_flow.messages import Control, mark_as_paced
from ....impl.raft import requests
from ....impl.raft.configuration import Configuration
from ....impl.raft.restart import recovered
from ....impl.raft.step import step as raft_step

ROUNDING_S = 1e-6


class RunMonitor:
    """Runs a second core on the inputs of one start of one host."""

    def __init__(self, host: Any, core: Any) -> None:
        self.host, self.is_raft = host, not isinstance(core, paxos.Server)
        self.due: dict[object, float] = {}
        self.inputs: list[object] = []
        self.sent: list[Send[Any]] = []
        self.reads: set[int] = set()
        self.confirmed: set[int] = set()
        self.rejected: set[bytes] = set()
        self.core: Any
        disk, voters = host.disk.state.durable, Configuration(tuple(range(host.servers)))
        if self.is_raft:
            self.note_result(*recovered(host.me, voters, disk, core.config))
            assert core.config.lease_ticks == 0, "a lease rests on a clock that stops in sleep"
        else:
            self.note_result(*paxos.recover(host.me, disk, core.options))
        assert core == self.core, "a core starts from another state than that of its disk"

    def check_step(self, given: Any, result: tuple[Any, Any]) -> None:
        expected = self.predict_step(given)
        assert self.select_compared(*result) == self.select_compared(*expected), (
            "a core changes outside `step`"
        )
        if isinstance(given, TimerExpired):
            now = self.host.loop.time() + ROUNDING_S
            assert now >= self.due.pop(given.timer), "a timer fires early"
        if isinstance(given, requests.Read):
            assert given.name not in self.reads, "a read can use an earlier one's confirmation"
            self.reads.add(given.name)
        self.inputs.append(given)
        self.note_result(*expected)

    def predict_step(self, given: Any) -> tuple[Any, Any]:
        return (raft_step if self.is_raft else paxos_step)(self.core, given)

    def select_compared(self, core: Any, effects: Any) -> tuple[Any, Any]:
        """Return the part of a step's result that the host must leave as it is."""
        return core, effects

    def note_result(self, core: Any, effects: Any) -> None:
        self.core = core
        for e in effects:
            match e:
                case SetTimer(timer, least):
                    self.due[timer] = self.host.loop.time() + least * self.host.tick
                case Send():
                    self.sent.append(e)
                case Deliver(requests.ReadReady(name)):
                    self.confirmed.add(name)
                case Deliver(requests.Rejected(requests.Propose(x)) | paxos.Rejected(Execute(x))):
                    self.rejected.add(x)
                case _:
                    pass

    def check_message(self, to: NodeId, message: object) -> None:
        assert Send(to, message) in reversed(self.sent), "a message is not one that the core sent"

    def watch_call(self, call: Call, reply: Reply) -> None:
        """Give the host a call, whose answer must rest on an output of the core."""
        first, end = len(self.inputs), None

        def check(answer: Answer) -> None:
            if answer.refused is not None:
                for x in self.inputs[first:end][:1]:
                    if isinstance(x, requests.Propose | paxos.Propose):
                        assert x.command in self.rejected, "a command that may run is refused"
            elif call.name == "read" and not call.opens:
                assert any(
                    isinstance(x, paxos.Propose)
                    or (isinstance(x, requests.Read) and x.name in self.confirmed)
                    for x in self.inputs[first:]
                ), "a read uses no confirmation that was requested after it arrived"
            reply(answer)

        self.host.handle_client_call(call, check)
        end = len(self.inputs)


class PacedRunMonitor(RunMonitor):
    """The monitor of Multi-Paxos, whose flow control may drop, delay and shorten the core's
    messages as :mod:`....impl.paxos_flow.control` says. Snapshots must be smaller than a chunk."""

    def __init__(self, host: Any, core: Any) -> None:
        self.executed: dict[wire.Slot, wire.Entry] = {}
        super().__init__(host, core)

    def predict_step(self, given: Any) -> tuple[Any, Any]:
        if isinstance(given, Receive) and isinstance(given.message, Control):
            return self.core, ()
        return super().predict_step(given)

    def select_compared(self, core: Any, effects: Any) -> tuple[Any, Any]:
        return core, [e for e in effects if not isinstance(e, Send)]

    def note_result(self, core: Any, effects: Any) -> None:
        super().note_result(core, effects)
        for e in effects:
            match e:
                case Deliver(paxos.SlotChosen(slot, entry)):
                    self.executed[slot] = entry
                case Send(to, wire.Promise() as m):
                    shortened = replace(
                        m, votes=tuple(x for x in m.votes if x[1].ballot != m.ballot)
                    )
                    self.sent += [Send(to, mark_as_paced(x)) for x in (m, shortened)]
                case Send(to, wire.Prepare() | wire.Missing() as m):
                    self.sent.append(Send(to, mark_as_paced(m)))
                case Send(to, wire.Chosen() | wire.Install()) if core.is_leader:
                    beat = wire.Heartbeat(core.leading.ballot, core.last_executed_slot)
                    self.sent.append(Send(to, beat))
                case _:
                    pass

    def check_message(self, to: NodeId, message: object) -> None:
        if isinstance(message, wire.Chosen) and message.entries:
            batch = dict(enumerate(message.entries, message.start))
            is_executed = all(self.executed.get(slot) == x for slot, x in batch.items())
            assert is_executed, "a batch has an entry that the core has not executed"
            assert message.through <= self.core.last_executed_slot, "a batch claims too much"
        elif not isinstance(message, Control):
            super().check_message(to, message)
