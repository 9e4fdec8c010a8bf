"""Rebuild the state machines from one server's logs alone, when there is no quorum to ask.

The whole of each log is applied, whether or not it is known to be committed. A follower learns of a
commit after the client does, so its last entries may be acknowledged writes. The others are writes
with an unknown outcome, which may take effect.

The logs of different groups may end at different stages of a move. Each range is then taken from
the group that has its latest copy. A key's revision never falls when it moves, so that is the copy
with the highest revision.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from ..raft.records import Durable
from .commands import Command, Drop
from .request_types_and_json import Answer, KeyValue
from .spans import END, Span, format_key, intersect, is_covered
from .state_machine import ServedRange, StateMachine

__all__ = ["choose_most_up_to_date_logs", "rebuild_state_machines"]


class SalvagedRange(NamedTuple):
    """The keys of a span at a revision. They are in ``holder``, or else were dropped from it and
    are in ``dropped``."""

    span: Span
    revision: int
    holder: StateMachine
    dropped: list[KeyValue] | None = None


def choose_most_up_to_date_logs(servers: Sequence[Mapping[int, Durable]]) -> dict[int, Durable]:
    """Choose the most up-to-date log of each group, as an election would (Raft, 5.4.1). A deposed
    leader's log may be longer, and yet lack acknowledged writes."""
    return {
        group: max(
            (logs[group] for logs in servers if group in logs),
            key=lambda x: (x.log.last_term, x.log.last_index),
        )
        for group in {group for logs in servers for group in logs}
    }


def rebuild_state_machines(logs: Mapping[int, Durable]) -> list[StateMachine]:
    """Return the state machine of each group. **Errors** ValueError if a range is in none."""
    copies: list[SalvagedRange] = []

    def execute(machine: StateMachine, command: Command) -> Answer:
        frozen = machine.state.frozen
        if isinstance(command, Drop) and frozen and frozen.move.epoch == command.epoch:
            span = frozen.move.span
            copies.append(
                SalvagedRange(span, frozen.revision, machine, machine.keys.get_range(span))
            )
        return machine.execute_command(command)

    def replay(group: int) -> StateMachine:
        disk, machine = logs.get(group, Durable()), StateMachine(group)
        if disk.snapshot is not None:
            machine = StateMachine(group, disk.snapshot.index, disk.snapshot.data)
        for entry in disk.log.between(machine.index, disk.log.last_index):
            machine.index += 1
            if isinstance(entry.payload, bytes):
                machine.apply(entry.payload, execute)
        return machine

    first = replay(0)
    groups = first.state.directory.groups
    if first.index == 0:
        raise ValueError("this server has received no data yet")
    machines = {0: first} | {n: replay(n) for n in sorted({*groups, *logs} - {0})}
    if not _group_ranges_match_directory(machines):
        _reassign_ranges_to_owners(machines, copies)
    return [machines[n] for n in (0, *groups)]


def _group_ranges_match_directory(machines: Mapping[int, StateMachine]) -> bool:
    """Whether all groups have finished the same moves, and begun no other."""
    directory = machines[0].state.directory
    if directory.move is not None:
        return False
    for group, machine in machines.items():
        state = machine.state
        owned = [directory.span_of_range(n) for n, x in enumerate(directory.owners) if x == group]
        held = [x.span for x in state.held]
        if not (
            state.frozen is None
            and directory.arrivals.get(group, 0) <= state.epoch <= directory.epoch
            and all(is_covered(span, held) for span in owned)
            and all(is_covered(span, owned) for span in held)
        ):
            return False
    return True


def _reassign_ranges_to_owners(
    machines: Mapping[int, StateMachine], copies: list[SalvagedRange]
) -> None:
    """Give each range to its owner in the directory, and cancel all moves."""
    directory = machines[0].state.directory
    for machine in machines.values():
        copies += [
            SalvagedRange(x.span, machine.keys.revision, machine) for x in machine.state.held
        ]
        if (frozen := machine.state.frozen) is not None:
            copies.append(SalvagedRange(frozen.move.span, frozen.revision, machine))
    bounds = sorted({*directory.starts, END, *(key for x in copies for key in x.span)})
    latest: list[tuple[Span, int, list[KeyValue]]] = []
    for span in pairwise(bounds):
        candidates = [x for x in copies if intersect(x.span, span)]
        if not candidates:
            raise ValueError(
                f"the keys from {format_key(span[0])} on were moving between groups, and this "
                "server has them in neither; use another server"
            )
        best = max(candidates, key=lambda x: x.revision)
        kvs = best.holder.keys.get_range(span) if best.dropped is None else best.dropped
        latest.append((span, best.revision, [kv for kv in kvs if span[0] <= kv.key < span[1]]))
    directory.move = None
    directory.epoch = max(directory.epoch, *(m.state.epoch for m in machines.values()))
    for machine in machines.values():
        machine.keys.erase_range_with_history((b"", END))
        machine.state.held, machine.state.frozen, machine.state.epoch = [], None, directory.epoch
    for span, revision, kvs in latest:
        owner = machines[directory.owners[directory.find_range_index(span[0])]]
        for kv in kvs:
            owner.keys.add_version_without_watch_event(kv)
        owner.keys.revision = max(owner.keys.revision, revision)
        owner.state.held.append(ServedRange(span, revision, owner.keys.revision))
