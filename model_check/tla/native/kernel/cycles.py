"""Whether some fair behaviour is accepted by an automaton.

A node is a state with a state of the automaton, in its low SHIFT bits. Every state has an edge to
itself. ENABLED has the fair actions of each state as bits; TAKEN those of each edge, and TRUTHS its
atoms. A move is four words: the atoms that it looks at, what they must be, where it leads, and what
it puts off. States from the HORIZON on are left out.

Components are found by Tarjan's algorithm. One that fails by strong fairness alone is searched
again in the next round, without the states that enable what is never taken.
"""

from __future__ import annotations

from . import layout as at
from .control import computed
from .layout import BAD, COLUMN, LANES, TRUE
from .states import acted, buffered, seat, stored
from .words import ld, ld32, sto, sto32


def first_edge(m: int, v: int) -> int:
    return ld(ld(m, at.FIRST_EDGE), v)


def first_move(m: int, node: int, after: int) -> int:
    return ld(ld(m, at.FIRST_MOVE), (node & ((1 << ld(m, at.SHIFT)) - 1)) + after)


def flag(m: int, register: int, i: int, bit: int) -> None:
    sto(ld(m, register), i, ld(ld(m, register), i) | bit)


def mark_action(m: int, action: int, bit: int, anything: int) -> int:
    """Note where a fair action is enabled and taken; how many steps it has, or -1 if that cannot
    be computed. A variable of which it says nothing has the value ``anything``."""
    steps = 0
    first = 0
    while first < ld(m, at.STATES):
        if not acted(m, action, first, min(ld(m, at.STATES) - first, LANES)):
            return -1
        steps += ld(m, at.STEPS_USED)
        for step in range(ld(m, at.STEPS_USED)):
            state = buffered(m, step)
            v = first + ld32(state, -2)
            flag(m, at.ENABLED, v, bit)
            for e in range(first_edge(m, v) + 1, first_edge(m, v + 1)):
                target = stored(m, ld32(ld(m, at.EDGES), e))
                i = 0
                while i < ld(m, at.WIDTH) and ld32(state, i) in (ld32(target, i), anything):
                    i += 1
                if i == ld(m, at.WIDTH):
                    flag(m, at.TAKEN, e, bit)
        first += LANES
    return steps


def mark_atom(m: int, atom: int, bit: int, of_step: int) -> int:
    """Note the edges of which an atom is true; 0 if that cannot be computed. A lane is an edge if
    the atom is one of steps, else a state."""
    every = ld(m, at.EVERY)
    sources = ld(m, at.STACK)
    end = ld(m, at.EDGES_USED if of_step else at.STATES)
    first = 0
    v = 0
    while first < end:
        count = min(end - first, LANES)
        for i in range(count):
            v = v + (first + i == first_edge(m, v + 1)) if of_step else first + i
            sto32(sources, i, v)
        if of_step:
            seat(m, 1, stored(m, 0), 1, ld(m, at.EDGES) + 4 * first, every, count)
        seat(m, 0, stored(m, 0), 1, sources, every, count)
        found = computed(m, atom, every, count, sources, sources + COLUMN)
        for i in range(first, first + count):
            if ld32(found, i - first) == BAD:
                return 0
            if ld32(found, i - first) == TRUE:
                low = i if of_step else first_edge(m, i)
                for e in range(low, i + 1 if of_step else first_edge(m, i + 1)):
                    flag(m, at.TRUTHS, e, bit)
        first += count
    return 1


def follower(m: int, e: int, move: int) -> int:
    """The node to which an edge leads with a move; -1 if they do not fit."""
    words = ld(m, at.MOVES) + 32 * move
    if ld(ld(m, at.TRUTHS), e) & ld(words, 0) != ld(words, 1):
        return -1
    if ld32(ld(m, at.EDGES), e) >= ld(m, at.HORIZON):
        return -1
    return ld32(ld(m, at.EDGES), e) << ld(m, at.SHIFT) | ld(words, 2)


def is_fair(m: int, first: int, end: int) -> int:
    """Close the component that is a part of OPEN; whether a fair cycle goes through all of it."""
    ranks = ld(m, at.RANKS)
    late = -1
    always = -1
    sometimes = 0
    done = 0
    for i in range(first, end):
        node = ld32(ld(m, at.OPEN), i)
        v = node >> ld(m, at.SHIFT)
        always &= ld(ld(m, at.ENABLED), v)
        sometimes |= ld(ld(m, at.ENABLED), v)
        for e in range(first_edge(m, v), first_edge(m, v + 1)):
            for move in range(first_move(m, node, 0), first_move(m, node, 1)):
                to = follower(m, e, move)
                if to >= 0 and ld32(ranks, to) > first:
                    late &= ld(ld(m, at.MOVES), 4 * move + 3)
                    done |= ld(ld(m, at.TAKEN), e)
    hopeless = late | always & ~done
    neglected = sometimes & ld(m, at.STRONG) & ~done
    for i in range(first, end):
        node = ld32(ld(m, at.OPEN), i)
        out = hopeless | ld(ld(m, at.ENABLED), node >> ld(m, at.SHIFT)) & neglected
        sto32(ranks, node, at.CLOSED if out else at.AGAIN)
    return not hopeless and not neglected


def descend(m: int, to: int) -> int:
    """Depth first from a node. If a fair component is met, how many nodes are OPEN: it, and a way
    there. The rank of an open node is its place in OPEN, from 1. PATH has for each node: itself,
    the least rank reached, edge, move."""
    ranks = ld(m, at.RANKS)
    frame = ld(m, at.PATH)
    opened = 0
    while True:
        if to >= 0 and not ld32(ranks, to):
            sto32(ld(m, at.OPEN), opened, to)
            opened += 1
            sto32(ranks, to, opened)
            frame += 16
            sto32(frame, 0, to)
            sto32(frame, 1, opened)
            sto32(frame, 2, first_edge(m, to >> ld(m, at.SHIFT)))
            sto32(frame, 3, first_move(m, to, 0))
        elif to >= 0 and ld32(ranks, to) > 0:
            sto32(frame, 1, min(ld32(frame, 1), ld32(ranks, to)))
        if frame == ld(m, at.PATH):
            return 0
        node = ld32(frame, 0)
        to = -1
        if ld32(frame, 3) < first_move(m, node, 1):
            to = follower(m, ld32(frame, 2), ld32(frame, 3))
            sto32(frame, 3, ld32(frame, 3) + 1)
        elif ld32(frame, 2) + 1 < first_edge(m, (node >> ld(m, at.SHIFT)) + 1):
            sto32(frame, 2, ld32(frame, 2) + 1)
            sto32(frame, 3, first_move(m, node, 0))
        else:
            low = ld32(frame, 1)
            if low == ld32(ranks, node):
                if is_fair(m, low - 1, opened):
                    return opened
                opened = low - 1
            frame -= 16
            sto32(frame, 1, min(ld32(frame, 1), low))


def accepts(m: int, initial: int) -> int:
    """Whether a fair behaviour from one of the first states is accepted, as ``descend`` says."""
    for v in range(initial):
        found = descend(m, v << ld(m, at.SHIFT))
        if found:
            return found
    ranks = ld(m, at.RANKS)
    nodes = ld(m, at.HORIZON) << ld(m, at.SHIFT)
    again = 1
    while again:
        again = 0
        for node in range(nodes):
            sto32(ranks, node, 0 if ld32(ranks, node) == at.AGAIN else at.CLOSED)
        for node in range(nodes):
            if not ld32(ranks, node):
                again = 1
                found = descend(m, node)
                if found:
                    return found
    return 0
