"""Write random actions that obtain, pass, store and change mutable objects, from a typed grammar.

:mod:`.aliasing_programs` enumerates programs of one shape. These nest the same kinds of objects and
operations freely. Each must be refused, or agree with plain Python.
``python -m tests.agree.random_aliasing START COUNT`` runs that many seeds.
"""

from __future__ import annotations

import re
import sys
from collections import Counter
from collections.abc import Sequence
from random import Random
from textwrap import indent

from .aliasing_programs import KINDS, check_program, write_module

# <T> is an object of the program's kind, <L> a list of them, <D> a dict, <Q> a deque, <P> a pair,
# <B> a Box, <F> a Frozen, <M> a Map, <O> an optional one and <I> an iterable. <t> is a place of the
# type T, which can be changed, and so on. {T} is a new variable of that type, in scope after it.
ANNOTATIONS = {
    "T": "T", "L": "list[T]", "D": "dict[int, T]", "Q": "deque[T]", "P": "tuple[T, T]", "B": "Box",
    "F": "Frozen", "M": "Map[Key, T]", "O": "T | None",
}  # fmt: skip
FIELDS = {
    "T": ("self.a", "self.b"), "L": ("self.rows",), "D": ("self.table",), "Q": ("self.queue",),
    "B": ("self.box",), "M": ("self.fixed_keys",), "O": ("self.maybe",),
    "P": ("self.pair",), "F": ("self.frozen",),
}  # fmt: skip
PARTS = (
    "<l>[0]", "<l>[-1]", "<l>[1]", "<d>[0]", "<q>[0]", "<p>[0]", "<p>[1]", "<b>.item", "<f>.item",
    "<m>[Key.A]", "self.total[Key.A]",
)  # fmt: skip
NEW = {
    "T": "self.make()", "L": "[self.make(), self.make()]", "D": "{0: self.make()}",
    "Q": "deque([self.make()])", "P": "(self.make(), self.make())", "B": "Box(NEW)",
    "F": "Frozen(NEW)", "M": "Map({i: NEW for i in Key})", "O": "self.make()",
    "I": "[self.make(), self.make()]",
}  # fmt: skip
EXPRESSIONS = {
    "T": (
        *(re.sub("<.>", lambda x: x[0].upper(), part) for part in PARTS), "NEW", "COPY(<t>)",
        "deepcopy(<T>)", "(<T> if c else <T>)", "<D>.get(0, <T>)", "<D>.get(5, <T>)",
        "max(<I>, key=lambda v: 0)", "min(<T>, <T>, key=lambda v: 0)", "next(v for v in <I>)",
        "next((v for v in <I> if c), <T>)", "max(<L>[:0], key=lambda v: 0, default=<T>)",
        "self.same(<T>)", "untyped(<T>)", "self.first()", "list(zip(<I>, <I>))[0][1]",
        "list(combinations(<I>, 2))[0][0]",
    ),
    "L": (
        "[<T>, <T>]", "[*<I>, <T>]", "list(<I>)", "<L>[:]", "<L>[::-1]", "<L>.copy()",
        "(<L> + <L>)", "deepcopy(<L>)", "sorted(<I>, key=lambda v: 0)", "self.wrapped(<T>)",
        "[v for v in <I>]", "[v for v in <I> for j in range(2)]", "[<T> for j in range(2)]",
        "[v for j, v in enumerate(<I>)]", "[w for j, v in enumerate(<I>) for w in (v, v)]",
        "[[v, v] for v in reversed(<L>)][0]", "[w for v, w in combinations(<I>, 2)]",
        "[v if c else w for v, w in zip(<I>, <I>)]", "(<L> if c else <L>)", "([<T>] * 2)",
        "[[v for j in range(2)] for v, w in zip(<I>, <I>)][0]",
    ),
    "D": (
        "{0: <T>, 1: <T>}", "dict(<D>)", "<D>.copy()", "{**<D>, 1: <T>}", "dict(enumerate(<I>))",
        "{j: v for j, v in <D>.items()}", "{j: <T> for j in range(2)}", "deepcopy(<D>)",
        "dict(zip(range(2), <I>))", "dict.fromkeys(range(2), <T>)", "{0: v for v in <I>}",
    ),
    "Q": ("deque(<I>)", "<Q>.copy()", "(<Q> + <Q>)"),
    "P": (
        "(<T>, <T>)", "self.both(<T>)", "deepcopy(<P>)", "next((v, v) for v in <I>)",
        "list(zip(<I>, <I>))[0]", "[(v, v) for j, v in enumerate(<I>)][0]",
    ),
    "B": ("Box(<T>)", "replace(<B>)", "replace(<B>, item=<T>)", "deepcopy(<B>)"),
    "F": ("Frozen(<T>)", "replace(<F>)", "deepcopy(<F>)", "next(v for v in (<F>, <F>))"),
    "M": ("fill(Key, <T>)", "Map({i: <T> for i in Key})", "Map({i: <m>[i] for i in Key})"),
    "O": ("<T>", "None", "<D>.get(0)", "<D>.get(5)", "(<T> if c else None)"),
    "I": ("<L>", "<L>", "<Q>", "<P>", "reversed(<L>)", "tuple(<I>)", "(*<L>, <T>)"),
}  # fmt: skip
BINDINGS = (
    *(f"{{{x}}} = <{x}>" for x in "TTTLLDQPBFO"), "{T} = <t>", "{T} = <t>", "{L} = <l>",
    *(f"{{{x}}}: {annotation} = <{x}>" for x, annotation in ANNOTATIONS.items()),
    "{T}, {T} = <P>", "{T}, {L} = <T>, <L>", "{T}, *{L} = <L>", "{T} = ({T} := <T>)",
    "{T} = <l>.pop()", "{T} = <l>.pop(0)", "{T} = <q>.popleft()", "{T} = <d>.pop(0)",
    "{T} = <d>.pop(5, <T>)", "{T} = <d>.setdefault(0, <T>)", "{T} = <d>.setdefault(5, <T>)",
    "{T} = self.take(<l>)", "{T} = self.counted(<T>)",
)  # fmt: skip
STORES = (
    "<t> = <T>", "<t> = <T>", "<l> = <L>", "<d> = <D>", "<b> = <B>", "<o> = <O>", "<m> = <M>",
    "<t>, <t> = <T>, <T>", "<t>, <t> = <P>", "<l>.append(<T>)", "<l>.insert(0, <T>)",
    "<l>.extend(<I>)", "<l> += <L>", "<l>[:1] = <I>", "<l>.reverse()", "del <l>[0]", "<l>.clear()",
    "<l>.remove(<T>)", "<l>.extend(<T> for j in range(2))", "<q>.appendleft(<T>)", "<q>.pop()",
    "<d>.update(<D>)", "<d>[1] = <T>", "del <d>[0]", "self.keep(<T>)", "self.put(<l>, <T>)",
)  # fmt: skip
CHANGES = (
    *["CHANGE(<t>)"] * 8, "self.change(<T>)", "self.change(<t>)", "n = self.swap(<l>, <t>)",
    "n = self.change_and_size(<T>)", "self.out += self.sneak(<T>)",
    "self.out += sum(self.sneak(v) + SIZE(v) for j, v in enumerate(<I>))",
    "for {T} in <l>:\n    CHANGE(<t>)", "if ({T} := <O>) is not None:\n    CHANGE(<t>)",
)  # fmt: skip
BLOCKS = (
    "if c:\nBLOCK", "if c:\nBLOCK\nelse:\nBLOCK", "for {N} in range(2):\nBLOCK",
    "for {T} in <I>:\nBLOCK", "for {N}, {T} in enumerate(<I>):\nBLOCK",
    "for {T}, {T} in zip(<I>, <I>):\nBLOCK", "for {T} in <D>.values():\nBLOCK",
    "for {N}, {T} in <m>.items():\nBLOCK", "for {T} in <I>:\nBLOCK\n    break",
    "for {N} in range(2):\n    if c:\n    BLOCK\n        break\n"
    "    if not c:\n    BLOCK\n        break",
    "while self.out < 3:\n    self.out += 1\nBLOCK", "match <B>:\n    case Box({T}):\n    BLOCK",
    "if ({T} := <O>) is not None:\nBLOCK",
)  # fmt: skip
SIZES = {
    "T": "SIZE(@)", "L": "sum(SIZE(v) for v in @)", "Q": "sum(SIZE(v) for v in @)",
    "P": "SIZE(@[0]) + 2 * SIZE(@[1])", "B": "SIZE(@.item)", "F": "SIZE(@.item)",
    "D": "sum(SIZE(v) for v in @.values())", "M": "sum(SIZE(v) for v in @.values())",
    "O": "0 if @ is None else SIZE(@)",
}  # fmt: skip
TOKEN = re.compile(r"<([A-Za-z])>|\{([A-Z])\}|^( *)BLOCK", re.MULTILINE)
NESTING = re.compile(r"<[^Tt]>|\{[^TN]\}|self\.\w+[(\[]|[a-z]\(<")


class Writer:
    """Writes one program. ``names`` has the type and name of each local in scope."""

    def __init__(self, seed: int) -> None:
        self.chance = Random(f"aliasing {seed}")
        self.kind = self.chance.choice(KINDS)
        self.is_counter = self.kind.annotation.startswith("Counter")
        self.names: list[tuple[str, str]] = []
        self.count = 0

    def choose(self, templates: Sequence[str]) -> str:
        """Choose a template. A Counter is never part of a value, nor an argument."""
        if self.is_counter:
            templates = [x for x in templates if not NESTING.search(x)]
        return self.chance.choice(templates)

    def expand(self, template: str, depth: int) -> str:
        """Fill in a template. Its variables come into scope in its blocks, or after it."""
        bound: list[tuple[str, str]] = []

        def fill(token: re.Match[str]) -> str:
            if token[1]:
                return self.operand(token[1], depth)
            if token[2]:
                self.count += 1
                bound.append((token[2], f"x{self.count}"))
                return bound[-1][1]
            return indent(self.block(bound, depth - 1), f"{token[3]}    ")

        head, newline, rest = template.partition("\n")
        text = TOKEN.sub(fill, head) + newline
        outer = list(self.names)
        self.names += bound
        text += TOKEN.sub(fill, rest)
        self.names = outer if rest else self.names
        return text

    def operand(self, symbol: str, depth: int) -> str:
        """Write an expression, or for a small letter a place; recent locals are likely."""
        of, chance = symbol.upper(), self.chance
        local = [name for its, name in self.names if its == of]
        if local and chance.random() < 0.6:
            return chance.choice(local[-2:])
        if symbol == "t" and not self.is_counter and chance.random() < 0.8:
            usable = [x for x in PARTS if any(f"<{its.lower()}>" in x for its, _ in self.names)]
            return self.expand(chance.choice(usable or PARTS), 0)
        if symbol.islower():
            return chance.choice(local or FIELDS[of])
        if depth > 0 and chance.random() < 0.8:
            return self.expand(self.choose(EXPRESSIONS[of]), depth - 1)
        return chance.choice([NEW[of], *FIELDS.get("L" if of == "I" else of, ())[:1]])

    def block(self, bound: list[tuple[str, str]], depth: int) -> str:
        outer = list(self.names)
        self.names += [x for x in bound if x not in outer]
        text = "\n".join(self.statement(depth) for _ in range(self.chance.randint(1, 2)))
        self.names = outer
        return text

    def statement(self, depth: int) -> str:
        forms = self.chance.choices((BINDINGS, STORES, CHANGES, BLOCKS), (1, 3, 3, depth > 0))[0]
        return self.expand(self.choose(forms), max(depth, 1))

    def program(self) -> str:
        chance = self.chance
        lines = [self.expand(self.choose(BINDINGS), 2) for _ in range(chance.randint(1, 2))]
        lines += [self.statement(2) for _ in range(chance.choice((0, 0, 1, 1, 2, 3)))]
        lines.append(self.expand(self.choose(CHANGES), 1))
        of, name = chance.choice(self.names)
        lines.append(f"self.out += {SIZES[of].replace('@', name)}")
        change = chance.choice(self.kind.changes)
        body = re.sub(r"CHANGE\((.*)\)", lambda x: change.replace("@", x[1]), "\n".join(lines))
        body = body.replace("self.make()", "NEW") if self.is_counter else body
        return write_module(self.kind, body, "x", change, is_helper=chance.random() < 0.25)


def check_seeds(start: int, count: int) -> Counter[str]:
    """Count the outcomes of these seeds."""
    return Counter(check_program(Writer(x).program()) for x in range(start, start + count))


if __name__ == "__main__":
    outcomes = check_seeds(*map(int, sys.argv[1:]))
    sys.stdout.writelines(f"{times} {outcome}\n" for outcome, times in outcomes.items())
    sys.exit(bool(outcomes.keys() - {"refused", "agrees"}))
