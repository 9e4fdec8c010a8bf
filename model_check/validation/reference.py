"""Plain Python as the reference that engines are compared with, in the engines' own values.

Work is counted in *calls* of the specification's methods and never in seconds, so that the sample
of a run does not depend on the machine.
"""

from __future__ import annotations

import inspect
import math
import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache, partial
from itertools import islice
from typing import Any, NamedTuple

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span, SpecError
from ...spec.lang.execute import (
    Execution,
    Snapshot,
    action_parameters,
    enumerate_type,
    parameter_names,
)
from ...spec.lang.model import Model
from ...spec.lang.protocol import Protocol
from ...spec.lang.source import class_span, member_span, span_of
from ...spec.lang.values import Universe
from ..answers.value_formatting import render, render_call
from ..backends.codec import Codec, State, Value
from ..backends.plain_python import PlainPythonSystem
from ..ir import nodes as n
from ..ir.sorts import SetSort
from ..ir.walk import statements_in
from .disagreement import Disagreement

__all__ = [
    "PROPERTY_CALLS",
    "ActionSteps",
    "Arguments",
    "Outcome",
    "PythonReference",
    "evaluate_or_error",
]

MAX_CHOICES = 2_000
"""An action with more parameter choices in one state is executed on a sample of them."""

SAMPLED_CHOICES = 100

PROPERTY_CALLS = 5
"""Evaluating a property counts as this many calls: most choices of an action fail an early guard,
while a property goes through the whole state."""

Arguments = tuple[Value, ...]

Outcome = bool | tuple[bool, bool] | SpecError
"""The value of a property, or the run-time error that evaluating it raises."""


class ActionSteps(NamedTuple):
    """The steps of one action out of one state. If they are a sample, ``tried`` has the arguments
    that were tried; otherwise it is None."""

    targets: Mapping[Arguments, State]
    tried: frozenset[Arguments] | None = None


def evaluate_or_error(evaluate: Callable[[], Outcome]) -> Outcome:
    """Evaluate a property, returning a run-time error instead of raising it."""
    try:
        return evaluate()
    except SpecError as error:
        return error


@dataclass
class _CallCounter:
    calls: int = 0


class _CallCountingExecution(Execution):
    """Counts calls, and samples the parameter choices of a method that has too many.

    ``suggested`` are choices that an engine has found enabled. ``tried`` is set to the sample, if
    one was taken. With ``only``, no other choice is made.
    """

    def __init__(self, model: Model, universe: Universe, meter: _CallCounter) -> None:
        super().__init__(model, universe)
        self.meter = meter
        self.may_sample = True
        self.suggested: Callable[[], Sequence[tuple[Any, ...]]] = tuple
        self.tried: list[tuple[Any, ...]] | None = None
        self.only: tuple[Any, ...] | None = None
        self._random = random.Random(0)
        self._domains: dict[Callable[..., Any], list[list[Any] | None]] = {}
        self._thawed: dict[int, tuple[Snapshot, Protocol]] = {}

    def thaw_for_reading(self, snapshot: Snapshot) -> Protocol:
        """Return one state for all properties. Its entry keeps the snapshot, and so its id."""
        if id(snapshot) not in self._thawed:
            self._thawed[id(snapshot)] = snapshot, self.thaw(snapshot)
        return self._thawed[id(snapshot)][1]

    def reset_choice_sampling(
        self, suggested: Callable[[], Sequence[tuple[Any, ...]]] = tuple
    ) -> None:
        """Prepare for another method."""
        self.suggested, self.tried = suggested, None

    def choices(
        self, method: Callable[..., Any], state: Callable[[], Protocol]
    ) -> Iterator[tuple[Any, ...]]:
        if method not in self._domains:
            declared, types = parameter_names(method), action_parameters(self.protocol, method)
            self._domains[method] = [
                enumerate_type(x) if name in declared else None for name, x in types.items()
            ]
        domains = self._domains[method]
        every = super().choices(method, state)
        if self.only is not None:
            return (x for x in every if x == self.only)
        if not self.may_sample:
            return every
        product = math.prod(len(domain) for domain in domains if domain is not None)
        found = list(islice(every, MAX_CHOICES + 1)) if product <= MAX_CHOICES else []
        if product > MAX_CHOICES or len(found) > MAX_CHOICES:
            found = self.tried = self._sample_choices(domains, found)
        elif None in domains:
            self.meter.calls += product  # each combination evaluated a drawn parameter's domain
        self.meter.calls += len(found)
        return iter(found)

    def _sample_choices(
        self, domains: Sequence[list[Any] | None], known: Sequence[tuple[Any, ...]]
    ) -> list[tuple[Any, ...]]:
        """Sample the suggested choices, neighbours that an engine may have missed, and random
        ones."""
        choice = self._random.choice
        seeds = [choice(some) for some in (self.suggested(), known) if some for _ in range(25)]
        finite = [(i, domain) for i, domain in enumerate(domains) if domain]
        found = list(seeds)
        for seed in seeds if finite else ():
            i, domain = choice(finite)
            found.append((*seed[:i], choice(domain), *seed[i + 1 :]))
        if len(finite) == len(domains):
            found += [tuple(choice(d) for _, d in finite) for _ in range(SAMPLED_CHOICES)]
        return list(dict.fromkeys(found))


def _is_superset_of_old_value(field: n.FieldDecl, before: Any, after: Any) -> bool:
    """Return whether a field is a set that still has all its former elements."""
    is_set = field.network is None and isinstance(field.sort, SetSort)
    return is_set and type(after) is frozenset and before <= after


class PythonReference:
    """A model run by plain Python. States and arguments are values of ``codec``.

    The codec is part of the translation, so every value is converted both ways and must round-trip.
    If the codec's specification does not count restarts, any number of them is allowed.

    **Errors** Disagreement when a value does not round-trip.
    """

    def __init__(self, model: Model, codec: Codec) -> None:
        self.model, self.codec, self.spec = model, codec, codec.spec
        self._meter = _CallCounter()
        self._executions: list[_CallCountingExecution] = []
        self.python = PlainPythonSystem(model, execution=self._make_execution)
        self._execution = self._executions[0]
        counted = len(self._execution.fields) + self._execution.counts_restarts
        self._padding = (0,) * (counted - len(self.spec.fields))
        self._snapshots: dict[State, Snapshot] = {}
        self._decoders = list(map(self._make_decoder, self.spec.fields))

    def _make_execution(self, model: Model) -> Execution:
        self._executions.append(_CallCountingExecution(model, self.codec.universe, self._meter))
        return self._executions[-1]

    @property
    def calls(self) -> int:
        """The work done so far."""
        return self._meter.calls

    # ------------------------------------------------------------------------------- states
    def to_snapshot(self, state: State) -> Snapshot:
        """Convert a state to a snapshot of plain Python."""
        if state not in self._snapshots:
            fields = zip(self._decoders, state, strict=True)
            self._snapshots[state] = (*(decode(v) for decode, v in fields), *self._padding)
        return self._snapshots[state]

    def _make_decoder(self, field: n.FieldDecl) -> Callable[[Value], Any]:
        """Return a memoised decoder. The sets of different states share most of their elements, so
        each element is decoded once."""
        whole = cache(partial(self._decode_checked, field))
        if field.network is not None or not isinstance(field.sort, SetSort):
            return whole
        return cache(lambda value: frozenset[Any]().union(*(whole(frozenset({x})) for x in value)))

    def _decode_checked(self, field: n.FieldDecl, value: Value) -> Any:
        try:
            decoded = self.codec.decode_field(field, value)
            if self.codec.encode_field(field, decoded) == value:
                return decoded
            problem = f"becomes {render(decoded)}, which is another value"
        except Exception as error:
            problem = f"cannot be built ({type(error).__name__}: {error})"
        what = f"the engine has a value of {field.name} that in plain Python {problem}"
        raise Disagreement(what, field.span, None)

    def _encode_checked(
        self, snapshot: Snapshot, source: State | None, method: Span | None
    ) -> State:
        """Convert a snapshot, which ``method`` produced from ``source``, to a state."""
        before = () if source is None else self.to_snapshot(source)
        values = []
        for i, (field, x) in enumerate(zip(self.spec.fields, snapshot, strict=False)):
            if source is not None and type(x) is type(before[i]) and x == before[i]:
                values.append(source[i])
                continue
            try:
                hash(x)
                # Of a set that has only grown, the old elements have round-tripped already.
                new, old = x, None
                if source is not None and _is_superset_of_old_value(field, before[i], x):
                    new, old = x - before[i], source[i]
                encoded = self.codec.encode_field(field, new)
                fits = self.codec.decode_field(field, encoded) == new
                values.append(encoded if old is None else old | encoded)
            except Exception:
                fits = False
            if not fits:
                what = (
                    f"plain Python stores {render(x)} in {field.name}, which is not of type "
                    f"{field.sort}"
                )
                raise self.disagreement_error(what, method, source)
        return tuple(values)

    def initial_states(self, most: int | None = None) -> tuple[list[State], bool]:
        """Return at most ``most`` initial states, and whether these are all of them.
        **Errors** SpecError."""
        execution = self._execution
        execution.reset_choice_sampling()
        span = self.protocol_member_span("init")
        snapshots = list(islice(execution.initial(), most))
        found = [self._encode_checked(snapshot, None, span) for snapshot in snapshots]
        return found, execution.tried is None and len(found) != most

    # -------------------------------------------------------------------------------- steps
    def action_steps(
        self,
        action: n.Action,
        state: State,
        suggested: Sequence[Arguments] = (),
        only: Arguments | None = None,
    ) -> ActionSteps:
        """Return the steps of an action out of a state. ``suggested`` are the arguments of the
        engine's steps, which guide the sample if there are too many choices. With ``only``, other
        arguments are not tried. **Errors** SpecError."""
        execution, sorts = self._execution, [p.sort for p in action.parameters]
        execution.may_sample = action.added is None
        execution.reset_choice_sampling(
            lambda: [tuple(map(self.codec.decode, sorts, x)) for x in suggested]
        )
        wanted = None if only is None else tuple(map(self.codec.decode, sorts, only))
        execution.only = wanted if action.added is None else None
        try:
            steps = list(execution.steps_of(action.name, self.to_snapshot(state)))
        finally:
            execution.may_sample, execution.only = True, None
        steps = [x for x in steps if wanted is None or x.arguments == wanted]
        self._meter.calls += 1 + len(steps)

        def encode_arguments(arguments: tuple[Any, ...]) -> Arguments:
            try:
                return tuple(self.codec.encode(s, x) for s, x in zip(sorts, arguments, strict=True))
            except Exception:
                what = f"plain Python takes {render_call(action.name, arguments)}, whose arguments"
                raise self.disagreement_error(
                    f"{what} are not of their types", span, state
                ) from None

        span, tried = action.span, execution.tried
        return ActionSteps(
            {
                encode_arguments(step.arguments): self._encode_checked(step.state, state, span)
                for step in steps
            },
            None if tried is None else frozenset(map(encode_arguments, tried)),
        )

    def compare_steps(
        self, action: n.Action, state: State, steps: Mapping[Arguments, State], engine: str
    ) -> None:
        """Require that an engine's steps of an action are those of plain Python.
        **Errors** Disagreement; SpecError if plain Python raises one."""
        expected, tried = self.action_steps(action, state, list(steps))
        found = steps if tried is None else {x: steps[x] for x in steps if x in tried}
        self.require_same_steps(action, state, expected, found, engine)

    def require_same_steps(
        self,
        action: n.Action,
        state: State,
        expected: Mapping[Arguments, State],
        found: Mapping[Arguments, State],
        engine: str,
    ) -> None:
        """Require that an engine has found the expected steps. **Errors** Disagreement."""
        if found == expected:
            return
        arguments = next(x for x in (*expected, *found) if expected.get(x) != found.get(x))
        decoded = map(self.codec.decode, (p.sort for p in action.parameters), arguments)
        call, span = render_call(action.name, decoded), action.span
        if arguments not in found:
            what = f"{call} is enabled in plain Python, but not in {engine}"
        elif arguments not in expected:
            what = f"{call} is enabled in {engine}, but not in plain Python"
        else:
            values = zip(self.spec.fields, expected[arguments], found[arguments], strict=True)
            field = next(f.name for f, python, other in values if python != other)
            python, other = (
                render(self.decode_state_for_display(x[arguments])[field])
                for x in (expected, found)
            )
            what = f"after {call}, {field} is {python} in plain Python, but {other} in {engine}"
            writes = (s for s in statements_in(action.body) if isinstance(s, n.Assign))
            span = next((s.span for s in writes if s.field == field and s.span.line), span)
        raise self.disagreement_error(what, span, state)

    # --------------------------------------------------------------------------- properties
    def holds(self, name: str, state: State, target: State | None = None) -> Outcome:
        """Return the value of a property in a state, or on the step to ``target``."""
        self._meter.calls += PROPERTY_CALLS
        after = None if target is None else self.to_snapshot(target)
        return evaluate_or_error(
            partial(self._execution.holds, name, self.to_snapshot(state), after)
        )

    def liveness_premise_and_conclusion(
        self, name: str, arguments: tuple[Any, ...], state: State
    ) -> Outcome:
        """Return the premise and the conclusion of a liveness property in a state. The arguments
        are Python objects."""
        self._meter.calls += PROPERTY_CALLS
        found = evaluate_or_error(
            partial(self._execution.judge, name, arguments, self.to_snapshot(state))
        )
        if isinstance(found, tuple):
            return bool(found[0]), bool(found[1])
        return found if isinstance(found, SpecError) else (True, bool(found))

    def broken_refinements(self, state: State, target: State | None) -> Sequence[str] | None:
        """Return the refinements that a step breaks, or without ``target`` an initial state. None
        if an abstract protocol has too many parameter choices to tell. **Errors** SpecError."""
        source = self.to_snapshot(state)
        if self._has_sampled_abstract_steps():
            return None
        self._meter.calls += PROPERTY_CALLS
        if target is None:
            broken = self.python.broken_initial_refinements(source)
        else:
            broken = self.python.broken_refinements(source, self.to_snapshot(target))
        return None if self._has_sampled_abstract_steps() else broken

    def _has_sampled_abstract_steps(self) -> bool:
        return any(execution.tried is not None for execution in self._executions[1:])

    # ---------------------------------------------------------------------------- reporting
    def decode_state_for_display(self, state: State) -> Mapping[str, Any]:
        """Return the fields of a state as Python objects."""
        return self.codec.decode_for_display(state)

    def protocol_member_span(self, member: str) -> Span | None:
        """Return the span of a method or field of the protocol."""
        protocol = self.model.protocol
        method = getattr(protocol, member, None)
        if inspect.isfunction(method):
            return span_of(method)
        return member_span(protocol, member) or class_span(protocol)

    def disagreement_error(self, what: str, span: Span | None, state: State | None) -> Disagreement:
        """Build the error for a difference in this state."""
        return Disagreement(
            what, span, None if state is None else self.decode_state_for_display(state)
        )

    def python_only_error(self, error: SpecError, engine: str, state: State | None) -> Disagreement:
        """Build the error for a run-time error that plain Python raises and an engine does not."""
        what = f"plain Python raises an error ({error.message}), but {engine} does not"
        return self.disagreement_error(what, error.span, state)
