"""Pretty-print TLA+ expressions and definitions, with minimal parentheses and with line breaks that
follow the structure.

**Source** "Specifying Systems", table 6 (precedence of operators) and section 15.2.2 (lists of
conjuncts and disjuncts are read by their columns).
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from ...tla import syntax as s

__all__ = ["format_definition", "format_inline", "format_multiline", "hanging_indent"]

WIDTH = 78
STEP = "   "

INFIX = {
    "=>": (1, 1), "-+->": (2, 2), "<=>": (2, 2), "~>": (2, 2), "/\\": (3, 3), "\\/": (3, 3),
    "=": (5, 5), "#": (5, 5), "<": (5, 5), ">": (5, 5), "<=": (5, 5), ">=": (5, 5),
    "\\in": (5, 5), "\\notin": (5, 5), "\\subseteq": (5, 5), "\\sqsubseteq": (5, 5),
    "@@": (6, 6), ":>": (7, 7), "\\": (8, 8), "\\cap": (8, 8), "\\cup": (8, 8), "..": (9, 9),
    "+": (10, 10), "\\oplus": (10, 10), "\\X": (10, 13), "%": (10, 11), "-": (11, 11),
    "\\ominus": (11, 11), "*": (13, 13), "/": (13, 13), "\\div": (13, 13), "\\o": (13, 13),
    "\\cdot": (5, 14), "^": (14, 14),
}  # fmt: skip
PREFIX = {
    "~": (4, 4), "ENABLED": (4, 15), "UNCHANGED": (4, 15), "[]": (4, 15), "<>": (4, 15),
    "SUBSET": (8, 8), "UNION": (8, 8), "DOMAIN": (9, 9), "-.": (12, 12),
}  # fmt: skip
POSTFIX = ("'", "^+", "^*", "^#")
CHAINS = ("/\\", "\\/", "\\cap", "\\cup", "+", "*", "\\o", "@@", "\\oplus")
"""Associative operators: ``a + b + c`` needs no parentheses, however it is grouped."""
WORDS = ("ENABLED", "UNCHANGED", "SUBSET", "UNION", "DOMAIN")
SHOWN = {"-.": "-", "\\oplus": "(+)", "\\ominus": "(-)"}
TIGHTEST = (17, 17)

Open = (s.Quantified, s.Choose, s.If, s.Let, s.Case, s.Lambda)
"""Constructs that extend as far to the right as possible."""


def precedence_range(e: s.Expr) -> tuple[int, int]:
    """Return the precedence range of the outermost operator."""
    if isinstance(e, s.Apply) and e.args and not e.path:
        if len(e.args) > 1 and e.name in INFIX:
            return INFIX[e.name]
        if len(e.args) == 1 and e.name in PREFIX:
            return PREFIX[e.name]
        if e.name in POSTFIX:
            return (15, 15)
    return TIGHTEST


def can_omit_parentheses(e: s.Expr, parent: str, around: tuple[int, int], *, last: bool) -> bool:
    """Whether an operand needs no parentheses."""
    if isinstance(e, Open):
        return last
    if isinstance(e, s.Apply) and e.name == parent and parent in CHAINS:
        return True
    return precedence_range(e)[0] > around[1]


# -------------------------------------------------------------------------------- on one line
def format_inline(e: s.Expr, *, last: bool = True) -> str:
    """Format an expression on one line. ``last`` is true if nothing follows it."""
    match e:
        case s.Number(value):
            return str(value)
        case s.String(value):
            return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'
        case s.Apply():
            return format_application(e, last=last)
        case s.Subexpression(of, steps):
            return "!".join([format_inline(of), *steps])
        case s.Quantified(kind, over, body):
            return f"{kind} {format_quantifier_bounds(over)} : {format_inline(body)}"
        case s.Choose(bound, body):
            return f"CHOOSE {format_quantifier_bounds((bound,))} : {format_inline(body)}"
        case s.SetFilter(bound, body):
            return f"{{{format_quantifier_bounds((bound,))} : {format_inline(body)}}}"
        case s.SetMap(body, over):
            return f"{{{format_inline(body)} : {format_quantifier_bounds(over)}}}"
        case s.SetLiteral(items):
            return f"{{{format_list(items)}}}"
        case s.TupleLiteral(items):
            return f"<<{format_list(items)}>>"
        case s.FunctionLiteral(over, body):
            return f"[{format_quantifier_bounds(over)} |-> {format_inline(body)}]"
        case s.FunctionSet(domain, values):
            return f"[{format_inline(domain)} -> {format_inline(values)}]"
        case s.RecordLiteral(fields):
            return f"[{', '.join(f'{n} |-> {format_inline(v)}' for n, v in fields)}]"
        case s.RecordSet(fields):
            return f"[{', '.join(f'{n} : {format_inline(v)}' for n, v in fields)}]"
        case s.FunctionApplication(function, args):
            return f"{format_postfix_operand(function)}[{format_list(args)}]"
        case s.FieldAccess(record, name):
            return f"{format_postfix_operand(record)}.{name}"
        case s.Except(function, updates):
            return (
                f"[{format_inline(function)} EXCEPT {', '.join(map(format_except_item, updates))}]"
            )
        case s.If(test, then, orelse):
            return (
                f"IF {format_inline(test)} THEN {format_inline(then)} ELSE {format_inline(orelse)}"
            )
        case s.Case():
            return "CASE " + " [] ".join(format_case_arms(e))
        case s.Let(definitions, body):
            inner = " ".join(
                f"{format_definition_head(d)} == {format_inline(definition_body(d))}"
                for d in definitions
            )
            return f"LET {inner} IN {format_inline(body)}"
        case s.Lambda(names, body):
            return f"LAMBDA {', '.join(names)} : {format_inline(body)}"
        case s.SubscriptedAction(action, subscript, angle):
            left, right = ("<<", ">>") if angle else ("[", "]")
            return f"{left}{format_inline(action)}{right}_{format_subscript(subscript)}"
        case s.Fairness(strong, subscript, action):
            return (
                f"{'SF' if strong else 'WF'}_{format_subscript(subscript)}({format_inline(action)})"
            )


def format_list(items: Sequence[s.Expr]) -> str:
    return ", ".join(map(format_inline, items))


def format_quantifier_bounds(over: Sequence[s.QuantifierBound]) -> str:
    return ", ".join(map(format_quantifier_bound, over))


def format_quantifier_bound(bound: s.QuantifierBound) -> str:
    names = ", ".join(bound.names)
    if bound.tuple:
        names = f"<<{names}>>"
    return (
        names if bound.domain is None else f"{names} \\in {format_inline(bound.domain, last=False)}"
    )


def format_except_item(u: s.ExceptUpdate) -> str:
    return f"!{format_except_path(u)} = {format_inline(u.value)}"


def format_except_path(u: s.ExceptUpdate) -> str:
    found = ""
    for step in u.path:
        match step:
            case s.String(name) if name.isidentifier():
                found += f".{name}"
            case s.TupleLiteral(items):
                found += f"[{format_list(items)}]"
            case _:
                found += f"[{format_inline(step)}]"
    return found


def format_case_arms(e: s.Case) -> list[str]:
    found = [
        f"{format_inline(test, last=False)} -> {format_inline(value, last=False)}"
        for test, value in e.arms
    ]
    return found if e.other is None else [*found, f"OTHER -> {format_inline(e.other)}"]


def format_subscript(subscript: s.Expr) -> str:
    """Format a subscript. Anything but a name or a tuple needs parentheses."""
    plain = isinstance(subscript, s.TupleLiteral) or (
        isinstance(subscript, s.Apply) and not subscript.args and not subscript.path
    )
    return format_inline(subscript) if plain else f"({format_inline(subscript)})"


def format_postfix_operand(e: s.Expr) -> str:
    """Format the operand of a function application, a field access or a postfix operator."""
    text = format_inline(e, last=False)
    return f"({text})" if isinstance(e, Open) or precedence_range(e) < (15, 15) else text


def qualified_name(e: s.Apply) -> str:
    """Return the name of an operator, prefixed with its instances."""
    path = "".join(f"{n}({format_list(given)})!" if given else f"{n}!" for n, given in e.path)
    return path + SHOWN.get(e.name, e.name)


def format_application(e: s.Apply, *, last: bool) -> str:
    name, args, path = e.name, e.args, e.path
    if args and not path:
        if len(args) > 1 and name in INFIX:
            sign = qualified_name(e)
            parts = [
                format_operand(a, name, INFIX[name], last=last and a is args[-1]) for a in args
            ]
            return (sign if sign == ".." else f" {sign} ").join(parts)
        if len(args) == 1 and name in PREFIX:
            inner = format_operand(args[0], name, PREFIX[name], last=last)
            return (
                f"{qualified_name(e)} {inner}" if name in WORDS else f"{qualified_name(e)}{inner}"
            )
        if len(args) == 1 and name in POSTFIX:
            return format_postfix_operand(args[0]) + name
    return f"{qualified_name(e)}({format_list(args)})" if args else qualified_name(e)


def format_operand(e: s.Expr, parent: str, around: tuple[int, int], *, last: bool) -> str:
    text = format_inline(e, last=last)
    return text if can_omit_parentheses(e, parent, around, last=last) else f"({text})"


# --------------------------------------------------------------------------- on several lines
def indent(lines: Sequence[str], by: str = STEP) -> list[str]:
    return [by + line for line in lines]


def hanging_indent(first: str, lines: Sequence[str], after: str = "") -> list[str]:
    """Put ``first`` before the first line, and align the other lines after it."""
    found = [first + lines[0], *indent(lines[1:], " " * len(first))]
    found[-1] += after
    return found


@cache
def format_multiline(e: s.Expr, room: int = WIDTH) -> list[str]:
    """Format an expression on as many lines as it needs, each at most ``room`` characters wide."""
    text = format_inline(e)
    if len(text) <= room:
        return [text]
    match e:
        case s.Apply("/\\" | "\\/" as sign, args, ()) if len(args) > 1:
            return [
                line
                for a in args
                for line in hanging_indent(f"{sign} ", format_multiline(a, room - 3))
            ]
        case s.Apply("~" | "[]" | "<>" as sign, (inner,), ()):
            if isinstance(inner, s.SubscriptedAction):
                return hanging_indent(sign, format_multiline(inner, room - 2))
            return hanging_indent(f"{sign}(", format_multiline(inner, room - 4), ")")
        case s.Apply(name, (inner,), ()) if name in WORDS:
            lines = format_operand_multiline(
                inner, name, PREFIX[name], room - len(name) - 1, last=True
            )
            return hanging_indent(f"{name} ", lines)
        case s.Apply(name, (left, right), ()) if name in INFIX:
            return format_infix_multiline(e, left, right, room)
        case s.Apply(_, args) if args:
            return format_items_multiline(f"{qualified_name(e)}(", args, ")", room)
        case s.Quantified(kind, over, body):
            return [
                f"{kind} {format_quantifier_bounds(over)} :",
                *indent(format_multiline(body, room - 3)),
            ]
        case s.Choose(bound, body):
            return [
                f"CHOOSE {format_quantifier_bounds((bound,))} :",
                *indent(format_multiline(body, room - 3)),
            ]
        case s.SetFilter(bound, body):
            return format_binder_multiline(
                f"{{{format_quantifier_bounds((bound,))} :", body, "}", room
            )
        case s.SetMap(body, over):
            lines = hanging_indent("{", format_multiline(body, room - 3))
            match over:
                case (s.QuantifierBound((name,), domain, False),) if domain is not None:
                    first = f" : {name} \\in "
                    return [
                        *lines,
                        *hanging_indent(
                            first, format_multiline(domain, room - len(first) - 1), "}"
                        ),
                    ]
                case _:
                    return [*lines, f" : {format_quantifier_bounds(over)}}}"]
        case s.FunctionLiteral(over, body):
            return format_binder_multiline(
                f"[{format_quantifier_bounds(over)} |->", body, "]", room
            )
        case s.SetLiteral(items):
            return format_items_multiline("{", items, "}", room)
        case s.TupleLiteral(items):
            return format_items_multiline("<<", items, ">>", room)
        case s.RecordLiteral(fields):
            return format_labelled_items_multiline(
                "[", [(f"{n} |-> ", v) for n, v in fields], "]", room
            )
        case s.RecordSet(fields):
            return format_labelled_items_multiline(
                "[", [(f"{n} : ", v) for n, v in fields], "]", room
            )
        case s.Except(function, updates):
            parts = [(f"!{format_except_path(u)} = ", u.value) for u in updates]
            return [
                f"[{format_inline(function)} EXCEPT",
                *format_labelled_items_multiline(STEP, parts, "]", room),
            ]
        case s.If(test, then, orelse):
            lines = hanging_indent("IF ", format_multiline(test, room - 3))
            return [*lines, *hanging_indent("THEN ", format_multiline(then, room - 5)),
                    *hanging_indent("ELSE ", format_multiline(orelse, room - 5))]  # fmt: skip
        case s.Case():
            return [
                line
                for i, arm in enumerate(labelled_case_arms(e))
                for line in hanging_indent(
                    f"{'  []' if i else 'CASE'} {arm[0]} -> ", format_multiline(arm[1], room // 2)
                )
            ]
        case s.Let(definitions, body):
            lines = []
            for i, d in enumerate(definitions):
                lines += hanging_indent("    " if i else "LET ", format_definition(d, room - 4))
            return [*lines, *hanging_indent("IN  ", format_multiline(body, room - 4))]
        case s.SubscriptedAction(action, subscript, angle):
            after = f"{'>>' if angle else ']'}_{format_subscript(subscript)}"
            return hanging_indent("<<" if angle else "[", format_multiline(action, room - 2), after)
        case _:
            return [text]


def labelled_case_arms(e: s.Case) -> list[tuple[str, s.Expr]]:
    """Return each arm of a CASE as its formatted test and its value."""
    found = [(format_inline(test), value) for test, value in e.arms]
    return found if e.other is None else [*found, ("OTHER", e.other)]


def format_infix_multiline(e: s.Apply, left: s.Expr, right: s.Expr, room: int) -> list[str]:
    """Format an infix operation that does not fit on one line."""
    sign, ranges = qualified_name(e), INFIX[e.name]
    before = f"{format_operand(left, e.name, ranges, last=False)} {sign}"
    if ranges[0] >= 5 and len(before) < room * 2 // 3:
        below = [
            before,
            *indent(format_operand_multiline(right, e.name, ranges, room - 3, last=True)),
        ]
        beside = format_operand_multiline(right, e.name, ranges, room - len(before) - 1, last=True)
        beside = hanging_indent(f"{before} ", beside)
        fits = max(map(len, beside)) <= room
        return beside if fits and len(beside) <= len(below) else below
    return [
        *format_operand_multiline(left, e.name, ranges, room, last=False),
        *hanging_indent(
            f"{sign} ",
            format_operand_multiline(right, e.name, ranges, room - len(sign) - 1, last=True),
        ),
    ]


def format_operand_multiline(
    e: s.Expr, parent: str, ranges: tuple[int, int], room: int, *, last: bool
) -> list[str]:
    lines = format_multiline(e, room - 1)
    listing = len(lines) > 1 and isinstance(e, s.Apply) and e.name in ("/\\", "\\/")
    if can_omit_parentheses(e, parent, ranges, last=last) or (listing and parent == "=>"):
        return lines
    return hanging_indent("(", lines, ")")


def format_binder_multiline(first: str, body: s.Expr, after: str, room: int) -> list[str]:
    lines = indent(format_multiline(body, room - 4))
    lines[-1] += after
    return [first, *lines]


def format_items_multiline(first: str, items: Sequence[s.Expr], after: str, room: int) -> list[str]:
    return format_labelled_items_multiline(first, [("", i) for i in items], after, room)


def format_labelled_items_multiline(
    first: str, items: Sequence[tuple[str, s.Expr]], after: str, room: int
) -> list[str]:
    """Format comma-separated items: one per line if they are labelled, else as many as fit."""
    if items and items[0][0]:
        lines = []
        for i, (name, value) in enumerate(items):
            before = (" " * len(first) if i else first) + name
            comma = "," if i + 1 < len(items) else after
            lines += hanging_indent(before, format_multiline(value, room - len(before) - 1), comma)
        return lines
    by = " " * len(first)
    lines = [first]
    for i, (name, value) in enumerate(items):
        comma = "," if i + 1 < len(items) else after
        text = name + format_inline(value) + comma
        if len(lines[-1]) + len(text) + 1 <= room or lines[-1] in (first, by):
            space = " " if lines[-1] not in (first, by) else ""
            if len(lines[-1]) + len(text) > room:
                found = hanging_indent(
                    lines[-1] + space + name, format_multiline(value, room - len(by + name) - 1)
                )
                found[-1] += comma
                lines[-1:] = [*found, by] if comma == "," else found
                continue
            lines[-1] += space + text
        else:
            found = hanging_indent(by + name, format_multiline(value, room - len(by + name) - 1))
            found[-1] += comma
            lines += found
    return [line for line in lines if line.strip()]


# --------------------------------------------------------------------------------- definitions
def format_definition_head(d: s.Definition) -> str:
    if d.function and isinstance(d.body, s.FunctionLiteral):
        return f"{d.name}[{format_quantifier_bounds(d.body.bounds)}]"
    given = ", ".join(
        f"{p.name}({', '.join('_' * p.arity)})" if p.arity else p.name for p in d.parameters
    )
    return f"{d.name}({given})" if given else d.name


def definition_body(d: s.Definition) -> s.Expr:
    """Return the expression to the right of ``==``."""
    assert not isinstance(d.body, s.Instance)
    return d.body.body if d.function and isinstance(d.body, s.FunctionLiteral) else d.body


def format_definition(d: s.Definition, room: int = WIDTH, *, spread: bool = False) -> list[str]:
    """Format a definition, on one line if it fits. ``spread`` puts each conjunct on its own
    line."""
    first, body = f"{format_definition_head(d)} ==", definition_body(d)
    text = f"{first} {format_inline(body)}"
    if len(text) <= room and not spread:
        return [text]
    if spread and isinstance(body, s.Apply) and body.name == "/\\" and not body.path:
        lines = [
            line
            for a in body.args
            for line in hanging_indent("/\\ ", format_multiline(a, room - 6))
        ]
    else:
        lines = format_multiline(body, room - 3)
    return [first, *indent(lines)]
