"""Generate the functions by which the :mod:`.clauses` read a protocol's requests and outputs."""

from __future__ import annotations

import linecache
import sys
from itertools import count
from types import GenericAlias, ModuleType, NoneType
from typing import Any

from ..stored_types import alternatives
from ..values import record
from .binding import Binding
from .no_ops import list_no_op_messages, list_no_op_tests
from .request_data import Part, Path, type_at

__all__ = ["define_accessors", "load_text"]

_numbers = count(1)


def define_accessors(
    binding: Binding, field: str | None, parts: list[Part], types: dict[str, Any]
) -> dict[str, Any]:
    """Return the type ``Command``, and functions that follow the paths of a binding, with a text
    for the front end. A command of several parts is a record of them."""
    shift = 1 - getattr(binding.contract, "first_index", 1)

    def follow(path: Path | None, offset: int = 0) -> str:
        return "1" if path is None else ".".join(["x", *path]) + (f" + {offset}" if offset else "")

    def combine(values: list[str], outer: str = "") -> str:
        return f"{outer}({', '.join(values)})" if values[1:] else values[0]

    targets, compared = [follow(x.target) for x in parts], binding.data.compared
    carried = [type_at(binding.output, x.target) for x in parts]
    data = tuple(type_at(binding.output, x) for x in compared)
    names = {**types, "Command": parts[0].kind, "Carried": carried[0], "record": record}
    names["Data"] = GenericAlias(tuple, data) if data[1:] else data[0]
    text, command, carried_type = "", combine(targets, "Command"), "Carried"
    if parts[1:]:
        names |= {f"Part{i}": x.kind for i, x in enumerate(parts)}
        fields = "".join(f"    part_{i}: Part{i}\n" for i, _ in enumerate(parts))
        text, carried_type = f"@record\nclass CommandParts:\n{fields}", "Command | None"
        text += "Command = CommandParts\n"  # the user may have a class of that name
        wider = [i for i, x in enumerate(parts) if x.kind != carried[i]]
        if tests := [f"isinstance({targets[i]}, Part{i})" for i in wider]:
            command += f" if {' and '.join(tests)} else None"
    optional = [targets[i] for i, x in enumerate(carried) if NoneType in alternatives(x)]
    is_command = " or ".join(f"{x} is not None" for x in optional)
    index_of_no_op = "0"
    for i, (message, test, index) in enumerate(list_no_op_messages(binding)):
        names[f"NoOp{i}"] = message
        found = f"{follow((index,), shift)} if isinstance(x, NoOp{i}) and {test}"
        index_of_no_op = f"{found} else {index_of_no_op}"
    accessors = {
        "command_in": ("Submit", "Command", combine([follow(x.source) for x in parts], "Command")),
        "command_of": ("Applied", carried_type, command),
        "data_of": ("Applied", "Data", combine([*map(follow, compared)])),
        "has_command": ("Applied", "bool", is_command or "True"),
        "index_of": ("Applied", "int", follow(binding.entry_index, shift)),
        "index_of_snapshot": ("Restored", "int", follow(binding.snapshot_index, shift)),
        "index_of_no_op": ("Message", "int", index_of_no_op),
        "applied_count_of": ("Server", "int", follow((field,) if field else None)),
        "stores_no_op": ("Server, index: int", "bool", " or ".join(list_no_op_tests(binding))),
    }
    text += "".join(
        f"def {name}(x: {given}) -> {result}:\n    return {body or False}\n"
        for name, (given, result, body) in accessors.items()
    )
    module = load_text(text, names)
    return {name: getattr(module, name) for name in ("Command", *accessors)}


def load_text(text: str, names: dict[str, Any]) -> ModuleType:
    """Run generated code as a module whose source the front end can read."""
    module = ModuleType(f"contract_{next(_numbers)}")
    module.__file__ = file = f"<{module.__name__}>"
    sys.modules[module.__name__] = module
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    vars(module).update(names)
    exec(compile(text, file, "exec", dont_inherit=True), vars(module))  # its names are of fields
    return module
