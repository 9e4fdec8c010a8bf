"""The memories of the decoupled search (:mod:`.decoupled`), as constants for it and its driver.

* ``h``: the heap. Its records are named by their offsets, and are never freed.
* ``c``: a second heap for memoised results, which the driver may empty between calls.
* ``d``: one record of ``h[STRIDE]`` words for each local state.
* ``t``: scratch memory.

A *block* is an interned list of words: its length, a free word for a memoised value, and the list,
whose first word is its kind. A *mask* is a set of messages: ``h[WIDTH]`` words for the inbox of
each node, of which the sign bits are unused. The first bit of an inbox is always set in a network,
and triggers the steps that need no message.
"""

# The header of both heaps.
TOP = 0
END = 1
TABLE = 2
SLOTS = 3
USED = 4
WANTED = 5  # the size of an allocation that has failed

# The settings, in `h`.
NODES = 6
WIDTH = 7
WORDS = 8  # of a mask
STRIDE = 9
VIEWS = 10  # the number of predicates
GROUP = 11  # the number of permutations
ZONED = 12  # whether it takes several nodes to tell if a state is within the bounds
FORGETS = 13  # whether the network keeps only the messages of the latest step that sent any
CHECKS = 14  # their number, and for each a predicate and a bit for each node that it varies
RELEVANT = 15  # for each node, the mask of the messages that it sends or receives
MOVES = 16  # for each permutation, the image of each node and of each bit of a mask

# The places in `t` whose sizes vary, in `h`.
KEY = 17
NOW = 18
NEXT = 19
BEST = 20
TRIED = 21
CHUNKS = 22
SUMMARY = 23
SUMMARY_WORDS = 24
WORK = 25
LOUD = 26
LOUD_END = 27
GROUPS = 28
MISSES = 29
DIGITS = 30

# The progress, in `h`.
HEAD = 31
TAIL = 32
STORED = 33
EXPANDED = 34
WAITING = 35
STEPS = 36
EFFORT = 37  # edges that were read, as a measure of time that is the same on every machine
STAMP = 38
MISSED = 39  # the number of local states in `t[MISSES:]`, each with the messages that it lacks
UNCHECKED = 40  # a list of combinations: next, predicate, state, node, step, the views
UNZONED = 41  # a block of zones whose value the driver has to set
CROWDED = 42  # `t[LOUD:]` is too small
BEYOND = 43  # steps that left the constraints

# The loading of edges (:mod:`.edge_loading`), in `h`.
MERGES = 44  # whether the search runs on a quotient
MASKS = 45  # a place in `t`
NUMBERED = 46  # the local states that have a number
RECORDED = 47  # those whose record in `d` is complete
LOCALS_ROOM = 48  # the memories take this many local states, and views
LACKS_ROOM = 49
ROWS = 50  # the number of edges that are being loaded
ROWS_ROOM = 51
NEXT_ROW = 52  # the first whose numbers are still those of the table; -1 before they are listed
UNBATCHED = 53  # the entry of a batch whose value the driver has to set
LOADED = 54  # edges so far
RESUMED = 55  # how often the search has gone on after a load without the driver
EFFORT_PRICE = 56  # these four weigh the counters, when they are added up as work
EDGE_PRICE = 57
RUN_PRICE = 58
COST_PRICE = 59

ANALYSES = 60  # a place in `t`: the loud steps of each node in the state that is being expanded
HEADER = 61

# A local state, in `d`. The views and the images under each permutation follow its inbox.
EDGES = 0
DEGREE = 1
ROOM = 2
ZONE = 3  # twice the number of its zone, plus one if it is outside the constraints by itself
CLASSES = 4  # stamp, kind, count, the dead messages, and each class of equivalent messages
IN_TABLE = 5  # its number in the table of local steps
FILLED = 6  # the messages whose edges are known

# An edge is its target, its batch, and the messages that trigger it. A batch is a stamp, the result
# that is memoised under this stamp, and the mask of the messages that the edge sends.
TRIGGER = 2
SENDS = 2

# A state of the search, in `h`. Its network follows.
SIBLING = 0  # the next state with the same sets
QUEUED = 1
PARENT = 2
ACTOR = 3  # the node that took the step, or -1 for saturation
STEP = 4  # a block: its new messages and the set of its targets
TURN = 5  # the permutation that was applied after the step
SETS = 6
COVERED = 7
NETWORK = 8

# The kinds of blocks.
A_SET = 1
A_MASK = 2
A_STEP = 3
A_TUPLE = 4
A_ZONE = 5
A_CLOSURE = 6
AN_ANALYSIS = 7
A_VIEW = 8
A_PRODUCT = 9
A_COMBINATION = 10
A_CHECK = 11
A_LOCAL = 12
A_BATCH = 13
A_GROUPING = 14
A_PARTITION = 15
ITEMS = 3  # where the list of a block goes on after its kind

IN_TICK = 2  # a bit of a zone: its states are at the barrier of a tick, and are not checked

# The value of a block of zones.
INSIDE = 1
OUTSIDE = 2
DISABLED = 3

MOST_GROUPS = 4096
MOST_MISSES = 4096
MOST_UNCHECKED = 4096
