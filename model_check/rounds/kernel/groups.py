"""Choose who acts in a round, and which nodes its messages reach."""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import insert
from ...native.step.layout import M
from . import memory as mem
from .choices import below, chance
from .containers import append
from .records import Items, Part, Role
from .state import parts_of, stored_columns_of
from .steps import SENDS, effects_of

OUTSIDERS_FIRST, LAGGARDS_FIRST, LEADERS_FIRST = 30, 60, 75
"""Where each way of ranking the nodes ends, among 100. The rest is a random order."""
BY_RIVAL = 35
"""In percent, how often a new actor is the one before the last."""
MARKED_FIRST = 80
"""In percent, how often a node that :mod:`.own_steps` has marked is ranked before all others."""
KEY_SHIFT, TIE_BREAKS, MOST_PROGRESS = 16, 1 << 10, 1 << 38


def progress_of(node: int, choice: int) -> int:
    """Return what tends to grow in one of a node's stored columns as the protocol advances."""
    stored = stored_columns_of(node)
    if not stored:
        return 0
    part = M[parts_of(node) + Items(stored)[(choice * Items(stored).size >> 8)]]
    return min(Part(part).largest, MOST_PROGRESS) << 6 | min(Part(part).length, 63)


def rank_nodes() -> int:
    """Fill ``RANKED`` at random, or put first those outside the last group, or those that are
    furthest behind or ahead in some stored column. Quorums that barely meet are the hardest."""
    way = below(100)
    choice = below(1 << 8)
    base = M[at.TOP]
    for node in range(M[at.NODE_COUNT]):
        key = 0
        if way < OUTSIDERS_FIRST:
            key = M[mem.GROUP] >> node & 1
        elif way < LEADERS_FIRST:
            key = progress_of(node, choice) if way < LAGGARDS_FIRST else -progress_of(node, choice)
        if M[mem.MARKED] >> node & 1 and chance(MARKED_FIRST):
            key = -MOST_PROGRESS << 7
        insert(base, key << KEY_SHIFT | below(TIE_BREAKS) << 6 | node, 0)
    Items(mem.RANKED).size = 0
    for i in range(base, M[at.TOP]):
        append(mem.RANKED, M[i] & at.NODE_MASK)
    M[at.TOP] = base
    return 0


def choose_actor() -> int:
    """Bugs tend to need two nodes that take turns, or one that has missed the last round."""
    if M[mem.RIVAL] >= 0 and chance(BY_RIVAL):
        return M[mem.RIVAL]
    rank_nodes()
    # A marked node is in most groups, but is no likelier to act.
    is_skipped = M[mem.MARKED] and Items(mem.RANKED).size > 1 and below(3)
    return M[mem.RANKED + (2 if is_skipped else 1)]


def choose_size(nodes: int, is_any_size: int) -> int:
    """Most groups are a bare majority. One of any size is often just too small."""
    if chance(M[mem.EVERYONE]):
        return nodes
    majority = (nodes >> 1) + 1
    way = below(6)
    if way == 0:
        return 1 + below(nodes)
    if not is_any_size or way > 3:
        return majority
    return 1 if way == 1 else max(1, majority - 1)


def would_stay_silent(node: int, flying: int) -> int:
    """Whether a node would not answer the last message to it in a list."""
    for i in range(M[flying]):
        message = M[flying + M[flying] - i]
        if message & at.NODE_MASK == node:
            return not effects_of(message) & SENDS
    return 0


def choose_group(flying: int, is_any_size: int) -> int:
    """Choose the actor and some nodes of each role. Nodes that would answer a message of the list
    ``flying`` come first. Return whether all of the group would."""
    if not Items(mem.RANKED).size:
        rank_nodes()
    actor = M[mem.ACTOR]
    group = 1 << actor
    all_answer = True
    for r in range(Items(M[mem.ROLES]).size):
        role = Items(M[mem.ROLES])[r]
        wanted = choose_size(Role(role).node_count, is_any_size)
        wanted -= M[mem.ROLE_OF + actor] == role
        Items(mem.OPTIONS).size = 0
        for i in range(Items(mem.RANKED).size):
            node = Items(mem.RANKED)[i]
            if wanted and node != actor and M[mem.ROLE_OF + node] == role:
                if would_stay_silent(node, flying):
                    append(mem.OPTIONS, node)
                else:
                    group |= 1 << node
                    wanted -= 1
        for i in range(min(wanted, Items(mem.OPTIONS).size)):
            group |= 1 << Items(mem.OPTIONS)[i]
            all_answer = False
    M[mem.GROUP] = group
    Items(mem.RANKED).size = 0
    return all_answer
