"""Evaluate a counterexample of a small world in plain Python, which has the last word.

A small world expands its quantifiers over a few integers, and knows some functions only by their
axioms. So its model may be no counterexample. It is one if, in plain Python, the assumptions hold,
no lemma that the obligation may assume is false, and the step is taken and breaks the lemma.

The formulas of some steps stand for more than Python does: a loop is known only by its invariant,
and a tie counts as an error. A model that exploits this refutes the obligation, so the search may
stop. But it is no counterexample to the code, and :func:`find_gap` tells the two apart.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import product
from typing import Any

from ....spec.lang.errors import SpecError
from ....spec.lang.execute import Execution, Snapshot
from ....spec.lang.leniency import is_error_of_translation
from ....spec.lang.model import sorts_of
from ....spec.lang.quorum import majority
from ....spec.lang.values import Map, SubsetOf, Universe
from ...backends.codec import Codec, State, Value
from ...backends.fol import terms as t
from ...backends.fol import values as v
from ...backends.fol.assertions import is_loop_invariant
from ...backends.fol.evaluate import SymbolicEnvironment
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.terms import Term
from ...ir import nodes as n
from ...ir import sorts as ir
from ...validation.reference import evaluate_or_error
from ..obligations.proof_obligations import (
    ObligationKind,
    ProofObligation,
    model_without_sort_sizes,
)
from ..solving.handler_answers import Obstacle
from ..solving.queries import QueryEncoder
from .explanation import find_partial_expression
from .goals import Subgoal
from .small_world import SmallWorld

__all__ = ["WorldReader", "find_gap", "is_true_counterexample", "set_constant"]

RAISING = n.Unwrap | n.SeqItem | n.Div | n.Mod
"""The definedness of other expressions may be a condition of their encoding, and not an error."""


def is_true_counterexample(
    encoder: QueryEncoder,
    cell: ProofObligation,
    case: SymbolicActionResult | None,
    lemmas: Collection[str],
    subgoal: Subgoal,
    world: SmallWorld,
) -> bool:
    """Return whether a world's model refutes an obligation that may assume these lemmas."""
    conditions, reader = encoder.conditions, WorldReader(encoder, world)
    python = Execution(reader.codec.model, reader.codec.universe)
    try:
        if not all(conditions.proof.evaluate_assumptions(python.model, python.universe).values()):
            return False
        state = _read_state(reader, python)
    except SpecError:
        return False
    if any(_evaluate(python, x, state) is False for x in lemmas):
        return False
    if cell.property_name in conditions.premises:
        return True
    may_differ = _find_approximation(encoder, cell, case, subgoal, world) is not None
    return may_differ or bool(_fail_in_python(encoder, cell, case, reader, python))


def find_gap(
    encoder: QueryEncoder,
    cell: ProofObligation,
    case: SymbolicActionResult | None,
    subgoal: Subgoal,
    world: SmallWorld,
) -> Obstacle | None:
    """Say why plain Python does not fail in a model that :func:`is_true_counterexample` accepts.
    Return None if it does, or if the claim is one that Python does not evaluate."""
    if cell.property_name in encoder.conditions.premises:
        return None
    if (e := find_partial_expression(encoder, subgoal, world)) and is_loop_invariant(e):
        return None
    gap = _find_approximation(encoder, cell, case, subgoal, world)
    if gap is None and cell.part is not ObligationKind.DEFINED:
        return None
    reader = WorldReader(encoder, world)
    python = Execution(reader.codec.model, reader.codec.universe)
    failure = _fail_in_python(encoder, cell, case, reader, python)
    if isinstance(failure, SpecError) and is_error_of_translation(failure):
        return Obstacle.TRANSLATION  # the reference raises it, and the code on its own does not
    return None if failure else gap


def _find_approximation(
    encoder: QueryEncoder,
    cell: ProofObligation,
    case: SymbolicActionResult | None,
    subgoal: Subgoal,
    world: SmallWorld,
) -> Obstacle | None:
    """Say how an obligation may demand more than that Python does not fail."""
    if cell.part is ObligationKind.DEFINED:
        if not isinstance(find_partial_expression(encoder, subgoal, world), RAISING):
            return Obstacle.TRANSLATION
    cases = [case] if case else encoder.cases_of_definedness.get(cell.name, ())
    return Obstacle.LOOP if any(x.loops for x in cases) else None


def _evaluate(python: Execution, name: str, *states: Snapshot) -> object:
    return evaluate_or_error(lambda: python.holds(name, *states))


def _read_state(reader: WorldReader, python: Execution) -> Snapshot:
    return (*reader.read_state(), *(0,) * python.counts_restarts)


def _fail_in_python(
    encoder: QueryEncoder,
    cell: ProofObligation,
    case: SymbolicActionResult | None,
    reader: WorldReader,
    python: Execution,
) -> bool | SpecError:
    """Return whether the model's step breaks the lemma; for definedness, its error if any."""
    name, is_initial = cell.property_name, encoder.conditions.is_initiation(cell)
    state = _read_state(reader, python)
    if cell.part is ObligationKind.DEFINED:
        if cell.action is None:
            outcome = _evaluate(python, name, state)
        else:
            steps = python.initial() if is_initial else python.steps_of(cell.action_name, state)
            outcome = evaluate_or_error(lambda: bool([*steps]))
        return outcome if isinstance(outcome, SpecError) else False
    if cell.action is None or case is None:
        return _evaluate(python, name, state) is not True
    try:
        given = reader.read_arguments(cell.action, case)
        targets = [*(python.initial() if is_initial else _take(python, cell, state, given))]
    except SpecError:  # the obligation of definedness shows it
        return False
    before = (state,) * (cell.part is ObligationKind.STEP)
    return any(_evaluate(python, name, *before, x) is not True for x in targets)


def _take(
    python: Execution, cell: ProofObligation, state: Snapshot, arguments: tuple[Any, ...]
) -> Iterator[Snapshot]:
    """Yield the successor for these arguments, if there is one. Other arguments may raise errors,
    so a method is not run for them."""
    if (method := python.actions.get(cell.action_name)) is None:
        steps = python.steps_of(cell.action_name, state)
        yield from (x.state for x in steps if x.arguments == arguments)
        return
    with python.universe:
        is_offered = arguments in python.choices(method, lambda: python.thaw(state))
    if is_offered and (after := python.take(state, cell.action_name, arguments)) is not None:
        yield after


def set_constant(codec: Codec, name: str, sort: ir.Sort, encoded: Value) -> None:
    value = codec.decode(sort, encoded)
    if isinstance(sort, ir.MapSort):
        value = Map(dict(zip(codec.map_keys_as_objects(sort), value, strict=True)))
    codec.universe.constants[name] = value


class WorldReader:
    """Reads the model of a world as Python objects. What the query does not mention is empty, or
    the first value of its type. ``codec`` has the world's sorts, quorums and constants."""

    def __init__(self, encoder: QueryEncoder, world: SmallWorld) -> None:
        self._encoder, self._world = encoder, world
        proof, spec = encoder.conditions.proof, encoder.conditions.spec
        model = model_without_sort_sizes(proof, proof.protocol)
        universe = Universe(self._read_sorts(), network=model.network)
        self.codec = codec = Codec(spec, model, universe=universe)
        for name, sort in spec.constants:
            symbolic = encoder.evaluator.evaluate(
                n.Constant(name, sort), SymbolicEnvironment({}, {})
            )
            set_constant(codec, name, sort, self.read(symbolic, sort))

    def read_state(self) -> Snapshot:
        with self.codec.universe:
            return self.codec.decode_state(self.read_fields())

    def read_fields(self) -> State:
        before, fields = self._encoder.before, self.codec.spec.fields
        return tuple(self.read(before[x.name], x.sort) for x in fields)

    def read_arguments(self, action: n.Action, case: SymbolicActionResult) -> tuple[Any, ...]:
        values = ((x.sort, self.read(case.parameters[x.name], x.sort)) for x in action.parameters)
        with self.codec.universe:
            return tuple(self.codec.decode(*x) for x in values)

    def _read_sorts(self) -> dict[type[Any], tuple[Any, ...]]:
        conditions, found = self._encoder.conditions, dict[type[Any], tuple[Any, ...]]()
        sorts = {x.name: x for x in conditions.spec.sorts}
        for cls in sorts_of(conditions.proof.protocol):  # a base comes before its subsets
            sort = sorts.get(cls.__name__) or ir.ElementSort(cls.__name__)
            own = self._list_elements(sort)
            if issubclass(cls, SubsetOf):
                base = found[cls.base()]
                subsets = [frozenset(self._list_members(sort, q, len(base))) for q in own]
                if sort in conditions.majorities and {*subsets} != {*majority(len(base))}:
                    subsets = [*majority(len(base))]  # the formulas count, and leave them open
                members = ([base[i] for i in q] for q in subsets)
                found[cls] = tuple(cls.subset(i, frozenset(x)) for i, x in enumerate(members))
            else:
                found[cls] = tuple(map(cls.element, range(len(own))))
        return found

    def _list_members(self, sort: ir.Sort, subset: Term, size: int) -> list[int]:
        if not isinstance(sort, ir.SubsetSort):
            return [*range(size)]
        member = self._encoder.signature.encode_quorum_membership
        atoms = (member(sort, x, subset) for x in self._list_elements(sort.of))
        return [i for i, x in enumerate(atoms) if self._world.evaluate(x) is not t.FALSE]

    def _list_elements(self, sort: ir.Sort) -> list[Term]:
        return self._world.elements(self._encoder.signature.sort_name(sort))

    def _list_keys(self, sort: ir.Sort) -> list[v.Value]:
        if isinstance(sort, ir.TupleSort):
            return [*map(v.TupleValue, product(*map(self._list_keys, sort.items)))]
        return [*self._list_elements(sort)]

    def _holds(self, f: Term) -> bool:
        return self._world.evaluate(f) is t.TRUE

    def read(self, x: v.Value, sort: ir.Sort, key: v.Value | None = None) -> Value:
        """Return a value of the codec. ``key`` is the one under which a map has it."""
        match x, sort:
            case Term(), _:
                value = self._world.evaluate(x)
                if isinstance(sort, ir.BoolSort | ir.IntSort):
                    return value is t.TRUE if sort == ir.BOOL else value.value if value else 0
                index = self._list_elements(sort).index(value) if value else 0
                is_subset = isinstance(sort, ir.SubsetSort)  # there may be fewer majorities
                return index % self.codec.sort_size(sort) if is_subset else index
            case v.OptionValue(some, inner), ir.OptionSort():
                return self.read(inner, sort.of) if inner and self._holds(some) else None
            case v.TupleValue(), ir.TupleSort():
                return tuple(map(self.read, x.parts, sort.items))
            case v.SeqValue(), ir.SeqSort():
                indices = range(self.read(x.length, ir.INT))
                return tuple(self.read(x.at(t.int_literal(i)), sort.of) for i in indices)
            case v.MapValue(), ir.MapSort():
                return tuple(self.read(x.at(k), sort.value, k) for k in self._list_keys(sort.key))
            case v.SetValue(), ir.SetSort():
                return frozenset(self.read(y, sort.of) for y in self._world.list_members(x))
            case _:
                cases = v.guarded_record_alternatives(x)
                record = next((y for when, y in cases if self._holds(when)), cases[-1][1])
                values = (
                    self.read(self._find_own_name(name, part, key) or part, of)
                    for part, (name, of) in zip(record.parts, record.sort.fields, strict=True)
                )
                return (self.codec.tags[record.sort], *values)

    def _find_own_name(self, field: str, value: v.Value, key: v.Value | None) -> v.Value | None:
        """A node's ``me`` is its key in ``nodes``, which no formula needs to say."""
        is_alike = isinstance(key, Term) and isinstance(value, Term) and key.sort == value.sort
        return key if field == "me" and is_alike and self._encoder.evaluator.is_node_code else None
