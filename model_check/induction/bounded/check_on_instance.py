"""Check a proof on its finite instances and explain the failures (``prove --bounded``).

Inductiveness on one instance implies nothing about larger ones. A failure gives a counterexample to
induction, and the reachability of its first state decides what is wrong. If the state is reachable,
one more step violates a property, so the protocol or the property is wrong. If it is not, the
invariant is too weak and needs a lemma that excludes the state. The report then says which of the
candidate lemmas, from the proof or the command line, exclude it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import field, replace
from enum import Enum

from ....spec.lang.classes import dataclass
from ....spec.lang.model import Model, evaluate_assumptions
from ....spec.lang.restriction import dropped_properties
from ...answers.ansi_colours import PLAIN, Colouriser
from ...answers.instance_bounds import instance_bounds_of
from ...answers.phrases import pluralise
from ...backends.circuit.solver import SolverName
from ...passes.strict_quantifiers import order_dependent_spans
from ..obligations.ghosts import check_only_ghost_state_added
from ..obligations.proof_obligations import (
    ProofObligation,
    VerificationConditions,
    read_inlined_protocol_ir,
)
from .cti import Cti, replay_cti, shrink_counterexample
from .cti_reachability import (
    InstanceSearchSummary,
    Reachability,
    ReachabilityChecker,
    ReachabilityLimits,
)
from .finite_instance import FiniteInstance, ObligationStatus
from .obligation_matrix import LEGEND, ObligationMatrix, check_obligations
from .vacuity import VacuityReport, check_vacuity

__all__ = [
    "DiagnosedCti",
    "InstanceProofResult",
    "InstanceProofVerdict",
    "ReachabilityLimits",
    "check_proof_on_instance",
]


class InstanceProofVerdict(Enum):
    """The verdict on a proof for one instance. The values appear in JSON output."""

    INDUCTIVE = "inductive on this instance"
    IN_PART = "in part: the obligations asked for hold"
    NOT_INDUCTIVE = "not inductive"
    REFUTED = "a claim is false"
    MISTAKEN = "a mistake at run time"
    FALSE_LAW = "an assumption is false of the instance"
    VACUOUS = "vacuous"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class DiagnosedCti:
    """A counterexample to induction, with what is known about its first state.

    ``reach`` is None for an initial state, and if the instance violates an assumption. ``excluded``
    lists the candidates that are false in the state.
    """

    cti: Cti
    reach: Reachability | None = None
    excluded: tuple[str, ...] = ()


@dataclass
class InstanceProofResult:
    """The result of checking a proof on one instance.

    It has the matrix of obligations, counterexamples for some of the failures, the vacuity checks
    and the result of the state-space search. ``partial`` is true if only some obligations were
    checked, and vacuity was not. ``limits`` are limits on the pre-states beyond those of the model.
    """

    model: Model
    matrix: ObligationMatrix
    diagnosed: list[DiagnosedCti] = field(default_factory=list)
    vacuity: VacuityReport | None = None
    seen: InstanceSearchSummary | None = None
    partial: bool = False
    limits: tuple[str, ...] = ()
    cross_checked: int = 0
    """The states on which the circuit was compared with plain Python."""
    timed_out: bool = False

    @property
    def ctis(self) -> list[Cti]:
        """The counterexamples to induction, without their diagnoses."""
        return [j.cti for j in self.diagnosed]

    @property
    def failures_not_displayed(self) -> list[ProofObligation]:
        """The failing obligations whose counterexamples are not shown."""
        shown = {j.cti.cell for j in self.diagnosed}
        return [
            c for c in self.matrix.obligations_with_status(ObligationStatus.FAILS) if c not in shown
        ]

    @property
    def outcome(self) -> InstanceProofVerdict:
        if self.seen is not None and self.seen.mistake is not None:
            return InstanceProofVerdict.MISTAKEN
        if self.seen is not None and self.seen.broken is not None:
            return InstanceProofVerdict.REFUTED
        if any(j.reach is not None and j.reach.way is not None for j in self.diagnosed):
            return InstanceProofVerdict.REFUTED
        if self.matrix.obligations_with_status(ObligationStatus.FAILS):
            return InstanceProofVerdict.NOT_INDUCTIVE
        if self.timed_out or self.matrix.obligations_with_status(ObligationStatus.UNKNOWN):
            return InstanceProofVerdict.UNKNOWN
        if self.partial or dropped_properties(self.model.protocol):
            return InstanceProofVerdict.IN_PART
        if self.vacuity is not None and self.vacuity.laws:
            return InstanceProofVerdict.FALSE_LAW
        if self.vacuity is not None and self.vacuity.is_vacuous:
            return InstanceProofVerdict.VACUOUS
        return InstanceProofVerdict.INDUCTIVE

    @property
    def verdict_caveat_text(self) -> str:
        """The qualification that follows the verdict: omitted properties, or limited pre-states."""
        if self.timed_out:
            return ", because the time limit was reached"
        if dropped := dropped_properties(self.model.protocol):
            return f"; the import leaves out {', '.join(dropped)}"
        limited = self.limits and self.outcome is InstanceProofVerdict.INDUCTIVE
        return f", from states with {' and '.join(self.limits)}" if limited else ""

    def report_lines(
        self, paint: Colouriser = PLAIN, *, details: bool = True, ctis: int | None = None
    ) -> list[str]:
        """Format the verdict, and then its reasons with at most ``ctis`` counterexamples to
        induction. ``details`` adds the matrix."""
        good = self.outcome is InstanceProofVerdict.INDUCTIVE
        said = (
            f"{self.matrix.format_status_counts()}: {self.outcome.value}{self.verdict_caveat_text}"
        )
        if self.timed_out:
            said = f"{self.outcome.value}{self.verdict_caveat_text}"
        lines = [paint("good" if good else "bad", said)]
        lines += [f"  {instance_bounds_of(self.model, self.model.universe())}", ""]
        if details:
            lines += [*self.matrix.report_lines(paint), "", f"  {paint('dim', LEGEND)}", ""]
        shown = self.diagnosed
        if ctis is not None:  # a reachable state is the reason for the verdict
            shown = sorted(shown, key=lambda j: j.reach is None or j.reach.way is None)[:ctis]
        for j in shown:
            lines += [paint("bad", f"{j.cti.cell.name} fails"), *j.cti.report_lines(paint)]
            lines += [*self._describe_reachability(j, paint), ""]
        more = replace(self, diagnosed=shown).failures_not_displayed
        if more:
            some = ", ".join(c.name for c in more[:6]) + ", ..." * (len(more) > 6)
            fail = "fail" if len(more) > 1 else "fails"
            lines += [f"  {len(more)} more {fail}: {some}", ""]
        if self.seen is not None:
            lines += [*self._describe_state_search(self.seen, paint), ""]
            if not self.matrix.obligations_with_status(ObligationStatus.FAILS):
                within = " and ".join(self.limits) or "the model's `lengths` and `integers`"
                lines.append(
                    f"  The obligations hold only from states within the limits: {within}."
                )
        if self.vacuity is not None:
            lines += [f"  {line}" for line in self.vacuity.report_lines()]
        if self.cross_checked:
            lines.append(
                f"  {pluralise(self.cross_checked, 'state')} cross-checked against plain Python"
            )
        if good:
            lines.append(
                "  this instance only; `ballotproof prove` without --bounded covers every size"
            )
        elif self.timed_out:
            lines.append("  --time gives it longer; --solver cadical is faster on large instances")
        elif not details and (more or self.outcome is InstanceProofVerdict.UNKNOWN):
            lines.append(
                "  --details shows the table of all obligations; --obligation NAME checks one"
            )
        return lines

    def _describe_reachability(self, j: DiagnosedCti, paint: Colouriser) -> Iterator[str]:
        """Say whether the first state is reachable, and which candidates exclude it."""
        if j.reach is None:
            return
        reach = j.reach
        if reach.way is not None:
            yield paint("bad", f"This state is reachable in {pluralise(reach.steps, 'step')}:")
            yield from reach.way.text(paint)
        elif reach.never and reach.apart:
            few = pluralise(reach.states, "state")
            yield (
                f"This state is unreachable (all {few} that could lead to it searched; "
                "the sets only grow)."
            )
        elif reach.never:
            yield f"This state is unreachable (all {pluralise(reach.states, 'state')} searched)."
        elif self.seen is not None and self.seen.mistake is None:
            how = (
                f"{reach.states:,} states explored"
                + ", then bounded model checking" * reach.formulas
            )
            yield (
                f"This state is not reached within {pluralise(reach.steps, 'step')} ({how}); "
                "longer behaviours were not checked."
            )
        yield from self._describe_candidate_lemmas(j)

    def _describe_candidate_lemmas(self, j: DiagnosedCti) -> Iterator[str]:
        """Say which candidate lemmas exclude the state, and whether they are invariants."""
        if self.seen is None or not self.seen.candidates:
            return
        for name in j.excluded:
            false = self.seen.candidates.get(name)
            if false is None:
                where = (
                    "every reachable state"
                    if self.seen.complete
                    else f"{self.seen.states:,} reachable states"
                )
                yield f"The candidate `{name}` excludes it, and holds in {where}."
            else:
                yield (
                    f"The candidate `{name}` excludes it, but is not an invariant: it is false "
                    f"after {pluralise(false, 'step')}."
                )
        if not j.excluded and (j.reach is None or j.reach.way is None):
            names = ", ".join(f"`{x}`" for x in self.seen.candidates)
            yield f"No candidate excludes it: {names}."

    def _describe_state_search(self, seen: InstanceSearchSummary, paint: Colouriser) -> list[str]:
        if seen.mistake is not None:
            lines = [
                paint("bad", "an error is raised in a reachable state"),
                str(seen.mistake),
            ]
            way = seen.mistake.behaviour
            return lines if way is None else [*lines, *way.text(paint)]
        if seen.broken is not None:
            return [
                paint("bad", "a property is violated in a reachable state"),
                *seen.broken.text(paint),
            ]
        if seen.complete:
            lines = [
                f"  All {seen.states:,} states of the instance were explored, "
                "and the failing properties hold in all of them."
            ]
            if all(j.reach is not None and j.reach.never for j in self.diagnosed):
                lines.append(
                    "  A lemma is missing: one that holds in them, but not in the state shown."
                )
            return lines
        return [
            f"  {seen.states:,} states of the instance were explored, including all within "
            f"{seen.steps} steps, and the failing properties hold in all of them."
        ]


def check_proof_on_instance(
    conditions: VerificationConditions,
    model: Model,
    *,
    solver: SolverName = SolverName.Z3,
    resources: int | None = None,
    cells: Sequence[ProofObligation] | None = None,
    ctis: int = 3,
    effort: ReachabilityLimits | None = None,
    validate: Callable[[FiniteInstance], int] | None = None,
) -> InstanceProofResult:
    """Check the obligations of a proof on one instance, and diagnose the failures.

    At most ``ctis`` counterexamples are shrunk and shown, one per property first. ``effort`` limits
    the search for their first states. ``validate`` compares the circuit of an inductive result with
    plain Python, and returns the number of states; a caller that reports the result must give it.

    **Errors** Unsupported when the instance cannot be encoded; Disagreement when its circuit
    differs from plain Python.
    """
    _check_iteration_orders_kept(conditions)
    finite = FiniteInstance(conditions, model, solver=solver, resources=resources)
    matrix = check_obligations(finite, cells)
    made = InstanceProofResult(finite.model, matrix, partial=cells is not None)
    failing = matrix.obligations_with_status(ObligationStatus.FAILS)
    made.diagnosed = [
        DiagnosedCti(replay_cti(finite, shrink_counterexample(finite, cell)))
        for cell in _order_failures_for_display(failing)[:ctis]
        if finite.check_obligation(cell) is ObligationStatus.FAILS
    ]
    laws = evaluate_assumptions(finite.model.protocol, finite.codec.universe)
    if failing and (all(laws.values()) or not model.assume):
        check_reachability_of_ctis(made, conditions, effort or ReachabilityLimits(solver=solver))
    if cells is None:
        made.vacuity = check_vacuity(finite)
    made.limits = tuple(sorted(finite.free.typable.own_limits))
    if validate is not None and made.outcome is InstanceProofVerdict.INDUCTIVE:
        made.cross_checked = validate(finite)
    return made


def _check_iteration_orders_kept(conditions: VerificationConditions) -> None:
    """Refuse an extension that iterates over ``T`` where the protocol may raise an error for some
    order of ``frozenset(T)``: its circuit would try one order only. **Errors** SpecError."""
    proof, original = conditions.proof, conditions.original
    if original is not None and proof.protocol is not proof.of:
        if order_dependent_spans(original):
            extended = read_inlined_protocol_ir(proof, proof.protocol)
            check_only_ghost_state_added(proof, original, extended)


def check_reachability_of_ctis(
    made: InstanceProofResult, conditions: VerificationConditions, effort: ReachabilityLimits
) -> None:
    """Search for reachable violations of the failing properties, and for each CTI's first state."""
    failing = made.matrix.obligations_with_status(ObligationStatus.FAILS)
    reaching = ReachabilityChecker(conditions, made.model, effort)
    states = {i: j.cti.state for i, j in enumerate(made.diagnosed) if j.cti.state is not None}
    claims = [c.property_name for c in failing if c.property_name]
    found = reaching.check_properties_and_reachability(
        [*claims, *conditions.goals], list(states.values())
    )
    made.seen = found.seen
    for (i, state), reach in zip(states.items(), found.reach, strict=True):
        excluded = reaching.candidate_lemmas_false_in(state)
        made.diagnosed[i] = DiagnosedCti(made.diagnosed[i].cti, reach, excluded)


def _order_failures_for_display(failing: Sequence[ProofObligation]) -> list[ProofObligation]:
    """Order the failures with one obligation of each property first, followed by the rest."""
    by_claim: dict[str, ProofObligation] = {}
    for cell in failing:
        by_claim.setdefault(cell.property_name or cell.name, cell)
    first = list(by_claim.values())
    return [*first, *(c for c in failing if c not in first)]
