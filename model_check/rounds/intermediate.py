"""Add to a variant the intermediate properties that its base declares in ``COMPANIONS``.

A run that breaks one is a *near miss*. It is no fault, but a good state to search on from.
"""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from typing import Any

from ...spec.lang.errors import SpecError
from ...spec.lang.model import Model
from ...spec.lang.protocol import field_names, methods_of
from ..discovery.companions import companions_of, load_companion
from ..frontend.read import read

__all__ = ["add_intermediate_properties"]


def add_intermediate_properties(model: Model) -> Model | None:
    """Return the same instance of a cluster that has these invariants too, and selects only them.
    None if there are none, or if they do not fit the variant's names and types."""
    variant: Any = model.protocol
    base = next((x for x in variant.__mro__ if companions_of(x).intermediate), None)
    if base is None:
        return None
    declared = load_companion(base, companions_of(base).intermediate or "")
    if base not in getattr(declared, "__mro__", ()):  # a copy of a base
        return None
    added = {x for x in dir(declared) if x[0] != "_"}.difference(dir(base))
    if added & {*dir(variant), *field_names(variant)}:
        return None
    names = [x for x in methods_of(declared, "invariant") if x in added]
    mixed = replace(model, protocol=_mix(declared, variant), properties=names, expect=None)
    try:
        read(mixed.protocol, mixed)
    except SpecError:
        return None
    return mixed


@cache
def _mix(declared: type[Any], variant: type[Any]) -> type[Any]:
    members = {"__module__": variant.__module__, "__qualname__": variant.__qualname__}
    bases = (declared,) if issubclass(declared, variant) else (declared, variant)
    return type(variant.__name__, bases, members)
