"""The reference semantics: run a protocol as plain Python.

It is deliberately simple, and therefore slow. Every other engine must agree with it, transition by
transition, and a run-time error in another engine is explained by running the same step here.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator
from dataclasses import fields
from enum import Enum
from functools import partial
from types import UnionType
from typing import Any, Union, get_args, get_origin

from .classes import dataclass
from .diagnostics import Diagnostic
from .early_domains import find_early_domain
from .errors import BallotproofError, SpecError
from .instrumentation import (
    instrument_class,
)
from .mistakes import explained, innermost_span, none_used
from .model import Model
from .mutable_values import call_with_mutable_values, freeze_value, to_stored
from .network import BagNetwork, FifoNetwork, Network
from .nodes.extensions import signature_of
from .none_check import make_none_check
from .parameter_domains import (
    DomainSource,
    action_parameters,
    find_domain_source,
    find_super_method,
    parameter_names,
    tie_source,
)
from .protocol import Disabled, Protocol, fields_of, methods_of, persistence, restart_hook
from .source import class_span, hints_of, member_span, show_type, span_in, span_of
from .ties import CHOSEN, TieChoice, tie_choices
from .values import Bag, Map, Set, Sort, Universe, elements

__all__ = [
    "DomainSource",
    "Execution",
    "Snapshot",
    "Step",
    "action_parameters",
    "find_domain_source",
    "find_super_method",
    "parameter_names",
]

Snapshot = tuple[Any, ...]
"""A state as a hashable tuple of its fields, in order of declaration. Maps are tuples in key order,
sets and bags are frozensets (for bags, of (element, count)); for networks see :func:`freeze`."""


@dataclass(frozen=True)
class Step:
    """A transition: an action, its arguments, and the successor state."""

    action: str
    arguments: tuple[Any, ...]
    state: Snapshot


def freeze(value: Any) -> Any:
    """Convert a field value to a hashable value."""
    match value:
        case Map():
            return tuple(v for _, v in value.items())
        case Set():
            return frozenset(value)
        case Bag():
            return frozenset((x, value.count(x)) for x in value)
        case Network():
            return (frozenset(value._bag.items()), frozenset(value._queues.items()))
        case _:
            return value


def map_keys(annotation: Any) -> list[Any]:
    """Return the keys of a map with this type, in the order of a snapshot."""
    key = get_args(annotation)[0]
    if get_origin(key) is tuple:
        return list(itertools.product(*(elements(part) for part in get_args(key))))
    return list(elements(key))


@dataclass
class ValueExtremes:
    """The longest sequence and the extreme ints in some values, to compare with a model's
    bounds."""

    length: int = 0
    high: int = 0
    low: int = 0

    def add(self, value: Any, annotation: Any) -> None:
        """Include a value of this type, and all values nested in it."""
        origin, arguments = get_origin(annotation), get_args(annotation)
        if value is None or annotation is bool:
            return
        if annotation is int:
            self.high, self.low = max(self.high, value), min(self.low, value)
        elif origin in (Union, UnionType):
            kinds = [a for a in arguments if a is not type(None)]
            self.add(value, type(value) if len(kinds) > 1 else kinds[0])
        elif origin is Map:
            for _, x in value.items():  # noqa: PERF102  # a Map, not a dict
                self.add(x, arguments[1])
        elif origin is tuple and arguments[-1] is not Ellipsis:
            for x, part in zip(value, arguments, strict=True):
                self.add(x, part)
        elif origin is not None:
            if origin is tuple:
                self.length = max(self.length, len(value))
            if origin is Network:
                self.length = max([self.length, *map(len, value._queues.values())])
                value = [*value._bag, *itertools.chain(*value._queues.values())]
            for x in value:
                self.add(x, arguments[0])
        elif getattr(annotation, "__record__", False):
            for f in fields(value):  # its class may extend the annotation
                self.add(getattr(value, f.name), hints_of(type(value))[f.name])


class Execution:
    """Executes one model in plain Python: initial states, successors and property values."""

    def __init__(self, model: Model, universe: Universe | None = None) -> None:
        self.model = model
        self.protocol = model.protocol
        instrument_class(self.protocol)
        self.universe = model.universe() if universe is None else universe
        self.fields = {n: persistence(t) for n, t in fields_of(self.protocol).items()}
        self.actions = methods_of(self.protocol, "action")
        self._kinds = [(name, get_origin(t)) for name, (t, _) in self.fields.items()]
        self._misplaced = {name: make_none_check(t) for name, (t, _) in self.fields.items()}
        self._orders: dict[Callable[..., Any], tuple[list[str], list[str]]] = {}
        self.counts_restarts = model.restarts > 0
        with self.universe:
            self._keys = {
                name: map_keys(t) for name, (t, _) in self.fields.items() if get_origin(t) is Map
            }

    # ------------------------------------------------------------------------------ states
    def freeze(self, state: Protocol, restarts: int = 0) -> Snapshot:
        """Convert a state to a snapshot. If the model has restarts, their count is the last item.

        **Errors** BP510 and BP511 if the state is not within the bounds of the model.
        """
        if self.model.lengths is not None or self.model.integers is not None:
            self._check_bounds(state)
        frozen: list[Any] = []
        for name in self.fields:
            value = getattr(state, name)
            if isinstance(value, Map):
                try:
                    frozen.append(tuple(map(value._entries.__getitem__, self._keys[name])))
                except KeyError as missing:
                    span = member_span(self.protocol, name)
                    raise Diagnostic.KEY_MISSING.error(span, key=missing.args[0]) from None
            else:
                frozen.append(freeze(value))
        if self.counts_restarts:
            frozen.append(restarts)
        return tuple(frozen)

    def _check_bounds(self, state: Protocol) -> None:
        lengths, integers = self.model.lengths, self.model.integers
        for name, (annotation, _) in self.fields.items():
            inside = 0 if integers is None else integers[0]  # 0 may be outside the bounds
            found = ValueExtremes(high=inside, low=inside)
            found.add(getattr(state, name), annotation)
            if lengths is not None and found.length > lengths:
                raise Diagnostic.SEQUENCE_BOUND.error(
                    member_span(self.protocol, name), field=name, length=found.length, bound=lengths
                )
            if integers is not None:
                low, high = integers
                beyond = [x for x in (found.high, found.low) if not low <= x <= high]
                if beyond:
                    raise Diagnostic.INTEGER_BOUND.error(
                        member_span(self.protocol, name),
                        field=name,
                        value=beyond[0],
                        low=low,
                        high=high,
                    )

    def thaw(self, snapshot: Snapshot) -> Protocol:
        """Convert a snapshot to a new mutable state. Call this inside the model's universe."""
        state = self.protocol.__new__(self.protocol)
        for (name, kind), frozen in zip(self._kinds, snapshot, strict=False):
            value: Any
            if kind is Map:
                value = Map(dict(zip(self._keys[name], frozen, strict=True)))
            elif kind is Set:
                value = Set(frozen)
            elif kind is Bag:
                value = Bag(x for x, n in frozen for _ in range(n))
            elif kind is Network:
                value = Network()
                value._bag, value._queues = dict(frozen[0]), dict(frozen[1])
            else:
                value = frozen
            state.__dict__[name] = value
        return state

    def thaw_for_reading(self, snapshot: Snapshot) -> Protocol:
        """Convert a snapshot to a state for a property, which does not change it."""
        return self.thaw(snapshot)

    def initial(self) -> Iterator[Snapshot]:
        """Yield each initial state once."""
        with self.universe:
            seen = set()
            for arguments in self.choices(self.protocol.init, self._uninitialised_state):
                state = self._uninitialised_state()
                if self._run_if_enabled(partial(self.call, self.protocol.init, state, *arguments)):
                    for name in self.fields:
                        if name not in state.__dict__:
                            span = span_of(self.protocol.init)
                            raise Diagnostic.FIELD_NOT_INITIALISED.error(span, name=name)
                    snapshot = self._freeze_successor(self.protocol.init, state, ())
                    if snapshot not in seen:
                        seen.add(snapshot)
                        yield snapshot

    def successors(self, snapshot: Snapshot) -> Iterator[Step]:
        """Yield every step from a state, by action and then by arguments, in a fixed order."""
        with self.universe:
            for name in self.actions:
                yield from self._action_steps(name, snapshot)
            yield from self._fault_steps(snapshot)

    def steps_of(self, action: str, snapshot: Snapshot) -> Iterator[Step]:
        """Yield the steps of one action, or of one fault of the model, from a state."""
        with self.universe:
            if action in self.actions:
                yield from self._action_steps(action, snapshot)
            else:
                yield from (s for s in self._fault_steps(snapshot) if s.action == action)

    def _action_steps(self, action: str, snapshot: Snapshot) -> Iterator[Step]:
        method = self.actions[action]
        for arguments in self.choices(method, lambda: self.thaw(snapshot)):
            state = self.thaw(snapshot)
            if self._run_if_enabled(partial(self.call, method, state, *arguments)):
                yield Step(action, arguments, self._freeze_successor(method, state, snapshot))

    def _freeze_successor(
        self, method: Callable[..., Any], state: Protocol, before: Snapshot
    ) -> Snapshot:
        """Freeze the state that a method has produced.

        **Errors** BP505 if it stored None where the type is not optional; those of :meth:`freeze`.
        """
        after = self.freeze(state, before[-1] if before and self.counts_restarts else 0)
        for name, value in self._changed_fields(state, before, after):
            if self._misplaced[name](value):
                raise Diagnostic.NONE_USED.error(
                    span_of(method),
                    expression=f"the value assigned to self.{name}",
                    advice="test it first, `require(x is not None)`, or add `| None` to the type",
                )
        return after

    def _changed_fields(
        self, state: Protocol, before: Snapshot, after: Snapshot
    ) -> Iterator[tuple[str, Any]]:
        for i, name in enumerate(self.fields):
            if not before or after[i] != before[i]:
                yield name, getattr(state, name)

    def _fault_steps(self, snapshot: Snapshot) -> Iterator[Step]:
        """Yield the steps of network faults and restarts."""
        restarts = snapshot[-1] if self.counts_restarts else 0
        yield from self._network_fault_steps(snapshot, restarts)
        if restarts < self.model.restarts:
            yield from self._restart_steps(snapshot, restarts)

    def take(self, snapshot: Snapshot, action: str, arguments: tuple[Any, ...]) -> Snapshot | None:
        """Return the state after one step of an action or of ``restart``, or None if it is
        disabled.

        The arguments are used as given, even if the specification would not choose them. **Errors**
        KeyError if there is no such action; SpecError for a run-time error.
        """
        if action == "restart":
            steps = list(self.steps_of(action, snapshot))
            same = (s.state for s in steps if (s.action, s.arguments) == (action, arguments))
            return next(same, None)
        method = self.actions[action]
        with self.universe:
            state = self.thaw(snapshot)
            if not self._run_if_enabled(lambda: self.call(method, state, *arguments)):
                return None
            return self._freeze_successor(method, state, snapshot)

    def call(self, method: Callable[..., Any], state: Protocol, *arguments: Any) -> Any:
        """Run a method on a state and arguments in stored form. An action's arguments end with its
        choices among ties. Call this inside the model's universe."""
        names = parameter_names(method)
        given = dict(zip(names, arguments, strict=False))
        if len(arguments) <= len(names):
            return call_with_mutable_values(method, method, state, given)
        ties = zip(tie_choices(self.protocol, method), arguments[len(names) :], strict=True)
        return _with_chosen(
            dict(ties), partial(call_with_mutable_values, method, method, state, given)
        )

    def _uninitialised_state(self) -> Protocol:
        return self.protocol.__new__(self.protocol)

    # ------------------------------------------------------------------------- properties
    def holds(self, name: str, snapshot: Snapshot, after: Snapshot | None = None) -> bool:
        """Evaluate a property in a state, or on a step if ``after`` is given."""
        with self.universe:
            method = getattr(self.protocol, name)
            arguments = [self.thaw_for_reading(x) for x in (snapshot, after) if x is not None]
            return bool(
                self._run_with_diagnostics(
                    lambda: self._evaluate_property(lambda: self.call(method, *arguments))
                )
            )

    def choices_of_claim(self, name: str) -> Iterator[tuple[Any, ...]]:
        """Yield every choice of the parameters of a liveness property. **Errors** BP135."""
        method = getattr(self.protocol, name)
        hints = hints_of(method)
        with self.universe:
            domains = []
            for parameter in parameter_names(method):
                domain = enumerate_type(hints[parameter])
                if domain is None:
                    raise Diagnostic.LIVENESS_PARAMETER.error(
                        span_of(method),
                        name=name,
                        kind=method.__kind__,
                        parameter=parameter,
                        type=show_type(hints[parameter]),
                    )
                domains.append(domain)
            yield from itertools.product(*domains)

    def judge(
        self, name: str, arguments: tuple[Any, ...], snapshot: Snapshot
    ) -> bool | tuple[bool, bool]:
        """Evaluate the state predicate of a liveness property for these arguments: the pair of
        premise and conclusion for ``leads_to``, otherwise a bool."""
        with self.universe:
            method = getattr(self.protocol, name)
            state = self.thaw(snapshot)
            found = self._run_with_diagnostics(
                lambda: self._evaluate_property(lambda: self.call(method, state, *arguments))
            )
            if method.__kind__ == "leads_to":
                return bool(found[0]), bool(found[1])
            return bool(found)

    def evaluate_method(self, name: str, arguments: tuple[Any, ...], snapshot: Snapshot) -> Any:
        """Return the value of a method that only reads the state."""
        with self.universe:
            method = partial(
                self.call, getattr(self.protocol, name), self.thaw(snapshot), *arguments
            )
            return self._run_with_diagnostics(lambda: self._evaluate_property(method))

    def image(self, name: str, snapshot: Snapshot) -> Protocol:
        """Return the abstract state to which a ``@refines`` method maps a state."""
        with self.universe:
            method = getattr(self.protocol, name)
            image: Protocol = self._run_with_diagnostics(
                lambda: self._evaluate_property(lambda: self.call(method, self.thaw(snapshot)))
            )
            return image

    def _evaluate_property(self, run: Callable[[], Any]) -> Any:
        """Evaluate a property. It cannot be disabled, so a failing ``require`` is an error."""
        try:
            return run()
        except Disabled as error:
            raise Diagnostic.REQUIRE_IN_PROPERTY.error(innermost_span(error)) from None

    # -------------------------------------------------------------------- faults of the model
    def _network_fault_steps(self, snapshot: Snapshot, restarts: int) -> Iterator[Step]:
        network = self.model.network
        networks = [name for name, kind in self._kinds if kind is Network]
        for name in networks:
            of = f"_{name}" if len(networks) > 1 else ""
            loses = isinstance(network, BagNetwork | FifoNetwork) and network.loses
            duplicates = isinstance(network, BagNetwork) and network.duplicates
            if not (loses or duplicates):
                continue
            for m in list(getattr(self.thaw(snapshot), name)):
                if loses:
                    state = self.thaw(snapshot)
                    getattr(state, name).receive(m)
                    yield Step(f"lose{of}", (m,), self.freeze(state, restarts))
                if duplicates:
                    state = self.thaw(snapshot)
                    if self._run_if_enabled(partial(getattr(state, name).send, m)):
                        yield Step(f"duplicate{of}", (m,), self.freeze(state, restarts))

    def _restart_steps(self, snapshot: Snapshot, restarts: int) -> Iterator[Step]:
        fresh, hook = self.thaw(next(iter(self.initial()))), restart_hook(self.protocol)
        for node in elements(node_sort(self.protocol)):
            state = self.thaw(snapshot)
            for name, (_, persists) in self.fields.items():
                if persists == "volatile":
                    entries, initial = getattr(state, name), getattr(fresh, name)
                    for key in self._keys[name]:
                        if key is node or (isinstance(key, tuple) and key[0] is node):
                            entries[key] = initial[key]
            if hook is None:
                yield Step("restart", (node,), self.freeze(state, restarts + 1))
            elif self._run_if_enabled(partial(self.call, hook, state, node)):
                after = self._freeze_successor(hook, state, snapshot)
                yield Step("restart", (node,), (*after[:-1], restarts + 1))

    # ----------------------------------------------------------------------------- choices
    def choices(
        self, method: Callable[..., Any], state: Callable[[], Protocol]
    ) -> Iterator[tuple[Any, ...]]:
        """Yield every choice of the arguments of an action in this state."""
        if method not in self._orders:
            self._orders[method] = self._parameter_orders(method)
        names, order = self._orders[method]
        hints = hints_of(signature_of(self.protocol, method))
        natural = {name: enumerate_type(hints[name]) for name in names}

        ties = tie_choices(self.protocol, method)

        def choose(chosen: dict[str, Any], left: list[str]) -> Iterator[tuple[Any, ...]]:
            if not left:
                arguments = tuple(chosen[name] for name in names)
                yield from self.break_ties(method, arguments, state) if ties else (arguments,)
                return
            name, *rest = left
            values = natural[name]
            if values is None:
                values = self._drawn_values(method, name, chosen, state(), hints[name])
            for value in values:
                yield from choose({**chosen, name: value}, rest)

        yield from choose({}, order)

    def break_ties(
        self, method: Callable[..., Any], arguments: tuple[Any, ...], state: Callable[[], Protocol]
    ) -> Iterator[tuple[Any, ...]]:
        """Extend the arguments of an action by each of its choices among ties (:mod:`.ties`)."""
        names, ties = parameter_names(method), tie_choices(self.protocol, method)
        made = dict(zip(ties, arguments[len(names) :], strict=False))
        if len(made) == len(ties):
            yield arguments
            return
        tie = ties[len(made)]
        given = dict(zip(names, arguments, strict=False))
        evaluate = partial(tie_source(method, tie).evaluate, method, state(), given)
        try:
            best = self._run_with_diagnostics(partial(_with_chosen, made, evaluate))
        except Disabled:
            return
        for value in sorted({freeze_value(x, tie.annotation) for x in best}, key=repr):
            yield from self.break_ties(method, (*arguments, value), state)

    def _parameter_orders(self, method: Callable[..., Any]) -> tuple[list[str], list[str]]:
        """Return the parameter names in declaration order and in the order in which they are
        chosen."""
        names = list(parameter_names(method))
        hints = hints_of(signature_of(self.protocol, method))
        for name in names:
            if name not in hints:
                raise Diagnostic.PARAMETER_WITHOUT_TYPE.error(span_of(method), name=name)
        drawn = [name for name in names if enumerate_type(hints[name]) is None]
        drawn.sort(key=lambda name: self._draw_position(method, name, hints[name]))
        return names, [name for name in names if name not in drawn] + drawn

    def _require_domain_source(
        self, method: Callable[..., Any], name: str, annotation: Any
    ) -> DomainSource:
        source = find_early_domain(self.protocol, method, name) or find_domain_source(method, name)
        if source is None:
            raise Diagnostic.PARAMETER_WITHOUT_DOMAIN.error(
                span_of(method),
                name=name,
                type=show_type(annotation),
                domain="range(...)" if annotation is int else "...",
            )
        return source

    def _draw_position(
        self, method: Callable[..., Any], name: str, annotation: Any
    ) -> tuple[int, ...]:
        """Return the position at which a parameter is drawn: the index of the statement in this
        method, followed by its position in the callee if that draws it."""
        if find_early_domain(self.protocol, method, name):
            return (-1,)
        source = self._require_domain_source(method, name, annotation)
        if source.parent is None:
            return (source.statement_index,)
        above = source.callee(self.protocol, method)
        names = parameter_names(above)
        place = source.parameter
        there = names[place] if isinstance(place, int) else place
        return (source.statement_index, *self._draw_position(above, there, annotation))

    def _drawn_values(
        self,
        method: Callable[..., Any],
        name: str,
        chosen: dict[str, Any],
        state: Protocol,
        annotation: Any,
    ) -> list[Any]:
        """Return the values that ``require(name in ...)`` in the method allows, in a fixed order.

        ``chosen`` are the parameters that have a value already; ``state`` may be modified.
        """
        try:
            domain = self._evaluate_domain(method, name, chosen, state, annotation)
        except Disabled:
            return []
        if domain is None:
            source = self._require_domain_source(method, name, annotation)
            at = span_in(method.__code__.co_filename, source.domain) if not source.parent else None
            raise none_used(at or span_of(method))
        kept = list(
            dict.fromkeys(
                to_stored(signature_of(self.protocol, method), name, x)
                for x in domain
                if has_type(x, annotation)
            )
        )
        return sorted(kept, key=repr) if not isinstance(domain, range | tuple | list) else kept

    def _evaluate_domain(
        self,
        method: Callable[..., Any],
        name: str,
        chosen: dict[str, Any],
        state: Protocol,
        annotation: Any,
    ) -> Any:
        """Evaluate the domain of a parameter. **Errors** Disabled if an earlier guard is false."""
        source = self._require_domain_source(method, name, annotation)
        domain = self._run_with_diagnostics(lambda: source.evaluate(method, state, chosen))
        if source.parent is None:
            return domain
        above = source.callee(self.protocol, method)
        names = parameter_names(above)
        given = {names[k] if isinstance(k, int) else k: x for k, x in domain.items()}
        place = source.parameter
        wanted = names[place] if isinstance(place, int) else place
        return self._evaluate_domain(above, wanted, given, state, annotation)

    # ------------------------------------------------------------------------------ errors
    def _run_if_enabled(self, run: Callable[[], Any]) -> bool:
        try:
            self._run_with_diagnostics(run)
        except Disabled:
            return False
        return True

    def _run_with_diagnostics(self, run: Callable[[], Any]) -> Any:
        """Call ``run``, and convert any exception to a SpecError located where it was raised."""
        try:
            return run()
        except (Disabled, KeyboardInterrupt):
            raise
        except BallotproofError as error:
            if isinstance(error, SpecError) and error.span is None:
                error.span = innermost_span(error)
            raise
        except (Exception, SystemExit) as error:
            raise explained(error) from error


# -------------------------------------------------------------------------------- parameter domains
def _with_chosen(chosen: dict[TieChoice, Any], run: Callable[[], Any]) -> Any:
    """Call ``run`` with these results of the calls that have ties."""

    def is_chosen(tie: TieChoice, x: Any) -> bool:
        return bool((x if x is None else freeze_value(x, tie.annotation)) == chosen[tie])

    token = CHOSEN.set({tie.position: partial(is_chosen, tie) for tie in chosen})
    try:
        return run()
    finally:
        CHOSEN.reset(token)


def enumerate_type(annotation: Any) -> list[Any] | None:
    """Return all values of an enumerable type, or None if a parameter of it needs a domain."""
    if annotation is bool:
        return [False, True]
    if isinstance(annotation, type) and issubclass(annotation, Sort | Enum):
        return list(elements(annotation))
    if get_origin(annotation) in (Union, UnionType):
        parts = [enumerate_type(a) for a in get_args(annotation) if a is not type(None)]
        if type(None) in get_args(annotation) and len(parts) == 1 and parts[0] is not None:
            return [None, *parts[0]]
        if all(isinstance(a, type) and issubclass(a, Sort) for a in get_args(annotation)):
            return [x for part in parts for x in part or ()]
    return None


def has_type(value: Any, annotation: Any) -> bool:
    """Return whether a record drawn from a set is of the parameter's type; other values always
    are."""
    if get_origin(annotation) in (Union, UnionType):
        return any(has_type(value, a) for a in get_args(annotation))
    if annotation is type(None):
        return value is None
    if isinstance(annotation, type) and getattr(annotation, "__record__", False):
        return isinstance(value, annotation)
    return True


def node_sort(protocol: type[Protocol]) -> type[Sort]:
    """Return the sort whose elements restart: it indexes all volatile fields, and ``on_restart``
    takes one. **Errors** BP120, BP122, BP143."""
    found: type[Sort] | None = None
    for name, annotation in fields_of(protocol).items():
        inner, persists = persistence(annotation)
        if persists != "volatile":
            continue
        key = get_args(inner)[0] if get_origin(inner) is Map else None
        if get_origin(key) is tuple:
            key = get_args(key)[0]
        if not (isinstance(key, type) and issubclass(key, Sort)) or found not in (None, key):
            raise Diagnostic.VOLATILE_KEY.error(member_span(protocol, name), name=name)
        found = key
    if (hook := restart_hook(protocol)) is not None:
        hints = hints_of(hook)
        key, *others = [hints.get(name) for name in parameter_names(hook)] or [None]
        is_node = isinstance(key, type) and issubclass(key, Sort) and found in (None, key)
        if others or not is_node:
            shown = "Node" if found is None else found.__name__
            raise Diagnostic.RESTART_HOOK_SIGNATURE.error(span_of(hook), sort=shown)
        found = key
    if found is None:
        raise Diagnostic.NOTHING_VOLATILE.error(class_span(protocol), protocol=protocol.__name__)
    return found
