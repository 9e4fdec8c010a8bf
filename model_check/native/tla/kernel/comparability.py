"""Find out whether TLA+ says that two values differ. It does not say so of ``1`` and ``"a"``, nor
of ``<<1>>`` and ``<<"a">>``: such values are incomparable, or *clash*, and comparing them is an
error.

Testing a value against each element of a large set is slow, so types are inferred as values are
met. A *position*, or type slot, is a hash of the way from a set to a part of one of its elements,
such as "the field ``term`` of an element". POSITION_KINDS has the category that was first seen at
each position, and an entry never changes. Values whose parts all have the categories of their
positions cannot clash, and can be sorted. If one has another category, perhaps because two
positions collide, the slow test decides.
"""

from __future__ import annotations

from ...kernels.address_intrinsics import prefetch_l2
from ...kernels.intrinsics import ld, ld32, lshr, sto, sto32
from . import layout as at
from .layout import FUNCTION, SET, TUPLE
from .values import (
    argument_index,
    block_holding_items,
    block_item,
    block_item_count,
    block_items_address,
    comparability_class,
    copy,
    derived_cache_entry,
    element_index,
    is_set_or_function,
    item,
    items,
    mix_hash,
    nth_key_in_choose_order,
    permute_or_sort_set,
    shape,
    size,
    sort,
)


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


# ------------------------------------------------------------------------------------ sorting
def is_unsortable_set(m: int, s: int, to: int) -> int:
    """Whether TLC cannot compare two elements of a set (:mod:`....tla.evaluate.tlc_order`). That is
    so if they clash. Memory from ``to`` on is overwritten."""
    block = block_holding_items(m, s)
    count = block_item_count(m, block)
    i = 0
    while i < count and not comparability_class(m, block_item(m, block, i)):
        i += 1
    if i + 1 >= count or not is_set_or_function(comparability_class(m, block_item(m, block, i))):
        return 0
    key = s << 32 | at.UNSORTABLE_KEY
    entry = derived_cache_entry(m, key)
    if ld(entry, 0) != key:
        sto(entry, 1, infer_element_type_slot(m, s) < 0 and has_unsortable_neighbours(m, s, to))
        sto(entry, 0, key)
    return ld(entry, 1)


def prefetch_sets(m: int, sets: int, lanes: int, count: int) -> None:
    """Prefetch what :func:`is_unsortable_set` reads for a column of recent values."""
    if count > 1 and ld32(sets, ld32(lanes, count >> 1)) > at.CACHED_VALUES:
        for i in range(count):
            s = ld32(sets, ld32(lanes, i))
            prefetch_l2(block_items_address(m, s))
            prefetch_l2(derived_cache_entry(m, s << 32 | at.UNSORTABLE_KEY))


def has_unsortable_neighbours(m: int, s: int, to: int) -> int:
    count = size(m, s)
    free = copy(to, items(m, s), count)
    sort(m, to, count, free)
    sto(m, at.WORK, ld(m, at.WORK) + 50 * count)
    for i in range(1, count):
        if are_values_unsortable(m, ld32(to, i - 1), ld32(to, i), free):
            return 1
    return 0


def are_values_unsortable(m: int, a: int, b: int, to: int) -> int:
    """Whether the first parts in which two values differ are of different kinds."""
    of = comparability_class(m, a)
    if of != comparability_class(m, b):
        return (of != 0) & (comparability_class(m, b) != 0)
    if not is_set_or_function(of) or not size(m, a) or not size(m, b):
        return 0
    if is_record(m, a) != is_record(m, b) or size(m, a) != size(m, b):
        return is_record(m, a) != is_record(m, b)
    if of == SET:
        return are_values_unsortable(
            m, permute_or_sort_set(m, a, 0, to), permute_or_sort_set(m, b, 0, to), to
        )
    for i in range(size(m, a) if shape(m, a) != shape(m, b) else 0):
        key = nth_key_in_choose_order(m, a, i, to)
        if key != nth_key_in_choose_order(m, b, i, to):
            return are_values_unsortable(m, key, nth_key_in_choose_order(m, b, i, to), to)
    for i in range(size(m, a)):
        j = argument_index(m, a, nth_key_in_choose_order(m, a, i, to))
        if item(m, a, j) != item(m, b, j):
            return are_values_unsortable(m, item(m, a, j), item(m, b, j), to)
    return 0


def is_record(m: int, v: int) -> int:
    """Whether a value is a function that is not empty, and whose arguments are all strings."""
    if shape(m, v) <= FUNCTION:
        return 0
    for i in range(size(m, v)):
        if shape(m, item(m, shape(m, v), i)) != at.STRING:
            return 0
    return 1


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
    of_form = hash_child_type_slot(position, 1)  # a record, or another function
    if of == TUPLE:
        keys_fit = check_or_set_slot_type(m, of_keys, at.INTEGER)
        has_fields = count <= at.MOST_FIELDS
    else:
        keys_fit = elements_match_type_slot(m, of, of_keys)
        has_fields = shape(m, item(m, of, 0)) == at.STRING
    if not keys_fit or not check_or_set_slot_type(m, of_form, 1 + is_record(m, v)):
        return 0
    if not has_fields:
        return elements_match_type_slot(m, v, hash_child_type_slot(of_keys, 0))
    for i in range(count):
        if not value_matches_type_slot(
            m, item(m, v, i), hash_child_type_slot(of_keys, of << 32 | i)
        ):
            return 0
    return 1
