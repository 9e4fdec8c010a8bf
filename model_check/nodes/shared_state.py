"""Find the code and the objects that all nodes of a model share, and watch them for changes.

Real nodes are processes, and each has its own globals, class attributes, default arguments and
caches. The nodes of a model have one copy, which is right only as long as it stays constant.
"""

from __future__ import annotations

import dis
import importlib
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from enum import Enum
from functools import cached_property, lru_cache, partialmethod, singledispatchmethod, wraps
from operator import is_not
from types import CellType, FunctionType, ModuleType
from typing import Any

from ...spec.lang.bytecode import list_named_operations
from ...spec.lang.callees import is_user_function, names_in
from ...spec.lang.nodes.description import is_layer
from ...spec.lang.nodes.life_cycle import is_user_module, nested_hints
from ...spec.lang.nodes.objects import Saved, find_difference, find_path, reachable_objects
from ...spec.lang.nodes.shapes import Instance, Leaf, shape_of
from ...spec.lang.source import restore_asserts
from ...spec.lang.values import Sort

__all__ = ["SharedState"]

CACHE: Any = type(lru_cache(print))
WRAPPERS = (property, staticmethod, classmethod, cached_property, partialmethod)
STORES = frozenset(f"{x}_{y}" for x in ("STORE", "DELETE") for y in ("GLOBAL", "ATTR"))
CONTAINERS = (list, dict, set)
PARTS_PER_CALL = 500
"""Larger constants are compared with their first values after only some of the calls."""
NOT_STATE = frozenset({"_abc_impl", "_field_defaults", "__annotate__", "__annotate_func__"})
"""What Python adds to a class. Since 3.14, a function computes the annotations, and its closure has
the live namespace of the class."""
_ABSENT = object()


class _Namespace:
    """The variables of a module or class, as they were at first."""

    def __init__(self, owner: Any) -> None:
        self.owner = owner
        self.live: Mapping[str, Any] = owner if type(owner) is dict else vars(owner)
        self.prefix = f"{owner.__name__}." if isinstance(owner, type) else ""
        self.reached: set[str] = set()
        self.saved: dict[str, Any] = {}

    def has_changed(self, name: str) -> bool:
        old, new = self.saved.get(name, _ABSENT), self.live.get(name, _ABSENT)
        if old is new or name.startswith("__") or isinstance(new, ModuleType):
            return False
        shape = shape_of(type(new))
        return shape is None or shape.has_identity or find_difference(old, new) is not None

    def describe_change(self, name: str) -> str:
        return f"assigns {self.prefix}{name}" if self.prefix else f"assigns the global `{name}`"

    def assign(self, name: str, value: Any) -> None:
        if type(self.owner) is dict:
            self.owner[name] = value
            if value is _ABSENT:
                del self.owner[name]
        elif value is _ABSENT:
            delattr(self.owner, name)
        else:
            setattr(self.owner, name, value)


class SharedState:
    """All that some classes and named constants reach, through the names in their code."""

    def __init__(self, classes: tuple[type, ...], constants: Mapping[str, Any]) -> None:
        self.functions: list[FunctionType] = []
        self.objects: dict[int, Any] = {}
        """Those with an identity, by ``id``."""
        self.names: set[str] = set()
        """The globals and attributes that the functions name."""
        self._roots = list(constants.items())
        self._spaces: dict[int, _Namespace] = {}
        self._modules: list[_Namespace] = []
        self._assigned: set[str] = set()
        self._caches: dict[int, Any] = {}
        self._saved: list[Saved] = []
        self._likely: list[Saved] = []
        self._live: list[Any] = []  # further containers, which one == compares with their copies
        self._copies: list[Any] = []
        self._variables: list[tuple[_Namespace, str]] = []
        self._period = self._calls = 1
        self._seen: dict[int, Any] = {}
        self._add(*classes, *constants.values())

    # --------------------------------------------------------------------------------- finding
    def _add(self, *roots: Any) -> None:
        work = list(roots)
        while work:
            for value in work:  # the list grows during iteration
                if id(value) not in self._seen:
                    self._seen[id(value)] = value
                    work += self._visit(value)
            work = [x for space in self._modules for x in self._reach(space, self.names)]

    def _space(self, owner: Any) -> _Namespace:
        if id(owner) not in self._spaces:
            self._spaces[id(owner)] = _Namespace(owner)
        return self._spaces[id(owner)]

    def _reach(self, space: _Namespace, names: set[str]) -> Iterator[Any]:
        for name in sorted((space.live.keys() & names) - space.reached):
            value = space.live[name]
            if not name.endswith("__") or isinstance(value, (FunctionType, *WRAPPERS)):
                space.reached.add(name)
                self._roots.append((space.prefix + name, value))
                yield value

    def _visit(self, value: Any) -> Iterator[Any]:
        cls: Any = type(value)
        if issubclass(cls, type):
            yield from self._visit_class(value)
        elif issubclass(cls, ModuleType):
            if is_user_module(value.__name__):
                self._modules.append(self._space(vars(value)))
        elif issubclass(cls, (*WRAPPERS, singledispatchmethod)):
            yield from (getattr(value, x, None) for x in ("fget", "fset", "__func__", "func"))
            yield getattr(value, "dispatcher", None)
        elif cls is CACHE:
            if is_user_function(value.__wrapped__):
                self._caches[id(value)] = self._make_watched_cache(value)
                yield value.__wrapped__
        elif cls is FunctionType:
            self.objects[id(value)] = value
            yield from self._visit_function(value)
        elif not isinstance(shape := shape_of(cls), Leaf):
            if shape is None or shape.has_identity:
                self.objects[id(value)] = value
            yield from (cls, *Saved(value).parts)
        elif issubclass(cls, Enum):
            yield from (cls, *vars(value).values())

    def _visit_class(self, cls: type) -> Iterator[Any]:
        if is_user_module(cls.__module__) and not is_layer(cls) and not issubclass(cls, Sort):
            names = {*vars(cls)} - NOT_STATE
            if issubclass(cls, Enum):
                names = {x for x in names if not x.endswith("_") or x.endswith("__")}
                yield from cls
            yield from self._reach(self._space(cls), names)
            yield from (*cls.__bases__, type(cls), *nested_hints(cls))

    def _visit_function(self, function: FunctionType) -> Iterator[Any]:
        if not is_user_module(function.__globals__.get("__name__", "")):
            yield getattr(function, "__wrapped__", None)
            yield from getattr(function, "registry", {}).values()  # of singledispatch
            return
        restore_asserts(function)
        yield from Saved(function).parts
        names = set(names_in(function.__code__))
        if is_user_function(function):
            self.functions.append(function)
            self.names |= names
            for operation, name in list_named_operations(function.__code__):
                if operation == "IMPORT_NAME":
                    yield _import_early(name, function)
                elif operation == "STORE_GLOBAL" or (
                    operation in STORES and function.__name__ != "__init__"
                ):
                    self._assigned.add(name)
        yield from self._reach(self._space(function.__globals__), names)

    def _make_watched_cache(self, cached: Any) -> Any:
        """Return a like cache whose results count as shared, as that of a singleton is."""

        @wraps(cached.__wrapped__)
        def compute(*given: Any, **named: Any) -> Any:
            result = cached.__wrapped__(*given, **named)
            for x in reachable_objects([result]):
                if (
                    id(x) not in self.objects
                    and (shape := shape_of(type(x)))
                    and shape.has_identity
                ):
                    self._roots.append((f"{cached.__name__}()", result))
                    self.objects[id(x)] = x
                    self._saved.append(saved := Saved(x))
                    self._likely.append(saved)
            return result

        return lru_cache(**cached.cache_parameters())(compute)

    def watch_class(self, cls: type) -> None:
        """Also watch the attributes of a class that stands for one of the user's."""
        self._space(cls).saved = dict(vars(cls))

    @contextmanager
    def replacing_members(self, cls: type, members: Mapping[str, object]) -> Iterator[None]:
        """Inside the block, a class has other members, and that counts as no change."""
        if id(cls) not in self._spaces:
            self.watch_class(cls)
        space = self._space(cls)

        def assign(values: Mapping[str, object]) -> None:
            for name, value in values.items():
                space.assign(name, value)
            space.saved = {k: x for k, x in {**space.saved, **values}.items() if x is not _ABSENT}

        before = {x: space.live.get(x, _ABSENT) for x in members}
        try:
            assign(members)
            yield
        finally:
            assign(before)

    @property
    def reached(self) -> list[Any]:
        """All that the code can reach by names."""
        return [*self._seen.values()]

    def path_to(self, value: object) -> str:
        paths = (find_path({name: root}, value) for name, root in self._roots)
        return min(filter(None, paths), key=len, default=f"a {type(value).__name__}")

    def _describe_change(self, value: object) -> str:
        verb = "uses an iterator," if isinstance(value, Iterator) else "changes"
        return f"{verb} `{self.path_to(value)}`"

    def has(self, value: object) -> bool:
        return id(value) in self._seen

    # -------------------------------------------------------------------------------- watching
    @contextmanager
    def watching(self, replace: Callable[[Any], Any]) -> Iterator[None]:
        """Inside the block, let each shared place hold the substitute of its value."""

        def substitute(value: Any) -> Any:
            return self._caches.get(id(value)) or replace(value)

        with ExitStack() as stack:
            for space in self._spaces.values():
                for name in space.reached.intersection(space.live):
                    if (new := substitute(old := space.live[name])) is not old:
                        stack.callback(space.assign, name, old)
                        space.assign(name, new)
            for saved in map(Saved, self.objects.values()):
                if type(saved.value) is not FunctionType:
                    if any(map(is_not, parts := [*map(substitute, saved.parts)], saved.parts)):
                        stack.callback(saved.restore)
                        saved.restore(parts)
            for function in self.objects.values():
                if type(function) is FunctionType and (given := function.__defaults__):
                    stack.callback(setattr, function, "__defaults__", given)
                    function.__defaults__ = tuple(map(substitute, given))
            self._save()
            stack.callback(self.reset)
            yield

    def _save(self) -> None:
        self._saved = [Saved(x) for x in self.objects.values() if shape_of(type(x)) is not None]
        has_nonlocal = any(map(_assigns_nonlocal, self.functions))
        constant = (FunctionType,) if has_nonlocal else (FunctionType, CellType)
        functions = [x for x in self.objects.values() if type(x) is FunctionType]
        incidental = {id(x.__kwdefaults__) for x in functions}
        incidental |= {id(vars(x)) for x in functions if self._assigned.isdisjoint(vars(x))}
        self._likely = [
            x
            for x in self._saved
            if type(x.value) not in constant and id(x.value) not in incidental
        ]
        records = (x for x in self._seen.values() if isinstance(shape_of(type(x)), Instance))
        self._saved += [Saved(x) for x in records if id(x) not in self.objects]  # frozen ones
        for space in self._spaces.values():
            space.saved = dict(space.live)
        self._live = [x.value for x in self._likely if type(x.value) in CONTAINERS]
        self._likely = [x for x in self._likely if type(x.value) not in CONTAINERS]
        self._copies = [x.copy() for x in self._live]
        self._variables = [
            (space, name)
            for space in self._spaces.values()
            for name in sorted(self._assigned.intersection(space.live))
            if not hasattr(type(space.live[name]), "__get__")
            and name not in space.live.get("__dataclass_fields__", ())
        ]
        size = sum(20 + len(x.parts) for x in self._likely) + sum(map(len, self._live))
        self._period = 1 + size // PARTS_PER_CALL

    def find_likely_change(self) -> str | None:
        """Like :meth:`find_change`, but quick: it looks at containers and assigned variables."""
        for space, name in self._variables:
            if space.live.get(name) is not space.saved[name] and space.has_changed(name):
                return space.describe_change(name)
        self._calls += 1
        if self._calls % self._period == 0:
            for saved in self._likely if self._live == self._copies else self._saved:
                if saved.has_changed():
                    return self._describe_change(saved.value)
        return None

    def _list_changed_variables(self) -> Iterator[tuple[_Namespace, str]]:
        for space in self._spaces.values():
            live, saved = space.live, space.saved
            if len(live) != len(saved) or any(map(is_not, live.values(), saved.values())):
                yield from ((space, x) for x in sorted({*live, *saved}) if space.has_changed(x))

    def find_change(self) -> str | None:
        """Say what a node does that has changed something since the watch began."""
        for space, name in self._list_changed_variables():
            return space.describe_change(name)
        return next((self._describe_change(x.value) for x in self._saved if x.has_changed()), None)

    def reset(self) -> None:
        """Undo all changes, as in a new process."""
        for space, name in self._list_changed_variables():
            space.assign(name, space.saved.get(name, _ABSENT))
        if [x for x in self._saved if x.has_changed() and not x.restore()]:
            self._save()


def _assigns_nonlocal(function: FunctionType) -> bool:
    return bool(function.__closure__) and any(
        x.opname == "STORE_DEREF" for x in dis.get_instructions(function)
    )


def _import_early(name: str, function: FunctionType) -> ModuleType | None:
    """Return a module that a function imports, so that it is watched from the first call on.
    An installed library may name modules that it never needs, and those are left alone."""
    package = function.__globals__.get("__package__")
    for whole in (name, f"{package}.{name}".rstrip(".")) if package else (name,):
        if whole in sys.modules or "-packages" not in function.__code__.co_filename:
            with suppress(Exception):
                return importlib.import_module(whole)
    return None
