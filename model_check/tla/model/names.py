"""Scopes and bindings: what each name denotes in a module, an operator or a quantifier."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from .. import syntax as s

__all__ = [
    "BuiltInOperator",
    "CachedExpression",
    "Constant",
    "DefinedOperator",
    "FormalParameter",
    "LocalBinding",
    "Meaning",
    "Scope",
    "Substitution",
    "Variable",
    "arity",
]


@dataclass(eq=False, slots=True)
class Variable:
    """A state variable; ``index`` is its position in a state."""

    name: str
    index: int
    at: Span


@dataclass(eq=False, slots=True)
class Constant:
    """A declared constant. ``value`` comes from the configuration; for a constant that takes
    arguments it is a Python function."""

    name: str
    arity: int
    at: Span
    value: Any = None
    bound: bool = False


@dataclass(eq=False, slots=True)
class DefinedOperator:
    """A definition together with the scope in which it was written. It is ``tentative``, like a
    :class:`BuiltInOperator`, if a built-in module passes it on."""

    definition: s.Definition
    scope: Scope
    tentative: bool = False


@dataclass(eq=False, slots=True)
class BuiltInOperator:
    """An operator of a built-in module, implemented in Python. With ``arity`` 0 it is a value.

    Only some releases of the module export a ``tentative`` operator, so any other definition of the
    name takes precedence.
    """

    name: str
    function: Callable[..., Any]
    arity: int
    tentative: bool = False


@dataclass(eq=False, slots=True)
class Substitution:
    """A name that stands for an expression in another scope, as after INSTANCE ... WITH."""

    expression: s.Expr
    scope: Scope


@dataclass(eq=False, slots=True)
class FormalParameter:
    """An operator's parameter during level analysis, when its argument is not known."""

    arity: int


@dataclass(eq=False, slots=True)
class LocalBinding:
    """A name bound in the enclosing generated Python code. ``takes`` is true for an operator.
    ``level`` has the flags of the states on which a recursive function or ``@`` depends."""

    code: str
    takes: bool = False
    level: int = 0


@dataclass(eq=False, slots=True)
class CachedExpression:
    """A definition or argument whose value in ``frame`` is held by the Python name ``code``.

    In any other frame it must be evaluated again. If ``later`` is true, ``code`` names a thunk that
    must be called to get the value.
    """

    code: str
    expression: s.Expr
    scope: Scope
    frame: object
    later: bool = False


Meaning = (
    Variable
    | Constant
    | DefinedOperator
    | BuiltInOperator
    | Substitution
    | FormalParameter
    | LocalBinding
    | CachedExpression
)


def arity(meaning: Meaning) -> int:
    if isinstance(meaning, DefinedOperator):
        return len(meaning.definition.parameters)
    return meaning.arity if isinstance(meaning, Constant | BuiltInOperator) else 0


@dataclass(eq=False, slots=True)
class Scope:
    """A mapping from names to meanings, linked to the enclosing scope.

    Only a module's scope has ``module`` set. In that case ``exported`` is what other modules see,
    ``declared`` holds its constants and variables, ``variables`` only the variables, and
    ``context`` the substitutions of the enclosing instances, keyed by the id of each declaration.
    ``modules`` has its inner modules, each with the scope in which it was written.
    """

    names: dict[str, Meaning] = field(default_factory=dict)
    outer: Scope | None = None
    module: s.Module | None = None
    exported: dict[str, Meaning] = field(default_factory=dict)
    declared: set[str] = field(default_factory=set)
    context: dict[int, Meaning] = field(default_factory=dict)
    variables: set[str] = field(default_factory=set)
    modules: dict[str, tuple[s.Module, Scope]] = field(default_factory=dict)

    def find(self, name: str) -> Meaning | None:
        scope: Scope | None = self
        while scope is not None:
            found = scope.names.get(name)
            if found is not None:
                return found
            scope = scope.outer
        return None

    def child_scope(self, names: Mapping[str, Meaning]) -> Scope:
        return Scope(dict(names), self)

    @property
    def module_scope(self) -> Scope:
        """The scope of the enclosing module."""
        return self if self.module is not None or self.outer is None else self.outer.module_scope

    @property
    def enclosing_modules(self) -> list[Scope]:
        """The scope of the enclosing module, after those of the modules in which it is nested."""
        home = self.module_scope
        return [home] if home.outer is None else [*home.outer.enclosing_modules, home]

    @property
    def variable_owners(self) -> dict[str, Scope]:
        """The variables of the enclosing modules, each with the scope of its module."""
        return {name: home for home in self.enclosing_modules for name in sorted(home.variables)}

    def visible_names(self) -> list[str]:
        """List all visible names, for "did you mean" suggestions."""
        found: list[str] = []
        scope: Scope | None = self
        while scope is not None:
            found += scope.names
            scope = scope.outer
        return found
