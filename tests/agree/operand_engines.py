"""Run the programs of :mod:`.operand_programs` in each engine, one program and state at a time.

Each function returns, for each program, what it stores in ``out`` for each value of ``n``.
"""

from __future__ import annotations

import random
from collections.abc import Callable, Iterator
from functools import partial

from ballotproof.model_check.backends.circuit.action_encoder import ActionEncoder
from ballotproof.model_check.backends.circuit.circuit import TRUE, Circuit
from ballotproof.model_check.backends.codec import Codec
from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import SearchContext
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.induction.validation.finite_structure import FormulaNotEvaluableError
from ballotproof.model_check.induction.validation.formulas import FormulaValidator
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir.sorts import INT
from ballotproof.model_check.native.lower.adaptive_bounds import Bounds
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.program.program_cache import NO_CACHE, ProgramCache
from ballotproof.model_check.native.search.breadth_first_search import search_with_widening
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects
from ballotproof.model_check.validation.bit_parallel_simulation import BitParallelSimulation
from ballotproof.model_check.validation.reference import PythonReference
from ballotproof.spec.lang import Model, Proof
from ballotproof.spec.lang.errors import InternalError, SpecError, Unsupported
from ballotproof.spec.lang.execute import Execution, Snapshot

from .step_engine import StepEngine

__all__ = ["ENGINES", "RAISES", "UNSUPPORTED", "plain_python", "sample_states"]

RAISES, UNSUPPORTED = "raises", "unsupported"
OUT = 2
"""The position of the field ``out``, after ``program`` and ``enabled``."""

Results = list[list[object]]


def sample_states(execution: Execution) -> list[Snapshot]:
    """Return an initial state for each value of ``n``, in order."""
    return [*execution.initial()][:3]


def _tabulate(model: Model, count: int, run: Callable[[int, Snapshot], object]) -> Results:
    """Run each program in the states that enable it."""
    states = sample_states(Execution(model))

    def outcome(number: int, state: Snapshot) -> object:
        try:
            return run(number, (number, True, *state[OUT:]))
        except Unsupported:
            return UNSUPPORTED
        except (SpecError, InternalError):  # the latter where plain Python does not raise
            return RAISES

    return [[outcome(number, state) for state in states] for number in range(count)]


def plain_python(model: Model, count: int) -> Results:
    steps_of = Execution(model).steps_of
    return _tabulate(model, count, lambda k, state: next(steps_of(f"p{k}", state)).state[OUT])


def _interpreter(spec: n.Spec, model: Model, count: int) -> Results:
    system = Interpreter(spec, model)

    def run(_: int, state: Snapshot) -> object:
        (step,) = system.successors(system.encode(state))
        return system.decode(step.target)[OUT]

    return _tabulate(model, count, run)


def _inlined(spec: n.Spec, model: Model, count: int) -> Results:
    return _interpreter(inline(inline_effects(spec)), model, count)


class _RoomyBounds(Bounds):
    """Bounds that fit the programs' values, so that the code stops only for a run-time error."""

    def capacity(self, place: str) -> int:
        return self.room.setdefault(place, 6)

    def int_range(self, place: str) -> tuple[int, int]:
        return self.low.setdefault(place, -4), self.high.setdefault(place, 7)


def _native(spec: n.Spec, model: Model, count: int, *, compiled: bool = False) -> Results:
    """Search the model, which enables no program, and then expand other states with its code."""
    system = Interpreter(spec, model)
    code = partial(CompiledProgram, cache=False) if compiled else InterpretedProgram
    bounds, claims = _RoomyBounds(), PropertyChecker(system, deadlock=False)
    try:
        programs = ProgramCache(system, NO_CACHE)
        found = search_with_widening(system, claims, SearchContext(), code, bounds, None, programs)
    except Unsupported:
        return _tabulate(model, count, lambda *_: UNSUPPORTED)

    def run(_: int, state: Snapshot) -> object:
        assert found.samples.probe is not None
        expansion = found.samples.probe.expand([system.encode(state)])
        if expansion is None:
            return RAISES
        assert sum(expansion.steps.values()) == 1
        return any(system.decode(target)[OUT] for target in expansion.targets)

    return _tabulate(model, count, run)


def _step(spec: n.Spec, model: Model, count: int) -> Results:
    program = StepEngine(spec, Interpreter(spec, model))

    def run(_: int, state: Snapshot) -> object:
        if (steps := program.successors(program.codec.encode_state(state))) is None:
            return RAISES
        ((*_, target),) = steps
        return bool(target[OUT])

    return _tabulate(model, count, run)


def _circuit(spec: n.Spec, model: Model, count: int) -> Results:
    """Encode each action for a state that inputs select, so that not everything is a constant."""
    plain, codec, circuit = inline(inline_effects(spec)), Interpreter(spec, model).codec, Circuit()
    encoder = ActionEncoder(plain, codec, circuit, stops_early=True)
    options = [(circuit.new_input(), x) for x in encoder.initial_outcomes()][:3]
    state = encoder.multiplex_next_state(options, None)
    simulation = BitParallelSimulation(circuit)
    for lane, (selector, _) in enumerate(options):
        simulation.set_input_true_in_lane(selector, lane)

    def results() -> Iterator[list[object]]:
        for number, action in enumerate(plain.actions[1 : count + 1]):
            given = {**state, "enabled": TRUE, "program": encoder.values.constant(INT, number)}
            encoder.pop_runtime_error_literal()
            try:
                steps = list(encoder.action_outcomes(action, given))
            except Unsupported:
                yield [UNSUPPORTED]
                continue
            error = encoder.pop_runtime_error_literal()
            yield [
                RAISES if true(error) else any(true(x.state["out"]) for x in steps)
                for true in (partial(simulation.is_true, lane) for lane in range(len(options)))
            ]

    return list(results())


def _first_order(spec: n.Spec, model: Model, count: int) -> Results:
    """Evaluate the formulas of each action. It raises where its definedness obligation is false."""
    proof = Proof(name="any size", protocol=model.protocol, of=model.protocol, instances=[model])
    conditions = generate_obligations(proof)
    reference = PythonReference(model, Codec(conditions.spec, model))
    encoder = QueryEncoder(conditions, EncodingOptions())
    validator = FormulaValidator(encoder, reference, random.Random(0))

    def run(number: int, state: Snapshot) -> object:
        action = conditions.spec.actions[number + 1]
        encoder.action_cases(action)
        validator.load_state(tuple(reference.codec.encode_state(state)))
        try:
            if not validator._definedness_obligation_holds(action, None):
                return RAISES
            return any(
                target[OUT] for *_, target in validator._solve_for_action_steps(action).values()
            )
        except FormulaNotEvaluableError:
            return UNSUPPORTED

    return _tabulate(model, count, run)


ENGINES: dict[str, Callable[[n.Spec, Model, int], Results]] = {
    "interpreter": _interpreter,
    "inlined": _inlined,
    "native": _native,
    "compiled": partial(_native, compiled=True),
    "step": _step,
    "circuit": _circuit,
    "first-order": _first_order,
}
