"""What people's files hold, however they were written: the one place that reads text from outside.

Windows, spreadsheets and shells write the same text in other bytes. What a file marks is followed:
a byte-order mark, or the zeros that UTF-16 and UTF-32 have between the letters of ASCII, with which
each format here begins (RFC 4627, section 3). A code page marks nothing, and is never guessed: the
error names the place and the way out. Lines end as on any system.

:func:`text_of` gives a whole text, :func:`texts_of` one line after the other, and :class:`Objects`
the JSON objects of a file: one a line, over several lines, or in an array, with a comma too many.
"""

from __future__ import annotations

import codecs
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Generic, TypeVar

import msgspec

from ..spec.lang.classes import dataclass
from ..spec.lang.errors import UsageError

__all__ = [
    "Objects",
    "decoded",
    "lines_of",
    "refuse_large_trace",
    "says_more_often",
    "text_of",
    "texts_of",
    "write_text",
]

MARKS = (
    (codecs.BOM_UTF8, "utf-8-sig"),
    (codecs.BOM_UTF32_LE, "utf-32"),  # begins like that of UTF-16
    (codecs.BOM_UTF32_BE, "utf-32"),
    (codecs.BOM_UTF16_LE, "utf-16"),
    (codecs.BOM_UTF16_BE, "utf-16"),
)
ZEROS = (
    (b"0001", "utf-32-be"),
    (b"1000", "utf-32-le"),
    (b"0101", "utf-16-be"),
    (b"1010", "utf-16-le"),
)
"""Where the zeros are in the first four bytes of a text that begins with two letters of ASCII."""

PACKED = ((b"\x1f\x8b", "gzip"), (b"PK\x03\x04", "zip"), (b"BZh", "bzip2"), (b"\xfd7zXZ", "xz"))

MOST_LINES = 100_000
"""An object over more lines than this has lost its end."""

LARGEST_TRACE = 1 << 30
"""Bytes of a trace, or of the logs of one run together."""


# -------------------------------------------------------------------------------------- limits
def refuse_large_trace(paths: Sequence[Path]) -> None:
    """**Errors** UsageError if the files are too large to be held in memory; none is read."""
    with suppress(OSError):  # whoever reads them tells
        size = sum(path.stat().st_size for path in paths)
        if size > LARGEST_TRACE:
            raise UsageError(
                f"{', '.join(map(str, paths))}: {size:,} bytes, and a trace has 1 GiB at most; "
                "give the beginning of it, or record a shorter run"
            )


def says_more_often(path: Path, words: Sequence[str], most: int) -> bool:
    """Whether each of the words is in a file more than so many times. The file is not decoded, so
    that this takes a second or two for a gigabyte. **Errors** UsageError for a packed file."""
    with suppress(OSError):  # whoever reads it tells
        if path.stat().st_size <= most * sum(map(len, words)):
            return False
        with path.open("rb") as file:
            width = {"utf-16": 2, "utf-32": 4}.get(_encoding(file.peek(6)[:6], path)[:6], 1)
            counts = {("\0" * (width - 1)).join(word).encode(): 0 for word in words}
            before = b""
            while chunk := file.read(1 << 20):
                for word in counts:
                    edge = before[1 - len(word) :] + chunk[: len(word) - 1]
                    counts[word] += chunk.count(word) + edge.count(word)
                if min(counts.values()) > most:
                    return True
                before = chunk
    return False


# ---------------------------------------------------------------------------------------- text
def text_of(path: Path) -> str:
    """The text of a file, its lines ended by a newline.

    **Errors** UsageError, with the file, and the line where there is one.
    """
    try:
        data = path.read_bytes()
    except OSError as error:
        raise UsageError(f"{path}: {error.strerror or error}") from None
    return decoded(data, path)


def write_text(path: Path, text: str, mode: str = "w", *, folders: bool = False) -> None:
    """Write a file in UTF-8, after the ``folders`` that lead to it. **Errors** UsageError."""
    try:
        if folders:
            path.parent.mkdir(parents=True, exist_ok=True)
        with path.open(mode, encoding="utf-8") as file:
            file.write(text)
    except OSError as error:
        raise UsageError(f"{path}: {error.strerror or error}") from None


def decoded(data: bytes, path: Path) -> str:
    """The text that these bytes of a file are. **Errors** UsageError, with file and line."""
    encoding = _encoding(data[:6], path)
    try:
        text = data.decode(encoding)
    except UnicodeDecodeError as error:
        raise _no_text(data[: error.start], data[error.start], encoding, path) from None
    return text.replace("\r\n", "\n").replace("\r", "\n")


def lines_of(path: Path) -> Iterator[bytes]:
    """The lines of a file, in UTF-8 and with what ends them, one after the other. Whether they are
    UTF-8 is for the caller to find out, who sees what is there, by :func:`decoded`.

    **Errors** UsageError, with the file.
    """
    encoding = "utf-8"
    try:
        with path.open("rb") as file:
            start = file.read(4096)
            encoding = _encoding(start[:6], path)
            file.seek(0)
            if encoding.startswith("utf-8") and (b"\r" not in start or b"\n" in start):
                file.seek(len(codecs.BOM_UTF8) if encoding == "utf-8-sig" else 0)
                yield from file
                return
        with path.open(encoding=encoding) as text:
            yield from map(str.encode, text)
    except OSError as error:
        raise UsageError(f"{path}: {error.strerror or error}") from None
    except UnicodeError as error:
        raise UsageError(f"{path}: this is no text in {encoding.upper()}: {error}") from None


def texts_of(path: Path) -> Iterator[str]:
    """The lines of a file as texts. **Errors** UsageError, with file and line."""
    for number, line in enumerate(lines_of(path), 1):
        try:
            yield line.decode()
        except UnicodeDecodeError as error:
            if line.endswith(b"\n") or error.end < len(line):
                raise _no_text(
                    line[: error.start], line[error.start], "utf-8", path, number
                ) from None
            yield line[: error.start].decode()  # cut off within a letter


def _encoding(start: bytes, path: Path) -> str:
    for mark, packing in PACKED:
        if start.startswith(mark):
            raise UsageError(f"{path}: this is packed by {packing}; unpack it first")
    for mark, encoding in MARKS:
        if start.startswith(mark):
            return encoding
    zeros = bytes(b"01"[x > 0] for x in start[:4])
    return next((encoding for where, encoding in ZEROS if where == zeros), "utf-8")


def _no_text(before: bytes, byte: int, encoding: str, path: Path, first: int = 1) -> UsageError:
    """``before`` is what precedes the byte, from line ``first`` on."""
    if not encoding.startswith("utf-8"):
        return UsageError(f"{path}: this is no text in {encoding.upper()}, as which it begins")
    line = first + before.count(b"\n")
    return UsageError(
        f"{path}:{line}: this is no text in UTF-8 (byte {byte:#04x} after "
        f"`{before[-12:].splitlines()[-1].decode(errors='replace') if before else ''}`). If the "
        "file is in a code page of Windows, write it anew: "
        f"iconv -f WINDOWS-1252 -t UTF-8 {path.name} > utf8-{path.name}"
    )


# ------------------------------------------------------------------------------------- objects
T = TypeVar("T")

STRING = re.compile(rb'"(?:[^"\\]|\\.)*"?')
"""A string of JSON, which ends on its line; or what is there of one."""


@dataclass(slots=True)
class Objects(Generic[T]):
    """The JSON objects of a file, each with the line on which it begins.

    Each is made a ``kind``, by msgspec; ``what`` it is to be, errors say. A program that is killed
    leaves the beginning of an object. If that is the last of a file, has no end of line, and is cut
    off and not wrong, it is left out, and ``cut`` is its line once all others have been read.

    **Errors** UsageError, with file and line.
    """

    path: Path
    kind: type[T]
    what: str = "JSON object"
    cut: int | None = None

    def __iter__(self) -> Iterator[tuple[int, T]]:
        decode = msgspec.json.Decoder(self.kind).decode
        lines = enumerate(lines_of(self.path), 1)
        array = False
        for number, line in lines:
            try:
                found = decode(line)
            except (msgspec.DecodeError, UnicodeDecodeError, RecursionError):
                pass  # there is more or less than one object here
            else:
                yield number, found
                continue
            text = line.strip()
            if text.startswith(b"[") and not array:
                array, text = True, text[1:]
            text, depth = self._whole(number, line, text, lines)
            if depth < 0 and array:
                array, text = False, text.rstrip(SPACE).removesuffix(b"]")
            text = text.strip(SPACE)
            if text:
                yield from ((number, x) for x in self._several(number, text))

    def _whole(
        self, number: int, line: bytes, text: bytes, lines: Iterator[tuple[int, bytes]]
    ) -> tuple[bytes, int]:
        """The text with the lines that belong to it, and how many brackets it leaves open; nothing
        if the file is cut off before it ends."""
        parts, depth = [text], _depth(text)
        for _ in range(MOST_LINES):
            if depth <= 0:
                return b"\n".join(parts), depth
            following = next(lines, None)
            if following is None:
                break
            line = following[1]
            parts.append(line)
            depth += _depth(line)
        whole = b"\n".join(parts)
        if line.endswith(b"\n") or not (_truncated(whole) or _truncated(whole + b"0")):
            raise self._wrong(number, whole, "what begins here has no end")
        self.cut = number
        return b"", 0

    def _several(self, number: int, text: bytes) -> list[T]:
        """The objects of a text that has commas between them."""
        several: Any = list[self.kind]  # type: ignore[name-defined]  # known when it runs
        try:
            found: list[T] = msgspec.json.decode(b"[" + text + b"]", type=several)
            return found
        except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
            why: object = error
        try:
            msgspec.json.decode(text, type=self.kind)
        except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
            why = error  # it does not speak of a list that nobody wrote
        raise self._wrong(number, text, why)

    def _wrong(self, number: int, text: bytes, why: object) -> UsageError:
        try:
            text.decode()
        except UnicodeDecodeError as error:
            return _no_text(text[: error.start], text[error.start], "utf-8", self.path, number)
        begins = text[:30].decode(errors="ignore").splitlines()[0]
        where = "" if isinstance(why, msgspec.ValidationError) else f", in `{begins}`"
        return UsageError(f"{self.path}:{number}: this is no {self.what}: {why}{where}")


SPACE = b", \t\r\n"
"""What may stand around objects."""


def _depth(line: bytes) -> int:
    """How many brackets more are opened than closed."""
    bare = STRING.sub(b"", line)
    return sum(map(bare.count, (b"{", b"["))) - sum(map(bare.count, (b"}", b"]")))


def _truncated(text: bytes) -> bool:
    try:
        msgspec.json.decode(text)
    except msgspec.DecodeError as error:
        return "truncated" in str(error)
    except (UnicodeDecodeError, RecursionError):
        return False
    return False
