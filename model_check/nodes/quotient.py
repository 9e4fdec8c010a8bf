"""Merge equivalent local states, and find the messages that can have no further effect.

Both need to know the futures of a local state. So the tables are first completed for an *alphabet*:
the messages that have been sent so far. The results hold for every behaviour that sends no others,
and a search on them is complete if it meets none. :mod:`..native.kernels.bisimulation` does the
work.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from ..native.kernels import local_steps_layout as at
from .kernel import Heap, Words
from .step_table import StepTable
from .tables import MessageClasses

__all__ = ["Completion", "Quotient"]


class Completion:
    """The local states that each node can reach if all messages of the present alphabet may arrive.
    Not all of them are reachable in the cluster. It ends the table's earlier one and its
    quotient."""

    def __init__(self, table: StepTable) -> None:
        self.table = table
        self.widths = [len(inbox) for inbox in table.tables.inboxes]
        self.version = table.tables.version
        table.renew_descriptions()
        r = table.r.words
        table.r.write(r[at.WIDTHS], self.widths)
        r[at.PASS], r[at.REACHED], r[at.COMPLETED] = r[at.PASS] + 1, 0, 0

    @property
    def is_current(self) -> bool:
        tables = self.table.tables
        return self.version == tables.version and self.widths == [*map(len, tables.inboxes)]

    @property
    def waiting(self) -> int:
        return self.table.r.words[at.REACHED] - self.table.r.words[at.COMPLETED]

    def advance(self, cost: int, prefetch: Callable[[], None] | None = None) -> bool:
        """Let the kernel run once, for at most this cost. Return whether all rows are complete.

        **Errors** ViewsChanged.
        """
        table = self.table
        if not table.call["complete_rows"](*table.memories, table.r.words[at.COST] + cost):
            if prefetch is not None:
                prefetch()
            table.serve_kernel()
        return not self.waiting


class Quotient:
    """A table like the real one, in which one local state stands for all that are bisimilar to it.

    Bisimilar states have the same description, send the same messages on every input, and lead to
    bisimilar states. A message outside the alphabet has no effect here. ``poll`` is called between
    the rounds.
    """

    def __init__(self, completion: Completion, poll: Callable[[], None]) -> None:
        table = self._table = completion.table
        words = table.r.words[at.LOCALS] // 2 + 1
        old, new = Words(table.code, words), Words(table.code, words)
        self.size = 0
        while (size := self._run("refine", old.memory, new.memory, int(not self.size))) > self.size:
            self.size, old, new = size, new, old
            poll()
        self.classes, width = old, max(completion.widths)
        self._groups = Words(table.code, self.size * width // 2 + 2)
        self._run("group_messages", old.memory, self._groups.memory, width)
        sweep = 1
        while table.call["spread_groups"](*table.memories, old.memory, self._groups.memory, sweep):
            sweep += 1
            poll()
        self.initial = [old.halves[x] for x in table.initial]

    def _run(self, function: str, *arguments: Any) -> int:
        """Run a pass over all local states with a new heap, and return the number of its blocks."""
        table, heap = self._table, Heap(self._table.code)
        table.r.words[at.LISTED] = 0
        while not table.call[function](*table.memories, heap.memory, *arguments):
            heap.grow_if_full()
        return heap.blocks

    def images(self, local: int) -> Sequence[int]:
        return [self.classes.halves[x] for x in self._table.images(local)]

    def message_classes(self, local: int) -> MessageClasses | None:
        place, width = (self._table.read(local, x) for x in (at.PLACE, at.COLUMNS))
        return tuple(self._groups.halves[place : place + width]) if place else None
