"""Encode ``random.choice`` from a list of elements, such as the other nodes, as any of them.

The cluster model draws a small number and takes the item at that position, which is an error in a
longer list. A proof covers every size, so there the result is an element that an uninterpreted
function of that number picks. For a short list it is the model's item, so that the formulas can
still be compared with plain Python.
"""

from __future__ import annotations

from dataclasses import replace

from ...ir import nodes as n
from ...ir.sorts import ElementSort, SetSort
from . import terms as t
from .environment import Evaluator, SymbolicEnvironment
from .lists import match_sorted
from .selection import choose_element
from .sums import SumEncoder
from .values import ElementFamily, Value, as_term, ite_value

__all__ = ["encode_random_choice", "is_ascending"]


def encode_random_choice(
    evaluator: Evaluator, sums: SumEncoder, e: n.SeqItem, env: SymbolicEnvironment
) -> Value | None:
    """Return None unless this is the translation of such a call."""
    match e.index:
        case n.If(n.Le(n.Size(e.of) as size, n.Literal(int(most))), n.Min(drawn), other) if (
            other == size and size.span == e.index.span and isinstance(e.sort, ElementSort)
        ):
            if not is_ascending(evaluator, e.of, env):
                return None
        case _:
            return None
    sort, signature, one = e.sort, evaluator.signature, t.int_literal(1)
    contains = evaluator.wrap_to_skip_obligations(
        lambda x: evaluator.membership_formula(x, e.of, env)
    )
    every = evaluator.element_families(e.of, env)
    count = sums.sum_over(sort, lambda x: (contains(x), one))
    number = as_term(evaluator.evaluate(drawn, env))
    index = t.ite(t.compare("<", number, count), number, t.add(count, one, -1))
    is_long = t.compare("<", t.int_literal(most), count)

    def at_index(f: ElementFamily) -> ElementFamily:
        rank = sums.sum_over(
            sort,
            lambda x: (
                t.conjunction((contains(x), signature.less_than(sort, x, as_term(f.value)))),
                one,
            ),
        )
        return replace(
            f, guard=t.conjunction((f.guard, t.disjunction((is_long, t.equal(rank, index)))))
        )

    # The solver cannot tell that some element has that rank. Either way, it gets one of the list.
    exact, some = (
        choose_element(x, sort, evaluator.extremum_encoder, evaluator.unfold)
        for x in ([*map(at_index, every)], every)
    )
    evaluator.add_definedness_obligation(some.some, e)
    return exact.value and some.value and ite_value(exact.some, exact.value, some.value)


def is_ascending(evaluator: Evaluator, e: n.Expr, env: SymbolicEnvironment) -> bool:
    """Return whether the text shows that each item of a list is greater than the one before."""
    e, env = evaluator.definition_of(e, env)
    found = match_sorted(e)
    match e if found is None else found[0]:
        case n.WholeSort(ElementSort(ordered=True), as_set=False):
            return True
        case n.Fold(n.FoldOp.SEQ, value, (g,)):
            x = n.Var(g.name, g.sort)
            if found is None:
                return value == x and is_ascending(evaluator, g.domain, env)
            if found[1] or not isinstance(g.domain.sort, SetSort):
                return False
            return value == (n.TupleItem(x, 0, value.sort) if g.domain.sort.is_dict else x)
        case _:
            return False
