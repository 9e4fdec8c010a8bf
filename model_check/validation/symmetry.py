"""Validate symmetry reduction: a permuted state must behave like its representative."""

from __future__ import annotations

import random
from collections.abc import Callable

from ..backends.symmetry import Permutation, SymmetryGroup
from ..explore.system import State
from ..ir.nodes import PropertyKind
from .interpreter import InterpreterValidator

__all__ = ["compare_permuted_state"]


def compare_permuted_state(
    validator: InterpreterValidator, symmetry: SymmetryGroup, state: State
) -> None:
    """Compare a random image of an explored state with plain Python. Its successors must be the
    images of the state's own, and the properties must hold there too. **Errors** Disagreement."""
    system = validator.system
    permute = _make_state_permuter(
        validator, symmetry, _random_permutation(symmetry, validator.random)
    )
    image = permute(state)
    if image == state:
        return
    validator.compare_state_and_its_steps(image)
    expected = {(action, permute(target)) for action, _, target in system.successor_tuples(state)}
    found = {(action, target) for action, _, target in system.successor_tuples(image)}
    different = sorted({action for action, _ in expected ^ found})
    if not system.is_within_constraints(image):
        different += [p.name for p in system.spec.properties_of_kind(PropertyKind.CONSTRAINT)]
    for name in different:
        what = f"{name} treats interchangeable elements differently, but the search used symmetry"
        reference = validator.reference
        raise reference.disagreement_error(
            what, reference.protocol_member_span(name), validator.field_values(state)
        )


def _random_permutation(symmetry: SymmetryGroup, chance: random.Random) -> Permutation:
    chosen: dict[str, list[int]] = {}
    for factor in symmetry.factors:
        if factor.members:
            member = chance.choice(factor.members[1:])
            chosen |= {sort.name: list(member[sort.name]) for sort in factor.sorts}
            continue
        (sort,) = factor.sorts
        images = chosen[sort.name] = list(range(symmetry.sort_size(sort)))
        for block in factor.blocks:
            for x, image in zip(block, chance.sample(block, len(block)), strict=True):
                images[x] = image
    permutation = symmetry.try_extend_to_symmetry(chosen)
    assert permutation is not None, "a product of members of the factors is in the group"
    return permutation


def _make_state_permuter(
    validator: InterpreterValidator, symmetry: SymmetryGroup, permutation: Permutation
) -> Callable[[State], State]:
    system = validator.system
    moves = [symmetry.value_permuter(field.sort, permutation) for field in system.spec.fields]

    def permute(state: State) -> State:
        values = zip(moves, validator.field_values(state), strict=True)
        return system.cells.fields_to_cells(
            tuple(v if move is None else move(v) for move, v in values)
        )

    return permute
