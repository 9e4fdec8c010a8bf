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
from contextlib import suppress
from dataclasses import replace

from .. import syntax as s
from ..errors import TlaError
from ..model.names import (
    CachedExpression,
    DefinedOperator,
    LocalBinding,
    Meaning,
    Scope,
    Substitution,
    Variable,
)
from ..syntax.traversal import bound_names
from .action_context import ActionContext, ActionLabel, CompileMode, Continuation
from .ast_builder import is_cheap_and_total
from .binders import compile_quantifier_bounds, evaluate_sets_of_skipped_loops, hoist_impure_sets
from .enabled import EnabledCompiler
from .expressions import ExpressionCompiler
from .frames import Frame, PartialState, WholeState
from .guards import NonShortCircuitGuards
from .levels import DRAWN, NEXT, NOW, PRIMED, REGISTER, is_strict_in
from .recursive_actions import RecursiveActionCompiler, rewrite_forall_as_recursion
from .strict import expect_set
from .tlc_order import in_tlc_order, is_sortable

__all__ = ["ActionCompiler", "ActionLabel"]

MOST_LOOPS = 12
"""Python allows only twenty nested blocks."""
MOST_UNFOLDINGS = 3
"""A definition that is nested in itself more often than this is compiled as a recursive action."""


class ActionCompiler:
    """Compiles actions and initial predicates into Python functions."""

    def __init__(self, expressions: ExpressionCompiler) -> None:
        self.x = expressions
        self.code = expressions.code
        self.mode = CompileMode()
        self.recursions = RecursiveActionCompiler(self)
        self.guards = NonShortCircuitGuards(self.recursions)
        tests = EnabledCompiler(self)
        expressions.action_operators["ENABLED"] = tests.compile_enabled
        expressions.action_operators["\\cdot"] = tests.compile_composition_as_predicate

    # --------------------------------------------------------------------------- functions
    def compile_init(
        self, e: s.Expr, scope: Scope, *, ordered: bool = False, duplicates: bool = False
    ) -> str:
        """Compile a function that calls its argument with each initial state; return its name."""
        self.mode = CompileMode(initial=True, ordered=ordered, duplicates=duplicates)
        frame = Frame(PartialState(len(self.x.variables), ""))
        place = ActionContext("Init", head=False)
        body = self.compile_action(
            e, scope, frame, place, Continuation(self.emit_state_output, small=True)
        )
        made = self.code.fresh_name("initial")
        self.x.define_function(self.code.function_definition(made, ["add"], body))
        return made

    def compile_successors(
        self,
        e: s.Expr,
        scope: Scope,
        *,
        detailed: bool = False,
        partial: bool = False,
        delimited: bool = False,
    ) -> tuple[str, list[ActionLabel]]:
        """Compile a function that lists a state's steps. Return its name and the action labels.

        A step consists of its action's number, its arguments if ``detailed``, and the next state.
        If ``partial``, it is only the next state, with None for unassigned variables.
        """
        self.mode = CompileMode(detailed=detailed, partial=partial, delimited=delimited)
        now = self.code.fresh_state_name("now")
        frame = Frame(WholeState(now), PartialState(len(self.x.variables)))
        body = self.compile_action(
            e, scope, frame, ActionContext("Next"), Continuation(self.emit_state_output, small=True)
        )
        return self.define_list_returning_function("steps", [now], body), self.mode.labels

    def compile_ordered_successors(
        self, e: s.Expr, scope: Scope, *, duplicates: bool
    ) -> tuple[str, list[ActionLabel]]:
        """Compile a function of a state and a visitor, which gets the detailed steps one by one in
        TLC's order. Return its name and the action labels."""
        self.mode = CompileMode(detailed=True, ordered=True, duplicates=duplicates)
        now, made = self.code.fresh_state_name("now"), self.code.fresh_name("ordered")
        frame = Frame(WholeState(now), PartialState(len(self.x.variables)))
        body = self.compile_action(
            e, scope, frame, ActionContext("Next"), Continuation(self.emit_state_output, small=True)
        )
        self.x.define_function(self.code.function_definition(made, [now, "add"], body))
        return made, self.mode.labels

    def define_list_returning_function(
        self, name: str, parameters: list[str], body: list[ast.stmt]
    ) -> str:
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

    def emit_state_output(self, frame: Frame, place: ActionContext) -> list[ast.stmt]:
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
        missing = [v for v in self.x.variables if v.index not in parts.codes]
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

    # ----------------------------------------------------------------------------- actions
    def compile_action(
        self, e: s.Expr, scope: Scope, frame: Frame, place: ActionContext, then: Continuation
    ) -> list[ast.stmt]:
        """Generate code for the steps that an action allows, each followed by ``then``."""
        if self.mode.delimited and not self.is_split_into_subactions(e, scope):
            self.mode.delimited = False
            body = self.compile_action(e, scope, frame, place, then)
            self.mode.delimited = True
            return [self.code.if_statement(self.code.constant("action"), body)]
        before = self.code.set_source_location(e.at)
        try:
            level = self.x.levels.level_of(e, scope)
            if self.mode.duplicates or level & DRAWN:
                branches = not self.assigns_all_variables(frame)
            else:
                branches = bool(level & self.level_flag_for_assignment)
            if branches:
                return self.compile_action_by_node_type(e, scope, frame, place, then)
            return self.compile_guard(e, scope, frame, place, then)
        finally:
            self.code.where = before

    def is_split_into_subactions(self, e: s.Expr, scope: Scope) -> bool:
        """Whether TLC splits a formula further, when it divides Next into actions."""
        match e:
            case s.Apply("\\/") | s.Let():
                return True
            case s.Apply() if self.x.levels.resolve_name(e, scope)[0] is not None:
                given = list(e.args)
            case s.Quantified("\\E"):
                given = [bound.domain for bound in e.bounds if bound.domain is not None]
            case _:
                return False
        return not any(self.x.levels.level_of(x, scope) & (NOW | NEXT) for x in given)

    @property
    def level_flag_for_assignment(self) -> int:
        """The level of the formulas that may assign a variable."""
        return NOW if self.mode.initial else NEXT

    def assigns_all_variables(self, frame: Frame) -> bool:
        """Whether every variable has been assigned."""
        return len(self.state_being_assigned(frame).codes) == len(self.x.variables)

    def may_assign_variable(self, e: s.Expr, scope: Scope, frame: Frame) -> bool:
        """Whether an action may assign a variable here. It is compiled on trial to find out."""
        assigned = [len(self.state_being_assigned(frame).codes)]

        def count_assigned(after: Frame, _: ActionContext) -> list[ast.stmt]:
            assigned.append(len(self.state_being_assigned(after).codes))
            return [self.code.expression_statement(self.code.constant(True))]

        if self.x.levels.level_of(
            e, scope
        ) & self.level_flag_for_assignment and not self.assigns_all_variables(frame):
            with suppress(TlaError):
                place = ActionContext("", head=False)
                self.compile_action(e, scope, frame, place, Continuation(count_assigned, True))
        return max(assigned) > assigned[0]

    def emit_action_call(self, called: ast.expr) -> ast.stmt:
        """Call a function that runs part of an action. Under ENABLED the first step ends it."""
        code = self.code
        if self.mode.enabled:
            return code.if_statement(called, [code.return_statement(code.constant(True))])
        return code.expression_statement(called)

    def compile_guard(
        self, e: s.Expr, scope: Scope, frame: Frame, place: ActionContext, then: Continuation
    ) -> list[ast.stmt]:
        """Generate code that continues only if an expression is true."""
        # One test per conjunct, for exact error locations.
        if isinstance(e, s.Apply) and e.name == "/\\" and not e.path:
            return self.compile_conjunction(e.args, scope, frame, place, then)
        is_plain = self.assigns_all_variables(frame) and not self.mode.enabled
        every = None if is_plain or self.mode.partial else self.guards.compile(e, scope, frame)
        if every is not None and self.mode.enabled:  # it goes on only if the rest has no step
            rest = [*then.make(frame, place), self.code.if_statement(every, [])]
            return [self.code.if_statement(self.x.compile_boolean(e, scope, frame), rest)]
        code = every or self.x.compile_boolean(e, scope, frame)
        if isinstance(code, ast.Constant) and code.value is True:
            return then.make(frame, place)
        return [self.code.if_statement(code, then.make(frame, place))]

    def compile_action_by_node_type(
        self, e: s.Expr, scope: Scope, frame: Frame, place: ActionContext, then: Continuation
    ) -> list[ast.stmt]:
        rest = frame, place, then
        match e:
            case s.Apply():
                meaning, _ = self.x.levels.resolve_name(e, scope)
                if meaning is not None:
                    return self.compile_named_action(meaning, e, scope, frame, place, then)
                return self.compile_built_in(e, scope, frame, place, then)
            case s.Subexpression():
                part, inside = self.x.levels.resolve_subexpression(e, scope)
                return self.compile_action(part, inside, *rest)
            case s.Quantified() if hoisted := hoist_impure_sets(self.x, e, scope, frame):
                binder, inside, values = hoisted
                return self.code.assign_all(values) + self.compile_action(binder, inside, *rest)
            case s.Quantified("\\E"):
                return self.compile_exists(e, scope, frame, place, then)
            case s.Quantified("\\A"):
                return self.compile_forall(e, scope, frame, place, then)
            case s.FunctionApplication() if applied := self.recursions.inline_function_application(
                e, scope, frame
            ):
                return self.compile_action(*applied, frame, place.after_action_is_chosen(), then)
            case s.If(test, yes, no):
                return self.compile_if_or_case([(test, yes)], no, scope, frame, place, then)
            case s.Case(arms, other):
                return self.compile_if_or_case(list(arms), other, scope, frame, place, then)
            case s.Let(definitions, body) if self.x.levels.level_of(e, scope) & (REGISTER | DRAWN):
                inside = self.x.levels.let_scope(definitions, scope)  # TLC evaluates each use
                return self.compile_action(body, inside, frame, place, then)
            case s.Let():
                inside, values = self.x.compile_let_bindings(e, scope, frame)
                return self.code.assign_all(values) + self.compile_action(e.body, inside, *rest)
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
        self, e: s.Apply, scope: Scope, frame: Frame, place: ActionContext, then: Continuation
    ) -> list[ast.stmt]:
        match e.name, e.args:
            case "/\\", args:
                return self.compile_conjunction(args, scope, frame, place, then)
            case "\\/", args:
                return self.compile_disjunction(args, scope, frame, place, then)
            case "=" | "\\in" | "\\subseteq", (left, right):
                return self.compile_assignment(e, left, right, scope, frame, place, then)
            case "UNCHANGED", (of,):
                return self.compile_unchanged(of, scope, frame, place, then)
            case "=>", (left, right):
                true = s.Apply("TRUE", at=e.at)
                return self.compile_if_or_case([(left, right)], true, scope, frame, place, then)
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
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        place = place.after_action_is_chosen()

        def remaining_conjuncts(i: int) -> Continuation:
            if i == len(parts):
                return then
            return Continuation(
                lambda f, p: self.compile_action(parts[i], scope, f, p, remaining_conjuncts(i + 1))
            )

        return remaining_conjuncts(0).make(frame, place)

    def compile_disjunction(
        self,
        parts: tuple[s.Expr, ...],
        scope: Scope,
        frame: Frame,
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        def compile_disjuncts(after: Continuation) -> list[ast.stmt]:
            return [c for p in parts for c in self.compile_action(p, scope, frame, place, after)]

        return self.compile_branches_sharing_continuation(compile_disjuncts, frame, place, then)

    def compile_if_or_case(
        self,
        arms: list[tuple[s.Expr, s.Expr]],
        other: s.Expr | None,
        scope: Scope,
        frame: Frame,
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        """Compile ``IF`` and ``CASE``, which take the first arm whose test is true."""
        place = place.after_action_is_chosen()

        def compile_arms(after: Continuation) -> list[ast.stmt]:
            if other is None:
                found = [
                    self.code.expression_statement(self.code.call("raise_no_matching_case_arm"))
                ]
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

        return self.compile_branches_sharing_continuation(compile_arms, frame, place, then)

    def compile_branches_sharing_continuation(
        self,
        make: Callable[[Continuation], list[ast.stmt]],
        frame: Frame,
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        """Generate branches that share their continuation. It becomes one function for each set of
        variables that the branches assign."""
        if then.small:
            return make(then)
        code, found = self.code, dict[tuple[int, ...], tuple[str, Frame]]()
        known = set(self.state_being_assigned(frame).codes)

        def call_continuation(after: Frame, _: ActionContext) -> list[ast.stmt]:
            codes = self.state_being_assigned(after).codes
            new = tuple(sorted(codes.keys() - known))
            if new not in found:
                parts = self.state_being_assigned(frame)
                for i in new:
                    parts = parts.copy_with_variable_assigned(
                        i, code.fresh_name(self.x.variables[i].name)
                    )
                found[new] = code.fresh_name("then"), self.frame_with_assigned_state(frame, parts)
            called = code.call(found[new][0], *[code.name(codes[i]) for i in new])
            return [self.emit_action_call(called)]

        body = make(Continuation(call_continuation, small=True))
        place = replace(place, head=False, loops=0)
        functions = []
        for new, (name, inside) in found.items():
            parts = self.state_being_assigned(inside)
            after = (
                self.frame_with_assigned_state(inside, replace(parts, branched=True))
                if len(found) > 1
                else inside
            )
            parameters = [parts.codes[i] for i in new]
            functions.append(code.function_definition(name, parameters, then.make(after, place)))
        return [*functions, *body]

    def state_being_assigned(self, frame: Frame) -> PartialState:
        """Return the state that is being assigned."""
        parts = frame.now if self.mode.initial else frame.then
        assert isinstance(parts, PartialState)
        return parts

    def frame_with_assigned_state(self, frame: Frame, parts: PartialState) -> Frame:
        return Frame(parts) if self.mode.initial else Frame(frame.now, parts)

    # -------------------------------------------------------------------------- assignments
    def as_variable(self, e: s.Expr, scope: Scope, *, primed: bool) -> Variable | None:
        """Return the variable that an expression denotes, if any: ``x'`` in a step, ``x`` in
        Init."""
        if isinstance(e, s.Let):
            inside = self.x.levels.let_scope(e.definitions, scope)
            return self.as_variable(e.body, inside, primed=primed)
        if not isinstance(e, s.Apply):
            return None
        if primed and e.name == "'" and not e.path:
            return self.as_variable(e.args[0], scope, primed=False)
        if e.args or any(args for _, args in e.path):
            return None
        match self.x.levels.resolve_name(e, scope)[0]:
            case Variable() as found if not primed:
                return found
            case Substitution(expression, inside) | CachedExpression(_, expression, inside):
                return self.as_variable(expression, inside, primed=primed)
            case DefinedOperator(definition, inside) if not (
                definition.parameters or isinstance(definition.body, s.Instance)
            ):
                return self.as_variable(definition.body, inside, primed=primed)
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
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``x' = e``, ``x' \in S`` or ``x' \subseteq S``: an assignment if x' has no
        value yet, else a guard."""
        code, parts = self.code, self.state_being_assigned(frame)
        variable = self.as_variable(left, scope, primed=not self.mode.initial)
        if e.name == "=" and (variable is None or variable.index in parts.codes):
            other = self.as_variable(right, scope, primed=not self.mode.initial)
            if other is not None and other.index not in parts.codes:
                variable, right = other, left
        if variable is None or variable.index in parts.codes:
            return self.compile_guard(e, scope, frame, place, then)
        name = code.fresh_name(variable.name)
        inner = self.frame_with_assigned_state(
            frame, parts.copy_with_variable_assigned(variable.index, name)
        )
        value = self.x.compile_expression(right, scope, frame)
        place = place.after_action_is_chosen()
        if e.name == "=":
            return [code.assign(name, value), *then.make(inner, place)]
        if e.name == "\\subseteq":
            value = code.call("Subsets", value)
        value = code.call("in_tlc_order", code.call("charge_loop_work", value))
        return self.emit_nested_loops(
            [(code.store_name(name), value)], place, lambda p: then.make(inner, p)
        )

    def emit_nested_loops(
        self,
        targets: list[tuple[ast.expr, ast.expr]],
        place: ActionContext,
        make: Callable[[ActionContext], list[ast.stmt]],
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
            body = [
                code.function_definition(name, [], body),
                self.emit_action_call(code.call(name)),
            ]
        if self.mode.ordered or self.mode.enabled:  # in TLC the first name varies fastest
            targets = targets[::-1]
        for target, over in reversed(evaluate_sets_of_skipped_loops(self.x, targets)):
            body = [code.for_statement(target, over, body)]
        return body

    def compile_unchanged(
        self, of: s.Expr, scope: Scope, frame: Frame, place: ActionContext, then: Continuation
    ) -> list[ast.stmt]:
        """Compile ``UNCHANGED``, one variable at a time."""
        if isinstance(of, s.TupleLiteral):
            if (copied := self.copy_variables(of, scope, frame)) is not None:
                return copied[0] + then.make(copied[1], place.after_action_is_chosen())
            parts = tuple(s.Apply("UNCHANGED", (i,), at=i.at) for i in of.items)
            return self.compile_conjunction(parts, scope, frame, place, then)
        if isinstance(of, s.Let):
            inside = self.x.levels.let_scope(of.definitions, scope)
            return self.compile_unchanged(of.body, inside, frame, place, then)
        if isinstance(of, s.Apply) and not of.args:
            match self.x.levels.resolve_name(of, scope)[0]:
                case DefinedOperator(definition, inside) if not (
                    definition.function or isinstance(definition.body, s.Instance)
                ):
                    return self.compile_unchanged(definition.body, inside, frame, place, then)
                case Substitution(expression, inside) | CachedExpression(_, expression, inside):
                    return self.compile_unchanged(expression, inside, frame, place, then)
                case Variable():
                    now = s.Apply("'", (of,), at=of.at)
                    same = s.Apply("=", (now, of), at=of.at)
                    return self.compile_assignment(same, now, of, scope, frame, place, then)
                case _:
                    pass
        return self.compile_guard(s.Apply("UNCHANGED", (of,), at=of.at), scope, frame, place, then)

    def copy_variables(
        self, of: s.TupleLiteral, scope: Scope, frame: Frame
    ) -> tuple[list[ast.stmt], Frame] | None:
        """Compile the usual ``UNCHANGED <<x, y>>`` in one go: that of different variables without a
        value yet. Return the code and the frame after it; None for any other tuple."""
        code, parts = self.code, self.state_being_assigned(frame)
        if self.mode.initial or not isinstance(frame.now, WholeState) or frame.now.has_unset:
            return None
        codes, copies = dict(parts.codes), list[ast.stmt]()
        for item in of.items:
            if not isinstance(item, s.Apply) or item.args:
                return None
            variable = self.x.levels.resolve_name(item, scope)[0]
            if not isinstance(variable, Variable) or variable.index in codes:
                return None
            name = codes[variable.index] = code.fresh_name(variable.name)
            copies.append(code.assign(name, frame.now.read(code, variable, item.at)))
        return copies, Frame(frame.now, replace(parts, codes=codes))

    # ------------------------------------------------------------------- names and choices
    def compile_named_action(
        self,
        meaning: Meaning,
        e: s.Apply,
        scope: Scope,
        frame: Frame,
        place: ActionContext,
        then: Continuation,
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
                outer = place.unfolding
                if outer.count(id(meaning)) >= MOST_UNFOLDINGS or self.recursions.is_being_compiled(
                    meaning
                ):
                    return self.recursions.compile_call(meaning, e, scope, frame, place, then)
                if definition.name == ":=":  # Apalache's assignment is part of the calling action
                    place = place.after_action_is_chosen()
                found, chosen, values = self.bind_arguments(definition, e, scope, frame, place)
                if place.head:
                    place = ActionContext(definition.name, chosen, True, place.loops, definition.at)
                place = replace(place, unfolding=(*outer, id(meaning)))
                inside = around.child_scope(found) if found else around
                after = replace(then, make=lambda f, p: then.make(f, replace(p, unfolding=outer)))
                return [*values, *self.compile_action(definition.body, inside, frame, place, after)]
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
        place: ActionContext,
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
            if parameter.arity or level & (NEXT | PRIMED) or (self.mode.initial and level & NOW):
                found[name] = Substitution(arg, scope)
                continue
            value = self.x.compile_argument((arg, scope), frame)
            shown = place.head and self.mode.detailed
            if level & REGISTER:
                code, later = self.code.fresh_name(name), self.code.lambda_([], value)
                values.append(self.code.assign(code, self.code.call("Thunk", later)))
                found[name] = CachedExpression(code, arg, scope, frame.now, True)
            elif isinstance(value, ast.Name) and not level & NOW:
                found[name] = Substitution(arg, scope)
                names.append((name, value.id))
            elif (is_cheap_and_total(value) and not shown) or (
                not shown and self.x.levels.count_uses(definition.body, name) <= 1
            ):
                found[name] = Substitution(arg, scope)
            else:
                is_lazy = not is_cheap_and_total(value) and not is_strict_in(definition.body, name)
                code = self.code.fresh_parameter_name(name, deferred=is_lazy)
                value = self.code.defer_error(value) if is_lazy else value
                values.append(self.code.assign(code, value))
                found[name] = CachedExpression(code, arg, scope, frame.now)
                names.append((name, code))
        return found, tuple(names), values

    def compile_exists(
        self,
        e: s.Quantified,
        scope: Scope,
        frame: Frame,
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``\E`` to a loop, which gives one step for each choice."""
        over, inside = compile_quantifier_bounds(self.x, e.bounds, scope, frame, e)
        if place.head:
            chosen = [(n, m.code) for n, m in inside.names.items() if isinstance(m, LocalBinding)]
            place = replace(place, arguments=(*place.arguments, *chosen))
        return self.emit_nested_loops(
            over, place, lambda p: self.compile_action(e.body, inside, frame, p, then)
        )

    def compile_forall(
        self,
        e: s.Quantified,
        scope: Scope,
        frame: Frame,
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``\A``, which can assign variables as one conjunct per element."""
        bound = e.bounds[0]
        known = None if bound.domain is None else self.x.try_evaluate_constant(bound.domain, scope)
        if self.assigns_all_variables(frame) or any(b.tuple or b.domain is None for b in e.bounds):
            return self.compile_guard(e, scope, frame, place, then)
        if known is None or len(bound_names(e)) > 1 or not is_sortable(known[0]):
            locals_ = {name: LocalBinding(self.code.fresh_name(name)) for name in bound_names(e)}
            if not (
                self.mode.duplicates
                or self.may_assign_variable(e.body, scope.child_scope(locals_), frame)
            ):
                return self.compile_guard(e, scope, frame, place, then)
            return self.compile_action(
                rewrite_forall_as_recursion(e), scope, frame, place.after_action_is_chosen(), then
            )
        parts: list[s.Expr] = []
        names: dict[str, Meaning] = {}
        for value in in_tlc_order(expect_set(known[0])):
            name = f"element {len(parts)}"  # no module can define a name with a space
            names[name] = LocalBinding(self.x.store_global(value, bound.names[0]))
            binding = s.Definition(bound.names[0], (), s.Apply(name, at=e.at), at=e.at)
            parts.append(s.Let((binding,), e.body, at=e.at))
        return self.compile_conjunction(tuple(parts), scope.child_scope(names), frame, place, then)

    def compile_composition(
        self,
        first: s.Expr,
        second: s.Expr,
        scope: Scope,
        frame: Frame,
        place: ActionContext,
        then: Continuation,
    ) -> list[ast.stmt]:
        r"""Compile ``A \cdot B``: a step of ``A`` followed by a step of ``B``, as one step."""
        code = self.code

        def after_second(f: Frame, p: ActionContext) -> list[ast.stmt]:
            return then.make(Frame(frame.now, f.then), p)

        def after_first(f: Frame, p: ActionContext) -> list[ast.stmt]:
            between, middle = code.fresh_state_name("between"), self.state_being_assigned(f)
            rest = self.compile_action(
                second,
                scope,
                Frame(WholeState(between, None, middle.has_unset), frame.then),
                p,
                Continuation(after_second, then.small),
            )
            return [code.assign(between, middle.as_tuple(code)), *rest]

        start = Frame(frame.now, PartialState(len(self.x.variables), ahead=None))
        return self.compile_action(
            first, scope, start, place.after_action_is_chosen(), Continuation(after_first)
        )
