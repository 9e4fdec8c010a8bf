"""Write the files that users ask for, without ever damaging one that is there.

:func:`write_file` writes a temporary file and renames it, so a full disk or a kill leaves the old
file whole. It replaces only the same kind of output of ballotproof. Any other file needs
``--force``, and is kept as ``NAME.bak``.
"""

from __future__ import annotations

import os
import re
import shutil
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import count
from pathlib import Path
from tempfile import TemporaryFile

from ...spec.lang.errors import UsageError

__all__ = ["append_to_file", "forcing", "make_writable_folder", "refuse_foreign_file", "write_file"]

SIGNATURES = {
    "page": r'<!DOCTYPE html>\n(.*\n)*?(<main class="ballotproof">|<h1>Not linearizable</h1>)',
    "drawing": r'<svg xmlns="[^"]*" class="ballotproof"',
    "figure": r'<svg xmlns="[^"]*" width="[\d.]+pt" height="[\d.]+pt" viewBox="-2.5 -2 '
    r"|% Needs \\usepackage\{tikz.*\n\\begin\{tikzpicture\}\[x=1pt, y=-1pt",
    "table of costs": r"costs in simulated runs,|% Costs in simulated runs\. ",
    "trace": r'\{\n "#meta": \{\n(  .*\n)*?  "(tool": "ballotproof |module": ")',
    "replay module": r"---- MODULE .*\n.*, one behaviour: TLC shows it again",
    "replay configuration": r"INIT ReplayInit\nNEXT ReplayNext\n",
    "JUnit": r'<\?xml .*\n<testsuites tests="\d+" failures="\d+" errors="\d+" time="[\d.]+"'
    r'( />|>\n  <testsuite tests="\d+" failures="\d+" errors="\d+" time="[\d.]+" name=)',
    "SARIF": r'\{\n  "\$schema": .*\n(.*\n){5} *"name": "ballotproof"',
    "code quality": r'\[\]\n\Z|\[\n  \{\n.*\n *"type": "issue",\n *"categories": \[\n *"Bug Risk"',
    "summary": r"## ballotproof: .*\n\n\| \| model \|",
    "lemma graph": r"\S+\n(  .*\n)*?  \S+ \(claimed\)\n"
    r'|digraph ".*" \{\n  rankdir=LR;\n  node \[shape=box\];\n'
    r"|<svg .*\n<title>.*: which lemma supports which</title>"
    r'|\[\n \{\n  "proof": .*\n  "goals": ',
    "query": r"; .*, of .*\n; lemmas: .*; expected: unsat\n",
}
"""How each kind of output begins. A kind that is missing here is never replaced without --force."""

EDITABLE = {"figure", "replay module", "replay configuration"}
"""People go on editing these, so a copy of the old file is kept."""

ANNOTATED = {"page", "drawing"}
"""These are replaced often and edited seldom. They end with a checksum, which shows an edit."""

STAMP_NS, STAMPS = 100, 100_000
"""The other kinds include JSON, which has no comments. Their checksum is in the last ten
milliseconds of the modification time, at the resolution of NTFS. Any other writer changes that."""

HEAD_BYTES = 1 << 18
"""Enough for the signature that lies deepest, in a lemma graph with hundreds of lemmas."""

DESCRIPTOR_FOLDERS = ("/dev", "/dev/fd", "/proc/self/fd")

_forced: list[bool] = []


@contextmanager
def forcing() -> Iterator[None]:
    """Within the block, write as ``--force`` does, on every thread."""
    _forced.append(True)
    try:
        yield
    finally:
        _forced.pop()


def refuse_foreign_file(path: Path) -> None:
    """Refuse, before the work starts, a file that no output may replace. **Errors** UsageError."""
    with _naming_errors(path):
        if not (_forced or _is_stream(path)) and (old := _read_head(path)) and not _kind_of(old):
            raise _make_refusal(path)


def write_file(
    path: Path, text: str, *, folders: bool = False, force: bool = False, is_own: bool = False
) -> Path | None:
    """Write a file in UTF-8, and return the copy that was kept of the old one, if any.

    ``folders`` creates its parents. With ``is_own``, the caller has found that any file at this
    path is ballotproof's. **Errors** UsageError; the old file is then unchanged.
    """
    data = text.encode(errors="backslashreplace")
    with _naming_errors(path):
        if _is_stream(path):
            with path.open("ab") as stream:  # as in ``--html /dev/stdout >> log``
                stream.write(data)
            return None
        if _kind_of(data[:HEAD_BYTES]) in ANNOTATED:
            data += _make_checksum_line(data)
        keeps_copy = False
        if not is_own and (old := _read_head(path)) and not _has_contents(path, data):
            kind = _kind_of(old)
            is_same_kind = kind is not None and kind == _kind_of(data[:HEAD_BYTES])
            if not (is_same_kind or force or _forced):
                raise _make_refusal(path)
            keeps_copy = not is_same_kind or kind in EDITABLE or _is_edited(path, kind)
        if folders:
            path.parent.mkdir(parents=True, exist_ok=True)
        target = Path(os.path.realpath(path)) if path.is_symlink() else path
        return _replace(target, data, keeps_copy=keeps_copy)


def append_to_file(path: Path, text: str) -> None:
    """Add to a file that other programs add to as well. **Errors** UsageError."""
    with _naming_errors(path):
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a", encoding="utf-8", errors="backslashreplace") as file:
            file.write(text)


def make_writable_folder(folder: Path) -> None:
    """Create a folder and check that it is writable. **Errors** UsageError."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
        TemporaryFile(dir=folder).close()
    except OSError as error:
        raise UsageError(f"cannot write to {folder}: {error.strerror}") from error


def _replace(path: Path, data: bytes, *, keeps_copy: bool) -> Path | None:
    draft, copy = path.with_name(f".ballotproof-{os.urandom(6).hex()}.tmp"), None
    try:
        with draft.open("xb") as file:
            if path.exists():
                path.open("ab").close()  # a rename would ignore that it is read-only
                shutil.copymode(path, draft)
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        written = draft.stat().st_mtime_ns
        stamped = written - (written - _compute_stamp_ns(data)) % (STAMP_NS * STAMPS)
        with suppress(PermissionError):  # as on a share whose files all have one owner
            os.utime(draft, ns=(written, stamped))
        if keeps_copy:
            names = (f"{path.name}{f'.{i}' if i > 1 else ''}.bak" for i in count(1))
            copy = next(x for x in map(path.with_name, names) if not os.path.lexists(x))
            try:
                copy.hardlink_to(path)  # needs no space, and the name never lacks a file
            except OSError:  # the file system has no hard links
                path.rename(copy)
        draft.replace(path)
    finally:
        draft.unlink(missing_ok=True)
    return copy


def _is_stream(path: Path) -> bool:
    """Whether this is a pipe or a device, or a name such as ``/dev/stdout`` for an open file."""
    return path.exists() and (not path.is_file() or str(path.parent) in DESCRIPTOR_FOLDERS)


def _read_head(path: Path) -> bytes:
    if not path.exists():
        return b""
    with path.open("rb") as file:
        return file.read(HEAD_BYTES)


def _has_contents(path: Path, data: bytes) -> bool:
    """Compare a file with the data, whatever line ends an editor or git has given it."""
    is_near = path.stat().st_size <= 2 * len(data)
    return is_near and path.read_bytes().replace(b"\r\n", b"\n") == data


def _make_checksum_line(data: bytes) -> bytes:
    return b"<!-- checksum %08x -->\n" % zlib.crc32(data.replace(b"\r\n", b"\n"))


def _compute_stamp_ns(data: bytes) -> int:
    return zlib.crc32(data) % STAMPS * STAMP_NS


def _is_edited(path: Path, kind: str | None) -> bool:
    if kind not in ANNOTATED:
        return path.stat().st_mtime_ns % (STAMP_NS * STAMPS) != _compute_stamp_ns(path.read_bytes())
    data = path.read_bytes().replace(b"\r\n", b"\n")
    return not data.endswith(_make_checksum_line(data[: -len(_make_checksum_line(b""))]))


def _kind_of(head: bytes) -> str | None:
    text = head.decode("utf-8-sig", "replace").replace("\r\n", "\n")
    return next((kind for kind, start in SIGNATURES.items() if re.match(start, text)), None)


def _make_refusal(path: Path) -> UsageError:
    return UsageError(
        f"{path} exists, and is not such an output of ballotproof; name another file, or add "
        f"--force to replace it and keep it as {path.name}.bak"
    )


@contextmanager
def _naming_errors(path: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise UsageError(f"{path}: {error.strerror or error}") from None
