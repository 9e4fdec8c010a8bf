"""Check a protocol on a grid of instances, cheapest first, until one fails or time runs out.

An instance is checked once its immediate predecessors in the grid are done; their state counts are
used to estimate its cost. Only safety is checked, because a small instance may not reach the states
that must be reachable, and fairness conditions are written for one network.
"""

from __future__ import annotations

import heapq
import math
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import field, replace
from typing import Literal, NamedTuple

from ..spec.lang import model as expected
from ..spec.lang.classes import dataclass
from ..spec.lang.errors import SpecError, Unsupported, UsageError
from ..spec.lang.model import Model, evaluate_assumptions, sorts_of
from ..spec.lang.network import BagNetwork, FifoNetwork, NetworkModel, SetNetwork
from ..spec.lang.protocol import Protocol, methods_of
from ..spec.lang.values import SubsetOf, TotalOrder
from .answers.verdict import Deadlocked, Holds, Unknown, Verdict, Violated
from .check import check
from .compare import MOST_PERMUTATIONS
from .engine import Engine
from .explore.search import Limits, StopReason
from .frontend.discover import SPEC, FoundModel, find_models
from .frontend.overrides import Overrides, apply_overrides, format_network
from .frontend.read import read
from .ir import nodes as n
from .ir.walk import subexpressions

__all__ = [
    "Axis",
    "Grid",
    "GridPoint",
    "SweepResult",
    "build_grid",
    "sweep",
    "uncovered_known_bugs",
]

NETWORKS = ("bag:1:lossy", "bag:2:lossy:duplicating", "set")
"""The networks for a protocol that must tolerate any network. A search gets deeper with few
messages in flight."""

TIME_SHARE = 0.25
"""The fraction of the total time that one instance gets while others are waiting."""

INTERPRETER_STATE_LIMIT = 5_000
"""A larger instance waits until the small ones are done, and is then searched in native code."""

COMPILATION_COST_STATES = 50_000
"""The cost of compiling to native code, as a number of interpreted states."""


@dataclass(frozen=True, slots=True)
class Axis:
    """A parameter that grows from ``low`` to ``high``, or without limit if ``high`` is None."""

    kind: Literal["size", "const", "restarts"]
    name: str
    low: int
    high: int | None = None


class GridPoint(NamedTuple):
    """One instance of the grid: a value for each axis, and a network in command-line syntax."""

    values: tuple[int, ...]
    network: str

    def shifted_along_axis(self, axis: int, by: int) -> GridPoint:
        return self._replace(values=tuple(v + by * (i == axis) for i, v in enumerate(self.values)))


@dataclass(frozen=True, slots=True)
class Grid:
    """The instances to check. Everything but the axes and the network is taken from ``model``."""

    model: Model
    axes: tuple[Axis, ...]
    networks: tuple[str, ...]

    def overrides(self, point: GridPoint) -> Overrides:
        pairs = list(zip(self.axes, point.values, strict=True))
        return Overrides(
            sizes=[f"{a.name}={v}" for a, v in pairs if a.kind == "size"],
            constants=[f"{a.name}={v}" for a, v in pairs if a.kind == "const"],
            restarts=next((v for a, v in pairs if a.kind == "restarts"), None),
            network=point.network or None,
        )

    def model_at(self, point: GridPoint) -> Model:
        said = self.overrides(point)
        return replace(apply_overrides(self.model, said), name=said.describe() or self.model.name)

    def neighbours(self, point: GridPoint, by: int) -> Iterator[GridPoint]:
        """Yield the immediate successors (``by`` is 1) or predecessors (``by`` is -1) of a
        point."""
        for i, (axis, value) in enumerate(zip(self.axes, point.values, strict=True)):
            if axis.low <= value + by <= (math.inf if axis.high is None else axis.high):
                yield point.shifted_along_axis(i, by)

    def required_points(self) -> list[GridPoint]:
        """Return the largest explicitly requested points: each axis at its upper limit, or at its
        start if it has none."""
        ends = tuple(a.low if a.high is None else a.high for a in self.axes)
        return [GridPoint(ends, network) for network in self.networks]


def build_grid(models: Sequence[Model], given: Sequence[Axis], networks: Sequence[str]) -> Grid:
    """Build a grid that starts at the smallest parameters of the models; ``given`` axes take
    precedence.

    **Errors** UsageError, SpecError.
    """
    model = models[0]
    spec = read(model.protocol, model)
    kinds = ("invariant", "step_invariant", "refines")
    claims = [name for kind in kinds for name in methods_of(model.protocol, kind)]
    claims = [name for name in claims if model.properties is None or name in model.properties]
    if not claims and not model.deadlock:
        raise UsageError(f"{spec.name} has no invariant or refinement to check; add an @invariant")
    axes = [
        Axis("size", sort.__name__, min(m.sizes.get(sort, 1) for m in models))
        for sort in sorts_of(model.protocol)
        if not issubclass(sort, SubsetOf)
    ]
    parts = (
        e
        for p in spec.properties_of_kind(n.PropertyKind.CONSTRAINT)
        for e in subexpressions(p.body)
    )
    bounds = {e.name for e in parts if isinstance(e, n.Constant)}
    axes += [
        Axis("const", name, min(m.constants.get(name, value) for m in models))
        for name, value in model.constants.items()
        if type(value) is int and (name in bounds or name.startswith("max_"))
    ]
    forgets = any(f.persistence is n.Persistence.VOLATILE for f in spec.fields)
    if forgets and "restart" not in methods_of(model.protocol, "action"):
        axes.append(Axis("restarts", "restarts", 0))
    if not networks and any(f.network for f in spec.fields):
        own = [format_network(m.network or SetNetwork()) for m in models]
        networks = NETWORKS if "set" in own else own
    return Grid(
        replace(model, properties=claims, fairness=(), lengths=None, integers=None, expect=None),
        tuple({(a.kind, a.name): a for a in (*axes, *given)}.values()),
        tuple(dict.fromkeys(networks)) or ("",),
    )


@dataclass(slots=True)
class SweepResult:
    """The verdicts in the order in which they were reached, and the points that are not valid
    instances."""

    verdicts: dict[GridPoint, Verdict] = field(default_factory=dict)
    skipped: dict[GridPoint, str] = field(default_factory=dict)
    broken: GridPoint | None = None
    interrupted: bool = False

    @property
    def verified_points(self) -> list[GridPoint]:
        return [point for point, verdict in self.verdicts.items() if isinstance(verdict, Holds)]


def sweep(grid: Grid, seconds: float, report: Callable[[Model], None]) -> SweepResult:
    """Check the instances of a grid for at most ``seconds``.

    ``report`` is called with each instance before it is checked.

    **Errors** SpecError.
    """
    until_s = time.monotonic() + seconds
    swept = SweepResult()
    start = tuple(axis.low for axis in grid.axes)
    waiting = sorted((0.0, GridPoint(start, network)) for network in grid.networks)
    done: dict[GridPoint, int] = {}  # the number of states of each
    while waiting and (left_s := until_s - time.monotonic()) > 0:
        cost, point = heapq.heappop(waiting)
        model, below = grid.model_at(point), list(grid.neighbours(point, -1))
        states = max((done[p] for p in below), default=0)
        if reason := _why_invalid(model):
            swept.skipped[point] = reason
            further = [q for p in below for q in grid.neighbours(p, -1)]
            dead_end = further and all(p in swept.skipped for p in (*below, *further))
            if dead_end and all(p in swept.skipped or p in done for p in grid.required_points()):
                continue
        else:
            report(model)
            if point in swept.verdicts:
                states = max(states, INTERPRETER_STATE_LIMIT)
            last = cost == math.inf or not waiting
            verdict = _check_instance(
                model, left_s if last else min(left_s, TIME_SHARE * seconds), states
            )
            before = swept.verdicts.setdefault(point, verdict)
            states = verdict.evidence.states
            if not isinstance(verdict, Unknown) or states > before.evidence.states:
                swept.verdicts[point] = verdict
            match verdict:
                case Violated() | Deadlocked():
                    return replace(swept, broken=point)
                case Unknown(why=StopReason.INTERRUPTED):
                    return replace(swept, interrupted=True)
                case Unknown(why=why) if why is not StopReason.NOTHING:
                    if why is StopReason.STATES:
                        heapq.heappush(waiting, (_estimate_cost(grid, point, done, states), point))
                    elif why is StopReason.TIME and not last:
                        heapq.heappush(waiting, (math.inf, point))
                    continue
                case _:
                    pass
        done[point] = states
        for above in grid.neighbours(point, 1):
            if all(p in done for p in grid.neighbours(above, -1)):
                heapq.heappush(waiting, (_estimate_cost(grid, above, done), above))
    return swept


def _estimate_cost(
    grid: Grid, point: GridPoint, done: dict[GridPoint, int], least: int = 0
) -> float:
    """Return the logarithm of an estimated state count.

    Each step along an axis also adds 1, so that an axis without effect does not take all the time.
    """
    below = list(grid.neighbours(point, -1))
    growth = (
        done[p] ** 2 / (done[q] + 1) for p in below for q in grid.neighbours(p, -1) if done[q]
    )
    guess = max(least, *(done[p] for p in below), min(growth, default=0))
    return math.log2(
        guess + (1_000 if guess < INTERPRETER_STATE_LIMIT else COMPILATION_COST_STATES)
    ) + sum(point.values)


def _why_invalid(model: Model) -> str:
    """Explain why the quorums, constants or assumptions of a model do not fit its sizes; return an
    empty string if they do.

    **Errors** SpecError when an assumption raises an error, which does not count as being false.
    """
    try:
        universe = model.universe()
    except SpecError as error:
        return error.message
    laws = evaluate_assumptions(model.protocol, universe)
    return next((f"{x} is false" for x, true in laws.items() if model.assume and not true), "")


def _check_instance(model: Model, seconds: float, least: int) -> Verdict:
    limits, orbits = Limits(seconds=seconds), model.symmetry is not False
    free = (size for sort, size in model.sizes.items() if not issubclass(sort, TotalOrder))
    few = math.prod(map(math.factorial, free)) <= MOST_PERMUTATIONS
    if least >= INTERPRETER_STATE_LIMIT:
        try:
            return check(replace(model, symmetry=orbits), engine=Engine.NATIVE, limits=limits)
        except Unsupported:
            pass
    else:
        limits = replace(limits, states=INTERPRETER_STATE_LIMIT)
    return check(replace(model, symmetry=orbits and few), limits=limits)


# --------------------------------------------------------------------------------- known bugs
def uncovered_known_bugs(protocol: type[Protocol], covered: Sequence[Model]) -> list[FoundModel]:
    """Return the known bugs that apply to a protocol but need a larger instance than any that was
    checked.

    Each bug is represented by its smallest model.
    """
    shown: dict[str, list[FoundModel]] = {}
    for found in find_models("broken"):
        if isinstance(found.model.expect, expected.Violated) and _bug_applies_to(
            found.model, protocol
        ):
            shown.setdefault(found.module, []).append(found)
    return [
        min(its, key=lambda f: sum(f.model.sizes.values()))
        for its in shown.values()
        if not any(_instance_covers(model, f.model) for model in covered for f in its)
    ]


def _bug_applies_to(known: Model, protocol: type[Protocol]) -> bool:
    """Return whether the protocol has the sorts and actions of the one with the known bug."""
    right = next(c for c in known.protocol.__mro__ if not c.__module__.startswith(f"{SPEC}.broken"))
    actions = methods_of(right, "action").keys()
    return (
        bool(actions)
        and actions <= methods_of(protocol, "action").keys()
        and set(sorts_of(right)) <= set(sorts_of(protocol))
    )


def _instance_covers(model: Model, known: Model) -> bool:
    """Return whether an instance is at least as large as ``known`` in every dimension.

    Five servers cannot split into equal halves as four can, so with quorums an odd size does not
    cover an even one. The exception is two servers with the default quorums, which is merely the
    smallest cluster.
    """
    voters = {sort.base() for sort in sorts_of(model.protocol) if issubclass(sort, SubsetOf)}
    for sort, size in known.sizes.items():
        own = model.sizes.get(sort, size)
        halves = sort in voters and (size > 2 or bool(known.quorums))
        if own < size or (halves and own % 2 > size % 2):
            return False
    numbers = {name: v for name, v in known.constants.items() if type(v) is int}
    return (
        all(model.constants.get(name, v) >= v for name, v in numbers.items())
        and model.restarts >= known.restarts
        and _network_covers(model.network, known.network)
    )


def _network_covers(one: NetworkModel | None, other: NetworkModel | None) -> bool:
    if not isinstance(one, BagNetwork | FifoNetwork):
        return True  # a set loses, repeats and reorders any number of messages
    if not isinstance(other, BagNetwork | FifoNetwork):  # the default needs no special faults
        other = BagNetwork(2, loses=True, duplicates=True)
    return (
        type(one) is type(other)
        and (one.capacity or math.inf) >= (other.capacity or math.inf)
        and one.loses >= other.loses
        and getattr(one, "duplicates", False) >= getattr(other, "duplicates", False)
    )
