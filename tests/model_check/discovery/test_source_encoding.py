"""A source file in another encoding: the error names it, shows the line, and says the way out."""

from pathlib import Path

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang.errors import SpecError

TEXT = '''
from ballotproof.spec.lang import *


class Light(Protocol):
    """Never turns grün."""

    red: bool

    def init(self) -> None:
        self.red = True

    @action
    def stay(self) -> None:
        self.red = True
'''


@pytest.mark.parametrize("written", ["latin-1", "cp1252"])
def test_a_code_page(written: str, tmp_path: Path) -> None:
    letter, text = ("ü", TEXT) if written == "latin-1" else ("€", TEXT.replace("ü", "€"))
    file = tmp_path / "light.py"
    file.write_bytes(text.encode(written))
    with pytest.raises(SpecError) as raised:
        find_models(str(file))
    message = str(raised.value).replace(str(tmp_path), "")
    assert message.startswith("/light.py:6:22: error[BP705]: this file is not in UTF-8")
    assert f"it has the byte {letter.encode(written)[0]:#x}\n" in message
    assert "Never turns gr\ufffdn." in message
    assert raised.value.advice.startswith("save the file as UTF-8")

    file.write_bytes(f"# coding: {written}\n{text}".encode(written))
    assert [f.model.protocol.__name__ for f in find_models(str(file))] == ["Light"]


def test_a_stray_nul_is_not_taken_for_utf_16(tmp_path: Path) -> None:
    file = tmp_path / "stray.py"
    file.write_bytes(b"# one\n# t\0wo\n")
    with pytest.raises(SpecError, match=r"stray\.py:2:4: .* a NUL byte"):
        find_models(str(file))


@pytest.mark.parametrize(
    ("data", "expected"),
    [
        (b"# caf\xe9\n", r":1:6: .* the byte 0xe9"),
        (b"\xef\xbb\xbf\n\n# \xe9\n", r":3:3: .* the byte 0xe9"),
        (b"# coding: klingon\n", r":1:1: .* unknown encoding: klingon"),
    ],
)
def test_the_cause_is_named(data: bytes, expected: str, tmp_path: Path) -> None:
    (file := tmp_path / "wrong.py").write_bytes(data)
    with pytest.raises(SpecError, match=expected):
        find_models(str(file))


def test_utf_16(tmp_path: Path) -> None:
    file = tmp_path / "wide.py"
    file.write_text(TEXT, encoding="utf-16")
    with pytest.raises(SpecError, match="it seems to be in UTF-16") as raised:
        find_models(str(file))
    assert raised.value.advice.startswith("save the file as UTF-8")


def test_what_windows_writes(tmp_path: Path) -> None:
    file = tmp_path / "marked.py"
    file.write_bytes(TEXT.replace("\n", "\r\n").encode("utf-8-sig"))
    assert [f.model.protocol.__name__ for f in find_models(str(file))] == ["Light"]
