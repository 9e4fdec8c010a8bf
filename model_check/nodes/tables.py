"""What the decoupled search reads of single nodes: their columns, views and zones."""

from __future__ import annotations

from collections.abc import Sequence
from enum import Enum, auto
from itertools import combinations
from typing import NamedTuple

from ...spec.lang.errors import SpecError
from ..native.kernels.decoupled_layout import IN_TICK
from ..native.kernels.local_steps_layout import MOST_COLUMNS
from .arity import find_arity
from .local_graph import LocalGraph, NotLocal
from .predicates import Constraint, Predicate
from .ticks import is_next

__all__ = ["Bounds", "Description", "Locality", "Tables", "ViewsChanged"]


class ViewsChanged(Exception):
    """A predicate reads more than was assumed, or a constraint is less local. The search has to
    start again, but the tables stay valid."""


class Locality(Enum):
    """What the constraints are assumed to be. The search checks that in every state."""

    EACH_NODE = auto()
    """A conjunction of conditions on single nodes."""
    PARTLY = auto()
    """Such a conjunction, and a condition on several nodes."""
    NONE = auto()


class Description(NamedTuple):
    """What the search has to know of a local state, besides its steps."""

    node: int
    zone: int
    views: tuple[int, ...]


class Bounds:
    """The constraints, the limit on restarts, the order of calls, and the barrier of a tick.

    A *zone* is a set of local states between which they do not distinguish. Its number is odd if
    they are outside the bounds whatever the other nodes do, as after an error.
    """

    def __init__(self, graph: LocalGraph) -> None:
        self.graph, self.constraint = graph, Constraint(graph)
        self.locality = Locality.EACH_NODE
        self._zones: dict[tuple[int, ...], int] = {}
        self.examples: dict[int, int] = {}
        """A local state of each zone."""

    @property
    def is_zoned(self) -> bool:
        """Whether it takes the zones of all nodes to tell if a state is within the bounds."""
        counts = self.graph.max_crashes, self.graph.max_calls
        is_local = self.locality is Locality.EACH_NODE and not self.graph.ticks_ms
        return not is_local or counts != (None, None)

    def is_excluded(self, local: int) -> bool:
        return self.locality is not Locality.NONE and self.constraint.excludes(local)

    def zone(self, local: int) -> int:
        graph, constraint = self.graph, self.constraint
        state = graph.states[local]
        is_out = graph.error_of(local) is not None or self.is_excluded(local)
        view = -1 if self.locality is Locality.EACH_NODE else constraint.view(local)
        key = (
            state[graph.crashes],
            state[graph.error],
            state[graph.history],
            state[graph.stage],
            constraint.version,
            view,
        )
        zone = 4 * self._zones.setdefault(key, len(self._zones)) + is_out
        zone += IN_TICK * graph.is_in_tick([local])
        self.examples.setdefault(zone, local)
        return zone

    def place(self, node: int, left: int, zones: Sequence[int]) -> int:
        """Return 0 if the zones are within the bounds after a node has left one, 1 if they are
        outside, and 2 if there is no such step."""
        locals_ = [self.examples[x] for x in zones]
        if not self.graph.admits(self.examples[left], node, locals_):
            return 2
        stage_of = self.graph.stage_of
        if not is_next(stage_of(self.examples[left]), node, [*map(stage_of, locals_)]):
            return 2
        if any(x & 1 for x in zones) or self.locality is Locality.EACH_NODE:
            return int(any(x & 1 for x in zones))
        try:
            return int(not self.constraint.holds(locals_))
        except SpecError:  # the check of that state reports it
            return 1

    def confirm(self, locals_: Sequence[int]) -> bool:
        """Return whether a reachable state is within the constraints.

        **Errors** ViewsChanged if that contradicts the assumed locality; SpecError.
        """
        is_inside = self.constraint.holds(locals_)
        if self.constraint.slots & self.graph.slots_of_time:
            raise NotLocal("a constraint reads the time; bound that with `max_time_ms`")
        is_excluded = any(map(self.is_excluded, locals_))
        if is_inside and is_excluded:
            self.locality = Locality.NONE
        elif self.locality is Locality.EACH_NODE and not (is_inside or is_excluded):
            self.locality = Locality.PARTLY
        else:
            return is_inside
        raise ViewsChanged


class Tables:
    """The real local states. Each message that the search has seen sent has a *column* in the table
    of its recipient. Column 0 has the steps that need no message."""

    def __init__(self, graph: LocalGraph, predicates: Sequence[Predicate]) -> None:
        self.graph, self.bounds = graph, Bounds(graph)
        self.predicates = list(predicates)
        self.open = {x.name for x in predicates}
        """The predicates whose result is not known yet. The views of the others are all 0."""
        self.inboxes: list[list[int]] = [[-1] for _ in graph.ids]
        """The message of each column."""
        self.columns: dict[int, int] = {}

    @property
    def version(self) -> object:
        """Changes whenever the descriptions of local states do."""
        readers = (self.bounds.constraint, *self.predicates)
        return self.bounds.locality, [(x.name, x.version) for x in readers]

    def list_checks(self) -> list[tuple[int, int]]:
        """Return the number of each view with each set of nodes to vary for it, as a bit set."""
        nodes, cluster = range(len(self.graph.ids)), self.graph.cluster
        bounding = [find_arity(x, cluster) for x in self.bounds.constraint.methods]
        arities = [1 if set(bounding) <= {0, 1} else None, 1]
        for predicate in self.predicates:
            (method,) = predicate.methods
            is_invariant = getattr(method, "__kind__", None) == "invariant"
            arities.append(find_arity(method, cluster) if is_invariant else None)
        return [
            (view, sum(1 << x for x in varied))
            for view, arity in enumerate(arities)
            for varied in combinations(nodes, min(arity or len(nodes), len(nodes)))
        ]

    def admit(self, message: int) -> int:
        """Return the column of a message. A new one gets one together with its images."""
        if message not in self.columns:
            for image in dict.fromkeys(self.graph.message_images(message)):
                inbox = self.inboxes[self.graph.messages[image].to]
                if len(inbox) == MOST_COLUMNS:
                    raise NotLocal(f"a node gets over {MOST_COLUMNS - 1:,} different messages")
                self.columns[image] = len(inbox)
                inbox.append(image)
        return self.columns[message]

    def describe(self, local: int) -> Description:
        """The first view is that of the constraints, and the second is 0 unless it has an error."""
        graph, zone = self.graph, self.bounds.zone(local)
        error = graph.values.packed[graph.states[local][graph.error]]
        views = [self.bounds.constraint.view(local), 0 if error is None else error + 1]
        views += [x.view(local) if x.name in self.open else 0 for x in self.predicates]
        return Description(graph.node_of[local], zone, tuple(views))

    @property
    def described_slots(self) -> list[int]:
        """The slots on which a description depends, in this version."""
        graph = self.graph
        slots = {graph.crashes, graph.error, graph.history, graph.stage}
        views = (x.slots for x in self.predicates if x.name in self.open)
        return sorted(slots.union(self.bounds.constraint.slots, *views))
