"""The paths that keep large modules fast give the same trees, spans and errors as the plain one.

Each is made to apply to small texts, and compared with a parse without it.
"""

import random
from dataclasses import fields, is_dataclass
from pathlib import Path

import pytest

from ballotproof.model_check.tla import syntax as s
from ballotproof.model_check.tla.errors import TlaError
from ballotproof.model_check.tla.syntax import large_literals, long_lines
from ballotproof.model_check.tla.syntax import parse as parser

ROOT = Path(__file__).parents[4]
MODULES = sorted([*ROOT.glob("benchmarks/peers/*.tla"), *ROOT.glob("tests/*/tla/modules/*.tla")])


def dump(x):
    """Include the fields that equality ignores."""
    if is_dataclass(x):
        return type(x).__name__, [dump(getattr(x, f.name)) for f in fields(x)]
    return [*map(dump, x)] if isinstance(x, tuple | list) else x


def outcome(text):
    try:
        return dump(parser.parse(text, "It.tla"))
    except TlaError as error:
        return error.message, error.span


def module(body):
    return f"---- MODULE It ----\n{body}\n===="


@pytest.fixture
def wrap_everything(monkeypatch):
    def wrap(width):
        monkeypatch.setattr(long_lines, "LONGEST", 0)
        monkeypatch.setattr(long_lines, "WIDTH", width)

    return wrap


@pytest.mark.parametrize("file", MODULES, ids=lambda file: file.stem)
def test_a_wrapped_module_has_the_same_tree(file, wrap_everything):
    text = file.read_text(encoding="utf-8")
    expected = outcome(text)
    wrap_everything(1)
    assert outcome(text) == expected


@pytest.mark.parametrize(
    "body",
    [
        'A == <<"a, b /\\\\ c", "é, 😀", 1+2*3>> (* d, e *) \\* f, g\n\\* h\nB == A',
        "A == /\\ a = {1, 2} \\/ b\n     /\\ IF c THEN \\/ d, e",
        "A == /\\ IF c THEN \\/ d /\\ f(1, 2)\n                  \\/ e ELSE g\n     /\\ h",
        "A == x \\in \\/ a + b\n           \\/ c\nB == [] /\\ a\n        /\\ b",
        "A == a (+) /\\ b\n           /\\ c",
        'A == "😀😀" = IF a THEN /\\ b = 1 \\/ c\n                        /\\ d ELSE e',
        "A == {1, 2, 3, 4} \\cup a \\cap b",
        "A ==\t<<1,\t2>>\\o<<3>>",
    ],
)
def test_wrapping_keeps_strings_comments_and_junction_lists(body, wrap_everything):
    expected = outcome(module(body))
    for width in range(1, 8):
        wrap_everything(width)
        found = outcome(module(body))
        if isinstance(expected, tuple):  # an error is underlined to the end of its wrapped line
            assert (found[0], found[1].line) == (expected[0], expected[1].line)
        else:
            assert found == expected


def test_the_parser_gets_no_long_line(monkeypatch):
    given, run = [], parser.run_parser
    monkeypatch.setattr(parser, "run_parser", lambda text: given.append(text) or run(text))
    chain = " /\\ ".join(f'x = "{i}" /\\ f[{i}]' for i in range(2_000))
    body = parser.parse(module(f"A == {chain}"), "It.tla")[0].definitions[0].body
    assert (body.name, len(body.args), body.at.end_line) == ("/\\", 4_000, 2)
    assert max(map(len, given[0].split(b"\n"))) < 2 * long_lines.WIDTH


def test_a_text_that_is_read_in_chunks_has_the_same_tree(monkeypatch):
    text = module('A == <<"é∧é", x ∧ y>>\n' * 20)
    expected = outcome(text)
    for size in (5, 16):
        monkeypatch.setattr(parser, "CHUNK_BYTES", size)
        assert outcome(text) == expected


def draw_literal(draw, depth):
    def space():
        return draw.choice(["", "", " ", "\n", "\n  "])

    if depth == 0:
        return draw.choice(["0", "17", "-3", '"a, b"', '""', "TRUE", "Nat", "n1", "x_y"])
    items = [draw_literal(draw, draw.randrange(depth)) for _ in range(draw.randrange(4))]
    opening, closing = draw.choice([("<<", ">>"), "{}", "[]"] if items else [("<<", ">>"), "{}"])
    if opening == "[":
        items = [f"f{i} |->{space()}{x}" for i, x in enumerate(items)]
    return opening + space() + f"{space()},{space()}".join(items) + space() + closing


STRAY = [
    ",",
    "]",
    "}",
    ">>",
    "<<",
    "[",
    " 1 ",
    "a |-> ",
    "IF",
    "WF_",
    "+",
    "-",
    "\t",
    "\\",
    "é",
    "_x",
    "(* c *)",
]


def test_large_literals_have_the_same_tree(monkeypatch):
    """Half of the texts are damaged: they have the same tree too, or are refused too."""
    draw, read = random.Random(0), 0
    for number in range(600):
        data = draw_literal(draw, 3)
        if number % 2:
            cut = draw.randrange(len(data))
            data = data[:cut] + draw.choice(STRAY) + data[cut + draw.randrange(2) :]
        text = module(f"\\* c\nA == {data}{draw.choice(['', '[1]', ' = B'])} \\* d\nB == {{}}")
        monkeypatch.setattr(large_literals, "SHORTEST", 1 << 30)
        expected = outcome(text)
        monkeypatch.setattr(large_literals, "SHORTEST", 5)
        found = outcome(text)
        assert (
            found == expected or isinstance(found, tuple) is isinstance(expected, tuple) is True
        ), text
        read += not number % 2 and any(large_literals.find_large_literals(text, "It.tla"))
    assert read > 250


def test_a_long_chain_needs_no_recursion():
    body = parser.parse_expression("\n + ".join(["1"] * 5_000))
    assert (body.name, body.args[1]) == ("+", s.Number(1))
