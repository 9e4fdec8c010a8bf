"""The normal form of a list whose order does not matter: a sum of comprehensions.

``[n] + list(d.values())``, ``[*d.values(), n]`` and a list that is built in steps all become the
same two *parts*: the single value ``n``, and ``entry[1] for entry in d``. A length, a sum and the
k-th smallest value are defined once on that form. Each part then counts elements of one set, which
:mod:`.counts` can compare with a quorum size.

The form has the values of the list, but not its run-time errors: evaluate the list for those.

**Source** The rules are those for unnesting in L. Fegaras and D. Maier, "Optimizing Object Queries
Using an Effective Calculus" (TODS 2000).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial, reduce
from typing import NamedTuple

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import BOOL, INT, ElementSort, SeqSort, SetSort, Sort
from .cardinality import has_distinct_values, key_sort_of
from .environment import Evaluator, SymbolicEnvironment
from .lists import without_order
from .loop_updates import simplify

__all__ = ["Multiset"]

ZERO, ONE = n.Literal(0, INT), n.Literal(1, INT)


class Part(NamedTuple):
    """One ``value`` for each round of the generators, if ``guard`` holds. They may be none."""

    generators: tuple[n.Generator, ...]
    value: n.Expr
    guard: n.Expr | None = None

    def where(self, test: n.Expr | None) -> Part:
        if not self.generators:
            return self._replace(guard=_both(self.guard, test))
        *outer, last = self.generators
        return self._replace(generators=(*outer, replace(last, where=_both(last.where, test))))

    def rewritten(self, f: Callable[[n.Expr], n.Expr]) -> Part:
        each = (
            replace(g, domain=f(g.domain), where=g.where and f(g.where)) for g in self.generators
        )
        return Part(tuple(each), f(self.value), self.guard)


def _both(a: n.Expr | None, b: n.Expr | None) -> n.Expr | None:
    return n.And((a, b)) if a and b else a or b


class Multiset:
    """The ``parts`` of a list or a set. All of its expressions belong to ``env``."""

    def __init__(self, evaluator: Evaluator, e: n.Expr, env: SymbolicEnvironment) -> None:
        self._evaluator, self.env, self._at, self._names = evaluator, env, e.span, 0
        self.parts = [y for x in self._list_parts(e) for y in self._without_positions(x)]

    # ------------------------------------------------------------------------------ operations
    def length(self) -> n.Expr:
        return self._add_up(
            [y for x in self.parts for y in self._without_positions(x._replace(value=ONE))]
        )

    def list_counted_sorts(self) -> list[Sort] | None:
        """Return the sorts of the elements over which the parts range. Return None if one ranges
        over something else, since counting that may need an obligation."""
        each = [x.generators for x in self.parts if x.generators]
        keys = [key_sort_of(x[0]) for x in each]
        is_exact = all(isinstance(x, ElementSort) for x in keys) and not any(x[1:] for x in each)
        return keys if is_exact else None

    def total(self) -> n.Expr:
        return self._add_up(self.parts)

    def count(self, level: n.Expr, compare: type[n.Le | n.Lt]) -> n.Expr:
        """Return the number of the values that reach a level, or that exceed it."""
        return self._add_up(
            [x.where(compare(level, x.value))._replace(value=ONE) for x in self.parts]
        )

    def kth_greatest(self, k: n.Expr) -> n.Expr:
        """Return the greatest value that at least ``k`` of the values reach, for ``k`` from 1 to
        the length. The least value always is one; as the default, it needs no proof of that."""
        level, at = n.Var("order statistic", self.parts[0].value.sort), self._at
        each = self.parts[0]
        if self.parts[1:] or each.guard or not each.generators:
            x = n.Var("ranked value", level.sort)
            each = Part((n.Generator(x.name, x.sort, self.elements(), None),), x)
        is_reached = n.LetIn(
            level.name, each.value, n.Le(k, self.count(level, n.Le), span=at), BOOL
        )
        least = n.Fold(n.FoldOp.MIN, each.value, each.generators, level.sort, span=at)
        candidates = each.where(is_reached).generators
        return n.Fold(n.FoldOp.MAX, each.value, candidates, level.sort, least, span=at)

    def _add_up(self, parts: list[Part]) -> n.Expr:
        terms = []
        for generators, value, guard in sorted(parts, key=lambda x: not x.generators):
            own = (
                n.Fold(n.FoldOp.SUM, value, generators, INT, span=self._at) if generators else value
            )
            terms.append(own if guard is None else n.If(guard, own, ZERO, INT))
        return reduce(n.Add, terms) if terms else ZERO

    def elements(self) -> n.Expr:
        sort, sets = SetSort(self.parts[0].value.sort), list[n.Expr]()
        for generators, value, guard in self.parts:
            own = (
                n.Fold(n.FoldOp.SET, value, generators, sort)
                if generators
                else n.SetOf((value,), sort)
            )
            sets.append(own if guard is None else n.If(guard, own, n.SetOf((), sort), sort))
        return reduce(lambda a, b: n.UnionOf(a, b, sort), sets)

    # ------------------------------------------------------------------------------- unnesting
    def _list_parts(self, written: n.Expr) -> list[Part]:
        e, outer = written, self.env
        while e is not (found := self._evaluator.definition_of(without_order(e), outer))[0]:
            e, outer = found
        if not _is_built_from_parts(e):
            x = n.Var(self._fresh("item"), getattr(written.sort, "of"))  # noqa: B009  # a collection
            return [Part((n.Generator(x.name, x.sort, written, None),), x)]
        match e := self._import(e, outer):
            case n.Seq(items):
                return [Part((), x) for x in items]
            case n.If(test, a, b):
                sides = ((test, a), (n.Not(test), b))
                return [
                    x._replace(guard=_both(c, x.guard))
                    for c, xs in sides
                    for x in self._list_parts(xs)
                ]
            case n.Fold(_, value, generators):
                return list(self._unnest(Part(generators, value)))
            case _:
                return [x for side in walk.children(e) for x in self._list_parts(side)]

    def _unnest(self, part: Part) -> Iterator[Part]:
        """Replace the first generator by each part of its domain."""
        first, *rest = part.generators
        for inner in self._list_parts(first.domain):
            put = partial(_put, first.name, inner.value)
            head = inner.where(first.where and put(first.where))
            tail = Part(tuple(rest), part.value).rewritten(put)
            yield Part(head.generators + tail.generators, tail.value, _both(part.guard, head.guard))

    def _without_positions(self, part: Part) -> Iterator[Part]:
        """Rewrite ``xs[i] for i in range(len(xs))``, which the front end uses to keep equal items
        apart, to ``x for x in xs``."""
        match part.generators:
            case (
                n.Generator(i, _, n.Range(n.Literal(0), n.Size(n.Expr(sort=SeqSort(of)) as xs))),
            ):
                x, item = n.Var(self._fresh("item"), of), n.SeqItem(xs, n.Var(i, INT), of)
                (g,), value, guard = part.rewritten(lambda e: substitute(e, item, x))
                if i not in walk.variable_names(value) | walk.variable_names(g.where or ONE):
                    yield from self._unnest(
                        Part((n.Generator(x.name, of, xs, g.where),), value, guard)
                    )
                    return
            case _:
                pass
        yield part

    def _fresh(self, name: str) -> str:
        while (found := f"{name} {self._names} of a list") in self.env.names:
            self._names += 1
        self._names += 1
        return found

    def _import(self, e: n.Expr, outer: SymbolicEnvironment) -> n.Expr:
        """Rewrite an expression of another environment, so that it has the same value in ours."""
        names, sources = dict(self.env.names), dict(self.env.sources)
        renaming = {}
        for name in sorted(walk.variable_names(e) & outer.names.keys()):
            if names.get(name) is not outer.names[name]:
                new = renaming[name] = self._fresh(f"outer {name}")
                names[new] = outer.names[name]
                if name in outer.sources:
                    sources[new] = outer.sources[name]
        e = walk.rename_variables(e, renaming)
        for x in dict.fromkeys(x for x in walk.subexpressions(e) if isinstance(x, n.Field)):
            if self.env.fields.get(x.name) is not outer.fields[x.name]:
                names[new := self._fresh(f"outer {x.name}")] = outer.fields[x.name]
                e = substitute(e, x, n.Var(new, x.sort))
        self.env = replace(self.env, names=names, sources=sources)
        return e


def _put(name: str, value: n.Expr, e: n.Expr) -> n.Expr:
    if isinstance(e, n.Var):
        return value if e.name == name else e
    return simplify(walk.map_children(partial(_put, name, value), e))


def _is_built_from_parts(e: n.Expr) -> bool:
    """A set is so only if its text shows that no two rounds give the same element."""
    match e:
        case n.Seq() | n.Concat() | n.Fold(n.FoldOp.SEQ) | n.If(sort=SeqSort()):
            return True
        case n.UnionOf(
            n.Fold(body=n.Tuple((n.Some(), *_))), n.Fold(body=n.Tuple((n.Literal(None), *_)))
        ):
            return True
        case _:
            return isinstance(e, n.Fold) and has_distinct_values(e)
