"""The symbols of semantic analysis, and the levels of expressions.

**Source** L. Lamport, "Specifying Systems" (2002), section 17.2, for levels; the highest level of
each argument of a built-in operator is SANY's.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import field
from enum import Enum
from functools import cache

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from .. import operator_table as ops
from ..evaluate.built_in_modules import EXTENDS, THEOREMS
from ..operator_table import ACTION, CONSTANT, STANDARD_EXTENDS, STATE, TEMPORAL
from ..syntax import Expr

__all__ = [
    "ACTION",
    "BUILT_IN",
    "CONSTANT",
    "LOWEST",
    "STATE",
    "TEMPORAL",
    "Exports",
    "Level",
    "Symbol",
    "SymbolKind",
    "exports_of_built_in_module",
    "highest_level",
    "make_anonymous_parameter_symbol",
]  # fmt: skip


class SymbolKind(Enum):
    """What a name denotes. The value is its description in a message."""

    CONSTANT = "a constant"
    VARIABLE = "a variable"
    BOUND = "a parameter or bound name"
    OPERATOR = "a definition"
    INSTANCE = "an instance"
    STATEMENT = "an assumption or theorem"
    LABEL = "a label"


@dataclass(frozen=True, slots=True)
class Level:
    """The level of an expression: at least ``value``, and at least the level of whatever is
    substituted for one of ``symbols``."""

    value: int = CONSTANT
    symbols: frozenset[Symbol] = frozenset()

    def substitute(self, given: Mapping[Symbol, Level]) -> Level:
        """Return the level after expressions are substituted for some symbols."""
        if self.symbols.isdisjoint(given):
            return self
        if self.value == CONSTANT and self.symbols == given.keys():  # most built-in operators
            return highest_level(given.values())
        rest = Level(self.value, self.symbols.difference(given))
        return highest_level([rest, *(given[x] for x in self.symbols if x in given)])


LOWEST = Level()


def highest_level(levels: Iterable[Level]) -> Level:
    """Return the level of an expression whose parts have these levels."""
    found = LOWEST
    for level in levels:
        if found.value <= level.value and found.symbols <= level.symbols:
            found = level
        elif level.value > found.value or not level.symbols <= found.symbols:
            found = Level(max(found.value, level.value), found.symbols | level.symbols)
    return found


@dataclass(eq=False, slots=True)
class Symbol:
    """A declared or defined name.

    ``limit`` is the highest level that may replace a parameter, and ``applications`` are the
    argument positions and levels with which an operator parameter is applied. An instance has
    ``members``, whose levels are read through its ``substitutions`` in order. ``home`` is the
    built-in module that defines the name. A ``tentative`` name exists in some releases of that
    module only, so a module may use it or define it. A definition that does so
    ``needs_old_release``. ``pending`` is set from RECURSIVE until the
    definition. ``indices`` is the number of arguments in the definition of a function. A
    parameter ``is_leibniz`` if only its value in the current step matters ("Specifying Systems",
    section 17.8).
    """

    name: str
    kind: SymbolKind
    at: Span | None = None
    parameters: tuple[Symbol, ...] = ()
    level: Level = Level()
    limit: int = TEMPORAL
    applications: list[tuple[int, Level]] = field(default_factory=list)
    members: Exports | None = None
    substitutions: tuple[Mapping[Symbol, Level], ...] = ()
    home: str = ""
    tentative: bool = False
    needs_old_release: bool = False
    pending: bool = False
    indices: int = 0
    is_leibniz: bool = True
    body: Expr | None = None
    labels: dict[str, Symbol] = field(default_factory=dict)

    @property
    def is_assume_prove(self) -> bool:
        return self.kind is SymbolKind.STATEMENT and self.body is None

    @property
    def is_arithmetic(self) -> bool:
        """Whether this is an operator such as ``+``, which no scope of the evaluator contains."""
        return self.home in ("Naturals", "Integers", "Reals") and not self.name.isidentifier()


@dataclass(slots=True)
class Exports:
    """The symbols that a module exports to other modules.

    ``limits`` has the highest level that may replace each constant or variable. The list of names
    is ``incomplete`` if it includes a library of the proof system, whose contents are not known.
    ``modules`` names its inner modules, and those of the modules that it extends.
    """

    symbols: dict[str, Symbol] = field(default_factory=dict)
    limits: dict[Symbol, int] = field(default_factory=dict)
    incomplete: bool = False
    modules: set[str] = field(default_factory=set)

    @property
    def constants_and_variables(self) -> list[Symbol]:
        return [
            x for x in self.symbols.values() if x.kind in (SymbolKind.CONSTANT, SymbolKind.VARIABLE)
        ]


def make_anonymous_parameter_symbol(arity: int = 0, limit: int = TEMPORAL) -> Symbol:
    """Create a parameter without a name."""
    return Symbol("_", SymbolKind.BOUND, parameters=(ANONYMOUS,) * arity, limit=limit)


ANONYMOUS = Symbol("_", SymbolKind.BOUND)


def make_language_operator_symbol(op: ops.Op) -> Symbol:
    """Create a symbol for an operator of TLA+ itself. By default it has its arguments' level."""
    parameters = tuple(make_anonymous_parameter_symbol(x, op.limit) for x in op.arities)
    for parameter in parameters:
        parameter.is_leibniz = op.level is None
    made = Level(CONSTANT, frozenset(parameters)) if op.level is None else Level(op.level)
    return Symbol(op.name, SymbolKind.OPERATOR, parameters=parameters, level=made)


BUILT_IN = {op.name: make_language_operator_symbol(op) for op in ops.OPERATORS[ops.LANGUAGE]}
"""The operators that every module has."""


@cache
def exports_of_built_in_module(name: str) -> Exports:
    """The exports of a standard or community module. Callers must not change them."""
    found = Exports(incomplete=name in THEOREMS)
    standard = name in STANDARD_EXTENDS
    for other in STANDARD_EXTENDS[name] if standard else EXTENDS.get(name, ()):
        inherited = exports_of_built_in_module(other)
        found.incomplete |= inherited.incomplete
        for x in inherited.symbols.values():
            arities = tuple(len(p.parameters) for p in x.parameters)
            found.symbols[x.name] = (
                x if standard else make_library_operator_symbol(x.name, arities, x.home)
            )
    for op in ops.OPERATORS.get(name, ()):
        found.symbols[op.name] = make_library_operator_symbol(
            op.name, op.arities, name, tentative=bool(op.traits & ops.SOME_RELEASES)
        )
    return found


def make_library_operator_symbol(
    name: str, arities: tuple[int, ...], home: str, *, tentative: bool = True
) -> Symbol:
    parameters = tuple(make_anonymous_parameter_symbol(arity) for arity in arities)
    if home in STANDARD_EXTENDS:
        op = ops.facts_of(name)
        for i, parameter in enumerate(parameters):
            parameter.limit = TEMPORAL if i in op.temporal else op.limit
    level = Level(CONSTANT, frozenset(parameters))
    values = Level(CONSTANT, frozenset(x for x in parameters if not x.parameters))
    for operator in parameters:  # it is applied to parts of the other arguments
        operator.applications = [(i, values) for i in range(len(operator.parameters))]
    return Symbol(
        name, SymbolKind.OPERATOR, None, parameters, level, home=home, tentative=tentative
    )
