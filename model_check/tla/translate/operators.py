"""Translate the operators of TLA+ and of its standard modules into typed Python text."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from .. import syntax as s
from ..names import Scope, Substituted
from . import actions, bags, choice, definitions, sets
from .code import (
    ADD,
    ATOM,
    FALSE,
    MEET,
    TIMES,
    TRUE,
    UNION,
    Code,
    Thing,
    compared,
    joined,
    negated,
    number,
    plus,
)
from .library import definition_of
from .texts import Texts
from .types import BOOL, EMPTY, INT, Form, Never, beyond, only, typed

__all__ = ["applied", "unchanged"]


def is_partial(e: s.Apply) -> bool:
    """Whether the translation may have a value where TLC stops with an error."""
    if e.name in ("%", "^"):
        return not isinstance(e.args[1], s.Number)
    return e.name in ("Tail", "SubSeq")


def applied(t: Texts, e: s.Apply, scope: Scope) -> Thing:
    if is_partial(e):
        t.narrowing.partial.add(e.name)
    match e.name, e.args:
        case "/\\" | "\\/", parts:
            return t.junction(
                "and" if e.name == "/\\" else "or", [partial(t.test, x, scope) for x in parts]
            )
        case "=>", (a, b):
            return t.junction("or", [lambda: negated(t.test(a, scope)), lambda: t.test(b, scope)])
        case "'", (a,):
            return primed(t, a, scope)
        case "UNCHANGED", (a,):
            return unchanged(t, a, scope)
        case "\\in" | "\\notin", (a, b):
            inside = sets.belongs(t, b, scope, t.of(a, scope))
            return inside if e.name == "\\in" else negated(inside)
        case "\\subseteq", (a, b):
            return sets.within(t, t.test(a, scope), b, scope)
        case "\\cap" | "\\", (a, b) if sets.is_described(t, b, scope):
            test = s.Apply("\\in" if e.name == "\\cap" else "\\notin", (s.Apply("an item"), b))
            return sets.bound(t, s.Filter(s.Bound(("an item",), a), test), scope)
        case "\\X" | "SUBSET", _:
            return sets.bound(t, e, scope)
        case "SelectSeq", (a, b):
            return selected(t, t.sequence(t.of(a, scope)), Substituted(b, scope))
        case "Assert", _:
            t.asserts[e.at] = None
            return TRUE
        case "PrintT", _:
            return TRUE
        case "ENABLED", (a,):
            return actions.enabled(t, a, scope)
        case "FoldLeft", (op, base, over):
            return definitions.folded(t, op, base, over, scope)
        case "FoldSet", (op, base, over) if made := definitions.summed(t, op, base, over, scope):
            return made
        case name, args if name in bags.OPERATORS and not t.types.lessons.no_bags:
            return bags.OPERATORS[name](t, *[t.code(x, scope) for x in args])
        case name, _ if name not in OPERATORS and (
            found := definition_of(name, t.levels.find(e, scope)[0])
        ):
            return definitions.applied(t, found, replace(e, name=found.definition.name), scope)
        case "Nat" | "Int" | "Real" | "STRING" | "Seq", _:
            raise beyond("a choice from an infinite set")
        case name, args if name in OPERATORS:
            return OPERATORS[name](t, *[t.of(x, scope) for x in args])
        case _:
            raise beyond(f"the operator {e.name}")


def primed(t: Texts, e: s.Expr, scope: Scope) -> Thing:
    with t.seen("after" if t.nexts is None else "next"):
        return t.of(e, scope)


def unchanged(t: Texts, e: s.Expr, scope: Scope) -> Code:
    inner, around = t.opened(e, scope)
    if isinstance(inner, s.TupleLiteral):
        return joined("and", [unchanged(t, item, around) for item in inner.items])
    return t.equal(primed(t, e, scope), t.of(e, scope))


def reckoned(sign: str, level: int, t: Texts, left: Thing, right: Thing) -> Code:
    a, b = t.integer(left), t.integer(right)
    if level == ADD and b.how == ("number",):
        return plus(a, b.value if sign == "+" else -b.value)
    t.risks += sign in ("%", "//") and not b.value
    return Code(f"{a.at(level)} {sign} {b.at(level + 1)}", INT, level, how=(sign, a, b))


def opposite(t: Texts, of: Thing) -> Code:
    a = t.integer(of)
    return number(-a.value) if a.how == ("number",) else Code(f"-{a.at(ATOM)}", INT, TIMES)


def ordered(sign: str, t: Texts, left: Thing, right: Thing) -> Code:
    a, b = t.present(left, "int"), t.present(right, "int")
    t.types.join(a.type, b.type)
    return compared(a, sign, b)


def of_sets(sign: str, level: int, t: Texts, left: Thing, right: Thing) -> Code:
    type_, (a, b) = t.alike(t.firm(t.present(left)), t.firm(t.present(right)))
    a, b = (x if t.element(x) or x.how[:1] == ("field",) else t.set_of([]) for x in (a, b))
    if b.how == ("set",) or a.how == ("set",):
        empty, other = (b, a) if b.how == ("set",) else (a, b)
        return {"|": other, "&": empty, "-": a}[sign]
    text = b.text.removeprefix("frozenset(")[:-1] if b.how[:1] == ("set",) else b.at(level + 1)
    return Code(
        f"{a.at(level)} {sign} {text}", type_ if sign == "|" else a.type, level, how=(sign, a, b)
    )


def union(t: Texts, of: Thing) -> Code:
    loops = sets.Loops(t)
    with t.knowing():
        try:
            x = loops.through("x", loops.through("part", t.present(of)))
        except Never:
            return t.set_of([])
    return Code(f"frozenset({x.text} {loops})", typed("set", x.type))


def size(t: Texts, of: Thing) -> Code:
    code = t.plain(of)
    code = t.sequence(code) if Form("none", ()) in code.type else t.present(code, "set", "seq")
    form = only(code.type)
    if code.how[:1] == ("range",):
        return Code(f"max({plus(reckoned('-', ADD, t, code.how[2], code.how[1]), 1).text}, 0)", INT)
    return number(len(form.of)) if form.kind == "tuple" else Code(f"len({code.text})", INT)


def concatenated(t: Texts, left: Thing, right: Thing) -> Code:
    type_, (a, b) = t.alike(t.sequence(left), t.sequence(right))
    if EMPTY in (a.type, b.type):
        return b if a.type == EMPTY else a
    last = Code(b.how[1], type_) if b.how[:1] == ("sequence",) and a.type == type_ else b
    return Code(f"{a.at(ADD)} + {last.at(TIMES)}", type_, ADD)


def sliced(t: Texts, of: Thing, low: Thing, high: Thing | None = None) -> Code:
    q, first = t.sequence(of), plus(t.integer(low), -1).text
    last = "" if high is None else t.integer(high).text
    if t.types.lessons.careful:
        first, last = (f"max({x}, 0)" if x and not x.isdigit() else x for x in (first, last))
    t.risks += 1
    return Code(f"{q.at(ATOM)}[{'' if first == '0' else first}:{last}]", q.type)


def selected(t: Texts, q: Code, test: Substituted) -> Code:
    loops = sets.Loops(t)
    with t.knowing():
        try:
            x = loops.through("x", q)
            loops.where(
                t.test(s.Apply("test", (s.Apply("x"),)), t.bind(Scope({"test": test}), {"x": x}))
            )
        except Never:
            return t.tuple_of([])
        return Code(f"tuple({x.text} {loops})", typed("seq", t.plain(x).type))


def values_of(t: Texts, f: Thing) -> Code:
    loops = sets.Loops(t)
    with t.knowing():
        try:
            x = t.firm(t.entry(f, loops.through("x", t.domain(f))))
        except Never:
            return t.set_of([])
    return Code(f"frozenset({x.text} {loops})", typed("set", x.type))


OPERATORS: dict[str, Callable[..., Thing]] = {
    "TRUE": lambda _: TRUE,
    "FALSE": lambda _: FALSE,
    "BOOLEAN": lambda _: Code("frozenset({False, True})", typed("set", BOOL), how=("all",)),
    "~": lambda t, a: negated(t.present(a)),
    "=": lambda t, a, b: t.equal(a, b),
    "<=>": lambda t, a, b: t.equal(a, b),
    "#": lambda t, a, b: negated(t.equal(a, b)),
    **{sign: partial(ordered, sign) for sign in ("<", "<=", ">", ">=")},
    "+": partial(reckoned, "+", ADD),
    "-": partial(reckoned, "-", ADD),
    "*": partial(reckoned, "*", TIMES),
    "%": partial(reckoned, "%", TIMES),
    "\\div": partial(reckoned, "//", TIMES),
    "-.": opposite,
    "..": lambda t, a, b: t.range(t.integer(a), t.integer(b)),
    "\\cup": partial(of_sets, "|", UNION),
    "\\cap": partial(of_sets, "&", MEET),
    "\\": partial(of_sets, "-", ADD),
    "UNION": union,
    "DOMAIN": lambda t, f: t.domain(f),
    "Range": values_of,
    "ToSet": values_of,
    "Cardinality": size,
    "IsFiniteSet": lambda _, __: TRUE,
    "Max": lambda t, a: choice.extreme(t, t.present(a), "max", None),
    "Min": lambda t, a: choice.extreme(t, t.present(a), "min", None),
    "Len": size,
    "Head": lambda t, q: t.application(q, number(1), "Head"),
    "Last": lambda t, q: t.application(q, size(t, q), "Last"),
    "Tail": lambda t, q: sliced(t, q, number(2)),
    "SubSeq": sliced,
    "Append": lambda t, q, x: concatenated(t, q, t.tuple_of([x])),
    "\\o": concatenated,
    "IsPrefix": lambda t, a, b: t.equal(a, sliced(t, b, number(1), size(t, a))),
}
