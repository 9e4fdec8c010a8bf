"""The shipped models as cases of a test, and a small set of them that covers the IR.

``python -m tests.agree.models`` chooses that set anew.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import fields, is_dataclass
from enum import Enum
from pathlib import Path

import pytest

from ballotproof.model_check.discovery.discover import FoundModel, shipped_models
from ballotproof.model_check.frontend.read import read

__all__ = ["cases", "covering", "features_of"]

COVERING = Path(__file__).with_name("covering_models.txt")


def kind_of(found: FoundModel) -> object:
    return found.model.protocol, type(found.model.network), found.model.restarts > 0


def cases(models: Iterable[FoundModel]) -> list[object]:
    """All of them. One that differs from one before it in numbers alone is slow: engines read the
    same protocol, with the same kind of network and of crashes. So is a guided one, whose instance
    is large."""
    seen: set[object] = set()
    made: list[object] = []
    for found in models:
        model = found.model
        kind = kind_of(found)
        marks = [pytest.mark.slow] if kind in seen or model.name.endswith("guided") else []
        made.append(pytest.param(found, id=found.identity, marks=marks))
        seen.add(kind)
    return made


def covering(models: Iterable[FoundModel], *others: str) -> list[FoundModel]:
    """Keep the models that together have every feature of the quick ones, and those named."""
    chosen = {*COVERING.read_text("utf-8").split(), *others}
    return [x for x in models if x.identity in chosen]


def features_of(found: FoundModel) -> set[tuple[object, ...]]:
    """Each pair of a parent and a child in the IR, sorts and operators included, and what the IR
    does not show: the network, the restarts, the sizes and the kind of verdict."""
    model = found.model
    features: set[tuple[object, ...]] = {
        (type(model.network), model.restarts > 0),
        (type(model.expect), *sorted(model.sizes.values())[-1:]),
    }
    seen, stack = set(), [read(model.protocol, model)]
    while stack:
        parent = stack.pop()
        values = [getattr(parent, x.name) for x in fields(parent) if x.compare]
        while values:
            child = values.pop()
            if isinstance(child, tuple):
                values += child
            elif isinstance(child, Enum):
                features.add((type(parent), child))
            elif is_dataclass(type(child)) and ".model_check.ir." in type(child).__module__:
                features.add((type(parent), type(child)))
                if id(child) not in seen:
                    seen.add(id(child))
                    stack.append(child)
    return features


def choose_covering_models() -> list[str]:
    """Greedy set cover."""
    left = {x.identity: features_of(x) for x in shipped_models() if not x.model.slow}
    chosen = []
    while left[best := max(left, key=lambda x: len(left[x]))]:
        chosen.append(best)
        left = {name: features - left[best] for name, features in left.items()}
    return sorted(chosen)


if __name__ == "__main__":
    COVERING.write_text("".join(f"{x}\n" for x in choose_covering_models()), "utf-8")
