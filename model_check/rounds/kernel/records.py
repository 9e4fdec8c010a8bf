"""The records of the search by rounds. Those that begin with ``size`` are interned values."""

from __future__ import annotations

from ...native.machine.records import Embedded, Items, Record, Vector

__all__ = [
    "Box", "Cell", "Column", "Descriptor", "Feature", "Items", "Part", "Role", "Snapshot",
    "StepOutcome", "Tagged", "Vector",
]  # fmt: skip


class Descriptor(Items):
    """How the guides read a word. Its items describe what a compound value consists of."""

    kind: int  # `AS_NUMBER` or one of the constants after it


class Box(Record):
    """A word with its descriptor."""

    size: int
    sort: int
    word: int


class Tagged(Items):
    """A record of the protocol. Its items are its fields."""

    tag: int


class Role(Record):
    """The nodes of one class."""

    size: int
    first_node: int
    node_count: int
    columns: int
    stored: int  # a list of indices of columns
    clock: int  # the offset of the field `now` in a row, or 0


class Column(Record):
    """A field of a node, or a field of a large record in one."""

    size: int
    offset: int  # in the row
    item: int  # the offset in the record there, or 0 for the whole field
    sort: int
    is_stored: int


class Part(Record):
    """The description of the value in a column; see :mod:`.parts`."""

    word: int
    shape: int
    kind: int  # `IS_MODE` or one of the constants after it
    length: int  # of its longest sequence
    largest: int  # of its numbers
    detail: int  # the first outline that has it
    items: int  # the set of the records and uninterpreted values in it, if it is stored
    measures: int = Embedded(3)  # a list of at most two numbers, which are compared with others
    numbers: int = Embedded(1)  # a list, whose items follow the record


class Snapshot(Record):
    """A moment of a run; see :mod:`.state`."""

    parent: int
    steps: int  # this and the next words are a copy of those at `RUN`
    held_count: int
    rest_of_run: int = Embedded(6)
    sent_count: int  # the first word of the state, whose others follow the record


class Cell(Record):
    """What an archive keeps for one outline."""

    snapshot: int
    steps: int  # of the snapshot, which is seldom in the processor's cache
    visits: int
    weight: int


class Feature(Record):
    """What the archive of features keeps for one of them."""

    count: int
    runs: int = Embedded(1)  # a list of snapshots, whose items follow; the shortest run is first


class StepOutcome(Record):
    """One result of a handler that ran in Python; see :mod:`.tables`."""

    size: int
    number: int
    row: int
    sends: int
    boxes: int  # its outputs and replies
    status: int
    is_local: int  # whether the step is possible whatever the other nodes have done
