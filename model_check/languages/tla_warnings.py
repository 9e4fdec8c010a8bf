"""Warnings about the parts of a TLA+ configuration that have no effect, or too much."""

from __future__ import annotations

from collections.abc import Iterator

from ..explore.search import Exploration
from ..explore.system import UnusedCodeWarning
from ..tla.model import Model

__all__ = ["warn_of_blocking_constraints", "warn_of_unused_config"]

NO_SYMMETRY = UnusedCodeWarning(
    "--symmetry has no effect, as the configuration has no SYMMETRY",
    advice="for a set S of model values, define `Perms == Permutations(S)` (EXTENDS TLC) and add "
    "`SYMMETRY Perms` to the .cfg",
)


def warn_of_unused_config(model: Model, *, wants_symmetry: bool) -> Iterator[UnusedCodeWarning]:
    if wants_symmetry and not model.symmetry:
        yield NO_SYMMETRY
    if unused := ", ".join(model.unused):
        yield UnusedCodeWarning(f"in the configuration, and not in the module: {unused}")
    yield from map(UnusedCodeWarning, model.root.library.warnings)


def warn_of_blocking_constraints(model: Model, found: Exploration) -> Iterator[UnusedCodeWarning]:
    if found.complete and found.outside and 0 < found.states == found.initial:
        for claim in model.constraints:
            message = f"{claim.name} cuts off every step: only initial states were explored"
            yield UnusedCodeWarning(message, claim.at, "widen it, or no step is checked")
