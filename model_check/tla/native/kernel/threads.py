"""Threads that wait in the kernel for a task. Their locks are CPython's, which every system has."""

from __future__ import annotations

from . import layout as at
from .words import div, invoke, ld


def chief(m: int) -> int:
    """The first thread."""
    return m & -at.HEAP


def place_of(m: int) -> int:
    return div(m - chief(m), at.THREAD)


def acquire(m: int, lock: int) -> None:
    """Most waits are shorter than falling asleep and waking up."""
    if ld(m, at.THREADS) > 1:
        tries = 0
        while not invoke(ld(m, at.ACQUIRE), lock, tries > ld(m, at.SPINS)) & 1:
            tries += 1


def release(m: int, lock: int) -> None:
    if ld(m, at.THREADS) > 1:
        invoke(ld(m, at.UNLOCK), lock, 0)


def serve(m: int) -> None:
    """Do each TASK, until there is none."""
    while True:
        acquire(m, ld(m, at.START))
        if not ld(m, at.TASK):
            return
        invoke(ld(m, at.TASK), m, 0)
        release(m, ld(m, at.FINISH))


def together(m: int) -> None:
    """Let all threads do the TASK. The first has the TURN."""
    for i in range(ld(m, at.THREADS) if ld(m, at.THREADS) > 1 else 0):
        invoke(ld(m, at.ACQUIRE), ld(m + i * at.THREAD, at.TURN), 0)
    release(m, ld(m, at.TURN))
    for i in range(1, ld(m, at.THREADS)):
        release(m, ld(m + i * at.THREAD, at.START))
    if ld(m, at.TASK):
        invoke(ld(m, at.TASK), m, 0)
        for i in range(1, ld(m, at.THREADS)):
            acquire(m, ld(m + i * at.THREAD, at.FINISH))


def await_turn(m: int) -> None:
    """Edges are kept in the order of their states, so then the turn goes round. Else it is for
    whoever comes first, and a thread that is held up delays no other."""
    acquire(m, ld(m if ld(m, at.EDGES) else chief(m), at.TURN))


def pass_turn(m: int) -> None:
    onward = ld(m, at.EDGES) and place_of(m) + 1 < ld(m, at.THREADS)
    release(m, ld(m + at.THREAD if onward else chief(m), at.TURN))
