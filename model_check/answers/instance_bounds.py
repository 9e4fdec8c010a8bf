"""The instance for which a verdict holds: sizes, quorums, constants, network, restarts and limits.

A verdict covers no more than the check that produced it, so every report states these bounds.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Sequence

from ...spec.lang.classes import dataclass
from ...spec.lang.model import Model
from ...spec.lang.network import SetNetwork, has_network_field
from ...spec.lang.nodes.description import roles_of
from ...spec.lang.nodes.overrides import describe_overrides
from ...spec.lang.protocol import Protocol, can_restart, methods_of
from ...spec.lang.restriction import restrictions_of
from ...spec.lang.values import SubsetOf, Universe
from ..explore.system import TemporalOperator
from .value_formatting import render

__all__ = [
    "InstanceBounds",
    "describe_fairness",
    "instance_bounds_of",
    "liveness_property_names",
    "name_node_classes",
    "name_protocol",
    "name_subject",
]


@dataclass(frozen=True, slots=True, kw_only=True)
class InstanceBounds:
    """A printable description of an instance, with the specification's names in order of
    occurrence.

    ``lengths`` and ``integers`` are the model's limits on sequence lengths and on integers.
    ``constraints`` are predicates that bound the search. ``ignored`` are assumptions that are false
    of the instance, which was checked all the same. ``fairness`` is what liveness properties
    assume. ``steps`` is the bound of a bounded check. ``only`` lists the checked properties if not
    all were checked. ``never_restarted`` means that volatile fields were never lost.
    ``restrictions`` are what the protocol declares with ``restrict``. ``deadlock`` means that
    deadlock was checked.
    """

    sizes: tuple[tuple[str, int], ...]
    quorums: tuple[tuple[str, str], ...] = ()
    constants: tuple[tuple[str, str], ...] = ()
    network: str | None = None
    restarts: int | None = None
    lengths: int | None = None
    integers: tuple[int, int] | None = None
    constraints: tuple[str, ...] = ()
    ignored: tuple[str, ...] = ()
    fairness: tuple[str, ...] = ()
    steps: int | None = None
    only: tuple[str, ...] | None = None
    never_restarted: bool = False
    restrictions: tuple[str, ...] = ()
    deadlock: bool = False
    node_classes: tuple[str, ...] = ()

    def describe_each_bound(self) -> list[str]:
        """Return each bound as a phrase."""
        said = [", ".join(f"{sort}={size}" for sort, size in self.sizes)] if self.sizes else []
        said += [f"{sort}: {sets}" for sort, sets in self.quorums]
        said += [f"{name}={value}" for name, value in self.constants]
        if self.network is not None:
            said.append(f"network: {self.network}")
        if self.restarts:
            said.append(f"at most {self.restarts} restart{'s' * (self.restarts > 1)}")
        elif self.never_restarted:
            said.append("restarts=0")
        if self.lengths is not None:
            said.append(f"sequences of at most {self.lengths}")
        if self.integers is not None:
            said.append(f"ints from {self.integers[0]} to {self.integers[1]}")
        if self.constraints:
            said.append(f"within {', '.join(self.constraints)}")
        if self.ignored:
            said.append(f"although {', '.join(self.ignored)} is false")
        said += describe_fairness(self.fairness)
        if self.steps is not None:
            said.append(f"at most {self.steps} step{'s' * (self.steps != 1)}")
        if self.only:
            said.append(f"only {', '.join(self.only)}")
        elif self.only is not None:
            said.append("only deadlock" if self.deadlock else "no properties")
        return said

    def __str__(self) -> str:
        phrases = self.describe_each_bound()
        if not (self.sizes or self.quorums or self.constants):
            phrases.insert(0, "this model")
        said = "; ".join(phrases)
        return f"{said}, where {' and '.join(self.restrictions)}" if self.restrictions else said


def instance_bounds_of(
    model: Model, universe: Universe, ignored: Sequence[str] = ()
) -> InstanceBounds:
    """Return the bounds of a model, with the sizes and constants of its universe."""
    sizes, quorums = [], []
    for sort, members in universe.elements.items():
        if issubclass(sort, SubsetOf):
            base = universe.elements[sort.base()]
            quorums.append((sort.__name__, _describe_quorum_system(members, base)))
        else:
            sizes.append((sort.__name__, len(members)))
    has_network = has_network_field(model.protocol)
    fixed, conditions = restrictions_of(model.protocol)
    conditions += describe_overrides(model.protocol)
    return InstanceBounds(
        sizes=tuple(sizes),
        quorums=tuple(quorums),
        constants=tuple((name, render(value)) for name, value in universe.constants.items()),
        network=str(model.network or SetNetwork()) if has_network else None,
        restarts=model.restarts or None,
        lengths=model.lengths,
        integers=model.integers,
        constraints=tuple(methods_of(model.protocol, "constraint")),
        ignored=tuple(ignored),
        fairness=_describe_assumptions(model) if liveness_property_names(model) else (),
        only=None if model.properties is None else tuple(model.properties),
        never_restarted=not model.restarts and can_restart(model.protocol),
        restrictions=(*(f"{name} has size {size}" for name, size in fixed.items()), *conditions),
        deadlock=model.deadlock,
        node_classes=name_node_classes(model.protocol),
    )


def name_node_classes(protocol: type[Protocol]) -> tuple[str, ...]:
    """Return the names of the node classes that a protocol runs, if it is a cluster."""
    return tuple(x.__name__ for x in roles_of(protocol))


def name_protocol(protocol: type[Protocol]) -> str:
    """Return the name of a protocol for a verdict: ``Voting``, or ``Mine running MyNode``."""
    nodes = " and ".join(name_node_classes(protocol))
    return f"{protocol.__name__} running {nodes}" if nodes else protocol.__name__


def name_subject(protocol: type[Protocol]) -> str:
    """Return the name of a protocol for a sentence: of ``MineCluster``, only its nodes' class."""
    nodes = name_node_classes(protocol)
    return next((x for x in nodes if protocol.__name__ == f"{x}Cluster"), protocol.__name__)


def _describe_assumptions(model: Model) -> tuple[str, ...]:
    from ..explore.environment import Environment  # noqa: PLC0415  # only for liveness

    return Environment(model).describe()


def describe_fairness(assumed: Iterable[str]) -> list[str]:
    """Join the fairness assumptions of each strength into one phrase.

    >>> describe_fairness(["weak fairness of each ask(c)", "weak fairness of release"])
    ['weak fairness of each ask(c), release']
    """
    kinds: dict[str, list[str]] = {}
    for text in assumed:
        kind, _, subject = text.partition(" of ")
        kinds.setdefault(kind, []).append(subject)
    return [f"{kind} of {', '.join(x)}" if any(x) else kind for kind, x in kinds.items()]


def liveness_property_names(model: Model) -> list[str]:
    """Return the names of the selected liveness properties. Only these depend on fairness."""
    names = [name for form in TemporalOperator for name in methods_of(model.protocol, form.value)]
    return [x for x in names if model.properties is None or x in model.properties]


def _describe_quorum_system(members: Iterable[SubsetOf[object]], base: Sequence[object]) -> str:
    """Describe a quorum system: in words if it has all sets or all of one size, else set by set."""
    sets = [q.members for q in members]
    size = min(map(len, sets))
    if set(sets) == {frozenset(c) for c in itertools.combinations(base, size)}:
        return f"any {size} of {len(base)}"
    if len(set(sets)) == 2 ** len(base) - 1:
        return f"any set of {len(base)}"
    shown = [render(q) for q in sets]
    return " ".join(shown)
