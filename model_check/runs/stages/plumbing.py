"""The stage that generates the routine lemmas around a written argument."""

from __future__ import annotations

import re
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import count

from ....spec.lang.errors import SpecError
from ...backends.interpret import Interpreter
from ...frontend.read import read_for_proof
from ...induction.argument.false_lemmas import list_lawful_instances
from ...induction.inference.compile_subclasses import protocol_types_by_name
from ...induction.inference.lemma_source import LemmaSource
from ...induction.inference.overrides import Override
from ...induction.inference.proof_source import LANGUAGE, ProofSource
from ...induction.inference.starting_proof import StartingProof, with_overrides
from ...induction.obligations.names import unprimed
from ...induction.obligations.proof_obligations import VerificationConditions, generate_obligations
from ...induction.plumbing.candidates import Candidate, list_candidates
from ...induction.plumbing.selection import PlumbingProver, Selection
from ...induction.plumbing.tables import Samples
from ...induction.solving.prover import ObligationResult
from ...induction.vacuity_witnesses import three_node_instances
from ...ir import sorts as ir
from ...ir.any_order import depends_on_order
from ..plans.stage import NotApplicable, Open, Outcome, Turn
from ..proving.drafts import Draft, Drafts, source_of_lemmas
from ..proving.proof_subject import ProofSubject

MOST_SECONDS = 180.0
"""The general inference, which comes next, gets the rest of the time."""


@source_of_lemmas
def run(subject: ProofSubject, _: Turn) -> Drafts[Outcome]:
    """Prove an author's lemmas with the help of generated ones. If that fails, show why at once."""
    start = subject.start
    if not (subject.is_node_code and start.proof.is_argument and start.inherited is None):
        return NotApplicable("there is no written argument about node code")
    notice, subject.status.notice = subject.status.notice, None  # it has nothing to show yet
    try:
        return (yield from _prove_with_candidates(subject))
    finally:
        subject.status.notice = notice


def _prove_with_candidates(subject: ProofSubject) -> Drafts[Outcome]:
    start = subject.start
    subject.begin_phase("sampling states")
    if (samples := _sample(subject.given.conditions)) is None:
        return NotApplicable("no instance can be sampled")
    subject.begin_phase("listing candidates")
    lemmas, fallbacks = _name_lemmas([*list_candidates(samples)], set(dir(start.proof.protocol)))
    # The author's lemmas come last, so that they may assume the others after a step.
    own = [x for x in subject.given.conditions.invariant_order_indices if x in subject.given.names]
    last = tuple(x for x in own if x not in subject.given.conditions.goals)
    start = replace(start, proof=replace(start.proof, last=last), functions=samples.functions)
    source, conditions = _read(ProofSource(start, lemmas, dropped=tuple(subject.given.false)))
    selection = _select(subject, conditions, {x.name: fallbacks[x.name] for x in source.lemmas})
    source = replace(source, lemmas=[x for x in source.lemmas if x.name in selection.needed])
    source = replace(source, support=_list_support(selection, source))
    closed = {x.name: x.known for x in selection.results.values() if x.known is not None}
    is_proved = all(x.status.holds for x in selection.results.values())
    settings = replace(subject.log_prover_settings, thorough=is_proved)
    result = yield Draft(source, settings, closed=closed)
    if not result.unproved:  # a run breaks a lemma
        return subject.conclude(subject.build_inference_result(source, result))
    reason = "generated lemmas do not suffice"
    made = subject.build_inference_result(source, result, reason)
    if result.witnesses.broken is None:  # otherwise the next stage reports the run
        subject.status.keep(made)
        subject.status.show_once(made)
        subject.begin_with(_keep_lemmas(source))
    return Open(reason, made)


def _keep_lemmas(source: ProofSource) -> StartingProof:
    """Return a start that has these lemmas, for the further search and for ``--write``."""
    start = source.start
    homes = {x: c.__module__ for x, c in protocol_types_by_name(start.proof.protocol).items()}
    homes = {x: y for x, y in homes.items() if hasattr(sys.modules.get(y), x)} | {"lemma": LANGUAGE}
    kept = [Override(x.name, (*x.method_lines(),), homes) for x in source.lemmas]
    return with_overrides(start, kept) if kept else start


def _sample(conditions: VerificationConditions) -> Samples | None:
    """Prefer three nodes to two, of which a majority is everybody."""
    if (model := next(iter(list_lawful_instances(conditions.proof)), None)) is None:
        return None
    if max(model.sizes.values(), default=0) < 3:
        model = next(three_node_instances(conditions, model), model)
    spec = read_for_proof(model)
    is_set = any(
        x.name == "sent" and isinstance(x.sort, ir.SetSort) and x.network is None
        for x in spec.fields
    )
    if depends_on_order(spec) or not is_set:
        return None
    return Samples(Interpreter(spec, model), conditions.original or conditions.spec)


def _name_lemmas(
    candidates: Sequence[Candidate], taken: set[str]
) -> tuple[list[LemmaSource], dict[str, str | None]]:
    """Return the lemmas with distinct names, and the stronger form of each that is a fallback."""
    lemmas, fallbacks = list[LemmaSource](), dict[str, str | None]()
    for x in candidates:
        names = (x.name if i == 1 else f"{x.name}_{i}" for i in count(1))
        taken.add(name := next(y for y in names if y not in taken))
        fallbacks[name] = lemmas[-1].name if x.is_fallback else None
        lemmas.append(LemmaSource(name, x.formula, (), "lemma"))
    return lemmas, fallbacks


def _read(source: ProofSource) -> tuple[ProofSource, VerificationConditions]:
    """Translate the class, without the candidates that the front end refuses."""
    while True:
        try:
            return source, generate_obligations(source.proof)
        except SpecError as errors:
            lines = source.format_lemma_class()
            heads = ("\n".join(lines[: x.span.line]) for x in errors.each if x.span is not None)
            refused = {name for x in heads for name in re.findall(r"def (\w+)", x)[-1:]}
            kept = [x for x in source.lemmas if x.name not in refused]
            if len(kept) == len(source.lemmas):
                raise
            source = replace(source, lemmas=kept)


def _select(
    subject: ProofSubject, conditions: VerificationConditions, candidates: Mapping[str, str | None]
) -> Selection:
    def report(result: ObligationResult) -> None:
        subject.begin_phase(f"choosing among {len(candidates)} candidates: {result.name}")

    settings = subject.log_prover_settings
    deadline_s = min(settings.deadline_s or float("inf"), time.monotonic() + MOST_SECONDS)
    settings = replace(settings, deadline_s=deadline_s, jobs=1)  # the prover keeps what it drops
    known = {x: y if y in candidates else None for x, y in candidates.items()}
    return PlumbingProver(
        conditions, settings, uses_cache=subject.effort.cache, candidates=known
    ).select(report)


def _list_support(selection: Selection, source: ProofSource) -> dict[str, tuple[str, ...]]:
    """Return the lemmas that the proofs of each have used."""
    support: dict[str, dict[str, None]] = {}
    known = {*source.start.proof.last, *selection.needed}
    for result in selection.results.values():
        used = (unprimed(x) for x in result.lemmas)
        name = result.key.claim
        if name in known or hasattr(source.start.proof.of, name) or name == "defined":
            support.setdefault(name, {}).update((x, None) for x in used if x in known and x != name)
    return {name: (*x,) for name, x in support.items()}
