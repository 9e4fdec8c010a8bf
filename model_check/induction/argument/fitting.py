"""Fit small worlds to a protocol, by the models of its file and by some of its states.

The standard worlds give every sort the same size, and store no integer above 3. If a protocol
assumes one metastore, or counts from 4, they have no state at all.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import islice
from typing import cast

from ....spec.lang.errors import SpecError
from ....spec.lang.model import Model
from ....spec.lang.proof import Proof
from ...backends.codec import Codec, State, Value
from ...backends.interpret import Interpreter
from ...frontend.read import read_for_proof
from ...ir import sorts as ir
from ...ir.any_order import depends_on_order
from .false_lemmas import list_lawful_instances, walk_randomly
from .small_world import HIGH, LOW, Bounds

__all__ = ["FittedWorlds"]

MOST_ELEMENTS = 4
MOST_INTEGERS = 5
"""A world has this many integers beside the standard ones. Each quantifier is expanded for all."""
SUCCESSORS = 2_000


class FittedWorlds:
    """The bounds that suit one proof. Without a model that meets its assumptions, they are the
    standard ones."""

    def __init__(self, proof: Proof) -> None:
        self._proof = proof

    @cached_property
    def _model(self) -> Model | None:
        return next(iter(list_lawful_instances(self._proof)), None)

    @cached_property
    def _system(self) -> Interpreter | None:
        if self._model is None or depends_on_order(spec := read_for_proof(self._model)):
            return None
        return Interpreter(spec, self._model)

    @cached_property
    def tiny(self) -> Bounds:
        """Two elements of each sort whose size the assumptions leave open."""
        return Bounds(2, 2, 3, self._fit_sizes(lambda _: 2), self._integers)

    @cached_property
    def small(self) -> Bounds:
        """The sizes of the model, except that a sort with one element gets two if it may."""
        return self.as_in_model._replace(integers=self._integers)

    @cached_property
    def as_in_model(self) -> Bounds:
        """The same with only the standard integers, which takes no sample of states."""
        return Bounds(3, 2, 4, self._fit_sizes(lambda size: max(2, min(size, MOST_ELEMENTS - 1))))

    @cached_property
    def has_other_sizes(self) -> bool:
        """Whether the assumptions exclude two elements of each sort."""
        return any(size != 2 for _, size in self._fit_sizes(lambda _: 2))

    @cached_property
    def begins_outside(self) -> bool:
        """Whether an initial state has an integer that the standard worlds cannot store."""
        return any(not LOW <= x < HIGH for x in self._sample_integers(1))

    def _fit_sizes(self, wanted: Callable[[int], int]) -> tuple[tuple[str, int], ...]:
        if (model := self._model) is None:
            return ()
        for sort, size in model.sizes.items():
            other = replace(model, sizes={**model.sizes, sort: wanted(size)})
            with suppress(SpecError):  # a constant may name an element
                if all(self._proof.evaluate_assumptions(other).values()):
                    model = other
        return tuple((x.__name__, k) for x, k in model.sizes.items() if k <= MOST_ELEMENTS)

    @cached_property
    def _integers(self) -> tuple[int, ...]:
        """The first that runs store, beyond the standard ones."""
        found = dict.fromkeys(x for x in self._sample_integers(None) if not LOW <= x < HIGH)
        return (*found,)[:MOST_INTEGERS]

    def _sample_integers(self, most_states: int | None) -> list[int]:
        """Return the integers of some states, those of the shortest runs first."""
        if (system := self._system) is None:
            return []
        codec, found = system.codec, list[tuple[int, int]]()
        with suppress(SpecError):  # the search for false lemmas reports it
            for path in islice(walk_randomly(system, SUCCESSORS), most_states):
                state = system.cells.cells_to_fields(cast("State", path.last))
                for field, value in zip(codec.spec.fields, state, strict=False):
                    found += ((len(path.steps), x) for x in _integers_in(codec, field.sort, value))
        return [x for _, x in sorted(set(found))]


def _integers_in(codec: Codec, sort: ir.Sort, value: Value) -> Iterator[int]:
    parts: list[tuple[ir.Sort, Value]] = []
    match sort:
        case ir.IntSort():
            yield value
        case _ if value is None:
            pass
        case ir.OptionSort():
            parts = [(sort.of, value)]
        case ir.RecordSort() | ir.UnionSort():
            parts = [*zip(dict(codec.records[value[0]].fields).values(), value[1:], strict=True)]
        case ir.TupleSort():
            parts = [*zip(sort.items, value, strict=True)]
        case ir.SeqSort() | ir.SetSort():
            parts = [(sort.of, x) for x in value]
        case ir.MapSort():
            parts = [(sort.value, x) for x in value]
        case _:
            pass
    yield from (y for x in parts for y in _integers_in(codec, *x))
