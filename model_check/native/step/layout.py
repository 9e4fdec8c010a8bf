"""The memory ``M`` of a compiled step: an array of 64-bit words, addressed by index.

=========================================  =========================================================
sort                                       word
=========================================  =========================================================
bool, int, element, member of an enum      the number itself
``T | None``                               ``NONE``, or the word of the value
set of bools, elements or enum members     a *mask*: one bit for each possible member
record                                     the address of ``size, tag, field, ...``
tuple, sequence, map (values in key order) the address of ``size, item, ...``
other set; bag                             the same, sorted by word; a bag repeats its items
=========================================  =========================================================

Values in the heap are interned, so two values are equal exactly if their words are. The empty value
is 0. The first ``ZERO_PAGE`` words stay 0, so 0 can be read as a value of any sort. An operation
that fails therefore records that in ``STATUS``, returns 0, and lets its caller run on safely.

The record of each node is a *row* of the state, and changes in place. A row has the form of a
record, so its address can be read like one, but it must be interned before it is stored or
compared.
"""

from __future__ import annotations

from array import array

M = array("q")
"""Stands for the memory in the text of the kernels. Each loaded program is given its own."""

ZERO_PAGE = 4096
"""No record has more fields, and no map more keys."""
NONE = -(1 << 62)
LARGEST = (1 << 61) - 1
"""The largest magnitude of an int. The sum of two such ints fits a word, and differs from None."""
MARK = NONE + 1
"""No value has an item from here to ``-LARGEST``, so such an item marks a key of a memo table."""
HASH_MASK = (1 << 63) - 1
"""A hash is cut to 63 bits, so that native code and Python compute the same one."""
MOST_MEMBERS = 62
"""The size of the largest sort whose sets are masks, and so the largest number of nodes."""
FIRST_TABLE_BITS = 10
"""A hash table begins with 2 ** this many slots, and doubles whenever it is half full."""
MOST_ITERATIONS = 1 << 22
"""All loops over ranges in one call of the program get this many, so that no call hangs."""


class Allocator:
    """Hands out consecutive addresses."""

    def __init__(self, first: int) -> None:
        self.end = first

    def reserve(self, words: int = 1) -> int:
        self.end += words
        return self.end - words


allocator = Allocator(ZERO_PAGE)
reserve = allocator.reserve

# ------------------------------------------------------------------------------------------- status
STATUS = reserve()  # 0, or the first of the following that has happened
DISABLED = 1  # a `require` is false
ERROR = 2  # the user's code has a run-time error
VIOLATED = 3  # a property is false
BEYOND = 4  # an int, a loop or a value is too large for compiled code
FULL = 5  # the heap or a table has no room
ABORTED = 6  # a call of Python has raised an exception
BROKEN = reserve()  # with VIOLATED, the index of the property among those of the IR

# --------------------------------------------------------------------------------------------- heap
TOP = reserve()  # the first free word of the stack
FREE = reserve()  # the first free word of the heap
HEAP_END = reserve()
INTERNED = reserve()  # the address of a hash table of all values, with linear probing
INTERNED_BITS = reserve()  # it has 2 ** this many slots
MOST_INTERNED_BITS = reserve()
INTERNED_COUNT = reserve()
INTERNED_ROOM = reserve()  # how many more values it takes
ITERATIONS_LEFT = reserve()
PATH = reserve()  # a bit for each branch that the latest step took, modulo MOST_MEMBERS

# ------------------------------------------------------------------------------------------ journal
# What a step has done to its node, for `.single_calls`, which alone clears and reads these words.
MOST_TRACKED_FIELDS = 62
TOUCHED = reserve()  # a bit for each field that was read or assigned
WRITTEN = reserve()  # a bit for each that was assigned
TOUCHES = reserve(
    MOST_TRACKED_FIELDS + 1
)  # their indices in order; ~index if it was assigned first
MOST_TIMER_CHANGES = 64
TIMER_CHANGE_COUNT = reserve()
TIMER_CHANGES = reserve(2 * MOST_TIMER_CHANGES)  # each timer with its delay, or NONE if cancelled

# ------------------------------------------------------------------------------------------- events
# An event is `payload << PAYLOAD_SHIFT | action << ACTION_SHIFT | sender << SENDER_SHIFT | node`.
# Nodes are numbered through all roles. The payload of a tick is its length in ms. That of a
# message, timer or request is a record itself, and for any other sort a box `(descriptor, word)`.
NODE_MASK, ACTION_MASK = 63, 7
SENDER_SHIFT, ACTION_SHIFT, PAYLOAD_SHIFT = 6, 12, 15
# The payload of OWN is a step of an action that the user has written (`.own_actions`).
RECEIVE, TIMEOUT, REQUEST, RESTART, START, TICK, OWN = range(7)

# `query(TIMEOUT, node)`, `query(REQUEST, node)` and `query(OWN, number of an action)` list
# payloads. These are the other questions.
WAITS = 7  # the ms until each of a node's timers can expire
DEADLINES = 8  # the ms until each must
HISTORY = 9  # summed over the nodes: calls | returns << HISTORY_BITS | pending << 2 * HISTORY_BITS
HISTORY_BITS = 16
NEAR_MISS = 10  # 1 + the index in `StepProgram.watched` of an invariant that is false; else 0

DRAW = reserve()  # the number whose digits a step draws; for a tick, a bit for each fast clock

# ----------------------------------------------------------------------------------------- instance
NODE_COUNT = reserve()
ROW_WIDTH = reserve()
ROWS = reserve()  # the address of the first row
STATE_SIZE = reserve()
NODE_WORDS = reserve(MOST_MEMBERS)  # each node as a value of the cluster's sort of nodes
CHECKS_STEPS = reserve()  # whether `admit_step` has anything to test
JUDGES_AGAIN = (
    reserve()
)  # whether `judge_state` evaluates an invariant on arguments that it has had
MOST_PARAMETERS = 1024
PARAMETERS = reserve(MOST_PARAMETERS)  # sizes, constants and tables, as the program lists them

# -------------------------------------------------------------------------------------------- state
MOST_STATE_WORDS = 8192
STATE = reserve(MOST_STATE_WORDS)
SENT_COUNT = STATE  # the length of SENT, which is a part of the state
SENT_SET = STATE + 1  # the field `sent` as a value, built only if a property reads it
SENT_IN_SET = STATE + 2  # how many messages of SENT it has so far
ANNOUNCED = STATE + 3  # the set of all outputs and replies, each in a box
FIELDS = STATE + 4  # a word for each other field of the cluster, and then the rows
OTHER = reserve(MOST_STATE_WORDS) - STATE
"""The distance to a second state: the one before the latest step."""

MOST_KEPT_LISTS = 64
LISTED = reserve(MOST_KEPT_LISTS)  # the steps of each own action whose guards read no field

MOST_BRANCHES = 1 << 12
TAKEN = reserve(MOST_BRANCHES)  # 1 for each branch of `StepProgram.branches` that has been taken

MOST_SENT = 1 << 14
SENT = reserve(MOST_SENT)  # the event of each message that was sent, in order, with repetitions

STACK_WORDS = 1 << 16
STACK = reserve(STACK_WORDS)  # the items of values that are being built
STACK_END = STACK + STACK_WORDS
