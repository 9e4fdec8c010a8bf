"""Replace the axioms of a ``TotalOrder`` by an embedding into the integers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache

from ...backends.fol import terms as t
from ...backends.fol.terms import Function, Term
from ..solving.results import Problem

__all__ = ["embed_orders", "is_order", "orders_in"]


def embed_orders(problem: Problem, laws: Mapping[Function, Sequence[Term]]) -> Problem:
    """Replace each total order by an injection into the integers, which saves the instances of its
    axioms. Every finite order has one."""
    orders = dict.fromkeys(x for _, f in problem for x in orders_in(f))
    axioms = {t.alpha_normalise(x) for f in orders for x in laws[f]}
    kept = (
        x for x in problem if _has_more_than_orders(x[1]) or t.alpha_normalise(x[1]) not in axioms
    )
    made = [(name, _with_ranks(f) if orders_in(f) else f) for name, f in kept]
    for i, order in enumerate(orders):
        x = t.variable("x", order.domain[0])
        back = t.apply_function(Function(f"{x.sort}/unrank", (t.INT,), x.sort), (_rank(x),))
        made.append((f"rank.{i}", t.forall((x,), t.TRUE, t.equal(back, x), [(_rank(x),)])))
    return made


@cache
def orders_in(f: Term) -> tuple[Function, ...]:
    return tuple(filter(is_order, t.function_symbols_in(f)))


def is_order(f: Function | None) -> bool:
    return f is not None and len(f.domain) == 2 and f.name == f"{f.domain[0]}.<="


def _has_more_than_orders(f: Term) -> bool:
    return len(orders_in(f)) < len(t.function_symbols_in(f))


@cache
def _with_ranks(f: Term) -> Term:
    if is_order(f.function):
        low, high = (_rank(_with_ranks(x)) for x in f.args)
        return t.compare("<=", low, high)
    return t.map_direct_subterms(f, _with_ranks) if f.args else f


def _rank(x: Term) -> Term:
    return t.apply_function(Function(f"{x.sort}/rank", (x.sort,), t.INT), (x,))
