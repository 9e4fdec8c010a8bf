"""Emit Python expressions for sets, bags, sequences and comprehensions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import (
    BOOL,
    BagSort,
    MapSort,
    OptionSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    records_of,
)
from .function import Domain, Function, python
from .text import joined, row

__all__ = ["conditions_outwards", "conjuncts", "domain_of", "is_emptiness", "universe", "updated"]

LITERAL_UP_TO = 64
"""Domains up to this size are emitted as literals, which iterate faster than a range."""


# ---------------------------------------------------------------------- membership and size
@python.register
def _(e: n.In, f: Function) -> str:
    c, x = e.collection, python(e.of, f)
    bag = isinstance(c.sort, BagSort)
    split = f.split(c)
    if split is not None:
        names = split.names(records_of(e.of.sort))
        if len(names) == 1:
            return _held(x, names[0], bag)
        return f.once(x, lambda x: joined("or", [_held(x, name, bag) for name in names]))
    match c:
        case n.Of(collection=inner, record=record) if records_of(e.of.sort) == (record,):
            return python(n.In(e.of, inner, span=e.span), f)
        case n.Range():
            return f"({x} in range({python(c.low, f)}, {python(c.high, f)}))"
        case n.All() if not isinstance(e.of.sort, OptionSort):
            return "True"
        case n.SetOf() if c.items and not bag:
            return f"({x} in {row([python(i, f) for i in c.items])})"
        case n.Members() | n.Fold(op=n.Op.SET):
            return f"({x} in {domain_of(c, f).text})"
        case _ if isinstance(c.sort, SubsetSort):
            return f"({x} in {domain_of(c, f).text})"
        case _:
            return _held(x, python(c, f), bag)


def _held(x: str, collection: str, bag: bool) -> str:
    return f"(bag_count({collection}, {x}) > 0)" if bag else f"({x} in {collection})"


@python.register
def _(e: n.Count, f: Function) -> str:
    split, x = f.split(e.bag), python(e.element, f)
    names = [python(e.bag, f)] if split is None else split.names(records_of(e.element.sort))
    if len(names) == 1:
        return f"bag_count({names[0]}, {x})"
    return f.once(x, lambda x: f"({' + '.join(f'bag_count({s}, {x})' for s in names)})")


@python.register
def _(e: n.Size, f: Function) -> str:
    split = f.split(e.of)
    if isinstance(e.of.sort, BagSort):
        names = [python(e.of, f)] if split is None else split.names()
        return f"{f.module.operation('bag_size')}[{', '.join(names)},]"
    if split is not None:
        return f"({' + '.join(f'len({name})' for name in split.names())})"
    match e.of:
        case n.All():
            return str(f.codec.size(e.of.of))
        case _:
            return f"len({domain_of(e.of, f).text})"


# --------------------------------------------------------------------------- sets and bags
@python.register
def _(e: n.With | n.Without, f: Function) -> str:
    text = python(e.collection, f)
    return updated(e, text, python(e.element, f), f)


def updated(e: n.With | n.Without, text: str, x: str, f: Function) -> str:
    """Emit one set or bag with ``x`` added or removed."""
    if isinstance(e.sort, BagSort):
        operation = "bag_add" if isinstance(e, n.With) else "bag_remove"
    else:
        operation = "add" if isinstance(e, n.With) else "discard"
    return f"{f.module.operation(operation)}[{text}, {x}]"


@python.register
def _(e: n.SetOf, f: Function) -> str:
    if not e.items:
        return "frozenset()"
    made = "bag_of" if isinstance(e.sort, BagSort) else "frozenset"
    return f"{made}({row([python(x, f) for x in e.items])})"


@python.register
def _(e: n.All, f: Function) -> str:
    values = f"frozenset({f.codec.values(e.of)!r})"
    return f.module.table(("all", e.of), f"ALL_{e.of}".upper(), values)


@python.register
def _(e: n.Members, f: Function) -> str:
    assert isinstance(e.of.sort, SubsetSort)
    return f"{f.module.member_sets(e.of.sort)}[{python(e.of, f)}]"


@python.register
def _(e: n.Of, f: Function) -> str:
    domain = domain_of(e, f)
    if f.split(e.collection) is not None and not domain.pairs:
        return domain.text
    return f"frozenset([x for {domain.target('x')} in {domain.text}])"


# -------------------------------------------------------------------------------- sequences
@python.register
def _(e: n.At, f: Function) -> str:
    return f"{python(e.of, f)}[{_natural(e.index, f)}]"


@python.register
def _(e: n.Slice, f: Function) -> str:
    low, high = ("" if x is None else _natural(x, f) for x in (e.low, e.high))
    return f"{python(e.of, f)}[{low}:{high}]"


def _natural(e: n.Expr, f: Function) -> str:
    """Emit an index or slice bound, with a check that it is not negative."""
    text = python(e, f)
    if text.isdigit():
        return text
    return (
        f"{text} if {text} >= 0 else negative({text})"
        if text.isidentifier()
        else f"natural({text})"
    )


@python.register
def _(e: n.Range, f: Function) -> str:
    return f"tuple({domain_of(e, f).text})"


# ----------------------------------------------------------------------------------- domains
def universe(sort: Sort, f: Function) -> str:
    """Emit all values of a finite sort, in order."""
    values = f.codec.values(sort)
    if len(values) <= LITERAL_UP_TO:
        return repr(values)
    if values == tuple(range(len(values))):
        return f"range({len(values)})"
    return f.module.table(("universe", sort), f"ALL_{sort}", repr(values))


def domain_of(e: n.Expr, f: Function) -> Domain:
    """Emit the iterable for a loop over a finite domain; each element of a set or bag comes
    once."""
    split = f.split(e)
    bag = isinstance(e.sort, BagSort)
    if split is not None:
        return Domain(f"({', '.join(f'*{x}' for x in split.names())},)", bag)
    match e:
        case n.All():
            return Domain(universe(e.of, f))
        case n.Range():
            return Domain(f"range({python(e.low, f)}, {python(e.high, f)})")
        case n.Members():
            return domain_of(e.of, f)
        case n.Of():
            return _of_class(e, f)
        case n.Fold(op=n.Op.SET):
            return Domain(f"{{{comprehension(e, f)}}}")
        case n.Fold(op=n.Op.SEQ):
            return Domain(f"[{comprehension(e, f)}]")
        case _ if isinstance(e.sort, SubsetSort):
            return Domain(f"{f.module.members(e.sort)}[{python(e, f)}]")
        case _:
            return Domain(python(e, f), bag)


def _of_class(e: n.Of, f: Function) -> Domain:
    """Emit the iterable of the elements of one record class."""
    bag = isinstance(e.collection.sort, BagSort)
    split = f.split(e.collection)
    if split is not None:
        (name,) = split.names((e.record,))
        return Domain(name, bag)
    inner = domain_of(e.collection, f)
    assert isinstance(e.collection.sort, SetSort | BagSort)
    if records_of(e.collection.sort.of) == (e.record,):
        return inner
    test = f"x{'[0]' * inner.pairs}[0] == {f.codec.tags[e.record]}"
    return Domain(f"[x for x in {inner.text} if {test}]", inner.pairs)


# ---------------------------------------------------------------------------- comprehensions
@python.register
def _(e: n.Fold, f: Function) -> str:
    match e.op:
        case n.Op.ALL | n.Op.ANY if is_emptiness(e):
            domain = domain_of(e.generators[0].domain, f).text
            return f"(len({domain}) {'>' if e.op is n.Op.ANY else '=='} 0)"
        case n.Op.ALL | n.Op.ANY:
            return f"{e.op.value}({comprehension(e, f)})"
        case n.Op.LOOP:
            name, first, rounds = walk.loop_of(e)
            start, over = python(first, f), domain_of(rounds.domain, f)
            elements = f"[x for {over.target('x')} in {over.text}]"
            with f.scope():
                step = f"lambda {f.bound(name)}, {f.bound(rounds.name)}: {python(e.body, f)}"
            return f"reduce({step}, {elements}, {start})"
        case n.Op.SUM:
            return f"sum([{comprehension(e, f)}])"
        case n.Op.MIN | n.Op.MAX:
            default = "" if e.default is None else f", default={python(e.default, f)}"
            return f"{e.op.value}([{comprehension(e, f)}]{default})"
        case n.Op.SET:
            return f"frozenset({domain_of(e, f).text})"
        case n.Op.SEQ:
            return f"tuple({domain_of(e, f).text})"


@python.register
def _(e: n.MapOf, f: Function) -> str:
    assert isinstance(e.sort, MapSort)
    keys = e.sort.key.items if isinstance(e.sort.key, TupleSort) else (e.sort.key,)
    generators = tuple(
        n.Generator(name, sort, n.All(sort, SetSort(sort)), None)
        for name, sort in zip(e.names, keys, strict=True)
    )
    listed = n.Fold(n.Op.SEQ, e.value, generators, SeqSort(e.value.sort), span=e.span)
    return python(listed, f)


def is_emptiness(e: n.Fold) -> bool:
    """Return whether a quantifier only tests for emptiness: ``any(True for _ in votes)``."""
    (g, *rest) = e.generators
    value = e.op is n.Op.ANY
    return not rest and g.where is None and isinstance(e.body, n.Literal) and e.body.value is value


def comprehension(e: n.Fold, f: Function) -> str:
    """Emit ``body for x in domain if where ...``."""
    with f.scope():
        loops = []
        for g in conditions_outwards(e.generators):
            domain = domain_of(g.domain, f)
            loops.append(f"for {domain.target(f.bound(g.name))} in {domain.text}")
            if g.where is not None:
                loops.append(f"if {python(g.where, f)}")
        return " ".join([python(e.body, f), *loops])


def conjuncts(e: n.Expr | None) -> list[n.Expr]:
    if e is None:
        return []
    return [x for p in e.parts for x in conjuncts(p)] if isinstance(e, n.And) else [e]


def _conjunction(parts: list[n.Expr]) -> n.Expr | None:
    if len(parts) < 2:
        return parts[0] if parts else None
    return n.And(tuple(parts), BOOL, span=parts[0].span)


def conditions_outwards(generators: Sequence[n.Generator]) -> list[n.Generator]:
    """Hoist each filter to the outermost generator in which it can be evaluated.

    Only leading conjuncts move, and only out of a loop over a whole sort. A sort is not empty, so
    the conjunct would have been evaluated anyway.
    """
    made = list(generators)
    for i in range(len(made) - 1, 0, -1):
        parts = conjuncts(made[i].where)
        moved = []
        while (
            parts
            and isinstance(made[i].domain, n.All)
            and made[i].name not in walk.variables(parts[0])
        ):
            moved.append(parts.pop(0))
        if moved:
            before = _conjunction([*conjuncts(made[i - 1].where), *moved])
            made[i] = replace(made[i], where=_conjunction(parts))
            made[i - 1] = replace(made[i - 1], where=before)
    return made
