"""Write the tests by which the monitor of order tells that a node has only skipped a no-op.

A skipped entry is in no output. So the monitor looks for it in the node's own log, which it knows
by its type. A node without a log must have received the no-op in a message.
"""

from __future__ import annotations

from collections.abc import Iterator
from types import NoneType
from typing import Any, get_args, get_origin

from ..node import node_types
from ..nodes.life_cycle import field_hints
from ..stored_types import alternatives
from .binding import INDEX_NAMES, Binding
from .request_data import list_parts

__all__ = ["list_no_op_messages", "list_no_op_tests"]


def list_no_op_tests(binding: Binding) -> Iterator[str]:
    """Yield for each log of the node ``x`` an expression which says that it has a no-op at
    ``index``. That counts from 1."""
    shift = getattr(binding.contract, "first_index", 1) - 1
    key = f"index + {shift}" if shift else "index"
    for name, kind in field_hints(binding.declaration.role).items():
        origin, arguments = get_origin(kind), get_args(kind)
        if origin is dict and arguments[0] is int:
            if test := _test_for_none(binding, f"x.{name}[{key}]", arguments[1]):
                yield f"({key} in x.{name} and {test})"
        elif origin is list or (origin is tuple and ... in arguments):
            if test := _test_for_none(binding, f"x.{name}[index - 1]", arguments[0]):
                yield f"(0 < index <= len(x.{name}) and {test})"


def list_no_op_messages(binding: Binding) -> Iterator[tuple[type[Any], str, str]]:
    """Yield each class of message that can be a numbered no-op, the expression which says that
    ``x`` is one, and the name of its index."""
    for message in alternatives(node_types(binding.declaration.role).message):
        ints = [name for name, x in field_hints(message).items() if x is int]
        ints = [x for x in ints if x in (*INDEX_NAMES, *(binding.entry_index or ()))] or ints
        if len(ints) == 1 and (test := _test_for_none(binding, "x", message)):
            yield message, test, ints[0]


def _test_for_none(binding: Binding, value: str, kind: Any) -> str:
    """Return the test that an entry has no command, or "" if its type cannot express that."""
    commands = {binding.contract.request, *(x.kind for x in binding.data.parts)}
    for path, part in list_parts(kind):
        cases = alternatives(part)
        if NoneType in cases and not commands.isdisjoint(cases):
            return f"{'.'.join([value, *path])} is None"
    return ""
