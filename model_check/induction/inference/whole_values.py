"""Find the compound values that a protocol only compares and copies, such as ballots and logs.

A lemma has one variable for such a value. Taken apart, a comparison of two ballots would need
several literals, and a lemma for each case.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import get_args, get_origin

from ....spec.lang.classes import dataclass
from ....spec.lang.source import written_hints_of
from ...frontend.diagnostics.special_methods import has_generated_order
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .expansion import expanded_expressions
from .terms import Term

__all__ = [
    "VariableSort", "WholeValues", "compare_values", "component_sorts", "find_whole_values",
    "is_ordered", "is_prefix", "is_unbounded", "lexicographic_operands", "parts_of_value",
]  # fmt: skip


@dataclass(frozen=True, slots=True)
class WholeValues:
    """The sort of a variable that stands for a sequence, or for a tuple or record that has the
    lexicographic order.

    With ``needs_tuple``, Python compares two values only as tuples: the record has no order of its
    own, or the sequence may be a list.
    """

    of: s.RecordSort | s.TupleSort | s.SeqSort
    needs_tuple: bool

    def __str__(self) -> str:
        return str(self.of)


VariableSort = s.Sort | WholeValues


def is_ordered(sort: VariableSort) -> bool:
    """Return whether the values of a variable have a total order."""
    if isinstance(sort, WholeValues):
        return not isinstance(sort.of, s.SeqSort)
    return s.is_ordered(sort)


def is_unbounded(sort: VariableSort) -> bool:
    """Return whether no loop can range over a sort, so that a lemma must find its values."""
    return isinstance(sort, s.IntSort | WholeValues)


def parts_of_value(value: Term, sort: s.RecordSort | s.TupleSort) -> list[Term]:
    """Return the fields of a record, or the items of a tuple."""
    if isinstance(sort, s.RecordSort):
        return [t.attribute(value, name) for name, _ in sort.fields]
    return [t.item(value, t.name(i)) for i in range(len(sort.items))]


def compare_values(left: Term, operator: str, right: Term, sort: VariableSort) -> Term:
    """Compare two values of a sort."""
    if isinstance(sort, WholeValues) and isinstance(of := sort.of, s.RecordSort):
        if sort.needs_tuple and operator not in ("==", "!="):
            left, right = (t.tuple_of(parts_of_value(x, of)) for x in (left, right))
    return t.compare(left, operator, right)


def is_prefix(short: Term, long: Term) -> Term:
    """Return the formula that one sequence begins another."""
    return t.compare(Term("slice", "", (long, t.NONE, t.call("len", short))), "==", short)


def component_sorts(sort: s.Sort) -> Iterator[s.Sort]:
    """Yield a sort and all that it is made of. A sequence is made of ints too, its indices."""
    yield sort
    for part in _direct_components(sort):
        yield from component_sorts(part)


def _direct_components(sort: s.Sort) -> Sequence[s.Sort]:
    match sort:
        case s.RecordSort():
            return [part for _, part in sort.fields]
        case s.UnionSort():
            return sort.records
        case s.TupleSort():
            return sort.items
        case s.MapSort():
            return [sort.key, sort.value]
        case s.SeqSort():
            return [s.INT, sort.of]
        case s.OptionSort() | s.SetSort() | s.BagSort() | s.SubsetSort():
            return [sort.of]
        case _:
            return ()


def lexicographic_operands(e: n.Expr) -> tuple[n.Expr, n.Expr, bool] | None:
    """Recognise the front end's translation of ``a < b`` or ``a <= b`` for tuples and records.
    Return both operands, and whether the comparison is strict."""
    pairs: list[tuple[n.Expr, n.Expr]] = []
    while True:
        match e:
            case n.Or([n.Lt(x, y), n.And([n.Eq() as tie, e])]) if (tie.left, tie.right) == (x, y):
                pairs.append((x, y))
            case n.Lt(x, y) | n.Le(x, y) if pairs:
                a, b = map(_value_with_parts, zip(*pairs, (x, y), strict=True))
                return (a, b, isinstance(e, n.Lt)) if a and b and a.sort == b.sort else None
            case _:
                return None


def _value_with_parts(parts: Sequence[n.Expr]) -> n.Expr | None:
    """Return the value of which these are all parts, in order."""
    if not isinstance(parts[0], n.Attr | n.TupleItem):
        return None
    sort = (of := parts[0].of).sort
    own: list[n.Expr] = []
    if isinstance(sort, s.RecordSort):
        own = [n.Attr(of, name, x) for name, x in sort.fields]
    elif isinstance(sort, s.TupleSort):
        own = [n.TupleItem(of, i, x) for i, x in enumerate(sort.items)]
    return of if own == list(parts) else None


def find_whole_values(spec: n.Spec, classes: Mapping[str, type]) -> dict[s.Sort, WholeValues]:
    """Return the sorts of an inlined specification that are kept whole. ``classes`` has its
    protocol and its records, by name."""
    bodies = [*(a.body for a in spec.actions), *(p.body for p in spec.properties)]
    roots = (root for body in bodies for _, root in expanded_expressions(body))
    parts = [e for root in roots for e in walk.subexpressions(root)]
    compared = {pair[0].sort for e in parts if (pair := lexicographic_operands(e))}
    indexed = {e.of.sort for e in parts if isinstance(e, n.SeqItem)}
    stored = [x for f in spec.fields if not _is_queue(f) for x in component_sorts(f.sort)]
    entries = {x.of for x in stored if isinstance(x, s.SetSort) and x.is_dict}
    found: dict[s.Sort, WholeValues] = {}
    for sort in dict.fromkeys(stored):
        if isinstance(sort, s.RecordSort | s.TupleSort) and sort in compared - entries:
            if s.INT in _direct_components(sort):  # finite ones have few values anyway
                is_record = isinstance(sort, s.RecordSort)
                found[sort] = WholeValues(sort, is_record and not _has_order(classes[str(sort)]))
        elif isinstance(sort, s.SeqSort) and isinstance(sort.of, s.ElementSort | s.EnumSort):
            if sort not in indexed and stored.count(sort) > 1:
                hints = (x for cls in classes.values() for x in written_hints_of(cls).values())
                found[sort] = WholeValues(sort, any(map(_mentions_list, hints)))
    return found


def _has_order(record: type) -> bool:
    return has_generated_order(record) or issubclass(record, tuple)


def _is_queue(f: n.FieldDecl) -> bool:
    return f.network is n.Network.FIFO


def _mentions_list(hint: object) -> bool:
    return get_origin(hint) is list or any(map(_mentions_list, get_args(hint)))
