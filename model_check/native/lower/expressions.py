"""Lower IR expressions to terms over the words of a state.

Whatever does not depend on the state is evaluated here, at compile time (partial evaluation).
"""

from __future__ import annotations

from functools import partial
from typing import assert_never, cast

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import (
    INT,
    BagSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    TupleSort,
    UnionSort,
)
from . import terms as t
from .bounds import LARGEST_INT
from .calls import called
from .choice import are_equal, chosen, entry_at, key_number, replaced
from .collections import (
    concatenated,
    count_of,
    element_at,
    is_in,
    is_within,
    members_of,
    of_sets,
    only,
    size_of,
    sliced,
)
from .fit import in_lanes, with_element, without_element
from .folds import collect_sequence, exists, extreme, looped, range_value, total
from .function import Function
from .parts import (
    as_record,
    integer,
    interval_of,
    is_record,
    need_size,
    option_of,
    parts_of,
    term_of,
    truth_of,
    unlaned,
)
from .rooms import natural, nothing
from .sets import collected
from .shapes import SeqShape
from .static import can_fail
from .terms import FALSE, TRUE, Const, Term
from .values import Display, Entries, Known, Optional, Product, Val
from .write import if_line

__all__ = ["Body", "attribute", "narrowed"]

LARGEST_TERM = 12
"""In a compact function, a larger term is assigned to a local, because it may be used many
times."""


class Body(Function):
    """A function writer that can lower every kind of expression."""

    def value(self, e: n.Expr) -> Val:
        """Lower an expression, and write checks for the errors that it can raise."""
        if type(e) is n.Field and not self.program.compact:
            return self.fields[e.name]
        self.program.spend(entries=5)
        found = self.beforehand(e)
        if found is not None:
            return found
        self.span = e.span
        made = self.computed(e)
        return self.named_value(made, LARGEST_TERM) if self.program.compact else made

    def computed(self, e: n.Expr) -> Val:
        e = cast("n.AnyExpr", e)
        match e:
            case n.Fold():
                return fold(self, e)
            case n.Literal() | n.First() | n.Constant() | n.All():
                raise InternalError(f"{e.span}: a constant was not evaluated at compile time")
            case n.Var():
                return self.env[e.name]
            case n.Field():
                return self.fields[e.name]
            case n.After():
                return self.after[e.name]
            case n.Record():
                return Product(e.sort, tuple(map(self.value, e.args)))
            case n.Tuple():
                assert isinstance(e.sort, TupleSort)
                return Product(e.sort, tuple(map(self.value, e.items)))
            case n.Attr():
                return attribute(self, e)
            case n.IsRecord():
                return truth_of(is_record(self, self.value(e.of), e.record))
            case n.As():
                return narrowed(self, e)
            case n.Item():
                return parts_of(self.value(e.of))[e.index]
            case n.Some():
                assert isinstance(e.sort, OptionSort)
                return Optional(e.sort, TRUE, self.value(e.of))
            case n.Unwrap():
                return unwrapped(self, e)
            case n.IsNone():
                return truth_of(t.negation(option_of(self, self.value(e.of))[0]))
            case n.Not():
                return truth_of(t.negation(self.test(e.of)))
            case n.And():
                return truth_of(self.lazily([partial(self.test, p) for p in e.parts], False))
            case n.Or():
                return truth_of(self.lazily([partial(self.test, p) for p in e.parts], True))
            case n.Implies():
                return truth_of(
                    self.lazily([partial(self.refuted, e.left), partial(self.test, e.right)], True)
                )
            case n.If():
                return conditional(self, e)
            case n.Eq():
                return truth_of(are_equal(self, self.value(e.left), self.value(e.right)))
            case n.Lt():
                return truth_of(t.less(*compared(self, e)))
            case n.Le():
                return truth_of(t.less_equal(*compared(self, e)))
            case n.Add() | n.Sub() | n.Mul() | n.Min() | n.Max():
                return arithmetic(self, e)
            case n.Div() | n.Mod():
                return divided(self, e)
            case n.Get():
                assert isinstance(e.of.sort, MapSort)
                m = self.value(e.of)
                return entry_at(self, m, key_number(self, e.of.sort, self.value(e.key)))
            case n.Put():
                assert isinstance(e.sort, MapSort)
                m = self.value(e.of)
                number = key_number(self, e.sort, self.value(e.key))
                return replaced(self, m, number, self.value(e.value))
            case n.Fill():
                assert isinstance(e.sort, MapSort)
                v = self.named_value(self.value(e.value))
                return Entries(e.sort, (v,) * self.codec.size(e.sort.key))
            case n.MapOf():
                return map_of(self, e)
            case n.In():
                return truth_of(self.once(e, partial(contains, self, e.collection, e.of)))
            case n.With():
                collection = in_lanes(self, self.value(e.collection))
                return with_element(self, collection, self.value(e.element))
            case n.Without():
                collection = in_lanes(self, self.value(e.collection))
                return without_element(self, collection, self.value(e.element))
            case n.Count():
                return count_of(self, e)
            case n.UnionOf() | n.Intersect() | n.Minus():
                return of_sets(self, e)
            case n.Within():
                return truth_of(is_within(self, e))
            case n.SetOf() | n.Seq():
                assert isinstance(e.sort, SetSort | BagSort | SeqSort)
                return Display(e.sort, tuple(map(self.value, e.items)))
            case n.Size():
                return size_of(self, e)
            case n.At():
                return element_at(self, e)
            case n.Slice():
                return sliced(self, e)
            case n.Concat():
                assert isinstance(e.sort, SeqSort)
                a, b = self.value(e.left), self.value(e.right)
                return concatenated(self, a, b, e.sort, None)
            case n.Members():
                return members_of(self, self.value(e.of))
            case n.Of():
                return only(self, e)
            case n.Range():
                return range_value(self, e)
            case n.Bind():
                return bound_value(self, e)
            case n.Call():
                return called(self, e, partial(Body, self.program, self.layout, self.static))
            case _:
                assert_never(e)


def contains(f: Function, collection: n.Expr, of: n.Expr) -> Term:
    """Return the condition that an element is in a collection."""
    match collection:
        case n.All() if not can_fail(of):
            return TRUE
        case n.Range():
            number = f.scalar(of)
            low, high = f.scalar(collection.low), f.scalar(collection.high)
            return t.both((t.less_equal(low, number), t.less(number, high)))
        case n.Of():
            record = collection.record
            x = f.named_value(f.value(of))
            inside = is_in(f, f.value(collection.collection), x)
            return t.both((is_record(f, x, record), inside))
        case n.Fold(op=n.Op.SET) if not can_fail(collection):  # as not all of it is evaluated
            name = f"{collection.generators[0].name}!"
            before = f.env
            f.env = {**before, name: f.named_value(f.value(of))}
            var = n.Var(name, of.sort, span=of.span)
            body = n.Eq(collection.body, var, span=of.span)
            made = exists(f, collection.generators, body)
            f.env = before
            return made
        case _:
            x = f.value(of)
            return is_in(f, f.value(collection), x)


def fold(f: Function, e: n.Fold) -> Val:
    match e.op:
        case n.Op.ANY:
            return truth_of(f.once(e, partial(exists, f, e.generators, e.body)))
        case n.Op.ALL:
            body = f.static.negated(e.body)
            return truth_of(t.negation(f.once(e, partial(exists, f, e.generators, body))))
        case n.Op.SUM:
            return total(f, e)
        case n.Op.MIN | n.Op.MAX:
            return extreme(f, e)
        case n.Op.LOOP:
            return looped(f, e)
        case n.Op.SET:
            return collected(f, e)
        case n.Op.SEQ:
            shape = natural(f, e.sort)
            assert isinstance(shape, SeqShape)
            return collect_sequence(f, e, shape)
        case _:
            assert_never(e.op)


def bound_value(f: Function, e: n.Bind) -> Val:
    before = f.env
    value = f.named_value(f.value(e.value))
    f.env = {**before, e.name: value}
    made = f.value(e.body)
    f.env = before
    return made


def attribute(f: Function, e: n.Attr) -> Val:
    of = f.value(e.of)
    records = e.of.sort.records if isinstance(e.of.sort, UnionSort) else (e.of.sort,)
    made: Val | None = None
    for record in reversed(records):
        assert isinstance(record, RecordSort)
        is_it = is_record(f, of, record)
        if is_it == FALSE:
            continue
        names = [name for name, _ in record.fields]
        part = parts_of(as_record(f, of, record))[names.index(e.name)]
        made = part if made is None else chosen(f, is_it, part, made)
    assert made is not None
    return made


def narrowed(f: Function, e: n.As) -> Val:
    of = f.value(e.of)
    records = e.sort.records if isinstance(e.sort, UnionSort) else (e.sort,)
    is_one = []
    for record in records:
        assert isinstance(record, RecordSort)
        is_one.append(is_record(f, of, record))
    f.need(t.either(is_one))
    if all(x == FALSE for x in is_one):
        return nothing(f, e.sort)
    return as_record(f, of, e.sort) if isinstance(e.sort, RecordSort) else of


def unwrapped(f: Function, e: n.Unwrap) -> Val:
    present, of = option_of(f, f.value(e.of))
    if of is None:
        f.need(FALSE)
        return nothing(f, e.sort)
    f.need(present)
    return of


def conditional(f: Function, e: n.If) -> Val:
    test = f.named(f.test(e.test), 4)
    if isinstance(test, Const):
        return f.value(e.then if test.value else e.orelse)
    then_lines, then = f.apart(partial(f.value, e.then), test)
    else_lines, orelse = f.apart(partial(f.value, e.orelse), t.negation(test))
    if then_lines or else_lines:
        test = f.assigned(test, "b")
        if then_lines:
            f.lines += [if_line(test), then_lines]
        if else_lines:
            f.lines += [if_line(t.negation(test)), else_lines]
    return chosen(f, test, then, orelse)


def compared(f: Function, e: n.Lt | n.Le) -> list[Term]:
    """Lower both sides of a comparison. One may be a constant of any size, such as one that means
    "no limit"."""
    sides: list[Term] = []
    beyond = False
    for v in map(f.value, (e.left, e.right)):
        if not beyond and isinstance(v, Known) and v.constant and abs(v.value) > LARGEST_INT:
            beyond = True
            sides.append(Const(LARGEST_INT + 1 if v.value > 0 else -LARGEST_INT - 1))
        else:
            sides.append(f.named(term_of(f, v)))
    return sides


def arithmetic(f: Function, e: n.Add | n.Sub | n.Mul | n.Min | n.Max) -> Val:
    left, right = f.value(e.left), f.value(e.right)
    (a, b), (c, d) = interval_of(left), interval_of(right)
    x, y = f.named(term_of(f, left)), f.named(term_of(f, right))
    f.span = e.span
    match e:
        case n.Add():
            return integer(f, t.add(x, y), a + c, b + d)
        case n.Sub():
            return integer(f, t.subtract(x, y), a - d, b - c)
        case n.Mul():
            corners = (a * c, a * d, b * c, b * d)
            if max(map(abs, corners)) >> 63:
                p, q = (t.maximum(k, t.subtract(Const(0), k)) for k in (x, y))
                most = t.quotient(Const(LARGEST_INT), t.maximum(q, Const(1)))
                need_size(f, t.less_equal(p, most))
            return integer(f, t.multiply(x, y), min(corners), max(corners))
        case _:
            pass
    term = t.minimum(x, y) if isinstance(e, n.Min) else t.maximum(x, y)
    if e.sort != INT:
        return unlaned(natural(f, e.sort), (term,))
    pick = min if isinstance(e, n.Min) else max
    return integer(f, term, pick(a, c), pick(b, d))


def divided(f: Function, e: n.Div | n.Mod) -> Val:
    left, right = f.value(e.left), f.value(e.right)
    (a, b), (c, d) = interval_of(left), interval_of(right)
    x, y = f.named(term_of(f, left)), f.named(term_of(f, right))
    if c <= 0 <= d:
        f.need(t.nonzero(y))
    if isinstance(e, n.Mod):
        return integer(f, t.remainder(x, y), min(0, c + 1), max(0, d - 1))
    divisors = [k for k in (c, d, -1, 1) if c <= k <= d and k != 0]
    ends = [0, *(k // divisor for k in (a, b) for divisor in divisors)]
    return integer(f, t.quotient(x, y), min(ends), max(ends))


def map_of(f: Function, e: n.MapOf) -> Val:
    assert isinstance(e.sort, MapSort)
    before = f.env
    sorts = e.sort.key.items if isinstance(e.sort.key, TupleSort) else (e.sort.key,)
    entries = []
    for key in f.codec.values(e.sort.key):
        keys = key if len(e.names) > 1 else (key,)
        given = {x: Known(s, (k,)) for x, s, k in zip(e.names, sorts, keys, strict=True)}
        f.env = {**before, **given}
        entries.append(f.value(e.value))
    f.env = before
    return Entries(e.sort, tuple(entries))
