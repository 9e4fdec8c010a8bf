"""Find out whether TLA+ says that two values differ. It does not say so of ``1`` and ``"a"``, nor
of ``<<1>>`` and ``<<"a">>``: such values are incomparable, or *clash*, and comparing them is an
error.

Testing a value against each element of a large set is slow, so types are inferred as values are
met. A *position*, or type slot, is a hash of the way from a set to a part of one of its elements,
such as "the field ``term`` of an element". POSITION_KINDS has the category that was first seen at
each position, and an entry never changes. Values whose parts all have the categories of their
positions cannot clash. If one has another category, perhaps because two positions collide, the slow
test decides.
"""

from __future__ import annotations

from . import layout as at
from .layout import FUNCTION, SET, TUPLE
from .values import (
    block_holding_items,
    block_item,
    block_item_count,
    comparability_class,
    derived_cache_entry,
    element_index,
    is_set_or_function,
    item,
    mix_hash,
    shape,
    size,
)
from .words import ld, ld32, lshr, sto, sto32


def are_values_incomparable(m: int, a: int, b: int) -> int:
    """Whether two unequal values may differ only in parts of different kinds."""
    of = comparability_class(m, a)
    if of != comparability_class(m, b):
        return (of != 0) & (comparability_class(m, b) != 0)
    if not is_set_or_function(of) or size(m, a) != size(m, b):
        return 0
    if of == SET:
        for i in range(size(m, a)):
            if element_index(m, b, item(m, a, i)) < 0 and not is_incomparable_with_elements(
                m, b, item(m, a, i)
            ):
                return 0
        return 1
    if shape(m, a) != shape(m, b):
        if min(shape(m, a), shape(m, b)) == TUPLE:
            return is_incomparable_with_elements(m, max(shape(m, a), shape(m, b)), 1)
        return are_values_incomparable(m, shape(m, a), shape(m, b))
    return are_function_values_incomparable(m, a, b)


def are_function_values_incomparable(m: int, a: int, b: int) -> int:
    """The same for two functions with one domain."""
    for i in range(size(m, a)):
        x = item(m, a, i)
        y = item(m, b, i)
        if x != y and (
            x & y & 1
            or (shape(m, x) == shape(m, y) and shape(m, x) < SET)
            or not are_values_incomparable(m, x, y)
        ):
            return 0
    return 1


def is_incomparable_with_elements(m: int, s: int, v: int) -> int:
    """Whether a value that is not in a set clashes with one of its elements."""
    of = comparability_class(m, v)
    if not is_set_or_function(of):
        block = block_holding_items(m, s)
        for i in range(block_item_count(m, block) if of else 0):
            # The other elements are of this kind too.
            if comparability_class(m, block_item(m, block, i)):
                return comparability_class(m, block_item(m, block, i)) != of
        return 0
    if matches_element_type_of_set(m, s, v):
        return 0
    for i in range(size(m, s)):
        x = item(m, s, i)
        is_other_size = shape(m, x) > FUNCTION and of == TUPLE and size(m, x) != size(m, v)
        if not is_other_size and are_values_incomparable(m, v, x):
            return 1
    return 0


def has_incomparable_elements(m: int, s: int) -> int:
    """Whether two elements of a set clash."""
    for i in range(size(m, s)):
        of = comparability_class(m, item(m, s, i))
        if of and not is_set_or_function(of):
            return 0
        if i == at.FEW_ELEMENTS and matches_element_type_of_set(m, s, item(m, s, i)):
            return 0
        for j in range(i if of else 0):
            if are_values_incomparable(m, item(m, s, i), item(m, s, j)):
                return 1
    return 0


# -------------------------------------------------------------------------------------- types
def matches_element_type_of_set(m: int, s: int, v: int) -> int:
    """Whether a value and all elements of a set fit one position."""
    position = cached_element_type_slot(m, s)
    return position >= 0 and value_matches_type_slot(m, v, position)


def element_type_cache_key(s: int) -> int:
    return s << 32 | at.ELEMENT_POSITION_KEY


def cached_element_type_slot(m: int, s: int) -> int:
    """Return a position that all elements of a set fit; -1 if there is none, or the set is
    small."""
    if size(m, s) <= at.FEW_ELEMENTS:
        return -1
    entry = derived_cache_entry(m, element_type_cache_key(s))
    if ld(entry, 0) != element_type_cache_key(s):
        sto(entry, 1, infer_element_type_slot(m, s))
        sto(entry, 0, element_type_cache_key(s))
    return ld(entry, 1)


def infer_element_type_slot(m: int, s: int) -> int:
    """The position is chosen by the categories in the first element, so that sets of different
    types seldom compete for one."""
    first = item(m, s, 0)
    position = comparability_class(m, first)
    for i in range(min(size(m, first), at.MOST_FIELDS) if is_set_or_function(position) else 0):
        position = hash_child_type_slot(position, comparability_class(m, item(m, first, i)))
    position = hash_child_type_slot(position, 0)
    return position if elements_match_type_slot(m, s, position) else -1


def hash_child_type_slot(position: int, step: int) -> int:
    return lshr(mix_hash(mix_hash(1, position), step), 64 - at.POSITION_BITS)


def check_or_set_slot_type(m: int, position: int, of: int) -> int:
    """Whether a position has this category. It gets it if it has none yet."""
    if not ld32(ld(m, at.POSITION_KINDS), position):
        sto32(ld(m, at.POSITION_KINDS), position, of)
    return ld32(ld(m, at.POSITION_KINDS), position) == of


def value_matches_type_slot(m: int, v: int, position: int) -> int:
    """Whether a value and all its parts have the categories of their positions."""
    of = comparability_class(m, v)
    if not is_set_or_function(of):
        return not of or check_or_set_slot_type(m, position, of)
    key = v << 32 | 2 * position + at.FITS_POSITION_KEY
    entry = derived_cache_entry(m, key)
    if ld(entry, 0) != key:
        sto(
            entry,
            1,
            check_or_set_slot_type(m, position, of) and parts_match_type_slot(m, v, position),
        )
        sto(entry, 0, key)
    return ld(entry, 1)


def elements_match_type_slot(m: int, s: int, position: int) -> int:
    block = block_holding_items(m, s)
    sto(m, at.WORK, ld(m, at.WORK) + 3 * block_item_count(m, block))
    i = 0
    while i < block_item_count(m, block) and value_matches_type_slot(
        m, block_item(m, block, i), position
    ):
        i += 1
    return i == block_item_count(m, block)


def parts_match_type_slot(m: int, v: int, position: int) -> int:
    """Parts that ``are_values_incomparable`` may compare must have the same position. Each field of
    a record or a short tuple has its own, and the values of any other function share one."""
    of = shape(m, v)
    count = size(m, v)
    if of == SET or not count:
        return elements_match_type_slot(m, v, hash_child_type_slot(position, 0))
    of_keys = hash_child_type_slot(position, -min(count, at.MOST_FIELDS + 1))
    if of == TUPLE:
        keys_fit = check_or_set_slot_type(m, of_keys, at.INTEGER)
        has_fields = count <= at.MOST_FIELDS
    else:
        keys_fit = elements_match_type_slot(m, of, of_keys)
        has_fields = shape(m, item(m, of, 0)) == at.STRING
    if not keys_fit:
        return 0
    if not has_fields:
        return elements_match_type_slot(m, v, hash_child_type_slot(of_keys, 0))
    for i in range(count):
        if not value_matches_type_slot(
            m, item(m, v, i), hash_child_type_slot(of_keys, of << 32 | i)
        ):
            return 0
    return 1
