"""Lower set comprehensions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...ir import nodes as n
from ...ir.sorts import SetSort
from . import terms as t
from .adaptive_bounds import OutOfBounds
from .coercion import all_zero_value, lower_element_insertion, make_collection_accumulator
from .domains import lower_domain, new_lane_loop_variable
from .element_masks import masks_of_passing_elements, partially_evaluate_element_filter
from .encoding import locate_element_in_bit_set
from .folds import write_for_each_binding
from .scratch_areas import has_many_lanes
from .shapes import BitSetElementDomain, BitSetShape, SetSplitByClassShape, SortedListShape
from .state_function import StateFunctionWriter
from .static_evaluation import StaticEvaluationError
from .terms import Const, Name, Term
from .value_access import join_set_classes, lookup_by_loop_positions, split_set_by_class
from .values import LoopIndexOverConstants, RuntimeValue, StaticValue, Val

__all__ = ["LARGEST_WRITTEN_OUT", "lower_set_comprehension"]

LARGEST_WRITTEN_OUT = 16
"""A choice among at most this many set elements is unrolled."""

MOST_CARRIED = 8
"""A set is mapped to another by at most this many shifts, or else element by element."""


def lower_set_comprehension(f: StateFunctionWriter, e: n.Fold) -> Val:
    """Lower a set comprehension, by masks and shifts where possible."""
    assert isinstance(e.sort, SetSort)
    by_masks = None if f.program.compact else try_filter_by_mask(f, e) or try_map_by_shifts(f, e)
    if by_masks is not None:
        return by_masks
    shape = f.layout.shape_for_set(
        e.sort, f.layout.bounds.intermediate_bound_name("temporary", e.sort)
    )
    if isinstance(shape, SetSplitByClassShape):
        shape = replace(
            shape, parts=tuple(with_capacity_for_bindings(f, p, e.generators) for p in shape.parts)
        )
    else:
        shape = with_capacity_for_bindings(f, shape, e.generators)
    if isinstance(shape, SortedListShape) and has_many_lanes(shape.lanes):
        made, add = make_collection_accumulator(f, all_zero_value(shape))
        write_for_each_binding(f, e.generators, e.body, lambda x: add(x, t.TRUE))
        return made
    names = tuple(f.fresh_name("a") for _ in shape.lanes)
    for name in names:
        f.add_line(f"{name.text} = 0")
    current = RuntimeValue(shape, names)

    def add_element(v: Val) -> None:
        grown = lower_element_insertion(f, current, v)
        pairs = zip(names, grown.lanes, strict=True)
        changed = [(name, new) for name, new in pairs if new != name]
        if len(changed) > 1:  # a new lane may depend on several old ones
            changed = [(name, f.assign_to_local(new)) for name, new in changed]
        for name, new in changed:
            f.add_line(f"{name.text} = {t.to_source(new)}")

    write_for_each_binding(f, e.generators, e.body, add_element)
    return current


def with_capacity_for_bindings(
    f: StateFunctionWriter,
    shape: BitSetShape | SortedListShape,
    generators: tuple[n.Generator, ...],
) -> BitSetShape | SortedListShape:
    """Give a list the capacity for one element per binding, if the bindings are few."""
    if isinstance(shape, BitSetShape):
        return shape
    bindings = 1
    for g in generators:
        if not isinstance(g.domain, n.WholeSort):
            return shape
        bindings *= f.codec.sort_size(g.domain.of)
    return (
        replace(shape, room=max(bindings, shape.room)) if bindings <= LARGEST_WRITTEN_OUT else shape
    )


def try_filter_by_mask(f: StateFunctionWriter, e: n.Fold) -> Val | None:
    """Lower a filter whose condition is known at compile time to a mask, or return None."""
    (first, *rest) = e.generators
    if rest or not isinstance(e.body, n.Var) or e.body.name != first.name:
        return None
    domain = lower_domain(f, first.domain)
    if not isinstance(domain, RuntimeValue):
        return None
    if isinstance(domain.shape, SetSplitByClassShape):
        pieces = [
            try_filter_class_by_mask(f, first, piece) for _, piece in split_set_by_class(domain)
        ]
        kept = [p for p in pieces if p is not None]
        return join_set_classes(domain.shape, kept) if len(kept) == len(pieces) else None
    return try_filter_class_by_mask(f, first, domain)


def try_filter_class_by_mask(
    f: StateFunctionWriter, first: n.Generator, domain: RuntimeValue
) -> RuntimeValue | None:
    if not isinstance(domain.shape, BitSetShape):
        return None
    if first.where is None:
        return domain
    outer = f.env
    lanes = list(domain.lanes)
    try:
        for part in domain.shape.parts:
            for k, size in enumerate(part.sizes):
                start = sum(part.sizes[:k])
                elements = part.domain[start : start + size]
                scan = LoopIndexOverConstants(Name("?"), elements)
                f.env = {**outer, first.name: StaticValue(part.element.sort, elements, (scan,))}
                alive, left = partially_evaluate_element_filter(f, [first.where], scan)
                if left:
                    return None
                masks = masks_of_passing_elements(alive, scan)
                mask = lookup_by_loop_positions(f, masks.table, masks.scans)
                lanes[part.first + k] = t.bitwise_and(lanes[part.first + k], mask)
    finally:
        f.env = outer
    return RuntimeValue(domain.shape, tuple(lanes))


def try_map_by_shifts(f: StateFunctionWriter, e: n.Fold) -> Val | None:
    """Lower a comprehension whose body depends only on the element to shifts of bits, or return
    None."""
    assert isinstance(e.sort, SetSort)
    (first, *rest) = e.generators
    free = f.static.free_variables_if_static(e.body)
    shape = f.layout.shape_for_set(
        e.sort, f.layout.bounds.intermediate_bound_name("temporary", e.sort)
    )
    if rest or free is None or not isinstance(shape, BitSetShape):
        return None
    used = {x: f.env[x] for x in free - {first.name}}
    known_of = {x: v.value for x, v in used.items() if isinstance(v, StaticValue) and v.is_constant}
    if len(known_of) < len(used):
        return None
    domain = lower_domain(f, first.domain)
    if not isinstance(domain, RuntimeValue):
        return None
    pieces = (
        dict(split_set_by_class(domain)).values()
        if isinstance(domain.shape, SetSplitByClassShape)
        else (domain,)
    )
    moved: dict[tuple[Term, int, int], int] = {}
    for piece in pieces:
        if not isinstance(piece.shape, BitSetShape):
            return None
        for part in piece.shape.parts:
            for k in range(len(part.sizes)):
                found = group_lane_bits_by_shift(f, e, part, k, shape, known_of)
                if found is None:
                    return None
                for (target, by), mask in found.items():
                    key = piece.lanes[part.first + k], target, by  # two lanes may be one term
                    moved[key] = moved.get(key, 0) | mask
    if len(moved) > MOST_CARRIED:
        return None
    lanes: list[Term] = [Const(0)] * len(shape.lanes)
    for (lane, target, by), mask in moved.items():
        bits = t.bitwise_and(lane, Const(mask))
        bits = t.shift_left(bits, Const(by)) if by >= 0 else t.shift_right(bits, Const(-by))
        lanes[target] = t.bitwise_or(lanes[target], bits)
    return RuntimeValue(shape, tuple(map(f.assign_to_local_if_large, lanes)))


def group_lane_bits_by_shift(
    f: StateFunctionWriter,
    e: n.Fold,
    part: BitSetElementDomain,
    number: int,
    shape: BitSetShape,
    known_of: Mapping[str, object],
) -> dict[tuple[int, int], int] | None:
    """Return the bits of a lane by their target lane and left shift, or None if these depend on the
    state."""
    (first,) = e.generators
    scan, element = new_lane_loop_variable(f, part, number)
    outer = f.env
    f.env = {**outer, first.name: element}
    try:
        alive, left = partially_evaluate_element_filter(
            f, [] if first.where is None else [first.where], scan
        )
    finally:
        f.env = outer
    masks = masks_of_passing_elements(alive, scan)
    if left or masks.scans:
        return None
    found: dict[tuple[int, int], int] = {}
    for i, x in enumerate(scan.domain):
        if not masks.value >> i & 1:
            continue
        try:
            made = f.static.evaluate_cached(e.body, {**known_of, first.name: x})
            target, bit = locate_element_in_bit_set(shape, made)
        except (StaticEvaluationError, OutOfBounds):
            return None
        found[target, bit - i] = found.get((target, bit - i), 0) | 1 << i
    return found
