"""Lower set comprehensions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...ir import nodes as n
from ...ir.sorts import SetSort
from . import terms as t
from .bounds import OutOfBounds
from .domains import domain_of, scanned
from .encoding import seat_of
from .fit import empty, growing, with_element
from .folds import each_binding
from .function import Function
from .parts import glued, looked_up, pieces_of
from .scratch import is_long
from .shapes import ListShape, SetPart, SetShape, SplitShape
from .sieve import masks_of, separated
from .static import Mistake
from .terms import Const, Name, Term
from .values import Computed, Known, Scan, Val

__all__ = ["LARGEST_WRITTEN_OUT", "collected"]

LARGEST_WRITTEN_OUT = 16
"""A choice among at most this many set elements is unrolled."""

MOST_CARRIED = 8
"""A set is mapped to another by at most this many shifts, or else element by element."""


def collected(f: Function, e: n.Fold) -> Val:
    """Lower a set comprehension, by masks and shifts where possible."""
    assert isinstance(e.sort, SetSort)
    by_masks = None if f.program.compact else filtered_set(f, e) or carried_over(f, e)
    if by_masks is not None:
        return by_masks
    shape = f.layout.set_shape(e.sort, f.layout.bounds.place_of("temporary", e.sort))
    if isinstance(shape, SplitShape):
        shape = replace(shape, parts=tuple(roomy(f, p, e.generators) for p in shape.parts))
    else:
        shape = roomy(f, shape, e.generators)
    if isinstance(shape, ListShape) and is_long(shape.lanes):
        made, add = growing(f, empty(shape))
        each_binding(f, e.generators, e.body, lambda x: add(x, t.TRUE))
        return made
    names = tuple(f.fresh("a") for _ in shape.lanes)
    for name in names:
        f.line(f"{name.text} = 0")
    current = Computed(shape, names)

    def visit(v: Val) -> None:
        grown = with_element(f, current, v)
        pairs = zip(names, grown.lanes, strict=True)
        changed = [(name, new) for name, new in pairs if new != name]
        if len(changed) > 1:  # a new lane may depend on several old ones
            changed = [(name, f.assigned(new)) for name, new in changed]
        for name, new in changed:
            f.line(f"{name.text} = {t.show(new)}")

    each_binding(f, e.generators, e.body, visit)
    return current


def roomy(
    f: Function, shape: SetShape | ListShape, generators: tuple[n.Generator, ...]
) -> SetShape | ListShape:
    """Give a list the capacity for one element per binding, if the bindings are few."""
    if isinstance(shape, SetShape):
        return shape
    bindings = 1
    for g in generators:
        if not isinstance(g.domain, n.All):
            return shape
        bindings *= f.codec.size(g.domain.of)
    return (
        replace(shape, room=max(bindings, shape.room)) if bindings <= LARGEST_WRITTEN_OUT else shape
    )


def filtered_set(f: Function, e: n.Fold) -> Val | None:
    """Lower a filter whose condition is known at compile time to a mask, or return None."""
    (first, *rest) = e.generators
    if rest or not isinstance(e.body, n.Var) or e.body.name != first.name:
        return None
    domain = domain_of(f, first.domain)
    if not isinstance(domain, Computed):
        return None
    if isinstance(domain.shape, SplitShape):
        pieces = [filtered_piece(f, first, piece) for _, piece in pieces_of(domain)]
        kept = [p for p in pieces if p is not None]
        return glued(domain.shape, kept) if len(kept) == len(pieces) else None
    return filtered_piece(f, first, domain)


def filtered_piece(f: Function, first: n.Generator, domain: Computed) -> Computed | None:
    if not isinstance(domain.shape, SetShape):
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
                scan = Scan(Name("?"), elements)
                f.env = {**outer, first.name: Known(part.element.sort, elements, (scan,))}
                alive, left = separated(f, [first.where], scan)
                if left:
                    return None
                masks = masks_of(alive, scan)
                mask = looked_up(f, masks.table, masks.scans)
                lanes[part.first + k] = t.band(lanes[part.first + k], mask)
    finally:
        f.env = outer
    return Computed(domain.shape, tuple(lanes))


def carried_over(f: Function, e: n.Fold) -> Val | None:
    """Lower a comprehension whose body depends only on the element to shifts of bits, or return
    None."""
    assert isinstance(e.sort, SetSort)
    (first, *rest) = e.generators
    free = f.static.free(e.body)
    shape = f.layout.set_shape(e.sort, f.layout.bounds.place_of("temporary", e.sort))
    if rest or free is None or not isinstance(shape, SetShape):
        return None
    used = {x: f.env[x] for x in free - {first.name}}
    known_of = {x: v.value for x, v in used.items() if isinstance(v, Known) and v.constant}
    if len(known_of) < len(used):
        return None
    domain = domain_of(f, first.domain)
    if not isinstance(domain, Computed):
        return None
    pieces = dict(pieces_of(domain)).values() if isinstance(domain.shape, SplitShape) else (domain,)
    moved: dict[tuple[Term, int, int], int] = {}
    for piece in pieces:
        if not isinstance(piece.shape, SetShape):
            return None
        for part in piece.shape.parts:
            for k in range(len(part.sizes)):
                found = carried_in_lane(f, e, part, k, shape, known_of)
                if found is None:
                    return None
                for (target, by), mask in found.items():
                    moved[piece.lanes[part.first + k], target, by] = mask
    if len(moved) > MOST_CARRIED:
        return None
    lanes: list[Term] = [Const(0)] * len(shape.lanes)
    for (lane, target, by), mask in moved.items():
        bits = t.band(lane, Const(mask))
        bits = t.shift_left(bits, Const(by)) if by >= 0 else t.shift_right(bits, Const(-by))
        lanes[target] = t.bor(lanes[target], bits)
    return Computed(shape, tuple(map(f.named, lanes)))


def carried_in_lane(
    f: Function,
    e: n.Fold,
    part: SetPart,
    number: int,
    shape: SetShape,
    known_of: Mapping[str, object],
) -> dict[tuple[int, int], int] | None:
    """Return the bits of a lane by their target lane and left shift, or None if these depend on the
    state."""
    (first,) = e.generators
    scan, element = scanned(f, part, number)
    outer = f.env
    f.env = {**outer, first.name: element}
    try:
        alive, left = separated(f, [] if first.where is None else [first.where], scan)
    finally:
        f.env = outer
    masks = masks_of(alive, scan)
    if left or masks.scans:
        return None
    found: dict[tuple[int, int], int] = {}
    for i, x in enumerate(scan.domain):
        if not masks.value >> i & 1:
            continue
        try:
            made = f.static.remembered(e.body, {**known_of, first.name: x})
            target, bit = seat_of(shape, made)
        except (Mistake, OutOfBounds):
            return None
        found[target, bit - i] = found.get((target, bit - i), 0) | 1 << i
    return found
