"""Symmetry reduction: the group of permutations of sort elements that preserve a model.

The elements of a ``Sort`` support only equality, so every permutation of them maps behaviours to
behaviours and preserves properties. A protocol cannot break that symmetry. A model can, by a
constant that names an element or a quorum system that favours one, and such permutations are
excluded. The rest form a group, and the states that its members map to each other form an orbit. It
is enough to explore one state of each orbit.

**Source** C. N. Ip and D. L. Dill, "Better Verification Through Symmetry" (FMSD 9, 1996): our sorts
are their scalarsets.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, lru_cache
from typing import Any

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import InternalError
from ..ir import nodes as n
from ..ir.random_options import list_numbered_sorts
from ..ir.sorts import (
    BagSort,
    ElementSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
)
from .codec import Codec, State, Value
from .state_layout import StateLayout

__all__ = ["GroupFactor", "Permutation", "SymmetryGroup"]

Permutation = Mapping[str, Sequence[int]]
"""For each sort by name, the image of each of its elements."""

Map = Callable[[Value], Value]

IMAGE_CACHE_SIZE = 1 << 14
"""The number of cached images of each cell; most cells have few values."""

MAX_ENUMERATED_PERMUTATIONS = 50_000
"""The most permutations that are enumerated to see which of them a model allows."""


@dataclass(frozen=True)
class GroupFactor:
    """One factor of the symmetry group: permutations of some sorts, independent of other factors.

    It is given either by ``blocks`` of elements of one sort, each of which can be permuted freely,
    or by its ``members``, the identity first.
    """

    sorts: tuple[ElementSort, ...]
    order: int
    blocks: tuple[tuple[int, ...], ...] = ()
    members: tuple[Permutation, ...] = ()


class SymmetryGroup:
    """The symmetry group of one model, and its action on states.

    **Order and cost** the group has up to the product of the factorials of the sizes; an orbit
    takes one pass over the state for each of its members.
    """

    def __init__(self, spec: n.Spec, codec: Codec, cells: StateLayout) -> None:
        self._spec = spec
        self._codec = codec
        self._cells = cells
        refined = [spec, *(r.abstract for r in spec.refinements)]
        sorts = dict.fromkeys(s for one in refined for s in one.sorts)
        numbered = list_numbered_sorts(spec)
        self._free = [
            s for s in sorts if isinstance(s, ElementSort) and not s.ordered and s not in numbered
        ]
        self._subsets = [s for s in sorts if isinstance(s, SubsetSort)]
        self._constants = dict.fromkeys(c for one in refined for c in one.constants)

    def orbit(self, state: Any) -> Iterator[State]:
        """Yield the other states of this state's orbit, possibly with repetitions."""
        for move in self._state_permuters:
            yield tuple(v if f is None else f(v) for f, v in zip(move, state, strict=True))

    def in_same_orbit(self, a: Any, b: Any) -> bool:
        """Return whether two states are in the same orbit, however large the group is."""
        from .isomorphism import are_isomorphic  # noqa: PLC0415  # only for a counterexample

        codec = self._codec
        fixed = [(sort, codec.encoded_constant_value(name, sort)) for name, sort in self._constants]
        fixed += [(SetSort(s), range(codec.sort_size(s))) for s in self._subsets]
        sort = TupleSort((*(f.sort for f in self._spec.fields), *(s for s, _ in fixed)))
        both = ((*self._cells.cells_to_fields(x), *(v for _, v in fixed)) for x in (a, b))
        return are_isomorphic(codec, self._free, sort, *both)

    # ------------------------------------------------------------------------------- group
    @cached_property
    def group(self) -> tuple[Permutation, ...]:
        """All permutations of the group, the identity first."""
        return tuple(self.permutations(self._free))

    def sort_size(self, sort: ElementSort) -> int:
        """Return the number of elements of a sort."""
        return self._codec.sort_size(sort)

    @property
    def largest_sort_size(self) -> int:
        """The size of the largest sort whose elements have no order."""
        return max(map(self._codec.sort_size, self._free), default=0)

    @cached_property
    def order(self) -> int:
        """The number of permutations that :attr:`factors` generate."""
        return math.prod(f.order for f in self.factors)

    @cached_property
    def factors(self) -> tuple[GroupFactor, ...]:
        """The group as a direct product. If the permutations of some sorts depend on each other and
        are too many to enumerate, it is only the subgroup that transpositions generate."""
        blocks = {s: self._partition_into_interchangeable_elements(s) for s in self._free}
        whole = [s for s in self._free if len(blocks[s]) == 1]
        rest = [s for s in self._free if len(blocks[s]) > 1]
        result = [_group_factor_from_blocks(s, blocks[s]) for s in whole]
        apart = [_group_factor_from_blocks(s, blocks[s]) for s in rest]
        listed = math.prod(math.factorial(self._codec.sort_size(s)) for s in rest)
        # Any other permutation maps a block to another block of the same size.
        alike = any(len(set(map(len, blocks[s]))) < len(blocks[s]) for s in rest)
        if alike and listed <= MAX_ENUMERATED_PERMUTATIONS:
            members = tuple(self.permutations(rest))
            if len(members) > math.prod(f.order for f in apart):
                apart = [GroupFactor(tuple(rest), len(members), members=members)]
        return tuple(f for f in (*result, *apart) if f.order > 1)

    def _partition_into_interchangeable_elements(self, sort: ElementSort) -> list[tuple[int, ...]]:
        """Partition a sort into blocks of elements that a transposition alone can exchange."""
        found: list[list[int]] = []
        for x in range(self._codec.sort_size(sort)):
            for block in found:
                if self.try_extend_to_symmetry(
                    {sort.name: _transposition(self._codec.sort_size(sort), block[0], x)}
                ):
                    block.append(x)
                    break
            else:
                found.append([x])
        return [tuple(b) for b in found]

    def permutations(self, sorts: Sequence[ElementSort]) -> Iterator[Permutation]:
        """Yield the members of the group that move only these sorts, the identity first."""
        choices = [list(itertools.permutations(range(self._codec.sort_size(s)))) for s in sorts]
        for chosen in itertools.product(*choices):
            found = self.try_extend_to_symmetry(
                {s.name: p for s, p in zip(sorts, chosen, strict=True)}
            )
            if found is not None:
                yield found

    def try_extend_to_symmetry(self, given: Permutation) -> Permutation | None:
        """Extend a permutation to the subset sorts, and by the identity to sorts that are not
        given. Return None if it is not a symmetry of the model."""
        permutation: dict[str, Sequence[int]] = {
            s.name: range(self._codec.sort_size(s)) for s in self._free
        }
        permutation.update(given)
        if all(self._try_induce_subset_permutation(s, permutation) for s in self._subsets) and all(
            self._preserves_constant(name, sort, permutation) for name, sort in self._constants
        ):
            return permutation
        return None

    def _try_induce_subset_permutation(
        self, sort: SubsetSort, permutation: dict[str, Sequence[int]]
    ) -> bool:
        """Extend a permutation to a subset sort. Return False if an image is not in the sort."""
        if sort.of.ordered:
            return True
        move = permutation[sort.of.name]
        members = [frozenset(q) for q in self._codec.member_indices_of_all_subsets(sort)]
        numbers = {q: i for i, q in enumerate(members)}
        images = [numbers.get(frozenset(move[i] for i in q)) for q in members]
        if None in images:
            return False
        permutation[sort.name] = [i for i in images if i is not None]
        return True

    def _preserves_constant(self, name: str, sort: Sort, permutation: Permutation) -> bool:
        move = self.value_permuter(sort, permutation)
        value = self._codec.encoded_constant_value(name, sort)
        return move is None or move(value) == value

    # --------------------------------------------------------------------- permuting values
    @cached_property
    def _state_permuters(self) -> list[list[Map | None]]:
        return [self._cell_permuters(p) for p in self.group[1:]]

    def _cell_permuters(self, permutation: Permutation) -> list[Map | None]:
        """Return a permuting function for each cell of a state, or None where it has no effect."""
        result: list[Map | None] = []
        kept = IMAGE_CACHE_SIZE // len(self.group)
        for cell in self._cells.all_cells:
            sort = self._spec.field(cell.field).sort
            if cell.record is not None:
                sort = (SetSort if isinstance(sort, SetSort) else BagSort)(cell.record)
            move = self.value_permuter(sort, permutation)
            result.append(None if move is None else lru_cache(kept)(move))
        return result

    def value_permuter(self, sort: Sort, permutation: Permutation) -> Map | None:
        """Return the function that permutes values of a sort, or None if it has no effect."""
        match sort:
            case ElementSort() | SubsetSort():
                to = permutation.get(sort.name)
                return None if to is None or list(to) == list(range(len(to))) else to.__getitem__
            case RecordSort():
                parts = [self.value_permuter(s, permutation) for _, s in sort.fields]
                return _tuple_permuter(None, *parts) if any(parts) else None
            case UnionSort():
                movers = {
                    self._codec.tags[r]: self.value_permuter(r, permutation) for r in sort.records
                }
                if not any(movers.values()):
                    return None
                return lambda v: v if (f := movers[v[0]]) is None else f(v)
            case OptionSort():
                return _lift_permuter_to_container(
                    self.value_permuter(sort.of, permutation), _option_permuter
                )
            case TupleSort():
                parts = [self.value_permuter(s, permutation) for s in sort.items]
                return _tuple_permuter(*parts) if any(parts) else None
            case SeqSort():
                return _lift_permuter_to_container(
                    self.value_permuter(sort.of, permutation), _sequence_permuter
                )
            case SetSort():
                return _lift_permuter_to_container(
                    self.value_permuter(sort.of, permutation), _set_permuter
                )
            case BagSort():
                return _lift_permuter_to_container(
                    self.value_permuter(sort.of, permutation), _bag_permuter
                )
            case MapSort():
                return self._make_permuter_for_map(sort, permutation)
            case _:
                return None

    def _make_permuter_for_map(self, sort: MapSort, permutation: Permutation) -> Map | None:
        """Return the function that permutes a map, whose entries move with their keys."""
        values = self.value_permuter(sort.value, permutation)
        keys = self.value_permuter(sort.key, permutation)
        if keys is None:
            return _lift_permuter_to_container(values, _sequence_permuter)
        came_from = {
            self._codec.key_index(sort.key, keys(key)): number
            for number, key in enumerate(self._codec.all_values(sort.key))
        }
        if len(came_from) != self._codec.sort_size(sort.key):
            raise InternalError(f"no permutation of the keys of {sort}")
        order = [came_from[i] for i in range(len(came_from))]
        if values is None:
            return lambda v: tuple([v[i] for i in order])
        return lambda v: tuple([values(v[i]) for i in order])


def _transposition(size: int, x: int, y: int) -> list[int]:
    to = list(range(size))
    to[x], to[y] = y, x
    return to


def _group_factor_from_blocks(sort: ElementSort, blocks: Iterable[tuple[int, ...]]) -> GroupFactor:
    """Build the factor of all permutations within the blocks."""
    some = tuple(b for b in blocks if len(b) > 1)
    return GroupFactor((sort,), math.prod(math.factorial(len(b)) for b in some), blocks=some)


def _lift_permuter_to_container(move: Map | None, over: Callable[[Map], Map]) -> Map | None:
    """Lift a permutation of elements to a collection, or return None if they do not move."""
    return None if move is None else over(move)


def _option_permuter(move: Map) -> Map:
    return lambda v: None if v is None else move(v)


def _sequence_permuter(move: Map) -> Map:
    return lambda v: tuple(map(move, v))


def _set_permuter(move: Map) -> Map:
    return lambda v: frozenset(map(move, v))


def _bag_permuter(move: Map) -> Map:
    return lambda v: frozenset((move(x), copies) for x, copies in v)


def _tuple_permuter(*parts: Map | None) -> Map:
    """Apply a function to each component of a tuple; None leaves a component unchanged."""

    def permute_tuple(v: Value) -> Value:
        return tuple([x if f is None else f(x) for f, x in zip(parts, v, strict=True)])

    return permute_tuple
