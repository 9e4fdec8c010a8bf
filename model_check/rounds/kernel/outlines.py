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
from .parts import LARGEST_NUMBER
from .state import clock_of, columns_of, parts_of

if TYPE_CHECKING:
    from ...native.step.generated import query

SMALL_NUMBERS = 32
"""A power of two below the bits of a word."""


def list_outlined(node: int, detail: int) -> int:
    """Append the numbers of a node to ``NUMBERS``, and return its shape. Of a time, the shape says
    only whether it has passed. A number is taken for a time from half the shortest duration on."""
    parts = parts_of(node)
    now = clock_of(node)
    least_time = at.LARGEST
    if now != at.NONE and M[mem.DURATIONS]:
        least_time = M[M[mem.DURATIONS] + 1] << mem.NUMBER_SHIFT - 1
        now = max(min(now, LARGEST_NUMBER), 0) << mem.NUMBER_SHIFT
    shape = M[mem.ROLE_OF + node]
    for i in range(M[columns_of(node)]):
        part = M[parts + i]
        if M[part + mem.PART_DETAIL] > detail:
            continue
        shape = mix(shape, M[part + mem.PART_SHAPE])
        numbers = M[part + mem.PART_NUMBERS]
        if M[part + mem.PART_LENGTH]:
            longest = max(M[mem.OUTLINE_LENGTHS + detail], M[part + mem.PART_LENGTH])
            M[mem.OUTLINE_LENGTHS + detail] = longest
        elif M[part + mem.PART_KIND] != mem.IS_NODES:
            numbers = min(numbers, 1)
        for j in range(numbers):
            number = M[part + mem.PART_NUMBERS + 1 + j]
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
            longest = max(longest, 0 if M[part + mem.PART_DETAIL] else M[part + mem.PART_LENGTH])
    return longest


def outline_leases(is_detailed: int) -> int:
    """Hash which columns of each node have a time in the future, as a lease or a promise does. The
    details are its modes and whether a timer is due, which show a rival beside a running lease."""
    least_time = M[M[mem.DURATIONS] + 1] >> 1
    outline = 0
    for node in range(M[at.NODE_COUNT]):
        now = clock_of(node)
        code = M[mem.ROLE_OF + node]
        for i in range(0 if now == at.NONE else M[columns_of(node)]):
            part = M[parts_of(node) + i]
            largest = M[part + mem.PART_LARGEST] >> mem.NUMBER_SHIFT
            code = mix(code, largest >= least_time and largest > now)
            if is_detailed and M[part + mem.PART_KIND] == mem.IS_MODE:
                code = mix(code, M[part + mem.PART_SHAPE])
        is_due = is_detailed and query(at.TIMEOUT, node) != 0
        outline = outline + mix(code, is_due) & at.HASH_MASK
    return outline


def find_conflict(ends: int) -> int:
    """Whether the numbers of some node are not the beginning of the longest list, as with logs that
    contradict each other. ``ends`` lists where the numbers of each node end."""
    longest = 0
    most = 0
    start = 0
    for node in range(M[ends]):
        if M[ends + 1 + node] - start > most:
            longest = start
            most = M[ends + 1 + node] - start
        start = M[ends + 1 + node]
    start = 0
    for node in range(M[ends]):
        for i in range(M[ends + 1 + node] - start):
            if M[mem.NUMBERS + 1 + start + i] != M[mem.NUMBERS + 1 + longest + i]:
                return 1
        start = M[ends + 1 + node]
    return 0


def rank_numbers() -> int:
    """Replace each of ``NUMBERS`` by how many different ones are less. Terms and indices are small,
    so a mask mostly serves as their set."""
    first = mem.NUMBERS + 1
    end = first + M[mem.NUMBERS]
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
    M[mem.NUMBERS] = 0
    M[shapes] = 0
    M[ends] = 0
    M[mem.OUTLINE_LENGTHS + detail] = 0
    for node in range(M[at.NODE_COUNT]):
        append(shapes, list_outlined(node, detail))
        append(ends, M[mem.NUMBERS])
    if detail == 0:
        M[mem.HAS_CONFLICT] = find_conflict(ends)
    rank_numbers()
    outline = 0
    start = 0
    for node in range(M[at.NODE_COUNT]):
        code = M[shapes + 1 + node]
        for i in range(start, M[ends + 1 + node]):
            code = mix(code, M[mem.NUMBERS + 1 + i])
        outline = outline + mix(code, 0) & at.HASH_MASK  # a sum ignores the order of the nodes
        start = M[ends + 1 + node]
    M[mem.OUTLINES + detail] = outline
    return 0
