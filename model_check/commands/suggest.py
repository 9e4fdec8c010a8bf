"""``ballotproof suggest``: propose missing lemmas, as code to paste into a proof."""

from __future__ import annotations

import sys
from collections.abc import Iterator

import msgspec

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import UsageError
from ...spec.lang.model import sorts_of
from ...spec.lang.proof import Proof
from ..answers.paint import Paint, paint_for
from ..answers.phrases import count
from ..answers.progress import Progress
from ..answers.verdict import ExitCode, worst_exit_code
from ..backends.fol.solver import z3_version
from ..frontend.discover import FoundProof, find_models, find_proofs
from ..induction.prover import ProverSettings
from ..induction.suggestion.candidates import Candidate, invariant_source, missing_imports
from ..induction.suggestion.houdini import InferenceLimits, LemmaSuggester, Suggestions
from .common import echo_json, echo_lines
from .proof_runs import attempt_proofs

__all__ = ["SuggestOptions", "format_suggestions", "run_suggest"]

RESOURCES = 2_000_000
"""Z3's resource limit for one query: about two seconds."""

SHOWN = 8
"""The number of candidates to show that close no proof obligation."""


@dataclass(frozen=True, slots=True, kw_only=True)
class SuggestOptions:
    """One invocation of ``suggest``."""

    targets: tuple[str, ...] = ()
    states: int | None = None
    resources: int | None = None
    json: bool = False
    quiet: bool = False


def run_suggest(options: SuggestOptions) -> int:
    """Suggest lemmas for everything that the targets name, and return the exit code."""
    found = {f.identity: f for target in options.targets for f in proofs_or_defaults(target)}
    effort = InferenceLimits() if options.states is None else InferenceLimits(states=options.states)
    settings = ProverSettings(resources=options.resources or RESOURCES)
    progress = Progress(sys.stderr, quiet=options.json or options.quiet)
    paint = paint_for(sys.stdout)
    codes: list[ExitCode] = []
    answers: list[ProofSuggestionsAnswer] = []

    def suggest_for(one: FoundProof) -> Suggestions:
        return LemmaSuggester(
            one.proof, effort, settings, lambda x: progress.report_text(lambda: x)
        ).run()

    for number, attempt in enumerate(
        attempt_proofs(list(found.values()), suggest_for, exit_code_of, progress)
    ):
        codes.append(attempt.code)
        if attempt.made is None:
            continue
        if options.json:
            answers.append(json_answer(attempt.found, attempt.made))
        else:
            echo_lines(
                [*[""] * bool(number), *format_suggestions(attempt.found, attempt.made, paint)]
            )
    code = worst_exit_code(codes)
    if options.json:
        whole = SuggestAnswer(exit_code=int(code), proofs=answers, versions={"z3": z3_version()})
        echo_json(whole)
    return int(code)


def proofs_or_defaults(target: str) -> list[FoundProof]:
    """Return the proofs that a target names; a protocol without one gets a proof with no lemmas.

    **Errors** UsageError if the target names neither.
    """
    try:
        return find_proofs(target)
    except UsageError as error:
        try:
            models = [f for f in find_models(target) if not f.model.slow]
        except UsageError:
            raise error from None
        made: dict[str, FoundProof] = {}
        for f in models:
            protocol = f.model.protocol
            same = [m.model for m in models if m.model.protocol is protocol]
            proof = Proof(name="as claimed", protocol=protocol, of=protocol, instances=same[:1])
            made.setdefault(protocol.__qualname__, FoundProof(f.module, proof))
        if not made or any(not f.model.sizes and sorts_of(f.model.protocol) for f in models):
            raise
        return list(made.values())


def exit_code_of(made: Suggestions) -> ExitCode:
    """The exit code for one proof."""
    if made.broken:
        return ExitCode.SAFETY
    if made.failing and (made.left or made.unproved_obligations or not made.closing):
        return ExitCode.INCONCLUSIVE
    return ExitCode.HOLDS


# ----------------------------------------------------------------------------------------- text
def format_suggestions(one: FoundProof, made: Suggestions, paint: Paint) -> Iterator[str]:
    """Report the failing obligations, the proposed lemmas, and how far these were proved."""
    instance = f"`{min(one.proof.instances, key=lambda m: m.slow).name}`"
    head = f"{one.identity} ({one.proof.protocol.__name__})"
    if not made.failing:
        yield f"{head}: no proof obligation fails in {instance}, so no lemma is missing there"
        yield "  `ballotproof prove` says what is proved for every size"
        return
    some = ", ".join(made.failing[:4]) + (", ..." if len(made.failing) > 4 else "")
    fail = "proof obligation fails" if len(made.failing) == 1 else "proof obligations fail"
    yield f"{paint('action', head)}: {len(made.failing)} {fail} in {instance}: {some}"
    if made.broken:
        yield paint("bad", f"  a reachable state violates {', '.join(made.broken)}")
        yield "  no lemma repairs that; `ballotproof check` shows the behaviour"
        return
    states = sum(len(m.states) for m in made.met)
    every = " (all reachable states)" * all(m.complete for m in made.met)
    yield (
        f"  {count(made.candidates, 'candidate')} true in {states:,} states of "
        f"{count(len(made.met), 'instance')}{every}"
    )
    yield ""
    yield from format_lemmas(one, made, paint)


def format_lemmas(one: FoundProof, made: Suggestions, paint: Paint) -> Iterator[str]:
    """List the lemmas, starting with those that close a proof obligation."""
    if made.closing:
        if made.unproved_obligations:
            yield paint("open", "with these lemmas no proof obligation fails in the instance")
        else:
            yield paint("good", "with these lemmas every proof obligation is proved for every size")
        yield ""
        yield from format_lemma_source(one, made, made.closing)
    if made.left:
        yield paint("open", f"no candidates prove {', '.join(made.left)}")
    elif made.unproved_obligations:
        some = ", ".join(made.unproved_obligations[:6]) + (
            ", ..." if len(made.unproved_obligations) > 6 else ""
        )
        yield paint("open", f"not proved for every size: {some}")
    certain = {x: c for x, c in made.others.items() if made.proved[x]}
    bounded = {x: c for x, c in made.others.items() if not made.proved[x]}
    for said, chosen in (
        ("invariants for every size, which may help", certain),
        ("inductive in the instance, relative to the invariants", bounded),
    ):
        if chosen:
            yield ""
            yield said
            yield ""
            yield from format_lemma_source(one, made, dict(list(chosen.items())[:SHOWN]))


def format_lemma_source(
    one: FoundProof, made: Suggestions, chosen: dict[str, Candidate]
) -> Iterator[str]:
    """Format lemmas as methods of the proof's class, preceded by the imports that they need."""
    helpers = {h.name: h for c in chosen.values() for h in c.helpers}
    lines = [line for h in helpers.values() for line in (*h.source_lines(), "")]
    for name, c in chosen.items():
        why = made.needed.get(name)
        doc = f"Without it {why} fails." if why else ""
        lines += [*invariant_source(c, name, doc), ""]
    needed = missing_imports(one.proof, lines)
    yield from (f"    {line}" for line in needed)
    if needed:
        yield ""
    yield from lines


# ----------------------------------------------------------------------------------------- JSON
class LemmaAnswer(msgspec.Struct, frozen=True, kw_only=True):
    """A candidate: ``text`` is the method, with the helpers it calls. ``proved`` says that it holds
    for every size; otherwise it is inductive on the instance alone, if the invariants hold."""

    name: str
    claim: str
    text: str
    closes: bool
    needed_for: str | None
    proved: bool


class ProofSuggestionsAnswer(msgspec.Struct, frozen=True, kw_only=True):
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
    lemmas: list[LemmaAnswer]


class SuggestAnswer(msgspec.Struct, frozen=True, kw_only=True):
    """The whole answer of ``ballotproof suggest --json``."""

    exit_code: int
    proofs: list[ProofSuggestionsAnswer]
    versions: dict[str, str]


def json_answer(one: FoundProof, made: Suggestions) -> ProofSuggestionsAnswer:
    """Convert the suggestions for ``--json``."""
    lemmas = [
        LemmaAnswer(
            name=name,
            claim=c.one_line,
            text="\n".join(
                [*(x for h in c.helpers for x in h.source_lines()), *invariant_source(c, name)]
            ),
            closes=name in made.closing,
            needed_for=made.needed.get(name),
            proved=made.proved[name],
        )
        for name, c in {**made.closing, **made.others}.items()
    ]
    return ProofSuggestionsAnswer(
        module=one.module,
        proof=one.proof.name,
        exit_code=int(exit_code_of(made)),
        failing=made.failing,
        left=made.left,
        open=made.unproved_obligations,
        broken=list(made.broken),
        states=sum(len(m.states) for m in made.met),
        candidates=made.candidates,
        lemmas=lemmas,
    )
