"""The words through which Python and a program talk: what is called, and what stands where."""

from __future__ import annotations

from enum import IntEnum

__all__ = [
    "APART",
    "BUCKET",
    "EXPORTED",
    "LOOPS",
    "NEVER",
    "SHARED",
    "SORTED_BITS",
    "FIRST",
    "SWITCHES",
    "TRAILED",
    "WALKS_EXPORTED",
    "Meta",
    "Status",
]

WALKS_EXPORTED = ("walks", "rehash", "all_successors", "within")
"""The functions of a program for random walks that are called from outside."""

OF_GRAPH = ("graph_roots", "graph_steps", "graph_truth", "graph_reach", "graph_stop", "graph_cycle")

EXPORTED = (
    "sow", *OF_GRAPH,
    "run", "accept", "rehash", "recount", "deal", "canonical", "mark", "sift", "settle",
    "summed", "hand", "collect", "freeze", "thaw", "home", "empty", "sort", "widen", "adopt",
    "highest",
)  # fmt: skip

FIRST = ("run", "rehash", "recount", "canonical", "empty")
"""Those of them that a small search needs."""
SHARED = ("accept", "collect", "home")
"""What threads need besides, and has most of its code in common with those."""

LOOPS = ("area_filled", "area_spread", "area_inserted_1",
    "grouped", "taken", "moving", "ordered", "routed", "expanded", "probed", "doubtful", "entered",
    "recognise", "screened", "passed", "one_by_one", "insert", "frozen_as", "all_successors",
)  # fmt: skip
"""Functions that are never written out where they are called: each needs the registers."""
SWITCHES = ("perform", "steps")
"""And those that always are."""

NEVER = (1 << 62) - 1

BUCKET = 12
"""States in eight words of the table."""
SORTED_BITS = 16
"""By so many bits of its keys a level is sorted."""
TRAILED = 200
"""So many levels are begun within one call, at most."""
APART = 16
"""Words between what two threads write, so that their processors share no line of a cache."""


class Status(IntEnum):
    """Why ``run`` returned."""

    EDGE = 0  # the range is done, or the budget is used up
    GROW = 1  # the store or the table is full, or a box
    STATES = 2  # one state more than the limit was met
    DEPTH = 3  # a state below the depth limit was met
    BROKEN = 4  # the last state stored breaks an invariant
    BROKEN_STEP = 5  # a step breaks a step invariant or refinement
    STUCK = 6  # nothing leads out of a state that is not terminal
    FAILED = 7  # the program could not go on at a state, or at a step from it
    ENTER = 8  # a walk begins at an initial state that was not judged


class Meta(IntEnum):
    """The words through which Python and ``run`` talk. Positions are counted from the first state
    of the level, numbers from the first in memory. While states are expanded that were read from
    disk, FROM is the number of the state at position 0 among these, and may be negative."""

    NEXT = 0  # the position of the next state to expand
    END = 1  # expand the states before this position
    FROM = 2  # the number of the state at position 0
    COUNT = 3  # states stored
    INSIDE = 4  # those of them within the constraint
    SIZE = 5  # buckets of the table
    ROOM = 6  # states that store and table have room for
    LIMIT = 7  # states within the constraint that may be stored
    DEEPER = 8  # whether new states may be met
    FRESH = 9  # the number of the first state of the next level
    PENDING = 10  # reachable properties and premises not seen yet, one bit each
    SOURCE = 11  # where it stopped: the place in its level of the state being expanded
    CODE = 12  # what a function returned that could not go on
    BUDGET = 13  # states to expand before returning
    DEADLOCK = 14  # whether a state without successors is an error
    TARGET = 15  # 1 if what went wrong is at a step to the state saved in scratch memory
    DONE = 16  # whether the state at which a walk has arrived lies within the constraint
    SHARDS = 17  # how many there are
    SHARD = 18  # which this is
    BOX = 19  # records that a box has room for
    SEEN = 20  # how many witnesses follow
    SETTLED = 21  # the number of the first candidate, see .external; NEVER if there can be none
    BEFORE = 22  # states of the next level that are on disk
    STRUCKS = 23  # candidates that were struck out
    ROW = 24  # whose boxes to fill, of those that shards share
    HOMED = 25  # whether only some bits of a key are hashed for its shard
    RANK = 26  # that of all successors, see .rank; 0 if it may be any; -1 once one had another
    COMING = 27  # what has stopped a group of states: a status
    FULLEST = 28  # records in the fullest box
    HALVED = 29  # whether there are two shards, and a parity decides
    ONWARD = 30  # so many further levels may be begun, see ..search.thin
    BEGUN = 31  # and so many were
    FORGETS = 32  # whether successors beyond the constraint are only checked
    WITNESS = 33  # numbers of states in which something pending was seen
    TRAIL = 97  # INSIDE at the start of the level; then COUNT and INSIDE at that of each one begun
