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
from .records import Box, Column, Descriptor, Items, Part, Tagged

LARGEST_NUMBER = 1 << 45
"""A larger number is described as this one, so that it can be shifted and packed."""
INDEX_BITS = 8
MOST_DESCRIBED = 64
"""Further members of a set are ignored."""


def kind_of(sort: int, word: int) -> int:
    """Return the kind of a descriptor, seen through boxes and options. That of None is
    AS_OPTION."""
    return Descriptor(inner_sort(sort, word)).kind


def inner_sort(sort: int, word: int) -> int:
    if Descriptor(sort).kind == mem.AS_BOX:
        sort = Box(word).sort
        word = Box(word).word
    if Descriptor(sort).kind == mem.AS_OPTION and word != at.NONE:
        return Descriptor(sort)[0]
    return sort


def inner_word(sort: int, word: int) -> int:
    return Box(word).word if Descriptor(sort).kind == mem.AS_BOX else word


def first_child(sort: int) -> int:
    """Return the index of the first item of a compound value that is not its tag."""
    return Descriptor(sort).kind == mem.AS_RECORD


def child_sort(sort: int, word: int, index: int) -> int:
    """Return the descriptor of an item of a compound value."""
    if Descriptor(sort).kind == mem.AS_TUPLE:
        return Descriptor(sort)[index]
    if Descriptor(sort).kind != mem.AS_RECORD:
        return Descriptor(sort)[0]
    if not M[mem.RECORD_SORTS]:
        return M[mem.BOX_SORT]
    return Items(Items(M[mem.RECORD_SORTS])[Tagged(word).tag])[index - 1]


def is_by_node(sort: int, word: int) -> int:
    """Whether a collection is a set of nodes, or a dict or map whose keys are nodes."""
    if Descriptor(sort).kind == mem.AS_MAP_BY_NODE or not word:
        return 1
    if Descriptor(sort).kind == mem.AS_MASK:
        return Descriptor(Descriptor(sort)[0]).kind == mem.AS_NODE
    member = inner_word(Descriptor(sort)[0], Items(word)[0])
    of = inner_sort(Descriptor(sort)[0], Items(word)[0])
    if Descriptor(of).kind == mem.AS_TUPLE:
        return kind_of(Descriptor(of)[0], Items(member)[0]) == mem.AS_NODE
    return Descriptor(of).kind == mem.AS_NODE


def is_collection(kind: int) -> int:
    return kind in (mem.AS_SET, mem.AS_MASK, mem.AS_MAP_BY_NODE)


def shape_of(outer_sort: int, outer_word: int, first: int) -> int:
    """Return the shape of a value, and append its numbers to ``NUMBERS``. The first ``first``
    numbers there belong to other members of a set."""
    sort = inner_sort(outer_sort, outer_word)
    word = inner_word(outer_sort, outer_word)
    kind = Descriptor(sort).kind
    has_number = Items(mem.NUMBERS).size > first
    if kind == mem.AS_NUMBER:
        append(mem.NUMBERS, max(min(word, LARGEST_NUMBER), -LARGEST_NUMBER) << mem.NUMBER_SHIFT)
    elif kind == mem.AS_NODE:
        if has_number and Descriptor(sort)[0]:  # it breaks ties, as in a ballot
            Items(mem.NUMBERS)[Items(mem.NUMBERS).size - 1] += word
    elif kind == mem.AS_MODE:
        return mix(kind, word)
    elif kind == mem.AS_ELEMENT:  # in a log, an entry's number tells it from others well enough
        return kind if M[mem.LONGEST_SEQUENCE] and has_number else mix(kind, word)
    elif is_collection(kind):
        return shape_of_set(sort, word)
    elif kind in (mem.AS_SEQUENCE, mem.AS_TUPLE, mem.AS_RECORD):
        if kind == mem.AS_SEQUENCE:
            M[mem.LONGEST_SEQUENCE] = max(M[mem.LONGEST_SEQUENCE], Items(word).size)
        shape = mix(kind, Tagged(word).tag if kind == mem.AS_RECORD else 0)
        for i in range(first_child(sort), Items(word).size):
            shape = mix(shape, shape_of(child_sort(sort, word, i), Items(word)[i], first))
        return shape
    return kind


def shape_of_set(sort: int, word: int) -> int:
    """The members are described in the order of their first numbers, so that two sets which differ
    only in the names of nodes get the same description."""
    members = members_of(word) if Descriptor(sort).kind == mem.AS_MASK else word
    of = Descriptor(sort)[0]
    length = M[mem.LONGEST_SEQUENCE]
    first = Items(mem.NUMBERS).size
    base = M[at.TOP]
    for i in range(min(Items(members).size, MOST_DESCRIBED)):
        shape_of(of, Items(members)[i], first)
        key = Items(mem.NUMBERS)[first] if Items(mem.NUMBERS).size > first else 0
        Items(mem.NUMBERS).size = first
        insert(base, key << INDEX_BITS | i, 0)
    shape = mem.AS_SET
    for i in range(base, M[at.TOP]):
        M[mem.LONGEST_SEQUENCE] = length
        member = Items(members)[M[i] & (1 << INDEX_BITS) - 1]
        shape = shape + mix(1, shape_of(of, member, Items(mem.NUMBERS).size)) & at.HASH_MASK
    M[at.TOP] = base
    M[mem.LONGEST_SEQUENCE] = length if is_by_node(sort, word) else max(length, Items(members).size)
    return shape


def collect_items(base: int, outer_sort: int, outer_word: int) -> int:
    """Insert the records and the uninterpreted values within a value into the set on the stack."""
    sort = inner_sort(outer_sort, outer_word)
    word = inner_word(outer_sort, outer_word)
    kind = Descriptor(sort).kind
    if kind == mem.AS_ELEMENT:
        insert(base, ~mix(sort, word), 0)
    elif kind == mem.AS_RECORD:
        insert(base, word, 0)
    elif kind == mem.AS_MASK:
        word = members_of(word)
    if is_collection(kind) or kind in (mem.AS_SEQUENCE, mem.AS_TUPLE, mem.AS_RECORD):
        for i in range(first_child(sort), Items(word).size):
            collect_items(base, child_sort(sort, word, i), Items(word)[i])
    return 0


def is_ballot(sort: int, word: int) -> int:
    """Whether a record or tuple consists of numbers and nodes."""
    for i in range(first_child(sort), Items(word).size):
        kind = kind_of(child_sort(sort, word, i), Items(word)[i])
        if kind != mem.AS_NUMBER and kind != mem.AS_NODE:  # noqa: PLR1714  # `not in` is not compiled
            return 0
    return Items(mem.NUMBERS).size > 0


def classify(sort: int, word: int) -> int:
    """Return the kind of the part whose numbers have just been listed."""
    kind = Descriptor(sort).kind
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
    measures = Part(part).measures
    if not is_collection(kind) and (Part(part).length or kind == mem.AS_SEQUENCE):
        append(measures, Part(part).length << mem.NUMBER_SHIFT)
        append(measures, Part(part).largest)
    elif Items(mem.NUMBERS).size:
        append(measures, Part(part).largest if is_collection(kind) else Items(mem.NUMBERS)[0])
    return 0


def make_part(column: int, word: int) -> int:
    outer_sort = Column(column).sort
    sort = inner_sort(outer_sort, word)
    Items(mem.NUMBERS).size = 0
    M[mem.LONGEST_SEQUENCE] = 0
    shape = shape_of(outer_sort, word, 0)
    part = allocate(Part.WORDS + Items(mem.NUMBERS).size)
    if not part:
        return 0
    kind = classify(sort, inner_word(outer_sort, word))
    Part(part).word = word
    Part(part).shape = shape
    Part(part).kind = kind
    Part(part).length = M[mem.LONGEST_SEQUENCE]
    copy(mem.NUMBERS, Part(part).numbers, 1 + Items(mem.NUMBERS).size)
    for i in range(Items(mem.NUMBERS).size):
        Part(part).largest = max(Part(part).largest, Items(mem.NUMBERS)[i])
    add_measures(part, Descriptor(sort).kind)
    Part(part).detail = 1 if kind == mem.IS_MODE else 2
    if Column(column).is_stored:
        if kind in (mem.IS_DATA, mem.IS_BALLOT):
            Part(part).detail = kind == mem.IS_BALLOT
        base = M[at.TOP]
        collect_items(base, outer_sort, word)
        Part(part).items = intern(base)
    return part


def part_of(column: int, word: int) -> int:
    """Return the description of a word in a column, which is made only once."""
    slot = find_slot(mem.KEY_OF_PART, mix(mix(0, column), word) >> 3, 1)
    if not M[slot]:
        M[slot] = make_part(column, word)
    return M[slot]
