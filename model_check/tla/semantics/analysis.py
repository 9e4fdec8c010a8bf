"""Resolves every name of a module and checks arities and levels, in used and unused definitions.

The rules are those of SANY, the front end of TLC. Proofs and the bodies of ASSUME/PROVE
are not checked: nothing in them is evaluated.

**Source** L. Lamport, "Specifying Systems" (2002), chapter 17.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import TypeVar, assert_never

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from .. import operator_table as ops
from .. import syntax as s
from ..errors import TlaError, unsupported_construct_error
from .built_in_imports import exports_with_imported_files, imported_modules
from .subexpressions import declare_label, referenced_expressions
from .symbols import (
    ACTION,
    BUILT_IN,
    CONSTANT,
    LOWEST,
    STATE,
    TEMPORAL,
    Exports,
    Level,
    Symbol,
    SymbolKind,
    highest_level,
    make_anonymous_parameter_symbol,
)
from .table import SymbolTable

__all__ = ["AnalysisResult", "analyse"]

N = TypeVar("N", bound=s.Node)
Finder = Callable[[str, Span | None], s.Module | None]
"""Finds a module by name; returns None for a built-in module."""

LEVELS = ("a constant expression", "a state expression", "an action", "a temporal formula")
AT_MOST = (
    "use only constants here",
    "write no prime, UNCHANGED or temporal operator here, directly or through a definition",
    "write no [], <>, ~>, WF_ or SF_ here, directly or through a definition",
)
VARIADIC = ops.names_with(ops.VARIADIC)
TEMPORAL_CONTEXTS = ("[]", "<>", "~>", "-+->", "/\\", "\\/", "=>", "<=>")
"""The operators that :func:`check_stuttering_invariance` may reject."""
PLAIN_KINDS = (SymbolKind.BOUND, SymbolKind.OPERATOR, SymbolKind.VARIABLE, SymbolKind.CONSTANT)


@dataclass(frozen=True, slots=True)
class AnalysisResult:
    """What semantic analysis found out for the evaluator.

    ``without_level`` holds the locations of the parameters whose level does not raise the level of
    their operator. ``used`` names the operators of built-in modules that occur. ``recursive`` holds
    the locations of the definitions that are declared RECURSIVE. ``levels`` has the
    level of each definition as it is written, before any replacement, by its location.
    ``enclosing_names`` has the names that are in use where an inner module begins, by its location.
    ``hidden_imports`` has the imported names that a community module has defined first, likewise.
    """

    without_level: set[Span]
    used: set[str]
    recursive: set[Span]
    levels: dict[Span, int]
    enclosing_names: dict[Span, set[str]]
    hidden_imports: dict[Span, set[str]]


def analyse(module: s.Module, find: Finder) -> AnalysisResult:
    """Check a module and all that it extends or instantiates. **Errors** TlaError."""
    modules = _ModuleAnalysisCache(find)
    modules.analyse_module(module)
    return modules.facts


class _ModuleAnalysisCache:
    """Analyses each module once, and detects cyclic imports."""

    def __init__(self, find: Finder) -> None:
        self.find = find
        self.checked: dict[str, Exports] = {}
        self.open: list[str] = []
        self.facts = AnalysisResult(set(), set(), set(), {}, {}, {})
        self.expression_levels: dict[int, Level] = {}  # by the id of the location

    def exports_of(self, name: str, at: Span) -> Exports:
        if name in self.open:
            cycle = " -> ".join([*self.open[self.open.index(name) :], name])
            advice = "move what both modules need into a third one"
            raise TlaError(f"{name} depends on itself: {cycle}", advice, at, "TLA102")
        if name not in self.checked:
            module = self.find(name, at)
            self.checked[name] = (
                self.analyse_built_in(name, at) if module is None else self.analyse_module(module)
            )
        return self.checked[name]

    def analyse_built_in(self, name: str, at: Span) -> Exports:
        self.open.append(name)
        files = {x: self.exports_of(x, at) for x in imported_modules(name) if self.find(x, at)}
        self.open.pop()
        return exports_with_imported_files(name, files, at)

    def analyse_module(self, module: s.Module) -> Exports:
        self.open.append(module.name)
        exports = _ModuleAnalyser(self, SymbolTable(module)).check_module()
        self.open.pop()
        return exports


class _ModuleAnalyser:
    """Analyses the units of one module in source order."""

    def __init__(self, modules: _ModuleAnalysisCache, table: SymbolTable) -> None:
        self.modules, self.table = modules, table
        self.announced: list[Symbol] = []  # declared RECURSIVE in the innermost LET or the module
        self.arithmetic: set[str] = set()  # the built-in operators that inner modules see
        self.non_leibniz: list[Symbol] = []  # in the order in which they were found
        self.imported: set[str] = set()  # the names of modules, also in inner modules

    # ------------------------------------------------------------------------------- units
    def check_module(self) -> Exports:
        table, module = self.table, self.table.module
        for name, at in zip(module.extends, module.extends_at, strict=True):
            other = self.imported_exports(name, at)
            for symbol in other.symbols.values():
                table.add_or_keep_first(symbol, at, export=True, is_extended=True)
            table.exports.modules |= other.modules
            for symbol, limit in other.limits.items():
                self.tighten_level_limit(symbol, limit)
            table.incomplete = table.exports.incomplete = table.incomplete or other.incomplete
        table.inherited_modules |= table.exports.modules
        units: list[tuple[s.Node, Callable[[], object]]] = []

        def add(nodes: Iterable[N], check: Callable[[N], object]) -> None:
            units.extend((node, partial(check, node)) for node in nodes)

        local = {id(instance) for instance, is_local in module.instances if is_local}
        add(module.constants, lambda x: self.declare(x, SymbolKind.CONSTANT, CONSTANT))
        add(module.variables, lambda x: self.declare(x, SymbolKind.VARIABLE, STATE))
        add(module.recursive, self.declare_recursive)
        add(module.definitions, lambda x: self.check_definition(x, export=not x.local))
        add(
            (x for x, _ in module.instances),
            lambda x: self.import_instance(x, export=id(x) not in local),
        )
        add(module.statements, self.check_assumption_or_theorem)
        add(module.modules, self.check_inner_module)
        for node, check in sorted(units, key=lambda unit: source_position(unit[0])):
            if isinstance(node, s.Statement | s.Module):
                self.reject_in_recursive_section(node)
            check()
        self.check_recursive_defined(module.recursive)
        for name in sorted(self.arithmetic):  # the evaluator would look for it in this module
            if (own := table.visible.get(name)) and not own.home:
                what = f"a definition of {name} around an inner module with the standard one"
                raise unsupported_construct_error(
                    what, "give the inner module its own file", module.at
                )
        self.modules.facts.hidden_imports[module.at] = table.hidden_imports
        return table.exports

    def imported_exports(self, name: str, at: Span) -> Exports:
        if name not in self.table.modules:
            self.imported.add(name)
        return self.table.modules.get(name) or self.modules.exports_of(name, at)

    def check_inner_module(self, module: s.Module) -> None:
        if module.name in {*self.table.modules, *self.table.inherited_modules, *self.imported}:
            raise TlaError(
                f"there is already a module {module.name}", "rename one", module.at, "TLA107"
            )
        self.modules.facts.enclosing_names[module.at] = {
            name for name, x in self.table.visible.items() if not x.tentative
        }
        inner = _ModuleAnalyser(self.modules, SymbolTable(module, self.table))
        self.table.modules[module.name] = inner.check_module()
        self.table.exports.modules.add(module.name)
        for extended in module.extends:  # these hide the definitions of the enclosing module
            symbols = inner.imported_exports(extended, module.at).symbols.values()
            self.arithmetic.update(x.name for x in symbols if x.is_arithmetic and not x.tentative)
        self.imported |= inner.imported
        self.arithmetic |= inner.arithmetic
        self.arithmetic.update(name for name, x in inner.table.visible.items() if x.is_arithmetic)

    def declare(self, declared: s.Parameter, kind: SymbolKind, level: int) -> None:
        self.reject_in_recursive_section(declared)
        self.table.add_or_keep_first(
            make_substitutable_symbol(declared, kind, level), declared.at, export=True
        )

    def declare_recursive(self, declared: s.Parameter) -> None:
        """Declare an operator ahead of its definition: ``RECURSIVE Op(_)``."""
        parameters = tuple(make_anonymous_parameter_symbol() for _ in range(declared.arity))
        level = Level(CONSTANT, frozenset(parameters))
        symbol = Symbol(
            declared.name, SymbolKind.OPERATOR, declared.at, parameters, level, pending=True
        )
        self.table.define(symbol)
        self.announced.append(symbol)

    def reject_in_recursive_section(self, unit: s.Node) -> None:
        if name := next((x.name for x in self.announced if x.pending), None):
            what = f"only definitions may stand between RECURSIVE {name} and its definition"
            raise TlaError(what, f"define {name} before this line", unit.at, "TLA105")

    def check_recursive_defined(self, announced: Iterable[s.Parameter]) -> None:
        for x in announced:
            if self.table.visible[x.name].pending:
                advice = f"define {x.name} after this line, or remove it from RECURSIVE"
                raise TlaError(f"{x.name} is RECURSIVE and never defined", advice, x.at, "TLA105")

    def check_assumption_or_theorem(self, statement: s.Statement) -> None:
        symbol = Symbol(statement.name, SymbolKind.STATEMENT, statement.at, body=statement.body)
        if statement.body is not None:
            with self.table.nested_scope():
                if statement.name:
                    self.table.enter(symbol)
                symbol.level = self.check_expression(statement.body)
            if statement.constant:
                self.require_level(symbol.level, CONSTANT, "an assumption", statement.body.at)
        if statement.name:
            self.table.define(symbol, export=True)

    def check_definition(self, definition: s.Definition, *, export: bool = False) -> None:
        table, name, body = self.table, definition.name, definition.body
        old = table.visible.get(name)
        announced = old if old is not None and old.pending and old in self.announced else None
        symbol = Symbol(name, SymbolKind.OPERATOR, definition.at, home=definition.home)
        if announced is None or isinstance(body, s.Instance):
            with table.nested_scope():
                table.define(symbol)  # only to check that the name is new
        elif len(announced.parameters) != len(definition.parameters):
            raise arity_error(announced, len(definition.parameters), definition.at)
        elif definition.parameters and definition.parameters[-1].arity:  # SANY checks no other
            what = f"the recursive operator {name} takes an operator"
            raise TlaError(what, "put the recursion into a LET", definition.at, "TLA106")
        with table.nested_scope():
            symbol.parameters = tuple(map(make_substitutable_symbol, definition.parameters))
            for x in symbol.parameters:
                table.define(x)
            if isinstance(body, s.Instance):
                symbol.kind = SymbolKind.INSTANCE
                symbol.members, substitution = self.check_instance(body)
                symbol.substitutions = (substitution,)
            elif definition.function:
                assert isinstance(body, s.FunctionLiteral)
                if not any(b.tuple for b in body.bounds):
                    symbol.indices = sum(len(b.names) for b in body.bounds)
                symbol.level = self.check_binder(body.bounds, body.body, TEMPORAL, symbol)
                symbol.body = body
            else:
                table.enter(symbol)
                symbol.level, symbol.body = self.check_expression(body), body
        if announced is not None:
            announced.pending = False
            self.modules.facts.recursive.add(definition.at)
            if any(x.limit < ACTION for x in symbol.parameters):
                advice = "prime the argument where the operator is called"
                what = f"the recursive operator {name} primes a parameter"
                raise TlaError(what, advice, definition.at, "TLA108")
        self.modules.facts.without_level.update(
            x.at for x in symbol.parameters if x.at and x not in symbol.level.symbols
        )
        self.modules.facts.levels[definition.at] = symbol.level.value
        table.add_unchecked(symbol, export=export)

    # --------------------------------------------------------------------------- instances
    def import_instance(self, instance: s.Instance, *, export: bool) -> None:
        """Import the definitions of an INSTANCE that has no name."""
        members, substitution = self.check_instance(instance)
        for symbol in members.symbols.values():
            copy = symbol
            if substitution:
                substitutions = (*symbol.substitutions, substitution)
                level = symbol.level.substitute(substitution)
                copy = replace(symbol, level=level, substitutions=substitutions)
            self.table.add_or_keep_first(copy, instance.at, export=export)
        self.table.incomplete |= members.incomplete
        self.table.exports.incomplete |= members.incomplete and export

    def check_instance(self, instance: s.Instance) -> tuple[Exports, dict[Symbol, Level]]:
        """Check an INSTANCE. Return its definitions and the levels of the substituted
        expressions."""
        module, at = self.imported_exports(instance.module, instance.at), instance.at
        declared = {x.name: x for x in module.constants_and_variables}
        given: dict[str, s.Expr] = {}
        for name, e in instance.substitutions:
            if name not in declared:
                what = f"{instance.module} has no constant or variable {name}"
                raise TlaError(what, f"it has {', '.join(declared) or 'none'}", e.at, "TLA104")
            if name in given:
                raise TlaError(f"{name} is substituted twice", "remove one", e.at, "TLA107")
            given[name] = e
        constant = all(x.level.value == CONSTANT for x in module.symbols.values())
        substitution = {}
        for name, symbol in declared.items():
            if name not in given and name not in self.table.visible:
                what = f"nothing is substituted for {name} of {instance.module}"
                raise TlaError(what, f"add `WITH {name} <- ...`", at, "TLA105")
            e = given.get(name) or s.Apply(name, at=at)
            limit = module.limits.get(symbol, TEMPORAL) if constant else symbol.level.value
            what = f"what is substituted for {name}"
            substitution[symbol], operator = self.check_argument(e, len(symbol.parameters))
            self.require_level(substitution[symbol], limit, what, e.at)
            if not symbol.is_leibniz:
                self.mark_non_leibniz(substitution[symbol])
            if operator is not None and any(
                x.limit < ACTION or not x.is_leibniz for x in operator.parameters
            ):
                advice = "substitute an operator that depends only on the values of its arguments"
                raise TlaError(f"{what} uses an argument in another state", advice, e.at, "TLA108")
            for i, level in symbol.applications:
                if operator is not None:
                    what = f"argument {i + 1} that {instance.module} gives to {name}"
                    self.require_level(Level(level.value), operator.parameters[i].limit, what, e.at)
        defined = {name: x for name, x in module.symbols.items() if name not in declared}
        return Exports(defined, incomplete=module.incomplete), substitution

    # ------------------------------------------------------------------------------ levels
    def require_level(self, level: Level, limit: int, what: str, at: Span) -> None:
        if level.value > limit:
            raise TlaError(
                f"{what} is {LEVELS[level.value]}, and may be at most {LEVELS[limit]}",
                AT_MOST[limit],
                at,
                "TLA108",
            )
        for symbol in level.symbols if limit < TEMPORAL else ():
            self.tighten_level_limit(symbol, limit)

    def tighten_level_limit(self, symbol: Symbol, limit: int) -> None:
        if symbol.kind is SymbolKind.BOUND:
            symbol.limit = min(symbol.limit, limit)
        else:
            limits = self.table.exports.limits
            limits[symbol] = min(limits.get(symbol, TEMPORAL), limit)

    def mark_non_leibniz(self, level: Level) -> None:
        """Record that an expression of this level is evaluated in another state or step."""
        for symbol in level.symbols:
            if symbol.is_leibniz:
                symbol.is_leibniz = False
                self.non_leibniz.append(symbol)

    def check_parts_within_level(
        self, limit: int, parts: Iterable[s.Expr], what: str = "this part"
    ) -> Level:
        """Check that no part exceeds the level ``limit``, and return the highest level."""
        levels = []
        for e in parts:
            levels.append(level := self.check_expression(e))
            if limit < TEMPORAL:
                self.require_level(level, limit, what, e.at)
        return highest_level(levels)

    # ------------------------------------------------------------------------- expressions
    def check_expression(self, e: s.Expr) -> Level:
        """Check an expression that must have a value, and return its level."""
        level = self.check_labelled(e) if e.labels else self.check_by_node_type(e)
        self.modules.expression_levels[id(e.at)] = level
        return level

    def check_labelled(self, e: s.Expr) -> Level:
        table, label = self.table, e.labels[0]
        symbol = declare_label(label, None if s.AT in table.visible else table.owner, table.bound)
        symbol.body = replace(e, labels=e.labels[1:], bullets=label.bullets)
        with table.nested_scope():
            table.enter(symbol)
            symbol.level = self.check_expression(symbol.body)
        return symbol.level

    def check_by_node_type(self, e: s.Expr) -> Level:
        match e:
            case s.Apply():
                return self.check_application(e)
            case s.Number() | s.String():
                return LOWEST
            case s.Subexpression(whole):
                if (found := self.resolve(whole, e)) is None:
                    return Level()
                given = self.check_arguments(found[0], whole.args, e.at)
                return found[1].substitute(given)
            case s.Lambda():
                advice = "use LAMBDA only as the argument of an operator that takes an operator"
                raise TlaError("a LAMBDA is not a value", advice, e.at, "TLA106")
            case s.Quantified(kind, bounds, body):
                if kind in ("\\AA", "\\EE"):
                    return self.check_temporal_quantifier(e)
                return self.check_binder(bounds, body, TEMPORAL)
            case s.Choose(bound, body) | s.SetFilter(bound, body):
                return self.check_binder((bound,), body, ACTION)
            case s.SetMap(body, bounds):
                return self.check_binder(bounds, body, ACTION)
            case s.FunctionLiteral(bounds, body):
                return self.check_binder(bounds, body, TEMPORAL)
            case s.SetLiteral(items) | s.TupleLiteral(items):
                return self.check_parts_within_level(ACTION, items)
            case s.FunctionSet(domain, values):
                return self.check_parts_within_level(ACTION, (domain, values))
            case s.RecordLiteral() | s.RecordSet():
                return self.check_record(e)
            case s.FunctionApplication(function, args):
                self.check_function_argument_count(e)
                return self.check_parts_within_level(ACTION, (function, *args))
            case s.FieldAccess(record):
                return self.check_parts_within_level(ACTION, (record,))
            case s.Except():
                return self.check_except(e)
            case s.If(test, then, orelse):
                return self.check_parts_within_level(TEMPORAL, (test, then, orelse))
            case s.Case(arms, other):
                parts = [x for arm in arms for x in arm]
                return self.check_parts_within_level(
                    TEMPORAL, parts if other is None else [*parts, other]
                )
            case s.Let():
                return self.check_let(e)
            case s.SubscriptedAction(action, subscript) | s.Fairness(_, subscript, action):
                self.mark_non_leibniz(
                    self.check_parts_within_level(ACTION, (action,), "this formula")
                )
                self.mark_non_leibniz(
                    self.check_parts_within_level(STATE, (subscript,), "the subscript")
                )
                return Level(ACTION if isinstance(e, s.SubscriptedAction) else TEMPORAL)
            case _:
                assert_never(e)

    def check_binder(
        self,
        bounds: Sequence[s.QuantifierBound],
        body: s.Expr,
        limit: int,
        itself: Symbol | None = None,
    ) -> Level:
        """Check a construct that binds names. ``itself`` is the function being defined, which its
        body may apply recursively."""
        domains = self.check_parts_within_level(
            ACTION, [b.domain for b in bounds if b.domain], "this set"
        )
        with self.table.nested_scope():
            if itself is not None:
                self.table.add_unchecked(itself)
                self.table.enter(itself)
            for bound in bounds:
                for name in bound.names:
                    self.table.bind(Symbol(name, SymbolKind.BOUND, bound.at))
            inner = self.check_parts_within_level(limit, (body,))
        if inner.value == TEMPORAL:
            what = "the set of a quantifier over a temporal formula"
            self.require_level(Level(domains.value), STATE, what, bounds[0].at)
        return highest_level((domains, inner))

    def check_function_argument_count(self, e: s.FunctionApplication) -> None:
        """Check that ``f[a, b]`` has as many arguments as the definition of ``f``, if known."""
        if isinstance(e.function, s.Apply) and not e.function.path and len(e.args) > 1:
            f = self.table.visible.get(e.function.name)
            if f is not None and f.indices not in (0, len(e.args)):
                what = f"the function {f.name} takes {format_arity(f.indices)}, not {len(e.args)}"
                raise TlaError(what, f"look at the definition of {f.name}", e.at, "TLA106")

    def check_temporal_quantifier(self, e: s.Quantified) -> Level:
        with self.table.nested_scope():
            for name in e.bounds[0].names:
                self.table.bind(Symbol(name, SymbolKind.BOUND, e.at))
            self.check_expression(e.body)
        return Level(TEMPORAL)

    def check_record(self, e: s.RecordLiteral | s.RecordSet) -> Level:
        seen: set[str] = set()
        for name, value in e.fields:
            if name in seen:
                what = f"the record has the field {name} twice"
                raise TlaError(what, "rename or remove one of the two", value.at, "TLA107")
            seen.add(name)
        limit = TEMPORAL if isinstance(e, s.RecordLiteral) else ACTION
        return self.check_parts_within_level(limit, [value for _, value in e.fields])

    def check_except(self, e: s.Except) -> Level:
        levels = [self.check_parts_within_level(ACTION, (e.function,))]
        for update in e.updates:
            levels.append(self.check_parts_within_level(ACTION, update.path))
            with self.table.nested_scope():
                self.table.add_unchecked(
                    Symbol(s.AT, SymbolKind.BOUND, level=highest_level(levels))
                )
                levels.append(self.check_parts_within_level(ACTION, (update.value,)))
        return highest_level(levels)

    def check_let(self, e: s.Let) -> Level:
        outer, self.announced, known = self.announced, [], len(self.non_leibniz)
        with self.table.nested_scope():
            units: list[s.Definition | s.Parameter] = [*e.recursive, *e.definitions]
            for unit in sorted(units, key=source_position):
                if isinstance(unit, s.Definition):
                    self.check_definition(unit)
                else:
                    self.declare_recursive(unit)
            self.check_recursive_defined(e.recursive)
            level = self.check_expression(e.body)
        self.announced = outer
        while len(self.non_leibniz) > known:  # SANY forgets what it has found in a LET
            self.non_leibniz.pop().is_leibniz = True
        return level

    # --------------------------------------------------------------------------- operators
    def resolve(
        self, e: s.Apply, part: s.Subexpression | None = None, *, is_applied: bool = True
    ) -> tuple[Symbol, Level] | None:
        """Return an operator or label, and the level of it or its ``part`` after the substitutions
        of its instances. Return None if it is unknown, as for a name of a proof system library."""
        if not e.path and part is None:
            symbol = self.table.visible.get(e.name)
            if symbol is not None and symbol.kind in PLAIN_KINDS:  # nearly every name
                if symbol.home:
                    self.modules.facts.used.add(symbol.name)
                return symbol, symbol.level
        names = [*(name for name, _ in e.path), e.name]
        symbol = self.table.find(names[0], e.at)
        through: list[Mapping[Symbol, Level]] = []
        for (prefix, args), name in zip(e.path, names[1:], strict=True):
            if symbol is None or symbol.is_assume_prove:
                return None
            if (is_whole := symbol.members is not None) or is_applied:
                given = self.check_arguments(symbol, args, e.at, is_whole=is_whole)
                through = [*symbol.substitutions, given, *through]
            if symbol.members is None:
                if (symbol := symbol.labels.get(name)) is None:
                    what = f"{prefix} is not an instance of a module, and has no label {name}"
                    raise TlaError(what, f"look at the definition of {prefix}", e.at, "TLA104")
                continue
            if name not in symbol.members.symbols and not symbol.members.incomplete:
                advice = (
                    "see what the module of the instance defines; LOCAL definitions are not visible"
                )
                raise TlaError(f"{prefix} has no {name}", advice, e.at, "TLA104")
            symbol = symbol.members.symbols.get(name)
        if symbol is None or (symbol.kind is SymbolKind.LABEL and not is_applied):
            return None
        if symbol.kind is SymbolKind.INSTANCE:
            what = f"{e.name} is an instance of a module, not a value"
            raise TlaError(what, f"write `{e.name}!Name` for what it defines", e.at, "TLA104")
        if symbol.home:
            self.modules.facts.used.add(symbol.name)
        level, known = symbol.level, self.modules.expression_levels
        if part is not None:
            parts = referenced_expressions(part, symbol)
            level = highest_level(known.get(id(x.at), Level()) for x in parts)
            through = [*symbol.substitutions, *through]
        elif symbol.is_assume_prove:
            what = f"{e.name} is an ASSUME/PROVE, not a formula"
            raise TlaError(what, "state it with => instead", e.at, "TLA104")
        for substitution in through:
            level = level.substitute(substitution)
        return symbol, level

    def check_application(self, e: s.Apply) -> Level:
        if e.name in VARIADIC and not e.path:
            limit = BUILT_IN[e.name].parameters[0].limit
            levels = [self.check_parts_within_level(limit, (x,)) for x in e.args]
            check_stuttering_invariance(e, levels)
            return highest_level(levels)
        found = self.resolve(e)
        if found is None:
            return LOWEST
        symbol, level = found
        if not (e.args or symbol.parameters):
            return level
        given = self.check_arguments(symbol, e.args, e.at)
        if symbol.kind in (SymbolKind.BOUND, SymbolKind.CONSTANT):
            if given:
                symbol.applications += enumerate(given.values())
            return highest_level((level, *given.values()))
        if e.name in TEMPORAL_CONTEXTS and not e.path:
            check_stuttering_invariance(e, list(given.values()))
        return level.substitute(given)

    def check_arguments(
        self, symbol: Symbol, args: Sequence[s.Expr], at: Span, *, is_whole: bool = True
    ) -> dict[Symbol, Level]:
        """Check an operator's arguments, and return the level bound to each parameter. The
        limits on their levels apply to the whole operator, and not to a part of it."""
        if len(args) != len(symbol.parameters):
            raise arity_error(symbol, len(args), at)
        given: dict[Symbol, Level] = {}
        operators: list[tuple[Symbol, Symbol]] = []
        for i, (formal, e) in enumerate(zip(symbol.parameters, args, strict=True)):
            given[formal], operator = self.check_argument(e, len(formal.parameters))
            if not is_whole:
                continue
            if formal.limit < TEMPORAL and given[formal] is not LOWEST:
                what = f"argument {i + 1} of {symbol.name}"
                what = "the primed expression" if symbol.name == "'" else what
                self.require_level(given[formal], formal.limit, what, e.at)
            if not formal.is_leibniz:
                self.mark_non_leibniz(given[formal])
            if operator is not None:
                operators.append((formal, operator))
        for formal, operator in operators:
            for i, level in list(formal.applications):
                what = f"argument {i + 1} that {symbol.name} gives to {operator.name}"
                self.require_level(level.substitute(given), operator.parameters[i].limit, what, at)
                if operator.kind in (SymbolKind.BOUND, SymbolKind.CONSTANT):
                    passed_on = i, level.substitute(given)
                    if passed_on not in operator.applications:
                        operator.applications.append(passed_on)
                if not operator.parameters[i].is_leibniz:
                    self.mark_non_leibniz(level.substitute(given))
        return given

    def check_argument(self, e: s.Expr, arity: int) -> tuple[Level, Symbol | None]:
        """Return an argument's level, and also its symbol if an operator of ``arity`` is
        expected."""
        if not arity:
            return self.check_expression(e), None
        if isinstance(e, s.Lambda):
            parameters = tuple(
                make_substitutable_symbol(s.Parameter(name, at=e.at)) for name in e.names
            )
            with self.table.nested_scope():
                for x in parameters:
                    self.table.bind(x)
                level = self.check_expression(e.body)
            symbol = Symbol("the LAMBDA", SymbolKind.OPERATOR, e.at, parameters)
        elif isinstance(e, s.Apply) and not (e.args or e.labels):
            if (found := self.resolve(e, is_applied=False)) is None:
                return Level(), None
            symbol, level = found
        elif isinstance(e, s.Subexpression):
            self.resolve(e.whole, e, is_applied=False)
            return Level(), None
        else:
            symbol, level = Symbol("this expression", SymbolKind.OPERATOR), Level()
        if len(symbol.parameters) != arity or any(x.parameters for x in symbol.parameters):
            raise TlaError(
                f"{symbol.name} must be an operator of {arity} value{'s' * (arity != 1)} here",
                f"write `LAMBDA {', '.join(f'x{i + 1}' for i in range(arity))} : ...`",
                e.at,
                "TLA106",
            )
        return Level(level.value, level.symbols.difference(symbol.parameters)), symbol


def source_position(node: s.Node) -> tuple[int, int]:
    return node.at.line, node.at.column


def make_substitutable_symbol(
    declared: s.Parameter, kind: SymbolKind = SymbolKind.BOUND, level: int = CONSTANT
) -> Symbol:
    """Create the symbol for a parameter, constant or variable, which can be substituted."""
    parameters = tuple(make_anonymous_parameter_symbol() for _ in range(declared.arity))
    symbol = Symbol(declared.name, kind, declared.at, parameters)
    symbol.level = Level(level, frozenset([symbol]))
    return symbol


def format_arity(count: int) -> str:
    return f"{count} argument{'s' * (count != 1)}"


def arity_error(symbol: Symbol, given: int, at: Span) -> TlaError:
    return TlaError(
        f"{symbol.name} takes {format_arity(len(symbol.parameters))}, and is given {given}",
        f"look at the definition of {symbol.name}",
        at,
        "TLA106",
    )


def check_stuttering_invariance(e: s.Apply, levels: Sequence[Level]) -> None:
    """Reject an action inside a temporal formula unless its form is invariant under stuttering."""
    values = [level.value for level in levels]
    if ACTION not in values:
        return
    first = e.args[0]
    if e.name in ("[]", "<>"):
        if isinstance(first, s.Let) or (
            isinstance(first, s.SubscriptedAction) and first.angle == (e.name == "<>")
        ):
            return
        form = "[][A]_vars" if e.name == "[]" else "<><<A>>_vars"
        what, advice = f"{e.name} is applied to an action", f"write it in the form `{form}`"
    elif e.name in ("~>", "-+->"):
        what, advice = f"{e.name} is applied to an action", "use state predicates on both sides"
    elif e.name in ("/\\", "\\/", "=>", "<=>") and TEMPORAL in values:
        what = f"{e.name} joins an action and a temporal formula"
        advice = "write the action as `[][A]_vars` or `<><<A>>_vars`"
    else:
        return
    raise TlaError(what, advice, e.args[values.index(ACTION)].at, "TLA108")
