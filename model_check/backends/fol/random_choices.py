"""Encode ``random.choice`` as any element of its list; likewise ``randrange`` and ``randint``.

The cluster model draws a small number and takes the item at that position, which is an error in a
longer list. A proof covers every size. So each option has a *key*: its position, or the element or
the key of a dict that it was made from. The chosen key is a function of the drawn number, of which
the solver is only told that it is one of the keys. Where formulas are compared with plain Python,
the function gives the key at that position.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir.random_options import is_listed_by_key
from ...ir.sorts import INT, ElementSort, SeqSort, SetSort, Sort
from . import terms as t
from .environment import Evaluator, SymbolicEnvironment
from .lists import match_sorted
from .selection import select_element
from .terms import Term
from .values import ElementFamily, SeqValue, Value, as_term, substitute_in_family

__all__ = ["encode_random_choice", "is_ascending"]


def encode_random_choice(ev: Evaluator, e: n.SeqItem, env: SymbolicEnvironment) -> Value | None:
    """Return None unless this is the translation of such a call, with computed options."""
    match e.index:
        case n.If(n.Le(n.Size(e.of) as size, n.Literal(int(most))), n.Min(drawn), other) if (
            other == size and size.span == e.index.span
        ):
            options = _list_options(ev, e, env, most)
        case _:
            return None
    if options is None:
        return None
    keys, sort, value_of = options
    ev.add_definedness_obligation(_has_key(ev, keys, lambda _: t.TRUE), e)
    key = t.fresh_variable("chosen", ev.signature.sort_name(sort))
    law = _is_at_position(ev, keys, key, as_term(ev.evaluate(drawn, env)), most)
    key = ev.extremum_encoder.encode_described(
        keys, sort, ev.unfold, key, law, t.TRUE, "a random choice"
    )
    return ev.wrap_to_skip_obligations(value_of)(key)


def _list_options(
    ev: Evaluator, e: n.SeqItem, env: SymbolicEnvironment, most: int
) -> tuple[list[ElementFamily], Sort, Callable[[Term], Value | None]] | None:
    """Return the keys, their sort, and the option for each."""
    listed, outer = ev.definition_of(e.of, env)
    match listed:
        case n.Fold(_, value, (key, rows)) if is_listed_by_key(listed):
            assert isinstance(rows.where, n.Eq)
            own, each = rows.where.left, replace(rows, where=None)

            def look_up(k: Term) -> Value | None:
                row = n.Fold(n.FoldOp.SET, value, (rows,), SetSort(e.sort))
                found = ev.element_families(row, outer.with_binding(key.name, k))
                return select_element(found, e.sort, ev.extremum_encoder, ev.unfold).value

            keys = n.Fold(n.FoldOp.SET, own, (each,), SetSort(key.sort))
            return ev.element_families(keys, outer), key.sort, look_up
        case _ if is_ascending(ev, listed, outer):
            return ev.element_families(e.of, env), e.sort, lambda k: k
        case _:
            if not isinstance(items := ev.evaluate(e.of, env), SeqValue):
                return None
            if items.length.op == "number" and items.length.value <= most:
                return None  # the drawn number reaches each position
            end = n.Var("number of options", INT)
            indices = n.Range(n.Literal(0, INT), end, SeqSort(INT))
            return (
                ev.element_families(indices, env.with_binding(end.name, items.length)),
                INT,
                items.at,
            )


def _has_key(ev: Evaluator, keys: Sequence[ElementFamily], test: Callable[[Term], Term]) -> Term:
    def rename(f: ElementFamily) -> ElementFamily:
        fresh = {x: ev.signature.fresh_variable("option", x.sort) for x in f.binders}
        return substitute_in_family(f, fresh)

    each = map(rename, keys)
    return t.disjunction(
        t.exists(f.binders, f.guard, test(as_term(f.value)), f.patterns) for f in each
    )


def _is_at_position(
    ev: Evaluator, keys: Sequence[ElementFamily], key: Term, number: Term, most: int
) -> Term:
    """Return the formula that ``number`` keys are below this one, or all others if they are fewer.
    No solver gets it, so it may compare the elements of any sort by their numbers."""

    def has_below(x: Term, count: int) -> Term:
        def is_next(y: Term) -> Term:
            return t.conjunction((t.compare("<", y, x), has_below(y, count - 1)))

        return _has_key(ev, keys, is_next) if count else t.TRUE

    is_last = t.negate(_has_key(ev, keys, lambda y: t.compare("<", key, y)))
    return t.conjunction(
        t.implies(
            t.equal(number, t.int_literal(i)),
            t.conjunction(
                (t.negate(has_below(key, i + 1)), t.disjunction((has_below(key, i), is_last)))
            ),
        )
        for i in range(most)
    )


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
