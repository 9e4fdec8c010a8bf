"""Translate CHOOSE, and the maximum and minimum of a set.

TLC chooses the least value that satisfies the predicate. For compound values the import first
guesses that exactly one value does, which ``the`` checks at every step. That needs no order, so
sorts stay symmetric.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from .. import syntax as s
from ..evaluate.values import in_order
from ..names import Scope
from .code import FALSE, OR, Code, compared, joined, negated, number
from .context import Helper
from .sets import Loops
from .texts import Texts
from .types import BOOL, INT, NEVER, Never, Type, beyond, only, typed

__all__ = ["chosen", "extreme"]

SAMPLES = {"bool": False, "int": 0, "set": frozenset[int](), "seq": (0,), "tuple": (0,)}


def chosen(t: Texts, e: s.Choose, scope: Scope, field: str = "") -> Code:
    """Translate a CHOOSE, or one ``field`` of the chosen record."""
    loops = Loops(t)
    t.risks += 1
    with t.knowing():
        inside, item = loops.bind([e.bound], scope)
        loops.where(t.test(e.body, inside))
        made = t.firm(item)
        form, x = only(made.type), t.local("x", made.type).text
        if not loops.names:
            return t.field(made, field) if field else made
        if form.kind == "label":
            among = f"{x} for {x} in {t.types.text(made.type)} if any({made.text} == {x} {loops})"
            return Code(f"tuple({among})[0]", made.type)
        if form.kind == "sort":
            form.of.ordered = True
        if form.kind in ("sort", "int"):
            return Code(f"min({made.text} {loops})", made.type)
        if e.body != s.Apply("TRUE") and not t.types.lessons.ambiguous:
            t.notes.add(
                f"The CHOOSE in line {e.at.line} is taken to have one answer; `the` checks it."
            )
            made = t.field(made, field) if field else made
            return Code(f"the({made.text} {loops})", made.type)
    made = Code(f"self.{least(t, made.type)}(frozenset({made.text} {loops}))", made.type)
    return t.field(made, field) if field else made


def least(t: Texts, of: Type) -> str:
    """Return the name of a helper method that takes the least element of a set."""
    if (key := ("least", of)) not in t.helpers:
        with t.knowing():
            t.used, t.facts = {}, {}
            test = before(t, t.local("y", of), t.local("x", of))
        lines = [f"return the(x for x in values if not any({test.text} for y in values))"]
        said = "The first in the order in which CHOOSE looks at values."
        t.helpers[key] = Helper(t.member("least"), {"values": typed("set", of)}, of, lines, said)
    return t.helpers[key].name


def before(t: Texts, a: Code, b: Code) -> Code:
    """Build the test that ``a`` precedes ``b`` in the order that CHOOSE uses."""
    form = only(a.type)
    if a.text == b.text:
        return FALSE
    sizes = Code(f"len({a.text})", INT), Code(f"len({b.text})", INT)
    match form.kind:
        case "int" | "sort":
            if form.kind == "sort":
                form.of.ordered = True
            return compared(a, "<", b)
        case "bool":
            return joined("and", [negated(a), b])
        case "label":
            members = t.types.members(a.type) or []
            earlier = [
                f"({t.label(x).text}, {t.label(y).text})"
                for i, y in enumerate(members)
                for x in members[:i]
            ]
            return (
                compared(t.tuple_of([a, b]), "in", Code(f"{{{', '.join(earlier)}}}", BOOL))
                if earlier
                else FALSE
            )
        case "tuple":
            return by_parts(
                t, [*zip(t.parts(a, len(form.of)), t.parts(b, len(form.of)), strict=True)]
            )
        case _ if len(t.classes(a)) == len(a.type):
            return by_fields(t, a, b)
        case "fun":
            keys, k, j = t.domain(a), t.local("key", form.of[0]), t.local("other", form.of[0])
            same = joined("or", [negated(before(t, j, k)), t.equal(t.entry(a, j), t.entry(b, j))])
            first = Code(f"all({same.text} for {j.text} in {keys.text})", BOOL)
            test = joined("and", [before(t, t.plain(t.entry(a, k)), t.plain(t.entry(b, k))), first])
            return by_parts(
                t,
                [(keys, t.domain(b))],
                Code(f"any({test.text} for {k.text} in {keys.text})", BOOL),
            )
        case "seq" if form.of:
            i = t.local("i", INT).text
            test = before(t, Code(f"{a.text}[{i}]", form.of), Code(f"{b.text}[{i}]", form.of))
            places = f"for {i} in range(len({a.text})) if {a.text}[:{i}] == {b.text}[:{i}]"
            return by_parts(t, [sizes], Code(f"any({test.text} {places})", BOOL))
        case "set" if form.of:
            x, y = t.local("x", form.of), t.local("y", form.of)
            inner = f"all({before(t, x, y).text} for {y.text} in {b.text} - {a.text})"
            return by_parts(
                t, [sizes], Code(f"any({inner} for {x.text} in {a.text} - {b.text})", BOOL)
            )
        case "none" | "seq" | "set":
            return FALSE
        case _:
            return with_none(t, a, b)


def by_parts(t: Texts, pairs: Sequence[tuple[Code, Code]], last: Code = FALSE) -> Code:
    for a, b in reversed(pairs):
        last = joined("or", [before(t, a, b), joined("and", [t.equal(a, b), last])])
    return last


def by_fields(t: Texts, a: Code, b: Code) -> Code:
    """Order records by their number of fields, then by field names, then by values."""
    groups: dict[tuple[str, ...], Type] = {}
    for record in t.classes(a):
        names = tuple(sorted([*record.fields, *(record.tag or ())[:1]]))
        groups[names] = groups.get(names, NEVER) | typed("record", record)

    def within(names: tuple[str, ...]) -> Code:
        x, y = (t.taken_for(t.plain(z), groups[names]) for z in (a, b))
        return by_parts(t, [(t.field(x, n), t.field(y, n)) for n in names])

    ways, later = [], a.type
    for names in in_order(groups):
        later -= groups[names]
        first = t.is_of(a, groups[names])
        with t.knowing(first.yes):
            same = t.junction("and", [partial(t.is_of, b, groups[names]), partial(within, names)])
        ways.append(joined("and", [first, joined("or", [same, t.is_of(b, later)])]))
    return joined("or", ways)


def with_none(t: Texts, a: Code, b: Code) -> Code:
    """Order optional values. The value that stands for None must be the first or the last."""
    nothing = only(frozenset(f for f in a.type if f.kind == "none"))
    rest = a.type - {nothing}
    others = t.types.members(rest) or [SAMPLES.get(only(rest).kind, (0,))]
    place = in_order([nothing.of, *others]).index(nothing.of) if nothing.kind == "none" else -1
    if place not in (0, len(others)):
        raise beyond("CHOOSE among values of several kinds")
    first, last = (b, a) if place else (a, b)
    inner: list[Callable[[], Code]] = [
        partial(t.is_of, first, [nothing]),
        lambda: before(t, t.unboxed(t.plain(a)), t.unboxed(t.plain(b))),
    ]
    return t.junction("and", [partial(t.is_of, last, rest), partial(t.junction, "or", inner)])


def extreme(t: Texts, over: Code, word: str, default: int | None, counts: bool = False) -> Code:
    of = t.element(over)
    if not of:
        if default is None:
            raise Never
        return number(default)
    inner = over.how[1] if over.how[:1] == ("each",) else f"x for x in {over.at(OR)}"
    if only(of).kind not in ("int", "sort"):
        with t.knowing():
            x, loop = t.keys([over], "x")
            inner, of, over = f"{t.integer(x).text} {loop}", INT, replace(over, how=())
    if default is not None:
        text = f"{word}(({inner}), default={default})"
        return Code(f"{word}({default}, {text})" if counts else text, t.types.join(of, INT))
    if over.how[:1] == ("set",) and len(over.how) == 3:
        return Code(f"{word}({over.how[1].text}, {over.how[2].text})", of)
    t.risks += 1
    return Code(f"{word}({inner})", of)
