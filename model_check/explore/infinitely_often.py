"""Separate the conjuncts of an LTL formula that only say what happens infinitely often.

In a tableau, each conjunct ``[]<>P`` or ``<>[]~E \\/ []<>P`` multiplies the number of transitions.
Weak and strong fairness have these shapes. They need no automaton: they are a generalised Büchi or
a Streett condition on the cycles of the graph, which the search for a fair cycle checks in
polynomial time.

**Source** E. A. Emerson, C.-L. Lei, "Modalities for Model Checking: Branching Time Logic Strikes
Back" (Science of Computer Programming 8, 1987).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple

from .ltl_tableau import (
    Always,
    Atom,
    Conjunction,
    Disjunction,
    Eventually,
    Ltl,
    flatten_conjunction,
    negate_formula,
)

__all__ = ["TRUE", "InfinitelyOftenCondition", "evaluate_proposition", "split_off_infinitely_often"]

TRUE = Conjunction(())


class InfinitelyOftenCondition(NamedTuple):
    """``goal`` holds on infinitely many steps. With a ``trigger``, that is required only if the
    trigger holds in infinitely many states. Neither has a temporal operator."""

    goal: Ltl
    trigger: Ltl | None = None


def split_off_infinitely_often(
    formulas: frozenset[Ltl],
) -> tuple[frozenset[Ltl], list[InfinitelyOftenCondition]]:
    """Return the formulas that need an automaton, and the conditions that need none. Their
    conjunction is equivalent to that of the given formulas.

    >>> p, q = Atom(0, False), Atom(1, False)
    >>> rest, found = split_off_infinitely_often(frozenset([Always(p), Always(Eventually(q))]))
    >>> rest == {Always(p)}, found == [InfinitelyOftenCondition(q)]
    (True, True)
    """
    found: list[InfinitelyOftenCondition] = []

    def remove_recurrences(f: Ltl) -> Ltl:
        """A recurrence holds at one position if it holds at any, so it moves out of ``<>`` and
        ``[]``."""
        if (recurrence := _match_infinitely_often(f)) is not None:
            found.append(recurrence)
            return TRUE
        match f:
            case Conjunction(parts):
                return Conjunction(tuple(p for p in map(remove_recurrences, parts) if p != TRUE))
            case Always(of) | Eventually(of):
                rest = remove_recurrences(of)
                return TRUE if rest == TRUE else type(f)(rest)
            case _:
                return f

    rest = flatten_conjunction([remove_recurrences(f) for f in formulas])
    return rest, [*dict.fromkeys(found)]


def _match_infinitely_often(f: Ltl) -> InfinitelyOftenCondition | None:
    """Match a disjunction of any number of ``[]<>P`` and at most one ``<>[]Q``, where Q is a state
    predicate."""
    goals: list[Ltl] = []
    triggers: list[Ltl] = []
    for part in _list_disjuncts(f):
        match part:
            case Always(Eventually(of)) if _has_no_temporal_operator(of, of_step=True):
                goals.append(of)
            case Eventually(Always(of)) if _has_no_temporal_operator(of, of_step=False):
                triggers.append(negate_formula(of))
            case _:
                return None
    if not goals or len(triggers) > 1:
        return None
    return InfinitelyOftenCondition(
        goals[0] if len(goals) == 1 else Disjunction(tuple(goals)), *triggers
    )


def _list_disjuncts(f: Ltl) -> Iterator[Ltl]:
    if isinstance(f, Disjunction):
        for part in f.parts:
            yield from _list_disjuncts(part)
    else:
        yield f


def _has_no_temporal_operator(f: Ltl, *, of_step: bool) -> bool:
    """Whether a formula has no temporal operator and, unless ``of_step``, no action."""
    if isinstance(f, Conjunction | Disjunction):
        return all(_has_no_temporal_operator(part, of_step=of_step) for part in f.parts)
    return isinstance(f, Atom) and (of_step or not f.of_step)


def evaluate_proposition(f: Ltl, holds: Callable[[Atom], bool]) -> bool:
    """Return the value of a formula without temporal operators."""
    if isinstance(f, Atom):
        return holds(f)
    assert isinstance(f, Conjunction | Disjunction)
    combine = all if isinstance(f, Conjunction) else any
    return combine(evaluate_proposition(part, holds) for part in f.parts)
