"""Instantiate modules: import their files once more, with some definitions replaced.

This is a functor application in ML, or ``INSTANCE ... WITH`` in TLA+. Code that is generic in a
type, such as ``Value = bytes``, is checked with a sort in its place. The front end then accepts
only the operations that mean the same on both (``model_check/frontend/analysis/stand_ins.py``), so
the result holds for the real type (parametricity). No text is generated: spans and tracebacks name
the original files.
"""

from __future__ import annotations

import ast
import inspect
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache
from importlib.util import resolve_name
from itertools import count
from types import ModuleType
from typing import Any, NamedTuple

from .diagnostics import Diagnostic
from .errors import Span, SpecError
from .source import RENAMING, called_from, rename_attributes

__all__ = ["Instantiation", "Substitution", "instantiate", "instantiation_of", "instantiations_of"]

_PACKAGE = f"{__name__.rpartition('.lang.')[0]}.instance"
_RECORD = "__instantiation__"
_numbers = count(1)

_Definition = tuple[str, str]
"""The name of a module, and a name that it defines."""


class Substitution(NamedTuple):
    """``value`` stands for ``original``, which ``module`` defines under this ``name``."""

    module: str
    name: str
    original: Any
    value: Any


@dataclass(eq=False)
class Instantiation:
    """All that one module has instantiated, in one call or several."""

    originals: dict[str, ModuleType] = field(default_factory=dict)
    instances: list[ModuleType] = field(default_factory=list)
    substitutions: list[Substitution] = field(default_factory=list)


_BY_CALLER: dict[str, Instantiation] = {}
_BY_INSTANCE: dict[str, Instantiation] = {}


def instantiate(
    *modules: ModuleType,
    without: tuple[str, ...] = (),
    adding: Mapping[str, Any] | None = None,
    replacing: Mapping[ModuleType, Mapping[str, Any]] | None = None,
    renaming: Mapping[str, str] | None = None,
    **bindings: Any,
) -> list[Any]:
    """Return an instance of each module, in which some definitions are replaced.

    ``replacing`` gives the new values by the module that defines them, which need not be among
    ``modules``. A keyword replaces the only definition that the modules know by its name. What a
    module imports by name from an earlier one comes from that one's instance.

    ``without`` names fields and methods that classes lose, such as ``"Receive.now"``. The front end
    refuses to read such a field, which shows that its value does not matter. Without a
    ``__post_init__`` that only validates, the instance accepts more values than the module.

    ``renaming`` gives attributes other names, so that several instances can be bases of one class.

    ``adding`` gives a record a last field, such as ``"Server.choices"``, with a default value. It
    carries inputs that only contracts read.

    **Errors** SpecError if a replaced name has a second definition, if an added field exists, or if
    a substitution or an item of ``without`` or ``adding`` matches nothing.
    """
    values = {(m.__name__, k): x for m, new in (replacing or {}).items() for k, x in new.items()}
    values |= {_find_definition(name, modules): x for name, x in bindings.items()}
    _require_exact(values, modules)
    trees = [ast.parse(inspect.getsource(module)) for module in modules]
    for member in without:
        _remove_member(member, trees)
    added: dict[str, Any] = {}
    for member, default in (adding or {}).items():
        added |= _add_field(member, default, trees)

    caller = sys._getframe(1).f_globals  # pyright: ignore[reportPrivateUsage]  # it is documented
    record = _BY_CALLER[caller["__name__"]] = caller.setdefault(_RECORD, Instantiation())
    for (home, name), value in values.items():
        record.substitutions.append(Substitution(home, name, vars(sys.modules[home])[name], value))
    instances: dict[str, ModuleType] = {}
    for module, tree in zip(modules, trees, strict=True):
        instance = ModuleType(f"{_PACKAGE}_{next(_numbers)}")
        instance.__file__, instance.__package__ = module.__file__, module.__package__
        sys.modules[instance.__name__] = instance  # annotations are resolved through it
        if renaming:
            setattr(instance, RENAMING, renaming)
            rename_attributes(tree, renaming)
        vars(instance).update(added)
        code = compile(tree, inspect.getfile(module), "exec", dont_inherit=True)
        exec(code, vars(instance), _TopLevel(instance, _new_values(module, values, instances)))
        instances[module.__name__] = instance
        record.originals[module.__name__] = module
        record.instances.append(instance)
        _BY_INSTANCE[instance.__name__] = record
    return list(instances.values())


def instantiation_of(definition: object) -> Instantiation | None:
    """Return the instantiation that has made a function or class, or None for an ordinary one."""
    return _BY_INSTANCE.get(getattr(definition, "__module__", ""))


def instantiations_of(protocol: type) -> list[Instantiation]:
    """Return the instantiations made by the modules of a protocol and its bases, or by the modules
    from which those import."""
    names = [cls.__module__ for cls in protocol.__mro__] if _BY_CALLER else []
    for module in filter(None, map(sys.modules.get, tuple(names))):
        for x in vars(module).values():
            if isinstance(x, ModuleType):
                names.append(x.__name__)
            elif inspect.isclass(x) or inspect.isfunction(x):
                names.append(x.__module__)
    found = (table.get(name) for name in names for table in (_BY_CALLER, _BY_INSTANCE))
    return list(dict.fromkeys(filter(None, found)))


class _TopLevel(dict[str, Any]):
    """The namespace of a module's top-level statements, which substitutes what they bind."""

    def __init__(self, module: ModuleType, values: dict[str, Any]) -> None:
        super().__init__()
        self.module, self.new_values = module, values

    def __setitem__(self, name: str, value: Any) -> None:
        setattr(self.module, name, self.new_values.get(name, value))


# ------------------------------------------------------------------------------ name resolution
class _Binder(NamedTuple):
    """A top-level statement that binds a name. ``source`` is what it imports, if it does."""

    name: str
    source: _Definition | None
    span: Span


def _binders_of(module: ModuleType) -> tuple[_Binder, ...]:
    return _find_binders(inspect.getsource(module), inspect.getfile(module), module.__package__)


@cache
def _find_binders(text: str, file: str, package: str | None) -> tuple[_Binder, ...]:
    found: list[_Binder] = []
    nodes: list[ast.AST] = list(ast.parse(text).body)
    for node in nodes:  # the list grows during iteration
        bound: list[tuple[str, _Definition | None]] = []
        match node:
            case ast.ImportFrom(relative, names, level):
                home = resolve_name("." * level + (relative or ""), package)
                for x in names:
                    every = _exported_names(home) if x.name == "*" else [x.name]
                    bound += [(x.asname or name, (home, name)) for name in every]
            case ast.FunctionDef(name) | ast.AsyncFunctionDef(name) | ast.ClassDef(name):
                bound = [(name, None)]
            case ast.Name(name, ast.Store()):
                bound = [(name, None)]
            case ast.alias(name, other):
                bound = [(other or name.partition(".")[0], None)]
            case ast.comprehension() | ast.Lambda():
                pass  # their names are local
            case _:
                nodes += ast.iter_child_nodes(node)
        line, column = getattr(node, "lineno", 1), getattr(node, "col_offset", 0)
        found += [_Binder(*x, Span(file, line, column, line, column + 1)) for x in bound]
    return tuple(sorted(found, key=lambda x: x.span.line))


def _exported_names(home: str) -> list[str]:
    names = vars(sys.modules[home])
    return list(names.get("__all__", (x for x in names if x[0] != "_")))


def _import_chain(module: ModuleType, binder: _Binder) -> list[_Definition]:
    """Follow the imports of a name within the module's package. The last item defines it."""
    if binder.source is None:
        return [(module.__name__, binder.name)]
    chain, root = [binder.source], module.__name__.partition(".")[0]
    while chain[-1][0].partition(".")[0] == root:
        home, name = sys.modules.get(chain[-1][0]), chain[-1][1]
        binders = _binders_of(home) if home is not None and not hasattr(home, "__path__") else ()
        sources = [x.source for x in binders if x.name == name]
        if not sources or sources[-1] is None or sources[-1] in chain:
            break
        chain.append(sources[-1])
    return chain


def _resolve(modules: tuple[ModuleType, ...]) -> Iterator[tuple[_Binder, _Definition]]:
    return ((x, _import_chain(m, x)[-1]) for m in modules for x in _binders_of(m))


def _find_definition(name: str, modules: tuple[ModuleType, ...]) -> _Definition:
    for module in modules:
        for binder in _binders_of(module):
            if binder.name == name:
                return _import_chain(module, binder)[-1]
    raise _matches_nothing(name)


def _require_exact(values: Mapping[_Definition, Any], modules: tuple[ModuleType, ...]) -> None:
    """Require that each definition is used, and that its name means nothing else."""
    if not values:
        return
    homes = {name: home for home, name in values}
    unused, defined = dict(values), set[_Definition]()
    for binder, definition in _resolve(modules):
        is_repeated = binder.source is None and definition in defined
        is_other = definition not in values or definition[1] != binder.name
        if binder.name in homes and (is_repeated or is_other):
            raise _second_definition(binder, homes[binder.name])
        if binder.source is None:
            defined.add(definition)
        unused.pop(definition, None)
    for home, name in unused:
        raise _matches_nothing(f"{home}.{name}")
    for module in modules:  # an alias of a replaced definition must not be rebound either
        binders = _binders_of(module)
        for i, binder in enumerate(binders):
            if (definition := _import_chain(module, binder)[-1]) in values:
                for other in binders[:i] + binders[i + 1 :]:
                    if other.name == binder.name and _import_chain(module, other)[-1] != definition:
                        raise _second_definition(other, definition[0])


def _new_values(
    module: ModuleType, values: Mapping[_Definition, Any], instances: Mapping[str, ModuleType]
) -> dict[str, Any]:
    """Return the names of a module that are replaced, or that come from an earlier instance."""
    found: dict[str, Any] = {}
    for binder in _binders_of(module):
        found.pop(binder.name, None)  # the last binder counts
        for home, name in _import_chain(module, binder):
            if (home, name) in values:
                found[binder.name] = values[home, name]
            elif home in instances and hasattr(instances[home], name):
                found[binder.name] = getattr(instances[home], name)
            else:
                continue
            break
    return found


def _remove_member(member: str, trees: list[ast.Module]) -> None:
    owner, _, name = member.rpartition(".")
    classes = (x for tree in trees for x in tree.body if isinstance(x, ast.ClassDef))
    found = [
        (cls, x)
        for cls in classes
        for x in cls.body
        if owner in ("", cls.name) and _member_name(x) == name
    ]
    if not found:
        raise _matches_nothing(member)
    if len(found) > 1:
        raise Diagnostic.PROOF_REFINEMENT.error(
            called_from(),
            problem=f"leaves out `{member}`, which has {len(found)} definitions",
            fix=f"name each with its class, as in `{found[0][0].name}.{name}`",
        )
    found[0][0].body.remove(found[0][1])


def _add_field(member: str, default: Any, trees: list[ast.Module]) -> dict[str, Any]:
    """Add a field to a class, and return the global names that its declaration uses."""
    owner, _, name = member.rpartition(".")
    classes = (x for tree in trees for x in tree.body if isinstance(x, ast.ClassDef))
    if (cls := next((x for x in classes if x.name == owner), None)) is None:
        raise _matches_nothing(member)
    nodes = (x for tree in trees for x in ast.walk(tree))
    if any(name in (getattr(x, "attr", None), _member_name(x)) for x in nodes):
        raise Diagnostic.PROOF_REFINEMENT.error(
            called_from(),
            problem=f"adds `{member}`, but the code uses that name itself",
            fix="give the added field another name",
        )
    kind, value = f"_{owner}_{name}_type", f"_{owner}_{name}_default"
    (declaration,) = ast.parse(f"{name}: {kind} = {value}").body
    cls.body.append(ast.increment_lineno(declaration, cls.lineno - 1))
    return {kind: type(default), value: default}


def _member_name(statement: ast.AST) -> str | None:
    match statement:
        case ast.FunctionDef(name) | ast.AnnAssign(ast.Name(name)):
            return name
        case _:
            return None


def _second_definition(binder: _Binder, home: str) -> SpecError:
    return Diagnostic.PROOF_REFINEMENT.error(
        binder.span,
        problem=f"replaces `{binder.name}` of {home}, but this is a second definition of that name",
        fix="give it another name, so that the prover reads it",
    )


def _matches_nothing(name: str) -> SpecError:
    return Diagnostic.PROOF_REFINEMENT.error(
        called_from(),
        problem=f"replaces `{name}`, which the code neither defines nor imports",
        fix="correct the name in the call of `instantiate`, or delete the substitution",
    )
