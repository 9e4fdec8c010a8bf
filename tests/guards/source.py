"""The guards of the trusted base: each `if` or `elif` statement of its source."""

import ast
import itertools
import random
from typing import NamedTuple

from ..affected import ROOT

AREAS = {
    "front end": ("model_check/frontend",),
    "first-order backend": ("model_check/backends/fol",),
    "obligations": ("model_check/induction/obligations",),
    "runner": ("model_check/runs/plans", "model_check/runs/stages"),
    "contract": ("spec/lang/contract",),
    "discovery": ("model_check/discovery",),
}
TRANSLATED = {"spec/lang/contract/clauses.py"}
"""The front end refuses a method that differs from its file, so any test would seem to catch a
mutant of these. Edit them by hand instead."""


class Guard(NamedTuple):
    """``name`` is FILE:LINE. If one of ``lines`` runs, the guard was true."""

    name: str
    condition: str
    lines: tuple[str, ...]


def list_guards(area):
    for path in sorted(x for folder in AREAS[area] for x in (ROOT / folder).rglob("*.py")):
        file = path.relative_to(ROOT).as_posix()
        if file in TRANSLATED:
            continue
        nodes = (x for x in ast.walk(ast.parse(path.read_bytes())) if isinstance(x, ast.If))
        for node in sorted(nodes, key=lambda x: x.lineno):
            if (condition := ast.unparse(node.test)) != "TYPE_CHECKING":
                lines = range(node.body[0].lineno, node.body[-1].end_lineno + 1)
                yield Guard(f"{file}:{node.lineno}", condition, tuple(f"{file}:{x}" for x in lines))


def list_all_guards():
    return [x for area in AREAS for x in list_guards(area)]


def draw_guards(seed):
    """Return all guards in a random order, in which the areas take turns."""
    rng, areas = random.Random(seed), [list(list_guards(x)) for x in AREAS]
    for guards in areas:
        rng.shuffle(guards)
    return [x for turn in itertools.zip_longest(*areas) for x in turn if x]
