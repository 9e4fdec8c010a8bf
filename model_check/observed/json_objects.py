"""A tolerant reader for files of JSON objects: one per line, spread over lines, or in an array,
with or without trailing commas."""

from __future__ import annotations

import json
import math
import re
from codecs import BOM_UTF8
from collections.abc import Container, Iterator
from pathlib import Path
from typing import Any, Generic, TypeVar

import msgspec

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import UsageError
from ..support.json_keys import ConflictingKeyError, check_line_keys
from ..support.text_files import make_decoding_error, read_byte_lines

__all__ = ["JsonObjectReader", "encode_json"]

T = TypeVar("T")
MOST_LINES = 100_000
"""An object that spans more lines than this is assumed to be unterminated."""
STRING = re.compile(rb'"(?:[^"\\]|\\.)*"?')
"""A JSON string, which ends on its line, or the start of an unterminated one."""


def encode_json(value: object) -> bytes:
    """Encode a value for the reader. NaN and the infinities, which JSON lacks, become strings:
    msgspec would write null, which means that there is no value."""
    return msgspec.json.encode(_spell_non_finite_floats(msgspec.to_builtins(value)))


def _spell_non_finite_floats(value: Any) -> Any:
    match value:
        case dict():
            return {key: _spell_non_finite_floats(x) for key, x in value.items()}
        case list() | tuple():
            return [_spell_non_finite_floats(x) for x in value]
        case float() if not math.isfinite(value):
            return json.dumps(value)
        case _:
            return value


@dataclass(slots=True)
class JsonObjectReader(Generic[T]):
    """Iterates over the JSON objects of a file, each with the line on which it begins.

    msgspec decodes each as a ``kind``; error messages call it a ``what``. A killed program may
    leave an incomplete object. If that is the last in the file, has no final newline, and is valid
    as far as it goes, it is skipped, and ``cut`` is its line once the iteration has finished.
    A key must not have two values, unless ``used_keys`` is given and omits it.

    **Errors** UsageError, with file and line.
    """

    path: Path
    kind: type[T]
    what: str = "JSON object"
    used_keys: Container[str] | None = None
    cut: int | None = None

    def __iter__(self) -> Iterator[tuple[int, T]]:
        decode = msgspec.json.Decoder(self.kind).decode
        lines = enumerate(read_byte_lines(self.path), 1)
        array = False
        for number, line in lines:
            try:
                found = decode(line)
            except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
                pass  # the line is not exactly one object
            else:
                self._check_keys(number, line)
                yield number, found
                continue
            text = line.strip()
            if text.startswith(b"[") and not array:
                array, text = True, text[1:]
            text, depth = self._read_until_balanced(number, line, text, lines)
            if depth < 0 and array:
                array, text = False, text.rstrip(SPACE).removesuffix(b"]")
            text = text.strip(SPACE)
            if text:
                yield from ((number, x) for x in self._decode_comma_separated(number, text))

    def _check_keys(self, number: int, text: bytes) -> None:
        try:
            check_line_keys(text, self.used_keys)
        except (ConflictingKeyError, RecursionError) as error:
            raise UsageError(f"{self.path}:{number}: not a valid {self.what}: {error}") from None

    def _holds_whole_object(self, line: bytes) -> bool:
        """Return whether a line could be a top-level object, not just a part of one."""
        try:
            keys = msgspec.json.decode(line.strip(SPACE), type=dict[str, Any])
            msgspec.convert(keys, self.kind)
        except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
            return False
        return any(key in (self.used_keys or ()) for key in keys)

    def _read_until_balanced(
        self, number: int, line: bytes, text: bytes, lines: Iterator[tuple[int, bytes]]
    ) -> tuple[bytes, int]:
        """Extend the text by lines until its brackets are closed, and return it with the remaining
        depth. The text is empty if the file is truncated."""
        parts, depth = [text], _net_open_bracket_count(text)
        for _ in range(MOST_LINES):
            if depth <= 0:
                return b"\n".join(parts), depth
            following = next(lines, None)
            if following is None:
                break
            line = following[1]
            parts.append(line)
            depth += _net_open_bracket_count(line)
        whole = b"\n".join(parts)
        if (
            line.endswith(b"\n")
            or any(map(self._holds_whole_object, parts[1:]))
            or not (_is_truncated_json(whole) or _is_truncated_json(whole + b"0"))
        ):
            raise self._decoding_error(number, whole, "the value that begins here is unterminated")
        self.cut = number
        return b"", 0

    def _decode_comma_separated(self, number: int, text: bytes) -> list[T]:
        """Decode a text of objects that are separated by commas."""
        several: Any = list[self.kind]  # type: ignore[name-defined]  # known at run time
        try:
            found: list[T] = msgspec.json.decode(b"[" + text + b"]", type=several)
            self._check_keys(number, b"[" + text + b"]")
            return found
        except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
            why: object = error
        try:
            msgspec.json.decode(text, type=self.kind)
        except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
            why = error  # this message does not mention the list that we added
        raise self._decoding_error(number, text, why)

    def _decoding_error(self, number: int, text: bytes, why: object) -> UsageError:
        try:
            text.decode()
        except UnicodeDecodeError as error:
            return make_decoding_error(
                text[: error.start], text[error.start], "utf-8", self.path, number
            )
        begins = text[:30].decode(errors="ignore").splitlines()[0]
        where = "" if isinstance(why, msgspec.ValidationError) else f", in `{begins}`"
        detail = _guess_json_error_cause(text, why) or where
        return UsageError(f"{self.path}:{number}: not a valid {self.what}: {why}{detail}")


def _guess_json_error_cause(text: bytes, why: object) -> str:
    """Return the probable cause of a decoding error and its remedy; empty if unknown."""
    lacks = re.search(r"missing required field `(\w+)`", str(why))
    if lacks and (spelt := re.search(rb'"(%s)"\s*:' % lacks[1].encode(), text, re.IGNORECASE)):
        return f"; write `{spelt[1].decode()}` in lower case" if not spelt[1].islower() else ""
    if re.search(rb"(?:[ -~]\0){4}", text):
        return "; from here on the file is in UTF-16, as after `>>` of PowerShell: save it in UTF-8"
    if text.startswith(BOM_UTF8):
        return "; remove the byte-order mark that begins this line, as after joining two files"
    if text.endswith(b"\x1a"):
        return "; remove the Ctrl-Z (0x1A) with which DOS ends a file"
    if re.fullmatch(rb'(?:"?[A-Za-z_]+"?[,;\t])+"?[A-Za-z_]+"?', text):
        return "; this looks like the header of a CSV table: write a JSON object for each row"
    return ""


SPACE = b", \t\r\n"
"""The characters allowed around objects."""


def _net_open_bracket_count(line: bytes) -> int:
    """Return the number of opening brackets minus the number of closing ones."""
    bare = STRING.sub(b"", line)
    return sum(map(bare.count, (b"{", b"["))) - sum(map(bare.count, (b"}", b"]")))


def _is_truncated_json(text: bytes) -> bool:
    try:
        msgspec.json.decode(text)
    except msgspec.DecodeError as error:
        return "truncated" in str(error)
    except (UnicodeDecodeError, RecursionError):
        return False
    return False
