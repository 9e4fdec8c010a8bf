"""The messages of a model in the interpreter and in plain Python (:class:`Traffic`).

A state does not show that a step has added to a set what was in it already. The interpreter
therefore runs a copy of the actions that also add to *ghost* fields, and plain Python runs them on
sets that record what is added.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import cache
from typing import Any, cast

from ...spec.lang.execute import Snapshot
from ...spec.lang.model import Model
from ...spec.lang.network import Network
from ...spec.lang.values import Set
from ..explore.environment import Environment, TracedStep
from ..explore.system import State
from ..frontend.read import read
from ..ir import nodes as n
from ..ir.sorts import BagSort, MapSort, SeqSort, SetSort
from ..ir.walk import children, direct_expressions, fields_read, statements_in
from ..passes.inline import inline
from ..passes.inline_effects import inline_effects
from .interpret import Interpreter
from .plain_python import PlainPythonSystem

__all__ = ["InterpretedTraffic", "PlainTraffic", "find_network_readers", "find_other_network_read"]

NOTHING = frozenset[Any]()


def _message_fields(environment: Environment) -> list[str]:
    return [*environment.networks] or ["sent"] * environment.is_cluster


def _watched_fields(environment: Environment, fields: Iterable[str]) -> list[str]:
    timers = ["timers"] * (environment.is_cluster and "timers" in fields)
    return _message_fields(environment) * environment.keeps_messages + timers


class InterpretedTraffic:
    def __init__(self, system: Interpreter, environment: Environment) -> None:
        self._system, spec = system, system.spec
        watched = _watched_fields(environment, [f.name for f in spec.fields])
        ghosts = {x: n.Field(f"added_to_{x}_", spec.field(x).sort) for x in watched}
        self._ghosts = system if not ghosts else _with_ghost_fields(system, ghosts)
        self._width = len(system.cells.all_cells)
        self._added = [
            (name, self._decoder(name))
            for name, ghost in ghosts.items()
            for _ in self._ghosts.cells.of_field[ghost.name]
        ]
        self._cells = [
            (cell.number, spec.field(name).sort, self._decoder(name))
            for name in _message_fields(environment)
            for cell in system.cells.of_field[name]
        ]
        self._decode_added = cache(self._decode_added_cells)

    def _decoder(self, field: str) -> Callable[[Any], Any]:
        sort = self._system.spec.field(field).sort
        sort = sort.value if isinstance(sort, MapSort) else sort
        assert isinstance(sort, SetSort | BagSort | SeqSort)
        return cache(lambda value: self._system.codec.decode(sort.of, value))

    def _decode_added_cells(self, cells: tuple[Any, ...]) -> tuple[frozenset[Any], frozenset[Any]]:
        sent, timers = set[Any](), set[Any]()
        for (name, decode), cell in zip(self._added, cells, strict=True):
            (timers if name == "timers" else sent).update(map(decode, cell))
        return frozenset(sent), frozenset(timers)

    def steps(self, state: State) -> list[TracedStep]:
        cells, width = cast("tuple[Any, ...]", state), self._width
        try:
            steps: Any = self._ghosts.successor_tuples(cells + (NOTHING,) * len(self._added))
        except Exception:
            self._system.successors(state)  # which explains the error
            raise
        decode = self._decode_added
        return [(name, given, after[:width], decode(after[width:])) for name, given, after in steps]

    def drop(self, state: State, is_lost: Callable[[Any], bool]) -> State:
        cells = list(cast("tuple[Any, ...]", state))
        for number, sort, decode in self._cells:
            if not (cell := cells[number]):
                continue
            if isinstance(sort, MapSort):
                cells[number] = tuple(tuple(m for m in x if not is_lost(decode(m))) for x in cell)
            elif isinstance(sort, BagSort):
                cells[number] = frozenset(x for x in cell if not is_lost(decode(x[0])))
            else:
                cells[number] = frozenset(m for m in cell if not is_lost(decode(m)))
        return tuple(cells)

    def satisfies(self, state: State, constraint: str) -> bool:
        return bool(self._system.satisfied_reachability_properties(state, [constraint]))

    def outputs(self, state: State) -> frozenset[Any]:
        (cell,) = self._system.cells.of_field["outputs"]
        return frozenset(cast("tuple[Any, ...]", state)[cell.number])

    def with_outputs(self, state: State, outputs: frozenset[Any]) -> State:
        (cell,) = self._system.cells.of_field["outputs"]
        cells = cast("tuple[Any, ...]", state)
        return (*cells[: cell.number], outputs, *cells[cell.number + 1 :])


def _with_ghost_fields(system: Interpreter, ghosts: dict[str, n.Field]) -> Interpreter:
    def record(body: Iterable[n.Stmt]) -> Iterator[n.Stmt]:
        for s in body:
            if isinstance(s, n.Branch):
                yield replace(s, then=tuple(record(s.then)), orelse=tuple(record(s.orelse)))
            elif isinstance(s, n.Loop):
                yield replace(s, body=tuple(record(s.body)))
            else:
                if isinstance(s, n.Assign) and s.field in ghosts:
                    ghost, value = ghosts[s.field], s.value
                    while isinstance(value, n.WithElement):
                        yield n.Assign(ghost.name, replace(value, collection=ghost), span=s.span)
                        value = value.collection
                yield s

    spec = system.spec
    empty = [n.Assign(x.name, n.SetOf((), x.sort)) for x in ghosts.values()]
    recording = replace(
        spec,
        fields=(*spec.fields, *(n.FieldDecl(x.name, x.sort) for x in ghosts.values())),
        init=replace(spec.init, body=(*empty, *spec.init.body)),
        actions=tuple(replace(a, body=tuple(record(a.body))) for a in spec.actions),
        properties=(),
        refinements=(),
    )
    return Interpreter(recording, system.model, refined_by=system)


class _RecordingSet(Set[Any]):
    added: set[Any]

    def add(self, x: Any) -> None:
        super().add(x)
        self.added.add(x)


class _RecordingNetwork(Network[Any]):
    added: set[Any]

    def send(self, m: Any) -> None:
        super().send(m)
        self.added.add(m)


class PlainTraffic:
    def __init__(self, system: PlainPythonSystem, environment: Environment) -> None:
        self._system, self._execution = system, system.execution
        self._watched = _watched_fields(environment, self._execution.fields)
        self._networks = _message_fields(environment)

    def steps(self, state: State) -> Iterator[TracedStep]:
        execution = self._execution
        for step in self._system.successors(state):
            sent, timers = set[Any](), set[Any]()
            if self._watched and (method := execution.actions.get(step.action)) is not None:
                with execution.universe:
                    thawed = execution.thaw(cast("Snapshot", state))
                    for name in self._watched:
                        vars(thawed)[name] = recorder = _make_recorder(vars(thawed)[name])
                        recorder.added = timers if name == "timers" else sent
                    execution.call(method, thawed, *step.arguments)
            yield step.action, step.arguments, step.target, (frozenset(sent), frozenset(timers))

    def drop(self, state: State, is_lost: Callable[[Any], bool]) -> State:
        execution, snapshot = self._execution, cast("Snapshot", state)
        with execution.universe:
            thawed = execution.thaw(snapshot)
            for name in self._networks:
                if isinstance(old := vars(thawed)[name], Network):
                    old._bag = {m: count for m, count in old._bag.items() if not is_lost(m)}
                    kept = {
                        k: tuple(m for m in x if not is_lost(m)) for k, x in old._queues.items()
                    }
                    old._queues = {k: x for k, x in kept.items() if x}
                else:
                    vars(thawed)[name] = Set(m for m in old if not is_lost(m))
            return execution.freeze(thawed, snapshot[-1] if execution.counts_restarts else 0)

    def satisfies(self, state: State, constraint: str) -> bool:
        return self._execution.holds(constraint, cast("Snapshot", state))

    def outputs(self, state: State) -> frozenset[Any]:
        with self._execution.universe:
            return frozenset(vars(self._execution.thaw(cast("Snapshot", state)))["outputs"])

    def with_outputs(self, state: State, outputs: frozenset[Any]) -> State:
        execution, snapshot = self._execution, cast("Snapshot", state)
        with execution.universe:
            thawed = execution.thaw(snapshot)
            vars(thawed)["outputs"] = Set(outputs)
            return execution.freeze(thawed, snapshot[-1] if execution.counts_restarts else 0)


def _make_recorder(value: Any) -> _RecordingSet | _RecordingNetwork:
    if not isinstance(value, Network):
        return _RecordingSet(value)
    network = _RecordingNetwork()
    network._bag = value._bag
    return network


# ------------------------------------------------------------------------ who reads the network
def _network_reads(model: Model, environment: Environment) -> Iterator[tuple[n.Action, n.Stmt]]:
    """Yield the statements of each action that read a network, other than by sending."""
    spec = inline(inline_effects(read(model.protocol, model)))
    for action in spec.actions:
        for s in statements_in(action.body):
            for e in direct_expressions(s):
                sent = [e]
                while isinstance(s, n.Assign) and isinstance(last := sent[-1], n.WithElement):
                    sent[-1:] = last.element, last.collection
                if isinstance(s, n.Assign) and s.field in environment.networks:
                    sent.pop()
                if any(environment.networks.keys() & fields_read(x) for x in sent):
                    yield action, s


def find_network_readers(model: Model, environment: Environment) -> list[str]:
    """Return the actions whose steps depend on the messages in a set network."""
    return list(dict.fromkeys(action.name for action, _ in _network_reads(model, environment)))


def find_other_network_read(model: Model, environment: Environment) -> str | None:
    """Return an action that reads a set network other than by receiving one of its parameters."""
    receiving = environment.receiving_actions()
    for action, s in _network_reads(model, environment):
        tested = s.condition if isinstance(s, n.Require) else None
        name = s.name if isinstance(s, n.Choose) else None
        if isinstance(tested, n.In):
            element = tested.of
            while not isinstance(element, n.Var) and len(parts := children(element)) == 1:
                (element,) = parts  # a conversion to the type of all messages
            name = element.name if isinstance(element, n.Var) else None
        if name not in receiving.get(action.name, ()):
            return action.name
    return None
