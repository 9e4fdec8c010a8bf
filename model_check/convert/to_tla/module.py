"""Export a Python model as a TLA+ module with its configuration."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, is_dataclass, replace
from functools import cached_property
from typing import Any

from ....spec.lang.errors import Unsupported
from ....spec.lang.fairness import Strength
from ....spec.lang.model import Model
from ....spec.lang.values import Sort as LangSort
from ....spec.lang.values import SubsetOf, TotalOrder
from ...backends.interpret import Interpreter
from ...explore.environment import Environment
from ...explore.reachable import ReachableStates
from ...frontend.read import read
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import UnionSort
from ...passes.inline_effects import inline_effects
from ...tla import syntax as s
from ...tla.syntax.parse import parse_definitions, parse_expression
from .actions import STEP, ActionWriter
from .expressions import HELPERS, NOTHING, ExpressionWriter, Scope
from .names import NameTable, camel_case, require_ascii_names
from .pretty_printer import format_definition, format_multiline, hanging_indent
from .simplify import simplify

__all__ = ["ExportedModule", "export"]

WIDTH = 77
MOST_STATES = 1_000_000
OR = " \\/ "
MODULES = {
    "Integers": r"\.\.|[-+*<>]=?|\d",
    "Sequences": r"\b(Len|Append|SubSeq|SelectSeq|Head|Tail)\b|\\o\b",
    "FiniteSets": r"\bCardinality\b",
    "Bags": r"\bBag|Bag\b|CopiesIn|\(\+\)|\(-\)",
}
"""The standard modules, each with a pattern that matches text that needs it."""
KINDS = n.PropertyKind


@dataclass(frozen=True, slots=True)
class ExportedModule:
    """The text of an exported module and of its configuration.

    ``deadlock`` is true if a state without successors is an error. ``left`` lists what could not be
    exported. ``abstract`` holds the text of the modules that it refines, by name.
    """

    name: str
    module: str
    configuration: str
    deadlock: bool
    left: tuple[str, ...]
    abstract: Mapping[str, str] = field(default_factory=dict)

    def files(self) -> Iterator[tuple[str, str]]:
        """Yield the name and the text of each file to write."""
        yield f"{self.name}.tla", self.module
        yield f"{self.name}.cfg", self.configuration
        yield from ((f"{name}.tla", text) for name, text in self.abstract.items())


def export(model: Model, name: str | None = None) -> ExportedModule:
    """Translate a model to TLA+. **Errors** Unsupported for a construct that cannot be exported."""
    spec = inline_effects(read(model.protocol, model))
    return _Exporter(model, spec, name or model.protocol.__name__).export_module()


class _Exporter:
    """Writes one module. The modules that it refines use the same instance and share its sorts."""

    def __init__(self, model: Model, spec: n.Spec, name: str) -> None:
        self.model, self.spec, self.name = model, spec, name
        self.abstract: dict[str, str] = {}
        self.names = NameTable(self.spec)
        self.writer = ExpressionWriter(self.spec, self.names, records_needing_tags(self.spec))
        self.actions = ActionWriter(self.writer)
        self.universe = model.universe()
        self.left: list[str] = []
        self.claims: list[str] = []
        self.unfair = False
        self.singled: dict[str, list[str]] = {}  # per-message actions, which fairness needs
        self.elements: dict[str, None] = {}
        self.values: list[str] = []

    def export_module(self) -> ExportedModule:
        constants = list(self.write_tuple_constant_definitions())
        functions = dict(self.write_helpers())
        initial = self.parse_simplify_and_format(self.actions.write_init(self.spec.init))
        steps = [line for a in self.spec.actions for line in self.write_action(a)]
        claims = list(self.write_properties())
        # Then Next refers to properties.
        ends = self.model.deadlock and self.spec.properties_of_kind(KINDS.TERMINAL)
        last = (
            [*claims, *self.write_next_and_spec(), ""]
            if ends
            else [*self.write_next_and_spec(), "", *claims]
        )
        rest = [*initial, "", *steps, *last]
        rest = [*constants, *self.used_definitions(functions, "\n".join(rest)), *rest]
        helpers = [line for h in HELPERS if h in self.writer.used for line in [*HELPERS[h], ""]]
        declared = [*self.names.sorts.values(), *self.names.constants.values()]
        declared += [*self.elements, *([NOTHING] if self.text_contains_word(NOTHING, rest) else [])]
        variables = [f.name for f in self.spec.fields]
        configuration = self.write_configuration(declared)
        require_ascii_names(
            "\n".join((self.name, *declared, *variables, *constants, *configuration))
        )
        head = f" MODULE {self.name} "
        dashes = "-" * max(4, (WIDTH - len(head)) // 2)
        lines = [
            f"{dashes}{head}{dashes}",
            *format_comment(self.spec.doc),
            f"EXTENDS {', '.join(self.required_modules([*helpers, *rest]))}",
            "",
            *helpers,  # first, for the names that they bind may be those of variables
            *format_declaration("CONSTANTS", declared),
            "",
            *format_declaration("VARIABLES", variables),
            "",
            *format_definition(
                s.Definition("vars", (), s.TupleLiteral(tuple(map(s.Apply, variables))))
            ),
            "",
            *rest,
            "=" * WIDTH,
        ]
        return ExportedModule(
            self.name,
            "\n".join(line.rstrip() for line in lines) + "\n",
            "\n".join(configuration) + "\n",
            self.model.deadlock,
            tuple(self.left),
            self.abstract,
        )

    def text_contains_word(self, word: str, lines: list[str]) -> bool:
        return re.search(rf"\b{re.escape(word)}\b", "\n".join(lines)) is not None

    def required_modules(self, lines: list[str]) -> list[str]:
        """List the standard modules that the text needs."""
        text = "\n".join(line for line in lines if not line.startswith("\\*"))
        return [m for m, words in MODULES.items() if re.search(words, text)] or ["Naturals"]

    def used_definitions(self, functions: dict[str, list[str]], text: str) -> list[str]:
        """Keep the function definitions that ``text`` uses, directly or indirectly."""
        kept: dict[str, list[str]] = {}
        for name, lines in reversed(functions.items()):
            if re.search(rf"\b{name}\b", text):
                kept[name] = lines
                text += "\n".join(lines)
        return [line for lines in reversed(kept.values()) for line in lines]

    def parse_simplify_and_format(self, lines: list[str], *, spread: bool = True) -> list[str]:
        """Parse a generated definition, simplify it and format it."""
        (made,) = parse_definitions(require_ascii_names("\n".join(lines)), self.name)
        assert not isinstance(made.body, s.Instance)
        return format_definition(replace(made, body=simplify(made.body)), spread=spread)

    def write_tuple_constant_definitions(self) -> Iterator[str]:
        """Define the constants that contain tuples, which a configuration file cannot express."""
        for name, _ in self.spec.constants:
            found = self.universe.constants[name]
            text = format_value(found)
            if "<<" in text:
                made = f"{self.names.constants[name]}Value"
                self.values.append(made)
                self.elements.update(dict.fromkeys(model_value_names_in(found)))
                yield f"{made} == {text}"

    def write_helpers(self) -> Iterator[tuple[str, list[str]]]:
        """Write the helper functions, each after those that it calls."""
        done: set[str] = set()

        def write_with_callees(f: n.Function) -> Iterator[tuple[str, list[str]]]:
            if f.name in done or f.result is None:
                return
            done.add(f.name)
            for called in called_functions(f):
                yield from write_with_callees(self.spec.function(called))
            scope = Scope()
            for name, _ in f.parameters:
                scope = scope.bind(**{name: self.writer.fresh_name(name, scope)})
            given = ", ".join(scope.locals[p] for p, _ in f.parameters)
            made = self.names.functions[f.name]
            head = made + (f"({given})" if given else "")
            text = [f"{head} ==", STEP + self.writer.write_function_body(f.body, scope)]
            yield (
                made,
                [*format_comment(f.doc), *self.parse_simplify_and_format(text, spread=False), ""],
            )

        for f in self.spec.functions:
            yield from write_with_callees(f)

    def write_action(self, a: n.Action) -> list[str]:
        return [
            *format_comment(a.doc),
            *self.parse_simplify_and_format(self.actions.write_action(a)),
            "",
        ]

    def write_action_call(self, a: n.Action, fixed: tuple[str, ...] = ()) -> str:
        """Write a call of an action, existentially quantified over the parameters not in
        ``fixed``."""
        scope, heads = Scope(), []
        for p in a.parameters:
            if p.drawn and p.name not in fixed:
                continue
            name = self.writer.fresh_name(p.name, scope)
            scope = scope.bind(**{p.name: name})
            if p.name not in fixed:
                heads.append(f"{name} \\in {self.writer.write_set_of_all_values(p.sort)}")
        given = ", ".join(scope.locals[p.name] for p in a.parameters if p.name in scope.locals)
        name = self.actions.action_name(a, fixed)
        if name != self.names.actions[a.name]:
            self.singled[name] = [
                *self.parse_simplify_and_format(self.actions.write_action(a, fixed)),
                "",
            ]
        call = name + (f"({given})" if given else "")
        return f"\\E {', '.join(heads)} : {call}" if heads else call

    def write_next_and_spec(self) -> list[str]:
        lines = ["Next ==", *(f"{STEP}\\/ {self.write_action_call(a)}" for a in self.spec.actions)]
        ends = [self.names.properties[p.name] for p in self.spec.properties_of_kind(KINDS.TERMINAL)]
        if ends and self.model.deadlock:
            lines.append(f"{STEP}\\/ ({OR.join(ends)}) /\\ UNCHANGED vars")
        try:
            fair = list(self.write_fairness())
        except Unsupported as error:
            self.left.append(f"fairness and liveness properties: {error}")
            self.unfair, fair = True, []
        parts = ["Init", "[][Next]_vars", *fair]
        spec = ["Spec ==", *(f"{STEP}/\\ {p}" for p in parts)]
        singled = [line for each in self.singled.values() for line in each if fair]
        return [
            *self.parse_simplify_and_format(lines),
            "",
            *singled,
            *self.parse_simplify_and_format(spec, spread=bool(fair)),
        ]

    def write_fairness(self) -> Iterator[str]:
        actions = {a.name: a for a in self.spec.actions}
        has_liveness = any(p.kind in n.LIVENESS for p in self.spec.properties)
        if has_liveness and not Environment(self.model).is_plain:
            raise Unsupported("TLA+ has no fair loss, end of faults or random timing")
        for assumed in (x for x in self.model.fairness if x.actions):
            sign = "SF" if assumed.strength is Strength.STRONG else "WF"
            parts = [
                self.write_action_call(actions[name], assumed.each) for name in assumed.actions
            ]
            text = f"{sign}_vars({OR.join(f'({p})' for p in parts)})"
            first = actions[assumed.actions[0]]
            over = [
                f"{self.writer.fresh_name(p.name, Scope())} \\in "
                + self.write_fairness_parameter_domain(assumed.actions, p)
                for p in first.parameters
                if p.name in assumed.each
            ]
            yield f"\\A {', '.join(over)} : {text}" if over else text

    def write_fairness_parameter_domain(self, actions: Sequence[str], p: n.Parameter) -> str:
        """Write the set of parameter values for which fairness is assumed.

        TLC needs a finite set. If the sort is not finite, this lists the values with which a step
        is enabled in some reachable state.
        """
        with suppress(Unsupported):
            return self.writer.write_set_of_all_values(p.sort)
        found = {
            given[p.name]
            for action, given in self.actions_enabled_in_reachable_states
            if action in actions
        }
        self.elements.update(
            dict.fromkeys(sorted(x for each in found for x in model_value_names_in(each)))
        )
        name = self.names.fresh_name(f"{self.names.actions[actions[0]]}Choices")
        text = f"{name} == {format_value(frozenset(found), self.writer.tagged)}"
        said = format_comment(f"Each {p.name} that occurs with the constants of {self.name}.cfg.")
        self.singled[name] = [*said, *self.parse_simplify_and_format([text], spread=False), ""]
        return name

    @cached_property
    def actions_enabled_in_reachable_states(self) -> list[tuple[str, Mapping[str, Any]]]:
        """Every action and arguments enabled in some reachable state. **Errors** Unsupported."""
        system = Interpreter(read(self.model.protocol, self.model), self.model)
        states = ReachableStates(
            system.initial(), system.successors, within=system.is_within_constraints
        )
        found = {}
        for visit in states:
            if len(states) > MOST_STATES:
                raise Unsupported(
                    f"its messages are not listed, as it has over {MOST_STATES:,} states"
                )
            found.update({(step.action, step.arguments): step for step in states.expand(visit)})
        return [(step.action, system.arguments_by_name(step)) for step in found.values()]

    # ------------------------------------------------------------------------------ properties
    def write_properties(self) -> Iterator[str]:
        """Write the assumptions, invariants, step invariants and liveness properties."""
        for p in self.spec.properties:
            scope, heads = Scope(), []
            for x in p.parameters:
                name = self.writer.fresh_name(x.name, scope)
                scope = scope.bind(**{x.name: name})
                heads.append(f"{name} \\in {self.writer.write_set_of_all_values(x.sort)}")
            text = self.property_formula(p, scope)
            yield from format_comment(p.doc)
            if heads:
                text = f"\\A {', '.join(heads)} : {text}"
            if p.kind is KINDS.ASSUMPTION and self.model.assume:
                (made,) = parse_definitions(f"It == {require_ascii_names(text)}", self.name)
                assert not isinstance(made.body, s.Instance)
                yield from hanging_indent("ASSUME ", format_multiline(simplify(made.body)))
            else:
                yield from self.parse_simplify_and_format(
                    [f"{self.names.properties[p.name]} ==", STEP + text], spread=False
                )
            yield ""
        for r in self.spec.refinements:
            yield from self.write_refinement(r)

    def write_refinement(self, r: n.Refinement) -> Iterator[str]:
        """Write an INSTANCE of the abstract module and the property that this module refines it."""
        name = r.abstract.name + "_" * (r.abstract.name == self.name)
        plain = replace(self.model, fairness=(), deadlock=False)
        inner = _Exporter(plain, replace(r.abstract, refinements=()), name)
        self.abstract[name] = inner.export_module().module
        scope = Scope()
        for binding in r.bindings:
            text = self.writer.write(binding.value, scope)
            scope = scope.bind(**{binding.name: text})
        given = [(field, self.writer.write(e, scope)) for field, e in r.mapping]
        given += [
            (there, here)
            for inside, outside in (
                (inner.names.sorts, self.names.sorts),
                (inner.names.constants, self.names.constants),
            )
            for x, there in inside.items()
            if (here := outside.get(x, there)) != there
        ]
        made = camel_case(r.name)
        yield from format_comment(r.doc)
        lines = [
            hanging_indent(
                f"{to} <- ", format_multiline(simplify(parse_expression(require_ascii_names(text))))
            )
            for to, text in given
            if to != text
        ]
        for i, each in enumerate(lines):
            each[-1] += "," * (i + 1 < len(lines))
        yield f"{made} == INSTANCE {name}" + " WITH" * bool(lines)
        yield from (STEP + line for each in lines for line in each)
        yield ""
        yield f"Refines{made} == {made}!Spec"
        yield ""
        if self.model.properties is None or r.name in self.model.properties:
            self.claims.append(f"Refines{made}")

    def property_formula(self, p: n.Property, scope: Scope) -> str:
        text = self.writer.write_function_body(p.body, scope)
        match p.kind:
            case KINDS.STEP_INVARIANT:
                return f"[][{text}]_vars"
            case KINDS.EVENTUALLY:
                return f"<>({text})"
            case KINDS.ALWAYS_EVENTUALLY:
                return f"[]<>({text})"
            case KINDS.EVENTUALLY_ALWAYS:
                return f"<>[]({text})"
            case KINDS.LEADS_TO:
                return f"(LET pair == {text} IN pair[1]) ~> (LET pair == {text} IN pair[2])"
            case _:
                return text

    # --------------------------------------------------------------------------- configuration
    def write_configuration(self, declared: list[str]) -> list[str]:
        lines = ["SPECIFICATION Spec", *["CHECK_DEADLOCK FALSE"] * (not self.model.deadlock)]
        lines += ["CONSTANTS"]
        for sort, pool in self.universe.elements.items():
            if sort.__name__ in self.names.sorts:
                lines.append(
                    f"{STEP}{self.names.sorts[sort.__name__]} = {format_value(frozenset(pool))}"
                )
        for name, _ in self.spec.constants:
            found, made = self.universe.constants[name], self.names.constants[name]
            sign = "<-" if f"{made}Value" in self.values else "="
            lines.append(
                f"{STEP}{made} {sign} {f'{made}Value' if sign == '<-' else format_value(found)}"
            )
        lines += [f"{STEP}{x} = {x}" for x in self.elements]
        if NOTHING in declared:
            lines.append(f"{STEP}{NOTHING} = {NOTHING}")
        chosen = None if self.model.properties is None else set(self.model.properties)
        for kinds, word in (
            ((KINDS.INVARIANT,), "INVARIANT"),
            ((KINDS.CONSTRAINT,), "CONSTRAINT"),
            ((KINDS.STEP_INVARIANT, *n.LIVENESS), "PROPERTY"),
        ):
            for p in self.spec.properties:
                if p.kind in n.LIVENESS and self.unfair:
                    continue
                if p.kind in kinds:
                    if chosen is None or p.name in chosen or word == "CONSTRAINT":
                        lines.append(f"{word} {self.names.properties[p.name]}")
        return [*lines, *(f"PROPERTY {name}" for name in self.claims)]


def format_declaration(word: str, names: Sequence[str]) -> list[str]:
    """Format a declaration such as ``CONSTANTS a, b, c``."""
    lines = textwrap.wrap(", ".join(names), WIDTH - len(word) - 1)
    return hanging_indent(f"{word} ", lines) if names else []


def format_value(x: Any, tags: frozenset[str] = frozenset()) -> str:
    """Format a constant as a TLA+ value. A record gets a ``type`` field if it is in ``tags``."""
    match x:
        case None:
            return NOTHING
        case bool():
            return "TRUE" if x else "FALSE"
        case int():
            return str(x)
        case SubsetOf():
            return format_value(x.members)
        case TotalOrder():
            return str(x.index)
        case LangSort():
            return repr(x)
        case tuple():
            return "<<" + ", ".join(format_value(y, tags) for y in x) + ">>"
        case frozenset():
            return (
                "{"
                + ", ".join(sorted((format_value(y, tags) for y in x), key=lambda t: (len(t), t)))
                + "}"
            )
        case _ if is_dataclass(x):
            tag = [f'type |-> "{type(x).__name__}"'] * (type(x).__name__ in tags)
            fields = [f"{f} |-> {format_value(y, tags)}" for f, y in vars(x).items()]
            return f"[{', '.join(tag + fields)}]"
        case _ if hasattr(x, "name"):
            return f'"{x.name}"'
        case _:
            raise Unsupported(f"a configuration of TLA+ cannot hold {x!r}")


def model_value_names_in(x: Any) -> Iterator[str]:
    """Yield the model values in a constant."""
    x = tuple(vars(x).values()) if is_dataclass(x) else x
    if isinstance(x, tuple | frozenset | SubsetOf):
        for inner in x:
            yield from model_value_names_in(inner)
    elif isinstance(x, LangSort) and not isinstance(x, TotalOrder | SubsetOf):
        yield repr(x)


def records_needing_tags(spec: n.Spec) -> frozenset[str]:
    """Find the records that need a ``type`` field: members of a union, and those without fields."""
    found = {r.name for r in spec.records if not r.fields}
    for sort in sorts_occurring_in_spec(spec):
        if isinstance(sort, UnionSort):
            found |= {r.name for r in sort.records}
    return frozenset(found)


def sorts_occurring_in_spec(spec: n.Spec) -> Iterator[Any]:
    """Yield every sort that occurs in a specification, including nested ones."""
    waiting: list[Any] = [f.sort for f in spec.fields] + list(spec.records)
    for a in (spec.init, *spec.actions):
        waiting += [p.sort for p in a.parameters]
    for f in spec.functions:
        waiting += [sort for _, sort in f.parameters] + [f.result]
    seen = set()
    for sort in waiting:  # grows while it is read
        if sort is None or sort in seen:
            continue
        seen.add(sort)
        yield sort
        for name in ("of", "key", "value"):
            waiting.append(getattr(sort, name, None))
        waiting += list(getattr(sort, "items", ())) + list(getattr(sort, "records", ()))
        waiting += [inner for _, inner in getattr(sort, "fields", ())]


def called_functions(f: n.Function) -> Iterator[str]:
    for statement in walk.statements_in(f.body):
        for e in walk.direct_expressions(statement):
            for inner in walk.subexpressions(e):
                if isinstance(inner, n.Call):
                    yield inner.function


def format_comment(text: str) -> list[str]:
    """Format the first paragraph of a docstring as a TLA+ comment."""
    paragraphs = text.strip().split("\n\n")
    first = " ".join(paragraphs[0].split()).replace("(*", "( *").replace("*)", "* )")
    if not first:
        return []
    return [f"\\* {line}" for line in textwrap.wrap(first, WIDTH - 3)]
