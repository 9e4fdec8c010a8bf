"""Translate definitions into helper methods: top-level, LET and recursive ones, and folds.

A definition inside an expression may use the enclosing names. Those become additional parameters
(lambda lifting).
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from .. import syntax as s
from ..evaluate.levels import LOCAL, NEXT, NOW, PRIMED
from ..model import unfold
from ..names import Defined, Meaning, Scope, Substituted
from . import bags
from .choice import extreme
from .code import FALSE, TRUE, Code, Table, Thing, mentioned
from .context import Helper
from .idioms import bag_operator, extreme_of, is_recursive, summand, uses
from .sets import Loops
from .statements import Order
from .texts import Recursion, Texts
from .types import INT, Never, Type, beyond, is_open

__all__ = ["applied", "folded", "summed"]

SHORT = 60
"""A local definition whose text is at most this long is inlined."""
MANY_PARTS = 2_000
"""In an expression with more nodes than this, an argument is translated once rather than at each
use, because the uses multiply with each definition that passes it on."""
MOST_ROUNDS = 8
FIRST_DEPTH = 4


def applied(t: Texts, defined: Defined, e: s.Apply, scope: Scope) -> Thing:
    """Translate a use of a definition to a method call, or inline its body if that is
    impossible."""
    if (found := extreme_of(t.machine, defined)) is not None:
        t.narrowing.assume(f"{defined.definition.name} is the {found[0]}imum, as on samples")
        return extreme(t, t.test(e.args[0], scope), *found)
    if not t.types.lessons.no_bags and (change := bag_operator(t.machine, defined)):
        how, place = change
        t.narrowing.assume(f"{defined.definition.name} is an operation on bags, as on samples")
        one = bags.of_set(t, t.set_of([t.of(e.args[1 - place], scope)]))
        return bags.changed(how, t, t.code(e.args[place], scope), one)
    definition, body = defined.definition, unfold(defined, e, scope)
    if body is None:
        raise beyond("an instance as a value")
    if is_recursive(defined):
        if (terms := summand(definition)) is None:
            return t.fixed(e, scope) or recursion(t, defined, e, scope)
        total = summed(t, terms[0], s.Number(0), terms[1], body[1])
        return total or recursion(t, defined, e, scope)
    level = t.levels.of_definition(defined)
    if level & (NEXT | PRIMED) or any(p.arity for p in definition.parameters):
        return t.of(*body)
    with suppress(Never):
        risks, things = t.risks, [t.of(a, scope) for a in e.args]
        lazy = t.types.lessons.careful and t.risks > risks
        if not lazy and not any(isinstance(x, Table) or is_open(x.type) for x in things):
            args = [t.firm(x) if x.loose else x for x in map(t.plain, things)]
            inner = defined.scope.module is None or level & LOCAL
            if inner or t.state in ("self", "after") or not level & NOW:
                if made := (local if inner else called)(t, defined, e.name, args):
                    return made
        if not lazy and t.work > MANY_PARTS and not any(isinstance(x, Table) for x in things):
            names = [p.name for p in definition.parameters]
            body = body[0], t.bind(body[1], dict(zip(names, things, strict=True)))
    return t.of(*body)


def written(t: Texts, defined: Defined, name: str, args: Sequence[Code]) -> Helper | None:
    definition, risks = defined.definition, t.risks
    assert not isinstance(definition.body, s.Instance)
    given = {
        p.name: t.local(p.name, x.type) for p, x in zip(definition.parameters, args, strict=True)
    }
    lines, made = t.block(definition.body, t.bind(defined.scope, given), tables=bool(args))
    if isinstance(made, Table) or made is TRUE or made is FALSE or is_open(made.type):
        return None
    if made.loose or made.yes or re.fullmatch(r"(min|max)\(\w+, \w+\)", made.text):
        return None
    parameters = {x.text: x.type for x in given.values()}
    return Helper(name, parameters, made.type, lines, definition.comment, t.risks > risks)


def called(t: Texts, defined: Defined, name: str, args: Sequence[Code]) -> Code | None:
    key = (defined, *[x.type for x in args])
    if key not in t.helpers:
        with t.knowing(), t.seen("self"):
            t.used, t.facts = {}, {}
            made = None if key in t.in_place else written(t, defined, name, args)
        if made is None:
            t.in_place.add(key)
            return None
        t.helpers[key] = replace(made, name=t.member(name))
    helper = t.helpers[key]
    t.risks += helper.risky
    owner = "after" if t.state == "after" else "self"
    return Code(f"{owner}.{helper.name}({', '.join(x.text for x in args)})", helper.result)


def local(t: Texts, defined: Defined, name: str, args: Sequence[Code]) -> Code | None:
    with t.knowing():
        made = written(t, defined, name, args)
    text = "\n".join(made.lines) if made else ""
    if made is None or len(text) <= SHORT or "\1" in text or mentioned("after", text):
        return None
    if any("." in path and path in text for path in t.facts):  # a helper would lose the narrowing
        return None
    return lifted(t, made, args, t.used)


def lifted(
    t: Texts,
    helper: Helper,
    args: Sequence[Code],
    around: Mapping[str, Type],
    marks: tuple[str, str] = ("\0", "\0"),
) -> Code:
    """Call a helper that was generated in the scope ``around``, passing the names that it uses."""
    text, owner = "\n".join(helper.lines), "self"
    if mentioned("after", text):
        if Order(t.helpers).names(text.replace("after.", "")) & set(t.names):
            raise beyond("recursion or a fold over two states")
        text, owner = re.sub(r"\bafter\.", "self.", text), "after"
    more = {n: t.facts.get(n, type_) for n, type_ in around.items() if mentioned(n, text)}
    parameters = {**helper.parameters, **more}
    text = text.replace(marks[1], "".join(f", {n}" for n in more))
    key = (helper.name, text.replace(marks[0], ""), *parameters.items())
    if key not in t.helpers:
        name = t.member(helper.name)
        t.helpers[key] = replace(helper, name=name, parameters=parameters, lines=text.split("\n"))
    name = t.helpers[key].name
    for other in t.helpers.values() if helper.depth else ():
        other.lines = [x.replace(marks[0], name).replace(marks[1], "") for x in other.lines]
    return Code(f"{owner}.{name}({', '.join([*(x.text for x in args), *more])})", helper.result)


# --------------------------------------------------------------------------------- recursion


def recursion(t: Texts, defined: Defined, e: s.Apply, scope: Scope) -> Code:
    definition, outer = defined.definition, t.recursions.get(defined)
    given = {p.name: x for p, x in zip(definition.parameters, e.args, strict=True)}
    t.risks += 1
    if outer and all(scope.find(n) is meaning for n, meaning in outer.fixed.items()):
        args = {n: t.firm(t.of(given[n], scope)) for n in outer.types}
        outer.types = {n: t.types.join(outer.types[n], x.type) for n, x in args.items()}
        if not outer.result:
            raise Never
        text = ", ".join(t.widened(x, outer.types[n]).text for n, x in args.items())
        return Code(f"self.{outer.marks[0]}({text}{outer.marks[1]})", outer.result)
    calls = [x for x in uses(definition.body) if x.name == definition.name and x.args]
    fixed: dict[str, Meaning] = {
        p.name: Substituted(given[p.name], scope)
        for i, p in enumerate(definition.parameters)
        if calls
        and all(x.args[i] == s.Apply(p.name) for x in calls)
        and (p.arity or isinstance(t.of(given[p.name], scope), Table))
    }
    if any(p.arity and p.name not in fixed for p in definition.parameters):
        raise beyond("recursion with ever new operators")
    args = {n: t.firm(t.of(x, scope)) for n, x in given.items() if n not in fixed}
    frame, before = Recursion(fixed, {n: x.type for n, x in args.items()}), t.recursions
    closed = defined.scope.module and not fixed and t.state in ("self", "after")
    around = {} if closed else t.used
    t.recursions = {**before, defined: frame}
    try:
        helper = settled(t, defined, frame, around)
    finally:
        t.recursions = before
    return lifted(
        t, helper, [t.widened(x, frame.types[n]) for n, x in args.items()], around, frame.marks
    )


def settled(t: Texts, defined: Defined, frame: Recursion, around: Mapping[str, Type]) -> Helper:
    """Generate a recursive helper repeatedly, until its recursive calls widen no type."""
    definition = defined.definition
    assert not isinstance(definition.body, s.Instance)
    for _ in range(MOST_ROUNDS):
        before, known = (frame.types, frame.result), (dict(t.helpers), set(t.members))
        with t.knowing():
            t.used, t.facts = around, {n: x for n, x in t.facts.items() if n in around}
            given = {n: t.local(n, type_) for n, type_ in frame.types.items()}
            inside = t.bind(defined.scope.inside(frame.fixed), given)
            lines, made = t.block(definition.body, inside, frame.result)
        frame.result = t.types.join(frame.result, t.plain(made).type)
        if (frame.types, frame.result) == before:
            depth = t.types.lessons.depths.setdefault(definition.name, FIRST_DEPTH)
            parameters = {x.text: x.type for x in given.values()}
            return Helper(
                definition.name, parameters, frame.result, lines, definition.comment, True, depth
            )
        t.helpers, t.members = known
    raise beyond("values that nest ever deeper")


# ------------------------------------------------------------------------------------- folds
def summed(t: Texts, op: s.Expr, base: s.Expr, over: s.Expr, scope: Scope) -> Code | None:
    """Translate ``FoldSet(op, base, over)`` to ``sum``. Return None if it is not a sum."""
    first, loops = t.code(base, scope), Loops(t)
    if first.type != INT:
        return None
    with t.knowing():
        try:
            x = loops.through("x", t.test(over, scope))
            before = t.local("made", INT)
            made = t.plain(t.operated(op, scope, x, before))
        except Never:
            return first
    terms = [x for x in made.how[1:] if x.text != before.text] if made.how[:1] == ("+",) else []
    if len(terms) != 1 or mentioned(before.text, terms[0].text):
        return None
    total = Code(f"sum({terms[0].text} {loops})", INT)
    return total if first.text == "0" else t.plain(t.operated(s.Apply("+"), scope, first, total))


def folded(t: Texts, op: s.Expr, base: s.Expr, over: s.Expr, scope: Scope) -> Code:
    """Translate ``FoldLeft(op, base, over)`` to a helper with a loop."""
    first, items = t.firm(t.of(base, scope)), t.sequence(t.of(over, scope))
    result = first.type
    for _ in range(MOST_ROUNDS):
        with t.knowing():
            t.facts = {n: x for n, x in t.facts.items() if n in t.used}
            start, values = t.local("base", result), t.local("items", items.type)
            made, loops = t.local("made", result), Loops(t)
            try:
                new = t.firm(t.operated(op, scope, made, loops.through("item", values)))
            except Never:
                return first
            before, result = result, t.types.join(result, new.type)
            step = f"    {made.text} = {t.widened(new, result).text}"
        if result == before:
            lines = [f"{made.text} = {start.text}", f"{loops}:", step, f"return {made.text}"]
            helper = Helper("fold", {start.text: result, values.text: items.type}, result, lines)
            return lifted(t, helper, [t.widened(first, result), items], t.used)
    raise beyond("values that nest ever deeper")
