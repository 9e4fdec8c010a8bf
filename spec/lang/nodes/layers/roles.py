"""The layers of the cluster model for a cluster of several node classes, its *roles*.

:mod:`..build` instantiates this module once for each role, and gives the field ``own_nodes`` the
name of the role. ``Id`` is then the union of the roles' sorts. Each method acts on a node of its
own role, and passes any other on to the next.
"""

# The bases of these layers are known only when they are applied.
# mypy: disable-error-code="attr-defined, misc, unreachable"
# pyright: reportAttributeAccessIssue=false, reportUnnecessaryIsInstance=false

from __future__ import annotations

from typing import Any, TypeAlias

from ...node import recovered
from ...protocol import Protocol, require
from ...values import Map, Set, Sort

# The types of the cluster.
Id: TypeAlias = Sort
Message: TypeAlias = Any
Timer: TypeAlias = Any
Request: TypeAlias = Any
# The role, and the classes of the inputs that it takes.
Own: TypeAlias = Sort
NodeState: TypeAlias = Any
new_node: Any = None
own_senders: Any = None
own_messages: Any = None
own_timers: Any = None
own_requests: Any = None


class Role(Protocol):
    """The nodes of one class."""

    own_nodes: Map[Own, NodeState]

    def _create_nodes(self) -> None:
        self.own_nodes = Map({node: new_node(node) for node in Own})
        super()._create_nodes()

    def _enter(self, node: Id) -> None:
        if isinstance(node, Own):
            self.own_nodes[node].me = node
        else:
            super()._enter(node)

    def _crash(self, node: Id) -> None:
        if isinstance(node, Own):
            self.own_nodes[node] = recovered(self.own_nodes[node])
        else:
            super()._crash(node)

    def broadcast(self, node: Id, message: Message) -> None:
        for to in Own:
            self.sent.add((node, to, message))
        super().broadcast(node, message)


class NoFurtherRole(Protocol):
    """Ends the chain of the layers :class:`Role`."""

    def _create_nodes(self) -> None:
        pass

    def _enter(self, node: Id) -> None:
        pass

    def _crash(self, node: Id) -> None:
        pass

    def broadcast(self, node: Id, message: Message) -> None:
        pass


class OnMessage(Protocol):
    """A node receives only what the annotations of its ``on_message`` allow."""

    def _on_message(self, node: Id, sender: Id, message: Message) -> None:
        if isinstance(node, Own):
            require(isinstance(sender, own_senders))
            require(isinstance(message, own_messages))
            self.own_nodes[node].on_message(sender, message)
        else:
            super()._on_message(node, sender, message)


class OnTimeout(Protocol):
    def _on_timeout(self, node: Id, timer: Timer) -> None:
        if isinstance(node, Own):
            require(isinstance(timer, own_timers))
            self.own_nodes[node].on_timeout(timer)
        else:
            super()._on_timeout(node, timer)


class OnRequest(Protocol):
    def _on_request(self, node: Id, request: Request) -> None:
        if isinstance(node, Own):
            require(isinstance(request, own_requests))
            self.own_nodes[node].on_request(request)
        else:
            super()._on_request(node, request)


class OnStart(Protocol):
    def _on_start(self, node: Id) -> None:
        if isinstance(node, Own):
            self.own_nodes[node].on_start()
        else:
            super()._on_start(node)


class NoHandler(Protocol):
    """Ends the chains of the handlers: a node takes no input for which it has none."""

    def _on_message(self, node: Id, sender: Id, message: Message) -> None:
        require(False)

    def _on_timeout(self, node: Id, timer: Timer) -> None:
        require(False)

    def _on_request(self, node: Id, request: Request) -> None:
        require(False)

    def _on_start(self, node: Id) -> None:
        pass


class SetOfStarted(Protocol):
    """A map has keys of one sort, so here ``started`` is a set."""

    started: Set[Id]

    def _stop_all(self) -> None:
        self.started = Set()

    def _has_started(self, node: Id) -> bool:
        return node in self.started

    def _set_started(self, node: Id, value: bool) -> None:
        if value:
            self.started.add(node)
        else:
            self.started.discard(node)


class RoleClocks(Protocol):
    """The layer :class:`~.time.Clocks` for one role."""

    def _advance(self, slow: int, quick: int, fast: frozenset[Id]) -> None:
        for node in Own:
            if node in self.started:
                self.own_nodes[node].now += quick if node in fast else slow
        super()._advance(slow, quick, fast)
