"""Translate iteration over sets, and set membership, into typed Python text."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial

from .. import syntax as s
from ..evaluate.sets import Integers, Subsets
from ..evaluate.values import in_order
from ..names import Native, Scope
from .code import FALSE, OR, TRUE, Code, Table, Thing, compared, joined, negated, number, plus
from .texts import Texts
from .types import BOOL, INT, Form, Never, beyond, family, is_open, only, typed

__all__ = ["Loops", "belongs", "bound", "is_described", "within"]

MOST_CHOICES = 8
"""Up to this many elements, subsets become a sort, and a function is chosen entry by entry."""


@dataclass(slots=True)
class Loops:
    """The ``for`` and ``if`` clauses of a comprehension under construction. **Errors** Never for a
    set that is always empty."""

    t: Texts
    names: list[tuple[Code, Code]] = field(default_factory=list)
    tests: list[Code] = field(default_factory=list)

    def __str__(self) -> str:
        loops = " ".join(f"for {x.text} in {over.at(OR)}" for x, over in self.names)
        test = joined("and", self.tests)
        return loops if test is TRUE else f"{loops} if {test.at(OR)}"

    def where(self, test: Code) -> None:
        if test is FALSE:
            raise Never
        self.tests.append(test)
        self.t.facts = {**self.t.facts, **test.yes}

    def through(self, name: str, over: Code) -> Code:
        if not self.t.element(over):
            raise Never
        self.names.append((self.t.local(name, self.t.element(over)), over))
        return self.names[-1][0]

    def bind(self, bounds: Sequence[s.Bound], scope: Scope) -> tuple[Scope, Thing]:
        """Add loops for quantifier bounds. Return the scope with their names, and the last
        element."""
        things: dict[str, Thing] = {}
        last: Thing = TRUE
        for b in bounds:
            if b.domain is None:
                raise beyond("a name that may be anything")
            if b.tuple and len(b.names) == 1:
                raise beyond("a tuple pattern with one name")
            for name in ["item"] if b.tuple else b.names:
                last = self.each(name, b.domain, scope)
                if b.tuple:
                    things |= zip(
                        b.names, self.t.parts(self.t.plain(last), len(b.names)), strict=True
                    )
                else:
                    things[name] = last
        return self.t.bind(scope, things), last

    def each(self, name: str, e: s.Expr, scope: Scope) -> Thing:
        """Add loops over a set and return its element. A symbolic set is iterated by component."""
        t = self.t
        inner, around = t.opened(e, scope)
        match inner:
            case s.Apply("\\X", parts):
                return t.tuple_of([self.each(name, part, around) for part in parts])
            case s.RecordSet(fields):
                return t.record({n: self.part(n, of, around) for n, of in fields})
            case s.FunctionSet():
                return self.function(name, inner, around)
            case s.Apply(_, (_, *_)) if (
                inner.name.isidentifier()
                and (found := t.unfolded(inner, around))
                and is_described(t, *found)
            ):
                return self.each(name, *found)
            case s.Apply("SUBSET", (of,)):
                return self.subset(name, t.test(of, around))
            case s.Filter(over, test) if isinstance(over.domain, s.FunctionSet):
                inside, item = self.bind([over], around)
                self.where(t.test(test, inside))
                return item
            case _:
                pass
        items = t.test(e, scope)
        return (
            t.plain(items.how[1])
            if items.how[:1] == ("set",) and len(items.how) == 2 and is_open(items.type)
            else self.through(name, items)
        )

    def part(self, name: str, e: s.Expr, scope: Scope) -> Thing:
        if isinstance(e, s.SetLiteral) and len(e.items) == 1:
            return self.t.of(e.items[0], scope)
        return self.each(name, e, scope)

    def function(self, name: str, e: s.FunctionSet, scope: Scope) -> Thing:
        t = self.t
        overs = t.domains(e.domain, scope)
        inner, around = t.opened(e.range, scope)
        if isinstance(inner, s.SetLiteral) and len(inner.items) == 1:
            value = t.of(inner.items[0], around)
            return Table(overs, lambda _: value)
        shape = Table(overs, lambda key: key)
        over, places = t.domain(shape), t.as_range(shape)
        if not t.element(over):
            return t.tuple_of([])
        if (form := only(t.element(over))).kind == "sort" and type(form.of.members[0]) is int:
            raise t.types.no_sort(form.of)
        if form.kind == "label" and over.value and len(over.value) <= MOST_CHOICES:
            t.relies_on(over)
            entries = {k: self.each(f"{name}_{k}", e.range, scope) for k in in_order(over.value)}
            return Table(overs, t.listed(entries).entry)
        values = self.source(t.test(e.range, scope))
        if places is not None:
            low = places.how[1].value
            text = f"sequences({values.text}, {plus(places.how[2], 1 - low).text})"
            return self.through(
                name, Code(text, typed("set", typed("seq", t.element(values), low)))
            )
        keys = self.source(over)
        type_ = typed("set", typed("fun", (t.element(keys), t.element(values))))
        f = self.through(name, Code(f"functions({keys.text}, {values.text})", type_))
        return Table(overs, partial(t.entry, f), ("pairs", f))

    def source(self, over: Code) -> Code:
        """Convert a set so that its elements can be stored."""
        form = only(self.t.element(over))
        return self.t.firm(over) if form.kind == "sort" and form.of.base else over

    def subset(self, name: str, of: Code) -> Code:
        t, of = self.t, self.source(of)
        element, sort = t.element(of), None
        if not element:
            return t.set_of([])
        if (form := only(element)).kind == "sort" and len(form.of.members) <= MOST_CHOICES:
            sort = t.types.sort(
                f"{t.types.text(element)}Set", Subsets(frozenset(form.of.members)).force()
            )
        if sort is None:
            return self.through(
                name, Code(f"subsets({of.text})", typed("set", typed("set", element)))
            )
        made = self.through(name, t.all_of(typed("sort", sort)))
        self.where(t.every([made], lambda x: t.inside(x, of)))
        return made


def bound(t: Texts, e: s.Expr, scope: Scope) -> Code:
    """Translate a quantifier, or a set that is built element by element."""
    loops = Loops(t)
    with t.knowing():
        try:
            match e:
                case s.Quantified("\\A" | "\\E"):
                    return quantified(loops, e, scope)
                case s.Filter(over, test):
                    inside, item = loops.bind([over], scope)
                    loops.where(t.test(test, inside))
                case s.Image(body, bounds):
                    item = t.of(body, loops.bind(bounds, scope)[0])
                case s.RecordSet() | s.FunctionSet() | s.Apply():
                    item = loops.each("x", e, scope)
                case _:
                    raise beyond("this expression")
            made = t.firm(item)
        except Never:
            return (
                (TRUE if e.kind == "\\A" else FALSE)
                if isinstance(e, s.Quantified)
                else t.set_of([])
            )
    there = joined("and", loops.tests)
    if not loops.names:
        return t.plain(t.either(there, lambda: t.set_of([made]), lambda: t.set_of([])))
    if there is TRUE and [x.text for x, _ in loops.names] == [made.text]:
        return t.firm(loops.names[0][1])
    inner = f"{made.text} {loops}"
    return Code(f"frozenset({inner})", typed("set", made.type), how=("each", inner))


def quantified(loops: Loops, e: s.Quantified, scope: Scope) -> Code:
    t, every = loops.t, e.kind == "\\A"
    body: s.Expr = e
    while isinstance(body, s.Quantified) and body.kind == e.kind and not loops.tests:
        scope, _ = loops.bind(body.bounds, scope)
        body = body.body
    if every and isinstance(body, s.Apply) and body.name == "=>":
        loops.where(t.test(body.args[0], scope))
        body = body.args[1]
    made = t.test(body, scope)
    if made is (TRUE if every else FALSE):
        return made
    if not loops.names:
        test = joined("and", loops.tests)
        return joined("or", [negated(test), made]) if every else joined("and", [test, made])
    return Code(f"{'all' if every else 'any'}({made.text} {loops})", BOOL)


# -------------------------------------------------------------------------------- membership
def belongs(t: Texts, e: s.Expr, scope: Scope, x: Thing) -> Code:
    r"""Translate ``x \in e``, omitting the tests that the type of ``x`` already implies."""
    inner, around = t.opened(e, scope)
    match inner:
        case s.Apply("\\cup", parts):
            if optional(t, x):
                return either_way(t, parts, around, t.plain(x))
            return t.junction("or", [partial(belongs, t, part, around, x) for part in parts])
        case s.Apply("\\", (a, b)):
            tests = [lambda: belongs(t, a, around, x), lambda: negated(belongs(t, b, around, x))]
            return t.junction("and", tests)
        case s.Apply("SUBSET", (of,)):
            return if_present(t, x, "set", lambda y: within(t, y, of, around))
        case s.Apply("\\cap", parts):
            return t.junction("and", [partial(belongs, t, part, around, x) for part in parts])
        case s.Apply("UNION", (s.Image(body, bounds),)):
            each = s.Quantified("\\E", bounds, s.Apply("\\in", (s.Apply("the value"), body)))
            return t.test(each, t.bind(around, {"the value": x}))
        case s.Apply("UNION", (s.SetLiteral(parts),)):
            return t.junction("or", [partial(belongs, t, part, around, x) for part in parts])
        case s.Filter(s.Bound((name,), over), body) if over and is_described(t, over, around):
            tests = [
                lambda: belongs(t, over, around, x),
                lambda: t.test(body, t.bind(around, {name: x})),
            ]
            return t.junction("and", tests)
        case s.Apply("Seq", (of,)) if isinstance(t.levels.find(inner, around)[0], Native):
            return if_present(t, x, "seq", partial(is_sequence, t, of, around))
        case s.Apply("\\X", parts):
            return if_present(t, x, "seq", partial(is_tuple, t, parts, around))
        case s.FunctionSet():
            test = partial(is_function, t, inner, around)
            return (
                test(x) if isinstance(x, Table) or t.classes(x) else if_present(t, x, "seq", test)
            )
        case s.RecordSet(fields):
            return is_record(t, dict(fields), around, t.plain(x))
        case s.Apply("BOOLEAN"):
            return if_present(t, x, "bool", lambda _: TRUE)
        case s.Apply("STRING") if only((code := t.plain(x)).type).kind == "label":
            members = t.types.members(code.type) or ()
            return t.inside(x, t.set_of([t.label(m) for m in members if isinstance(m, str)]))
        case s.Apply() if (found := t.unfolded(inner, around)) and is_described(t, *found):
            return belongs(t, *found, x)
        case _:
            pass
    if isinstance(known := t.known(e, scope), Integers):
        t.narrowing.fix(e, scope)
        natural = known.low == 0
        return if_present(
            t,
            x,
            "int",
            lambda y: (
                compared(t.integer(y), ">=", number(0)) if natural else t.is_of(t.integer(y), INT)
            ),
        )
    return t.inside(x, t.test(e, scope))


def optional(t: Texts, x: Thing) -> bool:
    return isinstance(x, Code) and any(form.kind == "none" for form in t.plain(x).type)


def either_way(t: Texts, parts: Sequence[s.Expr], scope: Scope, x: Code) -> Code:
    """Test whether an optional value is in a union; TRUE if it is, whether None or not."""
    tests = [belongs(t, part, scope, x) for part in parts]
    return (
        TRUE
        if any(negated(a).text == b.text for a in tests for b in tests)
        else joined("or", tests)
    )


def is_described(t: Texts, e: s.Expr, scope: Scope) -> bool:
    """Whether a set may be too large to build, but its syntax tells what is in it."""
    e, scope = t.opened(e, scope)
    match e:
        case s.FunctionSet() | s.RecordSet() | s.Apply("SUBSET" | "Seq" | "Nat" | "Int" | "\\X"):
            return True
        case s.Filter(s.Bound(_, inner)) | s.Apply("UNION", (s.Image(inner),)) if inner:
            return is_described(t, inner, scope)
        case s.Apply("\\cup" | "\\cap" | "\\", parts):
            return any(is_described(t, part, scope) for part in parts)
        case s.Apply() if found := t.unfolded(e, scope):
            return is_described(t, *found)
        case _:
            return False


def if_present(t: Texts, x: Thing, kind: str, test: Callable[[Code], Code]) -> Code:
    """Build the test that a value belongs to a type family and passes ``test``."""
    code = t.plain(x)
    if kind == "seq" and Form("none", ()) in code.type:
        t.sequence(code)

    def is_one(form: Form) -> bool:
        if form.kind == "sort":
            return kind == ("set" if form.of.base else type(form.of.members[0]).__name__)
        return kind == ("seq" if form.kind == "bag" else family(form)) or form == t.types.box_in(
            code.type, kind
        )

    there = t.is_of(code, filter(is_one, code.type))
    if kind == "int" and (numbers := t.types.numbers(only(code.type))):
        there = t.inside(code, t.set_of([t.label(n) for n in numbers]))
    return t.junction("and", [lambda: there, lambda: test(t.present(code, kind))])


def within(t: Texts, items: Code, e: s.Expr, scope: Scope) -> Code:
    return t.every([items], partial(belongs, t, e, scope))


def is_sequence(t: Texts, of: s.Expr, scope: Scope, f: Code) -> Code:
    """Build the test that a function has the domain ``1..n`` and its values in a set."""
    form = only(f.type)
    if form.low != 1 or (form.kind == "fun" and t.types.join(form.of[0]) != INT):
        return compared(length(f), "==", number(0))
    if form.kind != "fun":
        return within(t, t.sequence(f), of, scope)
    domain = t.equal(t.domain(f), t.range(number(1), length(f)))
    return joined("and", [domain, within(t, t.sequence(f), of, scope)])


def length(f: Code) -> Code:
    return Code(f"len({f.text})", INT)


def is_tuple(t: Texts, factors: Sequence[s.Expr], scope: Scope, f: Code) -> Code:
    form, count = only(f.type), len(factors)

    def has_domain() -> Code:
        if form.kind == "tuple":
            return TRUE if len(form.of) == count else FALSE
        if form.kind == "seq":
            return compared(length(f), "==", number(count)) if form.of and form.low == 1 else FALSE
        return t.equal(t.domain(f), t.range(number(1), number(count)))

    def has_entries() -> Code:
        pairs = zip(factors, t.parts(f, count), strict=True)
        return joined("and", (belongs(t, factor, scope, x) for factor, x in pairs))

    return t.junction("and", [has_domain, has_entries])


def is_function(t: Texts, e: s.FunctionSet, scope: Scope, f: Thing) -> Code:
    if isinstance(f, Table):
        overs = t.domains(e.domain, scope)
        pairs = [*zip(f.domains, overs, strict=False)]
        if len(overs) != len(f.domains):
            pairs = [(t.domain(f), t.code(e.domain, scope))]
        same = [t.equal(a, b) for a, b in pairs if a.value is None or not t.same_values([a], [b])]
        return joined(
            "and", [*same, t.every(f.domains, lambda k: belongs(t, e.range, scope, f.entry(k)))]
        )
    own, over = t.domain(f), t.code(e.domain, scope)
    if own.how[:1] != ("range",):
        entries = t.every([own], lambda k: belongs(t, e.range, scope, t.entry(f, k)))
        return joined("and", [t.equal(own, over), entries])
    if over.how[:1] == ("range",) and over.how[1].text == own.how[1].text:
        own, over = own.how[2], over.how[2]
    return joined("and", [t.equal(own, over), within(t, t.sequence(f), e.range, scope)])


def is_record(t: Texts, fields: dict[str, s.Expr], scope: Scope, x: Code) -> Code:
    def fits(form: Form, name: str) -> Code:
        narrow = t.taken_for(t.plain(x), frozenset({form}))
        return belongs(t, fields[name], scope, t.field(narrow, name))

    def of_class(form: Form) -> Code:
        tests = [partial(fits, form, name) for name in fields]
        return t.junction("and", [lambda: t.is_of(t.plain(x), [form]), *tests])

    def of_pairs(f: Code) -> Code:
        domain = t.equal(t.domain(f), t.literal(frozenset(fields)))
        entries = (belongs(t, of, scope, t.field(f, name)) for name, of in fields.items())
        return joined("and", [domain, *entries])

    records = [r for r in t.classes(x) if {*r.fields, *(r.tag or ())[:1]} == set(fields)]
    ways: list[Callable[[], Code]] = [partial(of_class, Form("record", r)) for r in records]
    if any(f.kind == "fun" and only(f.of[0]).kind == "label" for f in x.type):
        ways.append(partial(if_present, t, x, "seq", of_pairs))  # a function of strings
    return t.junction("or", ways)
