"""Schedule the conjuncts of an action as Python statements: guards first, then updates.

In TLA+ a step's conjuncts hold simultaneously, but Python statements run in sequence. So a field is
written only after every statement that reads its old value.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ....spec.lang.errors import Span
from .context import HelperMethod
from .typed_code import FALSE, OR, TRUE, UNION, TypedCode, make_junction, make_not, mentions_name
from .types import BOOL

__all__ = [
    "Assertion",
    "Branch",
    "FieldUpdate",
    "GuardOrLocal",
    "ParameterChoice",
    "Statement",
    "StatementScheduler",
    "assertions_in",
    "has_guard_after_matching_update",
    "join_evaluated_expressions",
    "join_updates_and_branch_tests",
    "reachability_condition",
    "written_fields",
]


@dataclass(frozen=True, slots=True)
class GuardOrLocal:
    """A guard, or with a ``name`` the definition of a local variable."""

    code: TypedCode
    name: str = ""

    @property
    def text(self) -> str:
        return self.code.text


@dataclass(frozen=True, slots=True)
class ParameterChoice:
    """A parameter that ranges over a set."""

    name: str
    over: TypedCode

    @property
    def text(self) -> str:
        """The membership guard, which is empty if the parameter's type implies it."""
        return (
            "" if self.over.how[:1] == ("all",) else f"{self.name} in {self.over.as_operand(UNION)}"
        )


@dataclass(frozen=True, slots=True)
class Assertion:
    """An ``Assert``. It generates no code in the action; an invariant checks it instead."""

    code: TypedCode
    at: Span
    text: str = ""


@dataclass(frozen=True, slots=True)
class FieldUpdate:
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
    test: TypedCode
    then: tuple[Statement, ...]
    orelse: tuple[Statement, ...]


Statement = GuardOrLocal | ParameterChoice | Assertion | FieldUpdate | Branch


def written_fields(x: Statement) -> set[str]:
    if isinstance(x, Branch):
        return set[str]().union(*map(written_fields, x.then + x.orelse))
    return {x.variable} if isinstance(x, FieldUpdate) else set()


def assertions_in(parts: Sequence[Statement]) -> Iterator[Assertion]:
    for x in parts:
        if isinstance(x, Branch):
            yield from assertions_in(x.then + x.orelse)
        elif isinstance(x, Assertion):
            yield x


def reachability_condition(parts: Sequence[Statement], *, failure: bool = False) -> TypedCode:
    """Build the condition that some choice reaches the end of these statements, or with ``failure``
    a false assertion. The statements must not define locals."""
    if not parts:
        return FALSE if failure else TRUE
    first = parts[0]
    if isinstance(first, Branch) and not has_only_updates(first):
        a, b = (
            reachability_condition([*arm, *parts[1:]], failure=failure)
            for arm in (first.then, first.orelse)
        )
        ways = [
            make_junction("and", [first.test, a]),
            make_junction("and", [make_not(first.test), b]),
        ]
        return a if a == b else make_junction("or", ways)
    rest = reachability_condition(parts[1:], failure=failure)
    match first:
        case GuardOrLocal(code):
            return make_junction("and", [code, rest])
        case Assertion(code) if failure:
            return make_junction("or", [make_not(code), rest])
        case ParameterChoice(name, over) if rest is not FALSE:
            return TypedCode(f"any({rest.text} for {name} in {over.as_operand(OR)})", BOOL)
        case _:
            return rest


def join_evaluated_expressions(parts: Sequence[Statement]) -> str:
    """Join the expressions that statements evaluate, in the action or in the invariant for its
    assertions."""
    texts: list[str] = []
    for x in parts:
        if isinstance(x, Branch):
            texts += [x.test.text] if is_test_evaluated(x) else []
            texts.append(join_evaluated_expressions(x.then + x.orelse))
        elif isinstance(x, FieldUpdate):
            texts += [*x.keys, x.value]
        else:
            texts.append(x.text if isinstance(x, ParameterChoice) else x.code.text)
    return "\n".join(texts)


def is_test_evaluated(x: Branch) -> bool:
    """Whether a branch generates code, or its arms assert different things."""
    return generates_code(x) or reachability_condition(
        x.then, failure=True
    ) != reachability_condition(x.orelse, failure=True)


def generates_code(x: Statement) -> bool:
    if isinstance(x, Branch):
        return any(map(generates_code, x.then + x.orelse))
    return not isinstance(x, Assertion)


def join_updates_and_branch_tests(parts: Sequence[Statement]) -> str:
    """Join the expressions that may no longer be evaluated once the updates are left out."""
    texts = [text for x in parts if isinstance(x, FieldUpdate) for text in (*x.keys, x.value)]
    for x in parts:
        if isinstance(x, Branch):
            texts += [x.test.text, join_updates_and_branch_tests(x.then + x.orelse)]
    return "\n".join(texts)


def has_guard_after_matching_update(parts: Sequence[Statement], texts: Sequence[str]) -> bool:
    """Whether a guard or a choice follows an update that contains one of these texts. A branch
    with an update in it counts as an update, with its test and its guards."""
    is_after = False
    for x in parts:
        is_local = isinstance(x, GuardOrLocal) and x.name
        if is_after and not (is_local or has_only_updates(x)):
            return True
        if isinstance(x, Branch) and any(
            has_guard_after_matching_update(arm, texts) for arm in (x.then, x.orelse)
        ):
            return True
        is_after |= bool(written_fields(x)) and any(
            _statement_contains_text(x, text) for text in texts
        )
    return False


def _statement_contains_text(x: Statement, text: str) -> bool:
    if isinstance(x, Branch):
        return text in x.test.text or any(
            _statement_contains_text(y, text) for y in x.then + x.orelse
        )
    return text in (str(x) if isinstance(x, FieldUpdate) else x.text)


def has_only_updates(x: Statement) -> bool:
    return (
        all(map(has_only_updates, x.then + x.orelse))
        if isinstance(x, Branch)
        else isinstance(x, FieldUpdate)
    )


def resolve_branches_on_known_test(
    parts: Sequence[Statement], test: TypedCode, truth: bool
) -> tuple[Statement, ...]:
    found: list[Statement] = []
    for x in parts:
        if isinstance(x, Branch) and x.test.text == test.text:
            found += x.then if truth else x.orelse
        else:
            found.append(x)
    return tuple(found)


class StatementScheduler:
    """Orders statements by their dependencies. ``helpers`` are the methods that they may call."""

    def __init__(self, helpers: Mapping[object, HelperMethod]) -> None:
        self.helpers = {h.name: "\n".join(h.lines) for h in helpers.values()}
        self.made = 0

    def members_used(self, text: str) -> set[str]:
        """Return the class members that a text uses, directly or through helpers."""
        found = list(dict.fromkeys(re.findall(r"\b(?:self|after)\.(\w+)", text)))
        for name in found:  # grows while it is read
            found += set(re.findall(r"\bself\.(\w+)", self.helpers.get(name, ""))) - set(found)
        return set(found)

    def members_read(self, x: Statement) -> set[str]:
        if isinstance(x, Branch):
            return self.members_used(x.test.text).union(*map(self.members_read, x.then + x.orelse))
        return self.members_used(
            " ".join([*x.keys, x.value]) if isinstance(x, FieldUpdate) else x.text
        )

    def order_and_render_statements(self, parts: Sequence[Statement]) -> list[str]:
        blocks = [
            self.statement_lines(x)
            for x in parts
            if not written_fields(x) and not (isinstance(x, GuardOrLocal) and x.name)
        ]
        blocks.append(self.order_and_render_updates([x for x in parts if written_fields(x)]))
        for x in reversed(parts):  # define a local just before its first use
            if isinstance(x, GuardOrLocal) and x.name:
                users = [
                    i for i, block in enumerate(blocks) if mentions_name(x.name, "\n".join(block))
                ]
                if users:
                    blocks[users[0]].insert(0, f"{x.name} = {x.text}")
        return [line for block in blocks for line in block]

    def statement_lines(self, x: Statement) -> list[str]:
        if isinstance(x, FieldUpdate) and x.loop:
            return [f"{x.loop}:", f"    {x}"]
        if not isinstance(x, Branch):
            return [str(x)] if isinstance(x, FieldUpdate) else [f"require({x.text})"] * bool(x.text)
        test, then, orelse = (
            x.test,
            self.order_and_render_statements(x.then),
            self.order_and_render_statements(x.orelse),
        )
        if not then:
            test, then, orelse = make_not(test), orelse, then
        lines = [f"if {test.text}:", *(f"    {line}" for line in then)] if then else []
        if orelse and orelse[0].startswith("if "):
            if all(line.startswith((" ", "elif ", "else:")) for line in orelse[1:]):
                return [*lines, f"el{orelse[0]}", *orelse[1:]]
        return lines + (["else:", *(f"    {line}" for line in orelse)] if orelse else [])

    def order_and_render_updates(self, left: list[Statement]) -> list[str]:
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
            written = set[str]().union(*[written_fields(left[j]) for j in group])
            others = {j: y for j, y in enumerate(left) if j not in group}
            if not any(
                written & self.members_read(y) or (j < group[-1] and written & written_fields(y))
                for j, y in others.items()
            ):
                first = (
                    self.render_under_one_branch(x.test, [left[j] for j in group])
                    if isinstance(x, Branch)
                    else self.statement_lines(x)
                )
                return first + self.order_and_render_updates(list(others.values()))
        for x in left:
            if isinstance(x, Branch):
                return self.render_under_one_branch(x.test, left)
        return self.render_updates_with_temporaries([x for x in left if isinstance(x, FieldUpdate)])

    def render_under_one_branch(self, test: TypedCode, parts: Sequence[Statement]) -> list[str]:
        return self.statement_lines(
            Branch(
                test,
                resolve_branches_on_known_test(parts, test, True),
                resolve_branches_on_known_test(parts, test, False),
            )
        )

    def render_updates_with_temporaries(self, parts: list[FieldUpdate]) -> list[str]:
        """Generate updates that depend on each other cyclically, by saving values in locals
        first."""
        before: dict[str, str] = {}
        written: set[str] = set()

        def save_if_overwritten(text: str, name: str) -> str:
            if text not in before and written & self.members_used(text):
                self.made += 1
                before[text] = f"{name}_{self.made}"
            return before.get(text, text)

        lines = []
        for x in sorted(parts, key=lambda x: not x.value.startswith(("Map(", "fill("))):
            if x.loop:  # a loop reads nothing that changes
                lines += self.statement_lines(x)
                written.add(x.variable)
                continue
            keys = tuple(save_if_overwritten(key, "key") for key in x.keys)
            lines.append(
                str(
                    FieldUpdate(
                        x.variable, keys, x.how, save_if_overwritten(x.value, f"new_{x.variable}")
                    )
                )
            )
            written.add(x.variable)
        return [*(f"{name} = {text}" for text, name in before.items()), *lines]
