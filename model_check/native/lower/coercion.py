"""Coerce values to the lanes of a shape, and add, remove and look up the elements of sets and bags.

If a value exceeds a bound of the shape, the generated function returns the number of that bound.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ....spec.lang.errors import InternalError
from ...ir.sorts import BagSort, RecordSort, SetSort, Sort, UnionSort, record_alternatives
from . import terms as t
from .adaptive_bounds import OutOfBounds
from .code_writer import FunctionWriter
from .element_codes import (
    Code,
    code_less_term,
    codes_equal_term,
    encode_element,
    max_code,
    min_code,
    select_code_or_zeros,
    split_list_into_slot_codes,
)
from .encoding import encode
from .loops import LoopCarriedValue, collection_capacity, unroll_collection, write_element_loop
from .packed_lists import insert_code, remove_code
from .scratch_areas import ScratchArea, has_many_lanes
from .sequences import lower_sequence_item, sequence_from_codes
from .shape_inference import add_record_classes, infer_shape, shape_for_temporary
from .shapes import (
    BitSetElementDomain,
    BitSetShape,
    IntShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
    cardinality,
)
from .terms import FALSE, TRUE, Const, Term
from .value_access import (
    entries_of_map,
    join_set_classes,
    lookup_by_loop_positions,
    lower_record_class_test,
    narrow_to_record,
    option_presence_and_payload,
    record_or_tuple_parts,
    scalar_term,
    scalar_value_range,
    split_set_by_class,
)
from .values import CollectionLiteral, RuntimeValue, StaticValue, Val

__all__ = [
    "add_filtered_elements",
    "all_zero_value",
    "coerce",
    "coerce_sequence_to_lanes",
    "coerce_to_inferred_shape",
    "lower_element_insertion",
    "lower_element_removal",
    "lower_set_or_bag_membership",
    "make_collection_accumulator",
    "try_encode_list_element",
    "widen_for_search",
    "widen_to_hold",
]

FEW = 4
"""Up to this many elements are copied between collections without a loop."""


def coerce(f: FunctionWriter, v: Val, shape: Shape, when: Term = TRUE) -> RuntimeValue:
    """Convert a value to the lanes of a shape. If ``when`` holds, the generated code stops at any
    bound that the value exceeds. If it does not, the result is meaningless."""
    match v:
        case RuntimeValue() if v.shape == shape:
            return v
        case StaticValue():
            return coerce_static_value(f, v, shape, when)
        case _:
            pass
    match shape:
        case ScalarShape():
            return RuntimeValue(shape, (scalar_term(f, v),))
        case IntShape():
            return coerce_int(f, v, shape, when)
        case OptionShape():
            return coerce_option(f, v, shape, when)
        case ProductShape():
            parts = record_or_tuple_parts(
                narrow_to_record(f, v, shape.sort) if isinstance(shape.sort, RecordSort) else v
            )
            lanes = (
                x
                for part, p in zip(parts, shape.parts, strict=True)
                for x in coerce(f, part, p, when).lanes
            )
            return RuntimeValue(shape, tuple(lanes))
        case UnionShape():
            return coerce_union(f, v, shape, when)
        case SeqShape():
            return coerce_sequence(f, v, shape, when)
        case BitSetShape() | SortedListShape() | SetSplitByClassShape():
            return coerce_collection(f, v, shape, when)
        case MapShape():
            entries = (coerce(f, x, shape.of, when).lanes for x in entries_of_map(f, v))
            return RuntimeValue(shape, tuple(x for lanes in entries for x in lanes))


def all_zero_value(shape: Shape) -> RuntimeValue:
    return RuntimeValue(shape, (Const(0),) * len(shape.lanes))


def coerce_static_value(
    f: FunctionWriter, v: StaticValue, shape: Shape, when: Term
) -> RuntimeValue:
    columns = zip(*encode_table_with_bound_checks(f, v, shape, when), strict=True)
    return RuntimeValue(
        shape, tuple(lookup_by_loop_positions(f, column, v.scans) for column in columns)
    )


def encode_table_with_bound_checks(
    f: FunctionWriter, v: StaticValue, shape: Shape, when: Term
) -> list[list[int]]:
    """Return the lanes of each value in a table. The generated code stops at one that does not
    fit."""
    f.program.charge_unroll_budget(entries=len(v.table) * len(shape.lanes))
    zeros = [0] * len(shape.lanes)
    rows = dict.fromkeys(v.table, zeros)
    broken: dict[object, tuple[str, str]] = {}
    for x in rows:
        try:
            rows[x] = encode(shape, x, f.codec)
        except OutOfBounds as error:
            broken[x] = error.which, error.place
        except (ValueError, InternalError):
            pass  # a record of another class, which is never used
    for bound in dict.fromkeys(broken.values()):
        kept = lookup_by_loop_positions(f, [int(broken.get(x) != bound) for x in v.table], v.scans)
        f.write_bound_check(*bound, kept, when)
    return [rows[x] for x in v.table]


def coerce_int(f: FunctionWriter, v: Val, shape: IntShape, when: Term) -> RuntimeValue:
    low, high = scalar_value_range(v)
    term = scalar_term(f, v)
    if low < shape.low:
        if shape.place is None:
            raise InternalError("an int outside its interval")
        term = f.assign_to_local_if_large(term)
        f.write_bound_check("low", shape.place, t.less_equal(Const(shape.low), term), when)
    if high > shape.high:
        if shape.place is None:
            raise InternalError("an int outside its interval")
        term = f.assign_to_local_if_large(term)
        f.write_bound_check("high", shape.place, t.less_equal(term, Const(shape.high)), when)
    return RuntimeValue(shape, (term,))


def coerce_option(f: FunctionWriter, v: Val, shape: OptionShape, when: Term) -> RuntimeValue:
    present, of = option_presence_and_payload(f, v)
    if of is None:
        return RuntimeValue(shape, (Const(0),) * len(shape.lanes))
    inner = coerce(f, of, shape.of, t.conjunction((when, present)))
    lanes = select_code_or_zeros(present, inner.lanes)
    return RuntimeValue(shape, (present, *lanes))


def coerce_union(f: FunctionWriter, v: Val, shape: UnionShape, when: Term) -> RuntimeValue:
    records = [r for r in shape.sort.records if lower_record_class_test(f, v, r) != FALSE]
    lanes: list[Term] = [Const(0)] * len(shape.lanes)
    for record in reversed(records):
        is_it = lower_record_class_test(f, v, record)
        number = [r.sort for r in shape.records].index(record)
        product = shape.records[number]
        inner = coerce(f, narrow_to_record(f, v, record), product, t.conjunction((when, is_it)))
        mine: list[Term] = [Const(0)] * len(shape.lanes)
        mine[0] = Const(number)
        for seat, x in zip(shape.lane_indices_by_class[number], inner.lanes, strict=True):
            mine[seat] = x
        last = record == records[-1]
        lanes = mine if last else [t.select(is_it, x, y) for x, y in zip(mine, lanes, strict=True)]
    return RuntimeValue(shape, tuple(lanes))


def coerce_sequence_to_lanes(f: FunctionWriter, v: Val) -> RuntimeValue:
    """Convert a sequence to lanes."""
    made = coerce(f, v, infer_shape(f, v))
    assert isinstance(made.shape, SeqShape)
    return made


def coerce_sequence(f: FunctionWriter, v: Val, shape: SeqShape, when: Term) -> RuntimeValue:
    if isinstance(v, CollectionLiteral):
        if len(v.items) > shape.room:
            f.write_bound_check("room", shape.place, FALSE, when)
            return all_zero_value(shape)
        codes = [encode_element(shape, coerce(f, x, shape.of, when)) for x in v.items]
        return sequence_from_codes(shape, Const(len(codes)), codes)
    assert isinstance(v, RuntimeValue)
    assert isinstance(v.shape, SeqShape)
    length, *rows = v.lanes
    if v.shape.room > shape.room:
        length = f.assign_to_local_if_large(length)
        f.write_bound_check("room", shape.place, t.less_equal(length, Const(shape.room)), when)
    if v.shape.of == shape.of:
        return _pad_or_truncate_lanes(shape, (length, *rows))
    old = RuntimeValue(v.shape, tuple(map(f.assign_to_local_if_large, (length, *rows))))
    codes = []
    for i in range(min(shape.room, v.shape.room)):
        there = t.less(Const(i), old.lanes[0])
        item = coerce(
            f, lower_sequence_item(f, old, Const(i)), shape.of, t.conjunction((when, there))
        )
        codes.append(select_code_or_zeros(there, encode_element(shape, item)))
    return sequence_from_codes(shape, old.lanes[0], codes)


def _pad_or_truncate_lanes(shape: Shape, lanes: tuple[Term, ...]) -> RuntimeValue:
    return RuntimeValue(shape, (*lanes, *all_zero_value(shape).lanes)[: len(shape.lanes)])


def coerce_collection(
    f: FunctionWriter,
    v: Val,
    shape: BitSetShape | SortedListShape | SetSplitByClassShape,
    when: Term,
) -> RuntimeValue:
    if isinstance(v, CollectionLiteral):
        made = all_zero_value(shape)
        for x in v.items:
            made = lower_element_insertion(f, made, x, when)
        return made
    assert isinstance(v, RuntimeValue)
    given = dict(split_set_by_class(v))
    match v.shape, shape:
        case _, SetSplitByClassShape(parts=parts):
            return join_set_classes(
                shape, [coerce(f, given.get(p.sort.of, all_zero_value(p)), p, when) for p in parts]
            )
        case BitSetShape(parts=(old,)), BitSetShape(parts=(new,)) if old.domain == new.domain:
            return RuntimeValue(shape, v.lanes)
        case SortedListShape(of=of, room=more), SortedListShape(
            of=same, room=room, place=place
        ) if of == same:
            if more > room:
                f.write_bound_check(
                    "room", place, t.equal(v.lanes[len(shape.lanes)], Const(0)), when
                )
            return _pad_or_truncate_lanes(shape, v.lanes)
        case SetSplitByClassShape(), _ if shape.sort.of in given:
            return coerce(f, given[shape.sort.of], shape, when)
        case _:
            return add_filtered_elements(f, all_zero_value(shape), v, when=when)


def add_filtered_elements(
    f: FunctionWriter,
    start: RuntimeValue,
    source: RuntimeValue,
    wanted: Callable[[Val], Term] = lambda _: TRUE,
    when: Term = TRUE,
) -> RuntimeValue:
    """Add the ``wanted`` elements of ``source`` to the set or bag ``start``, if ``when`` holds."""
    in_bits = isinstance(start.shape, BitSetShape) and not f.program.compact
    if in_bits or collection_capacity(source) <= FEW or f.needed is not None:
        source = RuntimeValue(source.shape, tuple(map(f.assign_to_local_if_large, source.lanes)))
        for x, there in unroll_collection(f, source, copies=True):
            f.program.charge_unroll_budget(1)
            start = lower_element_insertion(f, start, x, t.conjunction((when, there, wanted(x))))
        return start
    made, add = make_collection_accumulator(f, start)
    with f.if_block(when):
        write_element_loop(f, source, lambda x: add(x, wanted(x)), copies=True)
    return made


def make_collection_accumulator(
    f: FunctionWriter, start: RuntimeValue
) -> tuple[RuntimeValue, Callable[[Val, Term], None]]:
    """Return a set or bag as it is after a loop, and a function that conditionally adds an element
    inside the loop."""
    shape = start.shape
    if not (isinstance(shape, SortedListShape) and has_many_lanes(start.lanes)):
        made = LoopCarriedValue(f, start)
        return made.value, lambda x, when: made.emit_assignment(
            lower_element_insertion(f, made.emit_copy(), x, when)
        )
    area = ScratchArea(f, len(start.lanes), spare=len(shape.lane_ranges_by_word))
    area.emit_fill(start.lanes)

    def add_element(x: Val, when: Term) -> None:
        if when != FALSE:
            with f.if_block(when):
                code = encode_element(shape, coerce(f, x, shape.of))
                fitted = area.emit_sorted_insert(code, once=isinstance(shape.sort, SetSort))
                f.write_bound_check("room", shape.place, fitted)

    return RuntimeValue(shape, area.lanes), add_element


def coerce_to_inferred_shape(f: FunctionWriter, v: Val) -> RuntimeValue:
    """Convert a value to the lanes of a shape that is large enough for it."""
    return coerce(f, v, infer_shape(f, v))


def widen_to_hold(f: FunctionWriter, collection: RuntimeValue, element: Sort) -> RuntimeValue:
    """Return a set or bag in a shape whose elements may be of this sort too."""
    sort = collection.sort
    assert isinstance(sort, SetSort | BagSort)
    of = add_record_classes(sort.of, element)
    if of == sort.of:
        return collection
    return coerce(f, collection, shape_for_temporary(f, type(sort)(of)))


def widen_for_search(f: FunctionWriter, collection: RuntimeValue, x: Val) -> RuntimeValue:
    """Return a set or bag in a shape in which ``x`` can be looked up. A search tests the class of
    a record itself, but not of one inside a tuple, an option or a collection."""
    return collection if record_alternatives(x.sort) else widen_to_hold(f, collection, x.sort)


def lower_element_insertion(
    f: FunctionWriter, collection: RuntimeValue, x: Val, when: Term = TRUE
) -> RuntimeValue:
    """Return the set with an element added, or the bag with one more copy, if ``when`` holds."""
    shape = collection.shape
    if when == FALSE:
        return collection
    if isinstance(shape, SetSplitByClassShape):
        made = []
        for record, piece in split_set_by_class(collection):
            is_it, element = lower_class_test_and_narrow(f, x, record)
            here = t.conjunction((when, is_it))
            grown = piece if here == FALSE else lower_element_insertion(f, piece, element, here)
            made.append(grown)
        return join_set_classes(shape, made)
    if isinstance(shape, SortedListShape):
        return lower_sorted_list_insertion(f, collection, shape, x, when)
    assert isinstance(shape, BitSetShape)
    lanes = list(collection.lanes)
    for part, is_it, element in bit_set_parts_for_element(f, shape, x):
        condition = t.conjunction((when, is_it))
        if not isinstance(element, StaticValue):
            for which, place, ok in element_bound_conditions(f, part.element, element):
                f.write_bound_check(which, place, ok, condition)
        elif not all(y in part.index_by_element for y in element.table):
            encode_table_with_bound_checks(f, element, part.element, condition)
        masks, _ = element_bit_masks(f, part, element, condition)
        for lane, mask in masks:
            lanes[lane] = t.bitwise_or(lanes[lane], t.select(condition, mask, Const(0)))
    return RuntimeValue(shape, tuple(lanes))


def lower_sorted_list_insertion(
    f: FunctionWriter, old: RuntimeValue, shape: SortedListShape, x: Val, when: Term
) -> RuntimeValue:
    code = encode_element(shape, coerce(f, x, shape.of, when))
    if has_many_lanes(old.lanes):
        once = isinstance(shape.sort, SetSort)
        made, fitted = insert_code(f, old, select_code_or_zeros(when, code), once=once)
        f.write_bound_check("room", shape.place, fitted)
        return made
    codes = split_list_into_slot_codes(shape, old.lanes)
    if isinstance(shape.sort, SetSort):
        code = tuple(map(f.assign_to_local_if_large, code))
        when = t.conjunction((when, *(t.negation(codes_equal_term(here, code)) for here in codes)))
    new = tuple(map(f.assign_to_local, select_code_or_zeros(when, code)))
    lanes: list[Term] = []
    for i, here in enumerate(codes):
        lanes += max_code(f, here, min_code(f, new, codes[i - 1]) if i else new)
    fits = t.disjunction((t.equal(codes[-1][0], Const(0)), t.equal(new[0], Const(0))))
    f.write_bound_check("room", shape.place, fits)
    return RuntimeValue(shape, tuple(map(f.assign_to_local_if_large, lanes)))


def lower_element_removal(f: FunctionWriter, collection: RuntimeValue, x: Val) -> RuntimeValue:
    """Return the set without an element, or the bag with one copy fewer."""
    collection = widen_for_search(f, collection, x)
    shape = collection.shape
    if isinstance(shape, SetSplitByClassShape):
        made = []
        for record, piece in split_set_by_class(collection):
            is_it, element = lower_class_test_and_narrow(f, x, record)
            if is_it != FALSE:
                less = lower_element_removal(f, piece, element)
                pairs = zip(less.lanes, piece.lanes, strict=True)
                made.append(
                    RuntimeValue(piece.shape, tuple(t.select(is_it, y, z) for y, z in pairs))
                )
            else:
                made.append(piece)
        return join_set_classes(shape, made)
    if isinstance(shape, SortedListShape):
        return lower_sorted_list_removal(f, collection, shape, x)
    assert isinstance(shape, BitSetShape)
    lanes = list(collection.lanes)
    for part, is_it, element in bit_set_parts_for_element(f, shape, x):
        masks, _ = element_bit_masks(f, part, element, is_it)
        for lane, mask in masks:
            gone = t.select(is_it, mask, Const(0))
            whole = f.assign_to_local_if_large(lanes[lane], 4)
            lanes[lane] = t.subtract(whole, t.bitwise_and(whole, gone))
    return RuntimeValue(shape, tuple(lanes))


def lower_sorted_list_removal(
    f: FunctionWriter, old: RuntimeValue, shape: SortedListShape, x: Val
) -> RuntimeValue:
    code, placed = try_encode_list_element(f, shape, x)
    if has_many_lanes(old.lanes):
        made, there = remove_code(f, old, select_code_or_zeros(placed, code))
        if isinstance(shape.sort, BagSort):
            f.write_check(there)
        return made
    codes = split_list_into_slot_codes(shape, old.lanes)
    there = t.conjunction((placed, t.disjunction(codes_equal_term(here, code) for here in codes)))
    if isinstance(shape.sort, BagSort):
        f.write_check(there)
        there = TRUE
    absent = t.negation(f.assign_to_local_if_large(there))
    lanes: list[Term] = []
    for here, below in zip(codes, (*codes[1:], select_code_or_zeros(FALSE, code)), strict=True):
        kept = t.disjunction((code_less_term(code, here), absent))
        lanes += [t.select(kept, y, z) for y, z in zip(here, below, strict=True)]
    return RuntimeValue(shape, tuple(map(f.assign_to_local_if_large, lanes)))


def lower_set_or_bag_membership(f: FunctionWriter, collection: RuntimeValue, x: Val) -> Term:
    """Return the condition that an element is in a set or bag."""
    collection = widen_for_search(f, collection, x)
    shape = collection.shape
    if isinstance(shape, SetSplitByClassShape):
        found = []
        for record, piece in split_set_by_class(collection):
            is_it, element = lower_class_test_and_narrow(f, x, record)
            if is_it != FALSE:
                found.append(t.conjunction((is_it, lower_set_or_bag_membership(f, piece, element))))
        return t.disjunction(found)
    if isinstance(shape, SortedListShape):
        code, placed = try_encode_list_element(f, shape, x)
        codes = split_list_into_slot_codes(shape, collection.lanes)
        return t.conjunction(
            (placed, t.disjunction(codes_equal_term(here, code) for here in codes))
        )
    assert isinstance(shape, BitSetShape)
    answers = []
    for part, is_it, element in bit_set_parts_for_element(f, shape, x):
        masks, _ = element_bit_masks(f, part, element, is_it)
        inside = []
        for lane, mask in masks:
            word = collection.lanes[lane]
            inside.append(t.nonzero(t.bitwise_and(word, mask)))
        answers.append(t.conjunction((is_it, t.disjunction(inside))))
    return t.disjunction(answers)


def try_encode_list_element(f: FunctionWriter, shape: SortedListShape, x: Val) -> tuple[Code, Term]:
    """Return an element's code in a list, and the condition that it has one and so can be a
    member."""
    belongs: Term = TRUE
    if isinstance(x.sort, RecordSort | UnionSort) and isinstance(
        shape.sort.of, RecordSort | UnionSort
    ):
        others = (
            r for r in record_alternatives(x.sort) if r not in record_alternatives(shape.sort.of)
        )
        belongs = t.negation(t.disjunction(lower_record_class_test(f, x, r) for r in others))
        if belongs == FALSE:
            return (Const(0),) * len(shape.lane_ranges_by_word), FALSE
    inner, placed = f.collect_bound_checks_as_condition(lambda: coerce(f, x, shape.of))
    return tuple(map(f.assign_to_local_if_large, encode_element(shape, inner))), t.conjunction(
        (belongs, placed)
    )


def bit_set_parts_for_element(
    f: FunctionWriter, shape: BitSetShape, x: Val
) -> list[tuple[BitSetElementDomain, Term, Val]]:
    """Return each part that an element may belong to, with the condition that it does and the
    narrowed element."""
    if len(shape.parts) == 1 and not isinstance(shape.parts[0].element.sort, RecordSort):
        return [(shape.parts[0], TRUE, x)]
    found = []
    for part in shape.parts:
        record = part.element.sort
        assert isinstance(record, RecordSort)
        if record in record_alternatives(x.sort):
            is_it = lower_record_class_test(f, x, record)
            if is_it != FALSE:
                found.append((part, is_it, narrow_to_record(f, x, record)))
    return found


def lower_class_test_and_narrow(f: FunctionWriter, x: Val, record: Sort) -> tuple[Term, Val]:
    """Return the condition that an element is of a record class, and the element narrowed to it."""
    assert isinstance(record, RecordSort)
    if record not in record_alternatives(x.sort):
        return FALSE, x
    is_it = lower_record_class_test(f, x, record)
    return is_it, x if is_it == FALSE else narrow_to_record(f, x, record)


def element_bit_masks(
    f: FunctionWriter, part: BitSetElementDomain, x: Val, when: Term
) -> tuple[list[tuple[int, Term]], Term]:
    """Return an element's bit as a mask for each lane that may hold it, and the condition that it
    has a bit at all."""
    if isinstance(x, StaticValue):
        rows = []
        for value in x.table:
            known_number = part.index_by_element.get(value)
            rows.append(None if known_number is None else part.bit_position(known_number))
        masks: list[tuple[int, Term]] = []
        for lane in range(part.first, part.first + len(part.sizes)):
            table = [1 << r[1] if r is not None and r[0] == lane else 0 for r in rows]
            if any(table):
                masks.append((lane, lookup_by_loop_positions(f, table, x.scans)))
        return masks, lookup_by_loop_positions(f, [int(r is not None) for r in rows], x.scans)
    number, placed = index_among_shape_values(f, part.element, x)
    if placed == FALSE:
        return [], FALSE
    number = f.assign_to_local_if_large(number)
    if len(part.sizes) == 1:
        one = t.shift_left(Const(1), number)
        return [(part.first, one if placed == TRUE else t.select(placed, one, Const(0)))], placed
    masks = []
    for k, size in enumerate(part.sizes):
        start = sum(part.sizes[:k])
        inside = t.conjunction(
            (placed, t.less_equal(Const(start), number), t.less(number, Const(start + size)))
        )
        if inside != FALSE:
            one = t.shift_left(Const(1), t.subtract(number, Const(start)))
            masks.append((part.first + k, t.select(inside, one, Const(0))))
    return masks, placed


def index_among_shape_values(f: FunctionWriter, shape: Shape, v: Val) -> tuple[Term, Term]:
    """Return a value's index among all values of a shape, and the condition that it is one of
    them."""
    match shape:
        case ScalarShape():
            return scalar_term(f, v), TRUE
        case IntShape():
            low, high = scalar_value_range(v)
            term = f.assign_to_local_if_large(scalar_term(f, v))
            inside = []
            if low < shape.low:
                inside.append(t.less_equal(Const(shape.low), term))
            if high > shape.high:
                inside.append(t.less_equal(term, Const(shape.high)))
            return t.subtract(term, Const(shape.low)), t.conjunction(inside)
        case OptionShape():
            present, of = option_presence_and_payload(f, v)
            if of is None:
                return Const(0), TRUE
            number, placed = index_among_shape_values(f, shape.of, of)
            return (
                t.select(present, t.add(number, Const(1)), Const(0)),
                t.disjunction((t.negation(present), placed)),
            )
        case ProductShape():
            if isinstance(shape.sort, RecordSort):
                v = narrow_to_record(f, v, shape.sort)
            made: Term = Const(0)
            places = []
            for part, x in zip(shape.parts, record_or_tuple_parts(v), strict=True):
                size = cardinality(part)
                assert size is not None
                number, placed = index_among_shape_values(f, part, x)
                made = t.add(t.multiply(made, Const(size)), number)
                places.append(placed)
            return made, t.conjunction(places)
        case BitSetShape():
            return coerce(f, v, shape).lanes[0], TRUE
        case _:
            pass
    raise InternalError(f"{shape.sort} cannot be numbered")


def element_bound_conditions(
    f: FunctionWriter, shape: Shape, x: Val
) -> Iterator[tuple[str, str | None, Term]]:
    """Yield the bounds that an element must satisfy to have a bit in a set."""
    match shape:
        case IntShape():
            low, high = scalar_value_range(x)
            term = scalar_term(f, x)
            if low < shape.low:
                yield "low", shape.place, t.less_equal(Const(shape.low), term)
            if high > shape.high:
                yield "high", shape.place, t.less_equal(term, Const(shape.high))
        case OptionShape():
            present, of = option_presence_and_payload(f, x)
            if of is not None:
                for which, place, term in element_bound_conditions(f, shape.of, of):
                    yield which, place, t.disjunction((t.negation(present), term))
        case ProductShape():
            if isinstance(shape.sort, RecordSort):
                x = narrow_to_record(f, x, shape.sort)
            for part, y in zip(shape.parts, record_or_tuple_parts(x), strict=True):
                yield from element_bound_conditions(f, part, y)
        case _:
            pass
