"""Random projections of a state, which define what counts as new coverage in a swarm search.

A projection keeps some fields and ignores the rest. It is read off the state layout, so native code
needs no recompilation for a new one. It only steers the search: a poor projection costs time, and
cannot cause a wrong result.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import ElementSort, MapSort, Sort, SubsetSort, TupleSort
from ..lower.layout import LanePosition, Layout
from ..lower.shapes import (
    BitSetShape,
    MapShape,
    OptionShape,
    ScalarShape,
    SetSplitByClassShape,
    Shape,
)

__all__ = ["ProjectedLane", "Projection", "ProjectionSampler", "find_node_sort"]


class ProjectedLane(NamedTuple):
    """A lane as :func:`..kernels.swarm.hash_projection` reads it."""

    word: int
    shift: int
    mask: int
    factor: int
    node: int


class Projection(NamedTuple):
    """The lanes that determine a state's cell. The first ``region_lanes`` determine its region."""

    lanes: list[ProjectedLane]
    region_lanes: int
    symmetric: bool


def find_node_sort(spec: n.Spec) -> ElementSort | None:
    """Return the sort of the nodes: that which has quorums, or else indexes the most fields."""
    votes = Counter(_first_map_key_sort(f.sort) for f in spec.fields)
    for sort in spec.sorts:
        if isinstance(sort, SubsetSort) and sort.intersecting:
            votes[sort.of] += len(spec.fields)
    ranked = (sort for sort, _ in votes.most_common())
    return next((x for x in ranked if isinstance(x, ElementSort) and not x.ordered), None)


def _first_map_key_sort(sort: Sort) -> Sort | None:
    if not isinstance(sort, MapSort):
        return None
    return sort.key.items[0] if isinstance(sort.key, TupleSort) else sort.key


class ProjectionSampler:
    """Draws projections for one state layout. ``spec`` has its helpers inlined."""

    def __init__(self, spec: n.Spec, layout: Layout) -> None:
        self._layout = layout
        self._node_sort = sort = find_node_sort(spec)
        self.nodes = 0 if sort is None else layout.codec.sort_size(sort)
        writers = Counter(x for a in spec.actions for x in walk.fields_written(a.body))
        observed = {x for p in spec.properties for x in walk.fields_read(p.body)}
        fields = [f for f in spec.fields if writers[f.name]]
        fields = [f for f in fields if f.network is None] or fields
        # What few actions write changes rarely, and so measures progress best.
        self._weights = {f.name: (4 if f.name in observed else 1) / writers[f.name] for f in fields}

    def draw(self, chance: random.Random) -> Projection:
        """Choose one to three fields for the regions, and more for the cells."""
        weights = self._weights
        order = sorted(weights, key=lambda x: chance.expovariate(weights[x]))
        coarse, share = chance.randint(1, 3), chance.choice((0.25, 0.5, 0.75))
        symmetric = chance.random() < 0.8
        chosen = [*order[:coarse], *(x for x in order[coarse:] if chance.random() < share)]
        lanes = [list(self._project_field(x, chance, symmetric)) for x in chosen]
        flat = [lane for field in lanes for lane in field]
        return Projection(flat, sum(map(len, lanes[:coarse])), symmetric)

    def state_bits_by_node(self) -> list[list[int]]:
        """Return the bits that belong to each node, word by word."""
        masks = [[0] * self._layout.words for _ in range(self.nodes + 1)]
        for f in self._layout.spec.fields:
            for node, _, _, places in (
                self._split_field_by_node(f.name) if f.network is None else ()
            ):
                for p in places:
                    masks[node][p.word] |= (1 << p.lane.width) - 1 << p.offset
        return masks[:-1]

    def _split_field_by_node(
        self, name: str
    ) -> Iterator[tuple[int, int, Shape, tuple[LanePosition, ...]]]:
        """Yield the node, the column, the shape and the lanes of each entry of a field.

        A field that is not indexed by nodes is one entry, of the node number ``nodes``. The columns
        of a matrix over pairs of nodes all have the number 0.
        """
        shape, places = self._layout.fields[name], self._layout.places[name]
        if not isinstance(shape, MapShape) or _first_map_key_sort(shape.sort) != self._node_sort:
            yield self.nodes, 0, shape, places
            return
        width, columns = len(shape.of.lanes), shape.keys // self.nodes
        is_square = getattr(shape.sort.key, "items", ()) == (self._node_sort,) * 2
        for key in range(shape.keys):
            node, column = divmod(key, columns)
            yield node, 0 if is_square else column, shape.of, places[key * width :][:width]

    def _project_field(
        self, name: str, chance: random.Random, symmetric: bool
    ) -> Iterator[ProjectedLane]:
        factors: dict[tuple[int, int], int] = {}
        sizes_only = chance.random() < 0.3
        for node, column, shape, places in self._split_field_by_node(name):
            counted = sizes_only and isinstance(shape, BitSetShape | SetSplitByClassShape)
            kept = places
            if symmetric:  # hide which nodes a value names
                counted |= isinstance(shape, BitSetShape) and shape.sort.of == self._node_sort
                if isinstance(shape, OptionShape) and isinstance(shape.of, ScalarShape):
                    kept = places[:1] if shape.of.sort == self._node_sort else places
            for number, p in enumerate(kept):
                if p.lane.width:
                    drawn = factors.setdefault((column, number), chance.getrandbits(60))
                    factor = 4 * drawn + (2 if counted else 1)
                    yield ProjectedLane(p.word, p.offset, (1 << p.lane.width) - 1, factor, node)
