"""Linear temporal logic with ``[]`` and ``<>``, and its translation to an automaton by tableau.

A state of the automaton is a set of formulas that must hold from the current position on. A
:class:`AutomatonTransition` splits that set into atoms about the current state and step, and
formulas about the rest of the behaviour. A run is accepting if it postpones no ``<>`` for ever (a
generalised Büchi condition).

**Source** R. Gerth, D. Peled, M. Y. Vardi, P. Wolper, "Simple On-the-fly Automatic Verification of
Linear Temporal Logic" (PSTV 1995), restricted to the two operators that TLA+ has.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache

from ...spec.lang.classes import dataclass

__all__ = [
    "Always",
    "Atom",
    "AutomatonTransition",
    "Conjunction",
    "Disjunction",
    "Eventually",
    "Ltl",
    "automaton_transitions",
    "flatten_conjunction",
    "negate_formula",
]


@dataclass(frozen=True, slots=True)
class Atom:
    """A state predicate, or with ``of_step`` an action, identified by ``number``. It is negated
    unless ``true``."""

    number: int
    of_step: bool
    true: bool = True


@dataclass(frozen=True, slots=True)
class Conjunction:
    parts: tuple[Ltl, ...]


@dataclass(frozen=True, slots=True)
class Disjunction:
    parts: tuple[Ltl, ...]


@dataclass(frozen=True, slots=True)
class Always:
    of: Ltl


@dataclass(frozen=True, slots=True)
class Eventually:
    of: Ltl


Ltl = Atom | Conjunction | Disjunction | Always | Eventually


def negate_formula(f: Ltl) -> Ltl:
    """Return the negation of a formula, in negation normal form."""
    match f:
        case Atom(number, of_step, true):
            return Atom(number, of_step, not true)
        case Conjunction(parts):
            return Disjunction(tuple(map(negate_formula, parts)))
        case Disjunction((Conjunction((Atom() as test, yes)), Conjunction((other, no)))) if (
            other == negate_formula(test)
        ):  # IF stays IF. De Morgan's laws would add a state that follows both branches.
            return Disjunction(
                (Conjunction((test, negate_formula(yes))), Conjunction((other, negate_formula(no))))
            )
        case Disjunction(parts):
            return Conjunction(tuple(map(negate_formula, parts)))
        case Always(of):
            return Eventually(negate_formula(of))
        case Eventually(of):
            return Always(negate_formula(of))


def flatten_conjunction(formulas: Iterable[Ltl]) -> frozenset[Ltl]:
    """Flatten a conjunction into a set of formulas.

    All conjuncts ``<>[]P`` are merged into one, since there is a time from which all hold.
    Otherwise each would double the number of moves.
    """
    found: dict[Ltl, None] = {}
    settled: dict[Ltl, None] = {}
    waiting = list(formulas)
    for f in waiting:  # grows while it is read
        match f:
            case Conjunction(parts):
                waiting += parts
            case Eventually(Always(of)):
                settled[of] = None
            case _:
                found[f] = None
    if settled:
        of = next(iter(settled)) if len(settled) == 1 else Conjunction(tuple(settled))
        found[Eventually(Always(of))] = None
    return frozenset(found)


@dataclass(frozen=True, slots=True)
class AutomatonTransition:
    """A transition of the automaton. The ``atoms`` hold now, and the formulas ``after`` from the
    next state on. The ``postponed`` eventualities are put off once more, which must not go on for
    ever."""

    atoms: frozenset[Atom]
    after: frozenset[Ltl]
    postponed: frozenset[Ltl]


@cache
def automaton_transitions(obliged: frozenset[Ltl]) -> tuple[AutomatonTransition, ...]:
    """Return all transitions out of the automaton state with these formulas."""
    found: dict[AutomatonTransition, None] = {}

    def expand_tableau(
        left: tuple[Ltl, ...], atoms: frozenset[Atom], after: frozenset[Ltl], late: frozenset[Ltl]
    ) -> None:
        if not left:
            found[AutomatonTransition(atoms, after, late)] = None
            return
        first, *others = left
        rest = tuple(others)
        match first:
            case Atom(number, of_step, true):
                if Atom(number, of_step, not true) not in atoms:
                    expand_tableau(rest, atoms | {first}, after, late)
            case Conjunction(parts):
                expand_tableau((*parts, *rest), atoms, after, late)
            case Disjunction(parts):
                for part in parts:
                    expand_tableau((part, *rest), atoms, after, late)
            case Always(of):
                expand_tableau((of, *rest), atoms, after | {first}, late)
            case Eventually(of):
                expand_tableau((of, *rest), atoms, after, late)
                expand_tableau(rest, atoms, after | {first}, late | {first})

    expand_tableau(tuple(obliged), frozenset(), frozenset(), frozenset())
    return tuple(found)
