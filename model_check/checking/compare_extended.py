"""Compare a cluster with a variant that adds fields, messages, timers, outputs or roles.

The two have different encodings, so each state of the variant is decoded, stripped of what the base
lacks, and encoded for the base. A step that changes only the additions is then hidden.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import fields
from functools import cache, lru_cache
from inspect import getattr_static
from types import CodeType, FunctionType
from typing import Any, get_args, get_origin

from ...spec.lang.callees import names_in
from ...spec.lang.errors import UsageError
from ...spec.lang.execute import Execution
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import is_model_method, roles_of
from ...spec.lang.nodes.extensions import extensions_of, with_extensions
from ...spec.lang.nodes.roles import node_fields
from ...spec.lang.protocol import fields_of, methods_of
from ...spec.lang.source import hints_of
from ...spec.lang.stored_types import alternatives
from ...spec.lang.values import Map, Set
from ..backends.interpret import Interpreter
from ..explore.system import State, Transition
from ..frontend.read import list_strings, read
from ..ir import nodes as n
from ..ir.sorts import enum_member_name_for_string
from .trace_inclusion import InclusionResult, TraceInclusionChecker, TwoWayInclusionResult

__all__ = ["ExtendedComparison"]

RECENT_STATES = 20_000
"""The steps of this many states are kept, since a state is in the closure of many observations."""
GRACE_S = 1.0
"""The search stops by itself at its limit, with a partial result, unless it is in hidden steps."""


class _NotInBaseError(Exception):
    """A value has no counterpart in the base's type."""


class ExtendedComparison(TraceInclusionChecker[Interpreter]):
    """Two clusters in the same instance. **Errors** UsageError, SpecError."""

    symmetric = False

    def __init__(self, base: Model, mine: Model) -> None:
        self.base, self.mine = (Interpreter(read(x.protocol, x), x) for x in (base, mine))
        self.changed, self.whole, self.shared = self.base, False, set()
        self._execution, self._extensions = Execution(base), extensions_of(base.protocol)
        self._types = fields_of(base.protocol)
        theirs, ours = (node_fields(roles_of(x.protocol)) for x in (base, mine))
        renamed = {name: ours.get(sort, "") for sort, name in theirs.items()}
        self._sources = {name: renamed.get(name, name) for name in self._types}
        for name, source in self._sources.items():
            if source not in fields_of(mine.protocol):
                raise UsageError(
                    f"{mine.protocol.__name__} has no field {name}, which "
                    f"{base.protocol.__name__} has; a variant is compared with what it extends"
                )
        self._strings = list_strings(base)
        self._project, self._narrow = cache(self._project_state), cache(self._narrow_value)
        self._successors = lru_cache(RECENT_STATES)(super().variant_successors_within_constraint)
        self._until_s: float | None = None
        self._classify_properties(base.protocol, mine.protocol)

    def _classify_properties(self, base: type[Any], mine: type[Any]) -> None:
        """Note the properties that are written anew, or that call a helper which is."""
        self.reworded, self.narrowing = [], []
        for kind in n.PropertyKind:
            for name in methods_of(mine, kind.value):
                if _list_definitions(base, name) == _list_definitions(mine, name):
                    continue
                if kind in (n.PropertyKind.CONSTRAINT, n.PropertyKind.ASSUMPTION):
                    self.narrowing.append(f"{kind.value} {name}")
                elif hasattr(base, name):
                    self.reworded.append(name)

    def project_onto_base_state(self, state: State) -> State:
        return self._project(state)

    def _project_state(self, state: State) -> State:
        """A state that the base cannot represent stands for itself, and so is in a new run."""
        shown = self.mine.show(state)
        try:
            with self._execution.universe:
                narrowed = {
                    name: self._narrow_field(shown[self._sources[name]], kind)
                    for name, kind in self._types.items()
                }
                cluster = self._execution.protocol(**narrowed)
                return self.base.encode(self._execution.freeze(cluster, 0))
        except _NotInBaseError:
            return "outside the base", state

    def _narrow_field(self, value: Any, kind: Any) -> Any:
        parts = get_args(kind)
        if get_origin(kind) is Set:
            return Set(self._keep_known(value, parts[0]))
        if get_origin(kind) is not Map:
            return self._narrow(value, kind)
        if isinstance(value, Map):
            return Map({key: self._narrow(x, parts[1]) for key, x in value.items()})
        return Map({key: key in value for key in parts[0]})  # with roles, `started` is a set

    def _keep_known(self, values: Iterable[Any], kind: Any) -> Iterable[Any]:
        for value in values:
            with suppress(_NotInBaseError):
                yield self._narrow(value, kind)

    def _narrow_value(self, value: Any, kind: Any) -> Any:
        """Return a stored value as one of the base's type. **Errors** _NotInBaseError."""
        options = {
            get_origin(x) or x: x for x in with_extensions(alternatives(kind), self._extensions)
        }
        cls: Any = next((x for x in type(value).__mro__ if x in options), None)
        if cls is None or (
            isinstance(value, str | bytes)
            and enum_member_name_for_string(value) not in self._strings
        ):
            raise _NotInBaseError
        parts = get_args(options[cls])
        if hasattr(cls, "__record__"):
            hints = hints_of(cls)
            return cls(
                **{f.name: self._narrow(getattr(value, f.name), hints[f.name]) for f in fields(cls)}
            )
        if cls is tuple and parts[-1] is not ...:
            return tuple(map(self._narrow, value, parts))
        if cls in (tuple, frozenset):
            return cls(self._narrow(x, parts[0]) for x in value)
        return value

    def variant_successors_within_constraint(self, state: State) -> Sequence[Transition]:
        """Hidden steps need not end, as when the variant counts something."""
        if self._until_s is not None and time.monotonic() > self._until_s:
            raise TimeoutError
        return self._successors(state)

    def check_inclusion_both_ways(
        self, seconds: float | None = None, **options: Any
    ) -> TwoWayInclusionResult:
        self._until_s = None if seconds is None else time.monotonic() + seconds + GRACE_S
        try:
            return super().check_inclusion_both_ways(seconds, **options)
        except TimeoutError:
            return TwoWayInclusionResult(InclusionResult(), InclusionResult())


def _list_definitions(cluster: type[Any], name: str) -> list[CodeType]:
    """Return the code of a cluster's method, and of those that it may call, its nodes' included."""
    names, found = [name], list[CodeType]()
    for each in names:  # the list grows during iteration
        for cls in (cluster, *roles_of(cluster)):
            member = getattr_static(cls, each, None)
            function = member.fget if isinstance(member, property) else member
            if isinstance(function, FunctionType) and not is_model_method(function):
                found.append(function.__code__)
                names += (x for x in names_in(function.__code__) if x not in names)
    return found
