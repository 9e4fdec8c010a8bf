"""Generate one ``Protocol`` class: the module's own, or one that it refines."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace

from ..evaluate.values import Value
from ..model import Formula
from ..names import Defined
from .actions import Method, Methods
from .code import mentioned
from .layout import laid_out
from .statements import Order
from .texts import Texts
from .types import Again, Type
from .words import attribute, cleaned, commented, docstring, remark

__all__ = ["Protocol"]


class Protocol:
    """Generates a class. ``methods`` holds the lines of all methods but helpers, and ``steps``
    holds the actions."""

    def __init__(self, name: str, comment: str, t: Texts) -> None:
        self.name, self.comment, self.t, self.types = name, comment, t, t.types
        self.root = t.machine.model.root
        self.methods: dict[str, list[str]] = {}
        self.steps: dict[str, Method] = {}
        self.choices: dict[str, Type] = {}  # the parameters of init
        # For each property that needs one: a subclass, and its condition on the initial state.
        self.variants: dict[str, tuple[str, str]] = {}
        self.asserts = False
        self.variables()  # classes are named after the fields that hold them

    # ----------------------------------------------------------------------------- methods
    def method(
        self, head: str, given: Mapping[str, Type], result: str, said: str, body: list[str]
    ) -> list[str]:
        parameters = "".join(f", {name}: {self.types.text(t, name)}" for name, t in given.items())
        lines = [
            *laid_out(f"def {head}{parameters}) -> {result}:", "    "),
            *docstring(said, " " * 8),
        ]
        for line in body or ["pass"]:
            lines += laid_out(line.lstrip(), " " * (8 + len(line) - len(line.lstrip())))
        return [*lines, ""]

    def behave(self, initial: Formula, step: Formula, cuts: Sequence[Formula] = ()) -> None:
        """Translate the initial predicate and the actions. ``cuts`` are the action constraints."""
        first = Methods(self.t, first=True).initial(*initial)
        self.methods["init"] = self.action("init", first)
        self.choices, _ = self.body(first)
        methods = Methods(self.t)
        found = methods.of(*step, Method("Next"))
        for e, scope in cuts:
            found = methods.each([e], scope, found)
        self.steps = dict(zip(self.add(found), found, strict=True))
        self.asserts = methods.asserts

    def add(self, found: Sequence[Method], kept: Sequence[str] = ()) -> list[str]:
        """Add actions and return their names. The ``kept`` parameters stay even if unused."""
        total, seen, names = Counter(m.name for m in found), Counter[str](), []
        for m in found:
            seen[m.name] += 1
            names.append(self.t.member(m.name + f"_{seen[m.name]}" * (total[m.name] > 1)))
            said = m.comment if seen[m.name] == 1 else f"Another case of {m.name}."
            self.methods[names[-1]] = [
                "    @action",
                *self.action(names[-1], replace(m, comment=said), kept),
            ]
        return names

    def body(self, m: Method, kept: Sequence[str] = ()) -> tuple[dict[str, Type], list[str]]:
        lines = Order(self.t.helpers).lines(m.body)
        if found := re.search(r"\bnew_(\w+)_\d+ = (Map|fill)\(", "\n".join(lines)):
            self.types.lessons.maps[found[1]] = 0  # two maps need each other; no local can hold one
            raise Again
        return {
            n: t for n, t in m.parameters.items() if n in kept or mentioned(n, "\n".join(lines))
        }, lines

    def action(self, name: str, m: Method, kept: Sequence[str] = ()) -> list[str]:
        given, lines = self.body(m, kept)
        return self.method(f"{name}(self", given, "None", m.comment, lines)

    def users(self, method: str) -> list[str]:
        """List the methods, other than helpers, that depend on this one."""
        order = Order(self.t.helpers)
        return [
            n for n, lines in self.methods.items() if method in {n, *order.names("\n".join(lines))}
        ]

    # -------------------------------------------------------------------------------- text
    def above(self, name: str) -> str:
        """Return the module's comment on a name."""
        found = self.root.scope.find(name)
        if isinstance(found, Defined):
            return found.definition.comment
        modules = self.root.library.read.values()
        return " ".join(
            dict.fromkeys(said for m in modules for n, said in m.remarks if attribute(n) == name)
        )

    def called(self, value: Value) -> str:
        return next((n for n, c in self.root.constants.items() if c.value == value), "Key")

    def variables(self) -> list[str]:
        lines, types, fields = list[str](), self.types, self.t.fields
        for name in sorted(fields.types, key=len):  # the shortest name is the best for a class
            types.text(fields.types[name], name)
        for name in filter(fields.types.__contains__, fields.names):
            keys = [
                types.text(self.t.element(x), self.called(x.value))
                for xs in fields.keys[name]
                for x in xs
            ]
            text = types.text(fields.types[name], name)
            if keys:
                text = (
                    f"Map[tuple[{', '.join(keys)}], {text}]"
                    if keys[1:]
                    else f"Map[{keys[0]}, {text}]"
                )
            elif fields.is_set(name, types):
                text = text.replace("frozenset", "Set", 1)
            said, line = self.above(name), f"{name}: {text}"
            if remark(said) and len(line + remark(said)) < 92:
                lines.append(f"    {line}  # {remark(said)}")
            else:
                lines += [*commented(" ".join(cleaned(said)), "    "), *laid_out(line, "    ")]
        for record in types.records.values():
            for name, of in record.fields.items():
                types.text(of, name)
        return lines

    def text(self) -> str:
        t, types = self.t, self.types
        body = [x for n, lines in self.methods.items() if n not in self.variants for x in lines]
        variants = [line for name in self.variants for line in self.variant(name)]
        needed = Order(t.helpers).names("\n".join(body + variants))
        for h in t.helpers.values():
            if h.name in needed:
                body += [f"    @recursive(depth={h.depth})"] * bool(h.depth)
                body += self.method(
                    f"{h.name}(self", h.parameters, types.text(h.result), h.comment, h.lines
                )
        constants = [
            f"    {c.text[5:]} = Const[{types.text(c.type)}]()"
            for c in t.constants.values()
            if c.text[5:] in needed
        ]
        said = docstring(self.comment, "    ") or [f'    """The module {self.name}."""']
        head = [f"class {self.name}(Protocol):", *said, "", *constants, *[""] * bool(constants)]
        return "\n".join([*head, *self.variables(), "", *body[:-1], *variants])

    def variant(self, claim: str) -> list[str]:
        name, test = self.variants[claim]
        lines = [f"super().init({', '.join(self.choices)})", f"require({test})"]
        head = [
            "",
            "",
            f"class {name}({self.name}):",
            f'    """The behaviours to which {claim} applies."""',
            "",
        ]
        return [
            *head,
            *self.method("init(self", self.choices, "None", "", lines),
            *self.methods[claim][:-1],
        ]
