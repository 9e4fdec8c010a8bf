"""Tell a false lemma from one that is only not inductive, by a second of random runs."""

from __future__ import annotations

import random
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from ....spec.lang.model import Model
from ....spec.lang.proof import Proof
from ...answers.counterexample import behaviour_from_path
from ...backends.interpret import Interpreter
from ...explore.search import Path
from ...explore.system import State, Transition
from ...frontend.read import read_for_proof
from ...ir.any_order import depends_on_order
from ..obligations.proof_obligations import VerificationConditions
from ..vacuity_witnesses import InvariantViolation

__all__ = ["find_breaking_run", "list_lawful_instances", "walk_randomly"]

MOST_SUCCESSORS = 25_000
"""The walks of all instances together compute about this many successors."""
STEPS = 60
STEPS_PER_CHECK = 4
"""A lemma with nested quantifiers costs more than a step, and usually stays false for a while."""


def find_breaking_run(
    conditions: VerificationConditions, names: Collection[str]
) -> InvariantViolation | None:
    """Return a short run of one of the proof's instances that breaks one of these invariants.

    **Errors** SpecError when an instance raises an error at run time.
    """
    lawful = list_lawful_instances(conditions.proof)
    for model in lawful:
        system = Interpreter(read_for_proof(model), model)
        if depends_on_order(system.spec):
            return None
        for path in walk_randomly(system, MOST_SUCCESSORS // len(lawful)):
            if broken := system.broken_invariants(path.last, names):
                short = _shorten(system, path, broken)
                claims = tuple(system.broken_invariants(short.last, names))
                return InvariantViolation(claims, model, behaviour_from_path(system, short))
    return None


def list_lawful_instances(proof: Proof) -> list[Model]:
    """Return the instances that meet the assumptions, without bounds on their values."""
    lawful = (x for x in proof.instances if all(proof.evaluate_assumptions(x).values()))
    return [replace(x, lengths=None, integers=None) for x in lawful]


def walk_randomly(system: Interpreter, budget: int, *, is_bounded: bool = True) -> Iterator[Path]:
    """Yield prefixes of random walks. They prefer a reaction that is new, such as the first
    delivery of a message, so that a round often ends before the next timeout or restart. A walk
    that ``is_bounded`` ends at the model's constraints."""
    rng, initial = random.Random(0), system.initial()
    while initial and budget > 0:
        path, haste = Path(rng.choice(initial)), rng.choice((0.05, 0.15, 0.4))
        taken: set[object] = set()
        yield path
        for i in range(1, STEPS + 1):
            steps = system.successors(path.last)
            budget -= len(steps) + STEPS_PER_CHECK
            steps = [x for x in steps if x.target != path.last]
            if not steps or (is_bounded and not system.is_within_constraints(path.last)):
                yield path
                break
            new = [
                x for x in steps if x.action in ("receive", "start") and x.arguments not in taken
            ]
            if not new or rng.random() < haste:
                action = rng.choice(sorted({x.action for x in steps}))
                new = [x for x in steps if x.action == action]
            path = path.extended_by(step := rng.choice(new))
            taken.add(step.arguments)
            if i % STEPS_PER_CHECK == 0 or rng.random() < 1 / i:
                yield path


def _shorten(system: Interpreter, path: Path, names: Collection[str]) -> Path:
    """Drop each step without which the run still breaks an invariant, from the last one."""
    known: dict[State, dict[object, Transition]] = {}

    def replay(steps: Sequence[Transition]) -> Path | None:
        made = Path(path.initial)
        for step in steps:
            if made.last not in known:
                known[made.last] = {
                    (x.action, x.arguments): x for x in system.successors(made.last)
                }
            if (same := known[made.last].get((step.action, step.arguments))) is None:
                return None
            made = made.extended_by(same)
        return made if system.broken_invariants(made.last, names) else None

    for i in reversed(range(len(path.steps))):
        path = replay((*path.steps[:i], *path.steps[i + 1 :])) or path
    return path
