"""The step program for handlers that are not compiled: tables, which Python fills.

A row has the number of the node's local state in :mod:`...nodes`, and a box for each column. The
outcomes of an event in a local state are asked of :class:`..python_steps.PythonSteps` once.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...native.step import layout as at
from ...native.step.heap import copy, fail, pair
from ...native.step.host import announce, send
from ...native.step.layout import M
from . import memory as mem
from .containers import find_slot
from .records import Items, StepOutcome

if TYPE_CHECKING:
    from ...native.step.generated import ask_python


def ask(question: int, first: int, second: int) -> int:
    """Call Python. If that is interrupted, its result has no meaning."""
    M[mem.IS_ANSWERED] = False
    answer = ask_python(question, first, second)
    if not M[mem.IS_ANSWERED]:
        M[at.STATUS] = at.ABORTED
    return 0 if M[at.STATUS] else answer


def look_up(question: int, node: int, argument: int) -> int:
    """Return Python's answer about a node's local state, which is asked only once."""
    local = M[M[at.ROWS] + node * M[at.ROW_WIDTH] + mem.ROW_LOCAL]
    slot = find_slot(mem.KEY_OF_ANSWER, pair(local << 1 | question, argument), True)
    if M[at.STATUS]:
        return 0
    if not M[slot]:
        M[slot] = 1 + ask(question, local, argument)
    return M[slot] - 1


def take_step(event: int) -> int:
    if event >> at.ACTION_SHIFT & at.ACTION_MASK == at.TICK:
        return ask(mem.ASK_TICK, event >> at.PAYLOAD_SHIFT, M[at.DRAW])
    node = event & at.NODE_MASK
    outcomes = look_up(mem.ASK_OUTCOMES, node, event)
    outcome = Items(outcomes)[0]
    if Items(outcomes).size > 1 or (outcome and not StepOutcome(outcome).is_local):
        outcome = ask(mem.ASK_CHOICE, outcomes, M[at.DRAW])
    if not outcome:
        return fail(at.DISABLED)
    M[at.DRAW] = StepOutcome(outcome).number
    copy(StepOutcome(outcome).row, M[at.ROWS] + node * M[at.ROW_WIDTH], M[at.ROW_WIDTH])
    sends = StepOutcome(outcome).sends
    for i in range(Items(sends).size):
        message = Items(sends)[i]
        send(node, message & at.NODE_MASK, message >> at.PAYLOAD_SHIFT)
    boxes = StepOutcome(outcome).boxes
    for i in range(Items(boxes).size):
        announce(Items(boxes)[i])
    return fail(StepOutcome(outcome).status)


def admit_step(event: int) -> int:
    if event >> at.ACTION_SHIFT & at.ACTION_MASK != at.TICK:
        ask(mem.ASK_ADMISSION, M[at.DRAW], 0)
    return 0


def judge_state() -> int:
    return ask(mem.ASK_VERDICT, 0, 0)


def query(question: int, node: int) -> int:
    return look_up(mem.ASK_QUERY, node, question)
