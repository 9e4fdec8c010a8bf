"""Add to the player's data what only a second run of the handlers tells: the code that ran in each
step, and the step in which a variant's change is decisive."""

from __future__ import annotations

import inspect
import textwrap
from collections.abc import Sequence
from pathlib import Path
from types import CodeType

from ....spec.lang.errors import shown_path
from ..cause import find_cause_in_run, find_first_harm
from ..handler_replay import trace_step
from ..node_run import NodeRun
from .trace_data import TraceData, format_file

__all__ = ["add_node_run"]


def add_node_run(story: TraceData, run: NodeRun) -> None:
    """A step whose handler cannot run again keeps the text of that handler."""
    if (cause := find_cause_in_run(run)) and (harm := find_first_harm(run, cause)).step:
        story["cause"] = {"step": harm.step, "text": harm.describe()}
    for number, moment in enumerate(story["moments"][1:], start=1):
        moment["caption"] = run.summarise_step(number)
        step, me = run.behaviour.steps[number - 1], run.node_of(number)
        if run.universe is None or me is None:
            continue
        with run.universe:
            ran = trace_step(
                step.action, step.arguments, run.nodes[number - 1], run.nodes[number][me]
            )
        marked = {(x.subject, x.file) for x in run.departures[number]}
        change = run.change_of([me])
        changed = {x.own.__code__ for x in change.list_overrides().values()} if change else set()
        # The changed methods come first, and then the others in the order of their calls.
        codes = sorted(
            ran, key=lambda x: ((x.co_name, x.co_filename) not in marked, x not in changed)
        )
        try:
            text, lit = _quote(codes, ran)
        except OSError:  # typed in, not read from a file
            continue
        if codes:
            moment["rule"] = key = " ".join(f"{x.co_qualname}:{x.co_firstlineno}" for x in codes)
            moment["ran"] = lit
            place = f"{format_file(shown_path(codes[0].co_filename))}:{codes[0].co_firstlineno}"
            story["rules"][key] = {"place": place, "text": text, "summary": ""}


def _quote(codes: Sequence[CodeType], ran: dict[CodeType, set[int]]) -> tuple[str, list[int]]:
    """Return the text of some methods, and the indices of its lines that ran."""
    lines, lit = list[str](), list[int]()
    for code in codes:
        source, first = inspect.getsourcelines(code)
        lines += ["", f"# {Path(code.co_filename).name}:{first}"] if lines else []
        lit += [len(lines) + x - first for x in sorted(ran[code]) if 0 < x - first < len(source)]
        lines += textwrap.dedent("".join(source)).removesuffix("\n").split("\n")
    return "\n".join(lines), lit
