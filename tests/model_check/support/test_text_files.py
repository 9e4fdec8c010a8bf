"""Files as people have them: each way to write a text gives the text, or an error that names the
cause."""

from __future__ import annotations

import codecs
import os
import sys
from pathlib import Path
from typing import Any

import pytest

from ballotproof.model_check.observed.json_objects import JsonObjectReader
from ballotproof.model_check.support import text_files
from ballotproof.model_check.support.text_files import read_byte_lines, read_text
from ballotproof.spec.lang.errors import UsageError

TEXT = '{"a": "Zürich", "b": [1, {"c": "]}"}]}\n\n{"a": 2}\n{"a": 3}\n'
OBJECTS: list[tuple[int, dict[str, Any]]] = [
    (1, {"a": "Zürich", "b": [1, {"c": "]}"}]}),
    (3, {"a": 2}),
    (4, {"a": 3}),
]

WRITTEN = {
    "a byte-order mark": codecs.BOM_UTF8 + TEXT.encode(),
    "UTF-16, little end first": codecs.BOM_UTF16_LE + TEXT.encode("utf-16-le"),
    "UTF-16, big end first": codecs.BOM_UTF16_BE + TEXT.encode("utf-16-be"),
    "UTF-16 without a mark": TEXT.encode("utf-16-le"),
    "UTF-16 without a mark, big end first": TEXT.encode("utf-16-be"),
    "UTF-32": TEXT.encode("utf-32"),
    "UTF-32 without a mark": TEXT.encode("utf-32-be"),
    "lines of Windows": TEXT.replace("\n", "\r\n").encode(),
    "lines of Windows in UTF-16": TEXT.replace("\n", "\r\n").encode("utf-16"),
    "lines of old Macs": TEXT.replace("\n", "\r").encode(),
    "no end of the last line": TEXT.rstrip().encode(),
}


@pytest.mark.parametrize("data", WRITTEN.values(), ids=WRITTEN)
def test_one_text_in_other_bytes(tmp_path: Path, data: bytes) -> None:
    path = tmp_path / "file"
    path.write_bytes(data)
    assert read_text(path).rstrip() == TEXT.rstrip()
    assert b"".join(read_byte_lines(path)).decode().split() == TEXT.split()
    assert list(JsonObjectReader(path, dict[str, Any])) == OBJECTS


@pytest.mark.parametrize(
    ("text", "lines"),
    [
        ('[{"a": 1}, {"a": 2}]', [1, 1]),
        ('[{"a": 1}, {"a": 2},]', [1, 1]),
        ('[\n  {"a": 1},\n  {"a": 2}\n]\n', [2, 3]),
        ('[\n  {"a": 1},\n  {"a": 2},\n]\n', [2, 3]),
        ('[{"a": 1},\n{"a": 2}]\n', [1, 2]),
        ('{"a": 1},\n{"a": 2},\n', [1, 2]),
        ('[\n {\n  "a": 1\n },\n {\n  "a": 2\n }\n]\n', [2, 5]),
        ('{\n  "a": 1\n}\n{\n  "a": 2\n}\n', [1, 4]),
        ('\n\n{"a": 1}\n  \n{"a": 2}\n\n', [3, 5]),
    ],
)
def test_objects_stand_as_they_like(tmp_path: Path, text: str, lines: list[int]) -> None:
    path = tmp_path / "file"
    path.write_text(text, encoding="utf-8")
    assert list(JsonObjectReader(path, dict[str, int])) == [
        (lines[0], {"a": 1}),
        (lines[1], {"a": 2}),
    ]


@pytest.mark.parametrize(
    ("data", "said"),
    [
        (
            '{"a": 1}\n{"a": "Zürich"}\n'.encode("latin-1"),
            ":2: this is no text in UTF-8 (byte 0xfc",
        ),
        (
            b'{"a": 1}\n{"a": 1,}\n',
            ":2: not a valid JSON object: JSON is malformed: trailing comma",
        ),
        (b'{"a": 1}\n{"a": [1\n{"a": 1}\n', ":2: not a valid JSON object: the value that begins"),
        (b'{"a": 1}\n7\n', ":2: not a valid JSON object: Expected `object`, got `int`"),
        (b"\x1f\x8b\x08", ": this is packed by gzip; unpack it first"),
        (codecs.BOM_UTF16_LE + b'{\0"\0a\0"\0\0\xd8}\0', ": this is no text in UTF-16"),
    ],
)
def test_what_is_wrong_is_named(tmp_path: Path, data: bytes, said: str) -> None:
    path = tmp_path / "file"
    path.write_bytes(data)
    with pytest.raises(UsageError) as error:
        list(JsonObjectReader(path, dict[str, Any]))
    assert str(error.value).startswith(f"{path}{said}")


def test_a_code_page_is_not_guessed(tmp_path: Path) -> None:
    path = tmp_path / "file.py"
    path.write_bytes("a = 1\n# Zürich\n".encode("cp1252"))
    with pytest.raises(UsageError, match=r":2: .* after `# Z`.*iconv -f WINDOWS-1252"):
        read_text(path)


def test_an_object_that_is_cut_off_is_left_out(tmp_path: Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(b'[\n{"a": 1},\n{"a": "\xc3')
    found = JsonObjectReader(path, dict[str, Any])
    assert list(found) == [(2, {"a": 1})]
    assert found.cut == 3


@pytest.mark.skipif(sys.platform == "win32", reason="needs /dev")
@pytest.mark.parametrize("read", [read_text, lambda path: [*read_byte_lines(path)]])
def test_an_endless_device_is_refused_at_the_limit(read, monkeypatch):
    monkeypatch.setattr(text_files, "LARGEST_TRACE", 1 << 20)
    with pytest.raises(UsageError, match="has not ended after 1 GiB"):
        read(Path("/dev/zero"))


@pytest.mark.skipif(sys.platform == "win32", reason="needs /dev")
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_pipe_is_read_like_a_file(encoding):
    reader, writer = os.pipe()
    os.write(writer, TEXT.encode(encoding))
    os.close(writer)
    assert b"".join(read_byte_lines(Path(f"/dev/fd/{reader}"))) == TEXT.encode()
    os.close(reader)
