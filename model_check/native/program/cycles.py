"""The graph of all states, and the fair cycles in it, in the language of generated programs.

States are numbered breadth first. Each has eight half words in ``node``; its steps stand in
``edge`` from ``first[v]`` on, as a target (-1 beyond the constraint) and a label. ``concern`` has
WIDE words of bits for each label, after ROWS others. Label 0 has no concern.

TRUTH is 1 for the premise of the claim at hand, plus 2 for its conclusion. The theory is that of
:mod:`...explore.components`, against which the tests hold this.
"""

from __future__ import annotations

from enum import IntEnum

__all__ = ["CYCLES", "ROWS", "Node", "Tally"]

ROWS = 2
"""The concerns of strong fairness, and those of them that the component at hand neglects."""


class Node(IntEnum):
    """What is known of a state. RANK is 0 before it is visited, its place on the stack from 1
    while it is there, then -1, or -2 if it is to be visited again."""

    PARENT = 0
    DEPTH = 1
    TRUTH = 2
    BEFORE = 3  # on the way from a source; a source has itself, and -1 is not reached
    RANK = 4
    LOW = 5
    CURSOR = 6
    CALLER = 7


class Tally(IntEnum):
    """The words of ``meta``. Each count is followed by its limit."""

    STATES = 0
    LABELS = 2
    EDGES = 4
    WIDE = 6
    AT = 7  # the state that could not be judged, or where a fair component begins on the stack


CYCLES = '''
def numbered(st, tab, meta, count, p, i):
    """The number of some words, which are stored if they are new; -1 without room."""
    h = 0
    k = 0
    while k < W:
        h = wmul(h ^ ld(p, i + k), -7046029254386353131)
        h = h ^ lshr(h, 29)
        k = k + 1
    size = 2 * ld(meta, count + 1)
    at = lshr(lshr(wmul(h, -2961627143540010093), 33) * size, 31)
    while ld32(tab, at):
        if equal(st, (ld32(tab, at) - 1) * W, p, i, W):
            return ld32(tab, at) - 1
        at = at + 1 if at + 1 < size else 0
    n = ld(meta, count)
    if n == ld(meta, count + 1):
        return -1
    transfer(p, i, st, n * W, W)
    sto32(tab, at, n + 1)
    sto(meta, count, n + 1)
    return n

def graph_roots(st, tab, labels, index, meta, p, states, tmp):
    """Number the initial states. As the next one it returns 0, or why it could not go on."""
    numbered(labels, index, meta, LABELS, tmp, LABEL)
    v = 0
    while v < states:
        r = within(p, v * W, tmp)
        if r > 0:
            r = numbered(st, tab, meta, STATES, p, v * W)
        if r < 0:
            return r
        v = v + 1
    return 0

def graph_steps(st, tab, labels, index, meta, node, first, edge, v, end, tmp):
    e = ld(meta, EDGES)
    while v < min(end, ld(meta, STATES)):
        last = successors(st, v * W, tmp, STEPS, tmp)
        if last < 0:
            return last
        o = STEPS
        while o < last:
            detach(tmp, o)
            if not equal(st, v * W, tmp, o, W):
                label = numbered(labels, index, meta, LABELS, tmp, LABEL)
                if label < 0:
                    return MORE_LABELS
                new = ld(meta, STATES)
                w = -1
                r = within(tmp, o, tmp)
                if r > 0:
                    w = numbered(st, tab, meta, STATES, tmp, o)
                    r = w
                if r < 0 or e == ld(meta, EDGES + 1):
                    return min(r, -1)
                if w == new:
                    sto32(node, 8 * w + PARENT, v)
                    sto32(node, 8 * w + DEPTH, ld32(node, 8 * v + DEPTH) + 1)
                sto32(edge, 2 * e, w)
                sto32(edge, 2 * e + 1, label)
                e = e + 1
            o = o + W
        v = v + 1
        sto(first, v, e)
    sto(meta, EDGES, e)
    return 0

def graph_truth(st, node, meta, claim, choice, v, end, tmp):
    """Ask a claim of some states; whether its premise is true of one, or why it has no value."""
    spoken = 0
    while v < end:
        k = 0
        while k < W:
            sto(tmp, LABEL + k, ld(st, v * W + k) | ld(choice, k))
            k = k + 1
        r = truth(claim, tmp, LABEL, tmp)
        if r < 0:
            sto(meta, AT, v)
            return r
        spoken = spoken | r & 1
        sto32(node, 8 * v + TRUTH, r)
        sto32(node, 8 * v + BEFORE, -1)
        sto32(node, 8 * v + RANK, -1)
        v = v + 1
    return spoken

def graph_reach(node, first, edge, order, sources, anywhere):
    """List the states in which a behaviour can stay that breaks the claim, nearest first."""
    s = 0
    head = 0
    tail = 0
    depth = 0
    while s < sources or head < tail:
        while s < sources and ld32(node, 8 * s + DEPTH) == depth:
            if ld32(node, 8 * s + BEFORE) < 0 and (anywhere or ld32(node, 8 * s + TRUTH) == 1):
                sto32(node, 8 * s + BEFORE, s)
                sto32(order, tail, s)
                tail = tail + 1
            s = s + 1
        end = tail
        while head < end:
            v = ld32(order, head)
            e = ld(first, v)
            while e < ld(first, v + 1):
                w = ld32(edge, 2 * e)
                if w >= 0 and ld32(node, 8 * w + BEFORE) < 0:
                    if anywhere or ld32(node, 8 * w + TRUTH) < 2:
                        sto32(node, 8 * w + BEFORE, v)
                        sto32(order, tail, w)
                        tail = tail + 1
                e = e + 1
            head = head + 1
        depth = depth + 1
    return tail

def graph_stop(node, first, edge, order, listed):
    """The place of the first state in which it may stop; the end of the list if there is none."""
    i = 0
    while i < listed:
        v = ld32(order, i)
        e = ld(first, v)
        while e < ld(first, v + 1) and ld32(edge, 2 * e + 1) == 0:
            e = e + 1
        if e == ld(first, v + 1) and ld32(node, 8 * v + TRUTH) < 2:
            break
        i = i + 1
    return i

def is_fair(node, first, edge, stack, concern, wide, low, top):
    """Close the component on top of the stack; whether a fair cycle goes through all of it."""
    hopeless = 1
    i = low
    while i < top:
        v = ld32(stack, i)
        hopeless = hopeless & ld32(node, 8 * v + TRUTH) >> 1
        i = i + 1
    neglects = 0
    k = 0
    while k < wide and not hopeless:
        everywhere = -1
        somewhere = 0
        done = 0
        i = low
        while i < top:
            v = ld32(stack, i)
            enabled = 0
            e = ld(first, v)
            while e < ld(first, v + 1):
                bits = ld(concern, (ROWS + ld32(edge, 2 * e + 1)) * wide + k)
                enabled = enabled | bits
                if ld32(edge, 2 * e) >= 0 and ld32(node, 8 * ld32(edge, 2 * e) + RANK) > low:
                    done = done | bits
                e = e + 1
            everywhere = everywhere & enabled
            somewhere = somewhere | enabled
            i = i + 1
        hopeless = everywhere & ~done
        sto(concern, wide + k, somewhere & ~done & ld(concern, k))
        neglects = neglects | ld(concern, wide + k)
        k = k + 1
    while low < top:
        v = ld32(stack, low)
        barred = hopeless
        e = ld(first, v)
        while e < ld(first, v + 1) and not barred:
            row = (ROWS + ld32(edge, 2 * e + 1)) * wide
            k = 0
            while k < wide:
                barred = barred | ld(concern, row + k) & ld(concern, wide + k)
                k = k + 1
            e = e + 1
        sto32(node, 8 * v + RANK, -1 if barred else -2)
        low = low + 1
    return hopeless | neglects == 0

def descend(node, first, edge, stack, concern, meta, w):
    """Tarjan's search from one state; the height of the stack if a fair component is on top."""
    top = 0
    v = -1
    while w >= 0 or v >= 0:
        rank = -1
        if w >= 0:
            rank = ld32(node, 8 * w + RANK)
        if rank == 0:
            sto32(stack, top, w)
            top = top + 1
            sto32(node, 8 * w + RANK, top)
            sto32(node, 8 * w + LOW, top)
            sto32(node, 8 * w + CURSOR, 0)
            sto32(node, 8 * w + CALLER, v)
            v = w
        elif rank > 0:
            sto32(node, 8 * v + LOW, min(ld32(node, 8 * v + LOW), ld32(node, 8 * w + LOW)))
        e = ld(first, v) + ld32(node, 8 * v + CURSOR)
        if e < ld(first, v + 1):
            sto32(node, 8 * v + CURSOR, ld32(node, 8 * v + CURSOR) + 1)
            w = ld32(edge, 2 * e)
            continue
        w = v
        low = ld32(node, 8 * v + LOW)
        if low == ld32(node, 8 * v + RANK):
            if low == top:
                sto32(node, 8 * v + RANK, -1)
            elif is_fair(node, first, edge, stack, concern, ld(meta, WIDE), low - 1, top):
                sto(meta, AT, low - 1)
                return top
            top = low - 1
            w = -1
        v = ld32(node, 8 * v + CALLER)
    return 0

def graph_cycle(node, first, edge, order, stack, concern, meta, horizon):
    """Look for a fair component among the first of the listed states; as descend."""
    i = 0
    while i < horizon:
        sto32(node, 8 * ld32(order, i) + RANK, 0)
        i = i + 1
    top = 0
    again = 1
    while again:
        i = 0
        while i < horizon and top == 0:
            if ld32(node, 8 * ld32(order, i) + RANK) == 0:
                top = descend(node, first, edge, stack, concern, meta, ld32(order, i))
            i = i + 1
        again = 0
        i = 0
        while i < horizon:
            at = 8 * ld32(order, i) + RANK
            stays = (top == 0) & (ld32(node, at) == -2)
            sto32(node, at, stays - 1)
            again = again | stays
            i = i + 1
    return top
'''
