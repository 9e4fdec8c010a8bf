"""Execute a specification along a log, at a cost per step that does not grow with the log.

The specification runs as plain Python, as under :class:`Execution`.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from types import UnionType
from typing import Any, Union

from ....spec.lang.early_domains import rebinds_name
from ....spec.lang.execute import DomainSource, Execution, Snapshot, enumerate_type, has_type
from ....spec.lang.model import Model
from ....spec.lang.mutable_values import has_mutable_fields
from ....spec.lang.network import Network
from ....spec.lang.parameter_domains import parameter_names
from ....spec.lang.protocol import Disabled, Protocol
from ....spec.lang.source import hints_of, method_ast
from ....spec.lang.values import Bag, Map, Set
from .json_values import decode_if_unambiguous, logged_json_matches_value, type_origin_and_args
from .shared_collections import IndexedMultiset, MultisetOverlay, merge_common_changes_into_base
from .shared_sequences import appended_elements, make_incremental_fold, to_shared_sequence_if_long

__all__ = ["CheaplyHashedSnapshot", "IncrementalExecution"]

MAX_HASHED_LENGTH = 8
"""A longer sequence is hashed by its length, ends and middle only, because it grows with the
log."""


def _abbreviate_for_hashing(value: Any) -> Any:
    if isinstance(value, tuple):
        if len(value) > MAX_HASHED_LENGTH:
            return len(value), hash(value[0]), hash(value[-1]), hash(value[len(value) // 2])
        return tuple(map(_abbreviate_for_hashing, value))
    return value


class CheaplyHashedSnapshot(tuple[Any, ...]):
    """A snapshot with ordinary equality, whose hash only samples long sequences."""

    __slots__ = ()

    def __hash__(self) -> int:
        return hash(tuple(map(_abbreviate_for_hashing, self)))


@dataclass(slots=True)
class _ParameterEnumerationOrder:
    """The parameters of an action, their types, and the order in which they are chosen.

    ``guards`` are the action's leading guards, each with the parameters that it reads.
    ``unguarded`` are the parameters for which it may accept a value outside their domain.
    """

    names: list[str]
    hints: dict[str, Any]
    natural: dict[str, list[Any] | None]
    order: list[str]
    guards: list[tuple[frozenset[str], DomainSource]]
    unguarded: set[str]


@dataclass(slots=True)
class LoggedValuePattern:
    """What a log says about a value.

    ``only`` holds the value if the log determines it. Otherwise, for a record, ``kind`` is its
    class and ``known`` has the fields that are determined.
    """

    said: Any
    only: tuple[Any, ...] = ()
    kind: type[Any] | None = None
    known: dict[str, Any] = field(default_factory=dict)

    @classmethod
    def from_json(cls, said: Any, annotation: Any) -> LoggedValuePattern:
        """Build the pattern for a logged value of this type. Call this inside the universe."""
        only = decode_if_unambiguous(said, annotation)
        if only or not isinstance(said, dict):
            return cls(said, only)
        origin, parts = type_origin_and_args(annotation)
        kinds = parts if origin in (Union, UnionType) else (annotation,)
        records = [kind for kind in kinds if getattr(kind, "__record__", False)]
        if "is" in said:
            records = [kind for kind in records if kind.__name__ == said["is"]]
        if len(records) != 1:
            return cls(said)
        hints = hints_of(records[0])
        found = {
            name: decode_if_unambiguous(x, hints[name]) for name, x in said.items() if name in hints
        }
        return cls(
            said, (), records[0], {name: x for name, (x,) in _fields_with_known_value(found)}
        )

    def matches(self, value: Any) -> bool:
        return logged_json_matches_value(self.said, value)

    def possibly_matching_elements(self, held: MultisetOverlay) -> Iterable[Any]:
        """Return the elements that may match, using the index on known fields where possible."""
        return held if self.kind is None else held.records_matching(self.kind, self.known)


def _fields_with_known_value(
    found: dict[str, tuple[Any, ...]],
) -> Iterator[tuple[str, tuple[Any, ...]]]:
    return ((name, x) for name, x in found.items() if x)


def overlay_backing_collection(value: Any) -> MultisetOverlay | None:
    """Return the elements of a set, a bag or a network; None for a network with queues."""
    found: Any = None
    match value:
        case Set():
            found = value._elements
        case Bag():
            found = value._counts
        case Network() if not value._queues:
            found = value._bag
        case _:
            pass
    return found if isinstance(found, MultisetOverlay) else None


def matching_elements(held: MultisetOverlay, choice: LoggedValuePattern) -> Iterator[Any]:
    """Yield the elements that match the pattern."""
    if choice.only:
        return (x for x in choice.only if x in held)
    return filter(choice.matches, choice.possibly_matching_elements(held))


def contains_matching_element(held: MultisetOverlay, choice: LoggedValuePattern) -> bool:
    """Return whether some element matches the pattern."""
    return any(True for _ in matching_elements(held, choice))


def _overlay_of_frozen_collection(
    frozen: MultisetOverlay | tuple[MultisetOverlay, object],
) -> MultisetOverlay:
    """Return the elements of a set, a bag or a network as a snapshot stores it."""
    return frozen[0] if isinstance(frozen, tuple) else frozen


def _is_sequence_type(annotation: Any) -> bool:
    """Return whether a field is a sequence, or a map to sequences."""
    origin, parts = type_origin_and_args(annotation)
    return (
        _is_sequence_type(parts[1]) if origin is Map else origin is tuple and parts[-1] is Ellipsis
    )


def _leading_require_guards(
    body: Iterable[ast.stmt], names: frozenset[str]
) -> Iterator[tuple[frozenset[str], DomainSource]]:
    for statement in body:
        match statement:
            case ast.Expr(ast.Constant()):
                pass  # the docstring
            case ast.Expr(ast.Call(func=ast.Name("require"), args=[guard])):
                found = (x.id for x in ast.walk(guard) if isinstance(x, ast.Name))
                yield names.intersection(found), DomainSource((), guard)
            case _:
                return


class _LazyField:
    """A descriptor that copies a field out of the snapshot when it is first read."""

    def __init__(self, name: str, place: int, kind: Any, keys: list[Any]) -> None:
        self.name, self.place, self.kind, self.keys = name, place, kind, keys

    def __get__(self, state: Any, _: object = None) -> Any:
        if state is None:
            return self
        value: Any
        value = frozen = state._snapshot[self.place]
        if self.kind is Map:
            value = Map.__new__(Map)
            value._entries = dict(zip(self.keys, frozen, strict=True))
        elif self.kind is Set:
            value = Set.__new__(Set)
            value._elements, value._by_class = frozen.copy(), {}
        elif self.kind is Bag:
            value = Bag.__new__(Bag)
            value._counts = frozen.copy()
        elif self.kind is Network:
            value = Network()
            value._bag, value._queues = frozen[0].copy(), dict(frozen[1])
        state.__dict__[self.name] = value
        return value


class IncrementalExecution(Execution):
    """Executes a model with states that share structure, so a step costs only the fields it reads.

    After each line, pass all remaining states to :meth:`compact_to_live_states`.
    Earlier states are invalid from then on.
    """

    def __init__(self, model: Model) -> None:
        super().__init__(model)
        self._shared = {
            name: IndexedMultiset() for name, kind in self._kinds if kind in (Set, Bag, Network)
        }
        self._plans: dict[Any, _ParameterEnumerationOrder] = {}
        self._place = {name: place for place, name in enumerate(self.fields)}
        lazy = {
            name: _LazyField(name, self._place[name], kind, self._keys.get(name, []))
            for name, kind in self._kinds
        }
        self._rows = {name for name, (kind, _) in self.fields.items() if _is_sequence_type(kind)}
        helpers = inspect.getmembers_static(self.protocol, inspect.isfunction)
        if has_mutable_fields(self.protocol):  # their sequences are copied for each call
            self._rows.clear()
        folds = {
            name: fold for name, x in helpers if self._rows and (fold := make_incremental_fold(x))
        }
        about = {"__slots__": ("_snapshot",), "__module__": self.protocol.__module__}
        self._lazy: Any = type(self.protocol.__name__, (self.protocol,), lazy | folds | about)

    # ------------------------------------------------------------------------------ states
    def freeze(self, state: Protocol, restarts: int = 0) -> Snapshot:
        frozen: list[Any] = [*getattr(state, "_snapshot", self.fields)]
        for name, value in vars(state).items():
            place = self._place[name]
            old = frozen[place]
            match value:
                case Map():
                    entries, keys = value._entries, self._keys[name]
                    if len(entries) != len(keys):
                        return super().freeze(state, restarts)  # reports the missing key
                    frozen[place] = tuple(map(entries.__getitem__, keys))
                    if name in self._rows and isinstance(old, tuple):
                        frozen[place] = tuple(map(to_shared_sequence_if_long, frozen[place], old))
                case Set():
                    frozen[place] = self._to_element_overlay(name, value._elements)
                case Bag():
                    frozen[place] = self._to_element_overlay(name, value._counts)
                case Network():
                    frozen[place] = (
                        self._to_element_overlay(name, value._bag),
                        frozenset(value._queues.items()),
                    )
                case _:
                    frozen[place] = (
                        to_shared_sequence_if_long(value, old) if name in self._rows else value
                    )
        if self.counts_restarts:
            frozen[len(self.fields) :] = [restarts]
        return CheaplyHashedSnapshot(frozen)

    def _changed_fields(
        self, state: Protocol, before: Snapshot, after: Snapshot
    ) -> Iterator[tuple[str, Any]]:
        """Yield the changed fields; for those that grow with the log, only the new part."""
        for name, value in vars(state).items():
            place = self._place[name]
            if not before:
                yield name, value
            elif (new := after[place]) == (old := before[place]):
                continue
            elif isinstance(value, Map):
                pairs = enumerate(zip(old, new, strict=True))
                yield (
                    name,
                    {
                        n: self._newly_appended_elements(name, x, y)
                        for n, (x, y) in pairs
                        if x is not y
                    },
                )
            elif isinstance(value, Network):
                part: Network[Any] = Network()
                part._bag, part._queues = _overlay_of_frozen_collection(new).own, value._queues
                yield name, part
            else:
                yield (
                    name,
                    new.own
                    if isinstance(new, MultisetOverlay)
                    else self._newly_appended_elements(name, old, new),
                )

    def _newly_appended_elements(self, name: str, old: Any, new: Any) -> Any:
        return appended_elements(old, new) if name in self._rows and new is not None else new

    def _to_element_overlay(self, name: str, found: Any) -> MultisetOverlay:
        shared = self._shared[name]
        if isinstance(found, MultisetOverlay) and found.shared is shared:
            return found
        return MultisetOverlay.from_counts(
            shared, dict(found) if isinstance(found, Mapping) else dict.fromkeys(found, 1)
        )

    def thaw(self, snapshot: Snapshot) -> Protocol:
        state: Protocol = object.__new__(self._lazy)
        object.__setattr__(state, "_snapshot", snapshot)
        return state

    def compact_to_live_states(self, states: Iterable[Snapshot]) -> Sequence[Snapshot]:
        """Declare these the only possible states, and return them. All others become invalid."""
        found = [CheaplyHashedSnapshot(state) for state in states]  # with hashes of their own
        for name in self._shared:
            place = self._place[name]
            if found and _overlay_of_frozen_collection(found[0][place]).own:
                merge_common_changes_into_base(
                    [_overlay_of_frozen_collection(state[place]) for state in found]
                )
        return found

    # ----------------------------------------------------------------------------- choices
    def parameter_enumeration_order(self, method: Callable[..., Any]) -> _ParameterEnumerationOrder:
        if method not in self._plans:
            names = list(inspect.signature(method).parameters)[1:]
            hints = hints_of(method)
            natural = {name: enumerate_type(hints[name]) for name in names}
            drawn = [name for name in names if natural[name] is None]
            drawn.sort(key=lambda name: self._draw_position(method, name, hints[name]))
            order = [name for name in names if natural[name] is not None] + drawn
            guards = list(_leading_require_guards(method_ast(method).body, frozenset(names)))
            unguarded = {x for x in drawn if self._may_skip_domain_guard(method, x, hints[x])}
            self._plans[method] = _ParameterEnumerationOrder(
                names, hints, natural, order, guards, unguarded
            )
        return self._plans[method]

    def _may_skip_domain_guard(
        self, method: Callable[..., Any], name: str, annotation: Any
    ) -> bool:
        """Return whether a method may return, or assign a parameter, before it tests its domain."""
        source = self._require_domain_source(method, name, annotation)
        for node in (x for statement in source.prefix for x in ast.walk(statement)):
            if isinstance(node, ast.Return) or rebinds_name(node, name):
                return True
        if source.parent is None:
            return False
        callee, place = source.callee(self.protocol, method), source.parameter
        there = parameter_names(callee)[place] if isinstance(place, int) else place
        return self._may_skip_domain_guard(callee, there, annotation)

    def choices(
        self, method: Callable[..., Any], state: Callable[[], Protocol]
    ) -> Iterator[tuple[Any, ...]]:
        return self.matching_arguments(method, state, {})

    def matching_arguments(
        self,
        method: Callable[..., Any],
        state: Callable[[], Protocol],
        said: dict[str, LoggedValuePattern],
    ) -> Iterator[tuple[Any, ...]]:
        """Yield the arguments among :meth:`choices` that may match the patterns in ``said``.

        Arguments that are not among the choices may be included; the action then refuses them.
        """
        plan = self.parameter_enumeration_order(method)
        if not plan.unguarded and all(name in said and said[name].only for name in plan.names):
            return iter([tuple([said[name].only[0] for name in plan.names])])
        looked_at: list[Protocol] = []

        def guards_allow(chosen: dict[str, Any], last: str) -> bool:
            """Return whether no guard over the parameters chosen so far is false.

            Failing early avoids enumerating the remaining parameters, such as terms and log
            indices, which have many values.
            """
            for needed, guard in plan.guards:
                if last in needed and needed <= chosen.keys():
                    if not looked_at:
                        looked_at.append(state())
                    try:
                        if not guard.evaluate(method, looked_at[0], chosen):
                            return False
                    except Exception:  # an earlier guard may be false and protect this one
                        return True
            return True

        def parameter_values(name: str, chosen: dict[str, Any]) -> Iterable[Any]:
            choice = said.get(name)
            if choice is not None and choice.only and name not in plan.unguarded:
                return choice.only
            natural = plan.natural[name]
            if natural is not None:
                return natural if choice is None else filter(choice.matches, natural)
            if choice is None:
                return self._drawn_values(method, name, chosen, state(), plan.hints[name])
            drawn = self._argument_candidates_from_index(method, name, chosen, state(), choice)
            if drawn is None:
                drawn = self._drawn_values(method, name, chosen, state(), plan.hints[name])
            return [x for x in drawn if has_type(x, plan.hints[name]) and choice.matches(x)]

        def choose_remaining(chosen: dict[str, Any], left: list[str]) -> Iterator[tuple[Any, ...]]:
            if not left:
                yield tuple(chosen[name] for name in plan.names)
                return
            name, *rest = left
            for value in parameter_values(name, chosen):
                now = {**chosen, name: value}
                if not rest or guards_allow(now, name):
                    yield from choose_remaining(now, rest)

        return choose_remaining({}, plan.order)

    def _argument_candidates_from_index(
        self,
        method: Callable[..., Any],
        name: str,
        chosen: dict[str, Any],
        state: Protocol,
        choice: LoggedValuePattern,
    ) -> list[Any] | None:
        """Look up records by their known fields; None unless they are drawn from a whole
        collection, such as all sent messages."""
        if choice.kind is None:
            return None
        try:
            domain = self._evaluate_domain(method, name, chosen, state, None)
        except Disabled:
            return []
        held = overlay_backing_collection(domain)
        if held is None:
            return None
        found = list(choice.possibly_matching_elements(held))
        return sorted(found, key=repr) if len(found) > 1 else found
