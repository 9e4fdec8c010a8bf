"""Recover the source of classes that were typed at the interactive Python prompt.

Before 3.13 Python discards it, but the line editor's history has it. A text is accepted as a
method's source only if it compiles to exactly the method's code, because the history also holds
earlier versions and drops empty and repeated lines.
"""

from __future__ import annotations

import linecache
import re
import sys
import warnings
from collections.abc import Callable, Iterator
from contextlib import suppress
from types import CodeType
from typing import Any

__all__ = ["find_class_inputs", "recover_method_source"]

CLASS = re.compile(r"^(?:@.*\n)*class\b.*\n(?:[\s#)].*\n)*", re.MULTILINE)
"""Matches a class statement in text without empty lines."""

_names: dict[str, str] = {}


def find_class_inputs(name: str) -> Iterator[str]:
    """Yield the inputs that define a class of this name, latest first, as ``linecache`` files."""
    for text in reversed(_prompt_history()):
        if re.search(rf"\bclass\s+{re.escape(name)}\b", text):
            file = _names.setdefault(text, f"<prompt {len(_names) + 1}>")
            linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
            yield file


def recover_method_source(method: Callable[..., Any]) -> None:
    """Set a method's file name to the input in which it was typed, if that can be found."""
    import __future__  # noqa: PLC0415  # imported as an ordinary module

    old = method.__code__
    flags = old.co_flags & __future__.annotations.compiler_flag
    for file in find_class_inputs(old.co_qualname.partition(".")[0]):
        with suppress(SyntaxError), warnings.catch_warnings(action="ignore"):
            codes = [compile("".join(linecache.getlines(file)), file, "exec", flags, True)]
            for code in codes:  # the list grows during iteration
                if code == old:  # the comparison ignores the file name
                    method.__code__ = code
                    return
                codes += [x for x in code.co_consts if isinstance(x, CodeType)]


def _prompt_history() -> list[str]:
    kept = getattr(linecache, "_interactive_cache", {}).values()  # from Python 3.13.3 on
    found = ["".join(entry[2]) for entry in kept]
    if not found and (editor := sys.modules.get("readline")):
        lines = map(editor.get_history_item, range(1, editor.get_current_history_length() + 1))
        found = CLASS.findall("".join(f"{line}\n" for line in lines if line))
    return found
