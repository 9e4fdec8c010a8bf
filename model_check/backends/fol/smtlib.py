"""Print formulas in SMT-LIB 2.6, the input format of every solver."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping
from functools import lru_cache

from .terms import BOOL, INT, Function, Term, subterms

__all__ = [
    "escape_name",
    "format_declarations",
    "format_term",
    "format_with_sharing",
    "quote_symbol",
    "renumber_fresh_names",
    "sorts_in",
]

SIMPLE = re.compile(r"[A-Za-z~!@$%^&*_+=<>.?/-][A-Za-z0-9~!@$%^&*_+=<>.?/-]*\Z")
NUMBERED = re.compile(r"(?<![^\s()|])([^\s()|]*)([!?])(\d+)\b")
"""Matches a fresh name: a variable has ``?`` before its number, any other symbol ``!``. The names
of a specification contain neither, after :func:`escape_name`."""
RESERVED = re.compile(r"[!?|\\#\x00-\x1f]")
CACHE_SIZE = 1 << 11
"""The number of formulas whose text is cached: lemmas and axioms occur in many queries."""


@lru_cache(CACHE_SIZE)
def escape_name(name: str) -> str:
    """Escape the characters that mark a fresh name or cannot be quoted. A generated class or
    member may have any name. Different names stay different.

    >>> escape_name("ch?0"), escape_name("ch#3f0")
    ('ch#3f0', 'ch#233f0')
    """
    return RESERVED.sub(lambda m: f"#{ord(m[0]):02x}", name)


def quote_symbol(name: str) -> str:
    """Quote a name with bars if SMT-LIB needs it. Bars do not change a symbol (``|log|`` is
    ``log``), so :mod:`.signature` makes sure that no name is reserved by SMT-LIB or a solver."""
    return name if SIMPLE.match(name) else f"|{name}|"


def format_term(t: Term, names: Mapping[Term, str] | None = None) -> str:
    """Format a term, printing the subterms in ``names`` by their name."""
    memo: dict[Term, str] = {}

    def format_memoised(t: Term) -> str:
        if names is not None and t in names:
            return names[t]
        found = memo.get(t)
        if found is None:
            found = memo[t] = format_node(t)
        return found

    def format_node(t: Term) -> str:
        match t.op:
            case "true" | "false":
                return t.op
            case "number":
                return str(t.value) if t.value >= 0 else f"(- {-t.value})"
            case "var" | "member":
                return quote_symbol(t.name)
            case "app":
                shown = quote_symbol(t.name)
                return f"({shown} {' '.join(map(format_memoised, t.args))})" if t.args else shown
            case "forall" | "exists":
                binders = " ".join(
                    f"({quote_symbol(x.name)} {quote_symbol(x.sort)})" for x in t.binders
                )
                inner = format_memoised(t.args[0])
                if t.patterns:
                    marks = " ".join(
                        f":pattern ({' '.join(map(format_memoised, ps))})" for ps in t.patterns
                    )
                    inner = f"(! {inner} {marks})"
                return f"({t.op} ({binders}) {inner})"
            case "implies":
                return f"(=> {format_memoised(t.args[0])} {format_memoised(t.args[1])})"
            case _:
                return f"({t.op} {' '.join(map(format_memoised, t.args))})"

    return format_memoised(t)


@lru_cache(CACHE_SIZE)
def format_with_sharing(t: Term) -> str:
    """Format a formula, binding its large, repeated, closed subterms with ``let``."""
    counts: Counter[Term] = Counter()
    for x in subterms(t):
        counts.update(x.args)
    shared = [x for x, k in counts.items() if k > 1 and not x.free and x.op not in SMALL]
    shared = [x for x in shared if any(a.args for a in x.args)]
    if not shared:
        return format_term(t)
    order = sorted(shared, key=_term_depth)
    names: dict[Term, str] = {}
    opened = []
    for i, x in enumerate(order):
        text = format_term(x, names)
        names[x] = f"?{i}"
        opened.append(f"(let ((?{i} {text})) ")
    return "".join(opened) + format_term(t, names) + ")" * len(opened)


SMALL = {"var", "member", "number", "true", "false"}

_depths: dict[Term, int] = {}


def _term_depth(t: Term) -> int:
    found = _depths.get(t)
    if found is None:
        found = _depths[t] = 1 + max(map(_term_depth, t.args), default=0)
    return found


def renumber_fresh_names(text: str, numbers: dict[str, int]) -> str:
    """Renumber the fresh names in a text by ``numbers``, which is extended in order of occurrence.
    Variables are numbered from 0 in each text.

    >>> renumber_fresh_names("(f!7 x?9 g!3 x?4 x?9)", {"g!3": 0})
    '(f!1 x?0 g!0 x?1 x?0)'
    """
    form, names = _renumbering_template(text)
    return form.format(*[numbers.setdefault(name, len(numbers)) for name in names])


@lru_cache(CACHE_SIZE)
def _renumbering_template(text: str) -> tuple[str, tuple[str, ...]]:
    """Return the text with a placeholder for the number of each fresh symbol, and those symbols."""
    names: dict[str, int] = {}
    variables: dict[str, int] = {}

    def replace_number(m: re.Match[str]) -> str:
        key = m[0].removeprefix("mentioned.")
        if m[2] == "?":
            return f"{m[1]}?{variables.setdefault(key, len(variables))}"
        return f"{m[1]}!{{{names.setdefault(key, len(names))}}}"

    return NUMBERED.sub(replace_number, text.replace("{", "{{").replace("}", "}}")), tuple(names)


@lru_cache(CACHE_SIZE)
def sorts_in(t: Term) -> frozenset[str]:
    return frozenset(y.sort for x in subterms(t) for y in (x, *x.binders))


def format_declarations(
    sorts: Iterable[str], enums: Mapping[str, tuple[str, ...]], functions: Iterable[Function]
) -> list[str]:
    """Format the declarations of sorts, enumerations and functions, each before its use."""
    lines = []
    for sort in sorts:
        if sort in (BOOL, INT):
            continue
        if sort in enums:
            members = " ".join(f"({quote_symbol(m)})" for m in enums[sort])
            lines.append(f"(declare-datatypes (({quote_symbol(sort)} 0)) (({members})))")
        else:
            lines.append(f"(declare-sort {quote_symbol(sort)} 0)")
    for f in functions:
        domain = " ".join(map(quote_symbol, f.domain))
        lines.append(f"(declare-fun {quote_symbol(f.name)} ({domain}) {quote_symbol(f.range)})")
    return lines
