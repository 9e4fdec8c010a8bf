"""Explain the failed proof of a core: a run of its code, or else why the solver fails."""

from __future__ import annotations

import linecache
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....spec.lang.errors import shown_path
from ....spec.lang.restriction import contracts_of
from ...answers.terminal import width
from ...answers.text_report import wrap_with_hanging_indent
from ...frontend.read import read_for_proof
from ...induction.candidate_model import CandidateModel
from ...induction.obligations.proof_obligations import (
    VerificationConditions,
    model_without_sort_sizes,
)
from ...ir import nodes as n
from .core_search import CoreRun

__all__ = ["find_handler", "format_candidate_model", "format_core_run"]

MOST_STEPS, MOST_VALUES = 16, 24


def find_handler(conditions: VerificationConditions, action: str) -> n.Function | None:
    """Return the function of a core after which an action of its cluster model is named."""
    proof = conditions.proof
    if not contracts_of(proof.of):
        return None
    every = read_for_proof(model_without_sort_sizes(proof, proof.of)).functions
    # The stand-ins with which `step` is proved have the names of the handlers.
    functions = (f for f in every if not f.span.file.endswith("stages.py"))
    names = (action, f"on_{action}", f"{action}_step", *HANDLERS.get(action, ()))
    # A function gets a number if an action has taken its name.
    plain = [replace(f, name=re.sub(r"_\d+$", "", f.name)) for f in functions if f.result]
    found = [f for name in names for f in plain if f.name == name]
    # A model's helper may have the name of the function that it calls.
    return min(found, key=lambda f: _is_in_proofs(f.span.file), default=None)


HANDLERS = {
    "restart": ("recovered", "recover"),
    "write": ("with_record",),
    **dict.fromkeys(("apply_open", "apply_perform", "apply_close"), ("apply",)),
}
"""The functions for the actions that have other names."""


def _is_in_proofs(file: str) -> bool:
    return bool(re.search(r"[/\\]proofs[/\\]impl[/\\]", file))


def format_core_run(run: CoreRun, handlers: Sequence[str], *, details: bool) -> Iterator[str]:
    """Format a run. Steps in which the first of the ``handlers`` that occurs has run are marked."""
    yield from _wrap(f"a run of the code, with {run.setting}:", "  ")
    numbered = list(enumerate(run.steps, start=1))
    suspect = next((x for x in handlers if any(x in s.returns for s in run.steps)), "")
    marked = [i for i, s in numbered if suspect in s.returns]
    marked = marked if len(marked) < len(numbered) else marked[-1:]
    shown = numbered
    if len(numbered) > MOST_STEPS and not details:
        notable = [x for x in numbered[:-1] if x[1].change or " from s" not in x[1].given]
        shown = [*notable[-MOST_STEPS + 1 :], numbered[-1]]
    for i, s in shown:
        head = f"  {'*' if i in marked else ' '}{i:>3}  "
        text, change = f"{s.server} {s.given}".strip(), f" -> {s.change}" * bool(s.change)
        if not details and len(text) > (room := max(40, width() - len(head + change))):
            text = text[: room - 3] + "..."
        yield head + text + change
    if len(shown) < len(numbered):
        yield f"  --details shows all {len(numbered)} steps"
    what = "the last step breaks this rule" if run.violated == "rule" else run.violated
    yield from _wrap(f"{what}: {run.reason}", "  ")
    if run.raised_at is not None:
        yield from _format_line("it is raised at", *run.raised_at)
    if marked:
        said = f"* the proof fails in {suspect}, which in step {marked[-1]} ends at"
        yield from _format_line(said, *run.steps[marked[-1] - 1].returns[suspect])
    elif run.raised_at is None and (last := run.steps[-1] if run.steps else None):
        if last.handler in last.returns:
            said = f"in the last step, {last.handler} ends at"
            yield from _format_line(said, *last.returns[last.handler])


def _format_line(said: str, file: str, line: int) -> Iterator[str]:
    yield f"  {said} {shown_path(file)}:{line}"
    yield f"      {linecache.getline(file, line).strip()}"


def format_candidate_model(model: CandidateModel, *, details: bool) -> Iterator[str]:
    values = model.values if details else model.values[:MOST_VALUES]
    more = len(model.values) - len(values)
    yield f"  the solver's counterexample to induction for {model.obligation} starts from:"
    unbroken = (x.replace(" ", "\0") for x in values)
    text = "; ".join(unbroken) + f"; and {more} more (--details)" * bool(more)
    yield from (x.replace("\0", " ") for x in _wrap(text, " " * 6, hanging=0))
    yield "  That state may be unreachable, or break a lemma that the solver has not applied to it."


def _wrap(text: str, indent: str, hanging: int = 4) -> list[str]:
    return wrap_with_hanging_indent(text, indent, indent + " " * hanging, width())
