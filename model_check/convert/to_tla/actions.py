"""Translate IR actions into TLA+ actions.

IR statements run in sequence, whereas the conjuncts of a TLA+ action hold simultaneously. The last
assignment to a field becomes ``x' = ...``, and later statements read ``x'``. An earlier assignment
becomes a LET definition. Branches become conditional expressions, and loops become function and set
constructors.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass, replace

from ....spec.lang.errors import Unsupported
from ...frontend.coercion import is_ordered_domain
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BagSort, MapSort, SeqSort, Sort, TupleSort, record_alternatives
from .expressions import ExpressionWriter, Scope

__all__ = ["ActionWriter"]

STEP = "   "
AND = " /\\ "
MOST_CHARACTERS = 10_000_000
"""The limit of one value's text. Each branch can double it, since it repeats the earlier values."""
Block = tuple[n.Stmt, ...]


@dataclass(frozen=True, slots=True)
class _LoopUpdate:
    """What one loop iteration does to a field: it sets a map entry or adds a set element."""

    field: str
    key: n.Expr | None
    value: n.Expr
    scope: Scope
    tests: tuple[str, ...]


class ActionWriter:
    """Writes actions as TLA+ text. ``first`` is true while it writes the initial predicate."""

    def __init__(self, writer: ExpressionWriter) -> None:
        self.w = writer
        self.fields = [f.name for f in writer.spec.fields]
        self.w.effects = self.execute_block_symbolically
        self.first = False
        self.fixed: set[str] = set()

    def action_name(self, a: n.Action, fixed: tuple[str, ...]) -> str:
        drawn = [p.name for p in a.parameters if p.drawn and p.name in fixed]
        return "_of_".join([self.w.names.actions[a.name], *drawn])

    def write_action(self, a: n.Action, fixed: tuple[str, ...] = ()) -> list[str]:
        """Return the lines of an action's definition. A value drawn from a set becomes a parameter
        only if it is in ``fixed``."""
        scope, passed = Scope(), [p.name for p in a.parameters if not p.drawn or p.name in fixed]
        for name in passed:
            scope = scope.bind(**{name: self.w.fresh_name(name, scope)})
        given = [scope.locals[name] for name in passed]
        head = self.action_name(a, fixed) + (f"({', '.join(given)})" if given else "")
        self.fixed = set(fixed)
        return [f"{head} ==", *self.indent(self.write_conjuncts(a.body, scope))]

    def write_init(self, a: n.Action) -> list[str]:
        self.first = True
        scope, heads = Scope(), []
        for p in a.parameters:
            if not p.drawn:
                name = self.w.fresh_name(p.name, scope)
                scope = scope.bind(**{p.name: name})
                heads.append(f"{name} \\in {self.w.write_set_of_all_values(p.sort)}")
        lines = self.write_conjuncts(a.body, scope)
        self.first = False
        if heads:
            return ["Init ==", f"{STEP}\\E {', '.join(heads)} :", *self.indent(lines, 2)]
        return ["Init ==", *self.indent(lines)]

    def indent(self, lines: Iterable[str], times: int = 1) -> list[str]:
        return [STEP * times + line for line in lines]

    # ------------------------------------------------------------------------------ statements
    def write_conjuncts(self, body: Block, scope: Scope) -> list[str]:
        """Write one conjunct per line. What follows a binding is indented under it."""
        lines: list[str] = []
        for i, statement in enumerate(body):
            rest = body[i + 1 :]
            match statement:
                case n.Require(condition):
                    parts = condition.parts if isinstance(condition, n.And) else (condition,)
                    lines += [f"/\\ {self.w.write(p, scope)}" for p in parts]
                case n.Choose(name, _, domain) if name in self.fixed:
                    lines.append(
                        f"/\\ {scope.locals[name]} \\in {self.w.write_element_set(domain, scope)}"
                    )
                case n.Choose(name, sort, domain):
                    made = self.w.fresh_name(name, scope)
                    over = self.write_parameter_domain(sort, domain, scope)
                    inner = self.write_conjuncts(rest, scope.bind(**{name: made}))
                    return [*lines, f"/\\ \\E {made} \\in {over} :", *self.indent(inner, 2)]
                case n.Let(name, value):
                    made = self.w.fresh_name(name, scope)
                    text = self.w.write(value, scope)
                    inner = self.write_conjuncts(rest, scope.bind(**{name: made}))
                    return [
                        *lines,
                        f"/\\ LET {made} == {text}",
                        f"{STEP}IN",
                        *self.indent(inner, 2),
                    ]
                case n.Assign(field, value):
                    text = self.w.write(value, scope)
                    if self.is_assigned_later(field, rest):
                        return [*lines, *self.write_intermediate_values({field: text}, rest, scope)]
                    lines.append(f"/\\ {self.assignment_target_name(field)} = {text}")
                    scope = scope.assign_field(field, self.assignment_target_name(field))
                case n.Branch() | n.Loop():
                    tests, after = self.execute_statement_symbolically(statement, scope)
                    lines += [f"/\\ {t}" for t in tests]
                    later = {}
                    for field, text in after.fields.items():
                        if text == scope.fields.get(field):
                            continue
                        if self.is_assigned_later(field, rest):
                            later[field] = text
                        else:
                            lines.append(f"/\\ {self.assignment_target_name(field)} = {text}")
                            scope = scope.assign_field(field, self.assignment_target_name(field))
                    scope = replace(scope, locals=after.locals)
                    if later:
                        return [*lines, *self.write_intermediate_values(later, rest, scope)]
                case _:
                    raise Unsupported(f"{type(statement).__name__} cannot be exported to TLA+")
        return [*lines, *self.write_frame_condition(scope)]

    def write_intermediate_values(
        self, values: dict[str, str], rest: Block, scope: Scope
    ) -> list[str]:
        """Bind intermediate values of fields in a LET, then write the remaining statements in
        it."""
        definitions = []
        for field, text in values.items():
            made = self.w.fresh_name(f"next_{field}", scope)
            definitions.append(f"{made} == {text}")
            scope = scope.assign_field(field, made).bind(**{f"#{made}": made})
        inner = self.write_conjuncts(rest, scope)
        return [
            f"/\\ LET {definitions[0]}",
            *(f"{STEP}    {d}" for d in definitions[1:]),
            f"{STEP}IN",
            *self.indent(inner, 2),
        ]

    def assignment_target_name(self, field: str) -> str:
        return field if self.first else f"{field}'"

    def is_assigned_later(self, field: str, rest: Block) -> bool:
        """Whether one of the remaining statements may assign the field."""
        return field in walk.fields_written(rest)

    def write_frame_condition(self, scope: Scope) -> list[str]:
        """Write the conjuncts for the fields that have no next value yet."""
        lines = [
            f"/\\ {self.assignment_target_name(f)} = {text}"
            for f, text in scope.fields.items()
            if text != self.assignment_target_name(f)
        ]
        same = [f for f in self.fields if f not in scope.fields]
        if same and not self.first:
            lines.append(
                f"/\\ UNCHANGED {same[0] if len(same) == 1 else f'<<{chr(44).join(same)}>>'}"
            )
        return lines or ["/\\ TRUE"]

    def write_parameter_domain(self, sort: Sort, domain: n.Expr, scope: Scope) -> str:
        """Write the set of a collection's elements that have the sort of a parameter."""
        over = self.w.write_element_set(domain, scope)
        inner = getattr(domain.sort, "of", None)
        wanted, there = (
            record_alternatives(sort),
            record_alternatives(inner) if inner is not None else (),
        )
        if wanted and set(wanted) != set(there):
            name = self.w.fresh_name("m", scope)
            types = ", ".join(f'"{r.name}"' for r in wanted)
            test = f"= {types}" if len(wanted) == 1 else f"\\in {{{types}}}"
            return f"{{{name} \\in {over} : {name}.type {test}}}"
        return over

    # --------------------------------------------------------------------------------- effects
    def execute_statement_symbolically(
        self, statement: n.Stmt, scope: Scope
    ) -> tuple[list[str], Scope]:
        """Execute a statement symbolically. Return its guards and the resulting fields and
        locals."""
        match statement:
            case n.Require(condition):
                return [self.w.write(condition, scope)], scope
            case n.Let(name, value):
                return [], scope.bind(**{name: self.w.write(value, scope)})
            case n.Assign(field, value):
                return [], scope.assign_field(field, self.w.write(value, scope))
            case n.Branch(test, then, orelse):
                return self.merge_branches(self.w.write(test, scope), then, orelse, scope)
            case n.Loop():
                if has_independent_iterations(statement, scope):
                    with suppress(Unsupported):
                        return [], self.translate_loop_with_independent_iterations(statement, scope)
                return self.w.translate_loop_as_fold(statement, scope)
            case _:
                raise Unsupported(f"{type(statement).__name__} in a branch cannot be exported")

    def execute_block_symbolically(self, body: Block, scope: Scope) -> tuple[list[str], Scope]:
        tests: list[str] = []
        for statement in body:
            more, scope = self.execute_statement_symbolically(statement, scope)
            tests += more
            if any(
                len(x) > MOST_CHARACTERS for x in (*scope.fields.values(), *scope.locals.values())
            ):
                raise Unsupported(
                    f"{statement.span}: this step has too many branches in a row to be exported to "
                    f"TLA+: one formula would have over {MOST_CHARACTERS:,} characters. Export a "
                    "specification with an action for each case, such as `paxos.single_decree`"
                )
        return tests, scope

    def merge_branches(
        self, test: str, then: Block, orelse: Block, scope: Scope
    ) -> tuple[list[str], Scope]:
        """Execute both branches and merge them: each differing value becomes an IF on the test."""
        yes_tests, yes = self.execute_block_symbolically(then, scope)
        no_tests, no = self.execute_block_symbolically(orelse, scope)
        tests = [f"({test} => {t})" for t in yes_tests] + [f"({test} \\/ {t})" for t in no_tests]
        fields, names = dict(scope.fields), dict(scope.locals)
        for field in {**yes.fields, **no.fields}:
            a, b = yes.fields.get(field, field), no.fields.get(field, field)
            fields[field] = a if a == b else f"(IF {test} THEN {a} ELSE {b})"
        for name in {**yes.locals, **no.locals}:
            a, b = yes.locals.get(name, ""), no.locals.get(name, "")
            names[name] = a if a == b or not b else b if not a else f"(IF {test} THEN {a} ELSE {b})"
        return tests, Scope(names, fields)

    # ----------------------------------------------------------------------------------- loops
    def translate_loop_with_independent_iterations(self, loop: n.Loop, scope: Scope) -> Scope:
        """Execute all iterations of a loop at once. They must be independent of each other."""
        made = self.w.fresh_name(loop.name, scope)
        other = self.w.fresh_name(f"{made}_", scope)
        changes = list(self.updates_of_iteration(loop.body, scope.bind(**{loop.name: made}), ()))
        twins = list(self.updates_of_iteration(loop.body, scope.bind(**{loop.name: other}), ()))
        over = (
            None
            if isinstance(loop.domain, n.WholeSort)
            else self.w.write_element_set(loop.domain, scope)
        )
        for change, twin in zip(changes, twins, strict=True):
            before = scope.fields.get(change.field, change.field)
            sort = self.w.spec.field(change.field).sort
            if change.key is None:
                text = self.write_set_additions(
                    loop, (change, made), (twin, other), before, sort, scope
                )
            else:
                assert isinstance(sort, MapSort)
                text = self.write_map_updates(loop, change, made, before, sort, over)
            scope = scope.assign_field(change.field, text)
        return scope

    def updates_of_iteration(
        self, body: Block, scope: Scope, tests: tuple[str, ...]
    ) -> Iterable[_LoopUpdate]:
        """Yield the updates of one iteration, each with the conditions under which it happens."""
        changed: set[str] = set()
        for statement in body:
            read = {f for e in walk.direct_expressions(statement) for f in walk.fields_read(e)}
            match statement:
                case n.Let(name, value):
                    if read & changed:
                        raise Unsupported("cannot export a loop that reads a field it has changed")
                    scope = scope.bind(**{name: self.w.write(value, scope)})
                case n.Branch(test, then, orelse):
                    asked = self.w.write(test, scope)
                    yield from self.updates_of_iteration(then, scope, (*tests, asked))
                    yield from self.updates_of_iteration(orelse, scope, (*tests, f"~{asked}"))
                case n.Assign(field, n.MapPut(n.Field(), key, value)):
                    if (read - {field}) & changed:
                        raise Unsupported("cannot export a loop that reads a field it has changed")
                    yield _LoopUpdate(field, key, value, scope, tests)
                case n.Assign(field, n.WithElement(n.Field(), element)):
                    yield _LoopUpdate(field, None, element, scope, tests)
                case _:
                    raise Unsupported("can only export loops that set map entries or add to sets")
            changed |= walk.fields_written([statement])

    def write_set_additions(
        self,
        loop: n.Loop,
        change: tuple[_LoopUpdate, str],
        twin: tuple[_LoopUpdate, str],
        before: str,
        sort: Sort,
        scope: Scope,
    ) -> str:
        """Write a set with the elements that all iterations add. The filter and the element each
        need their own bound name."""
        (first, made), (second, other) = change, twin
        over = self.w.write_element_set(loop.domain, scope)
        if first.tests:
            over = f"{{{made} \\in {over} : {AND.join(first.tests)}}}"
        new = f"{{{self.w.write(second.value, second.scope)} : {other} \\in {over}}}"
        if isinstance(sort, BagSort):
            return f"({before} (+) SetToBag({new}))"
        return f"({before} \\cup {new})"

    def write_map_updates(
        self,
        loop: n.Loop,
        change: _LoopUpdate,
        made: str,
        before: str,
        sort: MapSort,
        over: str | None,
    ) -> str:
        """Write a map with the entries that all iterations set."""
        assert change.key is not None
        parts = change.key.items if isinstance(change.key, n.Tuple) else (change.key,)
        sorts = sort.key.items if isinstance(sort.key, TupleSort) else (sort.key,)
        names, tests = [], []
        for i, part in enumerate(parts):
            if isinstance(part, n.Var) and part.name == loop.name:
                names.append(made)
                continue
            name = f"k{i + 1}"
            names.append(name)
            tests.append(f"{name} = {self.w.write(part, change.scope)}")
        if made not in names:
            raise Unsupported("cannot export a loop whose iterations set the same entry")
        tests += [f"{made} \\in {over}"] * (over is not None) + list(change.tests)
        bounds = ", ".join(
            f"{x} \\in {self.w.write_set_of_all_values(s)}"
            for x, s in zip(names, sorts, strict=True)
        )
        value = self.w.write(change.value, change.scope)
        if tests:
            value = f"IF {AND.join(tests)} THEN {value} ELSE {before}[{', '.join(names)}]"
        return f"[{bounds} |-> {value}]"


def has_independent_iterations(loop: n.Loop, scope: Scope) -> bool:
    """Whether all iterations of a loop can be expressed at once.

    The front end guarantees this for loops over unordered collections, except that a bag counts how
    many iterations add the same element.
    """
    inside = list(walk.statements_in(loop.body))
    for x in inside:
        if (
            isinstance(x, n.Assign)
            and isinstance(x.value, n.WithElement)
            and isinstance(x.value.sort, BagSort)
        ):
            parts = (
                x.value.element.args
                if isinstance(x.value.element, n.Record)
                else (x.value.element,)
            )
            if n.Var(loop.name, loop.sort) not in parts or isinstance(loop.domain.sort, SeqSort):
                return False
    if not is_ordered_domain(loop.domain):
        return True
    written, read = walk.fields_written(loop.body), list(walk.subexpressions(loop.body))
    own = sum(isinstance(x, n.Assign) for x in inside)
    return (
        sum(isinstance(x, n.Field) and x.name in written for x in read) == own == len(written)
        and not any(isinstance(x, n.Call) for x in read)
        and not any(isinstance(x, n.Let) and x.name in scope.locals for x in inside)
    )
