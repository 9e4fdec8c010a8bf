"""Infer the proof of node code that replicates a log, or say why the theorem does not give one."""

from __future__ import annotations

import linecache
import re
import traceback
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import filterfalse, product
from typing import NamedTuple

from ....spec.lang.errors import SpecError, Unsupported, shown_path
from ....spec.lang.nodes.description import description_of, is_cluster
from ...answers.value_formatting import render
from ...induction.candidate_model import find_model_of_query
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.starting_proof import StartingProof
from ...induction.inference.term_source import format_term
from ...induction.obligations.proof_obligations import VerificationConditions, generate_obligations
from ...induction.replicated_log.blame import fields_read_by, find_changes
from ...induction.replicated_log.draft import Draft
from ...induction.replicated_log.history import History, Meaning, template_members
from ...induction.replicated_log.refuting_run import find_refuting_run
from ...induction.replicated_log.runs import Step
from ...induction.replicated_log.selection import Part, Selection
from ...induction.replicated_log.slot_guess import guess_slots
from ...induction.replicated_log.subject import Subject
from ...induction.replicated_log.whole_log_guess import guess_whole_log
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import INT
from .inference_result import MISREADINGS, LogReport

__all__ = [
    "describe_misreading",
    "LogAttempt",
    "attempt_log_proof",
    "describe_guess",
    "guess_history",
]

EFFORTS = (1, 1, 4)
"""Each round adds the narrower forms of the lemmas that were dropped before."""
MOST_LINES = 3
"""A report quotes this many lines of a handler, so that it fits a screen."""
ENCODED = re.compile(r"^(is\.|sent|started|message\.\d)|= $")
"""Values of a candidate model that only repeat the message, in the terms of its encoding."""


class LogAttempt(NamedTuple):
    """A proof for the prover to check, or else the ``reason`` why there is none."""

    source: ProofSource | None
    reason: str
    report: LogReport


def guess_history(start: StartingProof, *, is_single: bool = False) -> History | None:
    """Return the history of a cluster that seems to replicate a log, and None for anything else.
    With ``is_single``, look only for a single decree."""
    proof = start.proof
    if not is_cluster(proof.of) or proof.network is not None:
        return None
    described = description_of(proof.of)
    if described.has_history or described.timing is not None or described.faulty_role:
        return None
    guesses: list[Callable[[Subject], Meaning | None]] = []
    if not is_single:
        guesses += [guess_slots, guess_whole_log]
    if is_single or start.inherited:  # general inference is slow to repair a proof
        guesses.append(partial(guess_slots, is_single=True))
    subjects = [Subject(proof.of, start.models, x) for x in described.roles]
    for guess, subject in product(guesses, subjects):
        if meaning := guess(subject):
            return History(subject, meaning)
    return None


def describe_guess(history: History) -> LogReport:
    """Return what each method of the meaning returns."""
    meaning = history.meaning
    members, found = template_members(meaning.module, *meaning.templates), {}
    for name, term in meaning.expressions.items():
        parameters = ", ".join(re.findall(r", (\w+):", members[name].text))
        text = "as declared" if name in history.declared else format_term(term)
        found[f"{name}({parameters})"] = text
    return LogReport(found)


def describe_misreading(error: Exception) -> str:
    said = str(getattr(error, "message", repr(error))).partition("\n")[0]
    frames = traceback.extract_tb(error.__traceback__)
    if frames and not isinstance(error, SpecError | Unsupported):
        said += f" in {frames[-1].name}"
    return f"the theorem of replicated logs was not applied: {said}"


def attempt_log_proof(
    start: StartingProof,
    history: History,
    report: Callable[[str], object],
    *,
    cache: bool,
    keep: Callable[[LogReport], object] = lambda _: None,
) -> LogAttempt:
    """Select lemmas for the theorem. ``keep`` gets what is open before each further effort, in case
    a limit ends that. **Errors** those of ``report``."""
    try:
        return _attempt(start, history, report, keep, cache=cache)
    except MISREADINGS as error:
        lines, reason = (describe_misreading(error),), "the guessed meaning cannot be used"
        return LogAttempt(None, reason, describe_guess(history)._replace(failure=lines))


def _attempt(
    start: StartingProof,
    history: History,
    report: Callable[[str], object],
    keep: Callable[[LogReport], object],
    *,
    cache: bool,
) -> LogAttempt:
    report("testing lemmas on sampled runs")
    draft, said = Draft(start, history), describe_guess(history)
    if (fact := draft.broken) is not None:
        lines = (*_describe_refutation(history, fact),)
        reason = "as it was read, the protocol is outside the theorem of replicated logs"
        return LogAttempt(None, reason, said._replace(failure=lines, is_outside=True))
    selection = None
    for effort in EFFORTS:
        has_more = draft.enumerate_lemmas(selection.dropped if selection else ())
        if selection is None or has_more:
            every = draft.to_source([x.name for x in draft.candidates], {})
            conditions = generate_obligations(every.proof)
            selection = Selection(
                conditions, draft.candidates, draft.stages, report, selection, cache=cache
            )
        if selection.run(effort):
            lemmas = [x for x in selection.needed() if x not in (*selection.conditions.goals, "")]
            source = draft.to_source(lemmas, selection.hints())
            return LogAttempt(source, "", said._replace(lemmas=len(lemmas)))
        keep(said._replace(failure=(*_describe_open_fact(history, selection),)))
    assert selection is not None
    reason = "the sampled runs fit the theorem of replicated logs, but a lemma is missing"
    lines = (
        *_describe_open_fact(history, selection),
        *_describe_state_before(selection),
        *_describe_free_constants(selection.conditions),
    )
    return LogAttempt(None, reason, said._replace(failure=lines))


def _describe_free_constants(conditions: VerificationConditions) -> Iterator[str]:
    def list_numbers(parts: Iterable[n.Action | n.Property]) -> set[str]:
        read = (e for x in parts for e in walk.subexpressions(x.body))
        return {e.name for e in read if isinstance(e, n.Constant) and e.sort == INT}

    for name in sorted(
        list_numbers(conditions.spec.actions) - list_numbers(conditions.assumptions)
    ):
        yield (
            f"The proof must cover every {name}, negative ones too. If you mean fewer, give the "
            f"cluster an @assumption such as `self.{name} >= 1`."
        )


def _describe_refutation(history: History, fact: str) -> Iterator[str]:
    yield f"The theorem needs {fact}: {history.members[fact].doc}"
    if (run := find_refuting_run(history, fact)) is not None:
        yield f"The last step of this run on {len(run.initial)} nodes breaks that:"
        with run.universe:
            steps = (x for x in run.steps if x.handler.action != "start")
            yield from (f"{i:>4}  {_describe_step(x)}" for i, x in enumerate(steps, 1))


def _describe_step(step: Step) -> str:
    node, given = render(step.node), "" if step.input is None else render(step.input)
    if step.handler.message:
        return f"{node} receives {given} from {render(step.sender)}"
    return f"{node}: {step.handler.action} {given}".rstrip()


def _describe_part(selection: Selection, part: Part) -> str:
    obligation, goal = part.obligation, part.obligation.goal
    handler = f"The handler of {part.message}" if part.message else f"`{obligation.action_label}`"
    if goal is None:
        places = selection.encoder.partial_expressions.items()
        spans = (e.span for f, e in places if part.query.goal in (f, *f.args))
        return f"{handler} may raise an error at {next(spans, 'some line')}."
    claim = goal.doc.partition("\n\n")[0]
    if (lemma := selection.candidates.get(goal.name)) and lemma.formula:
        claim = format_term(lemma.formula)
    return f"{handler} may break {goal.name}{': ' if claim else '.'}{' '.join(claim.split())}"


def _describe_changes(history: History, selection: Selection, part: Part) -> Iterator[str]:
    """Quote the lines of a part's handler that change a field which its fact reads."""
    if (lemma := selection.candidates.get(part.obligation.property_name)) is None:
        return
    fields, action = fields_read_by(history, lemma.method), part.obligation.action_name
    for span in find_changes(history.subject.node, action, part.message or "", fields)[:MOST_LINES]:
        line = linecache.getline(span.file, span.line).strip()
        yield f"    {shown_path(span.file)}:{span.line}: {line}"


def _find_first_loss(selection: Selection) -> Part:
    """Return the part whose failure has led to the last one."""
    part = [*selection.dropped.values()][-1]
    while part.lost is not None:  # each was dropped before the one that had used it
        part = selection.dropped[part.lost]
    return part


def _describe_open_fact(history: History, selection: Selection) -> Iterator[str]:
    """Name the fact that stays open, the lemma whose loss has caused that, and the lines."""
    last, cause = [*selection.dropped.values()][-1], _find_first_loss(selection)
    yield _describe_part(selection, last)
    if cause is not last:
        yield f"It rests on a lemma that is not preserved. {_describe_part(selection, cause)}"
    if lines := [*_describe_changes(history, selection, cause)]:
        yield from ("That handler changes what it is about here:", *lines)


def _describe_state_before(selection: Selection) -> Iterator[str]:
    part = _find_first_loss(selection)
    obligation = part.obligation
    for query in (selection.query_with(part, x) for x in reversed(part.saturated)):
        if model := find_model_of_query(selection.encoder, obligation, query):
            yield "No lemma excludes this state before the step, which may be unreachable:"
            yield "    " + ", ".join(filterfalse(ENCODED.search, model.values))
            return
    yield "The solver has run out of resources, without a counterexample to induction."
