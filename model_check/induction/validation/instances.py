"""Validate a proof's first-order encoding on reachable and arbitrary states of finite instances."""

from __future__ import annotations

import itertools
import random
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial
from typing import NamedTuple, cast

from ....spec.lang.errors import SpecError
from ....spec.lang.model import Model, constants_of, sorts_of
from ....spec.lang.protocol import fields_of, methods_of
from ....spec.lang.values import SubsetOf
from ...backends.codec import Codec, State
from ...backends.fol.signature import EncodingOptions
from ...backends.interpret import Interpreter
from ...explore.system import State as Cells
from ...ir import nodes as n
from ...validation.boundary_states import compare_boundary_states
from ...validation.reference import Arguments, PythonReference
from ..bounded.finite_instance import adapt_model_to_proof
from ..obligations.proof_obligations import VerificationConditions
from ..solving.queries import QueryEncoder
from ..vacuity_witnesses import NonVacuityEvidence
from .branches import BranchCoverage
from .earlier_comparisons import Comparison, EarlierComparisons
from .formulas import FormulaValidator
from .random_states import RandomStateGenerator, random_walks

__all__ = ["ValidationSummary", "validate_proof"]

BASE_CALLS = 600
"""The budget of every proof for additional states, in calls of plain Python."""

SOLVER_WORK_PER_CALL = 2_000
"""A harder proof may spend one more call for this much of the solver's work."""

BINDINGS_PER_CALL = 5
"""Evaluating a formula takes the time of one call for this many bindings of its variables."""

MIN_LARGER = 3


class ValidationSummary(NamedTuple):
    """The number of states compared, the sizes of the larger instance, and how many formulas could
    not be evaluated."""

    states: int = 0
    sizes: Mapping[str, int] = {}
    undetermined: int = 0
    branches: BranchCoverage = BranchCoverage()  # immutable


def validate_proof(
    conditions: VerificationConditions,
    lowering: Callable[[EncodingOptions], QueryEncoder],
    styles: Sequence[EncodingOptions],
    witnesses: NonVacuityEvidence,
    solver_work: int,
    earlier: EarlierComparisons | None = None,
) -> ValidationSummary:
    """Compare a complete proof's formulas, in each of the ``styles`` it used, with plain Python.

    The sample has a step of each action in the proof's own instances, and the initial and deepest
    states of walks in an instance that is larger than all of them. Arbitrary states near these
    follow while the budget lasts, and then boundary states. The ``earlier`` comparisons are not
    repeated, and the new ones are added to them. **Errors** Disagreement.
    """
    chance = random.Random(0)
    instances: dict[int, _InstanceValidator] = {}
    reachable: list[tuple[_InstanceValidator, State]] = []
    for name, (system, cells) in witnesses.enabling.items():
        if id(system) not in instances:
            instances[id(system)] = _InstanceValidator(
                conditions, system.model, lowering, chance, earlier
            )
        instance = instances[id(system)]
        if (state := instance.interpreter_state_to_fields(system, cells)) is not None:
            instance.compare_formulas_in_state(state, styles[0], reachable=True, only=name)
            reachable.append((instance, state))
    larger = _make_larger_instance_validator(conditions, lowering, chance, earlier)
    if larger is not None:
        instances[id(larger)] = larger
        walks = larger.walk_randomly()
        reachable += [(larger, state) for walk in walks for state in walk[:: len(walk) // 4 + 1]]
        for walk in walks[:1]:
            larger.require_invariants(walk[0])
        for style in styles if walks else ():
            larger.compare_formulas_in_state(max(walks, key=len)[-1], style, reachable=True)

    def total_work() -> int:
        return sum(instance.python_call_count for instance in instances.values())

    budget = total_work() + BASE_CALLS + solver_work // SOLVER_WORK_PER_CALL
    for turn in itertools.count() if reachable else ():
        instance, state = reachable[-1] if not turn else chance.choice(reachable)
        changes = (2, 0, 1, len(state))[turn % 4]
        state = instance.arbitrary.mutate_state(state, changes)
        instance.compare_formulas_in_state(
            state, styles[turn // 4 % len(styles)], reachable=not changes
        )
        if total_work() + turn >= budget:
            break
    if reachable:
        instance, state = reachable[-1]
        compare = partial(instance.compare_formulas_in_state, style=styles[0], reachable=False)
        compare_boundary_states(instance.codec, [state], total_work, compare)
    if earlier is not None:
        earlier.save()
    sizes = {} if larger is None else larger.model.sizes
    return ValidationSummary(
        sum(len(instance.states) for instance in instances.values()),
        {sort.__name__: size for sort, size in sizes.items()},
        sum(instance.undetermined for instance in instances.values()),
    )


def _make_larger_instance_validator(
    conditions: VerificationConditions,
    lowering: Callable[[EncodingOptions], QueryEncoder],
    chance: random.Random,
    earlier: EarlierComparisons | None,
) -> _InstanceValidator | None:
    """An instance with more elements of each sort than any of the proof's. It has their quorum
    system if that fits, else majorities. None if constants need values and no instance has any."""
    proof = conditions.proof
    base = next(iter(proof.instances), Model(name=proof.name, protocol=proof.protocol))
    sizes = {
        sort: max([MIN_LARGER, *(model.sizes.get(sort, 0) + 1 for model in proof.instances)])
        for sort in (*sorts_of(proof.protocol), *base.sizes)
        if not issubclass(sort, SubsetOf)
    }
    models = []
    for quorums in (base.quorums, {}):
        model = replace(base, sizes=sizes, quorums=quorums)
        try:
            lawful = all(proof.evaluate_assumptions(model).values())
        except SpecError:
            continue
        models.append(model)
        if lawful:
            break
    return _InstanceValidator(conditions, models[-1], lowering, chance, earlier) if models else None


class _InstanceValidator:
    """The comparisons in one finite instance of a proof."""

    def __init__(
        self,
        conditions: VerificationConditions,
        model: Model,
        lowering: Callable[[EncodingOptions], QueryEncoder],
        chance: random.Random,
        earlier: EarlierComparisons | None = None,
    ) -> None:
        self.conditions, self._lowering, self._random = conditions, lowering, chance
        self.model = replace(
            adapt_model_to_proof(conditions.proof, model), lengths=None, integers=None
        )
        self.codec = Codec(conditions.spec, self.model)
        self.reference = PythonReference(self.model, self.codec)
        self.arbitrary = RandomStateGenerator(self.codec, chance)
        self.validators: dict[EncodingOptions, FormulaValidator] = {}
        self.states: set[State] = set()
        assumptions = conditions.proof.evaluate_assumptions(self.model, self.codec.universe)
        self._lawful = all(assumptions.values())
        self._original = self._reference_without_ghosts()
        self._earlier = earlier
        self._skipped: list[Comparison] = []

    @property
    def python_call_count(self) -> int:
        """The work done so far, in calls of plain Python."""
        bindings = sum(x.structure.work for x in self.validators.values())
        skipped = sum(x.work for x in self._skipped)
        return self.reference.calls + bindings // BINDINGS_PER_CALL + skipped

    @property
    def undetermined(self) -> int:
        """The number of formulas that could not be evaluated."""
        return sum(x.undetermined for x in self.validators.values()) + sum(
            x.undetermined for x in self._skipped
        )

    def interpreter_state_to_fields(self, system: Interpreter, cells: Cells) -> State | None:
        """Convert an interpreter's state, dropping the restart count. Return None if its network
        model differs from the proof's."""
        fields = self.conditions.spec.fields
        if [f.sort for f in system.spec.fields[: len(fields)]] != [f.sort for f in fields]:
            return None
        return system.cells.cells_to_fields(cast("State", cells))[: len(fields)]

    def compare_formulas_in_state(
        self, state: State, style: EncodingOptions, *, reachable: bool, only: str | None = None
    ) -> None:
        """Compare the formulas in a state: all of them, or those of ``only`` one action."""
        first = style not in self.validators
        if first:
            lowering = self._lowering(style)
            # Skipping a comparison must not change the states that are drawn after it.
            chance = self._random if self._earlier is None else random.Random(0)
            self.validators[style] = FormulaValidator(lowering, self.reference, chance)
        validator = self.validators[style]
        self.states.add(state)
        validator.load_state(state)
        if only is None:
            validator.compare_invariants()
        for action in self.conditions.spec.actions:
            if only in (None, action.name):
                steps = self._compare_action(style, action, state)
                if reachable and steps is not None:
                    self._compare_with_ghost_free_protocol(action, state, steps)
        if reachable and only is None:
            self.require_invariants(state)
        if first:
            validator.compare_initial()
            validator.check_assumptions_and_axioms()
        if only is None:
            validator.check_defining_axioms()

    def _compare_action(
        self, style: EncodingOptions, action: n.Action, state: State
    ) -> Mapping[Arguments, State] | None:
        """As :meth:`.FormulaValidator.compare_action`, unless an earlier run has done the same."""
        validator, earlier = self.validators[style], self._earlier
        if earlier is None or not earlier.enabled:
            return validator.compare_action(action)
        key, in_python = earlier.run_in_python(self._uncounted_reference, style, action, state)
        if key is not None and (known := earlier.known.get(key)) is not None:
            earlier.passed[key] = known
            self._skipped.append(known)
            return in_python.targets if known.has_steps else None
        work, undetermined = self.python_call_count, self.undetermined
        steps = validator.compare_action(action)
        if key is not None:
            earlier.passed[key] = Comparison(
                self.python_call_count - work, self.undetermined - undetermined, steps is not None
            )
        return steps

    @cached_property
    def _uncounted_reference(self) -> PythonReference:
        return PythonReference(self.model, self.codec)

    def require_invariants(self, state: State) -> None:
        """Check that the proved invariants hold in a reachable state, also without ghost fields."""
        proved = [(self.reference, name, state) for name in self.conditions.invariants_by_name]
        if self._original is not None:
            goals = (
                name for name in self.conditions.goals if name in self.conditions.invariants_by_name
            )
            proved += [(self._original, name, self._erase_ghost_fields(state)) for name in goals]
        for reference, name, its_state in proved if self._lawful else ():
            value = reference.holds(name, its_state)
            if isinstance(value, SpecError):
                raise reference.python_only_error(value, "the proof", its_state)
            if not value:
                sizes = self._format_sizes()
                what = f"{name} was proved, but is False in a reachable state of {sizes}"
                raise reference.disagreement_error(
                    what, reference.protocol_member_span(name), its_state
                )

    def _format_sizes(self) -> str:
        return ", ".join(f"{sort.__name__}={size}" for sort, size in self.model.sizes.items())

    # -------------------------------------------------------------------------------- walks
    def walk_randomly(self) -> list[list[State]]:
        """Return the states of some random walks."""
        walks: list[list[State]] = []
        try:
            walks += (
                x.states for x in random_walks(self.conditions.spec, self.model, self._random)
            )
        except SpecError as error:
            if self._lawful:  # definedness was proved
                state = walks[-1][-1] if walks else None
                raise self.reference.python_only_error(error, "the proof", state) from None
        return walks

    # ------------------------------------------------------------------------------- ghosts
    def _reference_without_ghosts(self) -> PythonReference | None:
        """Return the reference for the protocol without ghost fields, if the proof extends one."""
        proof, spec, codec = self.conditions.proof, self.conditions.spec, self.codec
        if proof.of is proof.protocol:
            return None
        known = constants_of(proof.of)
        constants = {name: x for name, x in self.model.constants.items() if name in known}
        model = replace(self.model, protocol=proof.of, constants=constants, fairness=())
        own = replace(spec, fields=tuple(map(spec.field, fields_of(proof.of))))
        same = Codec(own, self.model, universe=codec.universe, records=codec.records)
        return PythonReference(model, same)

    def _erase_ghost_fields(self, state: State) -> State:
        assert self._original is not None
        values = dict(zip((f.name for f in self.conditions.spec.fields), state, strict=True))
        return tuple(values[f.name] for f in self._original.spec.fields)

    def _compare_with_ghost_free_protocol(
        self, action: n.Action, state: State, steps: Mapping[Arguments, State]
    ) -> None:
        """Check that the protocol has the same steps without its ghost fields."""
        original = self._original
        if original is None:
            return
        if action.added is None and action.name not in methods_of(
            original.model.protocol, "action"
        ):
            return
        erased = {
            arguments: self._erase_ghost_fields(target) for arguments, target in steps.items()
        }
        engine = f"{self.model.protocol.__name__}, which is what was proved"
        try:
            original.compare_steps(action, self._erase_ghost_fields(state), erased, engine)
        except SpecError as error:
            raise original.python_only_error(
                error, engine, self._erase_ghost_fields(state)
            ) from None
