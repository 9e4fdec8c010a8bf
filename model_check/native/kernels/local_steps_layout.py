"""The memories of :mod:`.local_steps` and :mod:`.bisimulation`, as constants for them and their
driver. Heaps and blocks are those of :mod:`.decoupled_layout`.

* ``r``: a heap with the settings, and a decision tree for each *question*.
* ``g``: a heap with the vectors of local states, which have a half word a slot, and their edges.
* ``s``: one record of ``r[RECORD]`` words for each local state.
* ``t``: scratch memory.

A node of a tree is the block of its parent and a value. Its own value is 0 if it is unknown, one
more than the slot to read, or the negated offset of the answer. The bits above a slot cache the
child that was last taken. An *edge* is one word: a column, a batch and a target, from the highest
bits down.
"""

# The settings, in `r`.
MEMBERS = 6  # the number of nodes
TURNS = 7  # the number of permutations
VECTOR_SLOTS = 8
RECORD = 9
EPOCH = 10  # grows when descriptions change
WIDTHS = 11  # where the number of columns to complete is, for each node
ROW = 12  # a place in `t`: room for the edges of one local state, five times, or two groupings
CALLER = (
    13  # 0, or where the address of `call_handler` is, its argument, and a record for each node
)
# Such a record has the address of the node's fields, their number, and the slot of each.

# The progress, in `r`.
LOCALS = 14
CAPACITY = 15  # of `s`, in records
ASKED = 16  # the number of questions in `t[QUESTIONS:]`, each with its local state
PASS = 17  # the number of the completion
REACHED = 18
COMPLETED = 19
LISTED = 20
COST = 21  # a measure of time that is the same on every machine
HAS_SPLIT = 22  # whether the present sweep has split a group of messages
DIRECT_CALLS = 23  # of compiled handlers

# The fixed places in `t`.
QUESTIONS = 1
MOST_QUESTIONS = 1024
VECTOR = QUESTIONS + 2 * MOST_QUESTIONS

# The kinds of questions, in their three lowest bits. The other bits have the subject.
OF_STEPS = 0  # of a column and a node: a count, and for each a batch, a count and the writes
OF_DESCRIPTION = 1  # in an epoch: the words below
OF_VALUE = 2  # its image under each permutation
OF_BATCH = 3  # likewise
OF_COLUMN = 4  # likewise
# The driver answers the next three unasked, so that the kernel can answer `OF_STEPS` by itself.
OF_EVENT = 5  # of a column and a node: the word of its message in compiled code
OF_WORD = 6  # of a value, a node and a slot: likewise
OF_CALL = 7  # of the result of a call, and a node: the entry for `add_answer`
OF_CHECK = 1 << 62  # added to `OF_STEPS`, asks the driver to repeat a call in Python
CHECK_EVERY = 127

ITS_NUMBER = 0
OWNER = 1
IS_OUTSIDE = 2
RECEIVES = 3
ITS_ZONE = 4
ITS_VIEWS = 5

# A local state, in `s`.
ITS_VECTOR = 0
DESCRIBED = 1  # the epoch of the next word
DESCRIPTION = 2
SEGMENTS = 3  # a list: the next, a count, and sorted edges
COLUMNS = 4  # how many of them these cover
SEEN = 5  # the latest completion that has reached it
IN_ORDER = 6  # the n-th record has the n-th local state that the completion has reached
PLACE = 7  # of the grouping of its messages, in half words
SPLIT_AT = 8  # when they last changed
READ_AT = 9  # when a predecessor last read them
IMAGES = 10  # one more than each

SLOT_BITS = 24
SLOT_MASK = (1 << SLOT_BITS) - 1
TARGET_BITS = 28
COLUMN_SHIFT = 48
TARGET_MASK = (1 << TARGET_BITS) - 1
MOST_BATCHES = 1 << COLUMN_SHIFT - TARGET_BITS
MOST_COLUMNS = 1 << 63 - COLUMN_SHIFT
