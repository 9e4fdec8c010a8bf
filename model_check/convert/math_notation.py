"""Pretty-print the properties and actions of the IR in mathematical notation.

Python's ``all(v == w for v in Value for w in Value if self.chosen(v) and self.chosen(w))`` becomes
``∀ v, w ∈ Value : chosen(v) ∧ chosen(w) ⇒ v = w``.

The formula omits what only Python needs: unwrapping an optional value, and narrowing a record to
its class. ``f′`` is a field after the step, ``⊥`` is None, and the records of one class in a set
are ``Promise ∩ sent``.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import assert_never, cast

from ..ir import nodes as n
from ..ir.sorts import BOOL, STRINGS, EnumSort, format_enum_member

__all__ = ["format_enum_member_or_string", "format_property", "format_statements"]

# How tightly an operator holds its operands together, loosest first.
SCOPE, IMPLIES, OR, AND, NOT, COMPARE, JOIN, SUM, PRODUCT, ATOM = range(10)

SUBSCRIPTS = str.maketrans("0123456789", "₀₁₂₃₄₅₆₇₈₉")

WIDTH = 88
"""Longer formulas are broken after their quantifiers."""

PREFIX = {
    n.PropertyKind.EVENTUALLY: "◇ ",
    n.PropertyKind.ALWAYS_EVENTUALLY: "□◇ ",
    n.PropertyKind.EVENTUALLY_ALWAYS: "◇□ ",
}


def format_property(p: n.Property) -> list[str]:
    """Format a property as lines."""
    if p.kind is n.PropertyKind.LEADS_TO:
        return list(format_statements(p.body, _format_leads_to))
    return list(
        format_statements(
            p.body, lambda e: _format_and_wrap_lines(e, prefix=PREFIX.get(p.kind, ""))
        )
    )


def format_statements(
    body: tuple[n.Stmt, ...], returned: Callable[[n.Expr], list[str]] | None = None
) -> Iterator[str]:
    """Format the body of an action or helper as a guarded command, one statement per line."""
    for s in body:
        match s:
            case n.Return(value):
                yield from (
                    ["stop"] if value is None else (returned or _format_and_wrap_lines)(value)
                )
            case n.Require(condition):
                yield f"when {_format_expr(condition)}"
            case n.Choose(name, _, domain):
                yield f"when {_format_name(name)} ∈ {_format_expr(domain)}"
            case n.Let(name, value):
                yield f"{_format_name(name)} ≔ {_format_expr(value)}"
            case n.Assign(field, value):
                place: n.Expr = n.Field(field, value.sort)
                while isinstance(value, n.MapPut) and value.of == place:
                    place, value = n.MapGet(place, value.key, value.value.sort), value.value
                yield f"{_format_expr(place)} ← {_format_expr(value)}"
            case n.Branch(test, then, orelse):
                yield f"if {_format_expr(test)}:"
                yield from (f"  {line}" for line in format_statements(then, returned))
                if orelse:
                    yield "otherwise:"
                    yield from (f"  {line}" for line in format_statements(orelse, returned))
            case n.Loop(name, _, domain, inner):
                yield f"for each {_format_name(name)} ∈ {_format_expr(domain)}:"
                yield from (f"  {line}" for line in format_statements(inner, returned))
            case n.EffectCall(function, args):
                yield f"{_format_name(function)}({_format_list(args)})"
            case _:
                assert_never(s)


def _format_leads_to(pair: n.Expr) -> list[str]:
    halves = (
        pair.items if isinstance(pair, n.Tuple) else [n.TupleItem(pair, i, BOOL) for i in (0, 1)]
    )
    return [" ⤳ ".join(_format_expr(half, IMPLIES + 1) for half in halves)]


def _format_and_wrap_lines(e: n.Expr, needed: int = SCOPE, prefix: str = "") -> list[str]:
    """Format on one line if that fits, and otherwise with one quantifier or operand per line."""
    text, tightness = _format_with_precedence(e)
    lines = [text] if len(prefix + text) <= WIDTH else [*_format_on_multiple_lines(e)] or [text]
    if tightness < (ATOM if prefix else needed):
        lines[0] = f"({lines[0]}"
        lines[-1] += ")"
    return [prefix + lines[0], *lines[1:]]


def _format_on_multiple_lines(e: n.Expr) -> Iterator[str]:
    match e:
        case n.Fold(op=n.FoldOp.ALL | n.FoldOp.ANY):
            head, rest = _format_quantifier(e)
            yield head
            yield from (f"  {line}" for line in rest)
        case n.And(parts) | n.Or(parts):
            sign, level = ("∧ ", AND) if isinstance(e, n.And) else ("∨ ", OR)
            for i, part in enumerate(parts):
                first, *rest = _format_and_wrap_lines(part, level)
                yield f"{sign * bool(i)}{first}"
                yield from (f"  {line}" for line in rest)
        case n.Implies(left, right):
            yield f"{_format_expr(left, IMPLIES + 1)} ⇒"
            yield from (f"  {line}" for line in _format_and_wrap_lines(right))
        case _:
            pass


def _format_quantifier(e: n.Fold) -> tuple[str, list[str]]:
    """Return the binder of ∀ or ∃, and the lines of its body."""
    sign = "∀" if e.op is n.FoldOp.ALL else "∃"
    head = f"{sign} {_format_binders(e.generators)} :"
    tests = (g.where for g in e.generators if g.where is not None)
    given = [x for x in tests if not _is_true(x)]
    if not given:
        return head, _format_and_wrap_lines(e.body)
    level = IMPLIES + 1 if len(given) == 1 and e.op is n.FoldOp.ALL else AND
    such = " ∧ ".join(_format_expr(where, level) for where in given)
    such += " ⇒" if e.op is n.FoldOp.ALL else " ∧"
    body = _format_expr(e.body, IMPLIES if e.op is n.FoldOp.ALL else AND)
    if len(such) + len(body) < WIDTH:
        return head, [f"{such} {body}"]
    return head, [
        such,
        *(f"  {x}" for x in _format_and_wrap_lines(e.body, SCOPE if e.op is n.FoldOp.ALL else AND)),
    ]


def _is_true(e: n.Expr) -> bool:
    """A test such as ``isinstance`` is a literal if the types decide it."""
    return all(map(_is_true, e.parts)) if isinstance(e, n.And) else e == n.Literal(True, BOOL)


def _format_binders(generators: Iterable[n.Generator]) -> str:
    """Format ``v, w ∈ Value, q ∈ Quorum``: adjacent variables share their domain."""
    groups: list[tuple[list[str], str]] = []
    for g in generators:
        domain = _format_expr(g.domain, JOIN)
        if groups and groups[-1][1] == domain:
            groups[-1][0].append(_format_name(g.name))
        else:
            groups.append(([_format_name(g.name)], domain))
    return ", ".join(f"{', '.join(names)} ∈ {domain}" for names, domain in groups)


def _format_name(name: str) -> str:
    """Turn the front end's suffixes into subscripts (``m_2``) and primes (next-state helpers)."""
    if name.startswith("__"):  # a pair that is unpacked as `_, v` is called `__v`
        name = name.lstrip("_") or name
    stem, _, number = name.rpartition("_")
    if stem and number.isdecimal():
        return stem + number.translate(SUBSCRIPTS)
    return name.replace("'", "′")


def _format_list(parts: Iterable[n.Expr]) -> str:
    return ", ".join(_format_expr(e) for e in parts)


def _format_expr(e: n.Expr, needed: int = SCOPE) -> str:
    """Format ``e``, in parentheses if its precedence is lower than ``needed``."""
    text, tightness = _format_with_precedence(e)
    return f"({text})" if tightness < needed else text


def _format_infix(sign: str, e: n.Binary, level: int) -> tuple[str, int]:
    left = _format_expr(e.left, level + (level == COMPARE))
    return f"{left} {sign} {_format_expr(e.right, level + 1)}", level


def _join_operands(sign: str, parts: tuple[n.Expr, ...], level: int) -> tuple[str, int]:
    return f" {sign} ".join(_format_expr(p, level) for p in parts), level


def _format_with_precedence(e: n.Expr) -> tuple[str, int]:
    e = cast("n.AnyExpr", e)
    match e:
        case n.Literal():
            return _format_literal(e), ATOM
        case n.LeastElement():
            return f"min {e.sort}", ATOM
        case n.Var():
            return _format_name(e.name), ATOM
        case n.Field() | n.Constant():
            return e.name, ATOM
        case n.NextField():
            return f"{e.name}′", ATOM
        case n.Record():
            return f"{e.sort.name}({_format_list(e.args)})", ATOM
        case n.Attr():
            return f"{_format_expr(e.of, ATOM)}.{e.name}", ATOM
        case n.IsRecord():
            return f"{_format_expr(e.of, JOIN)} ∈ {e.record}", COMPARE
        case n.Cast() | n.Some() | n.Unwrap() | n.SubsetMembers():
            return _format_with_precedence(e.of)
        case n.Tuple():
            return f"({_format_list(e.items)})", ATOM
        case n.TupleItem():
            return f"{_format_expr(e.of, ATOM)}.{e.index}", ATOM
        case n.IsNone():
            return f"{_format_expr(e.of, JOIN)} = ⊥", COMPARE
        case n.Not():
            return _format_negation(e.of)
        case n.And():
            return _join_operands("∧", e.parts, AND)
        case n.Or():
            return _join_operands("∨", e.parts, OR)
        case n.Implies():
            return (
                f"{_format_expr(e.left, IMPLIES + 1)} ⇒ {_format_expr(e.right, IMPLIES)}",
                IMPLIES,
            )
        case n.If():
            return (
                f"if {_format_expr(e.test)} then {_format_expr(e.then)} "
                f"else {_format_expr(e.orelse)}",
                SCOPE,
            )
        case n.Eq():
            return _format_infix("=", e, COMPARE)
        case n.Lt():
            return _format_infix("<", e, COMPARE)
        case n.Le():
            return _format_infix("≤", e, COMPARE)
        case n.Add():
            return _format_infix("+", e, SUM)
        case n.Sub():
            return _format_infix("−", e, SUM)
        case n.Mul():
            return _format_infix("·", e, PRODUCT)
        case n.Div():
            return (
                f"⌊{_format_expr(e.left, PRODUCT)} / {_format_expr(e.right, PRODUCT + 1)}⌋",
                ATOM,
            )
        case n.Mod():
            return _format_infix("mod", e, PRODUCT)
        case n.Min():
            return f"min({_format_list((e.left, e.right))})", ATOM
        case n.Max():
            return f"max({_format_list((e.left, e.right))})", ATOM
        case n.MapGet():
            key = _format_list(e.key.items) if isinstance(e.key, n.Tuple) else _format_expr(e.key)
            return f"{_format_expr(e.of, ATOM)}[{key}]", ATOM
        case n.MapPut():
            return (
                f"{_format_expr(e.of, ATOM)}[{_format_expr(e.key)} ↦ {_format_expr(e.value)}]",
                ATOM,
            )
        case n.ConstantMap():
            return f"[_ ↦ {_format_expr(e.value)}]", ATOM
        case n.MapComprehension():
            return f"[{', '.join(e.names)} ↦ {_format_expr(e.value)}]", ATOM
        case n.In():
            return (
                f"{_format_expr(e.of, JOIN)} ∈ {_format_expr(e.collection, JOIN)}",
                COMPARE,
            )
        case n.WithElement():
            return (
                f"{_format_expr(e.collection, JOIN)} ∪ {{{_format_expr(e.element)}}}",
                JOIN,
            )
        case n.WithoutElement():
            return (
                f"{_format_expr(e.collection, JOIN)} ∖ {{{_format_expr(e.element)}}}",
                JOIN,
            )
        case n.BagCount():
            return f"count({_format_list((e.bag, e.element))})", ATOM
        case n.UnionOf():
            return _format_infix("∪", e, JOIN)
        case n.Intersect():
            return _format_infix("∩", e, JOIN)
        case n.SetMinus():
            return _format_infix("∖", e, JOIN)
        case n.IsSubset():
            return _format_infix("⊆", e, COMPARE)
        case n.SetOf():
            return f"{{{_format_list(e.items)}}}" if e.items else "∅", ATOM
        case n.Size():
            return f"|{_format_expr(e.of)}|", ATOM
        case n.SeqItem():
            return f"{_format_expr(e.of, ATOM)}[{_format_expr(e.index)}]", ATOM
        case n.Slice():
            low = "0" if e.low is None else _format_expr(e.low)
            high = "" if e.high is None else _format_expr(e.high)
            return f"{_format_expr(e.of, ATOM)}[{low}, {high})", ATOM
        case n.Concat():
            return _format_infix("∘", e, SUM)
        case n.Seq():
            return f"⟨{_format_list(e.items)}⟩", ATOM
        case n.WholeSort():
            return str(e.of), ATOM
        case n.Range():
            return f"[{_format_expr(e.low)}, {_format_expr(e.high)})", ATOM
        case n.ClassFilter():
            return f"{e.record} ∩ {_format_expr(e.collection, JOIN + 1)}", JOIN
        case n.Fold():
            return _format_fold(e)
        case n.LetIn():
            return (
                f"let {_format_name(e.name)} = {_format_expr(e.value)} in {_format_expr(e.body)}",
                SCOPE,
            )
        case n.Call():
            return f"{_format_name(e.function)}({_format_list(e.args)})", ATOM
        case _:
            assert_never(e)


def _format_negation(e: n.Expr) -> tuple[str, int]:
    """Format ``¬ e``, with a negated operator such as ≠ where one exists."""
    match e:
        case n.Eq():
            return _format_infix("≠", e, COMPARE)
        case n.In():
            return (
                f"{_format_expr(e.of, JOIN)} ∉ {_format_expr(e.collection, JOIN)}",
                COMPARE,
            )
        case n.IsNone():
            return f"{_format_expr(e.of, JOIN)} ≠ ⊥", COMPARE
        case n.IsRecord():
            return f"{_format_expr(e.of, JOIN)} ∉ {e.record}", COMPARE
        case n.Fold(op=n.FoldOp.ANY):
            text, _ = _format_fold(e)
            return f"∄{text.removeprefix('∃')}", SCOPE
        case _:
            return f"¬{_format_expr(e, ATOM)}", NOT


def _format_fold(e: n.Fold) -> tuple[str, int]:
    such = "".join(f", {_format_expr(g.where, AND)}" for g in e.generators if g.where is not None)
    over = _format_binders(e.generators) + such
    match e.op:
        case n.FoldOp.ALL | n.FoldOp.ANY:
            head, rest = _format_quantifier(e)
            return f"{head} {' '.join(line.strip() for line in rest)}", SCOPE
        case n.FoldOp.SUM if isinstance(e.body, n.Literal) and e.body.value == 1:
            return f"|{{{over}}}|", ATOM
        case n.FoldOp.LOOP:
            return f"loop({_format_expr(e.body)} : {over})", ATOM
        case n.FoldOp.SUM:
            return f"∑({_format_expr(e.body)} : {over})", ATOM
        case n.FoldOp.MIN | n.FoldOp.MAX:
            default = "" if e.default is None else f", or {_format_expr(e.default)}"
            return f"{e.op.value}{{{_format_expr(e.body)} : {over}}}{default}", ATOM
        case n.FoldOp.SET:
            return f"{{{_format_expr(e.body)} : {over}}}", ATOM
        case n.FoldOp.SEQ:
            return f"⟨{_format_expr(e.body)} : {over}⟩", ATOM
        case _:
            assert_never(e.op)


def _format_literal(e: n.Literal) -> str:
    if isinstance(e.sort, EnumSort) and type(e.value) is int:
        return format_enum_member_or_string(e.sort, e.value)
    match e.value:
        case None:
            return "⊥"
        case bool():
            return str(e.value).lower()
        case _:
            return str(e.value)


def format_enum_member_or_string(sort: EnumSort, index: int) -> str:
    """Format a member of an enumeration by its name, and a string in quotation marks."""
    text = format_enum_member(sort, index)
    return f'"{text}"' if sort.name == STRINGS else text
