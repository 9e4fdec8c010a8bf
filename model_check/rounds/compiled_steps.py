"""Set up the kernel with the compiled handlers of a protocol."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from itertools import islice
from typing import Any, assert_never
from zlib import crc32

from ...spec.lang.errors import Unsupported
from ...spec.lang.execute import Execution
from ...spec.lang.model import Model
from ...spec.lang.values import Universe
from ..backends.codec import Codec, Value
from ..ir import sorts as ir
from ..native.step import layout as at
from ..native.step.program import ACTION_NAMES, ACTIONS, StepProgram
from ..native.step.words import Words
from ..native.step.writer import Parameter, ParameterKind, is_mask, is_record
from .instances import needs_whole_states, safety_names
from .kernel import memory as mem
from .sampler import MOST_RECORD_FIELDS, Capacity, Column, Event, Sampler, list_stored_fields
from .scripts import PlainStep
from .simulator import Reading

__all__ = ["CompiledSteps", "Disagreement"]


class Disagreement(Exception):
    """Compiled code and Python differ, or compiled code has met one of its limits."""


class CompiledSteps(Sampler):
    """A sampler for node code that the front end reads."""

    def __init__(
        self,
        model: Model,
        universe: Universe,
        reading: Reading,
        program: StepProgram,
        capacity: Capacity,
        *,
        is_native: bool,
    ) -> None:
        super().__init__(model, reading, program.source, capacity, is_native=is_native)
        self.program, self.codec = program, Codec(program.spec, model, universe=universe)
        self.values = Words(self.codec, self.machine)
        self._node_sorts = {x.id for x in program.roles}
        self._decoded: dict[tuple[Hashable, int], Value] = {}
        self.set_rows(program.first_row, program.row_width)
        self._describe_sorts()
        self._describe_roles()
        self.machine.write(at.PARAMETERS, [*map(self._bind, program.parameters)])
        self.words[mem.OWN_ACTIONS] = len(program.own_actions)
        self.words[mem.WATCHES] = bool(program.watched)
        self.words[mem.CHANGES_ALL] = needs_whole_states(model)
        if (initial := next(Execution(model, universe).initial(), None)) is None:
            raise Unsupported("the instance has no initial state")
        self._write_state(self.codec.encode_state(initial))
        if self.words[at.STATUS]:
            raise Unsupported("its constants do not fit the heap")

    def _bind(self, parameter: Parameter) -> int:
        kind, sort, name = parameter
        match kind:
            case ParameterKind.FIRST_NODE:
                return [type(x).__name__ for x in self.ids].index(str(sort))
            case ParameterKind.DESCRIPTOR:
                return self._describe(sort)
            case ParameterKind.IS_SELECTED:
                return name in (*self.constraints, *safety_names(self.model))
            case _:
                return self.values.of_universe(parameter)

    def list_taken_branches(self) -> list[int]:
        """Return the indices of those of the program's ``branches`` that have run."""
        taken = self.words[at.TAKEN : at.TAKEN + len(self.program.branches)]
        return [i for i, x in enumerate(taken) if x]

    # ------------------------------------------------------------------------------------- states
    def _write_state(self, state: Sequence[Value]) -> None:
        program, words, encode = self.program, self.words, self.values.encode
        fields = dict(zip((x.name for x in program.spec.fields), state, strict=False))
        records = [(x.record, value) for x in program.roles for value in fields[x.field]]
        for node, (sort, value) in enumerate(records):
            record = encode(sort, value)
            self.machine.write(self.row_of(node), [words[record], *self.machine.items(record)])
            me = self.codec.encode(program.node_sort, self.ids[node])
            words[at.NODE_WORDS + node] = encode(program.node_sort, me)
        for name, address in program.addresses.items():
            words[address] = encode(program.spec.field(name).sort, fields[name])
        if fields["sent"]:
            raise Unsupported("init() sends a message")

    def read_state(self) -> tuple[Value, ...]:
        """Return the value of each field of the cluster."""
        program, words = self.program, self.words
        rows = map(self.row_of, range(len(self.ids)))
        fields: dict[str, Value] = {
            x.field: tuple(
                self.values.decode(x.record, row)
                for row in islice(rows, self.codec.sort_size(x.id))
            )
            for x in program.roles
        }
        for name, address in program.addresses.items():
            fields[name] = self.decode(name, program.spec.field(name).sort, words[address])
        nodes = [self.codec.encode(program.node_sort, x) for x in self.ids]
        events = map(Event.unpack, words[at.SENT : at.SENT + words[at.SENT_COUNT]])
        fields["sent"] = frozenset(
            (nodes[x.sender], nodes[x.node], self.read_payload(at.RECEIVE, x.payload))
            for x in events
        )
        return tuple(fields[x.name] for x in program.spec.fields)

    def decode(self, key: Hashable, sort: ir.Sort, word: int) -> Value:
        """Decode an interned value once. ``key`` stands for the sort, which is slow to hash."""
        if (key, word) not in self._decoded:
            self._decoded[key, word] = self.values.decode(sort, word)
        return self._decoded[key, word]

    def read_payload(self, action: int, payload: int) -> Value:
        sort = self.program.payload_sorts[action]
        return self.decode(action, sort, payload if is_record(sort) else self.words[payload + 2])

    def read_request(self, payload: int) -> Any:
        sort = self.program.payload_sorts[at.REQUEST]
        return self.codec.decode(sort, self.read_payload(at.REQUEST, payload))

    def read_inputs(self) -> Iterator[PlainStep]:
        """Yield the steps of the current run that give one node an input, without their draws."""
        for event, _ in self.read_trail():
            if event.action not in (at.TICK, at.OWN):
                given: list[Any] = [self.ids[event.node]]
                if event.action == at.RECEIVE:
                    given.append(self.ids[event.sender])
                if (sort := self.program.payload_sorts.get(event.action)) is not None:
                    value = self.read_payload(event.action, event.payload)
                    given.append(self.codec.decode(sort, value))
                yield PlainStep(ACTION_NAMES[event.action], tuple(given))

    def _encode(self, sort: ir.Sort, value: Any) -> int:
        return self.values.encode(sort, self.codec.encode(sort, value))

    def event_of(self, step: PlainStep) -> tuple[int, int]:
        for number, own in enumerate(self.program.own_actions):
            if own.name == step.action:
                words = map(self._encode, (x.sort for x in own.parameters), step.arguments)
                return Event(at.OWN, 0, 0, self.machine.intern([number, *words])).pack(), 0
        action, (first, *rest) = ACTIONS[step.action], step.arguments
        if action == at.TICK:
            return Event(action, 0, 0, first).pack(), sum(1 << self.ids.index(x) for x in rest[0])
        sender, payload = self.ids.index(rest.pop(0)) if action == at.RECEIVE else 0, 0
        if (sort := self.program.payload_sorts.get(action)) is not None:
            payload = self._encode(sort, rest.pop(0))
            if not is_record(sort):
                payload = self.machine.intern([self._describe(sort), payload])
        return Event(action, self.ids.index(first), sender, payload).pack(), sum(rest)

    # ------------------------------------------------------------------------- what the guides see
    def _describe_sorts(self) -> None:
        intern = self.machine.intern
        fields = [intern([self._describe(x) for _, x in r.fields]) for r in self.codec.records]
        self.words[mem.RECORD_SORTS] = intern(fields)
        for action, sort in self.program.payload_sorts.items():
            descriptor = intern([mem.AS_RECORD if is_record(sort) else mem.AS_BOX])
            self.words[mem.PAYLOAD_SORTS + action] = descriptor

    def _describe(self, sort: ir.Sort) -> int:
        return self.machine.intern(self._list_descriptor(sort))

    def _list_descriptor(self, sort: ir.Sort) -> list[int]:
        if sort is ir.NEVER:
            return [mem.AS_NOTHING]
        match sort:
            case ir.ElementSort() if sort in self._node_sorts:
                return [mem.AS_NODE, sort.ordered]
            case ir.IntSort() | ir.ElementSort(ordered=True):
                return [mem.AS_NUMBER]
            case ir.ElementSort():
                return [mem.AS_ELEMENT, crc32(sort.name.encode())]
            case ir.BoolSort() | ir.EnumSort():
                return [mem.AS_MODE]
            case ir.SubsetSort():
                return [mem.AS_NOTHING]
            case ir.RecordSort() | ir.UnionSort():
                is_node = all(ir.untag(x) in self._node_sorts for x in ir.record_alternatives(sort))
                return [mem.AS_NODE, False] if is_node else [mem.AS_RECORD]
            case ir.OptionSort():
                return [mem.AS_OPTION, self._describe(sort.of)]
            case ir.TupleSort():
                return [mem.AS_TUPLE, *map(self._describe, sort.items)]
            case ir.SeqSort():
                return [mem.AS_SEQUENCE, self._describe(sort.of)]
            case ir.SetSort() | ir.BagSort():
                return [mem.AS_MASK if is_mask(sort) else mem.AS_SET, self._describe(sort.of)]
            case ir.MapSort():
                kind = mem.AS_MAP_BY_NODE if sort.key in self._node_sorts else mem.AS_TUPLE
                repeats = self.codec.sort_size(sort.key) if kind == mem.AS_TUPLE else 1
                return [kind, *[self._describe(sort.value)] * repeats]
            case _:
                assert_never(sort)

    def _describe_roles(self) -> None:
        durable = list_stored_fields(self.description.roles)
        records = [x.record for x in self.program.roles]
        names = [[name for name, _ in x.fields] for x in records]
        clocks = [2 + x.index("now") if "now" in x else 0 for x in names]
        self.set_roles([[*self._list_columns(x, durable)] for x in records], clocks)

    def _list_columns(self, node: ir.RecordSort, durable: set[str]) -> Iterator[Column]:
        """Yield a column for each field but ``me``."""
        for offset, (name, sort) in enumerate(node.fields[1:], start=3):
            is_stored = name in durable
            if isinstance(sort, ir.RecordSort) and len(sort.fields) > MOST_RECORD_FIELDS:
                for item, (inner, part) in enumerate(sort.fields, start=2):
                    yield Column(offset, item, self._describe(part), is_stored, f"{name}.{inner}")
            else:
                yield Column(offset, 0, self._describe(sort), is_stored, name)
