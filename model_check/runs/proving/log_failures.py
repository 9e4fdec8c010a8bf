"""Say why the theorem of replicated logs has given no proof, and what the user can try."""

from __future__ import annotations

import linecache
from collections.abc import Iterable, Iterator
from contextlib import suppress

from ....spec.lang.errors import shown_path
from ...answers.value_formatting import render
from ...backends.fol.signature import strip_name_prefixes
from ...induction.inference.term_source import format_term
from ...induction.obligations.proof_obligations import VerificationConditions
from ...induction.replicated_log.blame import fields_read_by, find_changes, find_deciding_fields
from ...induction.replicated_log.formulas import fields_in
from ...induction.replicated_log.history import History, Member
from ...induction.replicated_log.refuting_run import find_refuting_run
from ...induction.replicated_log.runs import Step
from ...induction.replicated_log.selection import Part, Selection
from ...induction.replicated_log.state_table import (
    draw_candidate_step,
    draw_last_step,
    find_servers,
)
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import INT
from .inference_result import MISREADINGS, LogReport

__all__ = ["describe_free_constants", "explain_open_fact", "explain_refutation", "explain_stop"]

MOST_LINES = 3
"""A report quotes this many lines of a handler, so that it fits a screen."""
PLAIN_FAMILIES = ("mode", "term", "index", "log_terms_reached")
"""The lemmas that bound the values in a table, and give the solver little work."""


def explain_refutation(said: LogReport, history: History, fact: str) -> LogReport:
    """Add a sampled run that breaks a fact of the theorem."""
    member, state = history.members[fact], list[str]()
    lines = [f"The theorem needs {fact}: {member.doc}"]
    if (run := find_refuting_run(history, fact)) is not None:
        lines.append(f"The last step of this run on {len(run.initial)} nodes breaks that:")
        with run.universe:
            steps = (x for x in run.steps if x.handler.action != "start")
            lines += (f"{i:>4}  {_describe_step(x)}" for i, x in enumerate(steps, 1))
        action, message = run.steps[-1].handler
        fields = fields_read_by(history, member)
        state += _quote_changes(
            type(run.steps[-1].state), fields, action, getattr(message, "__name__", "")
        )
        state += (f"    {x}" for x in draw_last_step(run, fields | _meant_fields(history)))
    guesses = _list_guesses(history, member)
    advice = (
        f"This fact depends most on the guess of {', '.join(guesses)}. If one is wrong, define "
        f"that method in the cluster, as in `{history.signature_of(guesses[-1])}`. If all are "
        "right, the protocol is unsafe, or it needs another argument, with lemmas written by hand."
    )
    return said._replace(failure=(*lines,), state=(*state,), advice=(advice,), is_outside=True)


def explain_open_fact(said: LogReport, history: History, selection: Selection) -> LogReport:
    """Add the fact that stays open, the lemma whose loss has caused that, and a step. If that is
    ``said`` already, the solver is not asked for the step again."""
    last = cause = [*selection.dropped.values()][-1]
    while cause.lost is not None:  # each was dropped before the one that had used it
        cause = selection.dropped[cause.lost]
    lines = [_describe_part(selection, last)]
    if cause is not last:
        lines.append(
            f"It rests on a lemma that is not preserved. {_describe_part(selection, cause)}"
        )
    if said.failure == (*lines,):
        return said
    state = [*_quote_part(history, selection, cause), *_draw_part(history, selection, cause)]
    advice = [
        "If the state before this step cannot occur, say why in an @invariant of the cluster: "
        "about the fields of `self.nodes[s]`, or about the messages in `self.sent`. If it can, "
        "this may be a bug."
    ]
    if cause.is_hard:
        advice.append("The solver has also run out of resources; a larger --resources may suffice.")
    advice += describe_free_constants(selection.conditions)
    return said._replace(failure=(*lines,), state=(*state,), advice=(*advice,))


def explain_stop(said: LogReport, history: History, selection: Selection) -> LogReport:
    """Add the fact that the search was working on when a limit or Ctrl-C ended it."""
    if (part := selection.current) is None:
        return said
    doubt = _describe_part(selection, part)
    line = f"The search stopped before it could exclude this, so it is no sign of a bug: {doubt}"
    return said._replace(failure=(line,), state=(*_quote_part(history, selection, part),))


def describe_free_constants(conditions: VerificationConditions) -> Iterator[str]:
    def list_numbers(parts: Iterable[n.Action | n.Property]) -> set[str]:
        read = (e for x in parts for e in walk.subexpressions(x.body))
        return {e.name for e in read if isinstance(e, n.Constant) and e.sort == INT}

    for name in sorted(
        list_numbers(conditions.spec.actions) - list_numbers(conditions.assumptions)
    ):
        values = (x.constants.get(name) for x in conditions.proof.instances)
        least = min([1, *(x for x in values if isinstance(x, int))])
        yield (
            f"The proof must cover every {name}, negative ones too. If you mean fewer, give the "
            f"cluster an @assumption such as `self.{name} >= {least}`."
        )


def _list_guesses(history: History, fact: Member) -> list[str]:
    """A fact that reads only the history depends on every guess, since they record it."""
    used, guesses = history.list_used(fact.attributes), history.meaning.expressions
    return [x for x in guesses if x in used] or [*guesses]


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
    subject = f"{handler} may break" if obligation.action else "The lemmas do not imply"
    return f"{subject} {goal.name}{': ' if claim else '.'}{' '.join(claim.split())}"


def _fields_of(history: History, selection: Selection, part: Part) -> set[str]:
    """Return what the claim of a part reads: fields of a node, and of the cluster."""
    if (goal := part.obligation.goal) is None:
        return set()
    parts = walk.subexpressions(goal.body)
    names = {x.name for x in parts if isinstance(x, n.Attr | n.Field)}
    lemma = selection.candidates.get(goal.name)
    return names | fields_read_by(history, lemma.method) if lemma else names


def _meant_fields(history: History) -> set[str]:
    """Return the fields with the term and the log, which every table shows."""
    meant = (history.meaning.expressions.get(x) for x in ("term_of", "log_of"))
    return {y for x in meant if x for y in fields_in(x)}


def _role_of(history: History, selection: Selection, part: Part) -> type:
    """Return the class of the node that takes the step."""
    subject = history.subject
    if (action := part.obligation.action) and part.message is not None:
        node = find_servers(selection.encoder.action_cases(action)[part.query.case]).get("node")
        roles = {x.__name__: y for x, y in zip(subject.sorts, subject.roles, strict=True)}
        return roles.get(strip_name_prefixes(node.sort), subject.node) if node else subject.node
    return subject.node


def _quote_part(history: History, selection: Selection, part: Part) -> Iterator[str]:
    fields, role = _fields_of(history, selection, part), _role_of(history, selection, part)
    if "led" in fields and history.meaning.proposals:
        fields.add("sent")
    return _quote_changes(role, fields, part.obligation.action_name, part.message or "")


def _quote_changes(role: type, fields: set[str], action: str, message: str) -> Iterator[str]:
    """Quote the lines of a handler that change one of these fields."""
    if spans := find_changes(role, action, message, fields)[:MOST_LINES]:
        yield "That handler changes what it is about here:"
    for span in spans:
        line = linecache.getline(span.file, span.line).strip()
        yield f"    {shown_path(span.file)}:{span.line}: {line}"


def _draw_part(history: History, selection: Selection, part: Part) -> Iterator[str]:
    """Draw a step from a state that satisfies as many lemmas as the solver can cope with."""
    fields, role = _fields_of(history, selection, part), _role_of(history, selection, part)
    fields |= find_deciding_fields(role, part.obligation.action_name, part.message or "", fields)
    fields |= _meant_fields(history)
    # A state that breaks one of these would make the user state what is known already.
    known = filter(None, map(selection.candidates.get, selection.needed()))
    plain = [
        x.name for x in known if x.family in PLAIN_FAMILIES and x.name not in selection.dropped
    ]
    if not selection.conditions.may_assume_invariants(part.obligation):
        plain = []
    wider = [(*dict.fromkeys((*x, *plain)),) for x in part.saturated]
    for lemmas in dict.fromkeys((*reversed(wider), *reversed(part.saturated))):
        with suppress(*MISREADINGS):  # the rest of the report is still of use
            query = selection.query_with(part, lemmas)
            if lines := draw_candidate_step(selection.encoder, part.obligation, query, fields):
                yield "The solver cannot exclude this step, whose first state may be unreachable:"
                yield from (f"    {x}" for x in lines)
                return
