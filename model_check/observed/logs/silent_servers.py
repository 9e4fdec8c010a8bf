"""Detect that a line of a log may depend on a server whose own log is missing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, get_args

from ....spec.lang.model import sorts_of
from ....spec.lang.network import Network
from ....spec.lang.source import hints_of
from ....spec.lang.values import SubsetOf
from .json_values import index_sort_elements_by_name, strings_in_json, type_origin_and_args
from .line_matching import LogLineMatcher
from .read import LogLine

__all__ = ["find_sender_with_missing_log", "has_message_parameter"]

SOURCE_FIELDS = ("source", "src", "sender")
DESTINATION_FIELDS = ("dest", "dst", "destination", "to", "receiver", "target")


def find_sender_with_missing_log(
    search: LogLineMatcher, lines: Sequence[LogLine], line: LogLine
) -> str | None:
    """Return a server that no line is from, if this line, or an unlogged step before it, may
    receive a message from it.

    Servers are the elements of the sorts that messages name as their sources, or else of the sorts
    with quorums. Without a ``Network``, any step may read what was sent.
    """
    fields = [annotation for annotation, _ in search.execution.fields.values()]
    messages = [
        x for field in fields for kind in get_args(field) for x in _record_types_in_annotation(kind)
    ]
    sorts = {hints_of(x)[name] for x in messages for name in SOURCE_FIELDS if name in hints_of(x)}
    if messages and not sorts:
        sorts = {x.base() for x in sorts_of(search.model.protocol) if issubclass(x, SubsetOf)}
    with search.execution.universe:
        servers = [
            x
            for sort in sorts & search.model.sizes.keys()
            for x in index_sort_elements_by_name(sort)
        ]
    authors = {name for one in lines for name in _possible_authors_of_line(search, one)}
    received = list(_logged_message_arguments(search, line))
    has_network = any(type_origin_and_args(field)[0] is Network for field in fields)
    unseen = set(search.unseen or ())
    if not unseen.issuperset(search.names) and (  # or else the silent servers' steps were tried
        any(has_message_parameter(search, name) for name in unseen) or not (has_network or received)
    ):
        received.append({})
    for said in received:
        for server in sorted(set(servers) - authors):
            if all(said.get(name, server) == server for name in SOURCE_FIELDS):
                return server
    return None


def has_message_parameter(search: LogLineMatcher, action: str) -> bool:
    """Return whether an action has a parameter that is a record, as a message is."""
    return any(map(_record_types_in_annotation, _action_parameter_types(search, action).values()))


def _action_parameter_types(search: LogLineMatcher, action: str) -> dict[str, Any]:
    method = search.execution.actions.get(action)
    return {} if method is None else {x: hints_of(method)[x] for x in search.names[action]}


def _record_types_in_annotation(annotation: Any) -> list[Any]:
    return [x for x in (annotation, *get_args(annotation)) if getattr(x, "__record__", False)]


def _logged_message_arguments(search: LogLineMatcher, line: LogLine) -> Iterator[dict[str, Any]]:
    """Yield what a line says about each parameter of its actions that is a message."""
    for action in line.alternative_action_names:
        for name, annotation in _action_parameter_types(search, action).items():
            if _record_types_in_annotation(annotation):
                said = line.arguments.get(name)
                yield said if isinstance(said, dict) else {}


def _possible_authors_of_line(search: LogLineMatcher, line: LogLine) -> Iterator[str]:
    """Yield the names that may stand for the server that wrote a line: the keys of its state, the
    first argument of its step, and the destination of a message that it receives."""
    for said in line.state.values():
        if isinstance(said, dict):
            yield from (key.partition(",")[0] for key in said)
    for action in line.alternative_action_names:
        for name in search.names.get(action, ["node"])[:1]:
            if isinstance(first := line.arguments.get(name), str):
                yield first
    for said in _logged_message_arguments(search, line):
        yield from strings_in_json([said.get(name) for name in DESTINATION_FIELDS])
