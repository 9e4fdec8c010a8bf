"""What a name stands for, and where: the scopes of a module, of its operators and quantifiers."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span
from . import syntax as s

__all__ = [
    "Computed",
    "Constant",
    "Defined",
    "Local",
    "Meaning",
    "Native",
    "Parameterised",
    "Scope",
    "Substituted",
    "Variable",
]


@dataclass(eq=False, slots=True)
class Variable:
    """A state variable; ``index`` is its place in a state."""

    name: str
    index: int
    at: Span


@dataclass(eq=False, slots=True)
class Constant:
    """A declared constant. ``value`` is what the configuration gives it: a value, or, if it takes
    arguments, a Python function."""

    name: str
    arity: int
    at: Span
    value: Any = None
    bound: bool = False


@dataclass(eq=False, slots=True)
class Defined:
    """A definition, read in the scope where it stands."""

    definition: s.Definition
    scope: Scope


@dataclass(eq=False, slots=True)
class Native:
    """An operator of a standard module. One with ``arity`` 0 is a value. Not every release of the
    module exports a ``tentative`` one, so it gives way to another definition of the name."""

    name: str
    function: Callable[..., Any]
    arity: int
    tentative: bool = False


@dataclass(eq=False, slots=True)
class Substituted:
    """A name that stands for an expression of another scope, as after INSTANCE ... WITH."""

    expression: s.Expr
    scope: Scope


@dataclass(eq=False, slots=True)
class Parameterised:
    """A parameter of an operator while a level is determined: it may be anything."""

    arity: int


@dataclass(eq=False, slots=True)
class Local:
    """A name bound in the Python code around it. ``takes`` says that it is an operator."""

    code: str
    takes: bool = False


@dataclass(eq=False, slots=True)
class Computed:
    """A definition or argument whose value in ``frame`` the Python name ``code`` holds; elsewhere
    it has to be computed anew. ``later`` says that the name must be called for it."""

    code: str
    expression: s.Expr
    scope: Scope
    frame: object
    later: bool = False


Meaning = Variable | Constant | Defined | Native | Substituted | Parameterised | Local | Computed


@dataclass(eq=False, slots=True)
class Scope:
    """Names with their meanings, and the scope around them. ``module`` is set for that of one;
    then ``exported`` is what others see of it, ``declared`` its constants and variables,
    ``variables`` the latter alone, and ``context`` what the instances around it substitute, by the
    identity of each declaration."""

    names: dict[str, Meaning] = field(default_factory=dict)
    outer: Scope | None = None
    module: s.Module | None = None
    exported: dict[str, Meaning] = field(default_factory=dict)
    declared: set[str] = field(default_factory=set)
    context: dict[int, Meaning] = field(default_factory=dict)
    variables: set[str] = field(default_factory=set)

    def find(self, name: str) -> Meaning | None:
        scope: Scope | None = self
        while scope is not None:
            found = scope.names.get(name)
            if found is not None:
                return found
            scope = scope.outer
        return None

    def inside(self, names: Mapping[str, Meaning]) -> Scope:
        return Scope(dict(names), self)

    @property
    def home(self) -> Scope:
        """The scope of the module that this one is in."""
        return self if self.module is not None or self.outer is None else self.outer.home

    @property
    def local(self) -> bool:
        """Whether some name here is bound in the Python code around, so that no definition made
        here can stand by itself."""
        scope: Scope | None = self
        while scope is not None:
            if scope.module is None and any(
                isinstance(m, Local | Computed) for m in scope.names.values()
            ):
                return True
            scope = scope.outer
        return False

    def known(self) -> list[str]:
        """All names, for suggestions."""
        found: list[str] = []
        scope: Scope | None = self
        while scope is not None:
            found += scope.names
            scope = scope.outer
        return found
