"""A finite instance in which the constants and the quorums are unknown, like the state.

Only the sizes of the sorts are fixed. Constants and the members of each quorum become fields that
no action changes, and the assumptions constrain them. So one instance covers every ring and every
quorum system of its size, as the proof for every size must. One circuit encodes all steps;
:mod:`.consecution` searches it for counterexamples to induction, and :mod:`.simulation` runs it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Mapping, Sequence
from functools import cache, cached_property
from itertools import combinations, pairwise, product
from operator import add
from typing import NamedTuple

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Unsupported
from ....spec.lang.model import Model, sorts_of
from ....spec.lang.values import Universe
from ...backends.circuit.action_encoder import State
from ...backends.circuit.circuit import FALSE, TRUE, Circuit, Literal
from ...backends.circuit.solver import SatAnswer, SatSolver, create_solver
from ...backends.codec import Codec, Value
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from ..bounded.finite_instance import fastest_installed_sat_solver
from ..obligations.proof_obligations import VerificationConditions
from .bit_parallel import evaluator_of_state
from .factored_values import Box, Entry, FactoredEncoder, unbox
from .generalisation import (
    MAX_WEIGHT,
    declare_quorum_members_field,
    total_weight_field,
    weights_field,
)
from .int_kinds import IntKind, Shape
from .lemma import RELATIONS, Claim, Lemma, VariableComparison
from .predicates import Predicate
from .state_variables import StateUpdate, StateVariable, StateVariableFactory
from .vocabulary import PredicateVocabulary
from .whole_values import VariableSort, WholeValues, is_ordered
from .work import WorkMeter

__all__ = ["DEFINED", "EncodedInstance", "EncodedStep", "InstanceSizes"]

DEFINED = "/defined"
"""The claim that no action or invariant raises an error."""

MAX_STEPS = 8_000


class InstanceSizes(NamedTuple):
    """The size of each sort by name, the ints beyond each kind's own range, the longest
    sequence, and the number of values of each tuple that is kept whole."""

    sizes: Mapping[str, int]
    more_integers: int = 0
    lengths: int = 2
    ballots: int = 3

    @property
    def ints_below(self) -> int:
        """How far a stored int can be below its kind's range."""
        return max(1, self.more_integers)


@dataclass(frozen=True, slots=True)
class EncodedStep:
    """An action with its arguments. ``changes`` has the new value of each input that it writes."""

    action: n.Action
    arguments: tuple[Value, ...]
    enabled: Literal
    changes: Mapping[int, Literal]


class EncodedInstance:
    """The encoding of a proof for some bounds. Building it stops at the deadline of ``circuit``.

    **Errors** Unsupported when the instance is too large.
    """

    def __init__(
        self,
        conditions: VerificationConditions,
        vocabulary: PredicateVocabulary,
        bounds: InstanceSizes,
        circuit: Circuit,
        meter: WorkMeter | None = None,
    ) -> None:
        self.conditions, self.vocabulary = conditions, vocabulary
        self.bounds, self.circuit = bounds, circuit
        self.meter = meter or WorkMeter()
        self.meter.circuits.append(circuit)
        self.protocol = vocabulary.protocol
        self.spec, self.subsets = self.protocol.spec, self.protocol.subsets
        self._properties = {p.name: p for p in self.spec.properties}
        cls = conditions.proof.protocol
        elements = {x: tuple(range(bounds.sizes.get(x.__name__, 1))) for x in sorts_of(cls)}
        self.codec = Codec(self.spec, Model(name="", protocol=cls), universe=Universe(elements))
        self.encoder = FactoredEncoder(self.spec, self.codec, circuit)
        self.tables = self.encoder.algebra.tables
        self._ascending: list[Literal] = []
        self._factory, self._variables, self.parameter_inputs = self._create_state()
        self.encoder.is_wide, self.inputs = self._factory.is_wide, self._factory.inputs
        self.before = {name: x.value for name, x in self._variables.items()}
        self.admissible, self.without_intersection = self._encode_assumptions()
        self.initial_steps = self._encode_steps(self.spec.init)
        self.encoder.pop_runtime_error_literal()
        self.steps = [x for action in self.spec.actions for x in self._encode_steps(action)]
        self.error = self.encoder.pop_runtime_error_literal()
        self.invariant_errors: dict[Claim, Literal] = {}
        for name in conditions.invariants_by_name:
            self.encoder.encode_property(self._properties[name].value, self.before, None)
            self.invariant_errors[name] = self.encoder.pop_runtime_error_literal()
        self.size = len(circuit) + 10 * len(self.steps)
        """A measure of the work that the encoding took."""
        self.predicate_errors: dict[Predicate, Literal] = {}
        self.ground_atoms = cache(self._encode_ground_atoms)
        self.assignments = cache(self._list_assignments)
        self._holds: dict[Claim, Literal] = {}

    def _create_state(self) -> tuple[StateVariableFactory, dict[str, StateVariable], list[int]]:
        """Return a factory, the variable of each field, and the inputs that no action changes."""
        kinds = self.protocol.kinds
        factory = StateVariableFactory(
            self.encoder.algebra,
            self.codec,
            kinds,
            self.ints_of,
            self.bounds.lengths,
            self.protocol.routes,
        )
        for whole in filter(is_ordered, self.protocol.wholes.values()):
            assert not isinstance(whole.of, s.SeqSort)
            self._ascending.append(factory.create_table(whole.of, self.bounds.ballots))

        def create(fields: Sequence[n.FieldDecl]) -> dict[str, StateVariable]:
            return {
                f.name: factory.create(f.sort, kinds.of_field(f.name), is_field=True)
                for f in fields
            }

        made = create(self.protocol.parameters)
        for sort in self.protocol.weighted:
            weights = [factory.one_of(range(1, MAX_WEIGHT + 1)) for _ in self.values_of(sort)]
            made[weights_field(sort).name] = factory.map_of(weights)
            made[total_weight_field(sort).name] = factory.one_of(
                range(1, MAX_WEIGHT * len(weights) + 1)
            )
        parameters = list(factory.inputs)
        return factory, made | create(self.conditions.spec.fields), parameters

    def values_of(self, sort: VariableSort) -> Sequence[Value]:
        """Return the values of a variable."""
        if isinstance(sort, WholeValues):
            return self._factory.all_values(sort.of, Shape())
        return (
            self.ints_of(sort) if isinstance(sort, IntKind) else range(self.codec.sort_size(sort))
        )

    def ints_of(self, sort: IntKind) -> range:
        """Return the ints of a kind. A stored one can be below the kind's range, so that a proof
        that rests on the lower bound has to state it."""
        high = sort.high + (self.bounds.lengths if sort.is_index else self.bounds.more_integers)
        if (clocks := self.protocol.clocks) is not None and sort == clocks.kind:
            high = clocks.horizon + self.bounds.more_integers
        if sort.counted is not None:
            weight = MAX_WEIGHT if sort.counted in self.protocol.weighted else 1
            high = max(high, weight * self.codec.sort_size(sort.counted))
        return range(sort.low - sort.is_stored * self.bounds.ints_below, high + 1)

    def _encode_assumptions(self) -> tuple[Literal, Literal]:
        """Encode all assumptions, and those that say nothing about how quorums intersect."""
        c, values = self.circuit, self.encoder.values
        about = {declare_quorum_members_field(x).name for x in self.subsets}
        about |= {total_weight_field(x).name for x in self.protocol.weighted}
        quorum: list[Literal] = []
        others = list(self._ascending)
        for p in self.spec.properties_of_kind(n.PropertyKind.ASSUMPTION):
            (quorum if about & walk.fields_read(p.body) else others).append(
                self._encode_property(p.name, self.before)
            )
        for sort in self.subsets:
            if sort.intersecting:
                sets = self.before[declare_quorum_members_field(sort).name]
                others += [c.or_all(q.values()) for q in sets]
                quorum += [
                    c.or_all([c.and_(q[x], r[x]) for x in q]) for q, r in combinations(sets, 2)
                ]
        for nodes in self.protocol.weighted:
            total = {0: TRUE}
            for weight in self.before[weights_field(nodes).name]:
                total = values.map_case_pairs(total, weight, add)
            quorum.append(
                values.equality_literal(total, self.before[total_weight_field(nodes).name], s.INT)
            )
        return c.and_all([*quorum, *others]), c.and_all(others)

    def _encode_property(self, name: str, state: State, after: State | None = None) -> Literal:
        value = self.encoder.encode_property(self._properties[name].value, state, after)
        return self.circuit.and_(value, self.encoder.pop_runtime_error_literal() ^ 1)

    # ------------------------------------------------------------------------------------ steps
    def _encode_steps(self, action: n.Action) -> list[EncodedStep]:
        """Encode each choice of arguments. A step that leaves the bounds is not enabled."""
        made = []
        for outcome in self.encoder.action_outcomes(action, self.before):
            update = StateUpdate(self.circuit)
            for name, x in self._variables.items():
                x.store(outcome.state[name], TRUE, update)
            enabled = self.circuit.and_(outcome.enabled, self.circuit.or_all(update.overflows) ^ 1)
            if enabled != FALSE:
                made.append(EncodedStep(action, outcome.arguments, enabled, update.changes))
            if len(made) > MAX_STEPS:
                raise Unsupported(f"the action {action.name} has too many choices of arguments")
        return made

    def is_canonical(self, step: EncodedStep) -> bool:
        """Return whether a step is the first of those that differ only by a permutation of elements
        or slots. Claims and assumptions are symmetric, so they have the same counterexamples.
        An order that only breaks ties is ignored, which may lose one."""
        slots = self._factory.slots
        elements: list[tuple[Hashable, int]] = [slots[x] for x in step.arguments if x in slots]
        elements += [
            x for x in self.sort_elements_in_arguments(step) if not self.protocol.is_ordered(x[0])
        ]
        seen: Counter[Hashable] = Counter()
        for sort, x in elements:
            if x > seen[sort]:
                return False
            seen[sort] = max(seen[sort], x + 1)
        return True

    def sort_elements_in_arguments(self, step: EncodedStep) -> list[tuple[s.Sort, int]]:
        """Return the elements in the arguments of a step, apart from those within collections."""
        sorts = [p.sort for p in step.action.parameters]
        work = list(zip(sorts, step.arguments, strict=True))[::-1]
        found: list[tuple[s.Sort, int]] = []
        while work:
            sort, x = work.pop()
            if isinstance(x, Box):
                continue
            if isinstance(x, Entry):
                found.append((s.INT, x.position))
            elif isinstance(sort, s.ElementSort | s.SubsetSort | s.IntSort):
                found.append((sort, x))
            elif isinstance(sort, s.OptionSort):
                work += [] if x is None else [(sort.of, x)]
            elif isinstance(sort, s.TupleSort):
                work += reversed(list(zip(sort.items, x, strict=True)))
            elif s.record_alternatives(sort):
                parts = [part for _, part in self.codec.records[x[0]].fields]
                work += reversed(list(zip(parts, x[1:], strict=True)))
        return found

    def make_solver(self, *required: Literal) -> SatSolver:
        """Return a new solver whose models are the valid states in which some literals hold."""
        solver = create_solver(self.circuit, fastest_installed_sat_solver())
        solver.add_clauses([*self._factory.clauses, *([x] for x in required)])
        return solver

    def decode(self, value: Value, state: Mapping[int, int]) -> Value:
        """Return what a value with boxes is in a state."""
        return unbox(value, evaluator_of_state(self.circuit, state))

    def decode_field(self, field: n.FieldDecl, state: Mapping[int, int]) -> Value:
        """Return the value of a field, as the interpreter has it."""
        return self.decode(Box(field.sort, self.before[field.name]), state)

    def is_true(self, literal: Literal, state: Mapping[int, int]) -> bool:
        """Return the value of a literal in a state."""
        return evaluator_of_state(self.circuit, state)(literal)

    def has_distinct_quorums(self, state: Mapping[int, int]) -> bool:
        """Return whether no two quorums of a sort have the same members in a state."""
        return self.is_true(self.encode_distinct_quorums(), state)

    @cached_property
    def step_invariants(self) -> tuple[dict[str, Literal], list[int]]:
        """The step invariants over the state and a second one, and the inputs of the second."""
        if not self.conditions.steps:
            return {}, []
        factory, variables, _ = self._create_state()
        after = {name: x.value for name, x in variables.items()}
        names = [p.name for p in self.conditions.steps]
        return {x: self._encode_property(x, self.before, after) for x in names}, factory.inputs

    # ----------------------------------------------------------------------------------- claims
    def sort_size(self, sort: VariableSort) -> int:
        """Return the number of values that a variable of this sort takes."""
        return len(self.values_of(sort))

    def _encode_ground_atoms(self, p: Predicate) -> dict[tuple[int, ...], Literal]:
        """Encode a predicate for all arguments, which are given by their positions."""
        formula, made = self.vocabulary.formulas[p], {}
        constant = self.encoder.values.constant
        values = [
            [constant(x.of if isinstance(x, WholeValues) else x, v) for v in self.values_of(x)]
            for x in p.sorts
        ]
        self.encoder.path = TRUE
        for places in product(*(range(len(x)) for x in values)):
            names = {name: x[i] for name, x, i in zip(formula.names, values, places, strict=True)}
            made[places] = self.encoder.encode(formula.body, names, self.before)
        self.predicate_errors[p] = self.encoder.pop_runtime_error_literal()
        return made

    def is_always_defined(self, p: Predicate) -> bool:
        """Return whether a predicate raises no error in any state."""
        self.ground_atoms(p)
        error = self.predicate_errors[p]
        return error == FALSE or self._states.solve(error) is SatAnswer.UNSATISFIABLE

    @cached_property
    def _states(self) -> SatSolver:
        return self.make_solver(self.admissible)

    def _list_assignments(
        self,
        sorts: tuple[VariableSort, ...],
        constraints: tuple[VariableComparison, ...],
        ranged: tuple[int, ...],
    ) -> list[tuple[int, ...]]:
        """Return the values of some variables that satisfy their constraints."""
        made: list[tuple[int, ...]] = [()]
        for k, sort in enumerate(sorts):
            values = range(self.bounds.ints_below if k in ranged else 0, self.sort_size(sort))
            made = [(*x, v) for x in made for v in values]
            for i, relation, j in constraints:
                if max(i, j) == k:
                    made = [x for x in made if RELATIONS[relation](x[i], x[j])]
        return made

    def _encode_lemma(self, lemma: Lemma) -> Literal:
        parts = [(self.ground_atoms(p), xs, not value) for p, xs, value in lemma.literals]
        cubes = [
            self.circuit.and_all(
                [atoms[tuple([x[i] for i in xs])] ^ flip for atoms, xs, flip in parts]
            )
            for x in self.assignments(lemma.sorts, lemma.constraints, tuple(lemma.ranged))
        ]
        return self.circuit.or_all(cubes) ^ 1

    def encode_invariant_holds(self, claim: Claim) -> Literal:
        """Encode that an invariant holds in the state; true of other claims."""
        if claim not in self._holds:
            if isinstance(claim, Lemma):
                self._holds[claim] = self._encode_lemma(claim)
            elif claim in self.conditions.invariants_by_name:
                self._holds[claim] = self._encode_property(claim, self.before)
            else:
                self._holds[claim] = TRUE
        return self._holds[claim]

    def encode_usable_tables(self) -> Literal:
        """Encode that walks can use the tables: there is an initial state, and counting up from
        the least literal reaches each entry's first int."""
        c, kinds, algebra = self.circuit, self.protocol.kinds, self.encoder.algebra
        parts = [c.or_all([x.enabled for x in self.initial_steps])] if self.tables else []
        for sort, entries in self.tables.items():
            assert isinstance(sort, s.RecordSort | s.TupleSort)
            own = kinds.parts_of(sort, kinds.of_whole(sort))
            at = next(i for i, (x, _) in enumerate(own) if x == s.INT)
            ints = [algebra.constant(s.INT, x[at - len(own)]) for x in entries]
            ints.insert(0, {kinds.kind_of(own[at][1]).low: TRUE})
            for x, y in pairwise(ints):
                parts.append(algebra.relation_literal(x, y, lambda v, w: v <= w <= v + 1))
        return c.and_all(parts)

    def encode_unit_weights(self) -> Literal:
        """Encode that each node stands only for itself."""
        fields = (self.before[weights_field(x).name] for x in self.protocol.weighted)
        return self.circuit.and_all([weight[1] for x in fields for weight in x])

    def encode_distinct_quorums(self) -> Literal:
        """Encode that no two quorums of a sort have the same members, as in a model."""
        equal = [
            self.encoder.values.equality_literal(q, r, s.SetSort(sort.of))
            for sort in self.subsets
            for q, r in combinations(self.before[declare_quorum_members_field(sort).name], 2)
        ]
        return self.circuit.or_all(equal) ^ 1
