"""Join the refutations of the conjuncts of a goal into one, by the cut rule. Untrusted."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from .checker import TermTable
from .ground_prover import Instance, Step, refute

__all__ = ["GOAL", "join_refutations"]

GOAL = "negated goal"


def join_refutations(
    terms: TermTable,
    negated_goal: int,
    parts: Mapping[int, Sequence[Step]],
    others: Mapping[str, int] = {},
    witnesses: Iterable[Instance] = (),
) -> list[Step] | None:
    """Return a refutation of the negated goal. ``parts`` has formulas that imply the goal, each
    with a refutation in which it is the goal. The ``others`` among the premises may supply its
    unchanged conjuncts, and the parts may speak of the ``witnesses`` of its quantifiers."""
    steps: list[Step] = []
    proved = {}
    for part, own in parts.items():
        _append(steps, own, {GOAL: None}, [part])
        proved[str(part)] = len(steps) - 1
    last = refute(terms, {**others, GOAL: negated_goal, **{str(x): x for x in parts}}, witnesses)
    if last is None:
        return None
    _append(steps, last, proved, [])
    return steps


def _append(
    steps: list[Step], more: Sequence[Step], given: Mapping[str, int | None], extra: list[int]
) -> None:
    """Add steps whose ``given`` assumptions are earlier steps, or are discharged (None). Each
    resolvent gains the ``extra`` literals, which negate the discharged assumptions."""
    numbers: list[int | None] = []
    for step in more:
        if step[0] == "assume" and step[1] in given:
            numbers.append(given[step[1]])
            continue
        numbers.append(len(steps))
        if step[0] == "resolve":
            hints = [numbers[i] for i in step[2] if numbers[i] is not None]
            steps.append(("resolve", [*step[1], *extra], hints))
        else:
            steps.append(step)
