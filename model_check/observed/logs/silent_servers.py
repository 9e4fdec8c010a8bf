"""Detect that a line of a log may depend on a server whose own log is missing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, get_args

from ....spec.lang.network import Network
from ....spec.lang.source import hints_of
from .json_values import elements_by_name, strings_in, type_origin_and_args
from .line_matching import TraceValidator
from .read import LogLine

__all__ = ["find_silent_server", "has_message_parameter"]


def find_silent_server(
    search: TraceValidator, lines: Sequence[LogLine], line: LogLine
) -> str | None:
    """Return a server that no line is from, if this line may receive a message from it.

    Servers are the elements of the sorts of the messages' ``source`` fields.
    """
    sorts = {
        hints_of(message)["source"]
        for annotation, _ in search.execution.fields.values()
        if type_origin_and_args(annotation)[0] is Network
        for message in _record_types(get_args(annotation)[0])
        if "source" in hints_of(message)
    }
    with search.execution.universe:
        servers = [x for sort in sorts & search.model.sizes.keys() for x in elements_by_name(sort)]
    authors = {name for one in lines for name in _possible_authors(search, one)}
    silent = sorted(set(servers) - authors)
    for said in _received_messages(search, line):
        for server in silent:
            if said.get("source", server) == server != said.get("dest"):
                return server
    return None


def has_message_parameter(search: TraceValidator, action: str) -> bool:
    """Return whether an action has a parameter that is a record, as a message is."""
    method = search.execution.actions.get(action)
    return method is not None and any(map(_record_types, hints_of(method).values()))


def _record_types(annotation: Any) -> list[Any]:
    return [x for x in (annotation, *get_args(annotation)) if getattr(x, "__record__", False)]


def _received_messages(search: TraceValidator, line: LogLine) -> Iterator[dict[str, Any]]:
    """Yield what a line says about each parameter of its actions that is a message."""
    for action in line.steps:
        if action in search.execution.actions:
            hints = hints_of(search.execution.actions[action])
            for name in search.names[action]:
                if any("source" in hints_of(kind) for kind in _record_types(hints[name])):
                    yield line.arguments.get(name) or {}


def _possible_authors(search: TraceValidator, line: LogLine) -> Iterator[str]:
    """Yield the names that may stand for the server that wrote a line: the keys of its state, the
    first argument of its step, and the destination of a message that it receives."""
    for said in line.state.values():
        if isinstance(said, dict):
            yield from (key.partition(",")[0] for key in said)
    for action in line.steps:
        for name in search.names.get(action, ["node"])[:1]:
            if isinstance(first := line.arguments.get(name), str):
                yield first
    for said in _received_messages(search, line):
        yield from strings_in(said.get("dest"))
