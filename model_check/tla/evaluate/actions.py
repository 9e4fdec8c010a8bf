r"""Compile actions into successor functions, and Init into an enumerator of initial states.

As in TLC, a conjunction is evaluated from left to right. The first conjunct of the form ``x' = e``
assigns ``x'``, and ``x' \in S`` assigns each element in turn. Every other conjunct is a guard. The
code after a disjunction is generated once, as a continuation that each branch calls.

This file is long because the rules for all forms of action call each other.

**Source** "Specifying Systems", section 14.2.6, for the order of evaluation.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import field, replace

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from .. import syntax as s
from ..errors import EvaluationError, TlaError
from ..names import (
    CachedExpression,
    DefinedOperator,
    LocalBinding,
    Meaning,
    Scope,
    Substitution,
    Variable,
)
from .ast_builder import is_trivial
from .binders import compile_bounds
from .expressions import ExpressionCompiler
from .frames import Frame, PartialState, WholeState
from .levels import NEXT, NOW, count_uses, is_strict_in

__all__ = ["ActionCompiler", "ActionLabel"]

MOST_LOOPS = 12
"""Python allows only twenty nested blocks."""


@dataclass(frozen=True, slots=True)
class ActionLabel:
    """An action's name, the names of its parameters, and the location of its definition."""

    name: str
    parameters: tuple[str, ...]
    at: Span = field(default=s.NOWHERE, compare=False)


@dataclass(frozen=True, slots=True)
class _ActionContext:
    """The action being compiled and the current loop depth. ``head`` is true as long as the formula
    has only chosen between actions."""

    name: str
    arguments: tuple[tuple[str, str], ...] = ()
    head: bool = True
    loops: int = 0
    at: Span = s.NOWHERE


@dataclass(eq=False, slots=True)
class _Continuation:
    """Generates the code that follows, given the variables assigned so far. A ``small``
    continuation may be duplicated."""

    make: Callable[[Frame, _ActionContext], list[ast.stmt]]
    small: bool = False


@dataclass(eq=False, slots=True)
class _CompileMode:
    """What is being compiled: initial states, successors, or an ENABLED test."""

    initial: bool = False
    enabled: bool = False
    labels: list[ActionLabel] = field(default_factory=list)
    detailed: bool = False
    partial: bool = False


def unassigned(name: str, action: str) -> None:
    raise EvaluationError(
        f"{action} does not say what {name} is",
        f"add `{name} = ...` to it" + (f", or `UNCHANGED {name[:-1]}`" if name[-1] == "'" else ""),
    )


def reparent_scope(scope: Scope, to: dict[Scope, Scope]) -> Scope:
    """Copy a scope and the arguments in it, replacing the enclosing module scopes."""
    if scope not in to and scope.module is None and scope.outer is not None:
        made = to[scope] = reparent_scope(scope.outer, to).child_scope(scope.names)
        for name, meaning in scope.names.items():
            if isinstance(meaning, Substitution):
                made.names[name] = Substitution(
                    meaning.expression, reparent_scope(meaning.scope, to)
                )
            elif isinstance(meaning, DefinedOperator):
                made.names[name] = DefinedOperator(
                    meaning.definition, reparent_scope(meaning.scope, to)
                )
    return to.get(scope, scope)


class ActionCompiler:
    """Compiles actions and initial predicates into Python functions."""

    def __init__(self, expressions: ExpressionCompiler) -> None:
        self.x = expressions
        self.code = expressions.code
        self.variables = expressions.root.variables
        self.mode = _CompileMode()
        self.seen: dict[int, tuple[Scope, list[tuple[Variable, Substitution]]] | None] = {}
        expressions.enabled = self.compile_enabled
        expressions.globals["unassigned"] = unassigned

    # --------------------------------------------------------------------------- functions
    def compile_init(self, e: s.Expr, scope: Scope) -> str:
        """Compile a function that calls its argument with each initial state; return its name."""
        self.mode = _CompileMode(initial=True)
        frame = Frame(PartialState(len(self.variables), ""))
        place = _ActionContext("Init", head=False)
        body = self.compile_action(
            e, scope, frame, place, _Continuation(self.emit_state, small=True)
        )
        made = self.code.fresh_name("initial")
        self.x.define_function(self.code.function_definition(made, ["add"], body))
        return made

    def compile_successors(
        self, e: s.Expr, scope: Scope, *, detailed: bool = False, partial: bool = False
    ) -> tuple[str, list[ActionLabel]]:
        """Compile a function that lists a state's steps. Return its name and the action labels.

        A step consists of its action's number, its arguments if ``detailed``, and the next state.
        If ``partial``, it is only the next state, with None for unassigned variables.
        """
        self.mode = _CompileMode(detailed=detailed, partial=partial)
        now = self.code.fresh_state_name("now")
        frame = Frame(WholeState(now), PartialState(len(self.variables)))
        body = self.compile_action(
            e, scope, frame, _ActionContext("Next"), _Continuation(self.emit_state, small=True)
        )
        return self.define_collector("steps", [now], body), self.mode.labels

    def define_collector(self, name: str, parameters: list[str], body: list[ast.stmt]) -> str:
        code, made = self.code, self.code.fresh_name(name)
        whole = [
            code.assign("found", ast.List([], ast.Load(), **code.where)),
            code.assign(
                "add", ast.Attribute(code.name("found"), "append", ast.Load(), **code.where)
            ),
            *body,
            code.return_statement(code.name("found")),
        ]
        self.x.define_function(code.function_definition(made, parameters, whole))
        return made

    def emit_state(self, frame: Frame, place: _ActionContext) -> list[ast.stmt]:
        """Generate the code that outputs a state, after all conjuncts have been compiled."""
        code, mode = self.code, self.mode
        if mode.enabled:
            return [code.return_statement(code.constant(True))]
        parts = frame.now if mode.initial else frame.then
        assert isinstance(parts, PartialState)
        if mode.partial:
            return [
                code.expression_statement(code.call("add", parts.as_tuple(code, open_ended=True)))
            ]
        missing = [v for v in self.variables if v.index not in parts.codes]
        if missing:
            name = code.constant(missing[0].name + parts.prime)
            return [
                code.expression_statement(code.call("unassigned", name, code.constant(place.name)))
            ]
        if mode.initial:
            return [code.expression_statement(code.call("add", parts.as_tuple(code)))]
        names = place.arguments if mode.detailed else ()
        label = ActionLabel(place.name, tuple(name for name, _ in names), place.at)
        if label not in mode.labels:
            mode.labels.append(label)
        items = [code.constant(mode.labels.index(label)), parts.as_tuple(code)]
        if mode.detailed:
            items.insert(1, code.tuple([code.name(c) for _, c in place.arguments]))
        return [code.expression_statement(code.call("add", code.tuple(items)))]

    def compile_enabled(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
        """Compile ``ENABLED e`` to a function that tests whether a step exists."""
        before, self.mode = self.mode, _CompileMode(enabled=True)
        code, variables, now = self.code, self.variables, frame.now
        body: list[ast.stmt] = []
        seen = self.scope_with_own_variables(scope)
        if seen is not None and now is not None:
            self.refuse_aliases(e, scope, [v.name for v, _ in seen[1]])
            scope, more = seen
            values = [self.x.compile_expression(m.expression, m.scope, frame) for _, m in more]
            self.variables = [*variables, *(v for v, _ in more)]
            whole = code.binary(now.as_tuple(code), ast.Add(), code.tuple(values))
            now = WholeState(code.fresh_state_name("seen"), now.ahead)
            body.append(code.assign(now.code, whole))
        inner = Frame(now, PartialState(len(self.variables), ahead=None))
        body += self.compile_action(
            e,
            scope,
            inner,
            _ActionContext("ENABLED", head=False),
            _Continuation(self.emit_state, small=True),
        )
        self.mode, self.variables = before, variables
        body.append(code.return_statement(code.constant(False)))
        tree = code.function_definition("it", [], body)
        names = self.x.free_names(tree, ["it"])
        made = code.fresh_name("enabled")
        self.x.define_function(code.function_definition(made, names, body))
        self.x.globals.setdefault(made, None)
        return code.call(made, *[code.name(n) for n in names])

    def refuse_aliases(self, e: s.Expr, scope: Scope, replaced: list[str]) -> None:
        """Reject a case in which TLC departs from TLA+.

        If WITH substitutes one variable for two, TLC keeps them apart under ENABLED, except in an
        action that the module has passed as an argument or defined by LET.
        """
        home = scope.module_scope
        aliases = [n for n in replaced if self.as_variable(s.Apply(n), home, primed=False)]
        for name in scope.visible_names() if aliases else ():
            meaning = scope.find(name)
            if (
                isinstance(meaning, Substitution)
                and name not in home.declared
                and meaning.scope.module_scope is home
                and self.x.levels.meaning_level(meaning) & NEXT
                and count_uses(e, name)
            ):
                raise TlaError(
                    f"TLC departs from TLA+ on ENABLED of the action {name}, as the INSTANCE "
                    f"substitutes the same variable for {aliases[0]} and for another",
                    "apply ENABLED to the action itself or to a definition of the module, "
                    "and not to a parameter or a LET definition",
                    e.at,
                    "TLA200",
                )

    def scope_with_own_variables(
        self, scope: Scope
    ) -> tuple[Scope, list[tuple[Variable, Substitution]]] | None:
        """Return the scope of an instance in which fresh variables replace the substituted
        expressions, or None if there are none.

        ENABLED is evaluated in the instantiated module alone: the expression substituted for ``x``
        need not be able to take the value that the action gives ``x'``. **Source** "Specifying
        Systems", 17.8.
        """
        at: Scope | None = scope
        while at is not None and at.module is None:
            at = at.outer
        if at is None or at.module is None:
            return None
        if id(at) not in self.seen:
            self.seen[id(at)] = self.elaborate_with_own_variables(at, at.module)
        made = self.seen[id(at)]
        return None if made is None else (reparent_scope(scope, {at: made[0]}), made[1])

    def elaborate_with_own_variables(
        self, scope: Scope, module: s.Module
    ) -> tuple[Scope, list[tuple[Variable, Substitution]]] | None:
        given: dict[str, Meaning] = {name: scope.names[name] for name in scope.declared}
        found: list[tuple[Variable, Substitution]] = []
        taken: list[Variable | None] = [None]
        for name, meaning in sorted(given.items()):
            if isinstance(meaning, Substitution) and name in scope.variables:
                variable = self.as_variable(s.Apply(name), scope, primed=False)
                if variable in taken:
                    index = len(self.variables) + len(found)
                    found.append((Variable(name, index, module.at), meaning))
                taken.append(variable)
        if not found:
            return None
        given.update({v.name: v for v, _ in found})
        root = self.x.root
        return root.elaborate(
            module, given, {}, root.enclosing_modules(scope), dict(scope.context)
        ), found

    # ----------------------------------------------------------------------------- actions
    def compile_action(
        self, e: s.Expr, scope: Scope, frame: Frame, place: _ActionContext, then: _Continuation
    ) -> list[ast.stmt]:
        """Generate code for the steps that an action allows, each followed by ``then``."""
        before = self.code.move_to(e.at)
        try:
            changes = NOW if self.mode.initial else NEXT
            if self.x.levels.level_of(e, scope) & changes:
                return self.compile_effect(e, scope, frame, place, then)
            return self.compile_guard(e, scope, frame, place, then)
        finally:
            self.code.where = before

    def compile_guard(
        self, e: s.Expr, scope: Scope, frame: Frame, place: _ActionContext, then: _Continuation
    ) -> list[ast.stmt]:
        """Generate code that continues only if an expression is true."""
        # One test per conjunct, for exact error locations.
        if isinstance(e, s.Apply) and e.name == "/\\" and not e.path:
            return self.compile_conjunction(e.args, scope, frame, place, then)
        code = self.x.compile_boolean(e, scope, frame)
        if isinstance(code, ast.Constant) and code.value is True:
            return then.make(frame, place)
        return [self.code.if_statement(code, then.make(frame, place))]

    def compile_effect(
        self, e: s.Expr, scope: Scope, frame: Frame, place: _ActionContext, then: _Continuation
    ) -> list[ast.stmt]:
        match e:
            case s.Apply():
                meaning, _ = self.x.levels.resolve_name(e, scope)
                if meaning is not None:
                    return self.compile_named_action(meaning, e, scope, frame, place, then)
                return self.compile_built_in(e, scope, frame, place, then)
            case s.Subexpression():
                return self.compile_action(
                    *self.x.levels.resolve_subexpression(e, scope), frame, place, then
                )
            case s.Quantified("\\E"):
                return self.compile_exists(e, scope, frame, place, then)
            case s.Quantified("\\A"):
                return self.compile_forall(e, scope, frame, place, then)
            case s.If(test, yes, no):
                return self.compile_branches([(test, yes)], no, scope, frame, place, then)
            case s.Case(arms, other):
                return self.compile_branches(list(arms), other, scope, frame, place, then)
            case s.Let():
                inside, values = self.x.compile_let_bindings(e, scope, frame)
                return [
                    *(self.code.assign(name, value) for name, value in values),
                    *self.compile_action(e.body, inside, frame, place, then),
                ]
            case s.SubscriptedAction(action, subscript, angle):
                stays = s.Apply("UNCHANGED", (subscript,), at=e.at)
                if angle:
                    changed = s.Apply("~", (stays,), at=e.at)
                    return self.compile_conjunction((action, changed), scope, frame, place, then)
                return self.compile_disjunction((action, stays), scope, frame, place, then)
            case _:
                pass
        return self.compile_guard(e, scope, frame, place, then)

    def compile_built_in(
        self, e: s.Apply, scope: Scope, frame: Frame, place: _ActionContext, then: _Continuation
    ) -> list[ast.stmt]:
        match e.name, e.args:
            case "/\\", args:
                return self.compile_conjunction(args, scope, frame, place, then)
            case "\\/", args:
                return self.compile_disjunction(args, scope, frame, place, then)
            case "=" | "\\in", (left, right):
                return self.compile_assignment(e, left, right, scope, frame, place, then)
            case "UNCHANGED", (of,):
                return self.compile_unchanged(of, scope, frame, place, then)
            case "=>", (left, right):
                true = s.Apply("TRUE", at=e.at)
                return self.compile_branches([(left, right)], true, scope, frame, place, then)
            case "\\cdot", (first, second):
                return self.compile_composition(first, second, scope, frame, place, then)
            case _:
                pass
        return self.compile_guard(e, scope, frame, place, then)

    def compile_conjunction(
        self,
        parts: tuple[s.Expr, ...],
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        place = replace(place, head=False)

        def remaining_conjuncts(i: int) -> _Continuation:
            if i == len(parts):
                return then
            return _Continuation(
                lambda f, p: self.compile_action(parts[i], scope, f, p, remaining_conjuncts(i + 1))
            )

        return remaining_conjuncts(0).make(frame, place)

    def compile_disjunction(
        self,
        parts: tuple[s.Expr, ...],
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        def compile_disjuncts(after: _Continuation) -> list[ast.stmt]:
            return [c for p in parts for c in self.compile_action(p, scope, frame, place, after)]

        return self.share_continuation(compile_disjuncts, frame, place, then)

    def compile_branches(
        self,
        arms: list[tuple[s.Expr, s.Expr]],
        other: s.Expr | None,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        """Compile ``IF`` and ``CASE``, which take the first arm whose test is true."""
        place = replace(place, head=False)

        def compile_arms(after: _Continuation) -> list[ast.stmt]:
            if other is None:
                found = [self.code.expression_statement(self.code.call("raise_no_case"))]
            else:
                found = self.compile_action(other, scope, frame, place, after)
            for test, action in reversed(arms):
                code = self.x.compile_boolean(test, scope, frame)
                found = [
                    self.code.if_statement(
                        code, self.compile_action(action, scope, frame, place, after), found
                    )
                ]
            return found

        return self.share_continuation(compile_arms, frame, place, then)

    def share_continuation(
        self,
        make: Callable[[_Continuation], list[ast.stmt]],
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        """Generate branches that share their continuation. It becomes one function for each set of
        variables that the branches assign."""
        if then.small:
            return make(then)
        code, found = self.code, dict[tuple[int, ...], tuple[str, Frame]]()
        known = set(self.target_state(frame).codes)

        def call_continuation(after: Frame, _: _ActionContext) -> list[ast.stmt]:
            codes = self.target_state(after).codes
            new = tuple(sorted(codes.keys() - known))
            if new not in found:
                parts = self.target_state(frame)
                for i in new:
                    parts = parts.with_variable(i, code.fresh_name(self.variables[i].name))
                found[new] = code.fresh_name("then"), self.with_target_state(frame, parts)
            called = code.call(found[new][0], *[code.name(codes[i]) for i in new])
            if self.mode.enabled:
                return [code.if_statement(called, [code.return_statement(code.constant(True))])]
            return [code.expression_statement(called)]

        body = make(_Continuation(call_continuation, small=True))
        place = replace(place, head=False, loops=0)
        functions = []
        for new, (name, inside) in found.items():
            parts = self.target_state(inside)
            after = (
                self.with_target_state(inside, replace(parts, branched=True))
                if len(found) > 1
                else inside
            )
            parameters = [parts.codes[i] for i in new]
            functions.append(code.function_definition(name, parameters, then.make(after, place)))
        return [*functions, *body]

    def target_state(self, frame: Frame) -> PartialState:
        """Return the state that is being assigned."""
        parts = frame.now if self.mode.initial else frame.then
        assert isinstance(parts, PartialState)
        return parts

    def with_target_state(self, frame: Frame, parts: PartialState) -> Frame:
        return Frame(parts) if self.mode.initial else Frame(frame.now, parts)

    # -------------------------------------------------------------------------- assignments
    def as_variable(self, e: s.Expr, scope: Scope, *, primed: bool) -> Variable | None:
        """Return the variable that an expression denotes, if any: ``x'`` in a step, ``x`` in
        Init."""
        if not isinstance(e, s.Apply):
            return None
        if primed and e.name == "'" and not e.path:
            return self.as_variable(e.args[0], scope, primed=False)
        if e.args:
            return None
        match self.x.levels.resolve_name(e, scope)[0]:
            case Variable() as found if not primed:
                return found
            case Substitution(expression, inside) | CachedExpression(_, expression, inside):
                return self.as_variable(expression, inside, primed=primed)
            case _:
                pass
        return None

    def compile_assignment(
        self,
        e: s.Apply,
        left: s.Expr,
        right: s.Expr,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``x' = e`` or ``x' \in S``: an assignment if x' has no value yet, else a
        guard."""
        code, parts = self.code, self.target_state(frame)
        variable = self.as_variable(left, scope, primed=not self.mode.initial)
        if e.name == "=" and (variable is None or variable.index in parts.codes):
            other = self.as_variable(right, scope, primed=not self.mode.initial)
            if other is not None and other.index not in parts.codes:
                variable, right = other, left
        if variable is None or variable.index in parts.codes:
            return self.compile_guard(e, scope, frame, place, then)
        name = code.fresh_name(variable.name)
        inner = self.with_target_state(frame, parts.with_variable(variable.index, name))
        value = self.x.compile_expression(right, scope, frame)
        place = replace(place, head=False)
        if e.name == "=":
            return [code.assign(name, value), *then.make(inner, place)]
        value = code.call("each", value)
        return self.nest_loops([(code.store(name), value)], place, lambda p: then.make(inner, p))

    def nest_loops(
        self,
        targets: list[tuple[ast.expr, ast.expr]],
        place: _ActionContext,
        make: Callable[[_ActionContext], list[ast.stmt]],
    ) -> list[ast.stmt]:
        """Generate nested loops. Deep nests move into a function, because Python limits the
        depth."""
        loops = place.loops + len(targets)
        deep = loops > MOST_LOOPS
        inner = replace(place, loops=0 if deep else loops)
        body = make(inner)
        code = self.code
        if deep:
            name = code.fresh_name("inside")
            called = code.call(name)
            call = (
                code.if_statement(called, [code.return_statement(code.constant(True))])
                if self.mode.enabled
                else code.expression_statement(called)
            )
            body = [code.function_definition(name, [], body), call]
        for target, over in reversed(targets):
            body = [code.for_statement(target, over, body)]
        return body

    def compile_unchanged(
        self, of: s.Expr, scope: Scope, frame: Frame, place: _ActionContext, then: _Continuation
    ) -> list[ast.stmt]:
        """Compile ``UNCHANGED``, one variable at a time."""
        if isinstance(of, s.TupleLiteral):
            parts = tuple(s.Apply("UNCHANGED", (i,), at=i.at) for i in of.items)
            return self.compile_conjunction(parts, scope, frame, place, then)
        if isinstance(of, s.Apply) and not of.args:
            match self.x.levels.resolve_name(of, scope)[0]:
                case DefinedOperator(definition, inside) if not isinstance(
                    definition.body, s.Instance
                ):
                    return self.compile_unchanged(definition.body, inside, frame, place, then)
                case Substitution(expression, inside):
                    return self.compile_unchanged(expression, inside, frame, place, then)
                case Variable():
                    now = s.Apply("'", (of,), at=of.at)
                    same = s.Apply("=", (now, of), at=of.at)
                    return self.compile_assignment(same, now, of, scope, frame, place, then)
                case _:
                    pass
        return self.compile_guard(s.Apply("UNCHANGED", (of,), at=of.at), scope, frame, place, then)

    # ------------------------------------------------------------------- names and choices
    def compile_named_action(
        self,
        meaning: Meaning,
        e: s.Apply,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        """Compile the action that a name denotes."""
        match meaning:
            case Substitution(expression, inside) if not e.args:
                return self.compile_action(expression, inside, frame, place, then)
            case Substitution(s.Lambda(names, body), inside):
                given = {n: Substitution(a, scope) for n, a in zip(names, e.args, strict=True)}
                return self.compile_action(body, inside.child_scope(given), frame, place, then)
            case Substitution(s.Apply(name, _, path), inside):
                given = {f"{i}": Substitution(a, scope) for i, a in enumerate(e.args)}
                applied = s.Apply(name, tuple(s.Apply(n, at=e.at) for n in given), path, at=e.at)
                return self.compile_action(applied, inside.child_scope(given), frame, place, then)
            case DefinedOperator(definition, around) if not isinstance(definition.body, s.Instance):
                if len(definition.parameters) != len(e.args):
                    raise self.x.arity_error(
                        definition.name, len(definition.parameters), len(e.args), e
                    )
                found, chosen, values = self.bind_arguments(definition, e, scope, frame, place)
                if place.head:
                    place = _ActionContext(
                        definition.name, chosen, True, place.loops, definition.at
                    )
                inside = around.child_scope(found) if found else around
                return [*values, *self.compile_action(definition.body, inside, frame, place, then)]
            case CachedExpression(_, expression, inside):
                return self.compile_action(expression, inside, frame, place, then)
            case _:
                pass
        return self.compile_guard(e, scope, frame, place, then)

    def bind_arguments(
        self,
        definition: s.Definition,
        e: s.Apply,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
    ) -> tuple[dict[str, Meaning], tuple[tuple[str, str], ...], list[ast.stmt]]:
        """Bind an action's parameters. Return their meanings, the names of their values, and the
        code that computes them."""
        found: dict[str, Meaning] = {}
        names: list[tuple[str, str]] = []
        values: list[ast.stmt] = []
        assert not isinstance(definition.body, s.Instance)
        for parameter, arg in zip(definition.parameters, e.args, strict=True):
            name = parameter.name
            level = self.x.levels.level_of(arg, scope)
            if parameter.arity or level & NEXT or (self.mode.initial and level & NOW):
                found[name] = Substitution(arg, scope)
                continue
            value = self.x.compile_argument((arg, scope), frame)
            shown = place.head and self.mode.detailed
            if isinstance(value, ast.Name) and not level & NOW:
                found[name] = Substitution(arg, scope)
                names.append((name, value.id))
            elif (is_trivial(value) and not shown) or (
                not shown and count_uses(definition.body, name) <= 1
            ):
                found[name] = Substitution(arg, scope)
            else:
                code = self.code.fresh_name(name)
                if not is_trivial(value) and not is_strict_in(definition.body, name):
                    value = self.code.call("defer_error", self.code.lambda_([], value))
                values.append(self.code.assign(code, value))
                found[name] = CachedExpression(code, arg, scope, frame.now)
                names.append((name, code))
        return found, tuple(names), values

    def compile_exists(
        self,
        e: s.Quantified,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``\E`` to a loop, which gives one step for each choice."""
        over, inside = compile_bounds(self.x, e.bounds, scope, frame, e)
        if place.head:
            chosen = [(n, m.code) for n, m in inside.names.items() if isinstance(m, LocalBinding)]
            place = replace(place, arguments=(*place.arguments, *chosen))
        return self.nest_loops(
            over, place, lambda p: self.compile_action(e.body, inside, frame, p, then)
        )

    def compile_forall(
        self,
        e: s.Quantified,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``\A``. Over a constant set it can assign variables, as one conjunct per
        element."""
        bound = e.bounds[0]
        known = None if bound.domain is None else self.x.known_value(bound.domain, scope)
        unmade = len(self.target_state(frame).codes) < len(self.variables)
        single = len(e.bounds) == len(bound.names) == 1 and not bound.tuple
        if known is None or not single or not unmade:
            return self.compile_guard(e, scope, frame, place, then)
        parts: list[s.Expr] = []
        names: dict[str, Meaning] = {}
        for value in known[0]:
            name = self.x.store_global(value, bound.names[0])
            names[name] = LocalBinding(name)
            binding = s.Definition(bound.names[0], (), s.Apply(name, at=e.at), at=e.at)
            parts.append(s.Let((binding,), e.body, at=e.at))
        return self.compile_conjunction(tuple(parts), scope.child_scope(names), frame, place, then)

    def compile_composition(
        self,
        first: s.Expr,
        second: s.Expr,
        scope: Scope,
        frame: Frame,
        place: _ActionContext,
        then: _Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``A \cdot B``: a step of ``A`` followed by a step of ``B``, as one step."""
        code = self.code

        def after_second(f: Frame, p: _ActionContext) -> list[ast.stmt]:
            return then.make(Frame(frame.now, f.then), p)

        def after_first(f: Frame, p: _ActionContext) -> list[ast.stmt]:
            between = code.fresh_state_name("between")
            rest = self.compile_action(
                second,
                scope,
                Frame(WholeState(between, None), frame.then),
                p,
                _Continuation(after_second, then.small),
            )
            return [code.assign(between, self.target_state(f).as_tuple(code)), *rest]

        start = Frame(frame.now, PartialState(len(self.variables), ahead=None))
        return self.compile_action(
            first, scope, start, replace(place, head=False), _Continuation(after_first)
        )
