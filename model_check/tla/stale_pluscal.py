"""Detect a PlusCal algorithm and a translation that no longer belong together.

The translator writes two checksums into ``BEGIN TRANSLATION``. That of the translation is verified
as TLC does. That of the algorithm is taken of the translator's syntax tree after translating, which
we do not build. Instead we use that the translator copies expressions: each statement of the
algorithm must have a counterpart in the translation. Deleted or moved statements go unnoticed, and
so do changes of declarations, definitions, ``with``, ``either``, calls and fairness, unless they
bring in a new literal.

**Source** ``pcal/Validator.java`` and ``pcal/PcalTLAGen.java`` of tlaplus/tlaplus.
"""

from __future__ import annotations

import re
import zlib
from collections import Counter
from collections.abc import Iterator
from itertools import islice, pairwise

from .comments import find_end_of_comment

__all__ = ["describe_stale_translation"]

TRANSLATION = re.compile(
    r"\\\* BEGIN TRANSLATION\s+\(\s*ch(?:ec)?ksum\(p(?:lus)?cal\)\s*"
    r'(?:=\s*"(?P<algorithm>\w*)"|\\in\s*STRING)\s*/\\\s*ch(?:ec)?ksum\(tla\+?\)\s*'
    r'(?:=\s*"(?P<checksum>\w*)"|\\in\s*STRING)\s*\).*\n(?P<text>(?s:.*?))^.*END\s+TRANSLATION',
    re.MULTILINE,
)
ALGORITHM = re.compile(r"--(?:fair\s+)?algorithm\b")
TOKEN = re.compile(
    r'\\\*.*|\(\*|"(?:[^"\\\n]|\\.)*"|:\s*[-+]|fair\s*\+|:=|/\\|\\/|\\[a-zA-Z]+|<<|>>|\|\||\|?->|'
    r"[<>/=]=|=[<>]|\w+|\S"
)
OPERATORS = frozenset({"+", "-", "*", "%", "<", ">", "<=", ">=", "#", "/=", "=", ":="})
STATEMENT_ENDS = frozenset({";", "||", "end", "else", "elsif", "or", "then", "do"})
KEYWORDS = {"assert": "Assert", "print": "PrintT", "await": "", "when": ""}
"""The operator to which each statement applies its expression."""
CONDITIONS = frozenset({"if", "elsif", "while"})
BRACKETS = {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}
END_OF_EXPRESSION = r"(?=$|/\\ |\\/ |[\w,\]])"


def describe_stale_translation(text: str) -> str | None:
    """Return a warning if the algorithm or its translation has certainly been edited."""
    translation, algorithm = TRANSLATION.search(text), ALGORITHM.search(text)
    if translation is None or algorithm is None:
        return None
    checksum = zlib.crc32(translation["text"].replace("\n", "").encode())
    if translation["checksum"] not in (None, f"{checksum:x}"):
        return "the TLA+ translation of the PlusCal algorithm has changed since it was generated"
    if translation["algorithm"] is not None and _algorithm_differs(text, algorithm, translation):
        return "the PlusCal algorithm has changed since its last translation"
    return None


def _algorithm_differs(text: str, start: re.Match[str], translation: re.Match[str]) -> bool:
    source = list(_tokenize(text[start.end() :]))
    macros = [name for word, name in pairwise(source) if word == "macro"]
    if any(source.count(name) == 1 for name in macros):
        return False  # the text of an unused macro is not translated
    if "end" in source and (ends := [i for i, x in enumerate(source) if x == "algorithm"]):
        source = source[: ends[0]]
    elif source[1:2] == ["{"]:
        source = source[: _index_of_closing_brace(source) + 1]
    target = list(_tokenize(translation["text"]))
    literals = _operator_literal_pairs(
        ["is" if x == "=" else x for x in source]
    )  # `=` of a declaration
    if not set(_operator_literal_pairs(target)).issuperset(literals):
        return True
    copied = "".join(f"{word} " for word in _normalise(target)).replace("[ self ] ", "")
    return any(
        len(list(islice(re.finditer(f" (?={pattern})", copied), needed))) < needed
        for pattern, needed in Counter(_statement_patterns(source)).items()
    )


def _statement_patterns(source: list[str]) -> Iterator[str]:
    """Yield regular expressions for the normalised translation of each statement."""
    parameters: list[str] = []  # of the current macro
    assigned: set[str] = set()  # each counts once, since assignments joined by || are merged
    is_c_syntax = source[1:2] == ["{"]
    for i, word in enumerate(source):
        if source[i - 1] in ("end", ".") or source[i + 1 : i + 2] == ["|->"]:
            continue  # the end of a statement, or a field
        if word in ("macro", "procedure", "process"):
            named = _expression_at(source, i + 3) if word == "macro" else []
            parameters = [name for name in named if name != ","]
        elif word == ":=":
            value = _expression_at(source, i + 1)
            yield from _patterns_between_replaced_names(
                ["=", *value], parameters, END_OF_EXPRESSION
            )
            if (variable := _assigned_variable(source, i)) not in assigned:
                assigned.add(variable)
                yield from _patterns_between_replaced_names([variable], parameters, r"[=\[] ")
        elif word in KEYWORDS:
            call = [KEYWORDS[word], *_expression_at(source, i + 1)]
            yield from _patterns_between_replaced_names(call, parameters, END_OF_EXPRESSION)
        elif word in CONDITIONS:
            test = _expression_at(source, i + 1 + is_c_syntax)
            if _normalise(test) != ["TRUE"]:  # the translator omits the test of an endless loop
                yield from _patterns_between_replaced_names(["IF", *test, "THEN"], parameters, "")
        elif word == "goto" and i + 1 < len(source):
            label = re.escape(source[i + 1].strip('"'))
            yield rf'(?:=|\|->) "{label}(?:_\w*)?" '  # after a call, it is the return address


def _patterns_between_replaced_names(
    tokens: list[str], parameters: list[str], following: str
) -> Iterator[str]:
    """Yield a pattern for each run of tokens between the names that the translator replaces."""
    replaced = "|".join(map(re.escape, ["self", *_normalise(parameters)]))
    text = "".join(f"{word} " for word in _normalise(tokens))
    *parts, last = re.split(rf"(?<![^ ])(?:\[ (?:{replaced}) \]|{replaced}) ", text)
    yield from (re.escape(part) for part in parts if part)
    if last:
        yield re.escape(last) + following


def _expression_at(tokens: list[str], start: int) -> list[str]:
    depth = 0
    for i in range(start, len(tokens)):
        depth += BRACKETS.get(tokens[i], 0)
        if depth < 0 or (not depth and tokens[i] in STATEMENT_ENDS and tokens[i - 1] != "."):
            return tokens[start:i]
    return []


def _assigned_variable(tokens: list[str], assignment: int) -> str:
    """Return ``x`` of an assignment such as ``x[i].f := e``."""
    depth = 0
    for i in range(assignment - 1, 0, -1):
        depth += BRACKETS.get(tokens[i], 0)
        if not depth and re.match(r"\w", tokens[i]) and tokens[i - 1] != ".":
            return tokens[i]
    return ""


def _normalise(tokens: list[str]) -> list[str]:
    """Remove what the translator may add: primes, parentheses and the suffixes of names."""
    kept = (token for token in tokens if token not in ("", "'", "(", ")"))
    return [token if token[0] in '"_' else token.split("_")[0] for token in kept]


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


def _operator_literal_pairs(tokens: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each operator that is followed by a literal, with that literal."""
    for operator, operand in pairwise(token for token in tokens if token != "("):
        if operator in OPERATORS and (operand[0] in '"0123456789' or operand in ("TRUE", "FALSE")):
            yield operator.removeprefix(":"), operand
