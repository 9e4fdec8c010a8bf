"""Turn what happens in an instance with unknown constants into a model, and replay it there."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import SpecError
from ....spec.lang.model import Model, sorts_of
from ....spec.lang.quorum import explicit
from ....spec.lang.restriction import IMPORTED_FROM
from ....spec.lang.values import SubsetOf
from ...answers.counterexample import Behaviour, behaviour_from_path
from ...backends.codec import Value
from ...backends.interpret import Interpreter
from ...explore.property_checks import PropertyKind
from ...explore.search import Finding, Path
from ...explore.shorten_counterexample import shorten
from ...frontend.read import read_for_proof
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir.walk import map_spec_expressions, may_raise_error, subexpressions
from ..bounded.finite_instance import adapt_model_to_proof
from ..vacuity_witnesses import InvariantViolation
from .consecution import Counterexample
from .generalisation import declare_quorum_members_field
from .instance_encoding import DEFINED, EncodedInstance, EncodedStep
from .search import RandomWalkViolationError
from .simulation import RandomWalkBatch, iterate_set_bit_positions

__all__ = [
    "build_model_with_concrete_constants",
    "explain_failed_replay",
    "models_covering_actions",
    "replay_counterexample",
    "replay_violation",
]

MAX_REPLAYS = 8
LOOSE_BOUND = 9
"""The value of a bound that the search has ignored: above the ints of any instance."""


def build_model_with_concrete_constants(
    instance: EncodedInstance, state: Mapping[int, int], loose: Collection[str] = ()
) -> Model:
    """Return the model that has the sizes of an instance, and the parameters of one state,
    except for the bounds ``loose``."""
    proof = instance.conditions.proof
    classes = {x.__name__: x for x in sorts_of(proof.protocol)}
    sizes = {
        x: instance.bounds.sizes.get(name, 1)
        for name, x in classes.items()
        if not issubclass(x, SubsetOf)
    }
    said = [f"{x.__name__}={size}" for x, size in sizes.items()]
    quorums: dict[Any, Any] = {}
    for sort in instance.subsets:
        if sort.name in instance.bounds.sizes:
            sets = [
                sorted(i + 1 for i in q)
                for q in instance.decode_field(declare_quorum_members_field(sort), state)
            ]
            quorums[classes[sort.name]] = explicit(*sets)
            said.append(f"{sort.name}={sets}")

    def convert(sort: s.Sort, x: Value) -> Any:
        match sort:
            case s.ElementSort() | s.SubsetSort():
                return x + classes[sort.name].origin
            case s.SetSort():
                return {convert(sort.of, y) for y in x}
            case s.SeqSort():
                return tuple(convert(sort.of, y) for y in x)
            case s.TupleSort():
                return tuple(map(convert, sort.items, x))
            case s.MapSort():
                pairs = zip(instance.codec.all_values(sort.key), x, strict=True)
                return {convert(sort.key, k): convert(sort.value, y) for k, y in pairs}
            case s.OptionSort():
                return None if x is None else convert(sort.of, x)
            case _:
                return instance.codec.decode(sort, x)

    constants = {
        name: convert(sort, instance.decode_field(n.FieldDecl(name, sort), state))
        for name, sort in instance.spec.constants
    }
    constants |= dict.fromkeys(sorted(loose), LOOSE_BOUND)
    said += [f"{name}={value}" for name, value in constants.items()]
    model = Model(
        name=", ".join(said) or "the only instance",
        protocol=proof.protocol,
        sizes=sizes,
        quorums=quorums,
        constants=constants,
    )
    return adapt_model_to_proof(proof, model)


def models_covering_actions(instance: EncodedInstance, walks: RandomWalkBatch) -> list[Model]:
    """Return the models of a few walks that together take every action that any walk takes."""
    left, made = list(walks.walks_by_action().values()) or [walks.samples.present % (1 << 64)], []
    while left:
        chosen = left[0]
        for who in left:
            chosen = chosen & who or chosen
        walk = next(iterate_set_bit_positions(chosen))
        made.append(
            build_model_with_concrete_constants(
                instance, walks.samples.true_inputs_of_state(walks.start_of(walk))
            )
        )
        left = [who for who in left if not who >> walk & 1]
    return made


def replay_violation(found: RandomWalkViolationError) -> InvariantViolation | None:
    """Replay a walk with the interpreter and shorten it; None if it violates nothing there.

    **Errors** SpecError if the walk ends in a run-time error.
    """
    for position, _ in zip(
        iterate_set_bit_positions(found.states), range(MAX_REPLAYS), strict=False
    ):
        steps = found.walks.steps_leading_to_state(position)
        model = build_model_with_concrete_constants(
            found.instance, found.walks.samples.true_inputs_of_state(position)
        )
        if model.restarts:
            model = replace(model, restarts=max(1, sum(bool(x.action.added) for x in steps)))
        system = Interpreter(read_for_proof(model), model)
        for initial in system.initial():
            try:
                finding = _replay_steps(system, Path(initial), steps, found.claim)
            except SpecError as error:
                raise _in_terms_of_module(error, model) from None
            if finding:
                path = shorten(system, finding).path
                assert path is not None
                return InvariantViolation((found.claim,), model, behaviour_from_path(system, path))
    return None


def _in_terms_of_module(error: SpecError, model: Model) -> SpecError:
    """Reword a run-time error of a protocol that was imported from TLA+, and name its constants."""
    if not any(x in IMPORTED_FROM for x in model.protocol.__mro__):
        return error
    sizes = (f"{sort.__name__}={size}" for sort, size in model.sizes.items())
    constants = ", ".join((*sizes, *(f"{k}={x}" for k, x in model.constants.items())))
    is_choice = error.code == Diagnostic.MIN_OF_EMPTY.code
    problem = "a CHOOSE has no candidate" if is_choice else error.message
    advice = "exclude these constants with an ASSUME, or guard the expression"
    return SpecError(error.code, f"{problem} in the instance `{constants}`", advice, error.span)


def explain_failed_replay(found: RandomWalkViolationError) -> str:
    """Say why a walk violates a claim in the circuit, but not in a model.

    The circuit is as general as a proof: two quorums may have the same members, and the condition
    of a quantifier is evaluated for every element, where Python stops at the one that decides it.
    """
    instance, claim = found.instance, found.claim
    subject = "an action" if claim == DEFINED else claim
    state = found.walks.samples.true_inputs_of_state(next(iterate_set_bit_positions(found.states)))
    if not instance.has_distinct_quorums(state):
        sorts = " or ".join(sort.name for sort in instance.subsets)
        return f"{subject} fails if two elements of {sorts} have the same members"
    spec = instance.spec
    methods = spec.actions if claim == DEFINED else [p for p in spec.properties if p.name == claim]
    folds = (e for x in methods for e in subexpressions(x.body) if isinstance(e, n.Fold))
    if any(e.op in (n.FoldOp.ALL, n.FoldOp.ANY) and may_raise_error(e) for e in folds):
        return (
            f"in {subject}, the condition of `all` or `any` raises an error for an element after "
            "the one that decides it; a proof covers every order, so guard the condition"
        )
    return f"a random walk violates {claim}, but could not be replayed"


def _replay_steps(
    system: Interpreter, path: Path, steps: Sequence[EncodedStep], claim: str
) -> Finding | None:
    for step in steps:
        longer = path.extended_by_action(system, step.action.name, step.arguments)
        if longer is None:
            return None
        path = longer
    if claim == DEFINED:
        system.successors(path.last)
    elif claim in system.broken_invariants(path.last):
        return Finding(PropertyKind.INVARIANT, claim, path)
    elif path.steps and claim in system.broken_step_invariants(path.states()[-2], path.last):
        return Finding(PropertyKind.STEP_INVARIANT, claim, path)
    return None


def replay_counterexample(cti: Counterexample) -> tuple[Model, Behaviour]:
    """Return a counterexample to induction as a behaviour of one step, or of one state."""
    instance = cti.instance
    loose = instance.protocol.dropped_bounds
    model = replace(build_model_with_concrete_constants(instance, cti.before, loose), assume=False)
    spec = instance.conditions.spec
    if (clocks := instance.protocol.clocks) is not None:
        spec = map_spec_expressions(clocks.shorten, spec)
        model = replace(model, name=", ".join([model.name, *clocks.describe()]))
    # The state need not be reachable, so an error of another step is no mistake of the protocol.
    taken = tuple(x for x in spec.actions if cti.step and x.name == cti.step.action.name)
    system = Interpreter(replace(spec, actions=taken or spec.actions), replace(model, restarts=0))
    state = cti.after if cti.is_initial else cti.before
    fields = tuple(instance.decode_field(f, state) for f in instance.conditions.spec.fields)
    path = Path(system.cells.fields_to_cells(fields))
    if cti.step is not None and not cti.is_initial and cti.claim != DEFINED:
        arguments = instance.decode(cti.step.arguments, state)
        with suppress(SpecError):  # of the same action with other arguments
            path = path.extended_by_action(system, cti.step.action.name, arguments) or path
    return model, behaviour_from_path(system, path)
