"""Encode a counted majority as a quorum: "more than half are in S" is "some quorum lies within S".

A comparison of the size of a set of nodes with the number of all nodes, such as
``2 * len(votes) > len(Node)``, is a *threshold* if it stays true when the set grows, and is true of
the set of all nodes. Each threshold gets a sort of subsets, whose elements are the sets that reach
it. If it implies a majority, any two of them intersect, and that is all that a proof knows of
counting. Z3 decides these three facts, which are in linear arithmetic.

**Source** O. Padon et al., "Paxos Made EPR" (OOPSLA 2017), section 3; I. Berkovits et al.,
"Verification of Threshold-Based Distributed Algorithms by Decomposition to Decidable Logics" (CAV
2019).
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import combinations
from typing import Any, TypeVar

import z3  # type: ignore[import-untyped]  # ships no types

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import walk
from ...ir.show import show_expr
from ...ir.sorts import BOOL, INT, ElementSort, SetSort, SubsetSort
from .cardinality import match_size_of_element_set

__all__ = ["QuorumThreshold", "ThresholdToQuorumRewriter", "is_majority_test"]

Body = TypeVar("Body", n.Action, n.Property)

COUNT, TOTAL = n.Var("count", INT), n.Var("total", INT)
OPERATORS: Mapping[type[n.Expr], Callable[[Any, Any], Any]] = {
    n.Add: operator.add, n.Sub: operator.sub, n.Mul: operator.mul,
    n.Lt: operator.lt, n.Le: operator.le, n.Eq: operator.eq,
}  # fmt: skip


@dataclass(frozen=True, slots=True)
class QuorumThreshold:
    """A condition on ``count`` and ``total``, and the sort of the sets that meet it."""

    condition: n.Expr
    sort: SubsetSort

    def minimal_quorums(self, total: int) -> list[tuple[int, ...]]:
        """Return the smallest sets that reach the threshold, among ``total`` elements."""
        size = next(k for k in range(total + 1) if _evaluate_linear(self.condition, k, total))
        return list(combinations(range(total), size))


class ThresholdToQuorumRewriter:
    """Rewrites the thresholds of actions and properties. ``found`` has those seen so far."""

    def __init__(self) -> None:
        self.found: dict[SubsetSort, QuorumThreshold] = {}
        self._done: dict[int, tuple[object, Any]] = {}

    def __call__(self, x: Body) -> Body:
        """Return an action or a property with quorums for its thresholds."""
        if id(x) not in self._done:
            made = x
            if any(map(_is_set_size, walk.subexpressions(x.body))):
                body = _inline_count_locals(x.body)
                made = replace(
                    x, body=tuple(walk.map_statement_expressions(self._rewrite, s) for s in body)
                )
            self._done[id(x)] = x, made
        result: Body = self._done[id(x)][1]
        return result

    def _rewrite(self, e: n.Expr) -> n.Expr:
        if isinstance(e, n.LetIn) and _is_error_free_size_arithmetic(e.value):
            if {e.name, *_free_names(e.value)}.isdisjoint(walk.bound_names(e.body)):
                return self._rewrite(_substitute(e.name, e.value, e.body))
        e = walk.map_children(self._rewrite, e)
        if not isinstance(e, n.Lt | n.Le | n.Eq) or e.left.sort != INT:
            return e
        sets = {x: match_size_of_element_set(x) for x in _find_set_size_operands(e)}
        totals = [x for x, of in sets.items() if _is_whole_sort(of)]
        counts = [x for x in sets if x not in totals]
        is_one_count = len(set(map(_rename_bound_variables_canonically, counts))) == 1
        if not totals or not is_one_count or (counted := sets[counts[0]]) is None:
            return e
        sorts = {x.sort for x in sets.values() if x is not None}
        if len(sorts) != 1 or not isinstance(counted.sort, SetSort):
            return e
        operands = dict.fromkeys(counts, COUNT) | dict.fromkeys(totals, TOTAL)
        condition = _replace_operands(operands, e)
        if not isinstance(of := counted.sort.of, ElementSort) or not _is_linear(condition):
            return e
        for is_negated in (False, True):
            if threshold := _recognise_threshold(n.Not(condition) if is_negated else condition, of):
                self.found.setdefault(threshold.sort, threshold)
                reached = _build_contains_some_quorum_test(threshold.sort, counted)
                return n.Not(reached, span=e.span) if is_negated else reached
        return e


def _build_contains_some_quorum_test(sort: SubsetSort, counted: n.Expr) -> n.Expr:
    """Build ``any(all(x in counted for x in q) for q in sort)``. The set is evaluated outside the
    quantifiers, so that it must be defined for all its elements."""
    whole, quorum = n.Var("counted set", counted.sort), n.Var("counted quorum", sort)
    member = n.Var("counted member", sort.of)
    members = n.Generator(member.name, sort.of, n.SubsetMembers(quorum, SetSort(sort.of)), None)
    inside = n.Fold(n.FoldOp.ALL, n.In(member, whole), (members,), BOOL)
    quorums = n.Generator(quorum.name, sort, n.WholeSort(sort, SetSort(sort)), None)
    some = n.Fold(n.FoldOp.ANY, inside, (quorums,), BOOL, span=counted.span)
    return n.LetIn(whole.name, counted, some, BOOL, span=counted.span)


# --------------------------------------------------------------------------------------- counts
def _is_set_size(e: n.Expr) -> bool:
    if isinstance(e, n.LetIn):  # a helper with an argument
        return _is_set_size(e.body)
    return (isinstance(e, n.Size) and isinstance(e.of.sort, SetSort)) or (
        isinstance(e, n.Fold) and e.op is n.FoldOp.SUM
    )


def _rename_bound_variables_canonically(e: n.Expr) -> n.Expr:
    """Rename the bound variables, so that a count that is written twice is equal to itself."""
    return walk.rename_variables(e, {x: f"bound {i}" for i, x in enumerate(walk.bound_names(e))})


def _find_set_size_operands(e: n.Expr) -> Iterator[n.Expr]:
    """Yield the sizes of sets that are operands of an arithmetic expression."""
    if _is_set_size(e):
        yield e
    elif type(e) in OPERATORS or isinstance(e, n.Div):
        for part in walk.children(e):
            yield from _find_set_size_operands(part)


def _is_whole_sort(counted: n.Expr | None) -> bool:
    match counted:
        case n.Fold(n.FoldOp.SET, n.Var(name), (n.Generator(bound, _, domain, None),)):
            return name == bound and _is_whole_sort(domain)
        case _:
            return isinstance(counted, n.WholeSort)


def _is_error_free_size_arithmetic(e: n.Expr) -> bool:
    """Return whether an int is computed from the size of a set, and raises no error."""
    if e.sort != INT or not any(_find_set_size_operands(e)):
        return False
    return not any(map(walk.may_raise_error, _find_set_size_operands(e))) and _is_linear(
        _replace_operands(dict.fromkeys(_find_set_size_operands(e), COUNT), e)
    )


def _replace_operands(values: Mapping[n.Expr, n.Expr], e: n.Expr) -> n.Expr:
    """Replace operands of an arithmetic expression. A variable of the protocol becomes a constant,
    which is not linear, so that it cannot be taken for ``count`` or ``total``."""
    if e in values:
        return values[e]
    if isinstance(e, n.Var):
        return n.Constant(e.name, e.sort)
    return walk.map_children(partial(_replace_operands, values), e)


def _free_names(e: n.Expr) -> set[str]:
    return walk.variable_names(e) - walk.bound_names(e).keys()


def _substitute(name: str, value: n.Expr, e: n.Expr) -> n.Expr:
    if isinstance(e, n.Var) and e.name == name:
        return value
    return walk.map_children(partial(_substitute, name, value), e)


def _inline_count_locals(body: Sequence[n.Stmt]) -> list[n.Stmt]:
    """Replace each local that holds a count by its definition, if that has the same value at every
    use: before the last one, nothing that it reads is assigned or bound again."""
    made = list(body)
    for i in reversed(range(len(made))):
        let = made[i]
        if not isinstance(let, n.Let) or not _is_error_free_size_arithmetic(let.value):
            continue
        uses = [j for j in range(i + 1, len(made)) if let.name in walk.variable_names([made[j]])]
        reach = made[i + 1 : max(uses, default=i) + 1]
        if reach and isinstance(last := reach[-1], n.Branch):
            if let.name not in walk.variable_names((*last.then, *last.orelse)):
                reach[-1] = n.Require(last.test)
        free = _free_names(let.value)
        drawn = {x.name for x in reach if isinstance(x, n.Choose)}
        is_stable = walk.fields_written(reach).isdisjoint(walk.fields_read(let.value))
        if is_stable and {let.name, *free}.isdisjoint({*walk.bound_names(reach), *drawn}):
            change = partial(_substitute, let.name, let.value)
            made[i:] = [walk.map_statement_expressions(change, x) for x in made[i + 1 :]]
    return made


# ----------------------------------------------------------------------------------- arithmetic
def _is_linear(e: n.Expr) -> bool:
    match e:
        case n.Mul(left, right) if not any(isinstance(x, n.Literal) for x in (left, right)):
            return False
        case n.Div(left, n.Literal(int(divisor))):
            return divisor > 0 and _is_linear(left)
        case n.Literal() | n.Var():
            return e.sort == INT
        case _:
            return type(e) in OPERATORS and all(map(_is_linear, walk.children(e)))


def _evaluate_linear(e: n.Expr, count: Any, total: Any) -> Any:
    """Evaluate a linear expression on ints, or on Z3's terms."""
    parts = [_evaluate_linear(x, count, total) for x in walk.children(e)]
    is_symbolic = any(map(z3.is_expr, parts))
    match e:
        case n.Literal():
            return e.value
        case n.Var():
            return count if e == COUNT else total
        case n.Not():
            return z3.Not(parts[0]) if is_symbolic else not parts[0]
        case n.Div():  # by a positive number, for which Z3 rounds down too
            return parts[0] / parts[1] if is_symbolic else parts[0] // parts[1]
        case _:
            return OPERATORS[type(e)](*parts)


@cache
def _recognise_threshold(condition: n.Expr, of: ElementSort) -> QuorumThreshold | None:
    context = z3.Context()
    count, total = z3.Int("count", context), z3.Int("total", context)

    def is_valid(claim: Any) -> bool:
        solver = z3.SimpleSolver(ctx=context)
        solver.add(total >= 1, count >= 0, count <= total, z3.Not(claim))
        return bool(solver.check() == z3.unsat)

    reached, is_majority = _evaluate_linear(condition, count, total), 2 * count > total
    grows = z3.Implies(
        z3.And(reached, count < total), _evaluate_linear(condition, count + 1, total)
    )
    if not is_valid(grows) or not is_valid(_evaluate_linear(condition, total, total)):
        return None
    name = "majority" if is_valid(reached == is_majority) else show_expr(condition).replace(" ", "")
    sort = SubsetSort(f"{of.name}/{name}", of, is_valid(z3.Implies(reached, is_majority)))
    return QuorumThreshold(condition, sort)


def is_majority_test(e: n.Expr, count: n.Expr, total: n.Expr) -> bool:
    """Return whether a condition on two sizes says that ``count`` is more than half of ``total``.
    Unlike a sort, the set of size ``total`` may be empty."""
    condition = _replace_operands({count: COUNT, total: TOTAL}, e)
    if not _is_linear(condition.of if isinstance(condition, n.Not) else condition):
        return False
    threshold = _recognise_threshold(condition, ElementSort(""))
    is_majority = threshold is not None and threshold.sort.name == "/majority"
    return is_majority and not _evaluate_linear(condition, 0, 0)
