"""Print formulas in SMT-LIB 2.6, the input format of every solver."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping
from functools import lru_cache

from .terms import BOOL, INT, Function, Term, subterms

__all__ = ["assertion", "declarations", "renumbered", "sorts_in", "symbol", "written"]

SIMPLE = re.compile(r"[A-Za-z~!@$%^&*_+=<>.?/-][A-Za-z0-9~!@$%^&*_+=<>.?/-]*\Z")
NUMBERED = re.compile(r"(?<![^\s()|])([^\s()|]*)([!?])(\d+)\b")
"""Matches a fresh name: a variable has ``?`` before its number, any other symbol ``!``. No name in
a specification contains either."""
KEPT = 1 << 11
"""The number of formulas whose text is cached: lemmas and axioms occur in many queries."""


def symbol(name: str) -> str:
    """Quote a name with bars if SMT-LIB needs it. Bars do not change a symbol (``|log|`` is
    ``log``), so :mod:`.signature` makes sure that no name is reserved by SMT-LIB or a solver."""
    return name if SIMPLE.match(name) else f"|{name}|"


def written(t: Term, names: Mapping[Term, str] | None = None) -> str:
    """Format a term, printing the subterms in ``names`` by their name."""
    memo: dict[Term, str] = {}

    def go(t: Term) -> str:
        if names is not None and t in names:
            return names[t]
        found = memo.get(t)
        if found is None:
            found = memo[t] = one(t)
        return found

    def one(t: Term) -> str:
        match t.op:
            case "true" | "false":
                return t.op
            case "number":
                return str(t.value) if t.value >= 0 else f"(- {-t.value})"
            case "var" | "member":
                return symbol(t.name)
            case "app":
                shown = symbol(t.name)
                return f"({shown} {' '.join(map(go, t.args))})" if t.args else shown
            case "forall" | "exists":
                binders = " ".join(f"({symbol(x.name)} {symbol(x.sort)})" for x in t.binders)
                inner = go(t.args[0])
                if t.patterns:
                    marks = " ".join(f":pattern ({' '.join(map(go, ps))})" for ps in t.patterns)
                    inner = f"(! {inner} {marks})"
                return f"({t.op} ({binders}) {inner})"
            case "implies":
                return f"(=> {go(t.args[0])} {go(t.args[1])})"
            case _:
                return f"({t.op} {' '.join(map(go, t.args))})"

    return go(t)


@lru_cache(KEPT)
def assertion(t: Term) -> str:
    """Format a formula, binding its large, repeated, closed subterms with ``let``."""
    counts: Counter[Term] = Counter()
    for x in subterms(t):
        counts.update(x.args)
    shared = [x for x, k in counts.items() if k > 1 and not x.free and x.op not in SMALL]
    shared = [x for x in shared if any(a.args for a in x.args)]
    if not shared:
        return written(t)
    order = sorted(shared, key=_depth)
    names: dict[Term, str] = {}
    opened = []
    for i, x in enumerate(order):
        text = written(x, names)
        names[x] = f"?{i}"
        opened.append(f"(let ((?{i} {text})) ")
    return "".join(opened) + written(t, names) + ")" * len(opened)


SMALL = {"var", "member", "number", "true", "false"}

_depths: dict[Term, int] = {}


def _depth(t: Term) -> int:
    found = _depths.get(t)
    if found is None:
        found = _depths[t] = 1 + max(map(_depth, t.args), default=0)
    return found


def renumbered(text: str, numbers: dict[str, int]) -> str:
    """Renumber the fresh names in a text by ``numbers``, which is extended in order of occurrence.
    Variables are numbered from 0 in each text.

    >>> renumbered("(f!7 x?9 g!3 x?4 x?9)", {"g!3": 0})
    '(f!1 x?0 g!0 x?1 x?0)'
    """
    form, names = _form(text)
    return form.format(*[numbers.setdefault(name, len(numbers)) for name in names])


@lru_cache(KEPT)
def _form(text: str) -> tuple[str, tuple[str, ...]]:
    """Return the text with a placeholder for the number of each fresh symbol, and those symbols."""
    names: dict[str, int] = {}
    variables: dict[str, int] = {}

    def again(m: re.Match[str]) -> str:
        key = m[0].removeprefix("mentioned.")
        if m[2] == "?":
            return f"{m[1]}?{variables.setdefault(key, len(variables))}"
        return f"{m[1]}!{{{names.setdefault(key, len(names))}}}"

    return NUMBERED.sub(again, text.replace("{", "{{").replace("}", "}}")), tuple(names)


@lru_cache(KEPT)
def sorts_in(t: Term) -> frozenset[str]:
    return frozenset(y.sort for x in subterms(t) for y in (x, *x.binders))


def declarations(
    sorts: Iterable[str], enums: Mapping[str, tuple[str, ...]], functions: Iterable[Function]
) -> list[str]:
    """Format the declarations of sorts, enumerations and functions, each before its use."""
    lines = []
    for sort in sorts:
        if sort in (BOOL, INT):
            continue
        if sort in enums:
            members = " ".join(f"({symbol(m)})" for m in enums[sort])
            lines.append(f"(declare-datatypes (({symbol(sort)} 0)) (({members})))")
        else:
            lines.append(f"(declare-sort {symbol(sort)} 0)")
    for f in functions:
        domain = " ".join(map(symbol, f.domain))
        lines.append(f"(declare-fun {symbol(f.name)} ({domain}) {symbol(f.range)})")
    return lines
