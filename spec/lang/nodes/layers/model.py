"""The cluster model: nodes with disks, a network, timers, clients and crashes.

:class:`~.cluster.Cluster` instantiates this module with the types of a node class, and combines the
layers that the class needs. The manual states the same model as the contract of a host.

A handler is one atomic step, because a host stores the durable fields before any other effect. A
crash before that write is a step that was never taken, and a crash between two later effects is the
whole step, the loss of the remaining messages and outputs, and a restart.
"""

# pyright: reportUnnecessaryIsInstance=false

from __future__ import annotations

from copy import deepcopy
from typing import Any, TypeAlias

from ...choices import all_values, sequences, the
from ...node import recovered
from ...property import invariant
from ...protocol import Protocol, action, require
from ...values import Const, Map, Set, Sort, fill
from ..call_orders import has_linearization

# The parameters of the module.
Id: TypeAlias = Sort
NodeState: TypeAlias = Any
Message: TypeAlias = Any
Timer: TypeAlias = Any
Request: TypeAlias = Any
Output: TypeAlias = Any
Sequential: TypeAlias = Any
Result: TypeAlias = Any
Requester: TypeAlias = Sort  # with several roles, these three are parts of the union Id
Outputter: TypeAlias = Sort
Caller: TypeAlias = Sort
Call: TypeAlias = Any  # the requests to a Caller
call_classes: Any = None
new_object: Any = None
new_node: Any = None
request_type: Any = None
outcome_count = 1


class Nodes(Protocol):
    """Nodes that exchange messages, crash and restart."""

    nodes: Map[Id, NodeState]
    sent: Set[tuple[Id, Id, Message]]  # sender, recipient, message; it only grows

    def init(self) -> None:
        self._create_nodes()
        self.sent = Set()

    def _create_nodes(self) -> None:
        self.nodes = Map({node: new_node(node) for node in Id})

    @action
    def receive(self, node: Id, sender: Id, message: Message) -> None:
        """A message arrives: late, out of order or once more. A lost one never does."""
        require(message in self.inbox(node, sender))
        self._enter(node)
        self._on_message(node, sender, message)

    def _on_message(self, node: Id, sender: Id, message: Message) -> None:
        self.nodes[node].on_message(sender, message)

    @action
    def restart(self, node: Id) -> None:
        """A node crashes, loses all but its durable fields, and starts again."""
        self._enter(node)
        self._crash(node)

    def inbox(self, node: Id, sender: Id) -> frozenset[Message]:
        """The messages that a node can receive from a sender."""
        return frozenset(m for source, to, m in self.sent if source == sender and to == node)

    def _enter(self, node: Id) -> None:
        """Prepare to run a handler. The assignment saves every proof a lemma about ``me``."""
        self.nodes[node].me = node

    def _crash(self, node: Id) -> None:
        self.nodes[node] = recovered(self.nodes[node])

    def send(self, node: Id, to: Id, message: Message) -> None:
        self.sent.add((node, to, message))

    def broadcast(self, node: Id, message: Message) -> None:
        for to in Id:
            self.sent.add((node, to, message))


class Timers(Nodes):
    """The layer for a node class with ``on_timeout``."""

    timers: Set[tuple[Id, Timer]]  # those that are set

    def init(self) -> None:
        super().init()
        self.timers = Set()

    @action
    def timeout(self, node: Id, timer: Timer) -> None:
        """A timer expires."""
        require(timer in {t for owner, t in self.timers if owner == node})
        require(self._may_expire(node, timer))
        self._enter(node)
        self.cancel_timer(node, timer)
        self._on_timeout(node, timer)

    def _may_expire(self, node: Id, timer: Timer) -> bool:
        """Without the layers of :mod:`.time`, delays are ignored."""
        return True

    def _on_timeout(self, node: Id, timer: Timer) -> None:
        self.nodes[node].on_timeout(timer)

    def _crash(self, node: Id) -> None:
        super()._crash(node)
        self.timers = Set({(owner, t) for owner, t in self.timers if owner != node})

    def set_timer(self, node: Id, timer: Timer, delay_ms: int) -> None:
        self.timers.add((node, timer))

    def cancel_timer(self, node: Id, timer: Timer) -> None:
        self.timers.discard((node, timer))


class Requests(Nodes):
    """The layer for a node class with ``on_request``."""

    @action
    def request(self, node: Requester, request: Request) -> None:
        """A client sends a request to a node."""
        require(request in self.requests(node))
        self._enter(node)
        self._on_request(node, request)

    def _on_request(self, node: Id, request: Request) -> None:
        self.nodes[node].on_request(request)

    def requests(self, node: Requester) -> frozenset[Request]:
        """The requests that clients may send to a node."""
        return all_values(request_type)


class ElementRequests(Requests):
    """The same, if the requests are the elements of a sort or enumeration."""

    def requests(self, node: Requester) -> frozenset[Request]:
        return frozenset(request_type)


class BoolRequests(Requests):
    """The same, if a request is a bool."""

    def requests(self, node: Requester) -> frozenset[Request]:
        return frozenset({False, True})


class Outputs(Nodes):
    """The layer for a node class that declares the type of its outputs."""

    outputs: Set[tuple[Outputter, Output]]  # all that were ever given

    def init(self) -> None:
        super().init()
        self.outputs = Set()

    def output(self, node: Outputter, value: Output) -> None:
        if isinstance(node, Outputter):
            self.outputs.add((node, value))


class Startup(Nodes):
    """The layer for a node class with ``on_start``."""

    started: Map[Id, bool]

    def init(self) -> None:
        super().init()
        self._stop_all()

    @action
    def start(self, node: Id) -> None:
        """A node starts for the first time."""
        require(not self._has_started(node))
        self._set_started(node, True)
        self._enter(node)
        self._on_start(node)

    def _stop_all(self) -> None:
        self.started = fill(Id, False)

    def _has_started(self, node: Id) -> bool:
        return self.started[node]

    def _set_started(self, node: Id, value: bool) -> None:
        self.started[node] = value

    def _on_start(self, node: Id) -> None:
        self.nodes[node].on_start()

    def _enter(self, node: Id) -> None:
        require(self._has_started(node))
        super()._enter(node)

    def _crash(self, node: Id) -> None:
        super()._crash(node)
        self._start_again(node)

    def _start_again(self, node: Id) -> None:
        self._on_start(node)


class Operations(Requests):
    """The layer for a node class with ``linearizable_as``: the history of its calls and replies.

    Calls are numbered in the order in which they begin. One that a later request or a restart
    displaces never returns, but may take effect at any time.
    """

    max_calls = Const[int]()  # bounds the search; a proof covers any number

    call_count: int
    calls: Set[tuple[int, Call]]
    returns: Set[tuple[int, int, Result]]  # the call, the first call to begin after it, the result
    pending: Map[Caller, int | None]  # the call that the node's next reply answers

    def init(self) -> None:
        super().init()
        self.call_count = 0
        self.calls = Set()
        self.returns = Set()
        self.pending = fill(Caller, None)

    @action
    def request(self, node: Requester, request: Request) -> None:
        """A client calls an operation at a node."""
        require(request in self.requests(node))
        if isinstance(node, Caller):
            require(isinstance(request, call_classes))
            require(self.call_count < self.max_calls)
            self.calls.add((self.call_count, request))
            self.pending[node] = self.call_count
            self.call_count += 1
        self._enter(node)
        self._on_request(node, request)

    def reply(self, node: Caller, result: Result) -> None:
        call = self.pending[node]
        if call is not None:
            self.returns.add((call, self.call_count, result))
            self.pending[node] = None

    def _crash(self, node: Id) -> None:
        super()._crash(node)
        if isinstance(node, Caller):
            self.pending[node] = None

    @invariant
    def linearizable(self) -> bool:
        """Some order of the calls respects real time, and gives the results that were returned."""
        count = self.call_count
        return has_linearization(
            self.calls,
            self.returns,
            self._new_object(),
            lambda: (
                self._is_linearization(tuple(range(count)))  # the likeliest comes first
                or any(self._is_linearization(order) for order in sequences(range(count), count))
            ),
        )

    def _is_linearization(self, order: tuple[int, ...]) -> bool:
        state = self._new_object()
        for i, call in enumerate(order):
            if call in order[:i]:
                return False
            if any(call >= later and a not in order[:i] for a, later, _ in self.returns):
                return False
            result = state.apply(the(request for a, request in self.calls if a == call))
            if any(a == call and seen != result for a, _, seen in self.returns):
                return False
        return True

    def _new_object(self) -> Sequential:
        return new_object()

    def _applied(self, state: Sequential, request: Call) -> tuple[Sequential, Result]:
        after = deepcopy(state)
        result = after.apply(request)
        return after, result


class Choices(Nodes):
    """The layer for a node class that calls ``random`` (:mod:`.draws`).

    An action whose handler may draw has a further parameter. Its digits, in a mixed radix, are the
    numbers that the handler draws. Both fields are 0 between steps.
    """

    undrawn: int  # the digits that are left
    outcomes_left: int  # the product of the radices that they can still have

    max_outcomes = outcome_count

    def init(self) -> None:
        super().init()
        self.undrawn = 0
        self.outcomes_left = 0

    def _begin_draws(self, draw: int) -> None:
        self.undrawn = draw
        self.outcomes_left = self.max_outcomes

    def _end_draws(self) -> None:
        require(self.undrawn == 0)  # one value of the parameter for each outcome
        self.outcomes_left = 0

    def draw_below(self, count: int) -> int:
        assert count <= self.outcomes_left
        number = self.undrawn % count
        self.undrawn //= count
        self.outcomes_left //= count
        return number


class DrawsOnMessage(Choices):
    @action
    def receive(self, node: Id, sender: Id, message: Message, draw: int) -> None:  # type: ignore[override]  # one more
        require(draw in range(self.max_outcomes))
        self._begin_draws(draw)
        super().receive(node, sender, message)
        self._end_draws()


class DrawsOnTimeout(Choices, Timers):
    @action
    def timeout(self, node: Id, timer: Timer, draw: int) -> None:  # type: ignore[override]  # one more
        require(draw in range(self.max_outcomes))
        self._begin_draws(draw)
        super().timeout(node, timer)
        self._end_draws()


class DrawsOnRequest(Choices, Requests):
    @action
    def request(self, node: Requester, request: Request, draw: int) -> None:  # type: ignore[override]  # one more
        require(draw in range(self.max_outcomes))
        self._begin_draws(draw)
        super().request(node, request)
        self._end_draws()


class DrawsOnStart(Choices, Startup):
    @action
    def start(self, node: Id, draw: int) -> None:  # type: ignore[override]  # one more
        require(draw in range(self.max_outcomes))
        self._begin_draws(draw)
        super().start(node)
        self._end_draws()

    @action
    def restart(self, node: Id, draw: int) -> None:  # type: ignore[override]  # one more
        require(draw in range(self.max_outcomes))
        self._begin_draws(draw)
        super().restart(node)
        self._end_draws()
