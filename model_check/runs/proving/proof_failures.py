"""Explain a failed proof on one screen: what fails where, a counterexample, and what to do next."""

from __future__ import annotations

import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import is_cluster, roles_of
from ....spec.lang.restriction import contracts_of
from ....spec.lang.values import Map
from ...answers.ansi_colours import PLAIN, Colouriser
from ...answers.counterexample import Behaviour
from ...answers.saved_proofs import advise_renewal
from ...answers.state_diff import differences, format_whole_state
from ...answers.terminal import width
from ...answers.text_report import wrap_with_hanging_indent
from ...answers.value_formatting import is_record, record_fields
from ...answers.verdict import ExitCode
from ...induction.bounded.cores import NOT_INDUCTIVE
from ...induction.inference.lemma_source import LemmaSource
from ...induction.obligations.proof_obligations import RefinementPremise, VerificationConditions
from ...induction.solving.forgotten_loops import describe_forgotten_loop, list_forgotten_loops
from ...induction.solving.prover import ProofStatus
from ...induction.solving.queries import QueryEncoder
from ...induction.solving.results import Standing
from ...induction.solving.strategies import default_encoding
from ...induction.vacuity_witnesses import InvariantViolation
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import RecordSort
from ...support.shell import quote_word
from .core_failures import find_handler, format_candidate_model, format_core_run
from .core_search import CoreRun
from .infer import UnresolvedCti
from .inference_result import LogReport
from .lemma_table import advise_on_lemmas, find_line_to_paste, format_lemma_table, tabulate_lemmas
from .proofs import ProofAnswer
from .stuck_report import IF_STEP_FAILS, find_stuck

__all__ = [
    "format_local_failure",
    "format_open_obligations",
    "format_violation",
    "suggest_next_step",
]

CORE_ADVICE = "correct the code, or make the lemmas and ghost fields describe it again"
MOST_OBLIGATIONS, LOG_LINES = 3, 13
STATE_LINES, CHANGE_LINES, BEHAVIOUR_LINES = 9, 4, 22


def format_open_obligations(
    answer: ProofAnswer, paint: Colouriser, *, details: bool
) -> Iterator[str]:
    """Explain why proof obligations are open, with a counterexample to induction for one."""
    p, cti = answer.result, answer.cti
    is_open = answer.code in (ExitCode.INCONCLUSIVE, ExitCode.INTERRUPTED)
    # To find the loops takes the formula of every step, which a stopped proof may not have reached.
    is_stopped = answer.timed_out or answer.code is ExitCode.INTERRUPTED
    if is_open and answer.inference and not p.results:
        yield from (f"  {describe_forgotten_loop(x)}" for x in answer.inference.forgotten_loops)
    elif is_open and is_cluster(p.conditions.proof.of) and (answer.inference or not is_stopped):
        encoder = QueryEncoder(p.conditions, default_encoding(p.conditions))
        yield from (f"  {describe_forgotten_loop(x)}" for x in list_forgotten_loops(encoder))
    if (log := answer.inference and answer.inference.log) and log.failure:
        lines = [*log.failure]
        if len(lines) > LOG_LINES and not details:
            lines[2 : 3 - LOG_LINES] = ["      ... (--details shows every step)"]
        yield from _fit(lines, None if details else LOG_LINES + 3, "  ")
        yield from (f"  {x}" for x in log.state)
        yield from _fit(log.advice, None, "  ")
        return
    if answer.inference and answer.inference.other_argument and is_open:
        yield from _fit([answer.inference.other_argument], None, "  ")
    run = p.run or p.rule_run
    refused: dict[str, list[str]] = {}
    for r in p.unproved:
        if r.status is ProofStatus.UNSUPPORTED:
            refused.setdefault(r.reason, []).append(r.name)
    # An inferred lemma has no file, and only repeats a formula of the protocol.
    reasons = [x for x in refused if not x.startswith("<")] or list(refused)
    groups = [(refused[x], x) for x in reasons]
    if _has_lemma_table(answer):
        yield from format_lemma_table(tabulate_lemmas(p), paint, details=details)
        return
    if answered := {x.name: x for x in p.unproved if x.handlers}:  # before a limit or a refusal
        rows = tabulate_lemmas(replace(p, results=answered, edited=()))
        yield from format_lemma_table(rows, paint, details=details)
    asked = [r for r in p.unproved if r.status is not ProofStatus.UNSUPPORTED and not r.handlers]
    if p.is_stopped:
        asked = [r for r in asked if r.standing is not Standing.NOT_TRIED or details]
        asked.sort(key=lambda r: (r.standing is not Standing.REFUTED, -r.seconds))
    explained = cti or answer.candidate
    asked.sort(key=lambda r: explained is None or r.name != explained.obligation)
    groups += [([r.name], r.reason) for r in asked]
    shown = groups if details else groups[:MOST_OBLIGATIONS]
    for (first, *others), reason in shown:
        said = NOT_INDUCTIVE if cti and reason.startswith(NOT_INDUCTIVE) and not details else reason
        if run is not None and not details and not others:  # the run is the reason
            said = "open" + "".join(reason.partition("\n")[1:])
        yield f"  {paint('open', first)}{f' and {len(others)} more' * bool(others)}: {said}"
    if rest := sum(len(names) for names, _ in groups[len(shown) :]):
        yield f"  and {rest} more; --details lists them"
    if run is not None:
        yield from _format_run(answer, run, details=details)
        if details and answer.candidate is not None:
            yield from format_candidate_model(answer.candidate, details=True)
    elif cti is not None and (details or not refused):
        yield from _format_cti(answer, cti, paint, details=details)
    elif asked and not (p.is_stopped and answered):
        for cell in (c for c in p.conditions.obligations if c.name == asked[0].name):
            handler = find_handler(p.conditions, cell.action_name)
            yield from _format_places(cell.goal, handler or cell.action)
            if handler and cell.goal and (claim := cell.goal.doc.partition("\n\n")[0]):
                yield from _fit([f"It may break this: {' '.join(claim.split())}"], 3, "  ")
        if answer.candidate is not None:
            yield from format_candidate_model(answer.candidate, details=details)


def format_local_failure(answer: ProofAnswer, *, details: bool = False) -> Iterator[str]:
    """Name the handler that may break a rule. Beside a violation, its step is not shown again."""
    local = answer.inference and answer.inference.local
    if local and answer.code is not ExitCode.HOLDS and (details or not local.is_quiet):
        is_brief = answer.result.witnesses.broken and not details
        for line in local.failure[: local.heading if is_brief else None]:
            text = line.lstrip()
            yield from _fit([text], None, "  " + " " * (len(line) - len(text)))


def _is_stopped_at_a_rule(answer: ProofAnswer) -> bool:
    """Whether a proof was stopped after the rules of its machine had failed or stalled."""
    local = answer.inference and answer.inference.local
    is_stopped = answer.timed_out or answer.code is ExitCode.INTERRUPTED
    is_open = answer.code in (ExitCode.INCONCLUSIVE, ExitCode.INTERRUPTED)
    return bool(is_stopped and is_open and local and local.failure and not local.is_quiet)


def _has_lemma_table(answer: ProofAnswer) -> bool:
    """Whether a written argument has failed, with nothing refused or cut short."""
    unproved = answer.result.unproved
    return bool(unproved) and all(x.handlers for x in unproved) and not answer.result.is_stopped


def _format_run(answer: ProofAnswer, run: CoreRun, *, details: bool) -> Iterator[str]:
    p = answer.result
    unproved = {r.name for r in p.unproved}
    actions = dict.fromkeys(c.action_name for c in p.conditions.obligations if c.name in unproved)
    if (broken := p.witnesses.broken) is not None and broken.behaviour.steps:
        last = broken.behaviour.steps[-1]
        received = (f"on_{type(x).__name__.lower()}" for x in last.arguments.values())
        actions |= dict.fromkeys([last.action, *received])  # node code has one action for all
        yield f"  in `{broken.model.name}`, {last.action} breaks {', '.join(broken.claims[:3])}"
    handlers = [x for a in actions if (x := find_handler(p.conditions, a)) is not None]
    yield from format_core_run(run, [x.name for x in handlers], details=details)
    if not any(x.name in step.returns for x in handlers for step in run.steps):
        yield from _format_places(*handlers[:1])


def _format_cti(
    answer: ProofAnswer, cti: UnresolvedCti, paint: Colouriser, *, details: bool
) -> Iterator[str]:
    spec, behaviour = answer.result.conditions.spec, cti.behaviour
    of = answer.result.conditions.proof.of
    step = behaviour.steps[-1] if behaviour.steps else None
    subject = step.action if step else cti.obligation.partition("/")[0]
    action = next((a for a in (*spec.actions, spec.init) if a.name == subject), None)
    goal = next((p for p in spec.properties if p.name in (cti.claim, subject)), None)
    lemmas = answer.inference.source.lemmas if answer.inference else ()
    inferred = next((x for x in lemmas if x.name == cti.claim), None)
    lemma = inferred.expression if inferred else ""
    if cti.chain[1:]:
        yield from _fit(
            [f"{cti.chain[0]} rests on {', which rests on '.join(cti.chain[1:])}"], 3, "  "
        )
    yield f"  a counterexample to induction for {cti.claim}, in `{cti.model.name}`:"
    states = [_split_records(x) for x in behaviour.states()[-2:]]
    if not details:
        names = _names_read(goal.body) if goal else _attributes_in(inferred)
        names = _add_names_that_decide(action, names)
        if is_cluster(of):
            names -= {"me", "undrawn"}  # these are the same in every state
        states = [{k: v for k, v in x.items() if set(k.split(".")) <= names} or x for x in states]
    title = "initial state" if action is spec.init else "first state, which may be unreachable"
    yield f"    {paint('action', title)}"
    yield from _fit(format_whole_state(states[0]), None if details else STATE_LINES)
    if step is not None:
        yield f"    {paint('action', step.call())}"
        changes = differences(*states) or ["(nothing changes)"]
        yield from _fit(changes, None if details else CHANGE_LINES)
    if lemma and not details:
        yield from _fit([f"{cti.claim} is the inferred lemma {' '.join(lemma.split())}"], 3, "  ")
    handler = [*_format_handler(of, step.action, step.arguments)] if step and is_cluster(of) else []
    yield from _format_places(None if lemma else goal, None if handler else action)
    yield from handler


def _format_handler(cluster: type[Any], action: str, given: Mapping[str, Any]) -> Iterator[str]:
    """Point to the user's handler, since the action that calls it is part of the cluster model."""
    from ...induction.replicated_log.blame import find_handler_of_node  # noqa: PLC0415  # slow to load

    roles = (x for x in roles_of(cluster) if isinstance(given.get("node"), node_types(x).id))
    message = type(given.get("message")).__name__
    for name, span in filter(None, (find_handler_of_node(x, action, message) for x in roles)):
        yield f"  {name} is at {span}"


def _format_places(*parts: n.Property | n.Action | n.Function | None) -> Iterator[str]:
    for part in parts:
        if part is not None and Path(part.span.file).is_file():
            yield f"  {part.name} is at {part.span}"


def _split_records(state: Mapping[str, Any]) -> dict[str, Any]:
    """Show a map of per-node objects as one map for each attribute, which can then be left out."""
    split: dict[str, Any] = {}
    for name, value in state.items():
        items = dict(value.items()) if isinstance(value, Map) else {}
        if len({type(x) for x in items.values()}) == 1 and is_record(
            first := next(iter(items.values()))
        ):
            for part, _ in record_fields(first):
                split[f"{name}.{part}"] = Map({k: getattr(x, part) for k, x in items.items()})
        else:
            split[name] = value
    return split


def _names_read(root: n.Expr | Sequence[n.Stmt]) -> set[str]:
    """Return the fields, attributes and locals that are read, and not merely copied."""
    parts = list(walk.subexpressions(root))
    copied = {
        id(x)
        for e in parts
        if isinstance(e, n.Record)
        for x, (name, _) in zip(e.args, e.sort.fields, strict=True)
        if isinstance(x, n.Attr) and x.name == name and x.of.sort == e.sort
    }
    named = (e for e in parts if isinstance(e, n.Field | n.NextField | n.Attr | n.Var))
    compared = (e.left.sort for e in parts if isinstance(e, n.Eq))
    whole = {name for x in compared if isinstance(x, RecordSort) for name, _ in x.fields}
    return whole | {e.name for e in named if id(e) not in copied}


def _attributes_in(lemma: LemmaSource | None) -> set[str]:
    return {x.label for x in (lemma.subterms if lemma else ()) if x.kind in ("field", "attribute")}


def _add_names_that_decide(action: n.Action | None, names: Collection[str]) -> set[str]:
    """Add what an action's guards read, and what flows into the named fields (a backward slice)."""
    found = set(names)
    for s in reversed(list(walk.statements_in(action.body))) if action else ():
        target = s.field if isinstance(s, n.Assign) else s.name if isinstance(s, n.Let) else None
        if target is None or target in found or not names:
            found.update(*map(_names_read, walk.direct_expressions(s)))
    return found


def _fit(lines: Sequence[str], most: int | None, indent: str = " " * 6) -> list[str]:
    """Wrap lines to at most ``most`` rows. The longest are cut first."""
    rows = [wrap_with_hanging_indent(x, indent, indent + "    ", width() - 4) for x in lines]
    if most is not None and len(rows) > most:
        rows[most - 1 :] = [[f"{indent}and {len(rows) - most + 1} more; --details shows them"]]
    while most is not None and sum(map(len, rows)) > most:
        longest = max(rows, key=len)
        longest[-2:] = [longest[-2] + " ..."]
    return [x for row in rows for x in row]


def format_violation(
    conditions: VerificationConditions,
    broken: InvariantViolation,
    paint: Colouriser,
    *,
    details: bool,
) -> Iterator[str]:
    """Format a violation of invariants. Of a long one, show the steps and the last values
    of the fields that the invariants read."""
    behaviour = broken.behaviour
    goals = [p for p in conditions.spec.properties if p.name in broken.claims]
    sliced = _keep_fields(behaviour, {x for p in goals for x in _names_read(p.body)})
    if behaviour.is_of_nodes and not details:
        from ...answers.node_counterexample import format_broken_invariant  # noqa: PLC0415  # only for node code

        yield from format_broken_invariant(broken.claims[0], behaviour, broken.model, paint)
    elif details or _count_rows(behaviour) <= BEHAVIOUR_LINES:
        yield from behaviour.text(paint)
    else:
        calls = [f"{i:>2}  {step.call()}" for i, step in enumerate(behaviour.steps, start=1)]
        most = BEHAVIOUR_LINES - CHANGE_LINES - 1
        if len(calls) > most:
            calls[: -most + 1] = ["..."]
        yield from _fit(calls, most, "  ")
        yield "  and then (--details shows every state):"
        yield from _fit(format_whole_state(sliced), CHANGE_LINES)
    yield from _format_places(*goals[:2])


def _keep_fields(behaviour: Behaviour, names: set[str]) -> dict[str, Any]:
    last = _split_records(behaviour.last)
    return {k: v for k, v in last.items() if set(k.split(".")) <= names} or last


def _count_rows(behaviour: Behaviour) -> int:
    return sum(1 + len(x) // width() for x in behaviour.text(PLAIN))


def _is_goal_broken(answer: ProofAnswer) -> bool:
    broken = answer.result.witnesses.broken
    return broken is not None and not set(broken.claims).isdisjoint(answer.result.conditions.goals)


def _advise_on_stale_proof(answer: ProofAnswer) -> str | None:
    """A safe change of the protocol may refute a saved lemma, or leave it unproved."""
    result = answer.result
    if answer.inference or answer.timed_out or _is_goal_broken(answer):
        return None
    if result.witnesses.broken is None and not result.unproved:
        return None
    file = getattr(sys.modules.get(answer.found.proof.protocol.__module__), "__file__", None)
    return advise_renewal(Path(file)) if file else None


def _advise_on_log(log: LogReport) -> str:
    other = "prove it by other lemmas" if log.is_outside else "state the lemma as an invariant"
    return f"correct a wrong guess, or {other}"


def suggest_next_step(answer: ProofAnswer) -> Iterator[str]:
    """Say what to do about a proof that is false or open."""
    p, found = answer.result, answer.found
    target = found.module
    if target.endswith(".py"):
        target += f"::{(found.proof.of if answer.inference else found.proof.protocol).__name__}"
    prove = f"ballotproof prove {quote_word(target)}"
    asked = [r for r in p.unproved if r.status is not ProofStatus.UNSUPPORTED]
    premises = [p.conditions.premises.get(r.key.claim) for r in asked]
    if p.run is not None or p.code_conditions:
        yield "  next: correct the code, and run this again"
    elif p.is_stalled and answer.inference is None and (stuck := find_stuck(p.unproved)):
        yield "  next: apply the remedy, and try this obligation alone"
        yield f"    {prove} --obligation {quote_word(stuck.name)}"  # never wrapped
    elif _is_stopped_at_a_rule(answer):
        yield f"  next: {IF_STEP_FAILS}"
    elif answer.code is ExitCode.INTERRUPTED and (
        answer.inference is None or (answer.inference.log and not answer.inference.is_exhausted)
    ):
        yield "  next: run this again, and let it finish"
    elif answer.searched and not answer.timed_out and not _is_goal_broken(answer):
        said = f"No violation of the theorem was found in {' or '.join(answer.searched)}."
        yield from _fit([f"{said} The change may be safe."], None, "  ")
        yield f"  next: {CORE_ADVICE}"
    elif _has_lemma_table(answer) and not _is_goal_broken(answer):
        rows = tabulate_lemmas(p)
        yield from _fit([f"next: {advise_on_lemmas(rows)}"], None, "  ")
        if line := find_line_to_paste(rows, prove):
            yield f"    {line}"  # never wrapped
    elif renewal := _advise_on_stale_proof(answer):
        yield from (f"  {x}" for x in renewal.splitlines())
    elif answer.code is ExitCode.SAFETY:
        yield "  next: correct the protocol or the property, and run this again"
    elif answer.inference and (log := answer.inference.log) and log.advice:
        yield f"  next: {_advise_on_log(log)}, and run this again"
        if not answer.inference.is_exhausted:
            yield "  A larger --time may also help, since the search for lemmas had not ended."
    elif answer.timed_out and not (
        p.is_stalled or (answer.inference and answer.inference.is_exhausted)
    ):
        if answer.inference and answer.cti:
            yield "  If its first state is unreachable, a lemma that says why shortens the search."
        if answer.inference and answer.inference.log:
            yield "  The next run continues from the solver's cached answers."
        yield "  next: run this again with a larger --time"
    elif answer.inference and (log := answer.inference.log) and log.failure:
        yield f"  next: {_advise_on_log(log)}, and run this again"
    elif answer.inference is not None and (asked or answer.cti or answer.timed_out):
        if answer.cti is None:
            yield "  State the missing fact as an invariant or a ghost field, and run this again."
        else:
            yield "  If its first state is unreachable, say why in an invariant or a ghost field."
        yield "  One lemma often suffices; `ballotproof guide` shows the usual ones."
        search = quote_word(target) + " --effort 10" * (not target.lower().endswith(".tla"))
        yield f"  next: `ballotproof check {search}` looks for a real violation"
    elif not asked:
        return
    elif contracts_of(found.proof.of) and not is_cluster(found.proof.of):
        # A core is too large for `--bounded` or `--auto`.
        yield f"  next: {CORE_ADVICE}"
    elif all(isinstance(x, RefinementPremise) for x in premises):
        yield "  The mapping may be wrong, or a lemma or an entry of `witnesses` may be missing;"
        yield "  `ballotproof check` looks for a counterexample in a model of the proof's class."
    elif all(premises):
        yield "  The ranking may be wrong, a lemma may be missing, or the property may be false;"
        yield "  `ballotproof check` looks for a counterexample in a model with this fairness."
        if any(r.reason.startswith(NOT_INDUCTIVE) for r in asked):
            yield "  The solver's counterexample may be unreachable and is not shown. For a real"
            yield "  one, check a `Model` in `MODELS` with its sizes and the proof's `fairness`."
    else:
        if answer.cti or all(r.reason.startswith(NOT_INDUCTIVE) for r in asked):
            yield "  A lemma may be missing; `--bounded` looks for a run that reaches that state."
        else:
            yield "  Such a proof obligation is neither proved nor refuted; try `--bounded`."
        yield f"  next: `{prove} --auto` looks for lemmas"
