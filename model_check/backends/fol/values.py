"""Symbolic values: the representation of each IR sort by first-order terms.

=====================  ============================================================================
bool, int, element     a term
``T | None``           whether there is a value, and the value
record, tuple          its parts
union                  for each class of records, when it is one of it, and the record
sequence               its length, and its element at any index
set                    whether a value is in it, and its elements as *families*
map                    its value at any key
=====================  ============================================================================

A *family* is a set comprehension ``{value | binders, guard}``: some variables, a condition on them,
and a value that mentions them. The elements of ``{m.vote for m in sent.of(Promise)}`` are one
family.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError
from ...ir.sorts import RecordSort, Sort
from . import terms as t
from .terms import Term

__all__ = [
    "Family", "MapValue", "Option", "Rec", "Root", "SeqValue", "SetValue", "Tup", "Union", "Value",
    "choice", "contains", "families", "fields_of", "filtered", "followed", "joined", "of_class",
    "of_families", "one_of", "same", "scalar", "union", "within",
]  # fmt: skip


@dataclass(frozen=True, slots=True)
class Option:
    """A symbolic optional value. ``value`` is None if it is never present."""

    some: Term
    value: Value | None


@dataclass(frozen=True, slots=True)
class Rec:
    sort: RecordSort
    parts: tuple[Value, ...]


@dataclass(frozen=True, slots=True)
class Union:
    """One of several records; exactly one of the conditions holds."""

    cases: tuple[tuple[Term, Rec], ...]


@dataclass(frozen=True, slots=True)
class Tup:
    parts: tuple[Value, ...]


@dataclass(frozen=True, slots=True)
class SeqValue:
    length: Term
    at: Callable[[Term], Value]


@dataclass(frozen=True, slots=True)
class MapValue:
    at: Callable[[Value], Value]


@dataclass(frozen=True, slots=True)
class Family:
    """The values ``{value | binders, guard}``. ``patterns`` are used if they cover the variables;
    otherwise the solver infers its own."""

    binders: tuple[Term, ...]
    guard: Term
    value: Value
    patterns: tuple[t.Pattern, ...] = ()


@dataclass(frozen=True, slots=True, eq=False)
class Root:
    """The base of a symbolic set: its membership test, and its families with fresh variables.
    ``classes`` has the same for each record class, if they are stored separately."""

    contains: Callable[[Value], Term]
    families: Callable[[], Iterable[Family]]
    classes: Mapping[Sort, Root] | None = None


@dataclass(frozen=True, slots=True, eq=False)
class SetValue:
    """A symbolic set: a base set plus single elements, each added under a condition."""

    root: Root
    added: tuple[tuple[Term, Value], ...] = ()


Value = Term | Option | Rec | Union | Tup | SeqValue | SetValue | MapValue

NOTHING = Root(lambda _: t.FALSE, lambda: ())


def scalar(v: Value) -> Term:
    """Return a value that must be a single term."""
    if not isinstance(v, Term):
        raise InternalError(f"{type(v).__name__} where a term is expected")
    return v


def fields_of(v: Value) -> tuple[tuple[Term, Rec], ...]:
    """Return a record or union value as (condition, record) cases."""
    match v:
        case Rec():
            return ((t.TRUE, v),)
        case Union():
            return v.cases
        case _:
            raise InternalError(f"{type(v).__name__} where a record is expected")


def one_of(cases: Sequence[tuple[Term, Rec]]) -> Value:
    """Build a record or union value from (condition, record) cases."""
    merged: dict[RecordSort, tuple[Term, Rec]] = {}
    for when, rec in cases:
        if when is t.FALSE:
            continue
        if rec.sort in merged:
            before, other = merged[rec.sort]
            joined = choice(when, rec, other)
            assert isinstance(joined, Rec)
            merged[rec.sort] = (t.either((before, when)), joined)
        else:
            merged[rec.sort] = (when, rec)
    if len(merged) == 1:
        ((_, rec),) = merged.values()
        return rec
    return Union(tuple(merged.values()))


# -------------------------------------------------------------------------------------- choice
def choice(test: Term, a: Value, b: Value) -> Value:
    """Build the symbolic value ``a`` if ``test``, else ``b``."""
    if test is t.TRUE or a is b:
        return a
    if test is t.FALSE:
        return b
    match a, b:
        case Term(), Term():
            return t.ite(test, a, b)
        case Option(), Option():
            some = t.ite(test, a.some, b.some)
            if a.value is None or b.value is None:
                return Option(some, b.value if a.value is None else a.value)
            return Option(some, choice(test, a.value, b.value))
        case Rec(), Rec() if a.sort == b.sort:
            pairs = zip(a.parts, b.parts, strict=True)
            return Rec(a.sort, tuple(choice(test, x, y) for x, y in pairs))
        case Rec() | Union(), Rec() | Union():
            cases = [(t.both((test, c)), r) for c, r in fields_of(a)]
            cases += [(t.both((t.negate(test), c)), r) for c, r in fields_of(b)]
            return one_of(cases)
        case Tup(), Tup():
            pairs = zip(a.parts, b.parts, strict=True)
            return Tup(tuple(choice(test, x, y) for x, y in pairs))
        case SeqValue(), SeqValue():
            length = t.ite(test, a.length, b.length)
            return SeqValue(length, lambda i: choice(test, a.at(i), b.at(i)))
        case MapValue(), MapValue():
            return MapValue(lambda k: choice(test, a.at(k), b.at(k)))
        case SetValue(), SetValue():
            return _set_choice(test, a, b)
        case _:
            raise InternalError(f"{type(a).__name__} or {type(b).__name__}")


def _set_choice(test: Term, a: SetValue, b: SetValue) -> SetValue:
    if a.root is b.root:
        shared = 0
        while shared < min(len(a.added), len(b.added)) and a.added[shared] == b.added[shared]:
            shared += 1
        extra = [(t.both((test, c)), v) for c, v in a.added[shared:]]
        extra += [(t.both((t.negate(test), c)), v) for c, v in b.added[shared:]]
        return SetValue(a.root, (*a.added[:shared], *extra))

    def all_families() -> Iterator[Family]:
        for when, one in ((test, a), (t.negate(test), b)):
            for f in families(one):
                yield Family(f.binders, t.both((when, f.guard)), f.value, f.patterns)

    return SetValue(Root(lambda v: t.ite(test, contains(a, v), contains(b, v)), all_families))


# --------------------------------------------------------------------------------- sets
def contains(s: SetValue, v: Value) -> Term:
    """Build the formula that a value is in the set."""
    added = (t.both((when, same(v, x))) for when, x in s.added)
    return t.either((s.root.contains(v), *added))


def families(s: SetValue, wanted: RecordSort | None = None) -> Iterator[Family]:
    """Yield the families of a set's elements, with fresh variables on each call. Those of other
    classes than ``wanted`` may be omitted."""
    root = s.root
    if wanted is not None and root.classes is not None:
        root = root.classes.get(wanted, root)
    yield from root.families()
    for when, v in s.added:
        yield Family((), when, v)


# ------------------------------------------------------------------------------------- equality
def same(a: Value, b: Value) -> Term:
    """Build the formula that two values are equal."""
    match a, b:
        case Term(), Term():
            return t.equal(a, b)
        case Option(), Option():
            if a.value is None or b.value is None:
                return t.both((t.negate(a.some), t.negate(b.some)))
            if a.some is t.TRUE and b.some is t.TRUE:
                return same(a.value, b.value)
            there = t.both((a.some, b.some, same(a.value, b.value)))
            return t.either((t.both((t.negate(a.some), t.negate(b.some))), there))
        case Rec(), Rec():
            if a.sort != b.sort:
                return t.FALSE
            return t.both(same(x, y) for x, y in zip(a.parts, b.parts, strict=True))
        case Rec() | Union(), Rec() | Union():
            return t.either(
                t.both((c, d, same(r, s)))
                for c, r in fields_of(a)
                for d, s in fields_of(b)
                if r.sort == s.sort
            )
        case Tup(), Tup():
            return t.both(same(x, y) for x, y in zip(a.parts, b.parts, strict=True))
        case SeqValue(), SeqValue():
            i = t.fresh("i", t.INT)
            inside = t.both((t.compare("<=", t.number(0), i), t.compare("<", i, a.length)))
            elements = t.forall((i,), inside, same(a.at(i), b.at(i)))
            return t.both((t.equal(a.length, b.length), elements))
        case SetValue(), SetValue():
            return t.both((within(a, b), within(b, a)))
        case _:
            raise InternalError(f"{type(a).__name__} == {type(b).__name__}")


def within(a: SetValue, b: SetValue) -> Term:
    """Build the formula that ``a`` is a subset of ``b``."""
    return t.both(
        t.forall(f.binders, f.guard, contains(b, f.value), f.patterns) for f in families(a)
    )


def joined(outer: Family, inner: Family) -> Family:
    """Nest the family ``inner`` in ``outer``. The result has the value of ``inner``."""
    patterns: tuple[t.Pattern, ...] = ()
    if not outer.binders or not inner.binders:
        patterns = (*outer.patterns, *inner.patterns)
    elif outer.patterns and inner.patterns:
        patterns = ((*outer.patterns[0], *inner.patterns[0]),)
    guard = t.both((outer.guard, inner.guard))
    return Family((*outer.binders, *inner.binders), guard, inner.value, patterns)


def followed(left: SeqValue, right: SeqValue) -> Callable[[Term], Value]:
    def at(i: Term) -> Value:
        second = right.at(t.add(i, left.length, -1))
        return choice(t.compare("<", i, left.length), left.at(i), second)

    return at


def of_families(found: Callable[[], Iterable[Family]]) -> SetValue:
    """Build the set of the values of some families."""

    def contained(v: Value) -> Term:
        return t.either(t.exists(f.binders, f.guard, same(v, f.value), f.patterns) for f in found())

    return SetValue(Root(contained, found))


def union(a: SetValue, b: SetValue) -> SetValue:
    if b.root is NOTHING:
        return SetValue(a.root, (*a.added, *b.added))
    return SetValue(
        Root(
            lambda v: t.either((contains(a, v), contains(b, v))),
            lambda: [*families(a), *families(b)],
        )
    )


def filtered(s: SetValue, keep: Callable[[Value], Term]) -> SetValue:
    return SetValue(
        Root(
            lambda v: t.both((contains(s, v), keep(v))),
            lambda: [replace(f, guard=t.both((f.guard, keep(f.value)))) for f in families(s)],
        )
    )


def of_class(found: Iterable[Family], records: tuple[RecordSort, ...]) -> Iterator[Family]:
    """Restrict families to the records of these classes."""
    for f in found:
        if isinstance(f.value, Rec) and f.value.sort in records:
            yield f
            continue
        cases = [(when, r) for when, r in fields_of(f.value) if r.sort in records]
        if cases:
            there = t.either(when for when, _ in cases)
            yield replace(f, guard=t.both((f.guard, there)), value=one_of(cases))
