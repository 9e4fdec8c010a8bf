"""Keep a snapshot for each kind of state, and choose a rare one to continue from.

An archive of outlines has a *cell* for each outline, with the shortest known run to it. The archive
of features has a few runs for each feature.

**Source** A. Ecoffet et al., "First Return, Then Explore" (2021), for outlines. M. Böhme, V.-T.
Pham and A. Roychoudhury, "Coverage-Based Greybox Fuzzing as Markov Chain" (2016), for features.
"""

from __future__ import annotations

from ...native.kernels.intrinsics import ctz, popcount
from ...native.step.heap import allocate, mix
from ...native.step.layout import M
from . import memory as mem
from .choices import below, chance
from .containers import (
    MOST_PRIORITY,
    dequeue,
    enqueue,
    extend_vector,
    find_slot,
    is_unseen,
    least_priority,
    prefetch_slot,
)
from .records import Cell, Feature, Items, Vector
from .state import save, steps_of

LENGTH_WEIGHTS, CHOSEN_LENGTHS = 0x13961, 5
"""From the last digit on: how often a state is chosen, by how far its longest sequence has grown.
Outlines multiply with the length of a log, and few bugs need a long one."""
MOST_CELLS = 2048
"""An archive has at most this many cells for each length, since it could not visit more."""
RIVALS = 4
"""The least visited of this many random cells is chosen."""
VISIT = 5
"""What a visit of a cell or an occurrence of a feature counts. A run that only passes a cell, or
that begins at a feature, counts 1."""
EXHAUSTED, EVEN_IF_EXHAUSTED = 40 * VISIT, 20
"""After this many visits, a cell leaves its turn to a finer outline, except in so many percent."""
REPLACES_EQUAL = 4
"""One in this many runs replaces a run of the same length, so that the details in a cell vary."""
RUNS_PER_FEATURE, COMMON = 4, 100 * VISIT
"""A feature keeps its shortest runs and its latest, until it has occurred this often."""
BASE_COST = 5
"""A run costs its steps and this, so that the very shortest are not chosen all the time."""


def cost_of(snapshot: int) -> int:
    return steps_of(snapshot) + BASE_COST


def cells_of(archive: int, length: int) -> int:
    return mem.ARCHIVES + archive * mem.ARCHIVE_WORDS + 1 + length * Vector.WORDS


def prefetch_outline(archive: int, outline: int) -> int:
    return prefetch_slot(mem.KEY_OF_OUTLINE, mix(outline, archive) >> 3)


def add_outline(archive: int, length: int, outline: int, weight: int) -> int:
    """Show an archive the current state, and return whether that has made a new cell."""
    lengths = mem.ARCHIVES + archive * mem.ARCHIVE_WORDS
    length = min(length, mem.LENGTHS - 1)
    code = mix(outline, archive)
    has_room = Vector(cells_of(archive, length)).size < MOST_CELLS
    has_room = has_room and popcount(M[lengths] & (1 << length) - 1) < CHOSEN_LENGTHS
    slot = find_slot(mem.KEY_OF_OUTLINE, code >> 3, has_room)
    cell = M[slot]
    if cell:
        Cell(cell).visits += 1
        known = Cell(cell).steps
        if M[mem.STEPS] < known or (M[mem.STEPS] == known and not below(REPLACES_EQUAL)):
            Cell(cell).snapshot = save()
            Cell(cell).steps = M[mem.STEPS]
        return 0
    if has_room or is_unseen(code):
        M[mem.LAST_NEW_ROUND] = M[mem.ROUNDS]
    cell = allocate(Cell.WORDS) if has_room else 0
    if not cell or not extend_vector(cells_of(archive, length), cell):
        return 0
    M[slot] = cell
    M[lengths] |= 1 << length
    Cell(cell).snapshot = save()
    Cell(cell).steps = M[mem.STEPS]
    Cell(cell).weight = weight
    return 1


def choose_length(lengths: int) -> int:
    """Return one of the least lengths in a mask, by ``LENGTH_WEIGHTS``."""
    total = 0
    for i in range(min(popcount(lengths), CHOSEN_LENGTHS)):
        total += LENGTH_WEIGHTS >> 4 * i & 15
    left = below(total)
    weights = LENGTH_WEIGHTS
    while left >= weights & 15:
        left -= weights & 15
        weights >>= 4
        lengths &= lengths - 1
    return ctz(lengths)


def effort_of(cell: int) -> int:
    return (Cell(cell).visits + VISIT) * (Cell(cell).steps + BASE_COST)


def choose_by_outline(archive: int) -> int:
    """Return the snapshot of a cell that has had little effort for its weight, or 0."""
    cells = cells_of(archive, choose_length(M[mem.ARCHIVES + archive * mem.ARCHIVE_WORDS]))
    best = M[Vector(cells).first + below(Vector(cells).size)]
    for _ in range(RIVALS - 1):
        cell = M[Vector(cells).first + below(Vector(cells).size)]
        if effort_of(cell) * Cell(best).weight < effort_of(best) * Cell(cell).weight:
            best = cell
    Cell(best).visits += VISIT
    if Cell(best).visits < EXHAUSTED or chance(EVEN_IF_EXHAUSTED):
        return Cell(best).snapshot
    return 0


def occurrences_of(code: int) -> int:
    return Feature(M[find_slot(mem.KEY_OF_FEATURE, code >> 3, False)]).count


def keep_run(runs: int) -> int:
    """Add the current run to a sorted list, in place of the longest if the list is full."""
    snapshot = save()
    M[runs] = min(M[runs] + 1, RUNS_PER_FEATURE)
    place = runs + M[runs]
    while place > runs + 1 and steps_of(M[place - 1]) > M[mem.STEPS]:
        M[place] = M[place - 1]
        place -= 1
    M[place] = snapshot
    return 0


def count_feature(code: int) -> int:
    slot = find_slot(mem.KEY_OF_FEATURE, code >> 3, True)
    if not M[slot]:
        M[slot] = allocate(Feature.WORDS + RUNS_PER_FEATURE)
        if not M[slot]:
            return 0
        enqueue(mem.RARE_FEATURES, 0, M[slot])
    feature = M[slot]
    Feature(feature).count += VISIT
    if Feature(feature).count < COMMON:
        keep_run(Feature(feature).runs)
    return 0


def choose_by_feature() -> int:
    """Return a run of the feature that was seen and chosen least, or 0. The priorities in the queue
    are brought up to date only at its front."""
    while M[mem.RARE_FEATURES]:
        known = least_priority(mem.RARE_FEATURES)
        feature = dequeue(mem.RARE_FEATURES)
        runs = Feature(feature).runs
        priority = min(Feature(feature).count * cost_of(Items(runs)[0]), MOST_PRIORITY)
        enqueue(mem.RARE_FEATURES, priority, feature)
        if priority <= known:
            Feature(feature).count += 1
            return Items(runs)[below(Items(runs).size)]
    return 0
