"""EDN is read as it was written: any value, with any blanks, over any lines."""

from __future__ import annotations

from hypothesis import given, settings
from hypothesis import strategies as st

from ballotproof.model_check.observed.history.edn import EdnMapReader, EdnSyntaxError
from ballotproof.model_check.observed.history.values import (
    MapValue,
    SetValue,
    Symbol,
    Value,
    format_value,
)

NAMES = st.from_regex(r"[a-z*!?<>=][a-z0-9*!?<>=.-]{0,5}", fullmatch=True).filter(
    lambda x: x not in ("nil", "true", "false")
)
TEXTS = st.text(st.characters(exclude_categories=["Cs", "Cc", "Zl", "Zp"]), max_size=5)


def quoted(text: str) -> str:
    slashes = text.replace("\\", "\\\\")
    return '"' + slashes.replace('"', '\\"') + '"'


ATOMS = st.one_of(
    st.sampled_from([(None, "nil"), (True, "true"), (False, "false")]),
    st.integers().map(lambda x: (x, str(x))),
    st.integers().map(lambda x: (x, f"{x}N")),
    st.sampled_from([(0.5, "0.5"), (-1.25, "-125e-2"), (Symbol("2.0"), "2.0")]),
    NAMES.map(lambda x: (Symbol(f":{x}"), f":{x}")),
    TEXTS.map(lambda x: (x, quoted(x))),
    st.sampled_from([(Symbol("\\a"), "\\a"), (Symbol("\\newline"), "\\newline")]),
)
"""Values, each with a way to write it."""

BLANKS = st.sampled_from([" ", ", ", "\n", " ; so\n", " #_ skipped ", "  #_{:a [1]} "])


@st.composite
def elements(draw: st.DrawFn, depth: int = 3) -> tuple[Value, str]:
    kind = draw(st.sampled_from(["atom", "atom", "vector", "list", "map", "set", "tag"]))
    if depth == 0 or kind == "atom":
        atom: tuple[Value, str] = draw(ATOMS)
        return atom
    if kind == "tag":
        value, text = draw(elements(depth - 1))
        return Symbol(f"#a/b {format_value(value)}"), f"#a/b {text}"
    inside = draw(
        st.lists(
            elements(depth - 1), max_size=3, unique_by=lambda x: (format_value(x[0]), kind == "map")
        )
    )
    blank = draw(BLANKS)
    if kind == "map":
        found = [(name, draw(elements(depth - 1))) for name in inside]
        items = sorted(((k, v) for (k, _), (v, _) in found), key=lambda x: format_value(x[0]))
        text = blank.join(f"{k}{blank}{v}" for (_, k), (_, v) in found)
        return MapValue(tuple(items)), f"{{{text}}}"
    values, text = tuple(x for x, _ in inside), blank.join(x for _, x in inside)
    if kind == "set":
        return SetValue(tuple(sorted(values, key=format_value))), f"#{{{text}}}"
    return values, f"[{text}]" if kind == "vector" else f"({text})"


@settings(max_examples=40)
@given(st.lists(elements(), max_size=4), st.booleans(), BLANKS)
def test_what_is_written_is_read(found: list[tuple[Value, str]], listed: bool, blank: str) -> None:
    text = blank.join(f"{{:a{blank}{x}}}" for _, x in found)
    text = f"[{text}]\n" if listed else f"{text}\n"
    maps = EdnMapReader(text.splitlines(keepends=True))
    assert [inside for _, inside in maps] == [[Symbol(":a"), value] for value, _ in found]


@given(st.text(st.sampled_from('{}[]()#_":;\\ \na1.~^@')))
def test_any_text_is_read_or_refused(text: str) -> None:
    at = 1
    try:
        list(EdnMapReader(text.splitlines(keepends=True)))
    except EdnSyntaxError as error:
        at = error.line
    assert 1 <= at <= text.count("\n") + 1
