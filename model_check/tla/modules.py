"""Modules and what they are made of: those EXTENDed, those of which there is an INSTANCE.

A module is sought inside the modules around it, then beside the file, then among ours: the standard
modules, and ``standard/`` with those that are written in TLA+.
"""

from __future__ import annotations

import inspect
import math
from collections.abc import Mapping
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from ...spec.lang.errors import Span, UsageError
from ..files import text_of
from . import syntax as s
from .errors import TlaError
from .evaluate.library import EXTENDS, MODULES
from .evaluate.natives import OPERATORS
from .names import Constant, Defined, Meaning, Native, Scope, Substituted, Variable
from .parse import parse

__all__ = ["Library", "Root", "read_file"]

STANDARD = Path(__file__).parent / "standard"
OURS_FIRST = ("Naturals", "Integers", "Reals", "Sequences", "FiniteSets", "TLC", "Bags", "TLAPS")
"""These are built in whatever stands beside the file, as they are for TLC."""


def read_file(path: Path) -> str:
    """**Errors** UsageError, also for what is no text."""
    return text_of(path).replace("\r\n", "\n").replace("\r", "\n")


def natives(name: str) -> dict[str, Meaning]:
    """The operators of a built-in module, the same objects each time."""
    if name not in _NATIVES:
        found: dict[str, Meaning] = {}
        for other in EXTENDS.get(name, ()):
            found.update(natives(other))
        for op, function in MODULES[name].items():
            found[op] = Native(op, function, arity_of(function))
        _NATIVES[name] = found
    return _NATIVES[name]


_NATIVES: dict[str, dict[str, Meaning]] = {}


def arity_of(function: Any) -> int:
    """Without asking for the signature where that is slow."""
    if inspect.isfunction(function) and not vars(function):  # which may give it another
        return function.__code__.co_argcount - len(function.__defaults__ or ())
    if inspect.isclass(function) and not inspect.isfunction(function.__init__):
        return 0
    if function in (sum, math.prod):
        return 1
    try:
        parameters = inspect.signature(function).parameters.values()
    except ValueError:  # of C, such as sum
        return 1
    return sum(p.default is p.empty and p.kind is not p.VAR_POSITIONAL for p in parameters)


EVERYWHERE: dict[str, Meaning] = {
    name: Native(name, function, arity_of(function)) for name, function in OPERATORS.items()
}


class Library:
    """Finds and reads modules, each once."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.read: dict[str, s.Module] = {}
        self.files: list[str] = []

    def load(self, path: Path) -> s.Module:
        """The first module of a file; others in it are known from then on."""
        module, *others = parse(read_file(path), str(path))
        self.files.append(str(path))
        for other in others:
            self.read.setdefault(other.name, other)
        return module

    def module(self, name: str, at: Span | None) -> s.Module | None:
        """The module of this name; None if it is built in."""
        if name in OURS_FIRST:
            return None
        if name not in self.read:
            places = (self.folder / f"{name}.tla", STANDARD / f"{name}.tla")
            path = next((p for p in places if p.is_file()), None)
            if path is None:
                if name in MODULES:
                    return None
                beside = [p.stem for p in self.folder.glob("*.tla")]
                close = get_close_matches(name, [*beside, *MODULES], n=1)
                raise TlaError(
                    f"there is no module {name}",
                    f"did you mean {close[0]}?" if close else f"put {name}.tla beside the file",
                    at,
                    "TLA102",
                )
            self.read[name] = self.load(path)
        return self.read[name]


class Root:
    """A module with all that it extends and instantiates, ready to be given constants."""

    def __init__(self, path: Path) -> None:
        if not path.is_file():
            raise UsageError(f"there is no file {path}")
        self.library = Library(path.parent)
        self.module = self.library.load(path)
        self.library.read[self.module.name] = self.module
        self.variables: list[Variable] = []
        self.constants: dict[str, Constant] = {}
        self.replaced: dict[int, Meaning] = {}
        self.hidden: dict[int, list[Meaning]] = {}
        self.replaced_in: dict[tuple[str, str], Meaning] = {}
        self.everywhere: dict[str, list[Scope]] = {}
        self.assumptions: list[tuple[str, s.Expr, Scope]] = []
        self.scopes: dict[str, Scope] = {}
        self.scope = self.elaborate(self.module, None, {}, {})

    # --------------------------------------------------------------------------- scopes
    def elaborate(
        self,
        module: s.Module,
        given: Mapping[str, Meaning] | None,
        together: dict[str, Scope],
        inner: Mapping[str, s.Module],
    ) -> Scope:
        """The scope of a module. ``given`` has what an INSTANCE puts for its constants and
        variables; ``together`` are the modules that share them, since one extends the other."""
        if module.name in together:
            return together[module.name]
        scope = Scope(dict(EVERYWHERE), None, module)
        together[module.name] = scope
        self.everywhere.setdefault(module.name, []).append(scope)
        if given is None:
            self.scopes[module.name] = scope
        inner = {**inner, **{m.name: m for m in module.modules}}
        for name in module.extends:
            other = self.extended(name, given, together, inner, module.at)
            self.bring(scope, other.exported)
            scope.declared |= other.declared
        for constant in module.constants:
            scope.names[constant.name] = self.constant(constant, given)
        for variable in module.variables:
            scope.names[variable.name] = self.variable(variable, given)
        scope.declared |= {d.name for d in (*module.constants, *module.variables)}
        scope.exported = {k: v for k, v in scope.names.items() if k not in EVERYWHERE}
        for instance, local in module.instances:
            found = self.instance(instance, scope, inner)
            self.bring(scope, found)
            if not local:
                scope.exported.update(found)
        for definition in module.definitions:
            made = Defined(definition, scope)
            scope.names[definition.name] = made
            if not definition.local:
                scope.exported[definition.name] = made
        for name, claim in (*module.assumptions, *module.theorems):
            if name and name not in scope.names:
                made = Defined(s.Definition(name, (), claim, at=claim.at), scope)
                scope.names[name] = scope.exported[name] = made
        for (where, name), meaning in self.replaced_in.items():
            if where == module.name and name in scope.names:
                self.replaced[id(scope.names[name])] = meaning
        if given is None:
            self.assumptions += [(name, e, scope) for name, e in module.assumptions]
        return scope

    def bring(self, scope: Scope, names: Mapping[str, Meaning]) -> None:
        """A definition may come twice, by EXTENDS and by INSTANCE; one copy is then ``hidden``."""
        for name, new in names.items():
            old = scope.names.get(name)
            if isinstance(old, Defined) and isinstance(new, Defined) and old is not new:
                if old.definition is new.definition:
                    self.hidden.setdefault(id(new), []).append(old)
        scope.names.update(names)

    def extended(
        self,
        name: str,
        given: Mapping[str, Meaning] | None,
        together: dict[str, Scope],
        inner: Mapping[str, s.Module],
        at: Span | None,
    ) -> Scope:
        module = inner.get(name) or self.library.module(name, at)
        if module is None:
            return Scope(exported=natives(name))
        return self.elaborate(module, given, together, inner)

    def constant(self, declared: s.Parameter, given: Mapping[str, Meaning] | None) -> Meaning:
        if given is not None:
            return given[declared.name]
        if declared.name not in self.constants:
            made = Constant(declared.name, declared.arity, declared.at)
            self.constants[declared.name] = made
        return self.constants[declared.name]

    def variable(self, declared: s.Parameter, given: Mapping[str, Meaning] | None) -> Meaning:
        if given is not None:
            return given[declared.name]
        made = Variable(declared.name, len(self.variables), declared.at)
        self.variables.append(made)
        return made

    # ------------------------------------------------------------------------- instances
    def instance(
        self, instance: s.Instance, scope: Scope, inner: Mapping[str, s.Module] | None = None
    ) -> dict[str, Meaning]:
        """What a module defines, with expressions of ``scope`` for its constants and variables."""
        inner = self.around(scope) if inner is None else inner
        module = inner.get(instance.module) or self.library.module(instance.module, instance.at)
        if module is None:
            return dict(natives(instance.module))
        given = _Given(scope, {n: Substituted(e, scope) for n, e in instance.substitutions})
        made = self.elaborate(module, given, {}, inner)
        return {k: v for k, v in made.exported.items() if k not in made.declared}

    def around(self, scope: Scope) -> dict[str, s.Module]:
        found: dict[str, s.Module] = {}
        at: Scope | None = scope
        while at is not None:
            if at.module is not None:
                found.update({m.name: m for m in at.module.modules})
            at = at.outer
        return found

    def replace(self, old: Meaning, new: Meaning) -> None:
        """Put something else for a meaning, and for the copies that it hides."""
        if self.replaced.get(id(old)) is not new:
            self.replaced[id(old)] = new
            for copy in self.hidden.get(id(old), ()):
                self.replace(copy, new)

    def replace_in(self, module: str, name: str, meaning: Meaning) -> bool:
        """Put something else for a name of one module, wherever there is an instance of it; whether
        it has such a name."""
        scopes = self.everywhere.get(module, [])
        for scope in scopes:
            if name in scope.names:
                self.replaced[id(scope.names[name])] = meaning
        self.replaced_in[module, name] = meaning
        return any(name in scope.names for scope in scopes) or not scopes

    def resolve(self, meaning: Meaning) -> Meaning:
        """What the configuration has put in its place."""
        return self.replaced.get(id(meaning), meaning)


class _Given(dict[str, Meaning]):
    """The substitutions of an instance; what they leave out is the name itself, seen outside."""

    def __init__(self, scope: Scope, substitutions: Mapping[str, Meaning]) -> None:
        super().__init__(substitutions)
        self.scope = scope

    def __missing__(self, name: str) -> Meaning:
        found = self[name] = Substituted(s.Apply(name), self.scope)
        return found
