"""Detect a PlusCal algorithm and a translation that no longer belong together.

The translator writes two checksums into ``BEGIN TRANSLATION``. That of the translation is verified
as TLC does. That of the algorithm is taken of the translator's syntax tree, which we do not build.
Instead we use that the translator copies expressions: an operator with an operand that occurs in
the algorithm and not in the translation shows a change. Other changes go unnoticed.

**Source** ``pcal/Validator.java`` of tlaplus/tlaplus.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterator
from itertools import pairwise

from .comments import find_end_of_comment

__all__ = ["describe_stale_translation"]

TRANSLATION = re.compile(
    r"\\\* BEGIN TRANSLATION\s+\(\s*ch(?:ec)?ksum\(p(?:lus)?cal\)\s*"
    r'(?:=\s*"(?P<algorithm>\w*)"|\\in\s*STRING)\s*/\\\s*ch(?:ec)?ksum\(tla\+?\)\s*'
    r'(?:=\s*"(?P<checksum>\w*)"|\\in\s*STRING)\s*\).*\n(?P<text>(?s:.*?))^.*END\s+TRANSLATION',
    re.MULTILINE,
)
ALGORITHM = re.compile(r"--(?:fair\s+)?algorithm\b")
TOKEN = re.compile(r'\\\*.*|\(\*|"(?:[^"\\\n]|\\.)*"|:\s*[-+]|fair\s*\+|:=|[-+*%<>=#/\\|]+|\w+|\S')
OPERATORS = frozenset({"+", "-", "*", "%", "<", ">", "<=", ">=", "#", "/=", "=", ":="})


def describe_stale_translation(text: str) -> str | None:
    """Return a warning if the algorithm or its translation has certainly been edited."""
    translation, algorithm = TRANSLATION.search(text), ALGORITHM.search(text)
    if translation is None or algorithm is None:
        return None
    if translation["algorithm"] is not None and _algorithm_differs(text, algorithm, translation):
        return "the PlusCal algorithm has changed since its last translation"
    checksum = zlib.crc32(translation["text"].replace("\n", "").encode())
    if translation["checksum"] not in (None, f"{checksum:x}"):
        return "the TLA+ translation of the PlusCal algorithm has changed since it was generated"
    return None


def _algorithm_differs(text: str, start: re.Match[str], translation: re.Match[str]) -> bool:
    source = list(_tokenize(text[start.end() :]))
    macros = [name for word, name in pairwise(source) if word == "macro"]
    if any(source.count(name) == 1 for name in macros):
        return False  # the text of an unused macro is not translated
    copied = set(_literal_operands(list(_tokenize(translation["text"]))))
    if "end" in source and (ends := [i for i, x in enumerate(source) if x == "algorithm"]):
        source = source[: ends[0]]
    elif source[1:2] == ["{"]:
        source = source[: _index_of_closing_brace(source)]
    source = ["is" if word == "=" else word for word in source]  # in a declaration it is not copied
    return not copied.issuperset(_literal_operands(source))


def _index_of_closing_brace(tokens: list[str]) -> int:
    depth = 0
    for i, token in enumerate(tokens):
        depth += (token == "{") - (token == "}")
        if token == "}" and not depth:
            return i
    return 0


def _tokenize(text: str) -> Iterator[str]:
    """Yield the tokens outside comments, up to the end of the enclosing comment."""
    position = 0
    while found := TOKEN.search(text, position):
        position = found.end()
        if found[0].endswith("*") and text.startswith(")", position):
            return
        if found[0] == "(*":
            position = find_end_of_comment(text, found.start()) or len(text)
        elif not found[0].startswith("\\*"):
            yield found[0]


def _literal_operands(tokens: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each operator that is followed by a literal, with that literal."""
    for operator, operand in pairwise(token for token in tokens if token != "("):
        if operator in OPERATORS and (operand[0] in '"0123456789' or operand in ("TRUE", "FALSE")):
            yield operator.removeprefix(":"), operand
