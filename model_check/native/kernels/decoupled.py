"""The decoupled search of node code, on tables of local steps. It is the same for every model.

A state is a network, and for each node the *set* of local states in which it can be. A step is
*silent* if it sends nothing new, and sets are closed under silent steps. So only *loud* steps
branch. :mod:`...nodes.decoupled` is the driver, and ``docs/decisions/node-search.md`` has the
argument for each reduction.

A function returns 0 if it needs the driver: for memory, or for an entry of a table. It can then be
called again.

**Source** D. Gnad and J. Hoffmann, "Star-Topology Decoupled State Space Search" (AIJ 257, 2018).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from . import decoupled_layout as at
    from .generated import Memory
    from .interned_sets import (
        collect,
        first_member,
        intern,
        is_marked,
        is_subset,
        list_members,
        map_members,
        mark,
        member_after,
        reserve,
    )
    from .intrinsics import ctz, div, ld, mod, sto


def add_edges(h: Memory, d: Memory, t: Memory, rows: Memory, count: int) -> int:
    """Add the missing edges, as rows of a local state, a bit of its inbox, a target and a batch."""
    width = ld(h, at.WIDTH)
    size = at.TRIGGER + width
    for i in range(count):
        local = ld(rows, 4 * i) * ld(h, at.STRIDE)
        target = ld(rows, 4 * i + 2)
        degree = ld(d, local + at.DEGREE)
        if degree == ld(d, local + at.ROOM):
            moved = reserve(h, (2 * degree + 4) * size)
            if moved == 0:
                return 0
            for k in range(degree * size):
                sto(h, moved + k, ld(h, ld(d, local + at.EDGES) + k))
            sto(d, local + at.EDGES, moved)
            sto(d, local + at.ROOM, 2 * degree + 4)
        edge = ld(d, local + at.EDGES)
        end = edge + degree * size
        while edge < end and (ld(h, edge) != target or ld(h, edge + 1) != ld(rows, 4 * i + 3)):
            edge += size
        if edge == end:
            sto(h, edge, target)
            sto(h, edge + 1, ld(rows, 4 * i + 3))
            sto(d, local + at.DEGREE, degree + 1)
        word = edge + at.TRIGGER + (ld(rows, 4 * i + 1) >> 6)
        sto(h, word, ld(h, word) | 1 << (ld(rows, 4 * i + 1) & 63))
    for i in range(ld(h, at.MISSED)):
        miss = ld(h, at.MISSES) + i * (width + 1)
        filled = ld(t, miss) * ld(h, at.STRIDE) + at.FILLED
        for k in range(width):
            sto(d, filled + k, ld(d, filled + k) | ld(t, miss + 1 + k))
    sto(h, at.MISSED, 0)
    return 1


def intersects(h: Memory, mask: int, t: Memory, inbox: int) -> int:
    common = 0
    for k in range(ld(h, at.WIDTH)):
        common |= ld(h, mask + k) & ld(t, inbox + k)
    return common != 0


def is_silent(h: Memory, t: Memory, batch: int, network: int) -> int:
    if ld(h, batch) != ld(h, at.STAMP):
        new = 0
        for k in range(ld(h, at.WORDS)):
            new |= ld(h, batch + at.SENDS + k) & ~ld(t, network + k)
        sto(h, batch, ld(h, at.STAMP))
        sto(h, batch + 1, new == 0)
    return ld(h, batch + 1)


def find_memo(
    h: Memory, c: Memory, t: Memory, kind: int, node: int, members: int, network: int
) -> int:
    """Return the block that memoises a function of a node's set and its part of the network."""
    key = ld(h, at.KEY)
    words = ld(h, at.WORDS)
    sto(t, key, members << 4 | kind)
    for k in range(words):
        sto(t, key + 1 + k, ld(t, network + k) & ld(h, ld(h, at.RELEVANT) + node * words + k))
    return intern(c, t, key, words + 1)


def note_missing_edges(h: Memory, d: Memory, t: Memory, local: int, inbox: int) -> int:
    """Ask the driver for the steps of a local state on those messages that it has not met yet."""
    width = ld(h, at.WIDTH)
    place = ld(h, at.MISSES) + ld(h, at.MISSED) * (width + 1)
    missing = 0
    for k in range(width):
        word = ld(t, inbox + k) & ~ld(d, local * ld(h, at.STRIDE) + at.FILLED + k)
        sto(t, place + 1 + k, word)
        missing |= word
    if missing and ld(h, at.MISSED) < at.MOST_MISSES:
        sto(t, place, local)
        sto(h, at.MISSED, ld(h, at.MISSED) + 1)
    return 0


def keep_implied(h: Memory, c: Memory, t: Memory, classes: int, inbox: int, implied: int) -> int:
    """Keep in ``c[implied:]`` the messages that are dead or equivalent to one in the inbox."""
    width = ld(h, at.WIDTH)
    key = ld(h, at.KEY)
    for k in range(width):
        sto(t, key + k, ld(h, classes + 3 + k))
    for i in range(ld(h, classes + 2)):
        mask = classes + 3 + (i + 1) * width
        if intersects(h, mask, t, inbox):
            for k in range(width):
                sto(t, key + k, ld(t, key + k) | ld(h, mask + k))
    for k in range(width):
        sto(c, implied + k, ld(c, implied + k) & ld(t, key + k))
    return 0


def close(h: Memory, c: Memory, d: Memory, t: Memory, node: int, seeds: int, network: int) -> int:
    """Close a set under silent steps. Return a record in ``c``: the closed set, and the messages
    whose arrival could change nothing any more."""
    memo = find_memo(h, c, t, at.A_CLOSURE, node, seeds, network)
    if memo == 0:
        return 0
    if ld(c, memo + 1):
        return ld(c, memo + 1)
    width = ld(h, at.WIDTH)
    stride = ld(h, at.STRIDE)
    work = ld(h, at.WORK)
    inbox = network + node * width
    count = list_members(h, t, seeds)
    for i in range(count):
        mark(h, t, ld(t, work + i))
    zone = ld(d, ld(t, work) * stride + at.ZONE)
    sto(h, at.STAMP, ld(h, at.STAMP) + 1)
    i = 0
    while i < count:
        local = ld(t, work + i)
        note_missing_edges(h, d, t, local, inbox)
        edge = ld(d, local * stride + at.EDGES)
        degree = ld(d, local * stride + at.DEGREE)
        for _ in range(degree):
            target = ld(h, edge)
            if intersects(h, edge + at.TRIGGER, t, inbox) and is_marked(h, t, target) == 0:
                if is_silent(h, t, ld(h, edge + 1), network):
                    if ld(d, target * stride + at.ZONE) == zone:
                        mark(h, t, target)
                        sto(t, work + count, target)
                        count += 1
            edge += at.TRIGGER + width
        sto(h, at.EFFORT, ld(h, at.EFFORT) + degree)
        i += 1
    closed = collect(h, t)
    result = reserve(c, 1 + width) if closed and ld(h, at.MISSED) == 0 else 0
    if result == 0:
        return 0
    sto(c, result, closed)
    if ld(d, ld(t, work) * stride + at.CLASSES):
        for k in range(width):
            sto(c, result + 1 + k, -1)
        for i in range(count):
            classes = ld(d, ld(t, work + i) * stride + at.CLASSES)
            if ld(h, classes) != ld(h, at.STAMP):
                sto(h, classes, ld(h, at.STAMP))
                keep_implied(h, c, t, classes, inbox, result + 1)
    sto(c, memo + 1, result)
    return result


def find_new_messages(h: Memory, t: Memory, batch: int, network: int) -> int:
    """Return the block of the messages of a batch that are new, or -1 if none is."""
    if ld(h, batch) != ld(h, at.STAMP):
        key = ld(h, at.KEY)
        sto(t, key, at.A_MASK)
        new = 0
        for k in range(ld(h, at.WORDS)):
            word = ld(h, batch + at.SENDS + k) & ~ld(t, network + k)
            sto(t, key + 1 + k, word)
            new |= word
        sto(h, batch, ld(h, at.STAMP))
        sto(h, batch + 1, intern(h, t, key, ld(h, at.WORDS) + 1) if new else -1)
    return ld(h, batch + 1)


def group_loud_steps(h: Memory, d: Memory, t: Memory, node: int, closed: int, network: int) -> int:
    """Group the other steps of a closed set by their new messages and zone. A group in
    ``t[GROUPS:]`` is these two and a list of its targets. Return their number, or -1."""
    width = ld(h, at.WIDTH)
    stride = ld(h, at.STRIDE)
    groups = ld(h, at.GROUPS)
    end = groups
    cell = ld(h, at.LOUD)
    zone = ld(d, first_member(h, closed) * stride + at.ZONE)
    sto(h, at.STAMP, ld(h, at.STAMP) + 1)
    for i in range(list_members(h, t, closed)):
        local = ld(t, ld(h, at.WORK) + i) * stride
        edge = ld(d, local + at.EDGES)
        sto(h, at.EFFORT, ld(h, at.EFFORT) + ld(d, local + at.DEGREE))
        for _ in range(ld(d, local + at.DEGREE)):
            if intersects(h, edge + at.TRIGGER, t, network + node * width):
                new = find_new_messages(h, t, ld(h, edge + 1), network)
                if new == 0:
                    return -1
                entered = ld(d, ld(h, edge) * stride + at.ZONE)
                if new > 0 or entered != zone:
                    group = groups
                    while group < end and (ld(t, group) != new or ld(t, group + 1) != entered):
                        group += 3
                    if cell + 2 > ld(h, at.LOUD_END) or group == groups + 3 * at.MOST_GROUPS:
                        sto(h, at.CROWDED, 1 if group < groups + 3 * at.MOST_GROUPS else 2)
                        return -1
                    if group == end:
                        sto(t, group, new)
                        sto(t, group + 1, entered)
                        sto(t, group + 2, 0)
                        end += 3
                    sto(t, cell, ld(t, group + 2))
                    sto(t, cell + 1, ld(h, edge))
                    sto(t, group + 2, cell)
                    cell += 2
            edge += at.TRIGGER + width
    return div(end - groups, 3)


def extend_network(h: Memory, t: Memory, network: int, step: int, extended: int) -> int:
    """Write a network with the new messages of a step to ``t[extended:]``."""
    new = ld(h, step + at.ITEMS)
    for k in range(ld(h, at.WORDS)):
        sto(t, extended + k, ld(t, network + k) | (ld(h, new + at.ITEMS + k) if new > 0 else 0))
    return 0


def analyse(
    h: Memory, c: Memory, d: Memory, t: Memory, node: int, closed: int, network: int
) -> int:
    """Return a record in ``c`` of the loud steps of a closed set: their number, whether they
    saturate, and the steps, each with the closure of its targets or 0. A step *saturates* if the
    node can afterwards be in all its present states again. If any does, the record has only
    those."""
    memo = find_memo(h, c, t, at.AN_ANALYSIS, node, closed, network)
    if memo == 0:
        return 0
    if ld(c, memo + 1):
        return ld(c, memo + 1)
    for i in range(list_members(h, t, closed)):  # as for the image of a set
        note_missing_edges(h, d, t, ld(t, ld(h, at.WORK) + i), network + node * ld(h, at.WIDTH))
    if ld(h, at.MISSED):
        return 0
    count = group_loud_steps(h, d, t, node, closed, network)
    result = reserve(c, 2 + 2 * count) if count >= 0 else 0
    if result == 0:
        return 0
    key = ld(h, at.KEY)
    zone = ld(d, first_member(h, closed) * ld(h, at.STRIDE) + at.ZONE)
    saturating = 0
    for i in range(count):
        group = ld(h, at.GROUPS) + 3 * i
        cell = ld(t, group + 2)
        while cell:
            mark(h, t, ld(t, cell + 1))
            cell = ld(t, cell)
        targets = collect(h, t)
        sto(t, key, at.A_STEP)
        sto(t, key + 1, ld(t, group))
        sto(t, key + 2, targets)
        step = intern(h, t, key, 3) if targets else 0
        if step == 0:
            return 0
        saturates = is_subset(h, closed, targets)
        after = 0
        if saturates == 0 and ld(t, group + 1) == zone:
            extend_network(h, t, network, step, ld(h, at.TRIED))
            after = close(h, c, d, t, node, targets, ld(h, at.TRIED))
            if after == 0:
                return 0
            saturates = is_subset(h, closed, ld(c, after))
        if saturates or saturating == 0:
            sto(c, result + 2 + 2 * (saturating if saturates else i), step)
            sto(c, result + 3 + 2 * (saturating if saturates else i), after)
        saturating += saturates
    sto(c, result, saturating if saturating else count)
    sto(c, result + 1, saturating > 0)
    sto(c, memo + 1, result)
    return result


def find_images(h: Memory, d: Memory, t: Memory, members: int) -> int:
    """Return a record in ``h`` with the image of a set under each permutation."""
    if ld(h, members + 1) == 0:
        images = reserve(h, ld(h, at.GROUP))
        if images == 0:
            return 0
        column = at.FILLED + ld(h, at.WIDTH) + ld(h, at.VIEWS)
        for turn in range(ld(h, at.GROUP)):
            image = map_members(h, d, t, members, column + turn)
            if image == 0:
                return 0
            sto(h, images + turn, image)
        sto(h, members + 1, images)
    return ld(h, members + 1)


def precedes(t: Memory, one: int, other: int, length: int) -> int:
    """Compare two lists of words lexicographically: 1 if the first is less, -1 if greater."""
    for k in range(length):
        if ld(t, one + k) != ld(t, other + k):
            return 1 if ld(t, one + k) < ld(t, other + k) else -1
    return 0


def find_least_image(h: Memory, d: Memory, t: Memory) -> int:
    """Write the least image of the state in ``t[NEXT:]`` to ``t[BEST:]``. Both are the sets and
    then the network. Return the number of the permutation, or -1."""
    nodes = ld(h, at.NODES)
    words = ld(h, at.WORDS)
    given = ld(h, at.NEXT)
    best = ld(h, at.BEST)
    tried = ld(h, at.TRIED)
    for k in range(nodes + words):
        sto(t, best + k, ld(t, given + k))
    chosen = 0
    for turn in range(1, ld(h, at.GROUP)):
        moves = ld(h, at.MOVES) + turn * (nodes + 64 * words)
        for i in range(nodes):
            images = find_images(h, d, t, ld(t, given + i))
            if images == 0:
                return -1
            sto(t, tried + ld(h, moves + i), ld(h, images + turn))
        if precedes(t, tried, best, nodes) >= 0:
            for k in range(words):
                sto(t, tried + nodes + k, 0)
            for k in range(words):
                bits = ld(t, given + nodes + k)
                while bits:
                    bit = ld(h, moves + nodes + 64 * k + ctz(bits))
                    place = tried + nodes + (bit >> 6)
                    sto(t, place, ld(t, place) | 1 << (bit & 63))
                    bits &= bits - 1
            if precedes(t, tried, best, nodes + words) > 0:
                chosen = turn
                for k in range(nodes + words):
                    sto(t, best + k, ld(t, tried + k))
    return chosen


def find_concerned_nodes(h: Memory, word: int, messages: int, recipient: int) -> int:
    """Return a bit for each node that sends or receives some messages in one word of a mask. The
    given recipient counts only as a sender."""
    concerned = 0
    own = messages
    for node in range(ld(h, at.NODES) if messages else 0):
        common = messages & ld(h, ld(h, at.RELEVANT) + node * ld(h, at.WORDS) + word)
        if common and node != recipient:
            concerned |= 1 << node
            own &= ~common
    return concerned | 1 << recipient if own else concerned


def settle(h: Memory, c: Memory, d: Memory, t: Memory, parent: int, actor: int, known: int) -> int:
    """Close the sets of the state in ``t[NEXT:]``, and add the messages that change nothing. With
    all of them, states that differ only in such messages are equal, and sending one is silent.

    A set of the parent stays closed while the messages that concern its node are the same.
    ``known`` is the closure of the actor's set, or 0."""
    sets = ld(h, at.NEXT)
    network = sets + ld(h, at.NODES)
    width = ld(h, at.WIDTH)
    unsettled = (1 << ld(h, at.NODES)) - 1
    if parent:
        unsettled = 1 << actor if actor >= 0 else 0
        for k in range(ld(h, at.WORDS)):
            changed = ld(t, network + k) ^ ld(h, parent + at.NETWORK + k)
            unsettled |= find_concerned_nodes(h, k, changed, -1)
    node = actor if actor >= 0 else 0
    while unsettled:
        if unsettled >> node & 1:
            result = known if known else close(h, c, d, t, node, ld(t, sets + node), network)
            known = 0
            if result == 0:
                return 0
            sto(t, sets + node, ld(c, result))
            unsettled ^= 1 << node
            for k in range(width):
                word = node * width + k
                added = ld(c, result + 1 + k) & ~ld(t, network + word)
                sto(t, network + word, ld(t, network + word) | added)
                unsettled |= find_concerned_nodes(h, word, added, node)
        node = node + 1 if node + 1 < ld(h, at.NODES) else 0
    return 1


def is_covered(h: Memory, t: Memory, sets: int, network: int) -> int:
    """Whether a stored state with these sets has all messages of a network. Those that have only a
    part of them are withdrawn."""
    link = sets + 1
    state = ld(h, link)
    while state:
        lacks = 0
        exceeds = 0
        for k in range(ld(h, at.WORDS)):
            lacks |= ld(t, network + k) & ~ld(h, state + at.NETWORK + k)
            exceeds |= ld(h, state + at.NETWORK + k) & ~ld(t, network + k)
        if lacks == 0:
            return 1
        if exceeds:
            link = state + at.SIBLING
        else:
            sto(h, state + at.COVERED, 1)
            sto(h, link, ld(h, state + at.SIBLING))
            sto(h, at.STORED, ld(h, at.STORED) - 1)
        sto(h, at.EFFORT, ld(h, at.EFFORT) + 1)
        state = ld(h, state + at.SIBLING)
    return 0


def add_state(
    h: Memory, c: Memory, d: Memory, t: Memory, parent: int, node: int, step: int, closure: int
) -> int:
    """Store and enqueue the state in ``t[NEXT:]``, unless a stored one covers it."""
    turn = find_least_image(h, d, t) if settle(h, c, d, t, parent, node, closure) else -1
    if turn < 0:
        return 0
    nodes = ld(h, at.NODES)
    words = ld(h, at.WORDS)
    best = ld(h, at.BEST)
    sto(t, best - 1, at.A_TUPLE)
    sets = intern(h, t, best - 1, nodes + 1)
    state = reserve(h, at.NETWORK + words) if sets else 0
    if state == 0:
        return 0
    if is_covered(h, t, sets, best + nodes):
        sto(h, at.TOP, state)
        return 1
    sto(h, state + at.SIBLING, ld(h, sets + 1))
    sto(h, sets + 1, state)
    sto(h, state + at.PARENT, parent)
    sto(h, state + at.ACTOR, node)
    sto(h, state + at.STEP, step)
    sto(h, state + at.TURN, turn)
    sto(h, state + at.SETS, sets)
    for k in range(words):
        sto(h, state + at.NETWORK + k, ld(t, best + nodes + k))
    before = ld(h, at.HEAD) if node < 0 or ld(h, at.FORGETS) else ld(h, at.TAIL)
    if parent:  # which stays at the head until all its successors are added
        sto(h, state + at.QUEUED, ld(h, before + at.QUEUED))
        sto(h, before + at.QUEUED, state)
    else:
        sto(h, at.HEAD, state)
    if ld(h, state + at.QUEUED) == 0:
        sto(h, at.TAIL, state)
    sto(h, at.STORED, ld(h, at.STORED) + 1)
    sto(h, at.WAITING, ld(h, at.WAITING) + 1)
    return 1


def note_combination(h: Memory, t: Memory, predicate: int, state: int, node: int, step: int) -> int:
    """Hand the driver the views in ``t[DIGITS:]``. A node that is not varied has the first view of
    its set in ``t[BEST:]``."""
    nodes = ld(h, at.NODES)
    cell = reserve(h, 5 + nodes)
    if cell:
        sto(h, cell, ld(h, at.UNCHECKED))
        sto(h, cell + 1, predicate)
        sto(h, cell + 2, state)
        sto(h, cell + 3, node)
        sto(h, cell + 4, step)
        for i in range(nodes):
            view = ld(t, ld(h, at.DIGITS) + 2 + i)
            sto(h, cell + 5 + i, view if view >= 0 else first_member(h, ld(t, ld(h, at.BEST) + i)))
        sto(h, at.UNCHECKED, cell)
    return cell


def list_combinations(h: Memory, t: Memory, product: int, state: int, node: int, step: int) -> int:
    """Hand the driver each new combination of one view from each set of a product. The product's
    value is the combination at which to go on, and 1 after the last."""
    nodes = ld(h, at.NODES)
    digits = ld(h, at.DIGITS)
    sto(t, digits, at.A_COMBINATION)
    sto(t, digits + 1, ld(h, product + at.ITEMS))
    for i in range(nodes):
        views = ld(h, product + at.ITEMS + 1 + i)
        sto(t, digits + 2 + i, first_member(h, views) if views else -1)
        if ld(h, product + 1):
            sto(t, digits + 2 + i, ld(h, ld(h, product + 1) + at.ITEMS + 1 + i))
    listed = 0
    i = 0
    while i < nodes:
        combination = intern(h, t, digits, nodes + 2)
        if combination == 0:
            return 0
        sto(h, product + 1, combination)
        if ld(h, combination + 1) == 0:
            if listed == at.MOST_UNCHECKED:
                return 0
            if note_combination(h, t, ld(t, digits + 1), state, node, step) == 0:
                return 0
            sto(h, combination + 1, 1)
            listed += 1
        i = 0
        while i < nodes:
            views = ld(h, product + at.ITEMS + 1 + i)
            if views:
                following = member_after(h, views, ld(t, digits + 2 + i))
                sto(t, digits + 2 + i, following if following >= 0 else first_member(h, views))
                if following >= 0:
                    break
            i += 1
    sto(h, product + 1, 1)
    return 1


def find_views(h: Memory, c: Memory, d: Memory, t: Memory, members: int) -> int:
    """Return a block with the set of the views of some local states, for each predicate."""
    views = ld(h, at.DIGITS)
    sto(t, views, members << 4 | at.A_VIEW)
    memo = intern(c, t, views, 1)
    if memo and ld(c, memo + 1) == 0:
        sto(t, views, at.A_VIEW)
        for predicate in range(ld(h, at.VIEWS)):
            found = map_members(h, d, t, members, at.FILLED + ld(h, at.WIDTH) + predicate)
            if found == 0:
                return 0
            sto(t, views + 1 + predicate, found)
        sto(c, memo + 1, intern(h, t, views, 1 + ld(h, at.VIEWS)))
    return ld(c, memo + 1) if memo else 0


def check_sets(h: Memory, c: Memory, d: Memory, t: Memory, state: int, node: int, step: int) -> int:
    """Have each predicate evaluated on the combinations of the local states in ``t[NEXT:]``."""
    product = ld(h, at.TRIED)
    checks = ld(h, at.CHECKS)
    sto(t, product, at.A_CHECK)
    for i in range(ld(h, at.NODES)):
        members = ld(t, ld(h, at.NEXT) + i)
        if ld(d, first_member(h, members) * ld(h, at.STRIDE) + at.ZONE) & at.IN_TICK:
            return 1
        sto(t, product + 1 + i, find_views(h, c, d, t, members))
        if ld(t, product + 1 + i) == 0:
            return 0
    memo = intern(c, t, product, 1 + ld(h, at.NODES))
    if memo == 0 or ld(c, memo + 1):
        return memo
    for check in range(ld(h, checks)):
        predicate = ld(h, checks + 1 + 2 * check)
        sto(t, product, at.A_PRODUCT)
        sto(t, product + 1, predicate)
        for i in range(ld(h, at.NODES)):
            views = ld(h, ld(c, memo + at.ITEMS + i) + at.ITEMS + predicate)
            is_varied = ld(h, checks + 2 + 2 * check) >> i & 1
            sto(t, product + 2 + i, views if is_varied else 0)
            sto(t, ld(h, at.BEST) + i, views)
        block = intern(h, t, product, ld(h, at.NODES) + 2)
        if block == 0:
            return 0
        if ld(h, block + 1) != 1 and list_combinations(h, t, block, state, node, step) == 0:
            return 0
    sto(c, memo + 1, 1)
    return 1


def classify(h: Memory, d: Memory, t: Memory, node: int, left: int) -> int:
    """Tell whether the state in ``t[NEXT:]`` is within the bounds, after a node has left a set."""
    key = ld(h, at.KEY)
    sto(t, key, at.A_ZONE)
    for i in range(ld(h, at.NODES)):
        local = first_member(h, ld(t, ld(h, at.NEXT) + i))
        sto(t, key + 1 + i, ld(d, local * ld(h, at.STRIDE) + at.ZONE))
    if ld(h, at.ZONED) == 0:
        return at.OUTSIDE if ld(t, key + 1 + node) & 1 else at.INSIDE
    end = key + 1 + ld(h, at.NODES)
    sto(t, end, node)
    sto(t, end + 1, ld(d, first_member(h, left) * ld(h, at.STRIDE) + at.ZONE))
    zones = intern(h, t, key, ld(h, at.NODES) + 3)
    if zones and ld(h, zones + 1) == 0:
        sto(h, at.UNZONED, zones)
    return ld(h, zones + 1) if zones else 0


def load_state(h: Memory, t: Memory, state: int, place: int) -> int:
    nodes = ld(h, at.NODES)
    for i in range(nodes):
        sto(t, place + i, ld(h, ld(h, state + at.SETS) + at.ITEMS + i))
    for k in range(ld(h, at.WORDS)):
        sto(t, place + nodes + k, ld(h, state + at.NETWORK + k))
    return 0


def find_steps(h: Memory, c: Memory, d: Memory, t: Memory, state: int, node: int) -> int:
    """Return the record of a node's loud steps in a stored state (see :func:`analyse`)."""
    now = ld(h, at.NOW)
    load_state(h, t, state, now)
    return analyse(h, c, d, t, node, ld(t, now + node), now + ld(h, at.NODES))


def take_step(h: Memory, c: Memory, d: Memory, t: Memory, state: int, node: int, place: int) -> int:
    """Take the step at ``c[place]``, in a record of :func:`analyse`."""
    step = ld(c, place)
    closure = ld(c, place + 1)
    sets = ld(h, at.NEXT)
    network = sets + ld(h, at.NODES)
    load_state(h, t, state, sets)
    left = ld(t, sets + node)
    sto(t, sets + node, ld(h, step + at.ITEMS + 1))
    zone = classify(h, d, t, node, left)
    if zone == at.OUTSIDE:
        sto(h, at.BEYOND, 1)
        return check_sets(h, c, d, t, state, node, step)
    if zone != at.INSIDE:
        return zone
    if ld(h, at.FORGETS):
        closure = 0
        for k in range(ld(h, at.WORDS)):
            sto(t, network + k, mod(k, ld(h, at.WIDTH)) == 0)
    extend_network(h, t, network, step, network)
    return add_state(h, c, d, t, state, node, step, closure)


def expand(h: Memory, c: Memory, d: Memory, t: Memory, state: int) -> int:
    """Add the successors of a state. If some steps saturate, it has one, which takes them all."""
    nodes = ld(h, at.NODES)
    network = ld(h, at.NEXT) + nodes
    load_state(h, t, state, ld(h, at.NEXT))
    saturates = 0
    for node in range(nodes):
        steps = find_steps(h, c, d, t, state, node)
        if steps == 0:
            return 0
        sto(t, ld(h, at.ANALYSES) + node, steps)
        if ld(c, steps + 1):
            saturates = 1
            for i in range(ld(c, steps)):
                extend_network(h, t, network, ld(c, steps + 2 + 2 * i), network)
    if saturates:
        sto(h, at.STEPS, ld(h, at.STEPS) + 1)
        return add_state(h, c, d, t, state, -1, 0, 0)
    if check_sets(h, c, d, t, state, -1, 0) == 0:
        return 0
    taken = 0
    for node in range(nodes):
        steps = ld(t, ld(h, at.ANALYSES) + node)
        taken += ld(c, steps)
        for i in range(ld(c, steps)):
            if take_step(h, c, d, t, state, node, steps + 2 + 2 * i) == 0:
                return 0
    sto(h, at.STEPS, ld(h, at.STEPS) + taken)
    sto(h, at.EFFORT, ld(h, at.EFFORT) + 100 * taken)
    return 1


def add_initial_state(h: Memory, c: Memory, d: Memory, t: Memory, locals_: Memory) -> int:
    """Store the state in which each node is in one local state, and nothing has been sent."""
    sets = ld(h, at.NEXT)
    for node in range(ld(h, at.NODES)):
        mark(h, t, ld(locals_, node))
        sto(t, sets + node, collect(h, t))
        if ld(t, sets + node) == 0:
            return 0
    for k in range(ld(h, at.WORDS)):
        sto(t, sets + ld(h, at.NODES) + k, mod(k, ld(h, at.WIDTH)) == 0)
    return add_state(h, c, d, t, 0, -1, 0, 0)


def explore(h: Memory, c: Memory, d: Memory, t: Memory, effort: int) -> int:
    """Expand states until none is left, the driver is needed, or this effort has been reached."""
    while ld(h, at.HEAD) and ld(h, at.EFFORT) < effort and ld(h, at.UNCHECKED) == 0:
        state = ld(h, at.HEAD)
        if ld(h, state + at.COVERED) == 0:
            if expand(h, c, d, t, state) == 0:
                return 0
            sto(h, at.EXPANDED, ld(h, at.EXPANDED) + 1)
        sto(h, at.HEAD, ld(h, state + at.QUEUED))
        sto(h, at.WAITING, ld(h, at.WAITING) - 1)
    return 1
