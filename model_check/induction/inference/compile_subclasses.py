"""Compile generated subclasses of a protocol, which the front end reads like any other class."""

from __future__ import annotations

import itertools
import linecache
import sys
from collections.abc import Mapping
from types import ModuleType

from ....spec.lang.model import sorts_of
from ....spec.lang.protocol import Protocol
from ...backends.codec import referenced_record_and_enum_classes

__all__ = ["load_source_as_module", "protocol_types_by_name"]

_numbers = itertools.count()


def protocol_types_by_name(protocol: type[Protocol]) -> dict[str, type]:
    """Return the sorts, records and enumerations that a protocol uses."""
    return {
        c.__name__: c for c in (*sorts_of(protocol), *referenced_record_and_enum_classes(protocol))
    }


def load_source_as_module(text: str, names: Mapping[str, object]) -> ModuleType:
    """Run generated source as a module that exists only in memory, with ``names`` defined."""
    name = f"inferred_{next(_numbers)}"
    file = f"<{name}>"
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    module = sys.modules[name] = ModuleType(name)
    vars(module).update({**names, "__file__": file})
    exec(compile(text, file, "exec", dont_inherit=True), vars(module))  # generated source only
    return module
