"""The outline of a state: some columns of all nodes, without the nodes' names, and with each number
replaced by its rank. States with one outline count as one kind.

There are three, in rising detail. The first has the stored data, such as logs. The second adds the
modes and the stored ballots, and the third has every column.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.kernels.intrinsics import popcount
from ...native.step import layout as at
from ...native.step.heap import insert, mix
from ...native.step.layout import M
from . import memory as mem
from .containers import append
from .features import class_of
from .parts import LARGEST_NUMBER
from .records import Items, Part
from .state import clock_of, columns_of, parts_of, stored_columns_of

if TYPE_CHECKING:
    from ...native.step.generated import query

SMALL_NUMBERS = 32
"""A power of two below the bits of a word."""
CLASS_MASK = 31
"""Leaves a bit of a word for the class of a message."""


def list_outlined(node: int, detail: int) -> int:
    """Append the numbers of a node to ``NUMBERS``, and return its shape. Of a time, the shape says
    only whether it has passed. A number is taken for a time from half the shortest duration on."""
    parts = parts_of(node)
    now = clock_of(node)
    least_time = at.LARGEST
    if now != at.NONE and M[mem.DURATIONS]:
        least_time = Items(M[mem.DURATIONS])[0] << mem.NUMBER_SHIFT - 1
        now = max(min(now, LARGEST_NUMBER), 0) << mem.NUMBER_SHIFT
    shape = M[mem.ROLE_OF + node]
    for i in range(M[columns_of(node)]):
        part = M[parts + i]
        if Part(part).detail > detail:
            continue
        shape = mix(shape, Part(part).shape)
        numbers = Items(Part(part).numbers).size
        if Part(part).length:
            longest = max(M[mem.OUTLINE_LENGTHS + detail], Part(part).length)
            M[mem.OUTLINE_LENGTHS + detail] = longest
        elif Part(part).kind != mem.IS_NODES:
            numbers = min(numbers, 1)
        for j in range(numbers):
            number = Items(Part(part).numbers)[j]
            if number < least_time:
                append(mem.NUMBERS, number)
            else:
                shape = mix(shape, number > now)
    return shape


def measure_stored_data() -> int:
    """Return what :func:`outline_state` would find as the longest sequence of the first outline."""
    longest = 0
    for node in range(M[at.NODE_COUNT]):
        for i in range(M[columns_of(node)]):
            part = M[parts_of(node) + i]
            longest = max(longest, 0 if Part(part).detail else Part(part).length)
    return longest


def outline_leases(is_detailed: int) -> int:
    """Hash which columns of each node have a time in the future, as a lease or a promise does. The
    details are its modes and whether a timer is due, which show a rival beside a running lease."""
    least_time = Items(M[mem.DURATIONS])[0] >> 1
    outline = 0
    for node in range(M[at.NODE_COUNT]):
        now = clock_of(node)
        code = M[mem.ROLE_OF + node]
        for i in range(0 if now == at.NONE else M[columns_of(node)]):
            part = M[parts_of(node) + i]
            largest = Part(part).largest >> mem.NUMBER_SHIFT
            code = mix(code, largest >= least_time and largest > now)
            if is_detailed and Part(part).kind == mem.IS_MODE:
                code = mix(code, Part(part).shape)
        is_due = is_detailed and query(at.TIMEOUT, node) != 0
        outline = outline + mix(code, is_due) & at.HASH_MASK
    return outline


def outline_inboxes() -> int:
    """Hash the classes of the messages that each node has ever been sent, with the lengths of its
    stored data. The other outlines ignore the network, and keep the shortest run to a state, which
    has the fewest old messages."""
    inboxes = mem.MEASURES  # a list that is not in use now
    for node in range(M[at.NODE_COUNT]):
        Items(inboxes)[node] = 0
    for i in range(M[at.SENT_COUNT]):
        message = M[at.SENT + i]
        kind = class_of(at.RECEIVE, message >> at.PAYLOAD_SHIFT) & CLASS_MASK
        Items(inboxes)[message & at.NODE_MASK] |= 1 << kind
    outline = 0
    for node in range(M[at.NODE_COUNT]):
        classes = Items(inboxes)[node]
        stored = stored_columns_of(node)
        for i in range(Items(stored).size):
            classes = mix(classes, Part(M[parts_of(node) + Items(stored)[i]]).length)
        outline = outline + mix(classes, 0) & at.HASH_MASK
    return outline


def find_conflict(ends: int) -> int:
    """Whether the numbers of some node are not the beginning of the longest list, as with logs that
    contradict each other. ``ends`` lists where the numbers of each node end."""
    longest = 0
    most = 0
    start = 0
    for node in range(Items(ends).size):
        if Items(ends)[node] - start > most:
            longest = start
            most = Items(ends)[node] - start
        start = Items(ends)[node]
    start = 0
    for node in range(Items(ends).size):
        for i in range(Items(ends)[node] - start):
            if Items(mem.NUMBERS)[start + i] != Items(mem.NUMBERS)[longest + i]:
                return 1
        start = Items(ends)[node]
    return 0


def rank_numbers() -> int:
    """Replace each of ``NUMBERS`` by how many different ones are less. Terms and indices are small,
    so a mask mostly serves as their set."""
    first = mem.NUMBERS + 1
    end = first + Items(mem.NUMBERS).size
    bits = 0
    for i in range(first, end):
        bits |= M[i]
    if not bits & ~(SMALL_NUMBERS - 1 << mem.NUMBER_SHIFT):
        mask = 0
        for i in range(first, end):
            mask |= 1 << (M[i] >> mem.NUMBER_SHIFT)
        for i in range(first, end):
            M[i] = popcount(mask & (1 << (M[i] >> mem.NUMBER_SHIFT)) - 1)
        return 0
    distinct = M[at.TOP]
    for i in range(first, end):
        insert(distinct, M[i], 0)
    for i in range(first, end):
        rank = 0
        for j in range(distinct, M[at.TOP]):
            rank += M[j] < M[i]
        M[i] = rank
    M[at.TOP] = distinct
    return 0


def outline_state(detail: int) -> int:
    """Set ``OUTLINES`` and ``OUTLINE_LENGTHS`` for one detail, and for the first
    ``HAS_CONFLICT``."""
    shapes = mem.MEASURES  # two lists that are not in use now
    ends = mem.OLD_MEASURES
    Items(mem.NUMBERS).size = 0
    Items(shapes).size = 0
    Items(ends).size = 0
    M[mem.OUTLINE_LENGTHS + detail] = 0
    for node in range(M[at.NODE_COUNT]):
        append(shapes, list_outlined(node, detail))
        append(ends, Items(mem.NUMBERS).size)
    if detail == 0:
        M[mem.HAS_CONFLICT] = find_conflict(ends)
    rank_numbers()
    outline = 0
    start = 0
    for node in range(M[at.NODE_COUNT]):
        code = Items(shapes)[node]
        for i in range(start, Items(ends)[node]):
            code = mix(code, Items(mem.NUMBERS)[i])
        outline = outline + mix(code, 0) & at.HASH_MASK  # a sum ignores the order of the nodes
        start = Items(ends)[node]
    M[mem.OUTLINES + detail] = outline
    return 0
