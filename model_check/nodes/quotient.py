"""Merge equivalent local states, and find the messages that can have no further effect.

Both need to know the futures of a local state. So the tables are first completed for an *alphabet*:
the messages that have been sent so far. The results hold for every behaviour that sends no others,
and a search on them is complete if it meets none.

**Source** E. F. Moore, "Gedanken-experiments on Sequential Machines" (1956), for the refinement of
a partition.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import cache

from .local_graph import Edge
from .tables import Description, MessageClasses, Tables, ViewsChanged

__all__ = ["Completion", "Quotient"]


class Completion:
    """The local states that each node can reach if all messages of the present alphabet may arrive.
    Not all of them are reachable in the cluster."""

    def __init__(self, tables: Tables) -> None:
        self.tables = tables
        self.widths = [len(inbox) for inbox in tables.inboxes]
        self.version = tables.version
        self.locals = list(tables.initial)
        self.descriptions: list[Description] = []
        self._known, self._followed = set(self.locals), set[int]()

    @property
    def is_current(self) -> bool:
        tables = self.tables
        return self.version == tables.version and self.widths == [*map(len, tables.inboxes)]

    def advance(self, may_go_on: Callable[[], bool]) -> bool:
        """Complete further rows, and return whether all are. **Errors** ViewsChanged."""
        tables, locals_, known = self.tables, self.locals, self._known
        while len(self.descriptions) < len(locals_) and may_go_on():
            local = locals_[len(self.descriptions)]
            self.descriptions.append(described := tables.describe(local))
            for image in tables.images(local):
                if image not in known:
                    known.add(image)
                    locals_.append(image)
            if described.zone & 1:
                continue
            width = self.widths[described.node]
            for result in dict.fromkeys(tables.fill_orbit(local, width)[:width]):
                if result not in self._followed:
                    self._followed.add(result)
                    for target, _ in tables.results[result]:
                        if target not in known:
                            known.add(target)
                            locals_.append(target)
        if self.version != tables.version:
            raise ViewsChanged
        return len(self.descriptions) == len(locals_)


def _number_alike(keys: Iterable[Hashable]) -> list[int]:
    """Number some keys in the order of their first occurrence."""
    numbers: dict[Hashable, int] = {}
    return [numbers.setdefault(key, len(numbers)) for key in keys]


@cache
def _meet(one: MessageClasses, other: MessageClasses) -> MessageClasses:
    first: dict[tuple[int, int], int] = {}
    return tuple(first.setdefault(pair, i) for i, pair in enumerate(zip(one, other, strict=True)))


class Quotient:
    """Tables like the real ones, in which one local state stands for all that are bisimilar to it.

    Bisimilar states have the same description, send the same messages on every input, and lead to
    bisimilar states. A message outside the alphabet has no effect here.
    """

    def __init__(self, completion: Completion) -> None:
        tables = self._tables = completion.tables
        self.completion = completion
        locals_, widths = completion.locals, completion.widths
        described = dict(zip(locals_, completion.descriptions, strict=True))
        self._rows = {
            x: [] if d.zone & 1 else tables.rows[x][: widths[d.node]] for x, d in described.items()
        }
        # With the descriptions of the images, each permutation maps classes to classes.
        classes = _number_alike(tuple(described[y] for y in tables.images(x)) for x in locals_)
        self._class = dict(zip(locals_, classes, strict=True))
        self._refine()
        first: dict[int, int] = {}
        self._standing_for = {x: first.setdefault(self._class[x], x) for x in locals_}
        self.size = len(first)
        self._message_classes = self._classify_messages(list(first.values()))
        self.initial = [self._standing_for[x] for x in tables.initial]

    def _number_results(self) -> dict[int, Hashable]:
        """Return for each entry of the tables what it is on classes."""
        classes, results, count = self._class, self._tables.results, len(self._tables.graph.batches)
        effects: dict[int, Hashable] = {}
        for number in self._used:
            edges = results[number]
            if len(edges) == 1:
                effects[number] = classes[edges[0][0]] * count + edges[0][1]
            else:
                distinct = frozenset([classes[target] * count + batch for target, batch in edges])
                effects[number] = distinct if len(distinct) > 1 else min(distinct)
        return effects

    def _refine(self) -> None:
        self._used = {x for row in self._rows.values() for x in row}
        self.rounds = 0
        while True:
            self.rounds += 1
            self._effects = self._number_results()
            effect = self._effects.__getitem__
            rows = zip(self._class.values(), self._rows.values(), strict=True)
            classes = _number_alike((old, *map(effect, row)) for old, row in rows)
            if max(classes) == max(self._class.values()):
                return
            self._class = dict(zip(self._rows, classes, strict=True))

    def _classify_messages(self, locals_: list[int]) -> dict[int, MessageClasses]:
        count, results = len(self._tables.graph.batches), self._tables.results
        found: dict[int, MessageClasses] = {}
        before: dict[int, list[int]] = {x: [] for x in locals_}
        for local in locals_:
            if row := self._rows[local]:
                first: dict[Hashable, int] = {}
                effects = [self._class[local] * count, *map(self._effects.__getitem__, row[1:])]
                found[local] = tuple(first.setdefault(x, i) for i, x in enumerate(effects))
                for target in {self._standing_for[x] for r in set(row) for x, _ in results[r]}:
                    before[target].append(local)
        work = dict.fromkeys(found)
        while work:
            target, _ = work.popitem()
            for local in before[target]:
                if (met := _meet(found[local], found[target])) != found[local]:
                    found[local], work[local] = met, None
        _meet.cache_clear()
        return found

    def describe(self, local: int) -> Description:
        return self._tables.describe(local)

    def images(self, local: int) -> Sequence[int]:
        return [self._standing_for[x] for x in self._tables.images(local)]

    def message_classes(self, local: int) -> MessageClasses | None:
        return self._message_classes.get(local)

    def edges(self, local: int, column: int) -> Sequence[Edge]:
        row = self._rows[local]
        edges = self._tables.results[row[column]] if column < len(row) else ()
        return [(self._standing_for[target], batch) for target, batch in edges]
