"""Compile TLA+ expressions to Python expressions.

Constant expressions are evaluated at compile time (constant folding). A definition becomes a
function of the state, of the next state if it uses that, and of its parameters. A definition that
primes a parameter is inlined at each use, and so are LET definitions.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Hashable, Sequence
from difflib import get_close_matches
from typing import Any

from .. import operator_table as ops
from .. import syntax as s
from ..errors import (
    EvaluationError,
    TlaError,
    UnboundConstantError,
    constant_needed_error,
    unsupported_construct_error,
)
from ..model.modules import RootModule
from ..model.names import (
    BuiltInOperator,
    CachedExpression,
    Constant,
    DefinedOperator,
    LocalBinding,
    Meaning,
    Scope,
    Substitution,
    Variable,
)
from .ast_builder import (
    AstBuilder,
    compile_ast_to_bytecode,
    free_names,
    is_cheap_and_total,
    list_nodes,
)
from .binders import (
    BINDERS,
    compile_function_domain_and_body,
    hoist_impure_sets,
    may_hold_failed_argument,
)
from .built_in_modules import MODULES
from .frames import CLOSED, Frame, PartialState, WholeState
from .levels import (
    DRAWN,
    ENABLES,
    LOCAL,
    NEXT,
    NOW,
    PRIMED,
    REGISTER,
    TEMPORAL,
    LevelAnalysis,
    count_uses,
    has_forward_reference,
    is_lazy_in,
    is_strict_in,
)
from .memoisation import (
    charge_work_per_call,
    iterates_or_builds_lazy_set,
    lazy_constant,
    memoise_by_arguments,
    memoise_by_state,
)
from .operators import ANY, BUILT_IN, HELPERS
from .order_dependence import OrderDependenceRecorder
from .static_arguments import StaticArgumentSpecialiser
from .step_bindings import bind_in_step, refuse_entries_of_other_step
from .tlc_operators import compile_tlc_operator, wrap_lazy_built_in_arguments
from .tlc_order import in_tlc_order
from .values import DeferredArgumentError, Value
from .work_budget import BudgetExceeded, aborting_if_slow

__all__ = ["ExpressionCompiler"]

Given = tuple[s.Expr, Scope]
"""An argument together with the scope in which it was written."""

PLAIN = (int, str, bool)
TESTS = frozenset({
    "all", "any", "eager_or", "eager_exists", "is_in_integer_range", "equivalent", "equal",
    "member", "subset", "expect_boolean", "unchanged", "member_of_literal",
})  # fmt: skip


class ExpressionCompiler:
    """Compiles the expressions of a root module and the modules it uses. If ``choices`` is given,
    the code reports to it wherever the order of values decides a result."""

    def __init__(
        self,
        root: RootModule,
        choices: OrderDependenceRecorder | None = None,
        levels: LevelAnalysis | None = None,
    ) -> None:
        self.root, self.choices = root, choices
        self.variables = root.variables  # of a state; ENABLED in an instance may add some
        self.levels = levels or LevelAnalysis(root)
        self.static = StaticArgumentSpecialiser(self.levels)
        self.code = AstBuilder()
        self.globals: dict[str, Any] = dict(HELPERS)
        self.globals["unset"] = DeferredArgumentError(
            EvaluationError(
                "a variable is used before it has a value", "give it one in an earlier conjunct"
            )
        )
        if choices is not None:
            self.globals |= {
                "chosen": choices.choose_and_record,
                "watched": choices.record_traversal,
            }
        self.functions: dict[tuple[Hashable, ...], _GeneratedFunction] = {}
        self.constants: dict[tuple[int, int], str | None] = {}
        self.values: dict[int, str] = {}
        self.sorted: dict[str, frozenset[Value]] = {}
        self.random_constants: dict[Meaning, Value] = dict(root.drawn)
        self.kept: list[object] = []
        self.sources: dict[str, ast.FunctionDef] = {}
        self._names_in: dict[ast.AST, list[ast.Name]] = {}
        self.recursive: set[str] = set()  # every cycle of calls goes through one of these
        self.asks_level = False
        self.print_value: Callable[..., Value] | None = None  # None while Print is silent
        self.impure = ""  # an operator in use whose value its arguments do not determine
        # The operators that the compiler of actions implements, by name.
        self.action_operators: dict[str, Callable[[s.Expr, Scope, Frame], ast.expr]] = {}
        self.unfinished: dict[int, str | None] = {}  # constants that are being compiled

    # ------------------------------------------------------------------------ expressions
    def compile_expression(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
        """Compile an expression to a Python syntax tree."""
        before = self.code.set_source_location(e.at)
        try:
            return self.fold_constant(e, scope) or self.compile_by_node_type(e, scope, frame)
        finally:
            self.code.where = before

    def compile_boolean(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
        """Compile an expression, and check at run time that it is TRUE or FALSE."""
        match code := self.compile_expression(e, scope, frame):
            case ast.Call(ast.Name(name)) if name in TESTS:
                return code
            case ast.Compare() | ast.BoolOp() | ast.UnaryOp(ast.Not()) | ast.Constant(bool()):
                return code
            case _:
                return ast.copy_location(self.code.call("expect_boolean", code), code)

    def compile_number(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
        code = self.compile_expression(e, scope, frame)
        sure = isinstance(e, s.Number) or isinstance(code, ast.BinOp)
        return code if sure else self.code.call("expect_number", self.code.pass_on(code))

    def compile_by_node_type(self, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
        match e:
            case s.Apply():
                return self.compile_application(e, scope, frame)
            case s.Number() | s.String():
                return self.code.constant(e.value)
            case s.Subexpression():
                return self.compile_expression(*self.levels.resolve_subexpression(e, scope), frame)
            case s.Let():
                return self.compile_let(e, scope, frame)
            case s.SubscriptedAction(action, subscript, angle):
                stays = s.Apply("UNCHANGED", (subscript,), at=e.at)
                if angle:
                    stays = s.Apply("~", (stays,), at=e.at)
                return self.compile_expression(
                    s.Apply("/\\" if angle else "\\/", (action, stays), at=e.at), scope, frame
                )
            case s.Fairness():
                raise self.temporal_formula_error(e)
            case _:
                pass
        e, scope, values = hoist_impure_sets(self, e, scope, frame) or (e, scope, [])
        return self.code.let(values, BINDERS[type(e)](self, e, scope, frame))

    def temporal_formula_error(self, e: s.Expr) -> TlaError:
        return unsupported_construct_error(
            "a temporal formula inside a state expression",
            "name it as a PROPERTY of its own",
            e.at,
        )

    def fold_constant(self, e: s.Expr, scope: Scope) -> ast.expr | None:
        """Return code for an expression's value; None if it is not constant or is undefined."""
        if isinstance(e, (s.Number, s.String, s.Lambda)) or self.levels.level_of(e, scope):
            return None
        key = (id(e), id(scope))
        if key not in self.constants:
            self.kept += (e, scope)
            self.constants[key] = None  # while it is being computed
            try:
                code = self.compile_by_node_type(e, scope, CLOSED)
                self.constants[key] = self.store_evaluated_or_lazy_constant(code, "k")
            except TlaError as error:
                if not isinstance(error, EvaluationError):
                    raise
            except (ArithmeticError, LookupError, TypeError, NameError, RecursionError):
                pass
        found = self.constants[key]
        return None if found is None else self.compile_stored_constant_reference(found)

    def store_evaluated_or_lazy_constant(self, code: ast.expr, name: str) -> str:
        """Evaluate a constant and return its global name. If that takes long, return the name of a
        function that evaluates it on first use."""
        if isinstance(code, ast.Name) and code.id in self.globals and code.id not in self.sources:
            return code.id
        try:
            with aborting_if_slow():
                return self.store_global(self.eval_python_ast(code), name)
        except BudgetExceeded:
            made = self.code.fresh_name(name)
            self.define_function(
                self.code.function_definition(made, [], [self.code.return_statement(code)])
            )
            self.globals[made] = lazy_constant(self.globals[made])
            return made

    def compile_stored_constant_reference(self, name: str) -> ast.expr:
        if name in self.sources:
            return self.code.call(name)
        value = self.globals[name]
        return self.code.constant(value) if type(value) in PLAIN else self.code.name(name)

    def try_evaluate_constant(self, e: s.Expr, scope: Scope) -> tuple[Value] | None:
        """Return a constant expression's value in a one-element tuple, or None."""
        if isinstance(e, s.Number | s.String):
            return (e.value,)
        if self.fold_constant(e, scope) is None:
            return None
        name = self.constants[id(e), id(scope)]
        return None if name is None or name in self.sources else (self.globals[name],)

    def evaluate_constant(self, e: s.Expr, scope: Scope) -> Value:
        """Evaluate a constant expression. **Errors** EvaluationError and Python's own errors."""
        known = self.try_evaluate_constant(e, scope)
        return (
            known[0]
            if known is not None
            else self.eval_python_ast(self.compile_by_node_type(e, scope, CLOSED))
        )

    def store_global(self, value: Value, name: str) -> str:
        code = self.code.fresh_name(name)
        self.globals[code] = value
        return code

    def store_sorted_set_as_global(self, values: frozenset[Value]) -> str:
        """Return the name of a global that holds the elements of a constant set in order."""
        # Keyed by identity, because Python considers {0, 1} equal to BOOLEAN.
        name = f"each_of_{id(values)}"
        if name not in self.sorted:
            self.sorted[name], self.globals[name] = values, tuple(in_tlc_order(values))
        return name

    def eval_python_ast(self, code: ast.expr) -> Value:
        if isinstance(code, ast.Constant):
            return code.value
        if isinstance(code, ast.Name) and code.id in self.globals:
            return self.globals[code.id]
        return eval(compile_ast_to_bytecode(ast.Expression(code), "eval"), self.globals)

    def names_in(self, code: ast.AST) -> list[ast.Name]:
        """Return the names in finished code, each once for each line. Many analyses ask."""
        if code not in self._names_in:
            names = [x for x in list_nodes(code) if type(x) is ast.Name]
            self._names_in[code] = [*{(x.id, x.lineno): x for x in names}.values()]
        return self._names_in[code]

    def define_function(self, function: ast.stmt) -> None:
        """Add a function to the generated program."""
        assert isinstance(function, ast.FunctionDef)
        self.sources[function.name] = function
        exec(compile_ast_to_bytecode(ast.Module([function], []), "exec"), self.globals)

    # --------------------------------------------------------------------------- operators
    def compile_application(self, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
        meaning, _ = self.levels.resolve_name(e, scope)
        if meaning is not None:
            return self.compile_resolved_name(meaning, [(a, scope) for a in e.args], e, frame)
        match e.name, e.args:
            case "TRUE" | "FALSE", ():
                return self.code.constant(e.name == "TRUE")
            case "'", (inner,):
                level = self.levels.level_of(inner, scope)
                if frame.then is None and not level & ~(LOCAL | REGISTER):
                    return self.compile_expression(inner, scope, frame)
                if frame.then is None:
                    raise TlaError(
                        "there is no next state here",
                        "a prime is for actions and for properties `[][...]_vars`",
                        e.at,
                        "TLA201",
                    )
                return self.compile_expression(inner, scope, frame.primed())
            case "UNCHANGED", (inner,):
                now = self.compile_expression(inner, scope, frame)
                then = self.compile_expression(s.Apply("'", (inner,), at=e.at), scope, frame)
                return self.code.call("unchanged", now, then)
            case "ENABLED" | "every branch", (action,):
                return self.action_operators[e.name](action, scope, frame)
            case "\\cdot", (_, _):
                return self.action_operators[e.name](e, scope, frame)
            case _:
                pass
        made = BUILT_IN.get((e.name, len(e.args))) or (
            BUILT_IN.get((e.name, ANY)) if e.args else None
        )
        if made is None:
            raise self.undefined_name_error(e, scope)
        return made(self, e, scope, frame)

    def undefined_name_error(self, e: s.Apply, scope: Scope) -> TlaError:
        if e.name in ("[]", "<>", "~>", "-+->"):
            return self.temporal_formula_error(e)
        names = [n for n in scope.visible_names() if n.isidentifier()]
        close = get_close_matches(e.name, names, n=1)
        advice = f"did you mean {close[0]}?" if close else "define it, or EXTEND a module that does"
        if home := next((name for name, has in MODULES.items() if e.name in has), None):
            advice = f"add {home} to EXTENDS" + (f", or {advice}" if close else "")
        return TlaError(f"{e.name} is not defined here", advice, e.at, "TLA105")

    def compile_resolved_name(
        self, meaning: Meaning, args: Sequence[Given], e: s.Expr, frame: Frame
    ) -> ast.expr:
        """Compile what a name denotes, applied to arguments."""
        code = self.code
        match meaning:
            case LocalBinding(name):
                if not (isinstance(e, s.Apply) and e.name == s.AT):  # refused only if applied
                    refuse_entries_of_other_step(meaning, frame, e.at)
                values = [code.pass_on(self.compile_argument(a, frame)) for a in args]
                return code.call(name, *values) if args else code.read(name)
            case CachedExpression(name, expression, scope, now, later):
                if now is not frame.now:
                    return self.compile_expression(expression, scope, frame)
                return code.call(name) if later else code.read(name)
            case Variable():
                if frame.now is None:
                    raise constant_needed_error(f"{meaning.name} is a variable", e.at)
                return frame.now.read(code, meaning, e.at)
            case Constant():
                return self.compile_declared_constant(meaning, args, e, frame)
            case BuiltInOperator(name, function, arity):
                if arity == 0 and not args and not ops.has(name, ops.IMPURE):
                    if id(meaning) not in self.values:
                        self.values[id(meaning)] = self.store_global(function(), name)
                    return code.name(self.values[id(meaning)])
                if arity != len(args):
                    raise self.arity_error(name, arity, len(args), e)
                self.static.refuse_built_in_call_by_name(name, args, e)
                if (special := compile_tlc_operator(self, name, args, e, frame)) is not None:
                    return special
                if ops.has(name, ops.IMPURE):
                    self.impure = name
                key = id(meaning)
                if key not in self.values:
                    self.values[key] = self.store_global(function, "op")
                given = [self.compile_argument(a, frame) for a in args]
                if (
                    self.choices is not None
                    and (i := ops.facts_of(name).traverses) is not None
                    and not self.is_commutative(*args[0])
                ):
                    line = code.constant(code.where["lineno"])
                    given[i] = code.call("watched", line, given[i])
                return code.call(self.values[key], *wrap_lazy_built_in_arguments(self, name, given))
            case Substitution(expression, scope):
                return self.compile_operator_call(expression, scope, args, frame)
            case DefinedOperator():
                return self.compile_defined_operator(meaning, args, e, frame)
            case _:
                raise AssertionError(meaning)

    def is_commutative(self, e: s.Expr, scope: Scope) -> bool:
        """Whether an expression is an operator for which the order of a fold does not matter."""
        if not isinstance(e, s.Apply) or e.args or not ops.has(e.name, ops.COMMUTATIVE):
            return False
        return self.levels.resolve_name(e, scope)[0] is None

    def arity_error(self, name: str, takes: int, given: int, e: s.Expr) -> TlaError:
        return TlaError(
            f"{name} takes {takes} argument{'s' * (takes != 1)}, and is given {given}",
            f"look at the definition of {name}",
            e.at,
            "TLA106",
        )

    def compile_declared_constant(
        self, constant: Constant, args: Sequence[Given], e: s.Expr, frame: Frame
    ) -> ast.expr:
        if not constant.bound:
            raise UnboundConstantError(constant)
        if id(constant) not in self.values:
            self.values[id(constant)] = self.store_global(constant.value, constant.name)
        name = self.values[id(constant)]
        if args:
            return self.code.call(name, *[self.compile_argument(a, frame) for a in args])
        return self.code.name(name)

    def compile_operator_call(
        self, e: s.Expr, scope: Scope, args: Sequence[Given], frame: Frame
    ) -> ast.expr:
        """Apply an expression that denotes an operator; without arguments, compile its value."""
        if not args:
            return self.compile_expression(e, scope, frame)
        if isinstance(e, s.Lambda):
            names = {n: Substitution(*a) for n, a in zip(e.names, args, strict=True)}
            return self.compile_expression(e.body, scope.child_scope(names), frame)
        assert isinstance(e, s.Apply)
        meaning, _ = self.levels.resolve_name(e, scope)
        if meaning is not None:
            return self.compile_resolved_name(meaning, args, e, frame)
        names = {f"{i}": Substitution(*a) for i, a in enumerate(args)}
        applied = s.Apply(e.name, tuple(s.Apply(n, at=e.at) for n in names), at=e.at)
        return self.compile_expression(applied, scope.child_scope(names), frame)

    def compile_argument(self, given: Given, frame: Frame) -> ast.expr:
        """Compile an argument to a value, or to a function if it is an operator."""
        e, scope = given
        arity = self.operator_arity(e, scope)
        return (
            self.compile_as_function(e, scope, arity, frame)
            if arity
            else self.compile_expression(e, scope, frame)
        )

    def operator_arity(self, e: s.Expr, scope: Scope) -> int:
        """Return the number of arguments that an expression still takes; 0 for a value."""
        if isinstance(e, s.Lambda):
            return len(e.names)
        if not isinstance(e, s.Apply) or e.args:
            return 0
        match self.levels.resolve_name(e, scope)[0]:
            case DefinedOperator(definition):
                return len(definition.parameters)
            case Constant(_, arity) | BuiltInOperator(_, _, arity):
                return arity
            case LocalBinding(_, takes):
                return -1 if takes else 0
            case Substitution(expression, inside):
                return self.operator_arity(expression, inside)
            case None:
                return next(
                    (abs(n) + (n == ANY) for name, n in BUILT_IN if name == e.name and n), 0
                )
            case _:
                pass
        return 0

    def compile_as_function(self, e: s.Expr, scope: Scope, arity: int, frame: Frame) -> ast.expr:
        """Compile an operator to a Python function."""
        if arity < 0:  # it is already a Python function
            return self.compile_application(s.Apply(e.name, at=e.at), scope, frame)  # type: ignore[union-attr]  # a Local has a name
        written = e.names if isinstance(e, s.Lambda) else "abcdefgh"
        names = [self.code.fresh_parameter_name(n, deferred=True) for n in written[:arity]]
        inside = scope.child_scope({n: LocalBinding(n) for n in names})
        args = [(s.Apply(n, at=e.at), inside) for n in names]
        return self.code.lambda_(names, self.compile_operator_call(e, scope, args, frame))

    # ------------------------------------------------------------------------- definitions
    def compile_defined_operator(
        self, defined: DefinedOperator, args: Sequence[Given], e: s.Expr, frame: Frame
    ) -> ast.expr:
        definition = defined.definition
        body = definition.body
        if isinstance(body, s.Instance):
            raise TlaError(
                f"{definition.name} is an instance of a module, not a value",
                f"write `{definition.name}!Name` for what it defines",
                e.at,
                "TLA104",
            )
        if len(args) != len(definition.parameters):
            raise self.arity_error(definition.name, len(definition.parameters), len(args), e)
        level = self.levels.definition_level(defined)
        if level & TEMPORAL:
            raise self.temporal_formula_error(e)
        if level & DRAWN:
            self.impure = self.impure or "random values"
        if not level and not args:
            return self.compile_constant_definition(defined)
        is_inlined = self.static.needs_inlining(defined, args)
        if not is_inlined and (
            by_name := self.static.find_parameters_passed_by_name(defined, args)
        ):
            with self.static.specialising_operator(defined, args, by_name) as (copy, others):
                return self.compile_call(copy, self.levels.definition_level(copy), others, frame)
        lacks_next = level & NEXT and frame.then is None  # then the error is reported at the prime
        if is_inlined or (lacks_next and not (args and self.static.is_recursive(defined))):
            if not args:
                return self.compile_nullary_definition_body(defined, frame)
            given = [Substitution(*a) for a in args]
            return self.compile_expression(*self.static.inline_call(defined, given), frame)
        return self.compile_call(defined, level, args, frame)

    def compile_constant_definition(self, defined: DefinedOperator) -> ast.expr:
        """Compile a constant definition, whose value is computed once, on first use."""
        key = id(defined)
        if key in self.unfinished:  # it is defined through another constant that uses it
            forward = self.unfinished[key] or self.store_global(raise_circular_constant, "forward")
            self.unfinished[key] = forward
            return self.code.call(forward)
        if key not in self.values:
            self.kept.append(defined)
            impure, body = self.impure, defined.definition.body
            self.unfinished[key] = None
            try:
                code = self.compile_nullary_definition_body(defined, CLOSED)
            finally:
                reference = self.unfinished.pop(key)
            assert not isinstance(body, s.Instance)
            if self.levels.level_of(body, defined.scope) & DRAWN:
                with aborting_if_slow(False):
                    drawn = self.eval_python_ast(code)
                drawn = self.random_constants.setdefault(defined, drawn)
                code, self.impure = self.code.name(self.store_global(drawn, "drawn")), impure
            name = self.values[key] = self.store_evaluated_or_lazy_constant(
                code, defined.definition.name
            )
            if reference is not None:
                self.globals[reference] = lambda: self.eval_python_ast(
                    self.compile_stored_constant_reference(name)
                )
        return self.compile_stored_constant_reference(self.values[key])

    def compile_nullary_definition_body(self, defined: DefinedOperator, frame: Frame) -> ast.expr:
        """Compile the body of a definition without parameters, possibly a recursive function."""
        definition = defined.definition
        assert not isinstance(definition.body, s.Instance)
        if not definition.function or not count_uses(definition.body, definition.name):
            return self.compile_expression(definition.body, defined.scope, frame)
        code = self.code
        itself = code.fresh_name(definition.name)
        binding = bind_in_step(itself, self.levels.definition_level(defined), frame)
        scope = defined.scope.child_scope({definition.name: binding})
        assert isinstance(definition.body, s.FunctionLiteral)
        domain, rule = compile_function_domain_and_body(self, definition.body, scope, frame)
        return code.call("make_recursive_function", domain, code.lambda_([itself], rule))

    def compile_call(
        self, defined: DefinedOperator, level: int, args: Sequence[Given], frame: Frame
    ) -> ast.expr:
        """Compile a call of a definition's function, and generate that function if necessary."""
        here = level & LOCAL
        unset = level & frame.level_of_unset_variables()
        layout = unset, len(self.variables) if level & ENABLES else 0
        key = (id(defined), id(frame.now), id(frame.then)) if here else (id(defined), layout)
        made = self.functions.get(key)
        if made is None:
            self.kept += (defined, frame)
            made = self.functions[key] = _GeneratedFunction(
                self.code.fresh_name(defined.definition.name)
            )
            try:
                older = set(self.functions) if here else None
                self.generate_function_for_definition(defined, level, made, frame)
                if older and made.captured and made.has_indirect_calls:
                    # The functions that call back must also pass the captured names on.
                    for inner in [k for k in self.functions if len(k) > 2 and k not in older]:
                        del self.functions[inner]
                    self.generate_function_for_definition(defined, level, made, frame)
            except Exception:  # also Python's own, from a constant without a value
                del self.functions[key]
                raise
        values, definition = [], defined.definition
        if not here:
            if level & NOW:
                if frame.now is None:  # the configuration has put it in the place of a constant
                    raise constant_needed_error(f"{definition.name} uses a variable", definition.at)
                values.append(frame.now.as_tuple(self.code))
            if level & NEXT:
                then = frame.then or PartialState(len(self.root.variables))
                values.append(then.as_tuple(self.code))
        for parameter, arg in zip(defined.definition.parameters, args, strict=True):
            values.append(self.compile_call_argument(defined.definition, parameter, arg, frame))
        call = self.code.call(made.name, *values)
        assert isinstance(call, ast.Call)
        if made.captured is None:
            made.calls.append(call)
            self.recursive.add(made.name)
        else:
            call.args += [self.code.name(n) for n in made.captured]
        return call

    def compile_call_argument(
        self, definition: s.Definition, parameter: s.Parameter, arg: Given, frame: Frame
    ) -> ast.expr:
        """Compile an argument. If it may be undefined and unused, its error is deferred."""
        if parameter.arity:
            return self.compile_as_function(*arg, parameter.arity, frame)
        value = self.compile_argument(arg, frame)
        return self.code.defer_error(value) if is_lazy_in(definition, parameter) else value

    def generate_function_for_definition(
        self, defined: DefinedOperator, level: int, made: _GeneratedFunction, frame: Frame
    ) -> None:
        """Generate a definition's function. Names captured from the enclosing code become
        additional parameters (lambda lifting)."""
        definition, code = defined.definition, self.code
        before = code.set_source_location(definition.at)
        names, here = [], level & LOCAL
        if not here:
            unset = level & frame.level_of_unset_variables()
            now = WholeState(code.fresh_state_name("now"), has_unset=bool(unset & NOW))
            then = WholeState(code.fresh_state_name("then"), has_unset=bool(unset & NEXT))
            frame = Frame(now, then if level & NEXT else None)
            names = [now.code] * bool(level & NOW) + [then.code] * bool(level & NEXT)
        locals_: dict[str, LocalBinding] = {}
        for p in definition.parameters:
            name = code.fresh_parameter_name(p.name, deferred=is_lazy_in(definition, p))
            locals_[p.name] = LocalBinding(name, p.arity > 0)
        names += [p.code for p in locals_.values()]
        if locals_:
            assert not isinstance(definition.body, s.Instance)
            body = self.compile_expression(
                definition.body, defined.scope.child_scope(locals_), frame
            )
        else:
            body = self.compile_nullary_definition_body(defined, frame)
        if made.captured is None:
            made.captured = self.captured_python_names(body, names) if here else []
            made.has_indirect_calls = bool(made.calls) and not {*made.calls} <= {*ast.walk(body)}
            for call in made.calls:
                call.args += [code.name(n) for n in made.captured]
        self.define_function(
            code.function_definition(
                made.name, [*names, *made.captured], [code.return_statement(body)]
            )
        )
        assert not isinstance(definition.body, s.Instance)
        if made.calls:
            self.globals[made.name] = charge_work_per_call(self.globals[made.name])
        if not here and self.is_worth_memoising(definition.body):
            if not locals_ and level & (NOW | NEXT | DRAWN) == NOW:
                self.globals[made.name] = memoise_by_state(self.globals[made.name])
            elif not level and not any(p.arity for p in definition.parameters):
                self.globals[made.name] = memoise_by_arguments(self.globals[made.name])
        code.where = before

    def is_worth_memoising(self, body: s.Expr) -> bool:
        return iterates_or_builds_lazy_set(body)

    def captured_python_names(self, tree: ast.AST, bound: Sequence[str]) -> list[str]:
        """List the names that a piece of code captures from the enclosing code."""
        known = {*bound, *(made.name for made in self.functions.values())}
        return [n for n in free_names(tree) if n not in known and n not in self.globals]

    # --------------------------------------------------------------------------------- LET
    def compile_let(self, e: s.Let, scope: Scope, frame: Frame) -> ast.expr:
        scope, values = self.compile_let_bindings(e, scope, frame)
        return self.code.let(values, self.compile_expression(e.body, scope, frame))

    def compile_let_bindings(
        self, e: s.Let, scope: Scope, frame: Frame
    ) -> tuple[Scope, list[tuple[str, ast.expr]]]:
        """Return the scope of a LET, and the names and values that must be computed for it."""
        if has_forward_reference(e):
            return self.levels.let_scope(e.definitions, scope), []
        values = []
        for i, definition in enumerate(e.definitions):
            body = definition.body
            inner = scope.child_scope({})
            meaning: Meaning = DefinedOperator(definition, inner)
            if not (definition.parameters or definition.function or isinstance(body, s.Instance)):
                level = self.levels.level_of(body, scope)
                later = [
                    d.body for d in e.definitions[i + 1 :] if not isinstance(d.body, s.Instance)
                ]
                used = sum(self.levels.count_uses(x, definition.name) for x in (*later, e.body))
                if level & (NEXT | TEMPORAL | PRIMED) or (level & NOW and frame.now is None):
                    meaning = Substitution(body, scope)
                elif level and used > 1:
                    name = self.code.fresh_name(definition.name)
                    value = self.compile_expression(body, scope, frame)
                    is_strict = not level & REGISTER and is_strict_in(e.body, definition.name)
                    is_strict = is_strict and not may_hold_failed_argument(self, body, scope)
                    needed = is_strict or is_cheap_and_total(value)
                    if not needed:
                        value = self.code.call("Thunk", self.code.lambda_([], value))
                    values.append((name, value))
                    meaning = CachedExpression(name, body, scope, frame.now, not needed)
                elif level:
                    meaning = Substitution(body, scope)
            inner.names[definition.name] = meaning
            scope = inner
        return scope, values


def raise_circular_constant() -> Value:
    raise EvaluationError("this constant needs its own value", "give the recursion an end")


class _GeneratedFunction:
    """A generated function. While it is being generated ``captured`` is None, and the recursive
    ``calls`` are collected so that those arguments can be added later."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.captured: list[str] | None = None
        self.calls: list[ast.Call] = []
        self.has_indirect_calls = False  # some of the calls are in other functions
