"""Choose the sizes of the instances from which lemmas are learnt."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from .generalisation import GeneralisedProtocol
from .instance_encoding import InstanceSizes
from .int_kinds import IntKind
from .whole_values import VariableSort, WholeValues, component_sorts, is_ordered

__all__ = [
    "initial_instance_sizes",
    "larger_in_all_sorts",
    "next_larger_sizes",
    "next_smaller_sizes",
    "sizes_from_solver_model",
    "with_more_ballots",
]

MAX_SIZE = 6
MAX_LENGTH = 4


def initial_instance_sizes(protocol: GeneralisedProtocol) -> list[InstanceSizes]:
    """Return a tiny instance, whose CTIs are cheap, and one that shows most of the protocol."""
    sorts = _used_sorts(protocol.source)
    elements = [x for x in sorts if isinstance(x, s.ElementSort)]
    unordered = [x for x in elements if not protocol.is_ballot(x)]
    nodes = [x.of for x in sorts if isinstance(x, s.SubsetSort)] + protocol.counted or unordered
    constants = {sort for _, sort in protocol.spec.constants}
    is_alone = len(elements) == 1 and not protocol.kinds.stored
    orders = len(elements) - len(unordered)

    def usual_size(sort: s.ElementSort | s.SubsetSort) -> int:
        if isinstance(sort, s.SubsetSort):
            return 3 if len(sorts) <= 4 else 2
        if protocol.is_ballot(sort):
            return 4 if orders == 1 or sort == next(filter(protocol.is_ballot, elements)) else 3
        may_lie = sort in protocol.counted and protocol.sets_of_liars(sort)
        return 4 if is_alone or may_lie else 3 if sort in nodes else 2

    tiny = {x.name: 3 if protocol.is_ballot(x) or is_alone else 2 for x in sorts}
    # A constant such as `none` often names an element that the protocol sets aside.
    named = constants if len(elements) > 1 else set()
    usual = {x.name: max(usual_size(x), 3 * (x in named)) for x in sorts}
    made = [InstanceSizes(tiny), InstanceSizes(usual, ballots=3 + _has_table(protocol))]
    return list(made[: 1 + (made[0] != made[1])])


def next_larger_sizes(
    known: Sequence[InstanceSizes], protocol: GeneralisedProtocol
) -> Iterator[InstanceSizes]:
    """Yield the usual instance with longer sequences, more ints or one larger sort than all."""
    usual = initial_instance_sizes(protocol)[-1]
    lengths, more = max(x.lengths for x in known), max(x.more_integers for x in known)
    if any(x.is_index for x in protocol.kinds.stored) and lengths < MAX_LENGTH:
        yield usual._replace(lengths=lengths + 1)
    if _has_table(protocol) and (ballots := max(x.ballots for x in known)) < MAX_SIZE:
        yield usual._replace(ballots=ballots + 1)
    if protocol.kinds.stored and more < 2:
        yield usual._replace(more_integers=more + 2)
    for name in usual.sizes:
        if (size := max(x.sizes[name] for x in known)) < MAX_SIZE:
            yield usual._replace(sizes={**usual.sizes, name: size + 1})


def larger_in_all_sorts(bounds: InstanceSizes, protocol: GeneralisedProtocol) -> InstanceSizes:
    """Return the instance with one more of everything that it has more than two of."""
    kept = {x.name for x in protocol.subsets}
    sizes = {
        name: size + (2 < size < 5 and name not in kept) for name, size in bounds.sizes.items()
    }
    ballots = bounds.ballots + _has_table(protocol)
    return InstanceSizes(sizes, bounds.more_integers + 1, bounds.lengths + 1, ballots)


def with_more_ballots(bounds: InstanceSizes, sorts: Sequence[VariableSort]) -> InstanceSizes:
    """Return the instance with two more values of some ordered sorts, and as many nodes."""
    names = set(map(str, sorts))
    return InstanceSizes(
        {name: size + 2 * (name in names) for name, size in bounds.sizes.items()},
        bounds.more_integers + 2 * any(isinstance(x, IntKind) and not x.is_index for x in sorts),
        bounds.lengths,
        bounds.ballots + 2 * any(isinstance(x, WholeValues) for x in sorts),
    )


def next_smaller_sizes(bounds: InstanceSizes) -> Iterator[InstanceSizes]:
    """Yield the instances that are smaller in one sort."""
    for name, size in bounds.sizes.items():
        if size > 1:
            yield bounds._replace(sizes={**bounds.sizes, name: size - 1})


def sizes_from_solver_model(bounds: InstanceSizes, sizes: Mapping[str, int]) -> InstanceSizes:
    """Return the instance with the sizes of a solver's model, as far as they can be searched."""
    return bounds._replace(sizes={x: min(sizes.get(x, 1), MAX_SIZE) for x in bounds.sizes})


def _has_table(protocol: GeneralisedProtocol) -> bool:
    return any(map(is_ordered, protocol.wholes.values()))


def _used_sorts(spec: n.Spec) -> list[s.ElementSort | s.SubsetSort]:
    bodies = [*(a.body for a in (spec.init, *spec.actions)), *(p.body for p in spec.properties)]
    mentioned = {e.sort for body in bodies for e in walk.subexpressions(body)}
    mentioned |= {p.sort for a in (spec.init, *spec.actions) for p in a.parameters}
    used = {x for sort in mentioned for x in component_sorts(sort)}
    return [x for x in spec.sorts if x in used]
