"""Find a short sampled run that breaks a fact of the theorem."""

from __future__ import annotations

from .history import History
from .runs import Run, Step

__all__ = ["find_refuting_run"]


def find_refuting_run(history: History, fact: str) -> Run | None:
    """Return a run whose last step breaks the fact, with only the steps that it depends on."""
    cut = filter(None, (_cut(history, fact, x) for x in history.subject.runs))
    shrunk = (_shrink(history, fact, x) for x in sorted(cut, key=lambda x: len(x.steps))[:10])
    return min(shrunk, key=lambda x: len(x.steps), default=None)


def _cut(history: History, fact: str, run: Run) -> Run | None:
    with run.universe:
        for count, (_, state) in enumerate(history.replay(run), 1):
            if not getattr(state, fact)():
                return run._replace(steps=run.steps[:count])
    return None


def _shrink(history: History, fact: str, run: Run) -> Run:
    for i in reversed(range(len(run.steps))):
        if i < len(run.steps):
            run = _cut(history, fact, run._replace(steps=_without(run, i))) or run
    return run


def _without(run: Run, left_out: int) -> list[Step]:
    """Leave out a step, the later ones of its node, and all that these have caused."""
    kept, stopped = [*run.steps[:left_out]], {run.steps[left_out].node}
    sent = [x for step in kept for x in step.sends]
    for step in run.steps[left_out:]:
        if step.handler.message and (step.sender, step.node, step.input) not in sent:
            stopped.add(step.node)
        if step.node not in stopped:
            kept.append(step)
            sent += step.sends
    return kept
