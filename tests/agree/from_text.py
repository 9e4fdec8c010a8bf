"""Differential testing that starts from source text, and not from what the IR can express.

Each seed gives a module: written from Python's grammar (:mod:`.random_python`) or around a
first-order form (:mod:`.first_order_forms`), or a shipped specification with a mutated syntax tree
(:mod:`..diagnostics.mutants`). The front end must refuse
it with a diagnostic, or the interpreter must agree with plain Python on the successors, property
values and run-time errors of a bounded number of states. Some modules also go through ``prove``,
and whatever is proved is searched for a violation in plain Python at the sizes 1 to 4.
"""

from __future__ import annotations

import ast
import warnings
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import cache
from pathlib import Path
from random import Random
from unittest.mock import patch

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.backends.plain_python import PlainPythonSystem
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction import vacuity_witnesses
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.ir.wellformed import LoweringStage, check_wellformed
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.spec import lang
from ballotproof.spec.lang import Model, Proof
from ballotproof.spec.lang.errors import SpecError, Unsupported
from ballotproof.spec.lang.model import evaluate_assumptions

from ..diagnostics.mutants import mutant, specifications
from . import first_order_forms
from .random_python import written
from .settings import quickly
from .step_engine import compare_steps
from .test_native import agree
from .two_engines import Disagreement, Stricter, compare, loaded

__all__ = ["outcomes", "text_of"]

MUTATED, PROVABLE = 0.08, 0.24
"""The shares of mutated shipped specifications, and of those written to be proved."""
FORMS = 10
"""One seed in every ``FORMS`` is a text of :mod:`.first_order_forms`."""
IDIOMS = (2, 4)
"""The last digits of the seeds whose texts also have mutable values, jumps and more built-ins."""
STATES = 8
"""The number of states that are compared."""
SEARCHED = 200
"""The states expanded at each size after a proof: for nine in ten, that is all of them."""
LARGEST = 3_000
"""A state that prints longer is checked but not expanded: a list can double with each step."""
NATIVELY = 40
"""The native engine also searches one seed in every ``NATIVELY``."""
SIZES = (1, 2, 3, 4)
LONGEST = 4_500
"""Shipped specifications with more characters of code take too long to be mutated here."""
PROVING = ProverSettings(resources=50_000)


def text_of(seed: int) -> tuple[str, bool]:
    """The module of a seed, and whether it is to be proved."""
    if seed % FORMS == 1:
        return first_order_forms.written(seed), True
    chance = Random(f"text {seed}")
    share = chance.random()
    if share < MUTATED:
        return mutant(*chance.choice(_shipped()), chance, most=1), False
    provable = share < MUTATED + PROVABLE
    return written(seed, provable=provable, idioms=seed % 10 in IDIOMS), provable


@cache
def _shipped() -> list[tuple[str, str]]:
    """The short shipped specifications, without docstrings."""
    found = []
    for text, package in specifications(Path(lang.__file__).parents[1]):
        tree = ast.parse(text)
        for node in ast.walk(tree):
            if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef):
                if ast.get_docstring(node):
                    node.body = node.body[1:] or [ast.Pass()]
        if len((code := ast.unparse(tree)).partition("\nMODELS")[0]) <= LONGEST:
            found.append((code, package))
    return found


def outcomes(seed: int) -> Iterator[str]:
    """What becomes of a seed: "invalid" (Python cannot import it), "refused" or "accepted"; then
    possibly "stricter" (see :class:`.Stricter`), "attempted", and "proved" or "beyond the prover".

    **Errors** any exception is a disagreement.
    """
    text, provable = text_of(seed)
    with ExitStack() as stack:
        stack.enter_context(warnings.catch_warnings(action="ignore", category=SyntaxWarning))
        try:
            model = stack.enter_context(loaded(text))[0]
        except Exception:
            yield "invalid"
            return
        try:
            spec = read(model.protocol, model)
            model.universe()
        except SpecError as error:
            str(error)  # it can be shown
            yield "refused"
            return
        yield "accepted"
        check_wellformed(spec, LoweringStage.READ)
        try:
            explored = compare(model, spec=spec, states=STATES, steps=5 * STATES)
        except Stricter:
            yield "stricter"
            return
        with suppress(Unsupported):  # such code stays in Python
            compare_steps(spec, Interpreter(spec, model), STATES)
        if seed % NATIVELY == 0:
            with quickly(seed):
                agree(model, Limits(states=2 * STATES), InterpretedProgram)
        if provable and not explored.broken and not explored.codes:
            yield from _proved(model, Random(seed))


def _proved(model: Model, chance: Random) -> Iterator[str]:
    proof = Proof(
        name="any size",
        protocol=model.protocol,
        of=model.protocol,
        instances=[model],
        network=model.network,
        restarts=model.restarts > 0,
        order=chance.choice(("axioms", "int")),
    )
    yield "attempted"
    try:
        # A long search of the instance would take time, and keep false claims from the solver.
        with patch.multiple(
            vacuity_witnesses,
            MAX_SEARCHED_STATES=30,
            MIN_SEARCHED_STATES=STATES,
            FEW_WALKS=0,
            WALKS=0,
        ):
            result = prove(proof, PROVING, cache=False)
    except (SpecError, Unsupported):
        yield "beyond the prover"
        return
    if result.scope is not None:
        yield "proved"
        for size in SIZES:
            resized = replace(model, sizes=dict.fromkeys(model.sizes, size))
            for instance in first_order_forms.with_other_constants(resized, chance):
                _search(instance, chance)


def _search(model: Model, chance: Random) -> None:
    """Expand states in random order, which goes deeper than breadth first, and check all their
    successors. **Errors** Disagreement for a violation, SpecError for a run-time error."""
    assert all(evaluate_assumptions(model.protocol, model.universe()).values())
    python = PlainPythonSystem(model)
    waiting = list(python.initial())
    seen = set(waiting)
    broken = [name for state in waiting for name in python.broken_invariants(state)]
    for _ in range(SEARCHED):
        if broken or not waiting:
            break
        state = waiting.pop(chance.randrange(len(waiting) // 2, len(waiting)))
        for target in dict.fromkeys(step.target for step in python.successors(state)):
            broken += python.broken_step_invariants(state, target)
            if target not in seen:
                seen.add(target)
                if len(repr(target)) <= LARGEST:
                    waiting.append(target)
                broken += python.broken_invariants(target)
    if broken:
        raise Disagreement(f"{broken[0]} is proved, and false in Python with {model.sizes}")
