"""Multi-Paxos in the simulator, with its safety checks. Reads go through the log."""

from __future__ import annotations

from typing import Any

from ...core import NodeId
from ...paxos.multi.messages import Entry, Execute, Slot
from ...paxos.multi.server import (
    ChangeMembership,
    Compact,
    Durable,
    DurableStateUpdate,
    Effects,
    Input,
    Options,
    Propose,
    Rejected,
    Server,
    SlotChosen,
    SnapshotInstalled,
    apply_record,
    initial_durable_state,
    recover,
)
from ...paxos.multi.step import step
from ..key_value_store import decode_command
from ..storage.kept import Format
from .simulator import GIVEN, SimulatedHost, Violation

__all__ = ["MultiPaxosProgram"]


class MultiPaxosProgram:
    """A Multi-Paxos cluster, for one run.

    ``spares`` are servers outside the initial group; an operator may ask any server to join or
    leave. Entries are compacted after every ``compact_every`` executed ones, or never if that is 0.
    With ``stored``, hosts keep their records in real stores.
    """

    words: tuple[str, ...] = ("join", "leave")

    def __init__(
        self,
        servers: int = 3,
        options: Options | None = None,
        spares: int = 0,
        compact_every: int = 0,
        stored: bool = False,
    ) -> None:
        self.nodes: tuple[NodeId, ...] = tuple(range(servers + spares))
        self.founders = self.nodes[:servers]
        self.form = (
            Format(initial_durable_state(self.founders), DurableStateUpdate, apply_record)
            if stored
            else None
        )
        self.options = options or Options()
        self.compact_every = compact_every
        self.executed: dict[Slot, Entry] = {}
        self.states: dict[Slot, bytes] = {}

    # ------------------------------------------------------------------------------- program
    def blank(self) -> Durable:
        return initial_durable_state(self.founders)

    def written(self, disk: Durable, record: DurableStateUpdate) -> Durable:
        return apply_record(disk, record)

    def recovered(self, node: NodeId, disk: Durable, lost: bool) -> tuple[Server, Effects]:
        if lost:
            raise ValueError("an acceptor that has lost its disk must not come back")
        return recover(node, disk, self.options)

    def step(self, core: Server, given: Input) -> tuple[Server, Effects]:
        return step(core, given)

    def propose(self, data: bytes) -> Propose:
        return Propose(data)

    def read(self, name: int, now: int) -> None:
        return None

    def asked(self, word: str, node: NodeId, core: Server) -> Input | None:
        """Return the input for an operator's request at the leader. A group keeps at least one
        member."""
        if not core.is_leader:
            return None
        members = core.acceptors_for_slot(core.last_executed_slot + 1)
        if word == "join" and node not in members:
            return ChangeMembership((*members, node))
        if word == "leave" and len(members) > 1 and node in members:
            return ChangeMembership(tuple(n for n in members if n != node))
        return None

    def delivered(self, host: SimulatedHost, value: Any) -> None:
        app = host.app
        match value:
            case SlotChosen(slot, entry):
                if slot != app.applied + 1:
                    raise Violation(
                        f"server {host.node} executes slot {slot} behind slot {app.applied}"
                    )
                other = self.executed.setdefault(slot, entry)
                if other != entry:
                    raise Violation(f"slot {slot} is executed as {other} and as {entry}")
                told = app.apply(slot, entry.command if isinstance(entry, Execute) else None)
                if told is not None:
                    host.answer(*told)
                self.schedule_compaction_if_due(host, slot)
            case SnapshotInstalled(snapshot):
                if snapshot.through:
                    app.restore(snapshot.state)
                    host.compacted = snapshot.through
                    self.check_state_machines_agree(host.node, snapshot.through, snapshot.state)
            case Rejected(Execute(data), leader):
                client, number, *_ = decode_command(data)
                host.refuse(client, number, leader)
            case Rejected():
                pass
            case _:
                raise TypeError(f"{value!r} is not a value that Multi-Paxos delivers")

    def schedule_compaction_if_due(self, host: SimulatedHost, slot: Slot) -> None:
        every = self.compact_every
        if not every or slot < host.compacted + every:
            return
        host.compacted = slot
        state = host.app.snapshot()
        self.check_state_machines_agree(host.node, slot, state)
        simulator = host.simulator
        simulator.push(simulator.time, GIVEN, host.node, host.life, Compact(slot, state))

    # ------------------------------------------------------------------------- what must hold
    def watch(self, time: int, node: NodeId, before: Server, after: Server) -> None:
        old, new = before.durable, after.durable
        if old.promised is not None and (new.promised is None or new.promised < old.promised):
            raise Violation(f"server {node} takes back a promise")
        if after.last_executed_slot < before.last_executed_slot:
            raise Violation(f"server {node} forgets what was chosen")

    def check_state_machines_agree(self, node: NodeId, slot: Slot, state: bytes) -> None:
        if self.states.setdefault(slot, state) != state:
            raise Violation(f"server {node} is in another state after slot {slot} than others")
