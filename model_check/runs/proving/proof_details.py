"""The parts of a proof's report that ``--details`` and similar options ask for."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Sequence

from ...answers.ansi_colours import Colouriser
from ...answers.phrases import pluralise
from ...answers.progress import format_duration
from ...answers.terminal import can_encode, wrap_comma_separated
from ...answers.text_report import align_columns
from ...backends.fol.solver import cvc5_version, z3_version
from ...induction.lemma_minimisation import MinimalProof
from ...induction.obligations.names import IN_ANY_STATE
from ...induction.solving.prover import ObligationResult, ProofStatus
from .prove import ProofResult

__all__ = [
    "format_obligation_details",
    "format_obligation_matrix",
    "format_requested_checks",
    "format_statistics",
    "summarise_needed_lemmas",
]

SLOW = 5
"""The number of slowest proof obligations to show."""


MARKS = {
    ProofStatus.UNCHANGED: ("·", ".", "dim"),
    ProofStatus.PROVED: ("✓", "+", "good"),
    ProofStatus.KNOWN: ("✓", "+", "good"),
    ProofStatus.IMPLIED: ("⇐", "<", "good"),
    ProofStatus.INHERITED: ("↑", "^", "good"),
    ProofStatus.UNKNOWN: ("?", "?", "open"),
    ProofStatus.UNSUPPORTED: ("!", "!", "open"),
}
LEGEND = (
    (ProofStatus.PROVED, "proved"),
    (ProofStatus.UNCHANGED, "the action writes nothing it reads"),
    (ProofStatus.IMPLIED, "follows from others"),
    (ProofStatus.INHERITED, "inherited through the refinement"),
    (ProofStatus.UNKNOWN, "open"),
    (ProofStatus.UNSUPPORTED, "no first-order form"),
)


def format_obligation_matrix(p: ProofResult, paint: Colouriser) -> Iterator[str]:
    """Tabulate properties by actions, with one mark per proof obligation."""
    column = int(not can_encode(sys.stdout, "".join(mark for mark, _, _ in MARKS.values())))
    rows: dict[str, dict[str, ProofStatus]] = {}
    actions: dict[str, None] = {}
    defined = p.conditions.definedness_label
    steps = {c.action_label for c in p.conditions.obligations if c.action is not None}
    for r in p.results.values():
        row, claim = r.key
        if row not in steps:
            row, claim = IN_ANY_STATE, (row.removeprefix("claim ") if claim == defined else claim)
        actions[row] = None
        rows.setdefault(claim, {})[row] = r.status
    order = [a for a in actions if a != IN_ANY_STATE]
    order += [IN_ANY_STATE] if IN_ANY_STATE in actions else []
    letters = [chr(ord("a") + i) if i < 26 else chr(ord("A") + i - 26) for i in range(len(order))]
    size = max(map(len, rows))
    lemmas = [x for x in rows if x not in p.conditions.goals and x != defined]
    sorted_rows = [x for x in p.conditions.goals if x in rows] + lemmas
    sorted_rows += [defined] if defined in rows else []
    yield f"  {'':{size}}  {' '.join(letters)}"
    for claim in sorted_rows:
        marks = []
        for action in order:
            status = rows[claim].get(action)
            if status is None:
                marks.append(" ")
            else:
                mark = MARKS[status]
                marks.append(paint(mark[2], mark[column]))
        yield f"  {claim:{size}}  {' '.join(marks)}".rstrip()
    legend = [f"{x} {a}" for x, a in zip(letters, order, strict=True)]
    yield from wrap_comma_separated("  ", legend)
    there = {r.status for r in p.results.values()}
    there |= {ProofStatus.PROVED} if ProofStatus.KNOWN in there else set()
    yield "  " + "; ".join(f"{MARKS[s][column]} {text}" for s, text in LEGEND if s in there)


def format_statistics(p: ProofResult) -> Iterator[str]:
    """Report the cost of the proof, and what it relies on."""
    results = p.results.values()
    asked = [r for r in results if r.status is ProofStatus.PROVED]
    known = sum(r.status is ProofStatus.KNOWN for r in results)
    solvers = f"Z3 {z3_version()}"
    said = [f"{pluralise(len(asked), 'proof obligation')} proved by {solvers}"]
    if known:
        said.append(f"{known} from the cache")
    if others := sum(r.status.holds for r in results) - len(asked) - known:
        said.append(f"{others} without a query")
    seconds = sum(r.seconds for r in results)
    said.append(f"{format_duration(seconds)} of processor time")
    yield "  " + ", ".join(said)
    if p.validated.states:
        sizes = ", ".join(f"{sort}={size}" for sort, size in p.validated.sizes.items())
        said = [f"{pluralise(p.validated.states, 'state')} cross-checked against plain Python"]
        said += [f"up to {sizes}"] if sizes else []
        if p.validated.undetermined:
            said += [f"but {pluralise(p.validated.undetermined, 'formula')} could not be evaluated"]
        yield "  " + ", ".join(said)
    if p.fragment is not None:
        yield f"  quantifiers: {p.fragment.describe()}"
    slow = sorted((r for r in results if r.seconds >= 0.5), key=lambda r: -r.seconds)[:SLOW]
    if slow:
        shown = ", ".join(f"{r.name} {format_duration(r.seconds)} ({r.strategy})" for r in slow)
        yield f"  slowest: {shown}"
    if p.unused_lemmas:
        yield from wrap_comma_separated("  true, and not needed for the goals: ", p.unused_lemmas)


def format_requested_checks(p: ProofResult) -> Iterator[str]:
    """Report on ``--solver both``, ``--seeds`` and ``--minimise``."""
    results = p.results.values()
    if p.solver == "both":
        confirmed = [r for r in results if r.confirmed is not None]
        agreed = sum(bool(r.confirmed) for r in confirmed)
        yield f"  cvc5 {cvc5_version()} confirms {agreed} of {len(confirmed)}"
        missing = [r.name for r in confirmed if not r.confirmed]
        if missing:
            yield from wrap_comma_separated("    and gives up on ", missing)
    stable = [r for r in results if r.stable is not None]
    if stable:
        yield from format_seed_stability(stable)
    if p.minimal is not None:
        yield from format_lemma_minimisation(p.minimal)


def format_lemma_minimisation(m: MinimalProof) -> Iterator[str]:
    """Which lemmas are not needed, and why the others are."""
    if not m.dropped:
        yield "  every lemma is needed"
    else:
        yield (
            f"  proved without {pluralise(len(m.removed_lemmas), 'lemma')}: "
            f"{pluralise(len(m.results), 'proof obligation')} are left, all proved"
        )
    for name, others in m.dropped.items():
        with_it = f", nor {', '.join(others)}, which cannot be proved without it" if others else ""
        yield f"    {name} is not needed{with_it}"
    for name, lost in m.needed.items():
        yield f"    {name} is needed: without it {lost}"


def summarise_needed_lemmas(m: MinimalProof) -> str:
    """Which lemmas are needed, and which not, without the reasons."""
    kept = ", ".join(m.needed) or "none"
    if not m.dropped:
        return f"  every lemma is needed: {kept}"
    return f"  not needed: {', '.join(m.removed_lemmas)}; needed: {kept}"


def format_seed_stability(results: Sequence[ObligationResult]) -> Iterator[str]:
    """Report how often each proof obligation is proved with other seeds."""
    seeds = max(r.stable[1] for r in results if r.stable is not None)
    always = sum(r.stable is not None and r.stable[0] == r.stable[1] for r in results)
    yield f"  with {seeds} other seeds: {always} of {len(results)} obligations proved every time"
    for r in results:
        if r.stable is not None and r.stable[0] < r.stable[1]:
            yield f"    {r.name}: {r.stable[0]} of {r.stable[1]} times ({r.strategy})"


def format_obligation_details(results: Iterable[ObligationResult]) -> Iterator[str]:
    """Format one line per proof obligation."""
    rows = [("obligation", "verdict", "time", "work", "cvc5", "strategy")]
    lemmas = [""]
    for r in results:
        time = f"{r.seconds:.2f} s" if r.seconds else ""
        agreed = "" if r.confirmed is None else "agrees" if r.confirmed else "gives up"
        work = f"{r.work:,}" if r.work else ""
        rows.append((r.name, r.status.value, time, work, agreed, r.strategy))
        lemmas.append(", ".join(r.lemmas))
    for line, used in zip(align_columns(rows), lemmas, strict=True):
        yield f"  {line}"
        if used:
            yield from wrap_comma_separated("      from ", used.split(", "))
