"""The coverage features of a step: single facts, such as "this message made that field fall", or
"it made this number greater than that one". A rare feature is often an invariant that a bug has
just broken. A feature is a hash, and is appended to ``FEATURES``.

**Source** A. Fioraldi, D. C. D'Elia and D. Balzarotti, "The Use of Likely Invariants as Feedback
for Fuzzers" (2021).
"""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import mix
from ...native.step.layout import M
from . import memory as mem
from .containers import append
from .parts import child_sort, first_child, inner_sort, inner_word, kind_of
from .records import Descriptor, Items, Part, Tagged
from .state import columns_of, parts_of, stored_columns_of

MOST_MEASURES = 16
"""Each pair of a node's measures is compared, so only this many are."""
OF_CHANGE, OF_SENDER, OF_ORDER, OF_COPIES, OF_LEASES = range(1, 6)


def action_of(event: int) -> int:
    return event >> at.ACTION_SHIFT & at.ACTION_MASK


def sender_of(event: int) -> int:
    return event >> at.SENDER_SHIFT & at.NODE_MASK


def sign(first: int, second: int) -> int:
    return (first > second) - (first < second)


def add_feature(code: int) -> int:
    """The same fact counts as another one once a node has given an output."""
    return append(mem.FEATURES, mix(code, M[at.ANNOUNCED + at.OTHER] != 0))


def class_of(action: int, payload: int) -> int:
    """Return a number for the Python class of a message, timer or request."""
    sort = inner_sort(M[mem.PAYLOAD_SORTS + action], payload)
    if Descriptor(sort).kind == mem.AS_RECORD:
        return ~Tagged(inner_word(M[mem.PAYLOAD_SORTS + action], payload)).tag
    return sort


def describe_mode(sort: int, word: int) -> int:
    kind = kind_of(sort, word)
    return inner_word(sort, word) + 2 if kind == mem.AS_MODE else kind == mem.AS_OPTION


def describe_input(event: int) -> int:
    """Hash the action of an event, the class of its payload, and the modes and Nones in that."""
    action = action_of(event)
    outer = M[mem.PAYLOAD_SORTS + action]
    if not outer:
        return action
    payload = event >> at.PAYLOAD_SHIFT
    code = mix(action, class_of(action, payload))
    sort = inner_sort(outer, payload)
    if Descriptor(sort).kind != mem.AS_RECORD:
        return mix(code, describe_mode(outer, payload))
    record = inner_word(outer, payload)
    for i in range(first_child(sort), Items(record).size):
        code = mix(code, describe_mode(child_sort(sort, record, i), Items(record)[i]))
    return code


def describe_change(old: int, new: int) -> int:
    """Hash whether each measure of a part rose or fell, or from which mode to which it went."""
    if Part(new).kind == mem.IS_MODE:
        return mix(Part(old).shape, Part(new).shape)
    code = 0
    before = Part(old).measures
    after = Part(new).measures
    for i in range(min(Items(before).size, Items(after).size)):
        code = mix(code, sign(Items(before)[i], Items(after)[i]))
    return code


def relate(own: int, other: int) -> int:
    """Return 1 or -1 if one list of numbers continues the other, and 2 or -2 if they contradict."""
    for i in range(min(Items(own).size, Items(other).size)):
        if Items(own)[i] != Items(other)[i]:
            return 2 * sign(Items(own)[i], Items(other)[i])
    return sign(Items(own).size, Items(other).size)


def list_measures(parts: int, columns: int, measures: int) -> int:
    """List a name and a value for each measure of a node, and return a hash of its modes."""
    modes = 0
    M[measures] = 0
    for i in range(Items(columns).size):
        part = M[parts + i]
        if Part(part).kind == mem.IS_MODE:
            modes = mix(modes, Part(part).shape)
        for j in range(Items(Part(part).measures).size):
            if M[measures] < 2 * MOST_MEASURES:
                append(measures, Items(columns)[i] + j)
                append(measures, Items(Part(part).measures)[j])
    return modes


def add_new_orders(node: int) -> int:
    """Add how each two measures of a node compare in its modes, unless they did so before."""
    old_modes = list_measures(mem.OLD_PARTS, columns_of(node), mem.OLD_MEASURES)
    modes = list_measures(parts_of(node), columns_of(node), mem.MEASURES)
    is_comparable = modes == old_modes and Items(mem.MEASURES).size == Items(mem.OLD_MEASURES).size
    to_old = mem.OLD_MEASURES - mem.MEASURES
    for i in range(Items(mem.MEASURES).size >> 1):
        first = mem.MEASURES + 2 + 2 * i
        for j in range(i):
            second = mem.MEASURES + 2 + 2 * j
            order = sign(M[first], M[second])
            if not is_comparable or order != sign(M[first + to_old], M[second + to_old]):
                add_feature(mix(mix(mix(modes ^ OF_ORDER, M[first - 1]), M[second - 1]), order))
    return 0


def add_features_of_step(event: int) -> int:
    """Add how a step changed each column, which comparisons it made true, and how its node stands
    to the sender, who may have moved on since. ``OLD_PARTS`` describes the node before the step."""
    node = event & at.NODE_MASK
    columns = columns_of(node)
    parts = parts_of(node)
    given = describe_input(event)
    has_changed = False
    for i in range(Items(columns).size):
        if M[parts + i] != M[mem.OLD_PARTS + i]:
            has_changed = True
            change = describe_change(M[mem.OLD_PARTS + i], M[parts + i])
            add_feature(mix(mix(given ^ OF_CHANGE, Items(columns)[i]), change))
    if not has_changed:
        return 0
    if action_of(event) == at.RECEIVE and columns_of(sender_of(event)) == columns:
        stored = stored_columns_of(node)
        for i in range(Items(stored).size):
            own = M[parts + Items(stored)[i]]
            other = M[parts_of(sender_of(event)) + Items(stored)[i]]
            if own != other:
                relation = relate(Part(own).numbers, Part(other).numbers)
                add_feature(mix(mix(given ^ OF_SENDER, i), relation))
    return add_new_orders(node)
