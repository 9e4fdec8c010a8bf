"""Client operations on a shared object, and histories of them.

A history contains only what clients observe: calls, responses and their order. A call without a
response may have taken effect at any time since, or may never take effect.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass

from .values import Value, format_value

__all__ = ["APPENDING", "GIVE_BACK", "RETURN_NOTHING", "History", "Operation", "Value"]

GIVE_BACK = frozenset({"read", "dequeue"})
"""The operations that return a value, which may be None."""

RETURN_NOTHING = frozenset({"write", "append", "enqueue"})
"""The operations whose response only confirms that they were done."""

APPENDING = frozenset({"append", "enqueue"})
"""The operations that keep the current contents and add something at the end."""


@dataclass(frozen=True, slots=True)
class Operation:
    """One call by one client.

    ``name`` is the object's method (``read``, ``write``, ``cas``, ``enqueue``, ``dequeue``), and
    ``key`` selects a part of the object, if it has parts. ``called`` and ``returned`` are positions
    in the history, not times: only their order matters. ``returned`` and ``result`` are None if
    there was no response; ``result`` may also be None after a response.

    **Errors** ValueError if the response does not come after the call.
    """

    client: Hashable
    name: str
    argument: Value
    called: int
    returned: int | None = None
    result: Value = None
    key: Value = None

    def __post_init__(self) -> None:
        if self.returned is not None and self.returned <= self.called:
            raise ValueError(f"{self}: the answer does not come after the call")

    @property
    def pending(self) -> bool:
        """Whether the call has no response."""
        return self.returned is None

    def __str__(self) -> str:
        what = [] if self.key is None else [format_value(self.key)]
        what += (
            []
            if self.argument is None and self.name not in RETURN_NOTHING
            else [format_value(self.argument)]
        )
        call = f"{self.name}({', '.join(what)})"
        if self.pending:
            return f"{call}, not answered"
        given_back = self.result is not None or self.name in GIVE_BACK
        return f"{call} = {format_value(self.result)}" if given_back else call


@dataclass(frozen=True, slots=True)
class History:
    """Operations in the order of their calls. A client waits for a response before its next call;
    one that gives up waiting continues under another name."""

    operations: tuple[Operation, ...]

    @classmethod
    def of(cls, operations: Iterable[Operation]) -> History:
        """Build a history from operations in any order.

        **Errors** ValueError if two events share a position, or a client has two calls open.
        """
        found = sorted(operations, key=lambda op: op.called)
        places = [op.called for op in found]
        places += [op.returned for op in found if op.returned is not None]
        if len(set(places)) != len(places):
            raise ValueError("two events of a history have the same position")
        busy: dict[Hashable, Operation] = {}
        for op in found:
            before = busy.get(op.client)
            if before is not None and (before.returned is None or before.returned > op.called):
                raise ValueError(f"client {op.client} calls {op} before {before} has returned")
            busy[op.client] = op
        return cls(tuple(found))

    def __len__(self) -> int:
        return len(self.operations)

    def __iter__(self) -> Iterator[Operation]:
        return iter(self.operations)

    @property
    def clients(self) -> tuple[Hashable, ...]:
        """The clients, in the order of their first calls."""
        return tuple(dict.fromkeys(op.client for op in self.operations))

    @property
    def returns(self) -> Sequence[int]:
        """The positions of the responses, in order."""
        return sorted(op.returned for op in self.operations if op.returned is not None)

    def until(self, position: int) -> History:
        """Return the prefix that ends with the event at ``position``: later calls are omitted, and
        operations with later responses are pending."""
        return History(
            tuple(
                op
                if op.returned is not None and op.returned <= position
                else Operation(op.client, op.name, op.argument, op.called, key=op.key)
                for op in self.operations
                if op.called <= position
            )
        )
