"""The part of a proof's report that says where its lemmas come from, and which no longer hold."""

from __future__ import annotations

import inspect
import textwrap
from collections.abc import Iterator

from ...answers.phrases import join_names, pluralise
from ...answers.terminal import width
from ...answers.verdict import ExitCode
from ...induction.inference.overrides import copy_of
from .inference_result import InferenceResult, LocalReport, LogReport

__all__ = ["format_inference", "format_meaning", "list_dropped_lemmas"]


def format_inference(made: InferenceResult, *, details: bool, written: bool) -> Iterator[str]:
    """Report where the lemmas come from."""
    source, start = made.source, made.source.start

    if made.result.is_local and made.local is not None:
        is_saved = written or made.source.start.is_declared
        yield from _format_facts(made.local, details=details, written=is_saved)
        yield from list_dropped_lemmas(made)
        return
    if made.log is not None:
        if details or made.reason or made.code is not ExitCode.HOLDS:
            yield from format_meaning(made.log)  # a wrong guess can only lose a proof
        if made.log.lemmas:
            advice = "" if written else "; --details shows the text, and --write FILE.py saves it"
            origin = "inferred in an earlier run" if made.log.is_from_last_proof else "inferred"
            if made.log.started_from:
                origin += f", starting from the proof of {made.log.started_from}"
            yield f"  {pluralise(made.log.lemmas, 'lemma')} {origin}{'' if details else advice}"
            yield from ("", *source.method_lines(), "") if details else ()
        if made.log.lemmas or start.inherited is None:
            return
    if start.note:
        yield f"  {start.note}"
    if start.inherited is not None:
        lost = _name_some([x for x in source.dropped if x in made.invariants], details=details)
        but = f", but for {lost}" if lost else ""
        classes = ", ".join(x.__name__ for x in (start.inherited.protocol, *start.mixins))
        yield f"  has the lemmas of {classes}{but}"
        if start.overrides:
            names = _name_some([x.name for x in start.overrides], details=details)
            yield f"  adapted to the variant: {names}"
        is_explained = made.log is not None and bool(made.log.failure)
        if made.code is ExitCode.INCONCLUSIVE and (details or not is_explained):
            yield from _format_broken_lemma(made)
    yield from list_dropped_lemmas(made, details=details)
    inferred = f"  {pluralise(len(source.lemmas), 'lemma')} inferred"
    unproved = ", but not proved" * bool(made.reason)
    if source.lemmas and details:
        yield (
            f"{inferred} from {pluralise(made.counterexamples, 'counterexample')} to induction in "
            f"{pluralise(made.instances, 'instance')}{unproved}"
        )
        yield from ("", *source.method_lines(), "")
    elif source.lemmas:
        advice = "" if written else "; --details shows the text, and --write FILE.py saves it"
        yield f"{inferred}{unproved}{advice}"
    elif not made.reason:
        yield f"  no {'further ' * bool(start.inherited)}lemma is needed"


def list_dropped_lemmas(made: InferenceResult, *, details: bool = False) -> Iterator[str]:
    """Name the user's own lemmas and facts that the proof does without."""
    if made.result.is_local and made.local is not None:
        for name, where in made.local.unproved.items():
            yield f"  left out the fact {name}, which is not needed; {where} may break it"
    elif made.source.start.inherited is None and made.log is None:
        if made.refuted:
            false = _name_some([*made.refuted], details=details)
            yield f"  leaves out the lemmas that a reachable state violates: {false}"
        if others := [x for x in made.source.dropped if x not in made.refuted]:
            names = _name_some(others, details=details)
            yield f"  leaves out the lemmas that the search did not prove or did not need: {names}"


def _name_some(names: list[str], *, details: bool) -> str:
    shown = names if details else names[:3]
    return ", ".join(shown) + f" and {len(names) - len(shown)} more" * (shown != names)


def _format_facts(local: LocalReport, *, details: bool, written: bool) -> Iterator[str]:
    kinds = {"inherited": local.shipped, "written": local.written, "guessed": local.guessed}
    counts = join_names(
        [f"{len(names)} {kind}" for kind, names in kinds.items() if names] or ["no"]
    )
    advice = "; --details shows the guesses, and --write FILE.py saves them"
    is_advised = local.guessed and not (details or written)
    yield f"  each handler obeys the rules, given {counts} facts{advice if is_advised else ''}"
    if details:
        yield from (f"    {x}".rstrip() for text in local.list_guesses() for x in text.splitlines())


def format_meaning(log: LogReport) -> Iterator[str]:
    """Show what the fields were taken to mean."""
    yield "  read as a replicated log; a method of the cluster with such a name corrects a guess:"
    for head, text in log.meaning.items():
        yield f"    {head}: {text}"


def _format_broken_lemma(made: InferenceResult) -> Iterator[str]:
    """Name the first inherited lemma that the variant breaks, and print an override of it."""
    start = made.source.start
    assert start.inherited is not None
    lemmas, of = start.inherited.protocol, start.proof.of
    cases = [(x, action, "no longer holds") for x, action in made.refuted.items()]
    cases += [(x, action, "is no longer proved") for x, action in made.unpreserved.items()]
    for name, action, verdict in cases:
        if hasattr(lemmas, name) and not hasattr(of, name):
            method = getattr(lemmas, name)
            purpose = " ".join((inspect.getdoc(method) or "").partition("\n\n")[0].split())
            said = f"{name} {verdict} after {action}. {purpose}"
            yield from textwrap.wrap(
                said, width() - 4, initial_indent="  ", subsequent_indent="    "
            )
            yield "  Edit this override, and add it to the file that --write FILE.py saves:"
            yield from copy_of(method).lines
            return
