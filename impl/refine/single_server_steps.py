"""Check an event on one server's state, once for all worlds in which it happens.

A protocol step reads and writes one server's state, receives one message and sends some. So whether
the specification allows it does not depend on the other servers. This is verified rather than
assumed. The step runs on a state that has only this server's entries, and a mailbox that holds the
one message and cannot be iterated. A set that servers only add to, such as a history variable, is
treated like a mailbox.

If the step accesses anything else it fails, and is checked on the global state instead. If it
succeeds, it behaves the same in every state with these entries and this message. Steps that read
the clocks of other servers are checked once for all states with those clocks.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, TypeVar

from ...spec.lang.execute import Execution, map_keys, node_sort
from ...spec.lang.network import Network, SetNetwork
from ...spec.lang.protocol import Disabled, restart_hook
from ...spec.lang.values import Map, Set, elements
from .specification_oracle import Action

__all__ = ["NonLocalAccessError", "SingleServerStepChecker", "server_owning_key"]

K = TypeVar("K")
V = TypeVar("V")
M = TypeVar("M")


class NonLocalAccessError(Exception):
    """A step accessed state that does not belong to its server."""


class SingleServerMap(Map[K, V]):
    """One server's entries of a map. Operations on the whole map are refused."""

    __slots__ = ()
    __hash__ = None  # mutable

    def __eq__(self, other: object) -> bool:
        raise NonLocalAccessError

    def items(self) -> Any:
        raise NonLocalAccessError

    def entries(self) -> dict[K, V]:
        """Return the entries, for the checker's own use."""
        return self._entries


class SingleServerNetwork(Network[M]):
    """A network that shows only the received packet's messages, and collects those sent."""

    __slots__ = ("given", "out")
    __hash__ = None  # mutable

    def __init__(self, given: Sequence[M]) -> None:
        self.given = given
        self.out: set[M] = set()

    def send(self, m: M) -> None:
        self.out.add(m)

    def receive(self, m: M) -> None:
        if m not in self.given:
            raise NonLocalAccessError

    def __contains__(self, m: object) -> bool:
        if m not in self.given:
            raise NonLocalAccessError
        return True

    def __iter__(self) -> Any:
        raise NonLocalAccessError

    def __eq__(self, other: object) -> bool:
        raise NonLocalAccessError


class SingleServerSet(Set[M]):
    """A growing set that shows only the given and the added elements."""

    __slots__ = ("given", "out")
    __hash__ = None  # mutable

    def __init__(self, given: Sequence[M]) -> None:
        self.given = given
        self.out: set[M] = set()

    def add(self, x: M) -> None:
        self.out.add(x)

    def __contains__(self, x: object) -> bool:
        if x in self.out or x in self.given:
            return True
        raise NonLocalAccessError

    def __iter__(self) -> Any:
        raise NonLocalAccessError

    def __len__(self) -> int:
        raise NonLocalAccessError

    def of(self, cls: type[Any]) -> Any:
        raise NonLocalAccessError

    def discard(self, x: M) -> None:
        raise NonLocalAccessError

    def __eq__(self, other: object) -> bool:
        raise NonLocalAccessError


def server_owning_key(key: Any) -> Any:
    """Return the server that owns an entry, by default the key or its first component."""
    return key[0] if isinstance(key, tuple) else key


class SingleServerStepChecker:
    """Runs the steps of a specification on the state of a single server.

    It is ``usable`` if the whole state consists of maps keyed by server, networks that are sets,
    and sets. ``owner`` gives the server that owns a key, and ``constants`` are the fields that
    never change.
    """

    def __init__(
        self,
        execution: Execution,
        owner: Callable[[Any], Any] = server_owning_key,
        constants: Mapping[str, Any] | None = None,
    ) -> None:
        self.execution = execution
        self.owner = owner
        self.constants = dict(constants or {})
        model = execution.model
        self.networks: list[str] = []
        self.sets: list[str] = []
        self.servers: tuple[Any, ...] = ()
        self.maps: dict[str, list[Any]] = {}
        self._own: dict[tuple[Any, str], dict[str, list[Any]]] = {}
        self.usable = (
            isinstance(model.network or SetNetwork(), SetNetwork)
            and model.lengths is None
            and model.integers is None
        )
        with execution.universe:
            blank = execution.thaw(next(iter(execution.initial())))
            for name, (annotation, _) in execution.fields.items():
                value = getattr(blank, name)
                if isinstance(value, Network):
                    self.networks.append(name)
                elif isinstance(value, Set):
                    self.sets.append(name)
                elif isinstance(value, Map):
                    self.maps[name] = map_keys(annotation)
                elif name not in self.constants:
                    self.usable = False
            if self.usable and self.networks:
                self.servers = tuple(elements(node_sort(execution.protocol)))
            has_hook = restart_hook(execution.protocol) is not None
            self.usable = self.usable and bool(self.servers) and not has_hook
        self.blank = blank

    def build_single_server_state(
        self, server: Any, fields: Mapping[str, Any], given: Sequence[Any], shown: str = ""
    ) -> Any:
        """Build one server's part of these fields, as an object of the specification's class. The
        map named by ``shown``, if any, also includes the entries of other servers."""
        protocol = self.execution.protocol
        if (server, shown) not in self._own:
            self._own[server, shown] = {
                name: [k for k in keys if name == shown or self.owner(k) is server]
                for name, keys in self.maps.items()
            }
        state = protocol.__new__(protocol)
        for name, keys in self._own[server, shown].items():
            part = state.__dict__[name] = SingleServerMap.__new__(SingleServerMap)
            whole, part._entries = fields[name]._entries, {}
            for k in keys:
                part._entries[k] = whole[k]
        state.__dict__.update(self.constants)
        for name in self.networks:
            state.__dict__[name] = SingleServerNetwork(given)
        for name in self.sets:
            state.__dict__[name] = SingleServerSet(given)
        return state

    def list_map_entries_and_constants(self, state: Any) -> list[Any]:
        constants = [state.__dict__[name] for name in self.constants]
        return [*(state.__dict__[name].entries() for name in self.maps), *constants]

    def do_actions_reach_state(
        self, start: Any, server: Any, actions: Sequence[Action], end: Any, sent: frozenset[Any]
    ) -> bool:
        """Whether these actions lead from ``start`` to ``end`` and send exactly these messages.
        ``start`` is modified.

        **Errors** NonLocalAccessError, or whatever the specification raises for a missing entry.
        """
        for name, arguments in actions:
            if name == "restart":
                if arguments[0] is not server:
                    raise NonLocalAccessError
                self.reset_volatile_fields(start, server)
                continue
            try:
                self.execution.actions[name](start, *arguments)
            except Disabled:
                return False
        out = frozenset[Any]().union(
            *(start.__dict__[name].out for name in (*self.networks, *self.sets))
        )
        return out == sent and self.list_map_entries_and_constants(
            start
        ) == self.list_map_entries_and_constants(end)

    def reset_volatile_fields(self, state: Any, server: Any) -> None:
        for name, (_, persists) in self.execution.fields.items():
            if persists == "volatile":
                entries = state.__dict__[name].entries()
                initial = getattr(self.blank, name)
                for key in entries:
                    if self.owner(key) is server:
                        entries[key] = initial[key]
