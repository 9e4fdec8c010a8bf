"""Describe the value in a column of a node, without knowing the protocol.

A *part* splits a value into its *shape*, a hash of all but its numbers and node ids, and the list
of those *numbers*. The log ``(Entry(1, c1), Entry(3, c2))`` has the shape of any two entries, and
the numbers 1 and 3. The guides compare numbers only with each other, so to them it equals a log
with the terms 2 and 7.
"""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import allocate, copy, insert, intern, members_of, mix
from ...native.step.layout import M
from . import memory as mem
from .containers import append, find_slot

LARGEST_NUMBER = 1 << 45
"""A larger number is described as this one, so that it can be shifted and packed."""
INDEX_BITS = 8
MOST_DESCRIBED = 64
"""Further members of a set are ignored."""


def kind_of(sort: int, word: int) -> int:
    """Return the kind of a descriptor, seen through boxes and options. That of None is
    AS_OPTION."""
    return M[inner_sort(sort, word) + mem.SORT_KIND]


def inner_sort(sort: int, word: int) -> int:
    if M[sort + mem.SORT_KIND] == mem.AS_BOX:
        sort = M[word + 1]
        word = M[word + 2]
    if M[sort + mem.SORT_KIND] == mem.AS_OPTION and word != at.NONE:
        return M[sort + mem.SORT_OF]
    return sort


def inner_word(sort: int, word: int) -> int:
    return M[word + 2] if M[sort + mem.SORT_KIND] == mem.AS_BOX else word


def first_child(sort: int) -> int:
    """Return the index of the first item of a compound value that is not its tag."""
    return M[sort + mem.SORT_KIND] == mem.AS_RECORD


def child_sort(sort: int, word: int, index: int) -> int:
    """Return the descriptor of an item of a compound value."""
    if M[sort + mem.SORT_KIND] == mem.AS_TUPLE:
        return M[sort + mem.SORT_OF + index]
    if M[sort + mem.SORT_KIND] != mem.AS_RECORD:
        return M[sort + mem.SORT_OF]
    if not M[mem.RECORD_SORTS]:
        return M[mem.BOX_SORT]
    return M[M[M[mem.RECORD_SORTS] + 1 + M[word + 1]] + index]


def is_by_node(sort: int, word: int) -> int:
    """Whether a collection is a set of nodes, or a dict or map whose keys are nodes."""
    if M[sort + mem.SORT_KIND] == mem.AS_MAP_BY_NODE or not word:
        return 1
    if M[sort + mem.SORT_KIND] == mem.AS_MASK:
        return M[M[sort + mem.SORT_OF] + mem.SORT_KIND] == mem.AS_NODE
    member = inner_word(M[sort + mem.SORT_OF], M[word + 1])
    of = inner_sort(M[sort + mem.SORT_OF], M[word + 1])
    if M[of + mem.SORT_KIND] == mem.AS_TUPLE:
        return kind_of(M[of + mem.SORT_OF], M[member + 1]) == mem.AS_NODE
    return M[of + mem.SORT_KIND] == mem.AS_NODE


def is_collection(kind: int) -> int:
    return kind in (mem.AS_SET, mem.AS_MASK, mem.AS_MAP_BY_NODE)


def shape_of(outer_sort: int, outer_word: int, first: int) -> int:
    """Return the shape of a value, and append its numbers to ``NUMBERS``. The first ``first``
    numbers there belong to other members of a set."""
    sort = inner_sort(outer_sort, outer_word)
    word = inner_word(outer_sort, outer_word)
    kind = M[sort + mem.SORT_KIND]
    has_number = M[mem.NUMBERS] > first
    if kind == mem.AS_NUMBER:
        append(mem.NUMBERS, max(min(word, LARGEST_NUMBER), -LARGEST_NUMBER) << mem.NUMBER_SHIFT)
    elif kind == mem.AS_NODE:
        if has_number and M[sort + mem.SORT_OF]:  # it breaks ties, as in a ballot
            M[mem.NUMBERS + M[mem.NUMBERS]] += word
    elif kind == mem.AS_MODE:
        return mix(kind, word)
    elif kind == mem.AS_ELEMENT:  # in a log, an entry's number tells it from others well enough
        return kind if M[mem.LONGEST_SEQUENCE] and has_number else mix(kind, word)
    elif is_collection(kind):
        return shape_of_set(sort, word)
    elif kind in (mem.AS_SEQUENCE, mem.AS_TUPLE, mem.AS_RECORD):
        if kind == mem.AS_SEQUENCE:
            M[mem.LONGEST_SEQUENCE] = max(M[mem.LONGEST_SEQUENCE], M[word])
        shape = mix(kind, M[word + 1] if kind == mem.AS_RECORD else 0)
        for i in range(first_child(sort), M[word]):
            shape = mix(shape, shape_of(child_sort(sort, word, i), M[word + 1 + i], first))
        return shape
    return kind


def shape_of_set(sort: int, word: int) -> int:
    """The members are described in the order of their first numbers, so that two sets which differ
    only in the names of nodes get the same description."""
    members = members_of(word) if M[sort + mem.SORT_KIND] == mem.AS_MASK else word
    of = M[sort + mem.SORT_OF]
    length = M[mem.LONGEST_SEQUENCE]
    first = M[mem.NUMBERS]
    base = M[at.TOP]
    for i in range(min(M[members], MOST_DESCRIBED)):
        shape_of(of, M[members + 1 + i], first)
        key = M[mem.NUMBERS + 1 + first] if M[mem.NUMBERS] > first else 0
        M[mem.NUMBERS] = first
        insert(base, key << INDEX_BITS | i, 0)
    shape = mem.AS_SET
    for i in range(base, M[at.TOP]):
        M[mem.LONGEST_SEQUENCE] = length
        member = M[members + 1 + (M[i] & (1 << INDEX_BITS) - 1)]
        shape = shape + mix(1, shape_of(of, member, M[mem.NUMBERS])) & at.HASH_MASK
    M[at.TOP] = base
    M[mem.LONGEST_SEQUENCE] = length if is_by_node(sort, word) else max(length, M[members])
    return shape


def collect_items(base: int, outer_sort: int, outer_word: int) -> int:
    """Insert the records and the uninterpreted values within a value into the set on the stack."""
    sort = inner_sort(outer_sort, outer_word)
    word = inner_word(outer_sort, outer_word)
    kind = M[sort + mem.SORT_KIND]
    if kind == mem.AS_ELEMENT:
        insert(base, ~mix(sort, word), 0)
    elif kind == mem.AS_RECORD:
        insert(base, word, 0)
    elif kind == mem.AS_MASK:
        word = members_of(word)
    if is_collection(kind) or kind in (mem.AS_SEQUENCE, mem.AS_TUPLE, mem.AS_RECORD):
        for i in range(first_child(sort), M[word]):
            collect_items(base, child_sort(sort, word, i), M[word + 1 + i])
    return 0


def is_ballot(sort: int, word: int) -> int:
    """Whether a record or tuple consists of numbers and nodes."""
    for i in range(first_child(sort), M[word]):
        kind = kind_of(child_sort(sort, word, i), M[word + 1 + i])
        if kind != mem.AS_NUMBER and kind != mem.AS_NODE:  # noqa: PLR1714  # `not in` is not compiled
            return 0
    return M[mem.NUMBERS] > 0


def classify(sort: int, word: int) -> int:
    """Return the kind of the part whose numbers have just been listed."""
    kind = M[sort + mem.SORT_KIND]
    if kind == mem.AS_MODE:
        return mem.IS_MODE
    if kind == mem.AS_NUMBER:
        return mem.IS_NUMBER
    if kind in (mem.AS_OPTION, mem.AS_NODE) or (is_collection(kind) and is_by_node(sort, word)):
        return mem.IS_NODES
    if kind in (mem.AS_RECORD, mem.AS_TUPLE) and is_ballot(sort, word):
        return mem.IS_BALLOT
    return mem.IS_DATA


def add_measures(part: int, kind: int) -> int:
    """A log is measured by its length and its largest number, and a set by the latter."""
    measures = part + mem.PART_MEASURES
    if not is_collection(kind) and (M[part + mem.PART_LENGTH] or kind == mem.AS_SEQUENCE):
        append(measures, M[part + mem.PART_LENGTH] << mem.NUMBER_SHIFT)
        append(measures, M[part + mem.PART_LARGEST])
    elif M[mem.NUMBERS]:
        append(measures, M[part + mem.PART_LARGEST] if is_collection(kind) else M[mem.NUMBERS + 1])
    return 0


def make_part(column: int, word: int) -> int:
    outer_sort = M[column + mem.COLUMN_SORT]
    sort = inner_sort(outer_sort, word)
    M[mem.NUMBERS] = 0
    M[mem.LONGEST_SEQUENCE] = 0
    shape = shape_of(outer_sort, word, 0)
    part = allocate(mem.PART_NUMBERS + 1 + M[mem.NUMBERS])
    if not part:
        return 0
    kind = classify(sort, inner_word(outer_sort, word))
    M[part + mem.PART_WORD] = word
    M[part + mem.PART_SHAPE] = shape
    M[part + mem.PART_KIND] = kind
    M[part + mem.PART_LENGTH] = M[mem.LONGEST_SEQUENCE]
    copy(mem.NUMBERS, part + mem.PART_NUMBERS, 1 + M[mem.NUMBERS])
    for i in range(M[mem.NUMBERS]):
        M[part + mem.PART_LARGEST] = max(M[part + mem.PART_LARGEST], M[mem.NUMBERS + 1 + i])
    add_measures(part, M[sort + mem.SORT_KIND])
    M[part + mem.PART_DETAIL] = 1 if kind == mem.IS_MODE else 2
    if M[column + mem.COLUMN_IS_STORED]:
        if kind in (mem.IS_DATA, mem.IS_BALLOT):
            M[part + mem.PART_DETAIL] = kind == mem.IS_BALLOT
        base = M[at.TOP]
        collect_items(base, outer_sort, word)
        M[part + mem.PART_ITEMS] = intern(base)
    return part


def part_of(column: int, word: int) -> int:
    """Return the description of a word in a column, which is made only once."""
    slot = find_slot(mem.KEY_OF_PART, mix(mix(0, column), word) >> 3, 1)
    if not M[slot]:
        M[slot] = make_part(column, word)
    return M[slot]
