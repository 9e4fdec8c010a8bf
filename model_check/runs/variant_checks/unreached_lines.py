"""Judge unreached lines for a whole file: a line that any model or sample reaches is in use."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import replace

from ....spec.lang.errors import Span, SpecError, Unsupported
from ....spec.lang.model import Model
from ...answers.verdict import Verdict
from ...checking.coverage import MOST_ADVICE_STEPS, search_for_places
from ...explore.system import UnreachedLine
from ...support.cut_short import note_search_cut_short
from ...support.time_limit import Deadline
from .subject import Subject


def excuse_lines_reached_elsewhere(
    verdict: Verdict, model: Model, subject: Subject, deadline: Deadline
) -> Verdict:
    """Remove the warnings of such lines. A model may be checked in a process of its own, so this
    does not rely on the results of the others. If time runs out, the warnings stay."""
    warnings = [*verdict.evidence.warnings]
    lines = [x for x in warnings if isinstance(x, UnreachedLine)]
    try:
        with deadline.enforce():
            for reached in _search(lines, model, subject):
                lines[:] = [x for x in lines if x not in reached]
                warnings = [x for x in warnings if x not in reached]
                if not lines:
                    break
    except TimeoutError:
        note_search_cut_short()
    return verdict.with_evidence(replace(verdict.evidence, warnings=tuple(warnings)))


def _search(
    lines: list[UnreachedLine], model: Model, subject: Subject
) -> Iterator[list[UnreachedLine]]:
    """Yield the lines that each search reaches, the cheapest first."""
    listed = getattr(subject.modules[0], "MODELS", ()) if subject.modules else ()
    every = [*(x for x in listed if isinstance(x, Model)), *(x.model for x in subject.listed)]
    is_listed = model.name in {x.name for x in every}  # an option may have chosen the instance
    others = {(x.protocol, x.name): x for x in every if is_listed}
    others.pop((model.protocol, model.name), None)
    if subject.is_node_code:
        may_grow = not subject.why_not_grown or (is_listed and subject.options.grow)
        with suppress(SpecError, Unsupported):  # the stage of sampling reports it
            for known, taken in subject.growth.list_places([*others.values()], may_grow=may_grow):
                yield [x for x in lines if _find_compiled_place(x, known) in taken]
    for other in others.values():
        places = [x.place for x in lines if x.place]
        reached, _ = search_for_places(other, places, math.inf, MOST_ADVICE_STEPS)
        yield [x for x in lines if x.place in reached]


def _find_compiled_place(line: UnreachedLine, known: Collection[Span]) -> Span | None:
    """An inlined call has no place of its own in compiled code, so its block stands for it."""
    from ...native.step.statements import place_of_block  # noqa: PLC0415  # only for node code

    return line.place if line.place in known or line.block is None else place_of_block(*line.block)
