"""Generate typed Python text that builds, compares, reads and updates values."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ..evaluate.sets import LazySet
from ..evaluate.values import Function, ModelValue, Value, in_order
from .code import (
    ADD,
    ATOM,
    COMPARE,
    FALSE,
    IF,
    OR,
    TRUE,
    Code,
    Table,
    Thing,
    compared,
    joined,
    negated,
    number,
    plus,
)
from .context import Context, Helper
from .types import (
    BOOL,
    EMPTY,
    INT,
    NEVER,
    Again,
    Form,
    Never,
    Record,
    Type,
    beyond,
    family,
    fits,
    only,
    typed,
)
from .words import attribute

__all__ = ["Values"]

TAGS = ("type", "mtype", "kind", "tag", "t", "op")
MOST_LISTED = 130


class Values(Context):
    # --------------------------------------------------------------------------- constants
    def constant(self, name: str, type_: Type, value: Value) -> Code:
        """Declare a ``Const`` that the model binds."""
        key = f"{name} = {value}"
        if key not in self.constants:
            self.constants[key] = Code(f"self.{self.member(name)}", type_, value=value)
        return self.constants[key]

    def all_of(self, type_: Type) -> Code:
        """Return the set of all values of a sort or an enumeration."""
        value = frozenset(self.types.members(type_) or ())
        return Code(self.types.text(type_), typed("set", type_), ATOM, value, ("all",), loose=True)

    def literal(self, value: Value) -> Thing:
        types = self.types
        match value:
            case bool():
                return TRUE if value else FALSE
            case int():
                return number(value)
            case str() | ModelValue():
                if sort := types.sort_of(value):
                    return self.constant(str(value), typed("sort", sort), value)
                if value in types.lessons.nones:
                    return Code("None", typed("none", value), value=value)
                return self.label(value)
            case tuple():
                return self.tuple_of([self.literal(x) for x in value])
            case Function() if all(isinstance(key, str) and key.isidentifier() for key in value):
                return self.record({key: self.literal(x) for key, x in value.items()})
            case Function():
                return self.listed({key: self.literal(value[key]) for key in in_order(value)})
            case LazySet() if value.finite and value.at_most() <= MOST_LISTED:
                return self.literal(value.force())
            case frozenset() if len(value) <= MOST_LISTED:
                return self.set_of([self.literal(x) for x in in_order(value)])
            case _:
                raise beyond("a very large constant")

    def listed(self, entries: Mapping[Value, Thing]) -> Table:
        """Build the function with these entries."""

        def entry(keys: list[Value], key: Code) -> Thing:
            test = self.equal(key, self.literal(keys[0])) if keys[1:] else TRUE
            return self.either(test, lambda: entries[keys[0]], lambda: entry(keys[1:], key))

        return Table((self.plain(self.literal(frozenset(entries))),), partial(entry, list(entries)))

    # ------------------------------------------------------------------------------ making
    def plain(self, thing: Thing) -> Code:
        """Convert to text. A function on a range becomes a sequence, any other a set of pairs."""
        if isinstance(thing, Code):
            return self.narrowed(thing)
        if thing.how[:1] == ("pairs",):
            return self.plain(thing.how[1])
        over = self.as_range(thing)
        if over is None:
            of = only(self.element(thing.domains[0]))
            if of.kind == "sort" and type(of.of.members[0]) is int:
                raise self.types.no_sort(of.of)
            return self.pairs(thing)
        with self.knowing():
            i = self.local("i", INT)
            try:
                entry = self.firm(thing.entry(i))
            except Never:
                return self.tuple_of([])
        type_ = typed("seq", entry.type, over.how[1].value)
        return Code(f"tuple({entry.text} for {i.text} in {over.text})", type_, how=("table", thing))

    def pairs(self, table: Table) -> Code:
        with self.knowing():
            try:
                if (
                    len(how := table.domains[0].how) == 2
                    and how[0] == "set"
                    and not table.domains[1:]
                ):
                    key, loops = how[1], ""
                else:
                    key, loops = self.keys(table.domains, "k")
                pair = self.tuple_of([key, table.entry(key)])
                entries = ("entries", *pair.how[1:], loops, self.used) if loops else ()
            except Never:
                return self.tuple_of([])
        text = f"{pair.text} {loops}" if loops else f"{{{pair.text}}}"
        return Code(f"frozenset({text})", typed("fun", only(pair.type).of), how=entries)

    def keys(self, overs: Sequence[Code], name: str) -> tuple[Code, str]:
        """Return an element of a Cartesian product, and the loops that produce it."""
        if not all(map(self.element, overs)):
            raise Never
        names = [self.local(name, self.element(over)) for over in overs]
        loops = " ".join(f"for {x.text} in {s.at(OR)}" for x, s in zip(names, overs, strict=True))
        return self.key(names), loops

    def pair_of(self, f: Code) -> tuple[Code, Code, str]:
        """Return a key and a value of a set of pairs, and the loop that produces them."""
        k, v = map(self.local, "kv", map(self.types.join, only(f.type).of))
        return k, v, f"for {k.text}, {v.text} in {f.at(OR)}"

    def as_range(self, table: Table) -> Code | None:
        """Return a function's domain if it is an integer range with a constant lower bound."""
        over, *more = table.domains
        if more or self.element(over) != INT:
            return None
        if over.how[:1] == ("range",) and over.how[1].value is not None:
            self.relies_on(over.how[1])
            return over
        if (
            over.value
            and all(type(x) is int for x in over.value)
            and len(over.value) == max(over.value) - min(over.value) + 1
        ):
            self.relies_on(over)
            return self.range(number(min(over.value)), number(max(over.value)))
        return None

    def firm(self, thing: Thing) -> Code:
        """Convert to a value that can be stored and compared."""
        code = self.plain(thing)
        form = only(code.type)
        if not code.loose and not (form.kind == "sort" and form.of.base):
            return code
        with self.knowing():
            x = self.local("x", self.element(code))
            item = self.firm(x)
        inner = code.text if item.text == x.text else f"{item.text} for {x.text} in {code.text}"
        how = code.how if item.text == x.text else ()
        return Code(f"frozenset({inner})", typed("set", item.type), ATOM, code.value, how)

    def range(self, low: Code, high: Code) -> Code:
        ends = [low.text] * (low.text != "0") + [plus(high, 1).text]
        value = (
            None if None in (low.value, high.value) else frozenset(range(low.value, high.value + 1))
        )
        return Code(
            f"range({', '.join(ends)})",
            typed("set", INT),
            ATOM,
            value,
            ("range", low, high),
            loose=True,
        )

    def set_of(self, things: Sequence[Thing]) -> Code:
        of, items = self.alike(*map(self.firm, things))
        value = None if any(x.value is None for x in items) else frozenset(x.value for x in items)
        if value and len(value) > 1 and in_order(value) == self.types.members(of):
            return self.all_of(of)
        text = f"{{{', '.join(x.text for x in items)}}}" if items else ""
        return Code(f"frozenset({text})", typed("set", of), ATOM, value, ("set", *items))

    def tuple_of(self, things: Sequence[Thing]) -> Code:
        items = [self.firm(x) for x in things]
        text = ", ".join(x.text for x in items) + "," * (len(items) == 1)
        types = tuple(x.type for x in items)
        type_ = typed("tuple", types) if items[1:] else typed("seq", self.types.join(*types))
        return Code(f"({text})", type_, how=("tuple", *items))

    def record(self, things: Mapping[str, Thing], old: Code | None = None) -> Code:
        """Build a record. Given an ``old`` one of the same class, write only the differences."""
        types = self.types
        fields = {name: self.firm(x) for name, x in things.items()}
        name = next((n for n in TAGS if n in fields and n not in types.lessons.no_tags), None)
        if name and (fields[name].value is None or only(fields[name].type).kind != "label"):
            types.lessons.no_tags.add(name)
            raise Again
        tag = (name, fields[name].value) if name else None
        made = Record(tag, {n: NEVER for n in fields if n != name})
        record = types.records.setdefault((tag, frozenset(fields)), made)
        for each in record.fields:
            types.widen(record.fields, each, fields[each].type)
        texts = {
            attribute(n): self.widened(fields[n], of, declared=True).text
            for n, of in record.fields.items()
        }
        named, type_ = len(texts) > 2, typed("record", record)
        text = f"{types.text(type_)}({', '.join(f'{n}=' * named + x for n, x in texts.items())})"
        if old is not None and old.type == type_:
            new = [f"{n}={x}" for n, x in texts.items() if x != f"{old.at(ATOM)}.{n}"]
            text = f"replace({', '.join([old.text, *new])})" if len(new) < len(texts) else text
        return Code(text, type_, how=("record", fields, old))

    def either(self, test: Code, then: Callable[[], Thing], orelse: Callable[[], Thing]) -> Thing:
        if test is TRUE or test is FALSE:
            return then() if test is TRUE else orelse()
        arms: list[Thing] = []
        for make, facts in ((then, test.yes), (orelse, test.no)):
            with self.knowing(facts), suppress(Never):
                made = make()
                arms.append(made if isinstance(made, Table) else self.firm(made))
        if not arms:
            raise Never
        if len(arms) == 1:
            return arms[0]
        a, b = arms
        if isinstance(a, Table) and isinstance(b, Table) and a.domains == b.domains:
            f, g = a.entry, b.entry
            return Table(
                a.domains,
                lambda k: self.either(test, lambda: f(k), lambda: g(k)),
                ("if", test, a, b),
            )
        type_, (a, b) = self.alike(self.firm(a), self.firm(b))
        if a.text == b.text:
            return replace(a, type=type_)
        if test.how[:1] == ("compared",) and test.how[2][0] in "<>":
            _, left, sign, right = test.how
            if {left.text, right.text} == {a.text, b.text}:
                word = "max" if (sign[0] == ">") == (left.text == a.text) else "min"
                return Code(f"{word}({left.text}, {right.text})", type_)
        return Code(f"{a.at(OR)} if {test.at(OR)} else {b.text}", type_, IF, how=("if", test, a, b))

    # --------------------------------------------------------------------------- narrowing

    def present(self, thing: Thing, *kinds: str) -> Code:
        """Cast a value to one of these type families, by default a Boolean or a set."""
        code, kinds = self.plain(thing), kinds or ("bool", "set")
        if "int" in kinds and self.types.numbers(only(code.type)):
            return self.numbered(code, INT)
        code = self.unboxed(code, *kinds)
        if not any(family(f) in kinds or f.kind in ("sort", "bag") for f in code.type):
            self.spelling |= (
                "seq" in kinds
                and isinstance(only(code.type).of, str)
                and only(code.type).kind == "label"
            )
            raise Never  # the type has yet to be widened to such values
        return code

    def integer(self, thing: Thing) -> Code:
        code = self.present(thing, "int")
        self.types.join(code.type, INT)
        return code

    def sequence(self, thing: Thing) -> Code:
        code = self.plain(thing)
        if Form("none", ()) in code.type:
            self.types.lessons.no_nones.add(())
            raise Again
        code = self.present(code, "seq")
        form = only(code.type)
        if form.kind == "fun":
            places = self.range(number(1), Code(f"len({code.text})", INT))
            return self.plain(Table((places,), partial(self.entry, code)))
        if form.kind != "tuple":
            return code
        return self.widened(code, typed("seq", self.types.join(*form.of)))

    def element(self, code: Code) -> Type:
        form = only(code.type)
        if form.kind == "sort" and form.of.base:
            return typed("sort", form.of.base)
        if form.kind not in ("set", "seq"):
            raise beyond("a place with values of several kinds")
        return self.types.join(form.of)

    # ----------------------------------------------------------------------------- reading
    def classes(self, code: Code) -> list[Record]:
        return [
            r
            for r in self.types.records.values()
            if Form("record", r) in code.type and r.box is None
        ]

    def by_class(self, code: Code, make: Callable[[Code, list[str]], Thing]) -> Code:
        """Apply ``make`` to a record and its field names, for each class that it may have."""

        def made(records: list[Record]) -> Thing:
            first, *rest = records
            type_, names = typed("record", first), [*first.fields, *(first.tag or ())[:1]]
            test = self.is_of(self.narrowed(code), type_) if rest else TRUE
            return self.either(
                test,
                lambda: make(self.taken_for(self.narrowed(code), type_), names),
                lambda: made(rest),
            )

        return self.plain(made(self.classes(code)))

    def field(self, thing: Thing, name: str) -> Code:
        code = self.plain(thing)
        if code.how[:1] == ("record",) and name in code.how[1]:
            return self.plain(code.how[1][name])
        if any(form.kind == "fun" for form in code.type):
            return self.plain(self.entry(code, self.plain(self.literal(name))))
        records = self.classes(code)
        tags = {Form("record", r): r.tag[1] for r in records if r.tag and r.tag[0] == name}
        if tags:
            labels = [(form, self.plain(self.literal(tag))) for form, tag in tags.items()]
            text = "".join(
                f"{x.text} if {self.is_of(code, [f]).text} else " for f, x in labels[:-1]
            )
            type_ = self.types.join(*[x.type for _, x in labels])
            made = Code(text + labels[-1][1].text, type_, IF) if text else labels[0][1]
            return replace(made, how=("tag", code, tags))
        records = [r for r in records if name in r.fields]
        code = self.taken_for(code, frozenset(Form("record", r) for r in records))
        type_ = self.types.join(*[r.fields[name] for r in records])
        if not all(fits(r.fields[name], type_) for r in records):
            return self.by_class(code, lambda one, _: self.field(one, name))
        return self.narrowed(Code(f"{code.at(ATOM)}.{attribute(name)}", type_))

    def entry(self, f: Thing, key: Code) -> Thing:
        if isinstance(f, Table):
            return f.entry(key)
        if f.how[:1] == ("table",):
            return self.entry(f.how[1], self.integer(key))
        if f.how[:1] == ("put",) and f.how[2].text == key.text:
            return self.plain(f.how[3])
        if self.classes(f) and only(key.type).kind != "int":
            if isinstance(key.value, str):
                return self.field(f, key.value)
            return self.by_class(
                f, lambda r, names: self.listed({n: self.field(r, n) for n in names}).entry(key)
            )
        f = self.present(f, "seq")
        form = only(f.type)
        if form.kind == "bag":
            return Code(f"{self.domain(f).text}.count({self.firm(key).text})", INT)
        if form.kind == "fun":
            self.risks += 1
            with self.knowing():
                k, v, loop = self.pair_of(f)
                if (test := self.equal(k, key)) is FALSE:
                    raise Never
            return Code(f"the({v.text} {loop} if {test.at(OR)})", v.type)
        if form.kind == "tuple" and key.how == ("number",) and 0 < key.value <= len(form.of):
            if f.how[:1] == ("tuple",):
                return self.plain(f.how[key.value])
            return Code(f"{f.at(ATOM)}[{key.value - 1}]", form.of[key.value - 1])
        if not (of := self.element(f := self.sequence(f))):
            raise Never
        self.risks += 1
        return Code(f"{f.at(ATOM)}[{plus(self.integer(key), -form.low).text}]", of)

    def parts(self, key: Code, count: int) -> list[Code]:
        if count == 1:
            return [key]
        return [self.plain(self.entry(key, number(i + 1))) for i in range(count)]

    def key(self, parts: Sequence[Code]) -> Code:
        return self.tuple_of(parts) if parts[1:] else parts[0]

    def domain(self, f: Thing) -> Code:
        if isinstance(f, Table):
            if f.domains[1:]:
                with self.knowing():
                    key, loops = self.keys(f.domains, "k")
                return Code(f"frozenset({key.text} {loops})", typed("set", key.type))
            return f.domains[0]
        if only(f.type).kind == "bag":
            if f.how[:1] != ("field",):
                raise self.types.no_bags()
            return Code(f.text, typed("set", only(f.type).of), loose=True)
        if self.classes(f):
            return self.by_class(f, lambda _, names: self.literal(frozenset(names)))
        if f.type == EMPTY:
            return self.set_of([])
        if any(form.kind == "fun" for form in f.type):
            with self.knowing():
                k, _, loop = self.pair_of(f := self.present(f, "seq"))
            return Code(f"frozenset({k.text} {loop})", typed("set", k.type), how=("keys", f))
        f = self.sequence(f)
        low = only(f.type).low
        return self.range(number(low), plus(Code(f"len({f.text})", INT), low - 1))

    def every(self, overs: Sequence[Code], test: Callable[[Code], Code]) -> Code:
        if not all(map(self.element, overs)):
            return TRUE
        with self.knowing():
            key, loops = self.keys(overs, "x")
            body = test(key)
        return body if body is TRUE else Code(f"all({body.text} {loops})", BOOL)

    def equal(self, a: Thing, b: Thing) -> Code:
        if isinstance(a, Table) and isinstance(b, Table) and len(a.domains) == len(b.domains):
            if a.how[:1] == ("field",) and a.how == b.how:
                return TRUE
            if (
                a.how[:1] == b.how[:1] == ("field",)
                and {a.how[1], b.how[1]}
                == {f"{x}.{a.how[1].partition('.')[2]}" for x in ("self", "after")}
                and "[" not in a.how[1]
            ):
                return compared(Code(a.how[1], NEVER), "==", Code(b.how[1], NEVER))
            f, g = a.entry, b.entry
            same = [self.equal(x, y) for x, y in zip(a.domains, b.domains, strict=False)]
            return joined("and", [*same, self.every(a.domains, lambda k: self.equal(f(k), g(k)))])
        a, b = self.plain(a), self.plain(b)
        if a.text == b.text != "None":
            return TRUE
        for one, other in ((a, b), (b, a)):
            if one.how[:1] == ("tag",) and other.value is not None:
                return self.is_of(
                    one.how[1], [f for f, x in one.how[2].items() if x == other.value]
                )
            if only(other.type).kind == "none":
                return self.is_of(one, other.type)
            if other.how in (("set",), ("tuple",)) and only(one.type).kind in ("set", "seq", "fun"):
                empty = compared(Code(f"len({one.text})", INT), "==", number(0))
                return empty if only(one.type).of else TRUE
            if one.type == BOOL and (other is TRUE or other is FALSE):
                return one if other is TRUE else negated(one)
        a, b = self.firm(a), self.firm(b)
        one_form, other_form = only(a.type), only(b.type)
        if one_form.kind == other_form.kind == "tuple" and self.types.join(
            a.type
        ) != self.types.join(b.type):
            if (count := len(one_form.of)) != len(other_form.of):
                return FALSE
            return joined("and", map(self.equal, self.parts(a, count), self.parts(b, count)))
        type_, (a, b) = self.alike(a, b)
        if "None" in (a.text, b.text):
            return self.equal(a, b)
        kinds = {form.kind for form in type_}
        labels = kinds == {"label"} and None not in (a.value, b.value)
        if labels and a.value == b.value:
            return TRUE
        return (
            FALSE if labels or ("record" in kinds and not a.type & b.type) else compared(a, "==", b)
        )

    def inside(self, thing: Thing, over: Code) -> Code:
        """Build the test that a value is in a set; TRUE if its type implies that."""
        x, of = self.plain(thing), self.element(over)
        if not of:
            return FALSE
        if over.how[:1] == ("all",) and self.types.join(x.type) == of and x.how[:1] != ("tag",):
            return TRUE
        if over.how[:1] == ("keys",):
            with self.knowing():
                k, _, loop = self.pair_of(over.how[1])
                same = self.equal(k, x)
            return same if same is FALSE else Code(f"any({same.text} {loop})", BOOL)
        if (box := self.types.box_in(x.type, kind := family(only(of)))) is not None:
            return self.junction(
                "and",
                [
                    lambda: self.is_of(x, [box]),
                    lambda: self.inside(self.unboxed(self.plain(x), kind), over),
                ],
            )
        if over.how[:1] == ("set",):
            labels = only(x.type).kind == only(of).kind == "label" and x.value is None
            if labels and len(over.how) > 2 and x.how[:1] != ("tag",):
                self.types.join(x.type, of)
                return compared(x, "in", Code(over.text.removeprefix("frozenset(")[:-1], over.type))
            return self.junction("or", [partial(self.equal, x, item) for item in over.how[1:]])
        x = self.firm(x)
        if only(of).kind == "sort" and only(of).of.base:
            over = self.firm(over)
            of = self.element(over)
        both = self.types.join(x.type, of)
        x = self.widened(x, both)
        if not fits(of, both) or (
            both != of and any(f.kind in ("tuple", "seq", "set", "fun") for f in x.type)
        ):
            with self.knowing():
                y = self.local("x", of)
                same = self.equal(x, y)
            return (
                same
                if same is FALSE
                else Code(f"any({same.text} for {y.text} in {over.at(OR)})", BOOL)
            )
        possible = frozenset(f for f in x.type if f.kind not in ("none", "record") or f in of)

        def test() -> Code:
            if over.how[:1] == ("all",):
                return TRUE
            item = self.taken_for(self.narrowed(x), possible)
            if over.how[:1] != ("range",):
                return compared(item, "in", over)
            ends = over.how[1].at(ADD), item.at(ADD), over.how[2].at(ADD)
            return Code(" <= ".join(ends), BOOL, COMPARE)

        return self.junction("and", [lambda: self.is_of(x, possible), test])

    def junction(self, word: str, makers: Iterable[Callable[[], Code]]) -> Code:
        """Build ``and`` or ``or``. Each part is translated with the facts from earlier parts."""

        def parts() -> Iterator[Code]:
            for make in makers:
                try:
                    part = make()
                except Never:  # unreachable, so the earlier parts decide
                    return
                yield part
                self.facts = {**self.facts, **(part.yes if word == "and" else part.no)}

        with self.knowing():
            return joined(word, parts())

    # ---------------------------------------------------------------------------- updating
    def put(self, f: Thing, key: Code, new: Thing) -> Thing:
        """Build ``[f EXCEPT ![key] = new]``."""
        if isinstance(f, Table):
            old = f.entry
            return Table(
                f.domains,
                lambda k: self.either(self.equal(k, key), lambda: new, lambda: old(k)),
                ("put", f, key, new),
            )
        if self.classes(f) and only(key.type).kind != "int":
            return self.by_class(f, partial(self.with_field, key, new))
        f = self.present(f, "seq")
        form = only(f.type)
        if form.kind == "bag":
            raise self.types.no_bags()
        if form.kind == "fun":
            with self.knowing():
                k, v, loop = self.pair_of(f)
                pair = self.tuple_of([k, self.either(self.equal(k, key), lambda: new, lambda: v)])
            return Code(
                f"frozenset({pair.text} {loop})",
                typed("fun", only(pair.type).of),
                how=("put", f, key, new),
            )
        if f.type == EMPTY:
            return f
        if form.kind == "tuple" and key.how == ("number",):
            items = enumerate(self.parts(f, len(form.of)), 1)
            return self.tuple_of([new if i == key.value else x for i, x in items])
        f, item, i = self.sequence(f), self.firm(new), plus(self.integer(key), -form.low)
        if f.how[:1] == ("put",) and f.how[2].text == key.text:
            f = self.plain(f.how[1])
        type_ = self.types.join(f.type, typed("seq", item.type, form.low))
        whole, item = self.widened(f, type_), self.widened(item, only(type_).of)
        if (which := ("replaced", type_)) not in self.helpers:
            given = {"items": type_, "i": INT, "new": only(type_).of}
            lines = ["return tuple(new if j == i else items[j] for j in range(len(items)))"]
            self.helpers[which] = Helper(self.member("replaced"), given, type_, lines)
        text = f"self.{self.helpers[which].name}({whole.text}, {i.text}, {item.text})"
        return Code(text, type_, how=("put", f, key, new))

    def with_field(self, key: Code, new: Thing, old: Code, names: list[str]) -> Code:
        def value(name: str) -> Thing:
            if isinstance(key.value, str):
                return new if name == key.value else self.field(old, name)
            return self.either(
                self.equal(key, self.literal(name)), lambda: new, lambda: self.field(old, name)
            )

        return self.record(
            {n: value(n) for n in names}, old.how[2] if old.how[:1] == ("record",) else old
        )
