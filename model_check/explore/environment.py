"""All that the liveness properties of a model in Python assume, and steps as the network sees them.

Node code gets the contract of its host without asking: nodes start, timers expire, loss is fair and
faults end.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import replace
from typing import Any, NamedTuple, Protocol, get_args, get_origin

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.execute import parameter_names
from ...spec.lang.fairness import Fairness, Strength
from ...spec.lang.fault_assumptions import FaultAssumption, Kind
from ...spec.lang.model import Model, sorts_of
from ...spec.lang.network import Network, SetNetwork
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.protocol import fields_of, methods_of, persistence
from ...spec.lang.source import hints_of
from ...spec.lang.values import QuorumOf, Sort
from .system import State, System, Transition

__all__ = [
    "Environment",
    "Event",
    "Events",
    "Nodes",
    "TracedStep",
    "Traffic",
    "ends_of",
    "hashable",
    "network_fields",
]

HOST_FAIRNESS = {"start": ("node",), "timeout": ("node", "timer"), "tick": ()}
RECEIPT = ("sender", "node", "message")
"""The parameters of a cluster's ``receive``, in the order of an element of ``sent``."""

Nodes = frozenset[Any]
TracedStep = tuple[str, tuple[Any, ...], State, tuple[frozenset[Any], frozenset[Any]]]
"""An action, its arguments, its target, and the messages that it sends on a set network with the
timers that it sets, including those that the state has already."""


def network_fields(protocol: type[Any]) -> dict[str, tuple[Any, ...]]:
    """Return the fields that are networks, each with the classes of its messages."""
    types = {name: persistence(x)[0] for name, x in fields_of(protocol).items()}
    carried = {name: get_args(x)[0] for name, x in types.items() if get_origin(x) is Network}
    return {name: get_args(x) or (x,) for name, x in carried.items()}


class Environment:
    """The assumptions of a model, with the defaults of node code. **Errors** BP624."""

    def __init__(self, model: Model) -> None:
        self.model, protocol = model, model.protocol
        self.is_cluster = is_cluster(protocol)
        self.fairness = [x for x in model.fairness if not isinstance(x, FaultAssumption)]
        self._given = {x.kind: x for x in model.fairness if isinstance(x, FaultAssumption)}
        for x in model.fairness:
            if isinstance(x, FaultAssumption) and x != self._given[x.kind]:
                raise self.error(x.kind.value, "is made twice", "merge the two")
        if self.has(Kind.FAIR_LOSS) and self.has(Kind.NO_LOSS):
            raise self.error("fair loss", "contradicts no_loss()", "remove one of the two")
        self.networks = network_fields(protocol)
        self.keeps_messages = isinstance(model.network, SetNetwork | None)
        self.of_host: list[Fairness] = []
        if self.is_cluster:
            self._add_contract_of_host()
        elif self.has(Kind.FAIR_LOSS) and not self.receiving_actions():
            problem = "needs an action whose parameter is a record from a Network"
            raise self.error("fair loss", problem, "declare `network: Network[Message]`")
        if self.has(Kind.RANDOM_TIMING):
            self._assume(Kind.FAULTS_END)

    def _assume(self, kind: Kind) -> None:
        self._given.setdefault(kind, FaultAssumption(Strength.WEAK, (), kind=kind))

    def _add_contract_of_host(self) -> None:
        protocol: Any = self.model.protocol
        wanted = HOST_FAIRNESS | ({"receive": RECEIPT} if self.has(Kind.NO_LOSS) else {})
        if not self.has(Kind.NO_LOSS):
            self._assume(Kind.FAIR_LOSS)
        for name, method in methods_of(protocol, "action").items():
            if name in wanted:
                each = tuple(x for x in wanted[name] if x in parameter_names(method))
                self.of_host.append(Fairness(Strength.WEAK, (name,), each))
        is_listed = self.has(Kind.FAULTS_END)
        self._assume(Kind.FAULTS_END)
        faults = self._given[Kind.FAULTS_END]
        fair = {name for x in self.fairness for name in x.actions}
        all_run = not is_listed and not fair.isdisjoint({"start", "timeout", "receive"})
        self._given[Kind.FAULTS_END] = replace(
            faults, nodes=faults.nodes or self._voting_sort(), down=0 if all_run else faults.down
        )

    def _voting_sort(self) -> str:
        """Return the sort of a cluster's nodes; of several roles, the one that has quorums."""
        protocol = self.model.protocol
        if "nodes" in (fields := fields_of(protocol)):
            return str(get_args(fields["nodes"])[0].__name__)
        voting = {x.base().__name__ for x in sorts_of(protocol) if issubclass(x, QuorumOf)}
        return voting.pop() if len(voting) == 1 else ""

    def error(self, assumption: str, problem: str, advice: str) -> SpecError:
        return Diagnostic.FAULT_ASSUMPTION.error(
            self.model.at("fairness"), assumption=assumption, problem=problem, advice=advice
        )

    def has(self, kind: Kind) -> bool:
        return kind in self._given

    def given(self, kind: Kind) -> FaultAssumption:
        return self._given.get(kind) or FaultAssumption(Strength.WEAK, (), kind=kind)

    @property
    def is_plain(self) -> bool:
        """Whether only weak and strong fairness decide which behaviours count."""
        return self._given.keys() <= {Kind.NO_LOSS}

    @property
    def may_lose(self) -> bool:
        """Whether a message in flight may never arrive."""
        is_lossy = getattr(self.model.network, "loses", True)
        return is_lossy and not self.has(Kind.NO_LOSS)

    @property
    def is_timely(self) -> bool:
        """Whether timers wait for the messages in flight, once faults have ended."""
        return self.is_cluster and (self.may_lose or not self.keeps_messages)

    def describe(self) -> tuple[str, ...]:
        """Return each assumption as a verdict states it."""
        said = [str(self._given[kind]) for kind in Kind if kind in self._given]
        if self.has(Kind.RANDOM_TIMING):
            return (*said, *["messages are faster than timers"] * self.is_timely)
        has_timers = any(x.actions == ("timeout",) for x in self.of_host)
        return (*map(str, self.fairness), *["timers expire"] * has_timers, *said)

    def receiving_actions(self) -> dict[str, list[str]]:
        """Return the actions of a specification that take messages, each with those parameters."""
        classes = {x for some in self.networks.values() for x in some if hasattr(x, "__record__")}
        found = {
            name: [
                parameter
                for parameter in parameter_names(method)
                if classes.issuperset(get_args(hint := hints_of(method).get(parameter)) or [hint])
            ]
            for name, method in methods_of(self.model.protocol, "action").items()
        }
        return {name: parameters for name, parameters in found.items() if parameters}


class Traffic(Protocol):
    """What one engine knows of the messages of a model. Messages and timers are Python values; a
    cluster's have the form of the elements of its fields ``sent`` and ``timers``."""

    def steps(self, state: State) -> Iterable[TracedStep]:
        """Return the steps from a state."""
        ...

    def drop(self, state: State, is_lost: Callable[[Any], bool]) -> State:
        """Return the state without some of its messages."""
        ...

    def satisfies(self, state: State, constraint: str) -> bool: ...

    def outputs(self, state: State) -> frozenset[Any]:
        """Return a cluster's outputs, in a form that only :meth:`with_outputs` reads."""
        ...

    def with_outputs(self, state: State, outputs: frozenset[Any]) -> State: ...


def ends_of(message: Any) -> tuple[Any, Any]:
    """Return the sender and the recipient of a message; None for one that it does not name."""
    if isinstance(message, tuple):
        return message[0], message[1]
    return getattr(message, "source", None), getattr(message, "dest", None)


class Event(NamedTuple):
    """A step without its states. ``node`` takes it; None if no node that may be down does."""

    action: str
    arguments: tuple[Any, ...]
    node: Any
    received: frozenset[Any]
    sent: frozenset[Any]
    timers: frozenset[Any]
    expired: Any
    is_fault: bool
    is_loss: bool


class Events:
    """The steps of a system as numbered events. **Errors** BP624."""

    def __init__(
        self, system: System, traffic: Traffic, environment: Environment, sorts: Sequence[Any]
    ) -> None:
        """``sorts`` are the elements of each sort of the instance."""
        self.system, self.traffic, self.environment = system, traffic, environment
        self.listed: list[Event] = []
        self._numbers: dict[Hashable, int] = {}
        self._receiving = {} if environment.is_cluster else environment.receiving_actions()
        faults = environment.given(Kind.FAULTS_END)
        named = (x for x in sorts if type(x[0]).__name__ == faults.nodes)
        self.nodes: tuple[Sort, ...] = tuple(next(named, ()))
        if faults.nodes and len(self.nodes) <= (faults.down or 0):
            problem = f"leaves no {faults.nodes} of this model up"
            raise environment.error("faults end", problem, "correct the sort, or lower `down`")
        self._down = max(0, len(self.nodes) - 1) // 2 if faults.down is None else faults.down
        self._only = faults.only
        written = methods_of(environment.model.protocol, "action")
        self._added = {x for x in system.actions if x not in written}
        self._faults = {*faults.methods, *(x for x in self._added if x.startswith("duplicate"))}
        self._faults |= {"restart"} if environment.has(Kind.FAULTS_END) else set()

    def choices_of_down(self) -> list[Nodes]:
        """Return the largest sets of nodes that may stay down. Fairness asks nothing of those but
        lets them take steps, so the lassos under these sets include those under smaller ones."""
        return [x for x in self.all_choices_of_down() if len(x) == self._down]

    def all_choices_of_down(self) -> list[Nodes]:
        """Return each set of nodes that may stay down, from the largest to the empty one."""
        if self._only is not None:
            return [frozenset({self.nodes[self._only - 1]})]
        sizes, nodes = range(self._down, -1, -1), self.nodes[::-1]
        return [frozenset(x) for size in sizes for x in itertools.combinations(nodes, size)]

    def of(self, state: State) -> list[tuple[int, State]]:
        """Return the number of the event of each step from a state, and its target."""
        found = []
        for action, arguments, target, added in self.traffic.steps(state):
            key = action, arguments, added
            if (number := self._numbers.get(key)) is None:
                number = self._numbers[key] = len(self.listed)
                self.listed.append(self._describe(Transition(action, arguments, target), *added))
            found.append((number, target))
        return found

    def _describe(self, step: Transition, sent: frozenset[Any], timers: frozenset[Any]) -> Event:
        given, action = self.system.arguments_by_name(step), step.action
        is_loss = action in self._added and action.startswith("lose")
        received = [given[x] for x in self._receiving.get(action, ["m"] * is_loss)]
        expired = None
        if self.environment.is_cluster and action == "receive" and given.keys() >= set(RECEIPT):
            received = [tuple(hashable(given[x]) for x in RECEIPT)]
        elif self.environment.is_cluster and action == "timeout":
            expired = given.get("node"), hashable(given.get("timer"))
        takers = (*given.values(), *(ends_of(m)[1] for m in received if not is_loss))
        if self.environment.is_cluster and "node" in given:
            takers = (given["node"],)
        node = next((x for x in takers if isinstance(x, Sort) and x in self.nodes), None)
        facts = frozenset(received), sent, timers, expired, action in self._faults, is_loss
        return Event(action, step.arguments, node, *facts)


def hashable(value: Any) -> Hashable:
    """Return a value, or its text if it is mutable, as a message of untranslated code may be."""
    try:
        hash(value)
    except TypeError:
        return repr(value)
    return value  # type: ignore[no-any-return]  # it has a hash
