"""Encode the order of a filtered or sorted list, by numbering the rounds that make its items.

A round is identified by its *row*: the index in a sequence, the key in a dict, or the parts of a
set's element. Three kinds of functions stand for the list: its length, the row at each index, and
the index of each row. Their axioms say that the last two are inverse to each other, and that no row
comes after one that it should precede. Every collection of an instance is finite, so such functions
exist, and the axioms exclude no instance.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import field
from functools import cache

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir.sorts import INT, SeqSort, SetSort, Sort, TupleSort
from . import terms as t
from . import values as v
from .environment import Evaluator, SymbolicEnvironment
from .extrema import free_variables_and_parameters
from .lists import by_position
from .selection import look_up
from .terms import Function, Term
from .triggers import digest

__all__ = ["Listing", "ListingEncoder", "Precedes"]

Row = tuple[Term, ...]
Precedes = Callable[[v.Value, v.Value], Term]
"""Builds the formula that a sort puts the first item strictly before the second."""


@dataclass(frozen=True, slots=True)
class Listing:
    """The meaning of the functions of one list, whose first arguments are the ``variables``. The
    values of the ``families`` are its rows, and ``precedes`` compares the ``pair`` of rows."""

    variables: Row
    families: tuple[v.ElementFamily, ...]
    pair: tuple[Row, Row]
    precedes: Term
    length: Function
    index: Function
    columns: tuple[Function, ...]


@dataclass
class ListingEncoder:
    """The functions for the filtered and sorted lists of one evaluator, with their ``meanings``."""

    evaluator: Evaluator
    meanings: dict[Function, Listing] = field(default_factory=dict)
    _known: dict[Term, Listing] = field(default_factory=dict)

    def encode(
        self, e: n.Fold, env: SymbolicEnvironment, precedes: Precedes | None
    ) -> tuple[Term, Callable[[Term], v.Value]] | None:
        """Return the length and the items of a list comprehension, sorted if ``precedes`` is given.
        Return None if its rounds have no rows. Collect no obligations meanwhile."""
        ev, e = self.evaluator, by_position(e)
        g, signature = e.generators[0], ev.signature
        is_dict = isinstance(g.domain.sort, SetSort) and g.domain.sort.is_dict
        is_ordered = isinstance(g.domain.sort, SeqSort) or (
            isinstance(g.domain, n.WholeSort) and getattr(g.sort, "ordered", False)
        )
        own = g.sort.items[0] if is_dict and isinstance(g.sort, TupleSort) else g.sort
        shapes = signature.flattenings_of_sort(own) if signature.can_flatten(own) else ()
        if e.generators[1:] or len(shapes) != 1 or not (shape := shapes[0]).sorts:
            return None
        if not is_ordered and precedes is None:
            return None

        def row_of(x: v.Value) -> v.Value:
            matched = shape.match(x.parts[0] if is_dict and isinstance(x, v.TupleValue) else x)
            assert matched is not None
            return v.TupleValue(matched[1])

        def item_of(row: Row) -> v.Value:
            x = shape.build(row)
            if is_dict and isinstance(g.sort, TupleSort):
                entries, of = ev.evaluate_set(g.domain, env), g.sort.items[1]
                found = look_up(entries, x, of, ev.extremum_encoder, ev.unfold).value
                x = v.TupleValue((x, found or ev.unspecified_value(of)))
            return ev.evaluate(e.body, env.with_binding(g.name, x))

        def compare(a: Row, b: Row) -> Term:
            is_earlier = signature.less_than(g.sort, a[0], b[0]) if is_ordered else t.FALSE
            if precedes is None:
                return is_earlier
            x, y = item_of(a), item_of(b)
            return t.disjunction(
                (precedes(x, y), t.conjunction((is_earlier, t.negate(precedes(y, x)))))
            )

        families = [
            v.ElementFamily(f.binders, ev.unfold(f.guard), row_of(inner.names[g.name]), f.patterns)
            for f, inner in ev.symbolic_generator_bindings((g,), env)
        ]
        found, given = self._declare(families, shape.sorts, compare)

        @cache
        @ev.wrap_to_skip_obligations
        def item_at(i: Term) -> v.Value:
            return item_of(tuple(t.apply_function(f, (*given, i)) for f in found.columns))

        return t.apply_function(found.length, given), item_at

    def _declare(
        self,
        families: Sequence[v.ElementFamily],
        sorts: Sequence[Sort],
        compare: Callable[[Row, Row], Term],
    ) -> tuple[Listing, Row]:
        """Return the functions of a list, and the terms that are their first arguments."""
        ev = self.evaluator
        names = tuple(map(ev.signature.sort_name, sorts))
        a, b = (tuple(t.fresh_variable("row", x) for x in names) for _ in range(2))
        precedes = ev.unfold(compare(a, b))
        parts = (_contains(families, a), precedes, *(x.guard for x in families))
        parts += tuple(_list_terms(families))
        bound = {*a, *b, *(x for f in families for x in f.binders)}
        inputs = (y for x in parts for y in free_variables_and_parameters(x))
        given = tuple(dict.fromkeys(x for x in inputs if x not in bound))
        own = {x: t.variable(f"listed!{i}", x.sort) for i, x in enumerate((*given, *a, *b))}

        def lift(x: Term) -> Term:
            return t.replace_subterms(x, own)

        described = Function("listing", (t.BOOL, t.BOOL, *(x.sort for x in own)), t.BOOL)
        whole = t.apply_function(described, (*map(lift, parts[:2]), *own.values()))
        if (key := t.alpha_normalise(whole)) not in self._known:
            name, domain = f"list.{digest(whole)[:8]}", tuple(x.sort for x in given)
            while any(f.name == f"{name}.length" for f in self.meanings):
                name += "+"
            found = self._known[key] = Listing(
                tuple(map(lift, given)),
                tuple(
                    v.ElementFamily(
                        f.binders, lift(f.guard), v.TupleValue(tuple(map(lift, _list_terms([f]))))
                    )
                    for f in families
                ),
                (tuple(map(lift, a)), tuple(map(lift, b))),
                lift(precedes),
                Function(f"{name}.length", domain, t.INT),
                Function(f"{name}.index", (*domain, *names), t.INT),
                tuple(Function(f"{name}.row{i}", (*domain, t.INT), x) for i, x in enumerate(names)),
            )
            self.meanings |= dict.fromkeys((found.length, found.index, *found.columns), found)
            self._add_axioms(found, sorts)
        return self._known[key], given

    def _add_axioms(self, found: Listing, sorts: Sequence[Sort]) -> None:
        signature, xs = self.evaluator.signature, found.variables
        i, j = (t.variable(f"listed!{x}", t.INT) for x in "ij")
        length, zero = t.apply_function(found.length, xs), t.int_literal(0)

        def row_at(k: Term) -> Row:
            return tuple(t.apply_function(f, (*xs, k)) for f in found.columns)

        def index_of(row: Sequence[Term]) -> Term:
            return t.apply_function(found.index, (*xs, *row))

        def is_inside(k: Term) -> Term:
            return t.conjunction((t.compare("<=", zero, k), t.compare("<", k, length)))

        def is_listed(f: v.ElementFamily) -> Term:
            k = index_of(row := _list_terms([f]))
            tags = signature.trigger_tag_facts([(k, INT)])
            facts = t.conjunction((is_inside(k), *map(t.equal, row_at(k), row), *tags))
            return t.forall(f.binders, f.guard, facts)

        def is_round(k: Term) -> Term:
            tags = signature.trigger_tag_facts(zip(row := row_at(k), sorts, strict=True))
            facts = (_contains(found.families, row), t.equal(index_of(row), k), *tags)
            return t.implies(is_inside(k), t.conjunction(facts))

        whole = (t.compare("<=", zero, length), is_round(zero), *map(is_listed, found.families))
        signature.axioms[found.length] = [t.forall(xs, t.TRUE, t.conjunction(whole), [(length,)])]
        rows = dict(zip(sum(found.pair, ()), (*row_at(j), *row_at(i)), strict=True))
        is_pair = t.conjunction((is_inside(i), is_inside(j), t.compare("<", i, j)))
        in_order, both = t.negate(t.substitute(found.precedes, rows)), (row_at(i)[0], row_at(j)[0])
        axioms = [
            t.forall((*xs, i), t.TRUE, is_round(i), [(x,) for x in row_at(i)]),
            t.forall((*xs, i, j), is_pair, in_order, [both]),
        ]
        signature.axioms.update({f: [*axioms] for f in found.columns})


def _list_terms(families: Sequence[v.ElementFamily]) -> list[Term]:
    rows = (f.value for f in families if isinstance(f.value, v.TupleValue))
    return [v.as_term(x) for row in rows for x in row.parts]


def _contains(families: Sequence[v.ElementFamily], row: Row) -> Term:
    return t.disjunction(
        t.exists(f.binders, f.guard, v.values_equal(f.value, v.TupleValue(row))) for f in families
    )
