"""The definedness obligations that a form of a loop adds, and what a report says of each."""

from __future__ import annotations

from enum import Enum

from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir.sorts import BOOL, INT, SeqSort

__all__ = ["Problem", "describe_problem", "fail", "is_loop_invariant"]


class Problem(Enum):
    """Each value completes a sentence whose subject is the quoted source."""

    INVARIANT_AT_ENTRY = "may be false when its loop begins"
    INVARIANT_AFTER_ROUND = "may be false after a round of its loop"
    REPEATED_KEY = "may have two items with the same key; add a lemma that excludes that"
    SECOND_TRIGGER = "may be reached by two elements of the batch"
    NO_SEARCH = "may not narrow its bounds as a binary search does; write a `@loop_invariant`"


def fail(problem: Problem, span: Span) -> n.Expr:
    """Build an expression that is an error. Its negative index says which problem it stands for."""
    index = n.Literal(~list(Problem).index(problem), INT)
    return n.SeqItem(n.Seq((), SeqSort(BOOL)), index, BOOL, span=span)


def is_loop_invariant(e: n.Expr) -> bool:
    """Return whether a partial expression asserts a loop invariant, whose span it then has."""
    problems = (Problem.INVARIANT_AT_ENTRY, Problem.INVARIANT_AFTER_ROUND)
    return describe_problem(e) in [x.value for x in problems]


def describe_problem(e: n.Expr) -> str | None:
    """Say what may be wrong, if a partial expression is one of :func:`fail` or a choice."""
    match e:
        case n.SeqItem(n.Seq(()), n.Literal(int(index))) if -len(Problem) <= index < 0:
            return list(Problem)[~index].value
        case n.SeqItem(n.Seq((_,)), n.Sub(n.Size(), _)):
            return "may have a tie, or no value; add a lemma that excludes that"
        case _:
            return None
