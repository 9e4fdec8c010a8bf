"""Run each handler as a transaction on fields that are any graph of objects, as plain Python does.

:mod:`.transactions` is faster, but keeps a tree of the declared classes. Code that the front end
does not accept, or whose fields share an object across steps, is checked with its sharing and its
exact classes. So it gets this module instead, as soon as that makes a difference. Each step then
looks at every mutable object of the node.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from operator import is_
from typing import Any, NamedTuple, Union

from ....model_check.observed.logs.typed_json import (
    MAPPINGS,
    SETS,
    TypedJson,
    field_types,
    split_type,
)
from ....spec.lang.nodes.objects import Saved
from ....spec.lang.nodes.shapes import describe_class, shape_of
from .patches import Differ, Edit, alternative_of
from .schema import reachable_types
from .transactions import defeats_patches
from .tree_check import has_declared_class, is_constant_type, typed_parts

__all__ = ["ObjectFields", "require_restorable"]


class _Image(NamedTuple):
    """A live object, and a copy that nothing changes, with the parts of that copy."""

    live: Any
    layout: Any
    parts: Sequence[Any]
    copy: Any


def _are_constant(parts: Sequence[Any]) -> bool:
    return all(map(is_constant_type, set[Any](map(type, parts))))


class ObjectFields:
    """The fields of one node. **Errors** ValueError if a restart would not restore one."""

    def __init__(self, node: Any, durable: Mapping[str, Any], codec: TypedJson) -> None:
        self.node, self.durable = node, durable
        self._differ = Differ(codec, trusts_equality=False)
        self._whole = {
            x for x, kind in durable.items() if any(map(defeats_patches, reachable_types([kind])))
        }
        self._saved: list[Saved] = []
        self._images: dict[int, _Image] = {}
        self.last_field = ""
        self._stored = self._copy_durable_fields()

    @contextmanager
    def step(self) -> Iterator[None]:
        """Afterwards call :meth:`commit` or :meth:`undo`."""
        queue, self._saved = [self.node], []
        seen = {id(self.node)}
        for value in queue:  # the list grows during iteration
            self._saved.append(saved := Saved(value))
            for part in () if _are_constant(saved.parts) else saved.parts:
                if id(part) not in seen and not _are_constant([part]):
                    seen.add(id(part))
                    queue.append(part)
        yield

    def undo(self) -> None:
        """Restore the state before the step. **Errors** ValueError if an object forbids it."""
        for saved in reversed(self._saved):
            if not saved.restore():
                name = describe_class(type(saved.value))
                raise ValueError(f"the change of a {name} cannot be undone; call require() first")

    def commit(self) -> list[Edit]:
        """Return the step's edits of the durable fields."""
        before, self._stored, edits = self._stored, self._copy_durable_fields(), list[Edit]()
        for name, kind in self.durable.items():
            self.last_field, old, new = name, before[name], self._stored[name]
            if name not in self._whole:
                edits += self._differ.between(old, new, kind, (name,))
            elif new is not old:
                edits.append(((name,), "put", self._differ.encode(new, kind)))
        return edits

    def _copy_durable_fields(self) -> dict[str, Any]:
        """Return copies that share their unchanged parts with the previous ones."""
        earlier, images = self._images, dict[int, _Image]()

        def copy(value: Any) -> Any:
            if _are_constant([value]) or (shape := shape_of(type(value))) is None:
                return value
            layout, parts = shape.split(value)
            parts = parts if _are_constant(parts) else [*map(copy, parts)]
            old = images.get(id(value)) or earlier.get(id(value))
            is_alike = old and (old.layout, len(old.parts)) == (layout, len(parts))
            if not (old and is_alike and all(map(is_, old.parts, parts))):
                old = _Image(value, layout, parts, shape.make(layout, parts))
            images[id(value)] = old
            return old.copy

        copies = {}
        for name, kind in self.durable.items():
            self.last_field, value = name, getattr(self.node, name)
            require_restorable(value, kind, name)
            copies[name] = copy(value)
        self._images = images
        return copies


def require_restorable(value: Any, kind: Any, field: str) -> None:
    """**Errors** ValueError if the store would give back a part of a value as another class."""
    kind = alternative_of(value, kind)
    cls = split_type(kind)[0]
    if is_constant_type(kind) or cls is Union or cls in SETS:
        return
    if not isinstance(value, MAPPINGS if cls in MAPPINGS else cls):
        return  # its encoding reports that
    if not has_declared_class(value, kind):
        names = field_types(kind) or ()
        extra = [x for x in getattr(value, "__dict__", ()) if x not in names]
        what = f"the attribute {extra[0]} of" if extra else "the class or the settings of"
        raise ValueError(
            f"a restart would lose {what} the {type(value).__name__} in {field}; store a plain "
            f"{cls.__name__}, with only the parts that its type declares"
        )
    for part, its in typed_parts(value, kind):
        require_restorable(part, its, field)
