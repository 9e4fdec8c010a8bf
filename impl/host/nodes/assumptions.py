"""Evaluate a cluster's assumptions for the nodes that ``run`` starts.

A constant of the cluster, such as ``f`` in ``len(Id) == 2 * self.f + 1``, has no value under
``run``, since no node reads it. A proof covers the running nodes if it has some value that fits.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import islice, product
from typing import Any

from ....spec.lang.errors import BallotproofError
from ....spec.lang.model import constants_of
from ....spec.lang.protocol import methods_of
from ....spec.lang.values import Universe
from .node_class import NodeClass

__all__ = ["judge_assumptions"]

MOST_CHOICES = 20_000
"""This many combinations of values are tried, in well under a second."""


def judge_assumptions(code: NodeClass, cluster: Any) -> tuple[list[str], list[str]]:
    """Return the assumptions that are false, and those that raise an error, for the values of the
    constants that leave the fewest."""
    assumptions = methods_of(cluster, "assumption")
    best: tuple[list[str], list[str]] = [], [*assumptions]
    for constants in islice(_choose_constants(code, cluster), MOST_CHOICES if assumptions else 0):
        false, undecided = list[str](), list[str]()
        with Universe(code.universe.elements, constants):
            for name, method in assumptions.items():
                try:
                    if not method(cluster.__new__(cluster)):
                        false.append(name)
                except Exception:
                    undecided.append(name)
        if (len(false + undecided), len(undecided)) < (len(best[0] + best[1]), len(best[1])):
            best = false, undecided
        if best == ([], []):
            break
    return best


def _choose_constants(code: NodeClass, cluster: Any) -> Iterator[dict[str, Any]]:
    """Yield those of the first model, and then others in place of its numbers and truth values."""
    known = dict[str, Any]()
    if model := code.find_model():
        with suppress(BallotproofError):  # a map or a set may fit only the model's size
            sizes = {x: code.sizes.get(x, size) for x, size in model.sizes.items()}
            known |= replace(model, sizes=sizes).universe().constants
        known = {k: x for k, x in model.constants.items() if isinstance(x, int)} | known
    known |= code.universe.constants
    yield known
    given = {x.partition("=")[0] for x in code.overrides.constants}
    fixed = given.union(*map(constants_of, code.classes))
    ranges: dict[object, Any] = {int: range(len(code.ids) + 2), bool: (False, True)}
    free = {
        name: dict.fromkeys([known[name], *values] if name in known else values)
        for name, x in constants_of(cluster).items()
        if name not in fixed and (values := ranges.get(x.annotation()))
    }
    for name, choices in free.items():  # one is usually enough, and there may be many bounds
        yield from (known | {name: x} for x in choices)
    for chosen in product(*free.values()):
        yield known | dict(zip(free, chosen, strict=True))
