"""Pretty-print TLA+ expressions and definitions, with minimal parentheses and with line breaks that
follow the structure.

**Source** "Specifying Systems", table 6 (precedence of operators) and section 15.2.2 (lists of
conjuncts and disjuncts are read by their columns).
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from .. import syntax as s

__all__ = ["block", "definition", "flat", "hanging"]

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


def range_of(e: s.Expr) -> tuple[int, int]:
    """Return the precedence range of the outermost operator."""
    if isinstance(e, s.Apply) and e.args and not e.path:
        if len(e.args) > 1 and e.name in INFIX:
            return INFIX[e.name]
        if len(e.args) == 1 and e.name in PREFIX:
            return PREFIX[e.name]
        if e.name in POSTFIX:
            return (15, 15)
    return TIGHTEST


def bare(e: s.Expr, parent: str, around: tuple[int, int], *, last: bool) -> bool:
    """Whether an operand needs no parentheses."""
    if isinstance(e, Open):
        return last
    if isinstance(e, s.Apply) and e.name == parent and parent in CHAINS:
        return True
    return range_of(e)[0] > around[1]


# -------------------------------------------------------------------------------- on one line
def flat(e: s.Expr, *, last: bool = True) -> str:
    """Format an expression on one line. ``last`` is true if nothing follows it."""
    match e:
        case s.Number(value):
            return str(value)
        case s.String(value):
            return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'
        case s.Apply():
            return applied(e, last=last)
        case s.Part(of, steps):
            return "!".join([flat(of), *steps])
        case s.Quantified(kind, over, body):
            return f"{kind} {bounds(over)} : {flat(body)}"
        case s.Choose(bound, body):
            return f"CHOOSE {bounds((bound,))} : {flat(body)}"
        case s.Filter(bound, body):
            return f"{{{bounds((bound,))} : {flat(body)}}}"
        case s.Image(body, over):
            return f"{{{flat(body)} : {bounds(over)}}}"
        case s.SetLiteral(items):
            return f"{{{listed(items)}}}"
        case s.TupleLiteral(items):
            return f"<<{listed(items)}>>"
        case s.FunctionLiteral(over, body):
            return f"[{bounds(over)} |-> {flat(body)}]"
        case s.FunctionSet(domain, values):
            return f"[{flat(domain)} -> {flat(values)}]"
        case s.RecordLiteral(fields):
            return f"[{', '.join(f'{n} |-> {flat(v)}' for n, v in fields)}]"
        case s.RecordSet(fields):
            return f"[{', '.join(f'{n} : {flat(v)}' for n, v in fields)}]"
        case s.Index(function, args):
            return f"{tight(function)}[{listed(args)}]"
        case s.Dot(record, name):
            return f"{tight(record)}.{name}"
        case s.Except(function, updates):
            return f"[{flat(function)} EXCEPT {', '.join(map(update, updates))}]"
        case s.If(test, then, orelse):
            return f"IF {flat(test)} THEN {flat(then)} ELSE {flat(orelse)}"
        case s.Case():
            return "CASE " + " [] ".join(arms(e))
        case s.Let(definitions, body):
            inner = " ".join(f"{head(d)} == {flat(whole(d))}" for d in definitions)
            return f"LET {inner} IN {flat(body)}"
        case s.Lambda(names, body):
            return f"LAMBDA {', '.join(names)} : {flat(body)}"
        case s.Box(action, subscript, angle):
            left, right = ("<<", ">>") if angle else ("[", "]")
            return f"{left}{flat(action)}{right}_{below(subscript)}"
        case s.Fair(strong, subscript, action):
            return f"{'SF' if strong else 'WF'}_{below(subscript)}({flat(action)})"


def listed(items: Sequence[s.Expr]) -> str:
    return ", ".join(map(flat, items))


def bounds(over: Sequence[s.Bound]) -> str:
    return ", ".join(map(bound_text, over))


def bound_text(bound: s.Bound) -> str:
    names = ", ".join(bound.names)
    if bound.tuple:
        names = f"<<{names}>>"
    return names if bound.domain is None else f"{names} \\in {flat(bound.domain, last=False)}"


def update(u: s.Update) -> str:
    return f"!{selected(u)} = {flat(u.value)}"


def selected(u: s.Update) -> str:
    found = ""
    for step in u.path:
        match step:
            case s.String(name) if name.isidentifier():
                found += f".{name}"
            case s.TupleLiteral(items):
                found += f"[{listed(items)}]"
            case _:
                found += f"[{flat(step)}]"
    return found


def arms(e: s.Case) -> list[str]:
    found = [f"{flat(test, last=False)} -> {flat(value, last=False)}" for test, value in e.arms]
    return found if e.other is None else [*found, f"OTHER -> {flat(e.other)}"]


def below(subscript: s.Expr) -> str:
    """Format a subscript. Anything but a name or a tuple needs parentheses."""
    plain = isinstance(subscript, s.TupleLiteral) or (
        isinstance(subscript, s.Apply) and not subscript.args and not subscript.path
    )
    return flat(subscript) if plain else f"({flat(subscript)})"


def tight(e: s.Expr) -> str:
    """Format the operand of a function application, a field access or a postfix operator."""
    text = flat(e, last=False)
    return f"({text})" if isinstance(e, Open) or range_of(e) < (15, 15) else text


def called(e: s.Apply) -> str:
    """Return the name of an operator, prefixed with its instances."""
    path = "".join(f"{n}({listed(given)})!" if given else f"{n}!" for n, given in e.path)
    return path + SHOWN.get(e.name, e.name)


def applied(e: s.Apply, *, last: bool) -> str:
    name, args, path = e.name, e.args, e.path
    if args and not path:
        if len(args) > 1 and name in INFIX:
            sign = called(e)
            parts = [operand(a, name, INFIX[name], last=last and a is args[-1]) for a in args]
            return (sign if sign == ".." else f" {sign} ").join(parts)
        if len(args) == 1 and name in PREFIX:
            inner = operand(args[0], name, PREFIX[name], last=last)
            return f"{called(e)} {inner}" if name in WORDS else f"{called(e)}{inner}"
        if len(args) == 1 and name in POSTFIX:
            return tight(args[0]) + name
    return f"{called(e)}({listed(args)})" if args else called(e)


def operand(e: s.Expr, parent: str, around: tuple[int, int], *, last: bool) -> str:
    text = flat(e, last=last)
    return text if bare(e, parent, around, last=last) else f"({text})"


# --------------------------------------------------------------------------- on several lines
def indented(lines: Sequence[str], by: str = STEP) -> list[str]:
    return [by + line for line in lines]


def hanging(first: str, lines: Sequence[str], after: str = "") -> list[str]:
    """Put ``first`` before the first line, and align the other lines after it."""
    found = [first + lines[0], *indented(lines[1:], " " * len(first))]
    found[-1] += after
    return found


@cache
def block(e: s.Expr, room: int = WIDTH) -> list[str]:
    """Format an expression on as many lines as it needs, each at most ``room`` characters wide."""
    text = flat(e)
    if len(text) <= room:
        return [text]
    match e:
        case s.Apply("/\\" | "\\/" as sign, args, ()) if len(args) > 1:
            return [line for a in args for line in hanging(f"{sign} ", block(a, room - 3))]
        case s.Apply("~" | "[]" | "<>" as sign, (inner,), ()):
            if isinstance(inner, s.Box):
                return hanging(sign, block(inner, room - 2))
            return hanging(f"{sign}(", block(inner, room - 4), ")")
        case s.Apply(name, (inner,), ()) if name in WORDS:
            lines = side(inner, name, PREFIX[name], room - len(name) - 1, last=True)
            return hanging(f"{name} ", lines)
        case s.Apply(name, (left, right), ()) if name in INFIX:
            return infix(e, left, right, room)
        case s.Apply(_, args) if args:
            return inside(f"{called(e)}(", args, ")", room)
        case s.Quantified(kind, over, body):
            return [f"{kind} {bounds(over)} :", *indented(block(body, room - 3))]
        case s.Choose(bound, body):
            return [f"CHOOSE {bounds((bound,))} :", *indented(block(body, room - 3))]
        case s.Filter(bound, body):
            return around(f"{{{bounds((bound,))} :", body, "}", room)
        case s.Image(body, over):
            lines = hanging("{", block(body, room - 3))
            match over:
                case (s.Bound((name,), domain, False),) if domain is not None:
                    first = f" : {name} \\in "
                    return [*lines, *hanging(first, block(domain, room - len(first) - 1), "}")]
                case _:
                    return [*lines, f" : {bounds(over)}}}"]
        case s.FunctionLiteral(over, body):
            return around(f"[{bounds(over)} |->", body, "]", room)
        case s.SetLiteral(items):
            return inside("{", items, "}", room)
        case s.TupleLiteral(items):
            return inside("<<", items, ">>", room)
        case s.RecordLiteral(fields):
            return several("[", [(f"{n} |-> ", v) for n, v in fields], "]", room)
        case s.RecordSet(fields):
            return several("[", [(f"{n} : ", v) for n, v in fields], "]", room)
        case s.Except(function, updates):
            parts = [(f"!{selected(u)} = ", u.value) for u in updates]
            return [f"[{flat(function)} EXCEPT", *several(STEP, parts, "]", room)]
        case s.If(test, then, orelse):
            lines = hanging("IF ", block(test, room - 3))
            return [*lines, *hanging("THEN ", block(then, room - 5)),
                    *hanging("ELSE ", block(orelse, room - 5))]  # fmt: skip
        case s.Case():
            return [
                line
                for i, arm in enumerate(named_arms(e))
                for line in hanging(
                    f"{'  []' if i else 'CASE'} {arm[0]} -> ", block(arm[1], room // 2)
                )
            ]
        case s.Let(definitions, body):
            lines = []
            for i, d in enumerate(definitions):
                lines += hanging("    " if i else "LET ", definition(d, room - 4))
            return [*lines, *hanging("IN  ", block(body, room - 4))]
        case s.Box(action, subscript, angle):
            after = f"{'>>' if angle else ']'}_{below(subscript)}"
            return hanging("<<" if angle else "[", block(action, room - 2), after)
        case _:
            return [text]


def named_arms(e: s.Case) -> list[tuple[str, s.Expr]]:
    """Return each arm of a CASE as its formatted test and its value."""
    found = [(flat(test), value) for test, value in e.arms]
    return found if e.other is None else [*found, ("OTHER", e.other)]


def infix(e: s.Apply, left: s.Expr, right: s.Expr, room: int) -> list[str]:
    """Format an infix operation that does not fit on one line."""
    sign, ranges = called(e), INFIX[e.name]
    before = f"{operand(left, e.name, ranges, last=False)} {sign}"
    if ranges[0] >= 5 and len(before) < room * 2 // 3:
        below = [before, *indented(side(right, e.name, ranges, room - 3, last=True))]
        beside = side(right, e.name, ranges, room - len(before) - 1, last=True)
        beside = hanging(f"{before} ", beside)
        fits = max(map(len, beside)) <= room
        return beside if fits and len(beside) <= len(below) else below
    return [
        *side(left, e.name, ranges, room, last=False),
        *hanging(f"{sign} ", side(right, e.name, ranges, room - len(sign) - 1, last=True)),
    ]


def side(e: s.Expr, parent: str, ranges: tuple[int, int], room: int, *, last: bool) -> list[str]:
    lines = block(e, room - 1)
    listing = len(lines) > 1 and isinstance(e, s.Apply) and e.name in ("/\\", "\\/")
    if bare(e, parent, ranges, last=last) or (listing and parent == "=>"):
        return lines
    return hanging("(", lines, ")")


def around(first: str, body: s.Expr, after: str, room: int) -> list[str]:
    lines = indented(block(body, room - 4))
    lines[-1] += after
    return [first, *lines]


def inside(first: str, items: Sequence[s.Expr], after: str, room: int) -> list[str]:
    return several(first, [("", i) for i in items], after, room)


def several(first: str, items: Sequence[tuple[str, s.Expr]], after: str, room: int) -> list[str]:
    """Format comma-separated items: one per line if they are labelled, else as many as fit."""
    if items and items[0][0]:
        lines = []
        for i, (name, value) in enumerate(items):
            before = (" " * len(first) if i else first) + name
            comma = "," if i + 1 < len(items) else after
            lines += hanging(before, block(value, room - len(before) - 1), comma)
        return lines
    by = " " * len(first)
    lines = [first]
    for i, (name, value) in enumerate(items):
        comma = "," if i + 1 < len(items) else after
        text = name + flat(value) + comma
        if len(lines[-1]) + len(text) + 1 <= room or lines[-1] in (first, by):
            space = " " if lines[-1] not in (first, by) else ""
            if len(lines[-1]) + len(text) > room:
                found = hanging(lines[-1] + space + name, block(value, room - len(by + name) - 1))
                found[-1] += comma
                lines[-1:] = [*found, by] if comma == "," else found
                continue
            lines[-1] += space + text
        else:
            found = hanging(by + name, block(value, room - len(by + name) - 1))
            found[-1] += comma
            lines += found
    return [line for line in lines if line.strip()]


# --------------------------------------------------------------------------------- definitions
def head(d: s.Definition) -> str:
    if d.function and isinstance(d.body, s.FunctionLiteral):
        return f"{d.name}[{bounds(d.body.bounds)}]"
    given = ", ".join(
        f"{p.name}({', '.join('_' * p.arity)})" if p.arity else p.name for p in d.parameters
    )
    return f"{d.name}({given})" if given else d.name


def whole(d: s.Definition) -> s.Expr:
    """Return the expression to the right of ``==``."""
    assert not isinstance(d.body, s.Instance)
    return d.body.body if d.function and isinstance(d.body, s.FunctionLiteral) else d.body


def definition(d: s.Definition, room: int = WIDTH, *, spread: bool = False) -> list[str]:
    """Format a definition, on one line if it fits. ``spread`` puts each conjunct on its own
    line."""
    first, body = f"{head(d)} ==", whole(d)
    text = f"{first} {flat(body)}"
    if len(text) <= room and not spread:
        return [text]
    if spread and isinstance(body, s.Apply) and body.name == "/\\" and not body.path:
        lines = [line for a in body.args for line in hanging("/\\ ", block(a, room - 6))]
    else:
        lines = block(body, room - 3)
    return [first, *indented(lines)]
