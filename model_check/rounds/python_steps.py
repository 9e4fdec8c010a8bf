"""Answer the questions of the kernel's tables (:mod:`.kernel.tables`) with the Python handlers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache
from typing import Any, overload

from ..native.step import layout as at
from ..native.step.linking import assemble
from ..native.step.program import ACTION_NAMES, ACTIONS
from ..nodes.local_graph import NotLocal
from ..nodes.system import ClusterState
from .boxes import Boxes, fields_of
from .kernel import containers, tables
from .kernel import memory as mem
from .kernel.records import StepOutcome
from .sampler import MOST_RECORD_FIELDS, Capacity, Column, Event, Sampler, Trail, list_stored_fields
from .scripts import PlainStep
from .simulator import ERROR, LocalStep, Simulator, Tick

__all__ = ["PythonSteps", "tables_source"]

ENTRY, LOCAL, WHOLE_STATE = 15, 40, 300
"""The work of a new entry and of a new local state in the tables, and of evaluating a property on a
copy of the whole state. The unit is a step that is only looked up."""
LIBRARY = 3
"""A call into a library copies a graph of objects, and costs this much more."""


@cache
def tables_source() -> str:
    return assemble([containers, tables], [mem])


class _Sent(Sequence[int]):
    """The first messages of the current run, as numbers of the tables. Few properties read them."""

    def __init__(self, steps: PythonSteps, length: int) -> None:
        self._steps, self._length = steps, length

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[int]:
        events = self._steps.words[at.SENT : at.SENT + self._length]
        return map(self._steps.events.__getitem__, events)

    @overload
    def __getitem__(self, index: int) -> int: ...
    @overload
    def __getitem__(self, index: slice) -> Sequence[int]: ...
    def __getitem__(self, index: int | slice) -> int | Sequence[int]:
        return [*self][index]


class PythonSteps(Sampler):
    """A sampler for any node code."""

    def __init__(self, simulator: Simulator, capacity: Capacity, *, is_native: bool) -> None:
        given = simulator.model, simulator.reading, tables_source(), capacity
        super().__init__(*given, is_native=is_native, callback=self._answer)
        self.simulator, self.graph = simulator, simulator.graph
        graph = self.graph
        self.events: dict[int, int] = {}
        """The simulator's number for each event of the kernel that has a payload."""
        self._boxes = Boxes(self.machine, graph)
        self._steps: list[LocalStep] = []
        self._rows: dict[int, int] = {}
        self._sends: dict[tuple[int, ...], int] = {}
        self._judged = set[tuple[int, ...]]()
        self._charged = 0
        self._answers = {
            mem.ASK_OUTCOMES: self._list_outcomes,
            mem.ASK_QUERY: self._answer_query,
            mem.ASK_CHOICE: self._choose_outcome,
            mem.ASK_TICK: self._pass_time,
            mem.ASK_ADMISSION: self._admit,
            mem.ASK_VERDICT: self._judge,
        }
        self._places = {cls: self._list_places(cls) for cls in graph.classes}
        self._width = 2 + max(map(len, self._places.values()))
        self.set_rows(at.FIELDS, self._width)
        self._describe_roles()
        for action in (at.RECEIVE, at.TIMEOUT, at.REQUEST):
            self.words[mem.PAYLOAD_SORTS + action] = self.words[mem.BOX_SORT]
        self._write_rows(graph.initial)

    # --------------------------------------------------------------------------------------- rows
    def _list_places(self, cls: type[Any]) -> list[tuple[int, str]]:
        """Return the slot of each column of a role, and the attribute of a large object there. Such
        an object may be made when the node starts."""
        graph = self.graph
        local = next(x for x in graph.initial if graph.nodes.classes[graph.states[x][0]] is cls)
        for event in self.simulator.stimuli(local).get("start", ()):
            local = next((x.target for x in self.simulator.steps(local, event)), local)
        places = list[tuple[int, str]]()
        for slot in [*graph.nodes.slots[cls].values()][1:]:
            fields = fields_of(graph.values.copy(graph.states[local][slot])) or ()
            is_large = len(fields) > MOST_RECORD_FIELDS
            places += [(slot, name) for name, _ in fields] if is_large else [(slot, "")]
        return places[: mem.MOST_COLUMNS]

    def _describe_roles(self) -> None:
        names, columns, clocks = self.graph.nodes.names, list[list[Column]](), list[int]()
        durable = list_stored_fields(self.description.roles)
        for places in self._places.values():
            fields = [names[slot] for slot, _ in places]
            box = self.words[mem.BOX_SORT]
            shown = [f"{names[slot]}.{inner}".rstrip(".") for slot, inner in places]
            stored = [x in durable for x in fields]
            columns.append([Column(2 + i, 0, box, stored[i], x) for i, x in enumerate(shown)])
            clocks.append(2 + fields.index("now") if "now" in fields else 0)
        self.set_roles(columns, clocks)

    def _row(self, local: int) -> list[int]:
        state = self.graph.states[local]
        places, box = self._places[self.graph.nodes.classes[state[0]]], self._boxes.of_number
        row = [local, *[box(state[slot], name) for slot, name in places]]
        return row + [0] * (self._width - 1 - len(row))

    def _write_rows(self, locals_: Sequence[int]) -> None:
        for node, local in enumerate(locals_):
            self.machine.write(self.row_of(node), [self._width - 1, *self._row(local)])

    def _locals(self, offset: int = 0) -> list[int]:
        first = at.FIELDS + offset + mem.ROW_LOCAL
        return self.words[first : first + self._width * len(self.graph.ids) : self._width].tolist()

    # ---------------------------------------------------------------------------------- questions
    def _answer(self, question: int, first: int, second: int) -> int:
        answer = self._answers[question](first, second)
        simulator, graph = self.simulator, self.graph
        work = ENTRY * len(simulator.known) + LOCAL * len(graph.states)
        work = work * (LIBRARY if graph.checks.wraps_library else 1)
        work += WHOLE_STATE * simulator.evaluations
        self.words[mem.WORK] += work - self._charged
        self._charged = work
        self.words[mem.IS_ANSWERED] = True
        return answer

    def _fail(self, status: int) -> int:
        self.words[at.STATUS] = self.words[at.STATUS] or status
        return 0

    def _pack(self, event: int, node: int) -> int:
        """Return the kernel's event for one of the simulator."""
        action, value = self.simulator.label_of(event)
        sender = 0
        if event >= 0:
            sender, node, value = self.graph.messages[event]
        packed = Event(ACTIONS[action], node, sender, self._boxes.of_payload(value)).pack()
        self.events[packed] = event
        return packed

    def _list_outcomes(self, local: int, packed: int) -> int:
        if (event := self.events.get(packed)) is None:  # a start or restart, which may be disabled
            action = ACTION_NAMES[Event.unpack(packed).action]
            events = self.simulator.stimuli(local).get(action, [])
        else:
            events = [event]
        steps = [x for each in events for x in self.simulator.steps(local, each)]
        return self.machine.intern([*map(self._store_outcome, steps)]) if steps else 0

    def _store_outcome(self, step: LocalStep) -> int:
        graph, intern = self.graph, self.machine.intern
        before, after = graph.states[step.source], graph.states[step.target]
        if (row := self._rows.get(step.target)) is None:
            row = self._rows[step.target] = intern(self._row(step.target))
        if (sends := self._sends.get(step.sends)) is None:
            sends = self._sends[step.sends] = intern([self._pack(x, 0) for x in step.sends])
        announced = list[int]()
        if before[graph.outputs] != after[graph.outputs]:
            old = graph.members(before[graph.outputs])
            announced += [x for x in graph.members(after[graph.outputs]) if x not in old]
        if not (is_local := before[graph.history] == after[graph.history]):
            returns = [graph.values.packed[x[graph.history]].returns for x in (before, after)]
            announced += [graph.values.number_of_packed(x) for *_, x in returns[1] - returns[0]]
        is_local &= before[graph.crashes] == after[graph.crashes]
        boxes = intern([*map(self._boxes.of_number, announced)]) if announced else 0
        status = at.ERROR if graph.errors and graph.error_of(step.target) else 0
        self._steps.append(step)
        return intern([len(self._steps) - 1, row, sends, boxes, status, is_local])

    def _answer_query(self, local: int, question: int) -> int:
        graph, state = self.graph, self.graph.states[local]
        if question in (at.TIMEOUT, at.REQUEST):
            events = self.simulator.stimuli(local).get(ACTION_NAMES[question], ())
            node = graph.node_of[local]
            return self.machine.intern([self._pack(x, node) >> at.PAYLOAD_SHIFT for x in events])
        if question == at.HISTORY:
            calls, returns, pending = graph.values.packed[state[graph.history]]
            counts = len(calls), len(returns), pending is not None
            return sum(x << i * at.HISTORY_BITS for i, x in enumerate(counts))
        countdowns = graph.values.packed[
            state[graph.waits if question == at.WAITS else graph.deadlines]
        ]
        return self.machine.intern(sorted(min(ms, at.LARGEST) for _, ms in countdowns))

    def _choose_outcome(self, outcomes: int, draw: int) -> int:
        """Return one of those outcomes that fit the calls and restarts of the other nodes."""
        locals_, possible = self._locals(), list[int]()
        for outcome in self.machine.items(outcomes):
            step = self._steps[self.words[outcome + StepOutcome.offsets["number"]]]
            locals_[step.node] = step.target
            if self.graph.admits(step.source, step.node, locals_):
                possible.append(outcome)
        return possible[draw % len(possible)] if possible else 0

    def _pass_time(self, ms: int, fast: int) -> int:
        sent = _Sent(self, self.words[at.SENT_COUNT])
        if (after := self.simulator.after_tick(Tick(ms, fast), self._locals(), sent)) is None:
            return self._fail(at.DISABLED)
        self._write_rows(after)
        return 0

    def _admit(self, number: int, _: int) -> int:
        """Step invariants need whole states, so each change of a node is checked only once."""
        simulator, step = self.simulator, self._steps[number]
        before, sent = self._locals(at.OTHER), _Sent(self, self.words[at.SENT_COUNT + at.OTHER])
        if not simulator.admitted([step], before, sent):
            return self._fail(at.DISABLED)
        ends = step.source, step.target
        views = tuple([x.view(y) for x in simulator.step_invariants for y in ends])
        if not views or views in self._judged:
            return 0
        self._judged.add(views)
        source = ClusterState(tuple(before), frozenset(sent))
        target = ClusterState(tuple(self._locals()), source.sent.union(step.sends))
        return self._report(simulator.judge_step(source, target))

    def _judge(self, *_: int) -> int:
        sent = _Sent(self, self.words[at.SENT_COUNT])
        return self._report(self.simulator.judge_state(self._locals(), sent))

    def _report(self, name: str | None) -> int:
        return 0 if name is None else self._fail(at.ERROR if name == ERROR else at.VIOLATED)

    def read_request(self, payload: int) -> Any:
        events = (
            y for x, y in self.events.items() if Event.unpack(x)[::3] == (at.REQUEST, payload)
        )
        return self.graph.values.copy(self.simulator.label_of(next(events)).argument)

    def event_of(self, step: PlainStep) -> tuple[int, int]:
        graph, action, (first, *rest) = self.graph, ACTIONS[step.action], step.arguments
        if action == at.TICK:
            return Event(action, 0, 0, first).pack(), sum(1 << self.ids.index(x) for x in rest[0])
        node = self.ids.index(first)
        if action == at.RECEIVE:
            wanted = self.ids.index(rest[0]), node, graph.values.number(rest[1])
            sent = _Sent(self, self.words[at.SENT_COUNT])
            events, rest = [x for x in sent if graph.messages[x] == wanted], rest[2:]
        elif action in (at.TIMEOUT, at.REQUEST):
            events = self.simulator.stimuli(self._locals()[node]).get(step.action, [])
            number = graph.values.number(rest.pop(0))
            events = [x for x in events if self.simulator.label_of(x).argument == number]
        else:
            return Event(action, node, 0, 0).pack(), sum(rest)
        if not events:
            raise NotLocal(f"a step `{step.action}` has other effects in the checker")
        return self._pack(events[0], node), sum(rest)

    def take_current_run(self) -> Trail:
        """Return the current run as steps of the simulator."""
        return [
            Tick(event.payload, draw) if event.action == at.TICK else self._steps[draw]
            for event, draw in self.read_trail()
        ]
