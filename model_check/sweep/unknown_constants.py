"""Encode a protocol's assumptions as a formula over some of its constants, and sample it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from random import Random
from typing import Any

from ...spec.lang.errors import Unsupported
from ...spec.lang.model import Model
from ...spec.lang.values import Universe
from ..backends.circuit.action_encoder import ActionEncoder
from ..backends.circuit.assignment_sampler import sample_assignments
from ..backends.circuit.circuit import Circuit, Literal
from ..backends.circuit.solver import Z3Solver
from ..backends.circuit.unconstrained_states import UnconstrainedStateFactory, ValueEnumerator
from ..backends.codec import Codec, Value
from ..ir import nodes as n
from ..ir import sorts as s
from ..ir import walk
from ..passes.inline import inline
from ..passes.inline_effects import inline_effects

__all__ = ["UnknownConstants"]


class _CandidateValues(ValueEnumerator):
    """Ints are small, or near one that the model has: each value costs an input of the circuit."""

    def all_values(self, sort: s.Sort) -> tuple[Value, ...]:
        if not isinstance(sort, s.IntSort):
            return super().all_values(sort)
        model = self.codec.model
        near = {
            y
            for constant in model.constants.values()
            for x in (constant.values() if isinstance(constant, dict) else [constant])
            if type(x) is int and x > 0
            for y in (x // 2, x - 1, x, x + 1, 2 * x)
        }
        return tuple(sorted({*range(max([3, *model.sizes.values()]) + 1), *near}))


class UnknownConstants:
    """The named constants as variables, at the sizes of a model. Values are returned as JSON."""

    def __init__(self, spec: n.Spec, model: Model, names: Collection[str]) -> None:
        def to_field(e: n.Expr) -> n.Expr:
            if isinstance(e, n.Constant) and e.name in names:
                return n.Field(e.name, e.sort)
            return walk.map_children(to_field, e)

        spec = inline(inline_effects(spec))
        assumptions = spec.properties_of_kind(n.PropertyKind.ASSUMPTION)
        self._assumptions = [e for p in assumptions if (e := to_field(p.value)) != p.value]
        fields = tuple(n.FieldDecl(name, sort) for name, sort in spec.constants if name in names)
        spec = replace(spec, fields=fields)
        universe = Universe({sort: tuple(range(size)) for sort, size in model.sizes.items()})
        codec, circuit = Codec(spec, model, universe=universe), Circuit()
        first_input, values = len(circuit), _CandidateValues(codec, model)
        self._factory = UnconstrainedStateFactory(spec, codec, circuit, values)
        self._variables = self._factory.new_state()
        self._inputs: Sequence[int] = range(first_input, len(circuit))
        self._origins = {sort.__name__: sort.origin for sort in model.sizes}
        self._solver = Z3Solver(circuit, isolated=True)
        self._solver.add_clauses(self._factory.clauses)

    def well_typed_values(self) -> dict[str, Any]:
        """Return values that fit the sizes, whatever the assumptions say."""
        return self._decode(lambda _: True)

    def sample(self, model: Model, count: int, random: Random) -> list[dict[str, Any]]:
        """Sample values that suit the quorums and the other constants of a model. The caller must
        test them, since an assumption that cannot be encoded is left out. **Errors** SpecError."""
        spec, circuit = self._factory.spec, self._factory.circuit
        encoder = ActionEncoder(spec, Codec(spec, model), circuit, stops_early=True)
        required: list[Literal] = []
        for e in self._assumptions:
            with suppress(Unsupported):
                holds = encoder.encode_property(e, self._variables)
                required += holds, encoder.pop_runtime_error_literal() ^ 1
        return [
            self._decode({2 * x + (x not in true) for x in self._inputs}.__contains__)
            for true in sample_assignments(self._solver, self._inputs, count, random, *required)
        ]

    def _decode(self, is_true: Callable[[Literal], bool]) -> dict[str, Any]:
        values = self._factory.decode_state(self._variables, is_true)
        pairs = zip(self._factory.spec.fields, values, strict=True)
        return {field.name: self._to_json(field.sort, x) for field, x in pairs}

    def _to_json(self, sort: s.Sort, x: Value) -> Any:
        match sort:
            case s.ElementSort():
                return x + self._origins[sort.name]
            case s.EnumSort():
                return sort.members[x]
            case s.SetSort():
                return [self._to_json(sort.of, y) for y in sorted(x)]
            case s.TupleSort():
                return list(map(self._to_json, sort.items, x))
            case s.MapSort():
                pairs = zip(self._factory.codec.all_values(sort.key), x, strict=True)
                return [
                    [self._to_json(sort.key, k), self._to_json(sort.value, y)] for k, y in pairs
                ]
            case _:
                return x
