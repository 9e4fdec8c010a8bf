"""Find out whether TLA+ says that two values differ. It does not say so of ``1`` and ``"a"``, nor
of ``<<1>>`` and ``<<"a">>``: such values *clash*, and comparing them is an error.

Testing a value against each element of a large set is slow, so types are inferred as values are
met. A *position* is a hash of the way from a set to a part of one of its elements, such as "the
field ``term`` of an element". POSITION_KINDS has the category that was first seen at each position,
and an entry never changes. Values whose parts all have the categories of their positions cannot
clash. If one has another category, perhaps because two positions collide, the slow test decides.
"""

from __future__ import annotations

from . import layout as at
from .layout import FUNCTION, SET, TUPLE
from .values import (
    category,
    derived_cache_entry,
    element_index,
    has_parts,
    item,
    mix_hash,
    own_item,
    own_size,
    owner,
    shape,
    size,
)
from .words import ld, ld32, lshr, sto, sto32


def values_clash(m: int, a: int, b: int) -> int:
    """Whether two unequal values may differ only in parts of different kinds."""
    of = category(m, a)
    if of != category(m, b):
        return (of != 0) & (category(m, b) != 0)
    if not has_parts(of) or size(m, a) != size(m, b):
        return 0
    if of == SET:
        for i in range(size(m, a)):
            if element_index(m, b, item(m, a, i)) < 0 and not element_clashes(m, b, item(m, a, i)):
                return 0
        return 1
    if shape(m, a) != shape(m, b):
        if min(shape(m, a), shape(m, b)) == TUPLE:
            return element_clashes(m, max(shape(m, a), shape(m, b)), 1)
        return values_clash(m, shape(m, a), shape(m, b))
    return items_clash(m, a, b)


def items_clash(m: int, a: int, b: int) -> int:
    """The same for two functions with one domain."""
    for i in range(size(m, a)):
        x = item(m, a, i)
        y = item(m, b, i)
        if x != y and (
            x & y & 1
            or (shape(m, x) == shape(m, y) and shape(m, x) < SET)
            or not values_clash(m, x, y)
        ):
            return 0
    return 1


def element_clashes(m: int, s: int, v: int) -> int:
    """Whether a value that is not in a set clashes with one of its elements."""
    of = category(m, v)
    if not has_parts(of):
        block = owner(m, s)
        for i in range(own_size(m, block) if of else 0):
            if category(m, own_item(m, block, i)):  # the other elements are of this kind too
                return category(m, own_item(m, block, i)) != of
        return 0
    if has_element_type(m, s, v):
        return 0
    for i in range(size(m, s)):
        x = item(m, s, i)
        is_other_size = shape(m, x) > FUNCTION and of == TUPLE and size(m, x) != size(m, v)
        if not is_other_size and values_clash(m, v, x):
            return 1
    return 0


def elements_clash(m: int, s: int) -> int:
    """Whether two elements of a set clash."""
    for i in range(size(m, s)):
        of = category(m, item(m, s, i))
        if of and not has_parts(of):
            return 0
        if i == at.FEW_ELEMENTS and has_element_type(m, s, item(m, s, i)):
            return 0
        for j in range(i if of else 0):
            if values_clash(m, item(m, s, i), item(m, s, j)):
                return 1
    return 0


# -------------------------------------------------------------------------------------- types
def has_element_type(m: int, s: int, v: int) -> int:
    """Whether a value and all elements of a set fit one position."""
    position = element_type_position(m, s)
    return position >= 0 and fits_type_position(m, v, position)


def element_type_cache_key(s: int) -> int:
    return s << 32 | at.ELEMENT_POSITION_KEY


def element_type_position(m: int, s: int) -> int:
    """Return a position that all elements of a set fit; -1 if there is none, or the set is
    small."""
    if size(m, s) <= at.FEW_ELEMENTS:
        return -1
    entry = derived_cache_entry(m, element_type_cache_key(s))
    if ld(entry, 0) != element_type_cache_key(s):
        sto(entry, 1, infer_element_type_position(m, s))
        sto(entry, 0, element_type_cache_key(s))
    return ld(entry, 1)


def infer_element_type_position(m: int, s: int) -> int:
    """The position is chosen by the categories in the first element, so that sets of different
    types seldom compete for one."""
    first = item(m, s, 0)
    position = category(m, first)
    for i in range(min(size(m, first), at.MOST_FIELDS) if has_parts(position) else 0):
        position = child_type_position(position, category(m, item(m, first, i)))
    position = child_type_position(position, 0)
    return position if elements_fit_type_position(m, s, position) else -1


def child_type_position(position: int, step: int) -> int:
    return lshr(mix_hash(mix_hash(1, position), step), 64 - at.POSITION_BITS)


def claim_type_position(m: int, position: int, of: int) -> int:
    """Whether a position has this category. It gets it if it has none yet."""
    if not ld32(ld(m, at.POSITION_KINDS), position):
        sto32(ld(m, at.POSITION_KINDS), position, of)
    return ld32(ld(m, at.POSITION_KINDS), position) == of


def fits_type_position(m: int, v: int, position: int) -> int:
    """Whether a value and all its parts have the categories of their positions."""
    of = category(m, v)
    if not has_parts(of):
        return not of or claim_type_position(m, position, of)
    key = v << 32 | 2 * position + at.FITS_POSITION_KEY
    entry = derived_cache_entry(m, key)
    if ld(entry, 0) != key:
        sto(
            entry,
            1,
            claim_type_position(m, position, of) and parts_fit_type_position(m, v, position),
        )
        sto(entry, 0, key)
    return ld(entry, 1)


def elements_fit_type_position(m: int, s: int, position: int) -> int:
    block = owner(m, s)
    sto(m, at.WORK, ld(m, at.WORK) + 3 * own_size(m, block))
    i = 0
    while i < own_size(m, block) and fits_type_position(m, own_item(m, block, i), position):
        i += 1
    return i == own_size(m, block)


def parts_fit_type_position(m: int, v: int, position: int) -> int:
    """Parts that ``values_clash`` may compare must have the same position. Each field of a record
    or a short tuple has its own, and the values of any other function share one."""
    of = shape(m, v)
    count = size(m, v)
    if of == SET or not count:
        return elements_fit_type_position(m, v, child_type_position(position, 0))
    of_keys = child_type_position(position, -min(count, at.MOST_FIELDS + 1))
    if of == TUPLE:
        keys_fit = claim_type_position(m, of_keys, at.INTEGER)
        has_fields = count <= at.MOST_FIELDS
    else:
        keys_fit = elements_fit_type_position(m, of, of_keys)
        has_fields = shape(m, item(m, of, 0)) == at.STRING
    if not keys_fit:
        return 0
    if not has_fields:
        return elements_fit_type_position(m, v, child_type_position(of_keys, 0))
    for i in range(count):
        if not fits_type_position(m, item(m, v, i), child_type_position(of_keys, of << 32 | i)):
            return 0
    return 1
