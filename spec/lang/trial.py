"""A cluster on a simulated clock, in which a *promise* tries out what some node code is for.

A promise is a function that takes a `Trial`. It is named in ``COMPANIONS``, and ``check`` calls it
for every variant: after a random past of faults, and once the cluster has caught up.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from inspect import getdoc
from typing import Any, Protocol, TypeVar

__all__ = ["CannotTry", "Trial", "state_promise"]

T = TypeVar("T")


class CannotTry(Exception):
    """This trial says nothing about the promise, for example since no further node may fail.
    An argument names a case that the variant itself has refused, which is then a gap."""


class Trial(Protocol):
    """Messages take at most a tenth of an election timeout, unless their link is cut."""

    @property
    def nodes(self) -> Mapping[Any, Any]:
        """The nodes that are up, by their names. A promise only reads them."""
        ...

    @property
    def members(self) -> Collection[Any]:
        """The names of those that must catch up. A variant may stop serving a removed server."""
        ...

    @property
    def sent(self) -> Sequence[tuple[Any, Any, Any]]:
        """The sender, the recipient and the content of each message so far."""
        ...

    def pick(self, options: Iterable[T]) -> T:
        """Choose at random. **Errors** CannotTry if there is no option."""
        ...

    def requests(self, node: Any, kind: type[T]) -> list[T]:
        """Return the requests of a class that clients may send to a node."""
        ...

    def request(self, node: Any, request: Any) -> None: ...

    def has_replied(self, node: Any) -> bool:
        """Whether a node has replied since its latest request."""
        ...

    def restart(self, node: Any) -> None: ...

    def cut(self, links: Iterable[tuple[Any, Any]]) -> None:
        """From now on, lose the messages of just these pairs of a sender and a recipient."""

    def load(self, nodes: Iterable[Any], allows: Callable[[Any], bool]) -> None:
        """From now on, clients send these nodes requests of a random subset of all the classes that
        they take. Each request is sent only if the promise ``allows`` it at that moment."""

    def fork(self) -> Trial:
        """Return a copy of the cluster, to see what a request would do."""
        ...

    def wait(self, ms: int) -> None: ...

    def wait_for(
        self, is_met: Callable[[], object], ms: int, retry: Callable[[], None] | None = None
    ) -> bool:
        """Return whether something is true within this time. ``retry`` is called now and then."""
        ...

    def expect(self, holds: object, otherwise: str) -> None:
        """End the trial as a failure unless something holds. The text says what has happened."""


def state_promise(promise: Callable[[Trial], None]) -> str:
    """Return the first paragraph of its docstring, on one line."""
    return " ".join((getdoc(promise) or promise.__name__).partition("\n\n")[0].split())
