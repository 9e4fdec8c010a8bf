"""Let the default of a node's field mention a sort, as in ``members: set[Id] = set(Id)``.

Python evaluates a default when it defines the class, before any model has given the sort a size.
So there the sort has one placeholder for its elements, and the node class replaces the default by a
factory. Only defaults that treat all elements alike get the placeholder.
"""

from __future__ import annotations

import ast
import linecache
from contextlib import suppress
from types import FrameType
from typing import Any, NamedTuple

__all__ = ["EveryElement", "OverSort", "factory_over_sort", "is_default_over_sort"]


class EveryElement(NamedTuple):
    """The placeholder for all elements of a sort."""

    sort: Any


class OverSort(NamedTuple):
    """The factory of a ``set`` or ``frozenset`` of a sort's elements, or of a ``dict`` that maps
    each of them to ``value``."""

    kind: type[Any]
    sort: Any
    value: Any = None

    def __call__(self) -> Any:
        return dict.fromkeys(self.sort, self.value) if self.kind is dict else self.kind(self.sort)


def factory_over_sort(default: Any) -> OverSort | None:
    """Return the factory for a default that has the placeholder, and None for any other."""
    if type(default) in (set, frozenset, dict) and len(default) == 1:
        (only,) = default
        if type(only) is EveryElement:
            value = default[only] if type(default) is dict else None
            return OverSort(type(default), only.sort, value)
    return None


def is_default_over_sort(frame: FrameType) -> bool:
    """Return whether a frame is the body of a node class, and evaluates such a default."""
    if "__qualname__" not in frame.f_locals:
        return False
    with suppress(SyntaxError):
        tree = ast.parse("".join(linecache.getlines(frame.f_code.co_filename, frame.f_globals)))
        for cls in (x for x in ast.walk(tree) if isinstance(x, ast.ClassDef)):
            for field in (x for x in cls.body if isinstance(x, ast.AnnAssign)):
                if field.lineno <= frame.f_lineno <= (field.end_lineno or 0):
                    is_node = any(_is_node_class(x, frame) for x in cls.bases)
                    is_field = "ClassVar" not in ast.unparse(field.annotation)
                    return is_node and is_field and _treats_elements_alike(field.value)
    return False


def _is_node_class(base: ast.expr, frame: FrameType) -> bool:
    def resolve(node: ast.expr) -> Any:
        match node:
            case ast.Subscript(of):
                return resolve(of)
            case ast.Attribute(of, name):
                return getattr(resolve(of), name, None)
            case ast.Name(name):
                outer = frame.f_back.f_locals if frame.f_back else {}
                return outer.get(name, frame.f_globals.get(name))
            case _:
                return None

    return hasattr(resolve(base), "__node__")


def _treats_elements_alike(default: ast.expr | None) -> bool:
    match default:
        case ast.Call(ast.Name("set" | "frozenset"), [ast.Name()], []):
            return True
        case ast.Call(
            ast.Attribute(ast.Name("dict"), "fromkeys"), [ast.Name(), ast.Constant()], []
        ):
            return True
        case ast.DictComp(
            ast.Name(key), ast.Constant(), [ast.comprehension(ast.Name(each), ast.Name(), [])]
        ):
            return key == each
        case _:
            return False
