"""Find a short conjunction that separates one row of bits from all others (a hitting set).

These functions serve :mod:`...induction.inference.separation`. A *row* has one bit for each atom,
in ``width`` words. A *cube* is a set of atoms with the values that they have in the *target* row.
It separates the target if every other row differs from the target in one of those atoms.

* ``atoms``: 10 words for each atom: its predicate, cost, arity and variables. Cheap ones are first.
* ``layout``: 10 words for each predicate: its first column, and the stride of each argument.
* ``columns``: ``words`` words for each ground atom, one bit per state. Column 0 marks the states.
* ``bindings``: 8 words for each assignment of elements to the variables.
* ``cube``: its size, its cost, the most atoms and the cost bound; then 8 atoms, and 16 spare words.
  Word 28 counts the rows that are read. From word 32 on it marks the atoms not to use, and from 64
  on those of which it may have one.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .generated import Memory
    from .intrinsics import ctz, ld, lshr, mod, popcount, sto, wmul


def ground_atom_column(
    layout: Memory, atoms: Memory, atom: int, bindings: Memory, which: int
) -> int:
    """Return the column of an atom under one binding."""
    at = 10 * ld(atoms, 10 * atom)
    column = ld(layout, at)
    i = 0
    while i < ld(atoms, 10 * atom + 2):
        element = ld(bindings, 8 * which + ld(atoms, 10 * atom + 3 + i))
        i = i + 1
        column = column + element * ld(layout, at + i)
    return column


def write_atom_row(
    columns: Memory,
    words: int,
    state: int,
    layout: Memory,
    atoms: Memory,
    count: int,
    bindings: Memory,
    which: int,
    rows: Memory,
    row: int,
) -> int:
    """Write the values of ``count`` atoms in a state, under one binding, as a row."""
    width = (count + 63) >> 6
    atom = 0
    bits = 0
    while atom < count:
        column = ground_atom_column(layout, atoms, atom, bindings, which)
        if lshr(ld(columns, column * words + (state >> 6)), state & 63) & 1:
            bits = bits | wmul(1 << (atom & 31), 1 << (atom & 32))
        if atom & 63 == 63 or atom == count - 1:
            sto(rows, row * width + (atom >> 6), bits)
            bits = 0
        atom = atom + 1
    return 0


def write_target_state_rows(
    columns: Memory,
    layout: Memory,
    atoms: Memory,
    count: int,
    bindings: Memory,
    many: int,
    rows: Memory,
) -> int:
    """Write a row for each binding of the only state in ``columns``."""
    which = 0
    while which < many:
        write_atom_row(columns, 1, 0, layout, atoms, count, bindings, which, rows, which)
        which = which + 1
    return 0


def add_rows_satisfying_cube(
    columns: Memory,
    words: int,
    layout: Memory,
    atoms: Memory,
    count: int,
    bindings: Memory,
    many: int,
    cube: Memory,
    target: Memory,
    rows: Memory,
    row: int,
) -> int:
    """Append up to four rows of states in which the cube is true; return the new number of rows."""
    end = row + 4
    tried = 0
    while tried < many and row < end:
        which = mod(tried + 7 * end, many)
        tried = tried + 1
        state = find_state_under_binding(
            columns, words, layout, atoms, bindings, which, cube, target, row * 7919
        )
        if state >= 0:
            write_atom_row(columns, words, state, layout, atoms, count, bindings, which, rows, row)
            row = row + 1
    return row


def find_state_satisfying_cube(
    columns: Memory,
    words: int,
    layout: Memory,
    atoms: Memory,
    bindings: Memory,
    many: int,
    cube: Memory,
    target: Memory,
    seed: int,
) -> int:
    """Return a state in which the cube is true under some binding; -1 if there is none."""
    state = -1
    tried = 0
    while tried < many and state < 0:
        state = find_state_under_binding(
            columns,
            words,
            layout,
            atoms,
            bindings,
            mod(seed + tried, many),
            cube,
            target,
            seed >> 8,
        )
        tried = tried + 1
    return state


def find_state_under_binding(
    columns: Memory,
    words: int,
    layout: Memory,
    atoms: Memory,
    bindings: Memory,
    which: int,
    cube: Memory,
    target: Memory,
    seed: int,
) -> int:
    """Return a state in which the cube is true under one binding; -1 if there is none."""
    size = ld(cube, 0)
    i = 0
    while i < size:
        atom = ld(cube, 4 + i)
        sto(cube, 12 + i, words * ground_atom_column(layout, atoms, atom, bindings, which))
        sto(cube, 20 + i, (lshr(ld(target, atom >> 6), atom & 63) & 1) - 1)
        i = i + 1
    word = mod(seed, words)
    left = words
    while left:
        bits = ld(columns, word)
        i = 0
        while bits and i < size:
            bits = bits & (ld(columns, ld(cube, 12 + i) + word) ^ ld(cube, 20 + i))
            i = i + 1
        if bits:
            skipped = seed >> 12 & 63
            if lshr(bits, skipped):
                return 64 * word + skipped + ctz(lshr(bits, skipped))
            return 64 * word + ctz(bits)
        left = left - 1
        word = word + 1 if word + 1 < words else 0
    return -1


def find_separating_cube(
    atoms: Memory,
    count: int,
    rows: Memory,
    many: int,
    target: Memory,
    cube: Memory,
    diffs: Memory,
    lists: Memory,
    masks: Memory,
) -> int:
    """Find a cube within the limits in ``cube`` that is false in all rows; 0 if there is none."""
    width = (count + 63) >> 6
    i = 0
    while i < 66:
        sto(masks, i, 0)
        i = i + 1
    row = 0
    while row < many:  # a counting sort, by distance from the target
        distance = 0
        w = 0
        while w < width:
            bits = ld(rows, row * width + w) ^ ld(target, w)
            sto(diffs, row * width + w, bits)
            distance = distance + popcount(bits)
            w = w + 1
        if distance == 0:
            return 0
        distance = min(distance, 64)
        sto(lists, many + row, distance)
        sto(masks, distance + 1, ld(masks, distance + 1) + 1)
        row = row + 1
    i = 1
    while i < 66:
        sto(masks, i, ld(masks, i) + ld(masks, i - 1))
        i = i + 1
    row = 0
    while row < many:
        distance = ld(lists, many + row)
        sto(lists, ld(masks, distance), row * width)
        sto(masks, distance, ld(masks, distance) + 1)
        row = row + 1
    w = 0
    while w < width:
        sto(masks, w, ld(cube, 32 + w) ^ -1)
        w = w + 1
    return extend_cube_by_backtracking(atoms, width, cube, diffs, lists, masks, 0, many, 0, 0)


def extend_cube_by_backtracking(
    atoms: Memory,
    width: int,
    cube: Memory,
    diffs: Memory,
    lists: Memory,
    masks: Memory,
    first: int,
    end: int,
    depth: int,
    cost: int,
) -> int:
    """Branch on the atoms in which the nearest of the rows ``lists[first:end]`` differs."""
    if first == end:
        sto(cube, 0, depth)
        sto(cube, 1, cost)
        return 1
    if depth == ld(cube, 2):
        return 0
    sto(cube, 28, ld(cube, 28) + 4 * (end - first))
    allowed = depth * width
    nearest = 0
    least = 1 << 30
    i = first
    while i < end and i < first + 32:
        distance = 0
        w = 0
        while w < width:
            distance = distance + popcount(ld(diffs, ld(lists, i) + w) & ld(masks, allowed + w))
            w = w + 1
        if distance < least:
            least = distance
            nearest = ld(lists, i)
        i = i + 1
    w = 0
    while w < width:
        bits = ld(diffs, nearest + w) & ld(masks, allowed + w)
        while bits:
            bit = bits & wmul(bits, -1)
            atom = 64 * w + ctz(bits)
            bits = bits ^ bit
            more = cost + ld(atoms, 10 * atom + 1)
            if more >= ld(cube, 3):
                return 0
            sto(cube, 4 + depth, atom)
            sto(masks, allowed + w, ld(masks, allowed + w) ^ bit)
            v = 0
            while v < width:
                rivals = ld(cube, 64 + v) if ld(cube, 64 + w) & bit else 0
                sto(masks, allowed + width + v, ld(masks, allowed + v) & (rivals ^ -1))
                v = v + 1
            if depth + 2 == ld(cube, 2):
                if choose_last_cube_atom(
                    atoms, width, cube, diffs, lists, masks, first, end, depth + 1, more
                ):
                    return 1
                continue
            stop = end
            i = first
            while i < end:
                sto(lists, stop, ld(lists, i))
                stop = stop + (ld(diffs, ld(lists, i) + w) & bit == 0)
                i = i + 1
            if extend_cube_by_backtracking(
                atoms, width, cube, diffs, lists, masks, end, stop, depth + 1, more
            ):
                return 1
        w = w + 1
    return 0


def choose_last_cube_atom(
    atoms: Memory,
    width: int,
    cube: Memory,
    diffs: Memory,
    lists: Memory,
    masks: Memory,
    first: int,
    end: int,
    depth: int,
    cost: int,
) -> int:
    """Choose the last atom: one in which all rows differ that agree in the atom before it."""
    before = ld(cube, 3 + depth)
    allowed = depth * width
    size = depth
    while first < end:
        sto(cube, 28, ld(cube, 28) + 1)
        row = ld(lists, first)
        first = first + 1
        if lshr(ld(diffs, row + (before >> 6)), before & 63) & 1:
            continue
        size = depth + 1
        some = 0
        w = 0
        while w < width:
            bits = ld(masks, allowed + w) & ld(diffs, row + w)
            sto(masks, allowed + w, bits)
            some = some | bits
            w = w + 1
        if some == 0:
            return 0
    if size > depth:
        w = 0
        while ld(masks, allowed + w) == 0:
            w = w + 1
        atom = 64 * w + ctz(ld(masks, allowed + w))
        cost = cost + ld(atoms, 10 * atom + 1)
        sto(cube, 4 + depth, atom)
    sto(cube, 0, size)
    sto(cube, 1, cost)
    return cost < ld(cube, 3)
