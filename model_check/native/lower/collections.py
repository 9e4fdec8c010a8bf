"""Lower the operations on sets, bags and sequences: membership, size, set algebra and slicing."""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import (
    BOOL,
    INT,
    BagSort,
    ElementSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    is_subsort,
)
from . import terms as t
from .coercion import (
    add_filtered_elements,
    all_zero_value,
    coerce,
    coerce_sequence_to_lanes,
    coerce_to_inferred_shape,
    lower_element_insertion,
    lower_element_removal,
    lower_set_or_bag_membership,
    try_encode_list_element,
    widen_for_search,
)
from .element_codes import codes_equal_term, split_list_into_slot_codes
from .encoding import encode
from .equality_and_selection import lower_equality
from .loops import collection_capacity
from .scratch_areas import has_many_lanes, lower_sublist_test
from .sequences import concatenate_sequences, lower_sequence_item, slice_sequence
from .shape_inference import infer_shape, join_shapes, shape_for_temporary, unreachable_placeholder
from .shapes import (
    BitSetShape,
    IntShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
)
from .state_function import StateFunctionWriter
from .terms import FALSE, Const, Term
from .value_access import (
    apply_to_static_values,
    int_value_with_overflow_check,
    join_set_classes,
    lookup_by_loop_positions,
    lower_record_class_test,
    scalar_term,
    scalar_value_range,
    split_set_by_class,
)
from .values import CollectionLiteral, RuntimeValue, StaticValue, Val

__all__ = [
    "lower_bag_count",
    "lower_class_filter",
    "lower_collection_membership",
    "lower_concatenation",
    "lower_sequence_index",
    "lower_set_operation",
    "lower_size",
    "lower_slice",
    "lower_subset_test",
    "subset_to_member_set",
]


def lower_collection_membership(f: StateFunctionWriter, collection: Val, x: Val) -> Term:
    match collection:
        case CollectionLiteral():
            return t.disjunction(lower_equality(f, x, y) for y in collection.items)
        case StaticValue():
            return lower_static_membership(f, collection, x)
        case RuntimeValue(BitSetShape() | SortedListShape() | SetSplitByClassShape()):
            return lower_set_or_bag_membership(f, collection, x)
        case RuntimeValue(SeqShape() as shape):
            found = []
            for i in range(shape.room):
                there = t.less(Const(i), collection.lanes[0])
                found.append(
                    t.conjunction(
                        (there, lower_equality(f, lower_sequence_item(f, collection, Const(i)), x))
                    )
                )
            return t.disjunction(found)
        case RuntimeValue(ScalarShape(sort=SubsetSort())):
            return lower_set_or_bag_membership(f, subset_to_member_set(f, collection), x)
        case _:
            pass
    raise InternalError(f"{collection.sort} is no collection")


def lower_static_membership(f: StateFunctionWriter, collection: StaticValue, x: Val) -> Term:
    """Return the condition that a value is in a collection known at compile time."""
    element: Sort
    match collection.sort:
        case SubsetSort():
            members = f.codec.member_indices_of_all_subsets(collection.sort)
            rows = tuple(frozenset(members[i]) for i in collection.table)
            element = collection.sort.of
        case BagSort():
            rows = tuple(frozenset(y for y, _ in row) for row in collection.table)
            element = collection.sort.of
        case SetSort() | SeqSort():
            rows = tuple(frozenset(row) for row in collection.table)
            element = collection.sort.of
        case _:
            raise InternalError(f"{collection.sort} is no collection")
    if isinstance(x, StaticValue):
        sets = StaticValue(SetSort(element), rows, collection.scans)
        return scalar_term(f, apply_to_static_values(f, BOOL, lambda s, y: y in s, sets, x))
    if isinstance(element, ElementSort) and f.codec.sort_size(element) < 63:
        masks = lookup_by_loop_positions(
            f, [sum(1 << i for i in row) for row in rows], collection.scans
        )
        return t.bitwise_and(t.shift_right(masks, scalar_term(f, x)), Const(1))
    if element == INT and collection.is_constant:
        return _lower_int_set_membership(
            f.assign_to_local_if_large(scalar_term(f, x)), *scalar_value_range(x), rows[0]
        )
    found = []
    for y in dict.fromkeys(y for row in rows for y in row):
        here = lookup_by_loop_positions(f, [int(y in row) for row in rows], collection.scans)
        found.append(t.conjunction((here, lower_equality(f, x, StaticValue(element, (y,))))))
    return t.disjunction(found)


def _lower_int_set_membership(x: Term, low: int, high: int, numbers: frozenset[int]) -> Term:
    """Return the condition that an int is among ``numbers``, with two comparisons for each run of
    consecutive ones."""
    some = {y for y in numbers if low <= y <= high}
    firsts, lasts = (map(Const, sorted(y for y in some if y + k not in some)) for k in (-1, 1))
    return t.disjunction(
        t.equal(x, a) if a == b else t.conjunction((t.less_equal(a, x), t.less_equal(x, b)))
        for a, b in zip(firsts, lasts, strict=True)
    )


def subset_to_member_set(f: StateFunctionWriter, subset: Val) -> RuntimeValue:
    """Return the members of a subset that is known only at run time."""
    assert isinstance(subset.sort, SubsetSort)
    shape = shape_for_temporary(f, SetSort(subset.sort.of))
    if isinstance(shape, SortedListShape):  # of a very large sort
        shape = replace(
            shape, room=max(1, *map(len, f.codec.member_indices_of_all_subsets(subset.sort)))
        )
    rows = (
        encode(shape, frozenset(m), f.codec)
        for m in f.codec.member_indices_of_all_subsets(subset.sort)
    )
    tables = map(f.program.intern_table, zip(*rows, strict=True))
    return RuntimeValue(
        shape, tuple(t.table_lookup_term(x, scalar_term(f, subset)) for x in tables)
    )


def lower_class_filter(f: StateFunctionWriter, e: n.ClassFilter) -> Val:
    """Lower the selection of the elements of one record class."""
    collection = coerce_to_inferred_shape(f, f.lower_expression(e.collection))
    assert isinstance(e.sort, SetSort)
    match collection.shape:
        case BitSetShape() | SetSplitByClassShape() | SortedListShape(sort=SetSort()):
            return dict(split_set_by_class(collection)).get(e.record) or unreachable_placeholder(
                f, e.sort
            )
        case SortedListShape():
            start = all_zero_value(shape_for_temporary(f, e.sort))
            return add_filtered_elements(
                f, start, collection, lambda x: lower_record_class_test(f, x, e.record)
            )
        case _:
            pass
    raise InternalError(f"{collection.sort} is no set")


def lower_bag_count(f: StateFunctionWriter, e: n.BagCount) -> Val:
    bag = coerce_to_inferred_shape(f, f.lower_expression(e.bag))
    x = f.lower_expression(e.element)
    bag = widen_for_search(f, bag, x)
    assert isinstance(bag.shape, SortedListShape)
    code, placed = try_encode_list_element(f, bag.shape, x)
    placed = f.assign_to_local_if_large(placed)
    total: Term = Const(0)
    for here in split_list_into_slot_codes(bag.shape, bag.lanes):
        total = f.assign_to_local_if_large(
            t.add(total, t.conjunction((placed, codes_equal_term(here, code)))), 100
        )
    return int_value_with_overflow_check(f, total, 0, bag.shape.room)


def lower_set_operation(f: StateFunctionWriter, e: n.UnionOf | n.Intersect | n.SetMinus) -> Val:
    left, right = f.lower_expression(e.left), f.lower_expression(e.right)
    if (
        isinstance(left, RuntimeValue)
        and isinstance(right, CollectionLiteral)
        and left.sort == e.sort
    ):
        if isinstance(e, n.UnionOf):
            for x in right.items:
                left = lower_element_insertion(f, left, x)
            return left
        if isinstance(e, n.SetMinus):
            for x in right.items:
                left = lower_element_removal(f, left, x)
            return left
    shape = join_shapes(f, (infer_shape(f, left), infer_shape(f, right)))
    if (
        isinstance(left, RuntimeValue)
        and isinstance(left.shape, BitSetShape)
        and left.sort == shape.sort
    ):
        shape = left.shape
    a, b = coerce(f, left, shape), coerce(f, right, shape)
    if isinstance(shape, SetSplitByClassShape):
        pairs = zip(split_set_by_class(a), split_set_by_class(b), strict=True)
        made = join_set_classes(
            shape, [lower_same_shape_set_operation(f, e, x, y) for (_, x), (_, y) in pairs]
        )
    else:
        made = lower_same_shape_set_operation(f, e, a, b)
    if is_subsort(made.sort, e.sort):
        return made
    return coerce(f, made, shape_for_temporary(f, e.sort))  # drops the classes of `right` alone


def lower_same_shape_set_operation(
    f: StateFunctionWriter,
    e: n.UnionOf | n.Intersect | n.SetMinus,
    a: RuntimeValue,
    b: RuntimeValue,
) -> RuntimeValue:
    """Lower a union, intersection or difference of sets of one class and shape."""
    shape = a.shape
    if isinstance(shape, SortedListShape):
        if isinstance(e, n.UnionOf):
            return add_filtered_elements(f, a, b)
        if isinstance(e, n.Intersect):
            return add_filtered_elements(
                f, all_zero_value(shape), a, lambda x: lower_set_or_bag_membership(f, b, x)
            )
        return add_filtered_elements(
            f, all_zero_value(shape), a, lambda x: t.negation(lower_set_or_bag_membership(f, b, x))
        )
    lanes: list[Term] = []
    for one, other in zip(a.lanes, b.lanes, strict=True):
        match e:
            case n.UnionOf():
                lanes.append(t.bitwise_or(one, other))
            case n.Intersect():
                lanes.append(t.bitwise_and(one, other))
            case n.SetMinus():
                whole = f.assign_to_local_if_large(one, 4)
                lanes.append(t.subtract(whole, t.bitwise_and(whole, other)))
    return RuntimeValue(shape, tuple(lanes))


def lower_subset_test(f: StateFunctionWriter, e: n.IsSubset) -> Term:
    left, right = f.lower_expression(e.left), f.lower_expression(e.right)
    if isinstance(left, CollectionLiteral):
        return t.conjunction(lower_collection_membership(f, right, x) for x in left.items)
    shape = join_shapes(f, (infer_shape(f, left), infer_shape(f, right)))
    a, b = coerce(f, left, shape), coerce(f, right, shape)
    conditions = []
    for (_, x), (_, y) in zip(split_set_by_class(a), split_set_by_class(b), strict=True):
        if isinstance(x.shape, SortedListShape) and has_many_lanes(x.lanes):
            conditions.append(
                lower_sublist_test(f, x.lanes, y.lanes, len(x.shape.lane_ranges_by_word))
            )
        elif isinstance(x.shape, SortedListShape):
            for code in split_list_into_slot_codes(x.shape, x.lanes):
                same = t.disjunction(
                    codes_equal_term(code, here)
                    for here in split_list_into_slot_codes(x.shape, y.lanes)
                )
                conditions.append(t.disjunction((t.negation(t.nonzero(code[0])), same)))
        else:
            conditions += map(t.equal, map(t.bitwise_and, x.lanes, y.lanes), x.lanes)
    return t.conjunction(conditions)


def lower_size(f: StateFunctionWriter, e: n.Size) -> Val:
    match e.of:
        case n.Range():
            low, high = f.lower_expression(e.of.low), f.lower_expression(e.of.high)
            (a, _), (_, d) = scalar_value_range(low), scalar_value_range(high)
            length = t.subtract(scalar_term(f, high), scalar_term(f, low))
            return int_value_with_overflow_check(f, t.maximum(Const(0), length), 0, max(0, d - a))
        case _:
            pass
    v = f.lower_expression(e.of)
    if isinstance(v.sort, SubsetSort):
        v = subset_to_member_set(f, v)
    if isinstance(v.sort, SeqSort):
        if isinstance(v, CollectionLiteral):
            return StaticValue(INT, (len(v.items),))
        made = coerce_sequence_to_lanes(f, v)
        assert isinstance(made.shape, SeqShape)
        return int_value_with_overflow_check(f, made.lanes[0], 0, made.shape.room)
    total: Term = Const(0)
    whole = coerce_to_inferred_shape(f, v)
    for _, piece in split_set_by_class(whole):
        if isinstance(piece.shape, SortedListShape):
            counts = [
                t.nonzero(code[0]) for code in split_list_into_slot_codes(piece.shape, piece.lanes)
            ]
        else:
            counts = [t.popcount(lane) for lane in piece.lanes]
        for count in counts:
            total = f.assign_to_local_if_large(t.add(total, count), 100)
    return int_value_with_overflow_check(f, total, 0, collection_capacity(whole))


def lower_sequence_index(f: StateFunctionWriter, e: n.SeqItem) -> Val:
    v, i = f.lower_expression(e.of), f.lower_expression(e.index)
    low, _ = scalar_value_range(i)
    if isinstance(v, CollectionLiteral) and isinstance(i, StaticValue) and i.is_constant:
        if not 0 <= i.value < len(v.items):
            f.write_check(FALSE)
            return unreachable_placeholder(f, e.sort)
        return v.items[i.value]
    sequence = coerce_sequence_to_lanes(f, v)
    if isinstance(e.of, n.Field | n.Var | n.MapGet):
        sequence = RuntimeValue(
            sequence.shape, tuple(map(f.assign_to_local_if_large, sequence.lanes))
        )
    assert isinstance(sequence.shape, SeqShape)
    index = f.assign_to_local_if_large(scalar_term(f, i))
    inside = [t.less(index, sequence.lanes[0])]
    if low < 0:
        inside.append(t.less_equal(Const(0), index))
    f.write_check(t.conjunction(inside))
    if isinstance(index, Const) and not 0 <= index.value < sequence.shape.room:
        return unreachable_placeholder(f, e.sort)
    return lower_sequence_item(f, sequence, index)


def lower_slice(f: StateFunctionWriter, e: n.Slice) -> Val:
    v = coerce_sequence_to_lanes(f, f.lower_expression(e.of))
    v = RuntimeValue(v.shape, tuple(map(f.assign_to_local_if_large, v.lanes)))
    length = v.lanes[0]
    bounds: list[Term] = []
    for bound, default in ((e.low, Const(0)), (e.high, length)):
        if bound is None:
            bounds.append(default)
            continue
        x = f.lower_expression(bound)
        term = f.assign_to_local_if_large(scalar_term(f, x))
        if scalar_value_range(x)[0] < 0:
            f.write_check(t.less_equal(Const(0), term))
            term = t.maximum(Const(0), term)  # it is a shift distance even if the result is unused
        bounds.append(t.minimum(term, length))
    low, high = bounds
    return slice_sequence(f, v, t.minimum(low, high) if e.low is not None else low, high)


def lower_concatenation(f: StateFunctionWriter, a: Val, b: Val, sort: SeqSort) -> Val:
    """Lower the concatenation of two sequences. The result has the capacity of both together."""
    if isinstance(a, CollectionLiteral) and isinstance(b, CollectionLiteral):
        return CollectionLiteral(sort, (*a.items, *b.items))
    left, right = infer_shape(f, a), infer_shape(f, b)
    assert isinstance(left, SeqShape)
    assert isinstance(right, SeqShape)
    of = join_shapes(f, (left.of, right.of))
    for kept in (left, right):  # prefer a field's element shape, to avoid repacking
        if kept.room and kept.of.sort == of.sort and _has_widenable_bounds(kept.of):
            of = kept.of
            break
    x = coerce(f, a, SeqShape(sort, of, left.room))
    y = coerce(f, b, SeqShape(sort, of, right.room))
    return concatenate_sequences(f, x, y, SeqShape(sort, of, left.room + right.room))


def _has_widenable_bounds(shape: Shape) -> bool:
    """Test whether all ints in a shape have bounds that can be widened."""
    match shape:
        case IntShape():
            return shape.place is not None
        case SeqShape():
            return shape.place is not None and _has_widenable_bounds(shape.of)
        case OptionShape():
            return _has_widenable_bounds(shape.of)
        case ProductShape():
            return all(map(_has_widenable_bounds, shape.parts))
        case _:
            return True
