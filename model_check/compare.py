"""Compare two protocols by trace inclusion, and find a shortest distinguishing run both ways.

A run is the observable part of a behaviour: the values of the shared fields, state by state,
without stuttering. The search is a subset construction. A node pairs the last observation of a run
with all states that the second protocol may be in after it, so fields that only one protocol has
(ghosts, new variables) never make a difference by themselves.

The interpreter starts the search. For large models native code takes over, and checks each
inclusion as a refinement whose mapping is the identity on the shared fields.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from operator import itemgetter
from types import SimpleNamespace
from typing import Any, NamedTuple, cast

from ..spec.lang.classes import dataclass
from ..spec.lang.errors import Unsupported, UsageError
from ..spec.lang.model import Model, constants_of
from ..spec.lang.protocol import Protocol, fields_of
from .answers.counterexample import Behaviour, behaviour_of
from .backends.codec import all_records
from .backends.interpret import Interpreter
from .explore.claims import Claims
from .explore.reachable import ReachableStates
from .explore.resources import NO_RESOURCES
from .explore.search import Limits, MistakeFound, Path, Why
from .explore.system import State, Transition
from .frontend.read import read
from .ir import nodes as n
from .languages.python_search import natively
from .passes.inline import inline

__all__ = ["Differences", "Direction", "Pair", "in_place_of"]

WORTH_NODES = 40_000
"""Native code takes over after this many nodes, which take about as long as compiling."""

MOST_PERMUTATIONS = 48
"""The interpreter applies every permutation to every state, so larger groups cost too much."""

ALLOWED = "allowed_by_the_other"


@dataclass(frozen=True, slots=True)
class Direction:
    """The result of one trace-inclusion check. ``run`` is a shortest run that one protocol allows
    and the other forbids. Without one, there is none at all if ``complete``, and otherwise none of
    at most ``steps`` steps."""

    run: Behaviour | None = None
    complete: bool = False
    steps: int = 0

    @property
    def open(self) -> bool:
        return self.run is None and not self.complete


@dataclass(frozen=True, slots=True)
class Differences:
    """The results of the inclusion checks in both directions."""

    gained: Direction
    """What the second protocol does and the first forbids."""
    lost: Direction
    """What the first does and the second forbids."""
    identical: bool = False
    """Both are known to have the same states, steps and properties, so one check covers both."""


class _Node(NamedTuple):
    """The last observation of a run, and the states that the second protocol may be in."""

    seen: State
    there: frozenset[State]


_Next = tuple[dict[State, list[State]], dict[State, None], bool]
"""The next observations of the second protocol, each with its states; those of the first; and
whether both protocols reach them by identical steps."""


def _within(direction: Direction, steps: int) -> Direction:
    return replace(direction, steps=max(direction.steps, steps)) if direction.open else direction


class Pair:
    """Two protocols in the same instance, explored within the constraints of the second.

    **Errors** UsageError if the second lacks a field of the first; SpecError.
    """

    def __init__(self, base: Model, mine: Model) -> None:
        there, here = fields_of(base.protocol), fields_of(mine.protocol)
        if lacking := [name for name in there if name not in here]:
            raise UsageError(
                f"{mine.protocol.__name__} has no field {lacking[0]}, which "
                f"{base.protocol.__name__} has; a variant is compared with what it extends"
            )
        theirs, ours = read(base.protocol, base), read(mine.protocol, mine)
        records = tuple(dict.fromkeys([*all_records(ours), *all_records(theirs)]))
        self.mine = Interpreter(replace(ours, records=records), mine)
        base.universe()  # raises if the first needs a size or a constant that is not given
        self.base = self.beside(theirs, base.protocol)
        numbers = {(c.field, c.record): c.number for c in self.mine.cells.all_cells}
        retyped = [f.name for f in theirs.fields if f.sort != ours.field(f.name).sort]
        for c in self.base.cells.all_cells:
            if (c.field, c.record) not in numbers or (c.record is None and c.field in retyped):
                raise UsageError(
                    f"{c.field} is {theirs.field(c.field).sort} in {theirs.name} and "
                    f"{ours.field(c.field).sort} in {ours.name}; give both the same type to "
                    "compare them, or write a mapping with @refines"
                )
        self.models = base, mine
        self.retyped = bool(retyped)
        self.taken = [numbers[c.field, c.record] for c in self.base.cells.all_cells]
        self.whole = self.taken == list(range(len(numbers)))
        self.pick: Any = itemgetter(*self.taken)
        self.symmetry = self.mine.symmetry()
        self.symmetric = (
            mine.symmetry is not False
            and 1 < self.symmetry.order <= MOST_PERMUTATIONS
            and self.symmetry.factors == self.base.symmetry().factors
        )
        self.shared: set[str] = set()
        self.same_claims = self.same_constraints = False
        self.reworded: list[str] = []
        self.narrowing: list[str] = []
        with suppress(Unsupported):  # a helper with a loop: nothing is taken to be the same
            self.read_alike(inline(self.base.spec), inline(self.mine.spec))
        changed = tuple(a for a in theirs.actions if a.name not in self.shared)
        rest = replace(theirs, actions=changed, properties=(), refinements=())
        self.changed = self.beside(rest, base.protocol) if changed else None

    def beside(self, spec: n.Spec, protocol: type[Protocol]) -> Interpreter:
        """Build an interpreter that encodes values as the second protocol does."""
        return Interpreter(spec, self.mine.model, refined_by=self.mine, protocol=protocol)

    def read_alike(self, theirs: n.Spec, ours: n.Spec) -> None:
        """Record the actions and properties that are identical; a shared action is run only
        once."""
        self.shared = {a.name for a in theirs.actions if a in ours.actions}
        self.same_claims = all(
            getattr(theirs, part) == getattr(ours, part) for part in ("properties", "refinements")
        )
        bound = n.PropertyKind.CONSTRAINT
        self.same_constraints = theirs.properties_of_kind(bound) == ours.properties_of_kind(bound)
        before = {p.name: replace(p, doc="") for p in theirs.properties}
        for p in ours.properties:
            if replace(p, doc="") != before.get(p.name):
                if p.kind in (bound, n.PropertyKind.ASSUMPTION):
                    self.narrowing.append(f"{p.kind.value} {p.name}")
                elif p.name in before:
                    self.reworded.append(p.name)

    def seen(self, state: State) -> State:
        """Project a state of the second protocol onto the fields of the first."""
        if self.whole:
            return state
        found = self.pick(state)
        return found if len(self.taken) > 1 else (found,)

    # ------------------------------------------------------------------------------- steps
    def closed(self, seen: State, states: Iterable[State]) -> frozenset[State]:
        """Add all states reachable by steps that leave the observation unchanged."""
        if self.whole:
            return frozenset(states)

        def hidden_steps(state: State) -> list[Transition]:
            return [step for step in self.steps(state) if self.seen(step.target) == seen]

        return frozenset(visit.state for visit in ReachableStates(states, hidden_steps))

    def steps(self, state: State) -> Sequence[Transition]:
        return self.mine.successors(state) if self.mine.within(state) else ()

    def differences(
        self, seconds: float | None = None, *, worth: float = WORTH_NODES
    ) -> Differences:
        """Search for at most ``seconds``, and switch to native code after ``worth`` nodes."""
        until_s = None if seconds is None else time.monotonic() + seconds
        gained = lost = Direction()
        identical = self.whole and self.same_claims and self.base.actions == self.mine.actions

        def common_steps(state: State) -> list[Transition]:
            """The steps that both protocols take; the first that only one takes is recorded."""
            nonlocal gained, lost, identical
            node = cast("_Node | None", state)
            mine, theirs, alike = self.beginning() if node is None else self.onward(node)
            identical &= alike
            if gained.open and (new := [s for s in mine if s not in theirs]):
                gained = Direction(self.as_mine([*run_to(node), new[0]]))
            if lost.open and (gone := [s for s in theirs if s not in mine]):
                lost = Direction(self.as_base([*run_to(node), gone[0]]))
            return [
                Transition("", (), _Node(seen, self.closed(seen, states)))
                for seen, states in mine.items()
                if seen in theirs
            ]

        def run_to(node: _Node | None) -> list[State]:
            path = nodes.path_to(nodes.visit_of(node))
            return [cast("_Node", step.target).seen for step in path.steps]

        # The search starts from None, which stands before the initial states.
        nodes = ReachableStates([None], common_steps, aliases=self.orbit)
        for visit in nodes:
            worth -= 1
            if worth < 0:
                worth = float("inf")
                gained, lost = self.compiled(gained, lost, until_s)
            late = visit.depth and until_s is not None and time.monotonic() > until_s
            if late or not (gained.open or lost.open):
                return Differences(_within(gained, visit.depth - 1), _within(lost, visit.depth - 1))
        none = Direction(complete=True)
        return Differences(none if gained.open else gained, none if lost.open else lost, identical)

    def orbit(self, node: State) -> Iterator[_Node]:
        """The nodes that are symmetric to this one, and so need not be followed."""
        if self.symmetric and isinstance(node, _Node):
            for there in zip(*map(self.symmetry.orbit, node.there), strict=True):
                yield _Node(self.seen(there[0]), frozenset(there))

    def beginning(self) -> _Next:
        mine: dict[State, list[State]] = {}
        for state in self.mine.initial():
            mine.setdefault(self.seen(state), []).append(state)
        theirs = dict.fromkeys(self.base.initial())
        return mine, theirs, mine.keys() == theirs.keys()

    def onward(self, node: _Node) -> _Next:
        mine: dict[State, list[State]] = {}
        theirs: dict[State, None] = {}
        inside = [state for state in node.there if self.mine.within(state)]
        if not inside:  # a constraint forbids nothing
            return mine, theirs, True
        own = []
        for state in inside:
            for step in self.mine.successors(state):
                seen = self.seen(step.target)
                mine.setdefault(seen, []).append(step.target)
                if step.action in self.shared:
                    theirs[seen] = None
                else:
                    own.append(step)
        others = [] if self.changed is None else self.changed.successors(node.seen)
        theirs.update((step.target, None) for step in others)
        mine.pop(node.seen, None)
        theirs.pop(node.seen, None)
        return mine, theirs, own == others

    # ------------------------------------------------------------------------- machine code
    def compiled(
        self, gained: Direction, lost: Direction, until_s: float | None
    ) -> tuple[Direction, Direction]:
        """Decide both directions in native code where possible. There is no refinement mapping to a
        protocol that has more fields."""
        base, mine = self.models
        back = lost.open and self.whole and self.same_constraints
        if gained.open and not self.retyped:
            half_s = None if until_s is None else (time.monotonic() + until_s) / 2
            gained = self.beyond(mine, base, half_s if lost.open else until_s)
        if back:
            lost = self.beyond(base, mine, until_s)
        return gained, lost

    def beyond(self, one: Model, other: Model, until_s: float | None) -> Direction:
        """Find a run that ``one`` allows and ``other`` forbids, as a refinement violation."""
        spec, abstract = read(one.protocol, one), read(other.protocol, other)
        mapping = tuple((f.name, n.Field(f.name, f.sort)) for f in abstract.fields)
        abstract = replace(abstract, properties=(), refinements=())
        spec = replace(
            spec,
            properties=spec.properties_of_kind(n.PropertyKind.CONSTRAINT),
            refinements=(n.Refinement(ALLOWED, abstract, (), mapping),),
        )
        marked = {ALLOWED: SimpleNamespace(__abstract__=other.protocol)}  # as @refines does
        protocol = type(spec.name, (one.protocol,), marked)
        system = Interpreter(spec, self.mine.model, protocol=protocol)
        left_s = None if until_s is None else max(0.0, until_s - time.monotonic())
        try:
            found = natively(
                system,
                Claims(system),
                Limits(seconds=left_s),
                keep_going=False,
                cache=True,
                report=None,
                symmetry=None if one.symmetry is False else system.symmetry(),
                resources=NO_RESOURCES,
            )
        except Unsupported:
            return Direction()
        except MistakeFound as mistake:
            raise mistake.error from None
        if found.stopped is Why.INTERRUPTED:
            raise KeyboardInterrupt
        if found.findings and (path := found.findings[0].path) is not None:
            return Direction(behaviour_of(system, path))
        return Direction(None, found.complete, max(0, found.depth - 2))

    # ------------------------------------------------------------------------------ stories
    def as_base(self, run: list[State]) -> Behaviour:
        steps = [
            next(s for s in self.base.successors(here) if s.target == there)
            for here, there in pairwise(run)
        ]
        return behaviour_of(self.base, Path(run[0], tuple(steps)))

    def as_mine(self, run: list[State]) -> Behaviour:
        """Find a shortest behaviour of the second protocol with these observations."""

        def matching_steps(node: State) -> list[Transition]:
            state, place = cast("tuple[State, int]", node)
            return [
                step._replace(target=(step.target, at))
                for step in self.steps(state)
                for at in (place, place + 1)
                if self.seen(step.target) == run[at]
            ]

        first = [(state, 0) for state in self.mine.initial() if self.seen(state) == run[0]]
        nodes = ReachableStates(first, matching_steps)
        for visit in nodes:
            path = nodes.path_to(visit) if cast("Any", visit.state)[1] == len(run) - 1 else None
            if path is not None:
                steps = tuple(s._replace(target=cast("Any", s.target)[0]) for s in path.steps)
                return behaviour_of(self.mine, Path(cast("Any", path.initial)[0], steps))
        raise AssertionError("a run that was found cannot be taken again")


def in_place_of(model: Model, protocol: type[Protocol]) -> Model:
    """Return the same instance for another protocol, without an expected verdict."""
    constants = {x: v for x, v in model.constants.items() if x in constants_of(protocol)}
    fair = [f for f in model.fairness if all(_has(model, protocol, a) for a in f.actions)]
    return replace(
        model, protocol=protocol, constants=constants, fairness=fair, expect=None, properties=None
    )


def _has(model: Model, protocol: type[Protocol], action: str) -> bool:
    """Whether the protocol has an action of the model, either its own or one the instance adds."""
    return hasattr(protocol, action) or not hasattr(model.protocol, action)
