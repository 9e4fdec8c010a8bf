"""Check whether each client has its own order that explains its reads, given which write each read
saw.

**Method** The ordering constraints form a graph, in which a client's reads are a chain. The *level*
of an access is the first of these reads that it must precede. If a write precedes a read of its key
that saw another write, it was overwritten, so it precedes that other write. Such an edge may lower
levels, and so cause more edges. At the fixed point, an order exists unless the graph has a cycle:
before each read, place the accesses of its level.

**Cost** The number of clients times the number of accesses, and again each time a level is lowered.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from graphlib import CycleError, TopologicalSorter
from itertools import groupby, pairwise

from ....spec.consistency.history import Access, History, Sources

__all__ = ["ConsistencyOrderingRules", "ContradictoryAccesses", "find_client_without_valid_order"]

Graph = dict[Access, list[Access]]
"""The immediate predecessors of each access."""

Chain = tuple[Access, "Chain | None"]
"""A linked list: an access, and the path from it to a read."""


@dataclass(frozen=True, slots=True)
class ConsistencyOrderingRules:
    """The orders that a model preserves besides that of each client's reads.

    ``read_write`` orders a client's read before its later write, and so on. With ``causes``, the
    reads of other clients also create dependencies.
    """

    read_write: bool = False
    write_write: bool = False
    write_read: bool = False
    causes: bool = False


@dataclass(frozen=True, slots=True)
class ContradictoryAccesses:
    """Accesses that ``client`` cannot put in one order, with the writes that they read."""

    client: Hashable
    accesses: frozenset[Access]


def find_client_without_valid_order(
    h: History, sources: Sources, rules: ConsistencyOrderingRules, spend: Callable[[], None]
) -> ContradictoryAccesses | None:
    """Return None if each client has an order. A read missing from ``sources`` is unconstrained."""
    common: Graph = {}
    last: dict[tuple[Hashable, bool], Access] = {}
    reads: dict[Hashable, list[Access]] = defaultdict(list)
    for a in h:
        spend()
        before = (
            (rules.read_write or not a.writes) and last.get((a.client, False)),
            (rules.write_write if a.writes else rules.write_read) and last.get((a.client, True)),
            rules.causes and sources.get(a),
        )
        common[a] = [b for b in before if b]
        last[a.client, a.writes] = a
        if a in sources:
            reads[a.client].append(a)
    for client, own in reads.items():
        if found := _ClientOrderingGraph(common, own, sources).find_conflicting_accesses(spend):
            seen = {w for a in found if (w := sources.get(a))}
            return ContradictoryAccesses(client, frozenset(found | seen))
    return None


class _ClientOrderingGraph:
    """The graph of ordering constraints as one client sees it."""

    def __init__(self, common: Graph, reads: list[Access], sources: Sources) -> None:
        self.common = common
        self.reads = reads
        self.sources = sources
        self.own: Graph = defaultdict(list)
        self.reason: dict[tuple[Access, Access], tuple[Chain, Access]] = {}
        by_key: dict[Hashable, list[int]] = defaultdict(list)
        for i, r in enumerate(reads):
            by_key[r.key].append(i)
            if w := sources[r]:
                self.own[r].append(w)
        # Among consecutive reads of a key that saw the same write, only the last one matters.
        self.ends = {
            key: [max(run) for _, run in groupby(places, lambda i: sources[reads[i]])]
            for key, places in by_key.items()
        }

    def predecessors(self, a: Access) -> list[Access]:
        return [*self.common[a], *self.own.get(a, ())]

    def next_read_of_other_write(self, w: Access, level: int) -> Access | None:
        """Return the next read of the write's key, from this level on, that saw another write."""
        ends = self.ends.get(w.key, ())
        at = bisect_left(ends, level)
        later = (self.reads[i] for i in ends[at : at + 2])
        return next((r for r in later if self.sources[r] is not w), None)

    def find_conflicting_accesses(self, spend: Callable[[], None]) -> set[Access]:
        """Return accesses that contradict each other; the set is empty if an order exists."""
        known: dict[Access, tuple[int, Chain]] = {}
        work: list[tuple[int, Chain]] = [(i, (r, None)) for i, r in enumerate(self.reads)]
        work.reverse()
        while work:
            level, chain = work.pop()
            a = chain[0]
            if a in known and known[a][0] <= level:
                continue
            spend()
            known[a] = level, chain
            work += [(level, (b, chain)) for b in self.predecessors(a)]
            if a.writes and (r := self.next_read_of_other_write(a, level)):
                seen = self.sources[r]
                if seen is None:
                    return self.accesses_justifying_path(_linked_list_to_list(chain)) | {r}
                if (a, seen) not in self.reason:
                    self.reason[a, seen] = chain, r
                    self.own[seen].append(a)
                if seen in known:
                    work.append((known[seen][0], (a, known[seen][1])))
        try:
            TopologicalSorter({a: self.predecessors(a) for a in known}).prepare()
        except CycleError as error:
            return self.accesses_justifying_path(error.args[1])
        return set()

    def accesses_justifying_path(self, path: list[Access]) -> set[Access]:
        """Return the accesses of a path, and those from which its edges were derived."""
        found: set[Access] = set()
        paths = [path]
        while paths:
            path = paths.pop()
            found.update(path)
            for edge in pairwise(path):
                if edge in self.reason:
                    chain, read = self.reason.pop(edge)
                    paths += [_linked_list_to_list(chain), [read]]
        return found


def _linked_list_to_list(chain: Chain | None) -> list[Access]:
    found = []
    while chain:
        a, chain = chain
        found.append(a)
    return found
