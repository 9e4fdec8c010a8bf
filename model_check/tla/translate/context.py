"""The translation context: names in scope, narrowed types, and conversions between types."""

from __future__ import annotations

import re
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace

from ..evaluate.values import Value
from .code import ATOM, FALSE, IF, OR, TRUE, Code, compared, joined, plus
from .types import (
    BOOL,
    EMPTY,
    INT,
    NEVER,
    Form,
    Never,
    Type,
    Types,
    beyond,
    family,
    fits,
    only,
    typed,
)
from .words import safe

__all__ = ["Context", "Helper"]


@dataclass(slots=True)
class Helper:
    """A generated method that returns a value. It is ``risky`` if it may be undefined for some
    arguments, and recursive if it has a ``depth``."""

    name: str
    parameters: dict[str, Type]
    result: Type
    lines: list[str]
    comment: str = ""
    risky: bool = False
    depth: int = 0


class Context(ABC):
    """The state of the translation at one point of the generated code.

    ``used`` holds the Python names in scope, and ``facts`` the types to which tests have narrowed
    them. ``risks`` counts generated expressions that may be undefined, which must stay behind their
    guards.
    """

    def __init__(self, types: Types, members: Iterable[str]) -> None:
        self.types = types
        self.members = set(members)  # of the class
        self.constants: dict[str, Code] = {}
        self.helpers: dict[object, Helper] = {}
        self.used: Mapping[str, Type] = {}
        self.facts: Mapping[str, Type] = {}
        self.risks = 0
        self.spelling = False  # a string is used as a sequence, unless it turns out to be None

    @abstractmethod
    def relies_on(self, *codes: Code) -> None:
        """Record that the translation depends on the values of these expressions in this model."""

    # ------------------------------------------------------------------------------- names
    @contextmanager
    def knowing(self, facts: Mapping[str, Type] | None = None) -> Iterator[None]:
        """Open a scope with additional facts. Names and facts added inside it are dropped on
        exit."""
        before = self.used, self.facts
        self.facts = {**self.facts, **(facts or {})}
        try:
            yield
        finally:
            self.used, self.facts = before

    def local(self, wanted: str, type_: Type) -> Code:
        taken = {*self.used, *self.types.names.values()}
        name = unused("me" if wanted == "self" else safe(wanted), taken)
        self.used = {**self.used, name: type_}
        return Code(name, type_)

    def member(self, wanted: str) -> str:
        taken = {
            *self.members,
            *self.types.names.values(),
            *(c.text[5:] for c in self.constants.values()),
        }
        name = unused(safe(re.sub(r"\W", "", wanted) or "operator"), taken)
        self.members.add(name)
        return name

    def label(self, value: Value) -> Code:
        type_ = self.types.join(typed("label", value))
        return Code(f"{self.types.text(type_)}.{self.types.label(value)}", type_, value=value)

    # --------------------------------------------------------------------------- narrowing
    def narrowed(self, code: Code) -> Code:
        return replace(code, type=self.facts[code.text]) if code.text in self.facts else code

    def is_of(self, code: Code, forms: Iterable[Form]) -> Code:
        """Build the test that a value has one of these forms: None, or certain classes."""
        wanted = code.type.intersection(forms)
        if wanted in (NEVER, code.type):
            return TRUE if wanted else FALSE
        if only(wanted).kind == "none":
            made = compared(code, "is", Code("None", wanted))
        elif only(code.type - wanted).kind == "none":
            made = compared(code, "is not", Code("None", wanted))
        else:
            tests = [
                f"{code.at(ATOM)} is None" if n == "None" else f"isinstance({code.text}, {n})"
                for n in self.types.text(wanted, spelled=True).split(" | ")
            ]
            made = replace(joined("or", [Code(x, BOOL) for x in tests]), how=("class", code.text))
        if not code.is_path:
            return made
        return replace(made, yes={code.text: wanted}, no={code.text: code.type - wanted})

    def taken_for(self, code: Code, wanted: Type) -> Code:
        """Cast a value to a narrower type, where the module knows more than the type says."""
        if not wanted:
            raise Never
        if wanted == code.type:
            return code
        self.risks += 1
        if (key := (code.type, wanted)) not in self.helpers:
            test, text = self.is_of(Code("value", code.type), wanted), self.types.text(wanted)
            lines = [
                f"found: tuple[{text}, ...] = (value,) if {test.text} else ()",
                "return found[0]",
            ]
            name = self.member("as_" + text.split("[")[0].replace(" | ", "_or_"))
            said = "The value with a narrower type; any other type is an error."
            self.helpers[key] = Helper(name, {"value": code.type}, wanted, lines, said)
        return Code(f"self.{self.helpers[key].name}({code.text})", wanted)

    def unboxed(self, code: Code, *kinds: object) -> Code:
        """Cast a value to not None, and unwrap it if it is in a box of one of these kinds."""
        for kind in kinds:
            if (box := self.types.box_in(code.type, kind)) is not None:
                inner = self.taken_for(code, frozenset({box}))
                return Code(f"{inner.at(ATOM)}.value", self.types.join(box.of.fields["value"]))
        return self.taken_for(code, frozenset(f for f in code.type if f.kind != "none"))

    # ---------------------------------------------------------------------------- widening
    def alike(self, *codes: Code) -> tuple[Type, list[Code]]:
        """Return the join of the values' types, and the values converted to that type."""
        type_ = self.types.join(*[x.type for x in codes])
        return type_, [self.widened(x, type_) for x in codes]

    def widened(self, code: Code, to: Type, *, declared: bool = False) -> Code:
        """Convert a value to a type that was joined with its own. If the target type is
        ``declared``, a tuple is accepted as a sequence."""
        if only(code.type).kind == "none":
            return replace(code, text="None", level=ATOM)
        if fits(code.type, to):
            empty = {EMPTY: "()", typed("set", NEVER): "frozenset()"}.get(code.type)
            return replace(code, text=empty, level=ATOM) if empty and code.type != to else code
        if code.how[:1] == ("if",):
            test, a, b = code.how[1], self.widened(code.how[2], to), self.widened(code.how[3], to)
            return Code(
                f"{a.at(OR)} if {test.at(OR)} else {b.text}", to, IF, how=("if", test, a, b)
            )
        if len(code.type) > 1:
            test = self.is_of(code, [f for f in code.type if f.kind == "none"])
            with self.knowing(test.no):
                inner = self.widened(self.unboxed(self.narrowed(code)), to)
            return Code(f"None if {test.text} else {inner.text}", to, IF)
        form = only(code.type)
        if code.type == EMPTY and Form("none", ()) in to:
            return Code("None", typed("none", ()))
        if (box := self.types.box_in(to, family(form))) is not None:
            inner, type_ = self.widened(code, box.of.fields["value"]), frozenset({box})
            return Code(f"{self.types.text(type_)}({inner.text})", type_)
        wanted = only(frozenset(f for f in to if f.kind != "none"))
        if wanted.kind == "label":
            return self.numbered(code, frozenset({wanted}))
        with self.knowing():
            text, to = self.rebuilt(code, form, wanted), frozenset({wanted})
        if (form.kind, wanted.kind) != ("tuple", "seq") or declared:
            return Code(text, to)
        if (key := ("sequence", to)) not in self.helpers:
            said = "A tuple as a sequence of any length."
            self.helpers[key] = Helper(
                self.member("sequence"), {"items": to}, to, ["return items"], said
            )
        return Code(f"self.{self.helpers[key].name}({text})", to, how=("sequence", text))

    def rebuilt(self, code: Code, form: Form, to: Form) -> str:
        """Convert a collection element by element."""

        def pair(key: Code, value: Code) -> str:
            return f"({self.widened(key, to.of[0]).text}, {self.widened(value, to.of[1]).text})"

        whole, items = code.at(ATOM), None
        if code.how[:1] in (("tuple",), ("set",)) or code.type == EMPTY:
            items = list(code.how[1:]) if code.type != EMPTY else []
        elif form.kind == "tuple":
            items = [Code(f"{whole}[{i}]", part) for i, part in enumerate(form.of)]
        match form.kind, to.kind:
            case _, "bag":
                return "Bag()"
            case _, "fun" if items is not None:
                pairs = [pair(Code(str(i), INT, value=i), x) for i, x in enumerate(items, 1)]
                return f"frozenset({{{', '.join(pairs)}}})" if pairs else "frozenset()"
            case _, "tuple" | "seq" | "set" if items is not None:
                types = to.of if to.kind == "tuple" else [to.of] * len(items)
                text = ", ".join(x.text for x in map(self.widened, items, types))
                return (
                    f"frozenset({{{text}}})"
                    if to.kind == "set"
                    else f"({text}{',' * (len(items) == 1)})"
                )
            case "fun", "fun" if code.how[:1] == ("entries",):
                self.used = {**self.used, **code.how[4]}
                return f"frozenset({pair(*code.how[1:3])} {code.how[3]})"
            case "fun", "fun":
                k, v = self.local("k", form.of[0]), self.local("v", form.of[1])
                return f"frozenset({pair(k, v)} for {k.text}, {v.text} in {whole})"
            case "seq", "fun":
                i = self.local("i", INT)
                entry = pair(plus(i, form.low), Code(f"{whole}[{i.text}]", form.of))
                return f"frozenset({entry} for {i.text} in range(len({code.text})))"
            case ("seq", "seq") | ("set", "set"):
                x, word = self.local("x", form.of), "tuple" if to.kind == "seq" else "frozenset"
                return f"{word}({self.widened(x, to.of).text} for {x.text} in {whole})"
            case _:
                raise beyond("a place with values of several kinds")

    def numbered(self, code: Code, to: Type) -> Code:
        """Convert between a number and a member of an enumeration of names and numbers."""
        labels = code.type if to == INT else to
        numbers = self.types.numbers(only(labels))
        if code.value in numbers and to != INT:
            self.relies_on(code)
            return self.label(code.value)
        self.risks += 1
        if (key := ("numbered", code.type, to)) not in self.helpers:
            pairs = ", ".join(f"({n}, {self.label(n).text})" for n in numbers)
            known, asked = ("member", "number") if to == INT else ("number", "member")
            lines = [f"return the({asked} for number, member in {{{pairs}}} if {known} == value)"]
            self.helpers[key] = Helper(self.member(f"as_{asked}"), {"value": code.type}, to, lines)
        return Code(f"self.{self.helpers[key].name}({code.text})", to)


def unused(name: str, taken: set[str]) -> str:
    base = name + "_" * name[-1].isdigit()
    return next(x for x in (name, *(f"{base}{i + 2}" for i in range(len(taken)))) if x not in taken)
