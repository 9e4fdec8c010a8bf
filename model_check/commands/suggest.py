"""``ballotproof suggest``: propose missing lemmas, as code to paste into a proof."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

import msgspec

from ...spec.lang.classes import dataclass
from ...spec.lang.proof import Proof
from ..answers.ansi_colours import Colouriser, colouriser_for
from ..answers.phrases import pluralise
from ..answers.progress import Progress
from ..answers.verdict import ExitCode, worst_exit_code
from ..backends.fol.solver import z3_version
from ..discovery.discover import FoundProof, find_proofs
from ..induction.bounded.finite_instance import (
    ObligationStatus,
    fastest_installed_sat_solver,
    try_encode_instance,
)
from ..induction.inference.compile_subclasses import protocol_types_by_name
from ..induction.inference.lemma_source import format_helper_method
from ..induction.inference.proof_source import import_lines
from ..induction.inference.starting_proof import StartingProof
from ..induction.obligations.proof_obligations import VerificationConditions, generate_obligations
from ..induction.solving.prover import ObligationResult, ProverSettings
from ..runs.proving.infer import QUERY_RESOURCES, InferenceResult, infer_lemmas_and_prove
from ..runs.proving.lemma_inference import StartingProofFinder
from ..runs.proving.prove import prove
from .common import echo_json, echo_lines
from .proof_runs import find_target_proofs, run_on_each_proof_catching_errors

__all__ = ["SuggestOptions", "Suggestions", "format_suggestions", "run_suggest", "suggest_lemmas"]


@dataclass(frozen=True, slots=True, kw_only=True)
class SuggestOptions:
    """One invocation of ``suggest``."""

    targets: tuple[str, ...] = ()
    states: int | None = None
    resources: int | None = None
    json: bool = False
    quiet: bool = False


@dataclass(frozen=True, slots=True)
class Suggestions:
    """The obligations that are ``failing`` in the ``place`` where the proof was tried, and what
    inference has made of them; ``inference`` is None if nothing fails."""

    failing: list[str]
    place: str
    inference: InferenceResult | None = None

    @property
    def violated_properties(self) -> tuple[str, ...]:
        """The properties that a reachable state violates."""
        found = self.inference and self.inference.result.witnesses.broken
        return found.claims if found else ()

    @property
    def still_failing_obligations(self) -> list[str]:
        """An obligation that still fails in an instance, if there is one."""
        obstacle = self.inference and self.inference.obstacle
        return [obstacle.obligation] if obstacle else []

    @property
    def unproved_obligations(self) -> list[str]:
        """The obligations that are not proved for every size with the lemmas."""
        return [r.name for r in self.inference.result.unproved] if self.inference else []


def suggest_lemmas(
    start: StartingProof,
    settings: ProverSettings,
    states: int | None = None,
    report: Callable[[str], None] = lambda _: None,
) -> Suggestions:
    """Infer lemmas for a proof if one of its obligations fails."""
    made = _find_failing_obligations(start.proof, settings)
    if not made.failing:
        return made
    inference = infer_lemmas_and_prove(start, settings, states=states, cache=False, report=report)
    return replace(made, inference=inference)


def _find_failing_obligations(proof: Proof, settings: ProverSettings) -> Suggestions:
    """Check a proof on its instance, or for every size if no instance can be encoded."""
    conditions = generate_obligations(proof)
    for model in sorted(proof.instances, key=lambda m: m.slow)[:1]:
        if finite := try_encode_instance(conditions, model, fastest_installed_sat_solver()):
            statuses = {c.name: finite.check_obligation(c) for c in conditions.obligations}
            failing = [name for name, x in statuses.items() if x is not ObligationStatus.HOLDS]
            return Suggestions(failing, f"`{model.name}`")
    result = prove(proof, replace(settings, thorough=False))
    failing = [r.name for r in result.unproved] if result.results else list(conditions.goals)
    return Suggestions(failing, "the proof for every size")


def run_suggest(options: SuggestOptions) -> int:
    """Suggest lemmas for everything that the targets name, and return the exit code."""
    starts = StartingProofFinder(find_proofs, auto=True)
    found = find_target_proofs(options.targets, lookup=starts)
    settings = ProverSettings(resources=options.resources or QUERY_RESOURCES)
    progress = Progress(sys.stderr, quiet=options.json or options.quiet)
    paint = colouriser_for(sys.stdout)
    codes: list[ExitCode] = []
    answers: list[ProofSuggestionsJson] = []

    def suggest_for(one: FoundProof) -> Suggestions:
        start = starts.starting_proof_for(one) or StartingProof.from_user_proof(one.proof)
        return suggest_lemmas(
            start, settings, options.states, lambda x: progress.report_lazy_text_if_due(lambda: x)
        )

    for number, attempt in enumerate(
        run_on_each_proof_catching_errors(found, suggest_for, exit_code_of_suggestions, progress)
    ):
        codes.append(attempt.code)
        if attempt.made is None:
            continue
        if options.json:
            answers.append(suggestions_to_json(attempt.found, attempt.made))
        else:
            echo_lines(
                [*[""] * bool(number), *format_suggestions(attempt.found, attempt.made, paint)]
            )
    code = worst_exit_code(codes)
    if options.json:
        whole = SuggestOutputJson(
            exit_code=int(code), proofs=answers, versions={"z3": z3_version()}
        )
        echo_json(whole)
    return int(code)


def exit_code_of_suggestions(made: Suggestions) -> ExitCode:
    """Return the exit code for one proof."""
    if made.inference is None or made.inference.code is ExitCode.VACUOUS:
        return ExitCode.HOLDS
    return made.inference.code


# ----------------------------------------------------------------------------------------- text
def format_suggestions(one: FoundProof, made: Suggestions, paint: Colouriser) -> Iterator[str]:
    """Report the failing obligations, the proposed lemmas, and how far these were proved."""
    head = f"{one.identity} ({one.proof.protocol.__name__})"
    if (inference := made.inference) is None:
        yield f"{head}: no proof obligation fails in {made.place}, so no lemma is missing there"
        yield "  `ballotproof prove` says what is proved for every size"
        return
    fail = "proof obligation fails" if len(made.failing) == 1 else "proof obligations fail"
    some = _first_few_names(made.failing)
    yield f"{paint('action', head)}: {len(made.failing)} {fail} in {made.place}: {some}"
    if made.violated_properties:
        yield paint("bad", f"  a reachable state violates {', '.join(made.violated_properties)}")
        yield "  no lemma repairs that; `ballotproof prove --auto` shows the behaviour"
        return
    tried = pluralise(inference.proposed, "candidate")
    yield from (f"  {tried} tried on {pluralise(inference.instances, 'instance')}", "")
    if exit_code_of_suggestions(made) is ExitCode.HOLDS:
        yield paint("good", "with these lemmas every proof obligation is proved for every size")
    elif made.still_failing_obligations:
        yield paint(
            "open",
            f"no candidates prove {_first_few_names(made.still_failing_obligations)}; "
            "these may help",
        )
    elif made.unproved_obligations:
        yield paint(
            "open",
            "with these lemmas, not proved for every size: "
            + _first_few_names(made.unproved_obligations),
        )
    else:
        yield paint("open", f"inference stopped: {inference.reason or 'an assumption is false'}")
    if dropped := [x for x in inference.source.dropped if x in inference.invariants]:
        yield f"and without {', '.join(dropped)}"
    lines, protocol = inference.source.method_lines(), one.proof.protocol
    defined = vars(sys.modules[protocol.__module__])
    if needed := import_lines(lines, protocol_types_by_name(protocol), defined):
        yield from ("", *(f"    {line}" for line in needed))
    yield from ("", *lines)


def _first_few_names(names: list[str]) -> str:
    return ", ".join(names[:4]) + (", ..." if len(names) > 4 else "")


# ----------------------------------------------------------------------------------------- JSON
class SuggestedLemmaJson(msgspec.Struct, frozen=True, kw_only=True):
    """A candidate: ``text`` is the method, with the helpers it calls. ``proved`` says that it holds
    for every size; otherwise it is only known to hold in the sampled states."""

    name: str
    claim: str
    text: str
    closes: bool
    needed_for: str | None
    proved: bool


class ProofSuggestionsJson(msgspec.Struct, frozen=True, kw_only=True):
    """One proof. ``failing`` are the obligations that fail in its instance, ``left`` those that
    still fail with the lemmas, and ``open`` those that are then not proved for every size."""

    module: str
    proof: str
    exit_code: int
    failing: list[str]
    left: list[str]
    open: list[str]
    broken: list[str]
    states: int
    candidates: int
    lemmas: list[SuggestedLemmaJson]


class SuggestOutputJson(msgspec.Struct, frozen=True, kw_only=True):
    """The whole answer of ``ballotproof suggest --json``."""

    exit_code: int
    proofs: list[ProofSuggestionsJson]
    versions: dict[str, str]


def suggestions_to_json(one: FoundProof, made: Suggestions) -> ProofSuggestionsJson:
    """Convert the suggestions for ``--json``."""
    lemmas = [] if made.inference is None else list(_lemmas_to_json(made, made.inference))
    return ProofSuggestionsJson(
        module=one.module,
        proof=one.proof.name,
        exit_code=int(exit_code_of_suggestions(made)),
        failing=made.failing,
        left=made.still_failing_obligations,
        open=made.unproved_obligations,
        broken=list(made.violated_properties),
        states=made.inference.states if made.inference else 0,
        candidates=made.inference.proposed if made.inference else 0,
        lemmas=lemmas,
    )


def _lemmas_to_json(made: Suggestions, inference: InferenceResult) -> Iterator[SuggestedLemmaJson]:
    result = inference.result
    proved = (
        largest_proved_invariant_set(result.conditions, result.results) if result.results else ()
    )
    for lemma in inference.source.lemmas:
        users = (r.name for r in result.results.values() if lemma.name in r.lemmas)
        helpers = [line for helper in lemma.helpers for line in format_helper_method(helper)]
        yield SuggestedLemmaJson(
            name=lemma.name,
            claim=lemma.expression,
            text="\n".join([*helpers, *lemma.method_lines()]),
            closes=bool(result.results) and not made.still_failing_obligations,
            needed_for=next((x for x in users if not x.endswith(f"/{lemma.name}")), None),
            proved=lemma.name in proved,
        )


def largest_proved_invariant_set(
    conditions: VerificationConditions, results: Mapping[str, ObligationResult]
) -> set[str]:
    """Return the largest set of invariants whose obligations are all proved from that set.

    These hold in every reachable state of every instance, provided that no action reads an
    undefined value.
    """
    found = set(conditions.invariants_by_name)
    while True:
        lost = set()
        for cell in conditions.obligations:
            if cell.property_name not in found:
                continue
            r = results[cell.name]
            if not r.status.holds or not {x.removesuffix("'") for x in r.lemmas} <= found:
                lost.add(cell.property_name)
        if not lost:
            return found
        found -= lost
