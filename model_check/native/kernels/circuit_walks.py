"""Evaluate a circuit on 64 states at once, and take 64 random walks on it.

These functions serve :mod:`...induction.inference.simulation`. Each bit of a word is a *lane*.

* ``gates``: its length, the number of inputs; then for each gate its arity and its literals.
* ``values``: a word for the constant false, for each input, and for each gate.
* ``states``: frames of one word that marks the lanes in use, and a word for each input.
* ``steps``: 5 words for each step: its guard, action, level, and the range of its ``changes``.
* ``changes``: pairs of an input's place in a frame and the literal of its new value.
* ``lanes``: the random state; from 64 on each lane's level; from 128 on 3 words for each lane and
  action: its weight, the number of enabled steps, and one of those.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .generated import Memory
    from .intrinsics import ctz, ld, lshr, sto, wmul


def literal_word(values: Memory, literal: int) -> int:
    """Return the value of a literal in each lane."""
    return ld(values, literal >> 1) ^ (0 - (literal & 1))


def copy_frame(source: Memory, first: int, target: Memory, to: int, size: int) -> int:
    """Copy ``size`` words."""
    i = 0
    while i < size:
        sto(target, to + i, ld(source, first + i))
        i = i + 1
    return 0


def evaluate_gates(gates: Memory, values: Memory, states: Memory, frame: int) -> int:
    """Compute every gate for the states of one frame."""
    gate = ld(gates, 1) + 1
    copy_frame(states, frame * gate, values, 0, gate)
    sto(values, 0, 0)
    size = ld(gates, 0)
    at = 2
    while at < size:
        end = at + 1 + ld(gates, at)
        bits = literal_word(values, ld(gates, at + 1)) & literal_word(values, ld(gates, at + 2))
        at = at + 3
        while at < end and bits:
            bits = bits & literal_word(values, ld(gates, at))
            at = at + 1
        at = end
        sto(values, gate, bits)
        gate = gate + 1
    return 0


def write_output_columns(
    gates: Memory,
    values: Memory,
    states: Memory,
    frames: int,
    outputs: Memory,
    count: int,
    columns: Memory,
    words: int,
) -> int:
    """Write the lanes in use and then each output as columns."""
    frame = 0
    while frame < frames:
        present = ld(states, frame * (ld(gates, 1) + 1))
        sto(columns, frame, present)
        if present:
            evaluate_gates(gates, values, states, frame)
            i = 0
            while i < count:
                bits = literal_word(values, ld(outputs, i)) & present
                i = i + 1
                sto(columns, i * words + frame, bits)
        frame = frame + 1
    return 0


def copy_lane(states: Memory, position: int, size: int, target: Memory, to: int) -> int:
    """Copy one state to an unused position of ``target``."""
    bit = wmul(1 << (to & 31), 1 << (to & 32))
    first = (to >> 6) * size
    i = 0
    while i < size:
        if lshr(ld(states, (position >> 6) * size + i), position & 63) & 1:
            sto(target, first + i, ld(target, first + i) | bit)
        i = i + 1
    return 0


def draw_below(lanes: Memory, limit: int) -> int:
    """Return a random number, from a multiplicative congruential generator."""
    state = wmul(ld(lanes, 0), 6364136223846793005)
    sto(lanes, 0, state)
    return lshr(state, 36) * limit >> 28


def offer_step(values: Memory, steps: Memory, step: int, changes: Memory, anyway: int) -> int:
    """Return the lanes in which a step is enabled, and either changes the state or ``anyway``."""
    who = literal_word(values, ld(steps, 5 * step))
    changed = anyway
    at = ld(steps, 5 * step + 3)
    while who and at < ld(steps, 5 * step + 4):
        changed = changed | ld(values, ld(changes, at)) ^ literal_word(values, ld(changes, at + 1))
        at = at + 2
    return who & changed


def choose_step(lanes: Memory, lane: int, actions: int) -> int:
    """Choose an enabled action by its weight, and return its step; -1 if there is none."""
    chosen = -1
    total = 0
    action = 0
    while action < actions:
        at = 128 + 3 * (lane * actions + action)
        if ld(lanes, at) == 0 or draw_below(lanes, 32) == 0:
            sto(lanes, at, 1 << min(2 * draw_below(lanes, 4), 5))
        if ld(lanes, at + 1):
            total = total + ld(lanes, at)
            if draw_below(lanes, total) < ld(lanes, at):
                chosen = ld(lanes, at + 2)
            sto(lanes, at + 1, 0)
        action = action + 1
    if chosen < 0 or draw_below(lanes, 10) == 0:
        sto(lanes, 64 + lane, ld(lanes, 64 + lane) + 1)
    return chosen


def walk_frames(
    gates: Memory,
    values: Memory,
    steps: Memory,
    count: int,
    changes: Memory,
    actions: int,
    lanes: Memory,
    states: Memory,
    frame: int,
    last: int,
    taken: Memory,
    anyway: int,
) -> int:
    """Fill the frames after ``frame`` up to ``last``, and note each lane's step in ``taken``."""
    size = ld(gates, 1) + 1
    alive = ld(states, frame * size)
    while frame < last:
        evaluate_gates(gates, values, states, frame)
        frame = frame + 1
        copy_frame(values, 0, states, frame * size, size)
        step = 0
        while step < count:
            who = offer_step(values, steps, step, changes, anyway) & alive
            while who:
                lane = ctz(who)
                who = who ^ (who & wmul(who, -1))
                if ld(steps, 5 * step + 2) <= ld(lanes, 64 + lane):
                    at = 128 + 3 * (lane * actions + ld(steps, 5 * step + 1))
                    sto(lanes, at + 1, ld(lanes, at + 1) + 1)
                    if draw_below(lanes, ld(lanes, at + 1)) == 0:
                        sto(lanes, at + 2, step)
            step = step + 1
        lane = 0
        while lane < 64:
            step = choose_step(lanes, lane, actions)
            sto(taken, 64 * frame + lane, step + 1)
            if step >= 0:
                bit = wmul(1 << (lane & 31), 1 << (lane & 32))
                sto(states, frame * size, ld(states, frame * size) | bit)
                at = ld(steps, 5 * step + 3)
                while at < ld(steps, 5 * step + 4):
                    place = frame * size + ld(changes, at)
                    flips = ld(states, place) ^ literal_word(values, ld(changes, at + 1))
                    sto(states, place, ld(states, place) ^ (flips & bit))
                    at = at + 2
            lane = lane + 1
    return 0


def mark_novel_states(columns: Memory, frames: int, count: int, seen: Memory, marks: Memory) -> int:
    """Mark one state for each pair of the ``count`` columns after the first that is true together
    and not yet ``seen``. The words after the marks are scratch. Return the number of words read."""
    read = 0
    frame = 0
    while frame < frames:
        end = frames
        i = 0
        while i < count:
            if ld(columns, (i + 1) * frames + frame):
                sto(marks, end, i)
                end = end + 1
            i = i + 1
        read = read + count + ((end - frames) * (end - frames) >> 1)
        at = frames
        while at < end:
            i = ld(marks, at)
            bits = ld(columns, (i + 1) * frames + frame)
            other = at
            while other < end:
                j = ld(marks, other)
                if ld(seen, i * count + j) == 0:
                    both = bits & ld(columns, (j + 1) * frames + frame)
                    if both:
                        sto(seen, i * count + j, 1)
                        if both & ld(marks, frame) == 0:
                            sto(marks, frame, ld(marks, frame) | (both & wmul(both, -1)))
                other = other + 1
            at = at + 1
        frame = frame + 1
    return read
