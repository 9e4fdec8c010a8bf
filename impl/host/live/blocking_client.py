"""A blocking client of the nodes that ``ballotproof run`` starts."""

from __future__ import annotations

import asyncio
import dataclasses
import json
from collections.abc import Awaitable, Mapping, Sequence
from enum import Enum
from os import PathLike
from pathlib import Path
from typing import Any, Literal, TypeVar

from ...address import Address, format_server_name
from ..serial_executor import SerialExecutor
from ..transport.cluster_identity import ClusterIdentity
from ..transport.security import TlsContexts
from .client import Client, InvalidKeyOrValue, validate_key_or_value
from .cluster_folder import DEFAULT_FOLDER, read_cluster_file
from .history_file import record_call
from .wire import VALUE_LENGTH, Call

__all__ = ["ClusterClient", "connect"]

T = TypeVar("T")


class ClusterClient:
    """Makes one call at a time. Nodes are named ``s1``, ``s2`` and so on. A request is a value of
    the node's request type, or its JSON form; outputs are returned in their JSON form.

    **Errors** NoAnswer after ``timeout`` seconds; ValueError for a call that the node rejects.
    """

    def __init__(
        self,
        addresses: Sequence[Address],
        security: TlsContexts,
        cluster: str | None = None,
        timeout: float = 10.0,
    ) -> None:
        self.names = [format_server_name(n) for n in range(len(addresses))]
        self.addresses, self.security, self.cluster = addresses, security, cluster
        self.history: str | PathLike[str] | None = None
        """A file to which requests and answers are appended, for ``ballotproof linearize``."""
        self._client = Client(addresses, security, timeout, ClusterIdentity(cluster))

    def request(self, request: object, to: str = "s1") -> Any:
        """Send a request, at most once, and return the node's reply, or else its next output."""
        return self.call("ask", to, json.dumps(_to_json(request)))

    def submit(self, request: object, to: str = "s1") -> None:
        """Send a request, at most once, and return when the node has handled it and synced."""
        self.call("request", to, json.dumps(_to_json(request)))

    def outputs(self, of: str = "s1") -> list[Any]:
        """Return a node's outputs since it last started, up to the latest thousand."""
        return list(self.call("outputs", of))

    def put(self, name: str, value: str) -> None:
        """Write a register of Multi-Paxos or Raft, exactly once."""
        self._wait_for(self._client.write(name, value))

    def get(self, name: str) -> str | None:
        """Read a register of Multi-Paxos or Raft, linearizably."""
        return self._wait_for(self._client.read(name))

    def call(
        self,
        name: Literal["request", "ask", "outputs"],
        to: str,
        text: str = "",
        syntax: Literal["json", "typed"] = "json",
    ) -> Any:
        """Make a call of :mod:`.request_host`."""
        if to not in self.names:
            raise InvalidKeyOrValue(f"there is no node {to!r}; use {', '.join(self.names)}")
        validate_key_or_value("request", text, VALUE_LENGTH)
        call = Call(self._client.name, 0, name, syntax, text, self.cluster)
        with record_call(None if name == "outputs" else self.history, text) as results:
            answer = self._wait_for(self._client.call_once(self.names.index(to), call))
            if answer.value is not None:
                results.append(answer.value)
        return None if answer.value is None else json.loads(answer.value)

    def _wait_for(self, call: Awaitable[T]) -> T:
        async def call_and_close() -> T:
            try:
                return await call
            finally:
                await self._client.close()

        try:
            asyncio.get_running_loop()
        except RuntimeError:
            pass
        else:  # as in a notebook
            with SerialExecutor() as thread:
                return thread.submit(asyncio.run, call_and_close()).result()
        return asyncio.run(call_and_close())


def connect(data: str | PathLike[str] = DEFAULT_FOLDER, timeout: float = 10.0) -> ClusterClient:
    """Return a client of the local cluster in this folder. **Errors** InvalidUsage."""
    found = read_cluster_file(Path(data))
    security = found.load_credentials(Path(data), None)
    return ClusterClient(found.addresses, security, found.cluster, timeout)


def _to_json(value: Any) -> Any:
    """Return the JSON form of a request. The node checks it against its types."""
    fields = getattr(value, "_fields", None) or getattr(value, "__struct_fields__", None)
    if dataclasses.is_dataclass(value):
        fields = [f.name for f in dataclasses.fields(value)]
    if fields is not None:
        return {"is": type(value).__name__} | {x: _to_json(getattr(value, x)) for x in fields}
    match value:
        case Enum():
            return value.name
        case None | int() | str():
            return value
        case bytes():
            return value.decode(errors="surrogateescape")
        case Mapping() if "is" in value:
            return {key: _to_json(x) for key, x in value.items()}
        case Mapping():
            return _to_json([*value.items()])
        case list() | tuple() | set() | frozenset():
            return [*map(_to_json, value)]
        case _:
            raise InvalidKeyOrValue(f"a request cannot contain a {type(value).__name__}")
