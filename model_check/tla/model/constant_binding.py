"""Apply the CONSTANTS section of a configuration: values, model values and replacements.

**Source** ``SpecProcessor.processSpec`` of TLC, in tlaplus/tlaplus.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Hashable, Iterator
from contextlib import suppress
from copy import copy
from dataclasses import replace
from difflib import get_close_matches

from .. import syntax as s
from ..errors import TlaError, UnboundConstantError
from ..evaluate.expressions import ExpressionCompiler
from ..evaluate.levels import NEXT, NOW, TEMPORAL, LevelAnalysis
from ..evaluate.strict import set_of
from ..evaluate.values import ModelValue, Value
from ..semantics.built_in_imports import imported_modules
from ..syntax.parse import parse_expression
from ..syntax.spellings import OPERATORS, RESERVED_WORDS
from ..syntax.traversal import applications_in
from .config import (
    TOKEN,
    ConstantAssignment,
    escape_backslashes,
    has_parentheses,
    split_arguments,
)
from .modules import EVERYWHERE, RootModule
from .names import (
    BuiltInOperator,
    Constant,
    DefinedOperator,
    Meaning,
    Variable,
    arity,
)

__all__ = [
    "STANDARD_SETS",
    "ConstantBinder",
    "arity",
    "canonical_operator_name",
    "is_valid_cfg_value",
]

STANDARD_SETS = ("Nat", "Int", "Real", "STRING", "BOOLEAN")


def canonical_operator_name(text: str) -> str:
    """Return the one spelling of an infix operator; any other text as it is."""
    if not re.fullmatch(r"\\[a-z]+|[^\w\s]+", text):
        return text
    try:
        applied = parse_expression(f"a {text} b")
    except TlaError:
        return text
    return applied.name if isinstance(applied, s.Apply) else text


def parse_configured_value(text: str, file: str = "<expression>") -> s.Expr:
    """Parse a value. A .cfg has other keywords than TLA+, whose own may name model values there."""
    suffix = "_" * (text.count("_") + 1)

    def disguise(token: re.Match[str]) -> str:
        return token[0] + suffix if token[0] in RESERVED_WORDS else token[0]

    def restore(e: s.Expr) -> s.Expr:
        if isinstance(e, s.SetLiteral):
            return replace(e, items=tuple(map(restore, e.items)))
        return replace(e, name=e.name.removesuffix(suffix)) if isinstance(e, s.Apply) else e

    if (disguised := TOKEN.sub(disguise, text)) != text:
        with suppress(TlaError):
            if is_valid_cfg_value(e := parse_expression(disguised, file)):
                return restore(e)
    return parse_expression(text, file)


class ConstantBinder:
    """Binds constants to the values and replacements of the configuration."""

    def __init__(self, root: RootModule) -> None:
        self.root = root
        self.rebound: dict[str, Meaning] = {}  # the new meanings of the root module's names
        self.body_entries: dict[Hashable, ConstantAssignment] = {}
        self.right_sides: list[tuple[ConstantAssignment, Meaning]] = []
        self.pending: dict[Constant, tuple[ConstantAssignment, s.Expr]] = {}  # yet to be computed
        self.literals: list[tuple[ConstantAssignment, s.Expr]] = []  # those that TLC does not read

    def bind(self, constants: list[ConstantAssignment]) -> tuple[str, ...]:
        """Bind all constants, and return the names that the module does not have.

        TLC ignores such names. Here they are an error only on the command line, or if some constant
        is left without a value.
        """
        unused = []
        whole = self.root.constants.keys() <= {given.name for given in constants}
        for given in constants:
            self.refuse_name_in_instance(given)
        replacing = [given for given in constants if given.replaces]
        # As in TLC, the Y of `X <- [M]Y` is looked up after the root module's replacements.
        replacing.sort(key=lambda given: given.module is not None)
        for given in constants:
            if given.replaces or given.arguments is not None:
                continue
            e = self.parse_value(given)  # even if unused: a misspelt keyword may follow the value
            if whole and not (
                given.module or given.at is s.NOWHERE or self.root.scope.find(given.name)
            ):
                if given.text != given.name:
                    unused.append(given.name)
                    continue
            if given.text == given.name and not (given.module or self.root.scope.find(given.name)):
                continue  # a model value that only the configuration mentions
            self.assign_value(self.declare_unbound_constant(given), given, e)
        for name in dict.fromkeys(x.name for x in constants if x.arguments is not None):
            self.define_operator_by_table([x for x in constants if x.name == name])
        for given in replacing:
            self.apply_replacement(given, {x.name for x in replacing if x.module == given.module})
        while self.pending:
            self.compute_constant(next(iter(self.pending)))
        for given, e in self.literals:
            self.warn_of_constants_read_as_model_values(given, e)
        for given in replacing:
            self.require_constant_level_replacement(given)
        self.refuse_right_sides_with_replaced_body()
        return tuple(unused)

    def refuse_name_in_instance(self, given: ConstantAssignment) -> None:
        """TLC can replace ``I!X`` in one instance, which is not implemented."""
        if "!" in given.name and given.name[0] != "!":
            name, sign = given.name.rpartition("!")[2], "<-" if given.replaces else "="
            raise TlaError(
                f"{given.name} cannot be replaced in one instance alone",
                f"write `{name} {sign} [Module]{given.text}` to replace it in every instance",
                given.at,
                "TLA111",
            )

    def refuse_entry_that_tlc_ignores(self, given: ConstantAssignment, old: Meaning) -> None:
        """TLC looks only at operator definitions and constants, and not into inner modules. Its
        Java code for an operator takes precedence over ``X = [M]value``."""
        name, module = given.name, given.module
        if given.at is s.NOWHERE:
            return
        if isinstance(old, DefinedOperator) and not is_operator_definition(old):
            kind = "an instance, a theorem or an assumption"
            advice = "remove this entry, and replace the definitions that it uses"
        elif given.replaces:
            return
        elif name in EVERYWHERE:
            kind, advice = "built in", f"define `Values == {name}`, use that, and give it the value"
        elif module and isinstance(old, BuiltInOperator):
            kind = "built in"
            advice = f"define `Value == {given.text}`, and write `{name} <- [{module}]Value`"
        elif module and module not in self.root.library.read:
            kind, advice = "in an inner module", f"give {module} its own file"
        else:
            return
        raise TlaError(f"TLC does not replace {name}, which is {kind}", advice, given.at, "TLA111")

    def refuse_conflicting_modules(self, given: ConstantAssignment, body: Hashable) -> None:
        """Modules share the body of a definition. If they replace it differently, TLC's choice
        depends on the order in which it has loaded them."""
        other = self.body_entries.get((body, given.replaces), given)
        self.body_entries[body, given.replaces] = given
        if other.module != given.module and other.text != given.text:
            raise TlaError(
                f"{other.module} and {given.module} share one {given.name}, which is replaced by "
                f"both {other.text} and {given.text}",
                "keep one entry; it applies to both modules",
                given.at,
                "TLA111",
            )

    def refuse_right_sides_with_replaced_body(self) -> None:
        """For ``X <- Y`` with ``Y <- [M]Z`` or ``Y = [M]value``, TLC may use either Y, or crash."""
        replacements = self.root.replacements
        for given, meaning in self.right_sides:
            origin = replacements.find_definition_origin(meaning)
            if origin and not replacements.bodies.keys().isdisjoint(origin.bodies):
                raise invalid_right_side_error(given, "replaced itself")

    def reject_nat_like_model_value(self, given: ConstantAssignment) -> None:
        """TLC reads ``K = Nat`` as a model value, which is rarely what was meant."""
        name, text = given.name, given.text
        defined = text in ("BOOLEAN", "STRING") or self.root.scope.find(text)
        if text in STANDARD_SETS and text != name and defined:
            raise TlaError(
                f"TLC reads `{name} = {text}` as a model value named {text}, and not as the set",
                f"define `Values == {text}` in the module, and write `{name} <- Values`",
                given.at,
                "TLA111",
            )

    def parse_value(self, given: ConstantAssignment) -> s.Expr:
        try:
            e = parse_configured_value(given.text, f"<{given.left_side}>")
        except TlaError as error:
            raise TlaError(
                f"`{given.text}` is no value for {given.name}",
                "write a number, a string, a set, a name or any other constant expression",
                given.at,
                "TLA111",
            ) from error
        if given.replaces or not is_valid_cfg_value(e) or has_parentheses(given.text):
            self.root.facts.used.update(x.name for x in applications_in(e))
        return e

    def names_constant(self, e: s.Expr) -> bool:
        """Whether an expression names a constant of the module, or a constant definition."""
        levels = LevelAnalysis(self.root)
        return any(
            found and not arity(found) and not levels.level_of_resolved_name(found)
            for found in map(self.root.scope.find, list_nullary_names(e))
        )

    def warn_of_constants_read_as_model_values(self, given: ConstantAssignment, e: s.Expr) -> None:
        """As in a .cfg, the B of ``--const A=B`` is a model value, whatever the value of B."""
        for name in sorted({*list_nullary_names(e)} - {given.name, "TRUE", "FALSE"}):
            if (found := self.root.scope.find(name)) and self.names_constant(s.Apply(name)):
                found, value = self.root.apply_replacement(found), ModelValue.get_or_create(name)
                if not (isinstance(found, Constant) and found.value is value):
                    self.root.library.warnings.append(
                        f"in `{given.name} = {given.text}`, {name} is a model value, as in TLC; "
                        f"for the value of {name}, write `({name})`"
                    )

    def compute_constant(self, constant: Constant, users: tuple[Constant, ...] = ()) -> None:
        """Evaluate a pending constant, after those that it needs. The ``users`` wait for it."""
        given, e = self.pending[constant]
        if constant in users:
            cycle = " -> ".join(x.name for x in (*users[users.index(constant) :], constant))
            what = f"{given.name} has no value, since it depends on itself: {cycle}"
            raise TlaError(what, "give one of these a literal value", given.at, "TLA111")
        while not constant.bound:
            try:
                constant.value = self.evaluate_configured_expression(e, given, constant)
                constant.bound = True
            except UnboundConstantError as error:
                if error.constant not in self.pending:
                    raise
                self.compute_constant(error.constant, (*users, constant))
        del self.pending[constant]

    def evaluate_configured_expression(
        self, e: s.Expr, given: ConstantAssignment, target: Constant
    ) -> Value:
        """A name is a model value unless the module or another entry gives it a value. The name of
        the definition that ``target`` replaces denotes that definition."""
        names: dict[str, Meaning] = {}
        for name in list_nullary_names(e):
            found = self.root.scope.find(name)
            is_configured = name != given.name and name in self.root.replacements.names
            is_open = isinstance(found, Constant) and not found.bound and not is_configured
            if is_open or (found is None and name not in ("TRUE", "FALSE")):
                value = ModelValue.get_or_create(name)
                names[name] = Constant(name, 0, given.at, value, True)
            elif found and name == given.name and self.root.apply_replacement(found) is target:
                names[name] = copy(found)  # replacements go by identity
        compiler = ExpressionCompiler(self.root)
        try:
            result = compiler.evaluate_constant(e, self.root.scope.child_scope(names))
        except (ArithmeticError, LookupError, TypeError) as error:
            raise TlaError(
                f"`{given.text}` has no value: {error}", "correct it", given.at, "TLA111"
            ) from error
        self.root.drawn |= compiler.random_constants
        if compiler.impure:
            self.root.drawn[target] = result
        return result

    def rebind_name(self, given: ConstantAssignment, meaning: Meaning) -> None:
        """Replace the meaning of a name in the root module, or in the module of ``given``."""
        root, replacements = self.root, self.root.replacements
        names = root.scope.names if given.module is None else root.names_visible_in(given.module)
        if names is None:
            if not given.replaces:
                return  # as TLC does
            what = f"the specification has no module {given.module}"
            advice = f"it has {', '.join(root.library.read)}"
            raise TlaError(what, advice, given.at, "TLA111")
        old = names.get(given.name) or self.look_up_constant(given)
        self.refuse_entry_that_tlc_ignores(given, old)
        origin = replacements.find_definition_origin(old)
        if arity(old) != arity(meaning) and given.replaces:
            raise TlaError(
                f"{given.name} takes {arity(old)} arguments, and what replaces it {arity(meaning)}",
                "replace it by an operator with the same number of arguments",
                given.at,
                "TLA111",
            )
        if given.module is None:
            self.rebound[given.name] = meaning
        if isinstance(old, BuiltInOperator):
            replacements.built_in[old.name] = given.at
        elif isinstance(old, DefinedOperator) and (home := old.scope.module):
            if any(home.name in imported_modules(x) for x in root.library.built_in):
                replacements.built_in[given.name] = given.at  # a built-in operator may use it
        if origin is not None and given.module is not None:
            self.refuse_conflicting_modules(given, origin.bodies[0])
            replacements.bodies[origin.bodies[0]] = meaning
        elif origin is not None:
            replacements.nodes[origin.node] = meaning
        elif isinstance(old, Constant):
            root.replaced[id(old)] = meaning
        else:
            raise TlaError(
                f"{given.name} is no definition of {given.module or root.module.name}",
                "replace only definitions, and the constants of the root module",
                given.at,
                "TLA111",
            )

    def require_constant_level_replacement(self, given: ConstantAssignment) -> None:
        """A constant without arguments must not be replaced by what depends on a state."""
        old = self.root.constants.get(given.name)
        if old is None or old.arity or given.module:
            return
        if LevelAnalysis(self.root).level_of_resolved_name(self.root.apply_replacement(old)) & (
            NOW | NEXT | TEMPORAL
        ):
            raise TlaError(
                f"the constant {given.name} is replaced by {given.text}, which uses a variable",
                f"replace it by a constant expression, or make {given.name} a definition",
                given.at,
                "TLA111",
            )

    def look_up_constant(self, given: ConstantAssignment) -> Meaning:
        found = None if given.module else self.root.scope.find(given.name)
        if found is None:
            names = list(self.root.constants)
            close = get_close_matches(given.name, names, n=1)
            raise TlaError(
                f"{given.module or self.root.module.name} has no constant {given.name}",
                f"did you mean {close[0]}?" if close else f"it has {', '.join(names) or 'none'}",
                given.at,
                "TLA111",
            )
        return found

    def assign_value(self, constant: Constant, given: ConstantAssignment, e: s.Expr) -> None:
        """Give a constant the value of a literal, or leave it to be computed."""
        is_cfg_value = is_valid_cfg_value(e) and not has_parentheses(given.text)
        if given.at is not s.NOWHERE and is_cfg_value:
            self.reject_nat_like_model_value(given)
            e = parse_configured_value(escape_backslashes(given.text))
        elif is_literal(e) and (is_cfg_value or not self.names_constant(e)):
            self.literals.append((given, e))
        else:
            self.pending[constant] = given, e
            return
        constant.value, constant.bound = value_of_literal(e), True

    def declare_unbound_constant(self, given: ConstantAssignment) -> Constant:
        """Return the constant that takes the value of an entry, in place of any earlier entry."""
        if given.module is None and isinstance(target := self.look_up_constant(given), Constant):
            self.pending.pop(target, None)
            target.bound = False
            return target
        constant = Constant(given.name, 0, given.at)
        self.rebind_name(given, constant)
        return constant

    def define_operator_by_table(self, entries: list[ConstantAssignment]) -> None:
        """Define an operator by entries such as ``F(0) = 1``. Other arguments are an error."""
        first, arms = entries[0], list[tuple[s.Expr, s.Expr]]()
        count = arity(self.look_up_constant(first))
        parameters = tuple(s.Parameter(f"_{i}", at=first.at) for i in range(count))
        names: dict[str, Meaning] = {}
        for i, given in enumerate(entries):
            keys = split_arguments(given.arguments or "")
            if given.arguments is None or given.replaces or given.module or len(keys) != count:
                what = f"{given.name} needs {count} arguments, `=` and a value here"
                advice = f"define an operator in the module, and write `{given.name} <- Name`"
                raise TlaError(what, advice, given.at, "TLA111")
            row: list[s.Expr] = []
            for j, text in enumerate((*keys, given.text)):
                cell = names[f"cell {i} {j}"] = Constant(given.name, 0, given.at)
                entry = replace(given, text=text)
                self.assign_value(cell, entry, self.parse_value(entry))
                row.append(s.Apply(f"cell {i} {j}"))
            arguments = s.TupleLiteral(tuple(s.Apply(p.name) for p in parameters))
            arms.append((s.Apply("=", (arguments, s.TupleLiteral(tuple(row[:-1])))), row[-1]))
        body = s.Case(tuple(arms), None, at=first.at)
        definition = s.Definition(first.name, parameters, body, at=first.at)
        self.rebind_name(
            replace(first, replaces=True),
            DefinedOperator(definition, self.root.scope.child_scope(names)),
        )

    def apply_replacement(self, given: ConstantAssignment, replaced: Collection[str]) -> None:
        """Apply ``name <- other``. ``replaced`` are the left sides of all replacements."""
        if (symbol := canonical_operator_name(given.text)) in OPERATORS.values():
            left, right = s.Parameter("_0"), s.Parameter("_1")
            body = s.Apply(symbol, (s.Apply(left.name), s.Apply(right.name)), at=given.at)
            infix = s.Definition(given.name, (left, right), body, at=given.at)
            if symbol not in replaced:
                self.rebind_name(given, DefinedOperator(infix, self.root.scope))
                return
        e = self.parse_value(given)
        found: Meaning | None = None
        if isinstance(e, s.Apply) and not e.args and not e.path:
            found = self.rebound.get(e.name) or self.root.scope.find(e.name)
            if isinstance(self.root.scope.find(e.name), DefinedOperator | Constant):
                self.root.library.refuse_name_of_java_operator(e.name, given.at)
            if e.name in replaced or isinstance(found, Variable):
                why = "a variable" if isinstance(found, Variable) else "replaced itself"
                raise invalid_right_side_error(given, why)
            if found is None and e.name not in ("TRUE", "FALSE"):
                close = get_close_matches(e.name, self.root.scope.visible_names(), n=1)
                raise TlaError(
                    f"{given.name} is to be replaced by {e.name}, which is not defined",
                    f"did you mean {close[0]}?" if close else f"define {e.name} in the module",
                    given.at,
                    "TLA111",
                )
        if found is None:
            found = DefinedOperator(s.Definition(given.name, (), e, at=given.at), self.root.scope)
        self.right_sides.append((given, found))
        self.rebind_name(given, found)


def invalid_right_side_error(given: ConstantAssignment, why: str) -> TlaError:
    return TlaError(
        f"{given.name} is to be replaced by {given.text}, which is {why}",
        f"write the final replacement of {given.name} as a definition of the module",
        given.at,
        "TLA111",
    )


def is_operator_definition(defined: DefinedOperator) -> bool:
    """Whether a module's name denotes an operator, and no instance, theorem or assumption."""
    module, definition = defined.scope.module, defined.definition
    is_listed = module is not None and any(each is definition for each in module.definitions)
    return is_listed and not isinstance(definition.body, s.Instance)


def is_valid_cfg_value(e: s.Expr) -> bool:
    """Whether TLC accepts this value in a .cfg, where every name is a model value."""
    if isinstance(e, s.SetLiteral):
        return all(map(is_valid_cfg_value, e.items))
    if isinstance(e, s.Apply) and e.name in STANDARD_SETS:
        return not e.args and not e.path
    return is_literal(e) and not isinstance(e, s.TupleLiteral)


def is_literal(e: s.Expr) -> bool:
    """Whether an expression is a literal value, in which names are model values."""
    match e:
        case s.Number() | s.String():
            return True
        case s.Apply(name, args, path):
            if name == "-.":
                return isinstance(args[0], s.Number)
            return not args and not path and name not in STANDARD_SETS
        case s.SetLiteral(items) | s.TupleLiteral(items):
            return all(map(is_literal, items))
        case _:
            return False


def value_of_literal(e: s.Expr) -> Value:
    match e:
        case s.Number(value) | s.String(value):
            return value
        case s.Apply("-.", (s.Number(value),)):
            return -value
        case s.Apply("TRUE" | "FALSE" as name):
            return name == "TRUE"
        case s.Apply(name):
            return ModelValue.get_or_create(name)
        case s.SetLiteral(items):
            return set_of([value_of_literal(i) for i in items])
        case s.TupleLiteral(items):
            return tuple([value_of_literal(i) for i in items])
        case _:
            pass
    raise AssertionError(e)


def list_nullary_names(e: s.Expr) -> Iterator[str]:
    """Yield the names without arguments, including bound ones, which their binders shadow."""
    return (x.name for x in applications_in(e) if not x.args and x.name.isidentifier())
