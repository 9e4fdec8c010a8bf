"""A streaming parser for EDN as Jepsen writes its histories: a sequence of maps, or a list of them.

**Source** github.com/edn-format/edn. Other forms that Clojure prints are accepted too (ratios,
namespaced maps, ``#object[...]``). Keywords, symbols, characters and tagged elements become a
:class:`.values.Symbol` with a canonical text. So does ``1.0``, which in EDN differs from ``1``. A
string must end on its line, as Clojure writes it.

We have our own parser because histories have millions of events: the maintained Python library,
edn_format 0.8, takes 0.6 ms per event, thirty times as long.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

import msgspec

from .values import MapValue, SetValue, Symbol, Value, format_value

__all__ = ["CLOSING", "TOKEN", "EdnMapReader", "EdnSyntaxError"]


class EdnSyntaxError(ValueError):
    """The text is not valid EDN. ``line`` is the location of the error."""

    def __init__(self, line: int, why: str) -> None:
        super().__init__(why)
        self.line = line


TOKEN = re.compile(
    r"""
    "(?:[^"\\]|\\.)*"?              # a string; without its end, the rest of the line
  | ;.*                             # a comment
  | \#_ | \#\{ | \#(?=") | [][(){}]
  | \\(?:[^\s,()[\]{}";]+|.)        # a character
  | [^\s,()[\]{}";]+                # all that has no blank and no bracket
    """,
    re.VERBOSE,
)
CLOSING = {"[": "]", "(": ")", "{": "}", "#{": "}"}
ESCAPE = re.compile(r"\\(?:u([0-9a-fA-F]{4})|([0-7]{1,3})|(.))")
ESCAPED = {"t": "\t", "r": "\r", "n": "\n", "b": "\b", "f": "\f", "\\": "\\", '"': '"', "'": "'"}
INTEGER = re.compile(r"([+-]?(?:0|[1-9][0-9]*))N?")
FLOATING = re.compile(r"[+-]?(?:0|[1-9][0-9]*)(?:\.[0-9]*)?(?:[eE][+-]?[0-9]+)?")
OTHER = re.compile(
    r"""
    \\.+                                # a character
  | [+-]?[0-9]+/[0-9]+ | [+-]?[0-9.eE+-]+M | 0x[0-9a-f]+    # other numbers
  | [^\W\d][^"]* | [:*!?$%&=<>+.'|/-][^"]*    # a symbol, a keyword
  | \#\#(?:Inf|-Inf|NaN)
    """,
    re.VERBOSE,
)

MAX_CACHED_ATOMS = 10_000
"""Parsed atoms are cached up to this number, since keywords and small numbers recur."""

MAX_NESTING = 200


class _UnclosedCollection(msgspec.Struct):
    """An opening token, its line, and the elements read so far. A tag is treated as a collection
    that ends after its first element."""

    opened: str
    line: int
    inside: list[Value]
    closing: str


@dataclass(slots=True)
class EdnMapReader:
    """Iterates over the maps of a text, yielding each one's first line and its alternating keys and
    values.

    If the text ends inside a map without a final newline, that map is skipped, and ``cut`` is its
    line once the iteration has finished.

    **Errors** EdnSyntaxError, also for a top-level element that is not a map.
    """

    lines: Iterable[str]
    cut: int | None = None

    def __iter__(self) -> Iterator[tuple[int, list[Value]]]:
        stack: list[_UnclosedCollection] = []
        known: dict[str, Value] = {"nil": None, "true": True, "false": False}
        line = ""
        for number, line in enumerate(self.lines, 1):
            for token in TOKEN.findall(line):
                if token in known:
                    value = known[token]
                elif token in CLOSING or (token[0] == "#" and token[:2] != "##"):
                    stack.append(_UnclosedCollection(token, number, [], CLOSING.get(token, "")))
                    if len(stack) > MAX_NESTING:
                        raise EdnSyntaxError(number, f"nesting is deeper than {MAX_NESTING}")
                    continue
                elif token in "])}":
                    frame = _pop_collection(stack, token, number)
                    if frame.opened == "{" and _pop_tags_if_top_level_map(stack):
                        if len(frame.inside) % 2:
                            raise _map_key_without_value_error(frame)
                        yield frame.line, frame.inside
                        continue
                    if not (stack or frame.inside):
                        continue  # the list of all maps
                    value = _build_collection_value(frame)
                elif token[0] == ";":
                    continue
                elif token[0] == '"':
                    if not _is_terminated_string(token):
                        if line.endswith("\n"):
                            raise EdnSyntaxError(number, "a string is unterminated")
                        stack.append(_UnclosedCollection(token, number, [], '"'))
                        break
                    value = _parse_string(token, number)
                else:
                    value = _parse_atom(token, number)
                    if len(known) < MAX_CACHED_ATOMS:
                        known[token] = value
                _append_element(stack, value, number)
        around = stack[:1] if stack and stack[0].opened in "[(" else []
        if around and around[0].inside:
            raise EdnSyntaxError(
                around[0].line, f"{format_value(around[0].inside[0])} is not a map"
            )
        if len(stack) > len(around):
            begun = stack[len(around)].line
            if line.endswith("\n") or any(_is_event(x) for frame in stack for x in frame.inside):
                raise EdnSyntaxError(begun, "the value that begins here is unterminated")
            self.cut = begun


def _is_event(value: Value) -> bool:
    """Return whether a value looks like an event, perhaps with a tag. Inside an unterminated map,
    it shows that the map is not the last one."""
    text = format_value(value)
    return isinstance(value, MapValue | Symbol) and "process: " in text and "type: " in text


def _pop_tags_if_top_level_map(stack: list[_UnclosedCollection]) -> bool:
    """Return whether a map that has just ended is a top-level one, not a value inside another.

    A top-level map is enclosed by at most one list, and by tags, which are closed here.
    """
    size = len(stack)
    while size and not stack[size - 1].closing and stack[size - 1].opened != "#_":
        size -= 1
    if size > 1 or (size == 1 and stack[0].opened not in "[("):
        return False
    del stack[size:]
    return True


def _pop_collection(
    stack: list[_UnclosedCollection], token: str, number: int
) -> _UnclosedCollection:
    if not stack or stack[-1].closing != token:
        what = f"; {stack[-1].opened} of line {stack[-1].line} is open" if stack else ""
        raise EdnSyntaxError(number, f"{token} closes nothing{what}")
    return stack.pop()


def _append_element(stack: list[_UnclosedCollection], value: Value, number: int) -> None:
    """Add an element to the innermost open collection, closing any tags before it."""
    while stack and not stack[-1].closing:
        tag = stack.pop().opened
        if tag == "#_":
            return
        value = Symbol(f"{tag} {format_value(value)}")
    if not stack:
        raise EdnSyntaxError(number, f"{format_value(value)} is not a map")
    stack[-1].inside.append(value)


def _build_collection_value(frame: _UnclosedCollection) -> Value:
    if frame.opened == "#{":
        return SetValue(tuple(sorted(frame.inside, key=format_value)))
    if frame.opened != "{":
        return tuple(frame.inside)
    if len(frame.inside) % 2:
        raise _map_key_without_value_error(frame)
    pairs = zip(frame.inside[::2], frame.inside[1::2], strict=True)
    items = {format_value(name): (name, value) for name, value in pairs}
    if 2 * len(items) < len(frame.inside):
        raise EdnSyntaxError(frame.line, "two keys of a map are the same")
    return MapValue(tuple(items[name] for name in sorted(items)))


def _map_key_without_value_error(frame: _UnclosedCollection) -> EdnSyntaxError:
    return EdnSyntaxError(
        frame.line, f"the key {format_value(frame.inside[-1])} of a map has no value"
    )


def _is_terminated_string(string: str) -> bool:
    """Return whether a string token ends with an unescaped quote."""
    inside = string[1:-1]
    slashes = len(inside) - len(inside.rstrip("\\"))
    return len(string) > 1 and string[-1] == '"' and slashes % 2 == 0


def _parse_string(token: str, number: int) -> str:
    def decode_escape(found: re.Match[str]) -> str:
        code, octal, letter = found.groups()
        if letter is None:
            return chr(int(code, 16) if code else int(octal, 8))
        if letter not in ESCAPED:
            raise EdnSyntaxError(number, f"unknown escape sequence \\{letter}")
        return ESCAPED[letter]

    inside = token[1:-1]
    return ESCAPE.sub(decode_escape, inside) if "\\" in inside else inside


def _parse_atom(token: str, number: int) -> Value:
    if found := INTEGER.fullmatch(token):
        return int(found[1])
    if FLOATING.fullmatch(token):
        value = float(token)
        return Symbol(str(value)) if value.is_integer() else value
    if OTHER.fullmatch(token):
        return Symbol(token)
    raise EdnSyntaxError(number, f"{token} is not an EDN value")
