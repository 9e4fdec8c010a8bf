"""Schedule the conjuncts of an action as Python statements: guards first, then updates.

In TLA+ a step's conjuncts hold simultaneously, but Python statements run in sequence. So a field is
written only after every statement that reads its old value.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .code import FALSE, OR, TRUE, UNION, Code, joined, mentioned, negated
from .context import Helper
from .types import BOOL

__all__ = [
    "Assertion",
    "Branch",
    "Draw",
    "Line",
    "Order",
    "Statement",
    "Write",
    "reaches",
    "writes",
]


@dataclass(frozen=True, slots=True)
class Line:
    """A guard, or with a ``name`` the definition of a local variable."""

    code: Code
    name: str = ""

    @property
    def text(self) -> str:
        return self.code.text


@dataclass(frozen=True, slots=True)
class Draw:
    """A parameter that ranges over a set."""

    name: str
    over: Code

    @property
    def text(self) -> str:
        """The membership guard, which is empty if the parameter's type implies it."""
        return "" if self.over.how[:1] == ("all",) else f"{self.name} in {self.over.at(UNION)}"


@dataclass(frozen=True, slots=True)
class Assertion:
    """An ``Assert``. It generates no code in the action; an invariant checks it instead."""

    code: Code
    text: str = ""


@dataclass(frozen=True, slots=True)
class Write:
    """An update of a field, possibly in a ``loop``. ``how`` is ``=`` or a method such as
    ``add``."""

    variable: str
    keys: tuple[str, ...]
    how: str
    value: str
    loop: str = ""

    def __str__(self) -> str:
        target = f"self.{self.variable}" + (f"[{', '.join(self.keys)}]" if self.keys else "")
        if self.how.isalpha():
            return f"{target}.{self.how}({self.value})"
        for sign in "+-|":
            rest = self.value.removeprefix(f"{target} {sign} ")
            if rest != self.value and re.fullmatch(r"[\w.]+|\{[^{}]*\}|[\w.]+\([^()]*\)", rest):
                return f"{target} {sign}= {rest}"
        return f"{target} = {self.value}"


@dataclass(frozen=True, slots=True)
class Branch:
    test: Code
    then: tuple[Statement, ...]
    orelse: tuple[Statement, ...]


Statement = Line | Draw | Assertion | Write | Branch


def writes(x: Statement) -> set[str]:
    if isinstance(x, Branch):
        return set[str]().union(*map(writes, x.then + x.orelse))
    return {x.variable} if isinstance(x, Write) else set()


def reaches(parts: Sequence[Statement], *, failure: bool = False) -> Code:
    """Build the condition that some choice reaches the end of these statements, or with ``failure``
    a false assertion. The statements must not define locals."""
    if not parts:
        return FALSE if failure else TRUE
    first = parts[0]
    if isinstance(first, Branch) and not changes_only(first):
        a, b = (reaches([*arm, *parts[1:]], failure=failure) for arm in (first.then, first.orelse))
        ways = [joined("and", [first.test, a]), joined("and", [negated(first.test), b])]
        return a if a.text == b.text else joined("or", ways)
    rest = reaches(parts[1:], failure=failure)
    match first:
        case Line(code):
            return joined("and", [code, rest])
        case Assertion(code) if failure:
            return joined("or", [negated(code), rest])
        case Draw(name, over) if rest is not FALSE:
            return Code(f"any({rest.text} for {name} in {over.at(OR)})", BOOL)
        case _:
            return rest


def changes_only(x: Statement) -> bool:
    return (
        all(map(changes_only, x.then + x.orelse)) if isinstance(x, Branch) else isinstance(x, Write)
    )


def assuming(parts: Sequence[Statement], test: Code, truth: bool) -> tuple[Statement, ...]:
    found: list[Statement] = []
    for x in parts:
        if isinstance(x, Branch) and x.test.text == test.text:
            found += x.then if truth else x.orelse
        else:
            found.append(x)
    return tuple(found)


class Order:
    """Orders statements by their dependencies. ``helpers`` are the methods that they may call."""

    def __init__(self, helpers: Mapping[object, Helper]) -> None:
        self.helpers = {h.name: "\n".join(h.lines) for h in helpers.values()}
        self.made = 0

    def names(self, text: str) -> set[str]:
        """Return the class members that a text uses, directly or through helpers."""
        found = list(dict.fromkeys(re.findall(r"\b(?:self|after)\.(\w+)", text)))
        for name in found:  # grows while it is read
            found += set(re.findall(r"\bself\.(\w+)", self.helpers.get(name, ""))) - set(found)
        return set(found)

    def reads(self, x: Statement) -> set[str]:
        if isinstance(x, Branch):
            return self.names(x.test.text).union(*map(self.reads, x.then + x.orelse))
        return self.names(" ".join([*x.keys, x.value]) if isinstance(x, Write) else x.text)

    def lines(self, parts: Sequence[Statement]) -> list[str]:
        blocks = [
            self.text(x) for x in parts if not writes(x) and not (isinstance(x, Line) and x.name)
        ]
        blocks.append(self.effects([x for x in parts if writes(x)]))
        for x in reversed(parts):  # define a local just before its first use
            if isinstance(x, Line) and x.name:
                users = [i for i, block in enumerate(blocks) if mentioned(x.name, "\n".join(block))]
                if users:
                    blocks[users[0]].insert(0, f"{x.name} = {x.text}")
        return [line for block in blocks for line in block]

    def text(self, x: Statement) -> list[str]:
        if isinstance(x, Write) and x.loop:
            return [f"{x.loop}:", f"    {x}"]
        if not isinstance(x, Branch):
            return [str(x)] if isinstance(x, Write) else [f"require({x.text})"] * bool(x.text)
        test, then, orelse = x.test, self.lines(x.then), self.lines(x.orelse)
        if not then:
            test, then, orelse = negated(test), orelse, then
        lines = [f"if {test.text}:", *(f"    {line}" for line in then)] if then else []
        if orelse and orelse[0].startswith("if "):
            if all(line.startswith((" ", "elif ", "else:")) for line in orelse[1:]):
                return [*lines, f"el{orelse[0]}", *orelse[1:]]
        return lines + (["else:", *(f"    {line}" for line in orelse)] if orelse else [])

    def effects(self, left: list[Statement]) -> list[str]:
        if not left:
            return []
        for i, x in enumerate(left):
            group = [i]
            if isinstance(x, Branch):
                group = [
                    j
                    for j, y in enumerate(left)
                    if isinstance(y, Branch) and y.test.text == x.test.text
                ]
            written = set[str]().union(*[writes(left[j]) for j in group])
            others = {j: y for j, y in enumerate(left) if j not in group}
            if not any(
                written & self.reads(y) or (j < group[-1] and written & writes(y))
                for j, y in others.items()
            ):
                first = (
                    self.split(x.test, [left[j] for j in group])
                    if isinstance(x, Branch)
                    else self.text(x)
                )
                return first + self.effects(list(others.values()))
        for x in left:
            if isinstance(x, Branch):
                return self.split(x.test, left)
        return self.at_once([x for x in left if isinstance(x, Write)])

    def split(self, test: Code, parts: Sequence[Statement]) -> list[str]:
        return self.text(Branch(test, assuming(parts, test, True), assuming(parts, test, False)))

    def at_once(self, parts: list[Write]) -> list[str]:
        """Generate updates that depend on each other cyclically, by saving values in locals
        first."""
        before: dict[str, str] = {}
        written: set[str] = set()

        def kept(text: str, name: str) -> str:
            if text not in before and written & self.names(text):
                self.made += 1
                before[text] = f"{name}_{self.made}"
            return before.get(text, text)

        lines = []
        for x in sorted(parts, key=lambda x: not x.value.startswith(("Map(", "fill("))):
            if x.loop:  # a loop reads nothing that changes
                lines += self.text(x)
                written.add(x.variable)
                continue
            keys = tuple(kept(key, "key") for key in x.keys)
            lines.append(str(Write(x.variable, keys, x.how, kept(x.value, f"new_{x.variable}"))))
            written.add(x.variable)
        return [*(f"{name} = {text}" for text, name in before.items()), *lines]
