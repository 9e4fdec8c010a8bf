"""Infer missing lemmas with the Houdini algorithm, guided by counterexamples to induction (CTIs).

An obligation that fails on a finite instance gives a CTI. A missing lemma is false in the CTI's
first state and true in all reachable states. So the useful candidates are those that hold in every
sampled reachable state and exclude a CTI. Houdini keeps the largest subset of them that is
inductive on the instance together with the invariants. The dropped candidates have CTIs of their
own, which other candidates may exclude, so this repeats for several rounds. Finally a minimal set
that makes the instance inductive is chosen and proved for every size.

**Source** C. Flanagan, K. R. M. Leino, "Houdini, an Annotation Assistant for ESC/Java" (FME 2001).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import field

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import UsageError
from ....spec.lang.model import Model
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import fields_of
from ...answers.phrases import count
from ...backends.plain_python import make_execution
from ...backends.z3.circuit import FALSE
from ...backends.z3.solver import SatAnswer
from ..cache import CachedProofs
from ..conditions import ObligationKind, ProofObligation, VerificationConditions, conditions_of
from ..cores import OnDemand
from ..cti import shrink_counterexample
from ..finite_instance import FiniteInstance, ObligationStatus, fastest_solver
from ..minimise import LemmaMinimiser
from ..mutation.search import search_instances, shrink_instance
from ..prover import ObligationResult, Prover, ProverSettings
from .candidates import Candidate, add_candidate_lemmas
from .state_samples import StateSample, sample_states
from .truth_tables import Row, TruthTables

__all__ = ["InferenceLimits", "LemmaSuggester", "Suggestions"]

MAX_UNBOUNDED_CANDIDATES = 24
"""At most this many candidates, the simplest, are tried together for every size."""

ProgressCallback = Callable[[str], None]


@dataclass(frozen=True, slots=True, kw_only=True)
class InferenceLimits:
    """The limits of inference: ``states`` sampled per instance, ``rounds`` of counterexamples, and
    the number of candidates chosen for ``each`` counterexample."""

    states: int = 1_000
    rounds: int = 6
    each: int = 12


@dataclass
class Suggestions:
    """The result of lemma inference.

    ``failing`` names the obligations that fail on the instance in the original proof, and ``left``
    those that still fail. ``closing`` is a minimal set of lemmas that makes the instance inductive;
    ``needed`` names, for each, an obligation that fails without it. ``proved`` says whether each
    candidate holds for every size. ``others`` are inductive candidates that do not complete the
    proof.
    """

    failing: list[str]
    left: list[str] = field(default_factory=list)
    closing: dict[str, Candidate] = field(default_factory=dict)
    others: dict[str, Candidate] = field(default_factory=dict)
    proved: dict[str, bool] = field(default_factory=dict)
    needed: dict[str, str] = field(default_factory=dict)
    results: Mapping[str, ObligationResult] = field(default_factory=dict)
    met: list[StateSample] = field(default_factory=list)
    candidates: int = 0
    broken: tuple[str, ...] = ()

    @property
    def unproved_obligations(self) -> list[str]:
        return [name for name, r in self.results.items() if not r.status.holds]


@dataclass
class _PoolEntry:
    """A candidate in the pool, with the index of its truth table and of its literals in it."""

    candidate: Candidate
    table: int
    signed: tuple[tuple[int, bool], ...]
    excludes: set[int] = field(default_factory=set)


class LemmaSuggester:
    """Infers lemmas for one proof. **Errors** UsageError when the proof has no instance."""

    def __init__(
        self,
        proof: Proof,
        effort: InferenceLimits,
        settings: ProverSettings,
        say: ProgressCallback = lambda _: None,
    ) -> None:
        if not proof.instances:
            raise UsageError(
                f"the proof {proof.name!r} has no instance to sample states from; "
                "add `instances=[Model(...)]` to it"
            )
        self.proof = proof
        self.effort = effort
        self.settings = settings
        self.say = say
        self.conditions = conditions_of(proof)
        self.model: Model = min(proof.instances, key=lambda m: m.slow)
        self.existing = [p.name for p in self.conditions.invariants]
        self.solver = fastest_solver()

    # ------------------------------------------------------------------------------ the search
    def run(self) -> Suggestions:
        finite = self.encode_instance(self.conditions)
        failing = self.failing_obligations(finite, self.existing)
        made = Suggestions([c.name for c in failing])
        if not failing:
            return made
        self.say("states of small instances")
        made.met = self.sample_reachable_states()
        made.broken = tuple(dict.fromkeys(x for m in made.met for x in m.broken))
        if made.broken:
            return made
        self.tables = TruthTables(self.proof.protocol, self.conditions.spec)
        for met in made.met:
            for state in met.states:
                self.tables.add_reachable_state(met.execution, state)
        self.pool = self.build_candidate_pool()
        made.candidates = len(self.pool)
        alive, finite = self.run_rounds(finite, failing)
        names = [*self.existing, *alive]
        made.left = [c.name for c in self.failing_obligations(finite, names)]
        self.select_and_prove(made, alive, finite)
        return made

    def encode_instance(self, conditions: VerificationConditions) -> FiniteInstance:
        return FiniteInstance(conditions, self.model, solver=self.solver)

    def failing_obligations(
        self, finite: FiniteInstance, names: Sequence[str]
    ) -> list[ProofObligation]:
        """Return the obligations of the original proof that fail under the hypotheses ``names``."""
        claims = {*self.existing, *(p.name for p in self.conditions.steps), ""}
        return [
            c
            for c in finite.conditions.obligations
            if c.property_name in claims
            and c.part is not ObligationKind.INITIATION
            and finite.check_obligation(c, names) is ObligationStatus.FAILS
        ]

    def sample_reachable_states(self) -> list[StateSample]:
        """Sample states of the proof's instance, of a smaller one that may be searched
        exhaustively, and of the protocol's first model that is not slow."""
        models = search_instances(self.proof) or [self.model]
        chosen = {m.name: m for m in (*models[:1], *models[-1:])}
        least = shrink_instance(models[-1])
        if least is not None:
            chosen[least.name] = least
        return [sample_states(self.conditions, m, self.effort.states) for m in chosen.values()]

    def build_candidate_pool(self) -> list[_PoolEntry]:
        """Return all candidates that hold in every sampled state, simplest first."""
        made = []
        for number, table in enumerate(self.tables.tables):
            places = {x.text: i for i, x in enumerate(table.literals)}
            for c in table.mine_candidates():
                signed = tuple((places[x.text], positive) for x, positive in c.literals)
                made.append(_PoolEntry(c, number, signed))
        return sorted(made, key=lambda x: x.candidate.complexity)

    # ------------------------------------------------------------------------------ the rounds
    def run_rounds(
        self, finite: FiniteInstance, failing: Sequence[ProofObligation]
    ) -> tuple[dict[str, Candidate], FiniteInstance]:
        """Find candidates that exclude CTIs and are inductive together with the invariants."""
        chosen: dict[str, Candidate] = {}
        alive: dict[str, Candidate] = {}
        self.seen = 0
        cells: Sequence[ProofObligation] = failing
        names = list(self.existing)
        for number in range(self.effort.rounds):
            self.say(f"round {number + 1}: {len(cells)} proof obligations fail")
            fresh = [r for c in cells if (r := self.cti_truth_rows(finite, c, names)) is not None]
            new = self.choose_excluding_candidates(fresh, chosen)
            if not new:
                break
            chosen |= new
            finite = self.encode_instance(conditions_of(add_candidate_lemmas(self.proof, chosen)))
            alive = self.houdini(finite, chosen)
            names = [*self.existing, *alive]
            cells = self.failing_obligations(finite, names)
            if not cells:
                break
            lost = [c for c in chosen if c not in alive]
            cells = [*cells, *self.failures_of_dropped_candidates(finite, names, lost)]
        return alive, finite

    def cti_truth_rows(
        self, finite: FiniteInstance, cell: ProofObligation, names: Sequence[str]
    ) -> list[list[Row]] | None:
        """Evaluate all literals in the first state of an obligation's shrunk CTI; return None if
        there is no CTI, or if it is an initial state."""
        whole = finite.hypotheses
        finite.hypotheses = {x: whole[x] for x in names}
        try:
            if finite.check_obligation(cell) is not ObligationStatus.FAILS:
                return None
            found = shrink_counterexample(finite, cell)
        finally:
            finite.hypotheses = whole
        if found.before is None:
            return None
        execution = make_execution(finite.model.protocol, finite.model, finite.codec.universe)
        return self.tables.evaluate_rows(execution, finite.codec.decode_state(found.before))

    def failures_of_dropped_candidates(
        self, finite: FiniteInstance, names: Sequence[str], lost: Iterable[str]
    ) -> list[ProofObligation]:
        """Return one failing obligation for each dropped candidate, up to a limit."""
        found = []
        for name in lost:
            for c in finite.conditions.obligations:
                if c.property_name == name and c.part is ObligationKind.CONSECUTION:
                    if finite.check_obligation(c, [*names, name]) is ObligationStatus.FAILS:
                        found.append(c)
                        break
            if len(found) == self.effort.each:
                break
        return found

    def choose_excluding_candidates(
        self, states: Sequence[list[list[Row]]], chosen: Mapping[str, Candidate]
    ) -> dict[str, Candidate]:
        """Choose candidates that exclude each state, preferring general ones and simple ones."""
        fresh = range(self.seen, self.seen + len(states))
        self.seen += len(states)
        for number, state in zip(fresh, states, strict=True):
            columns = [
                (t.column_bitsets(rows), (1 << len(rows)) - 1)
                for t, rows in zip(self.tables.tables, state, strict=True)
            ]
            for x in self.pool:
                signs, full = columns[x.table]
                bits = 0
                for i, positive in x.signed:
                    bits |= signs[i][not positive]
                if bits != full:
                    x.excludes.add(number)
        taken = {c.one_line for c in chosen.values()}
        new: dict[str, Candidate] = {}
        for number in fresh:
            useful = [x for x in self.pool if number in x.excludes]
            useful.sort(key=lambda x: (-len(x.excludes), x.candidate.complexity))
            simple = sorted(useful, key=lambda x: x.candidate.complexity)
            for x in [*useful[: self.effort.each], *simple[: self.effort.each]]:
                if x.candidate.one_line not in taken:
                    taken.add(x.candidate.one_line)
                    new[self.fresh_name(x.candidate, {*chosen, *new})] = x.candidate
        return new

    def fresh_name(self, candidate: Candidate, taken: set[str]) -> str:
        name, number = candidate.name, 2
        protocol = self.proof.protocol
        while name in taken or name in fields_of(protocol) or hasattr(protocol, name):
            name, number = f"{candidate.name}_{number}", number + 1
        return name

    def houdini(
        self, finite: FiniteInstance, chosen: Mapping[str, Candidate]
    ) -> dict[str, Candidate]:
        """Return the largest set of candidates that is inductive relative to the invariants.

        **Cost** one query per action, repeated each time that candidates are dropped.
        """
        alive = dict(chosen)
        for cell in finite.conditions.obligations:
            if cell.property_name in alive and cell.part in (
                ObligationKind.INITIATION,
                ObligationKind.DEFINED,
            ):
                if finite.check_obligation(cell, [*self.existing]) is not ObligationStatus.HOLDS:
                    del alive[cell.property_name]
        by_action: dict[str, list[ProofObligation]] = {}
        for cell in finite.conditions.obligations:
            if cell.part is ObligationKind.CONSECUTION and cell.property_name in chosen:
                by_action.setdefault(cell.action_label, []).append(cell)
        changed = True
        while changed:
            changed = False
            for cells in by_action.values():
                while lost := self.candidates_violated_by_action(finite, cells, alive):
                    changed = True
                    for name in lost:
                        del alive[name]
        return alive

    def candidates_violated_by_action(
        self,
        finite: FiniteInstance,
        cells: Sequence[ProofObligation],
        alive: Mapping[str, Candidate],
    ) -> list[str]:
        """Return candidates that a step of one action violates, from a state satisfying
        ``alive``."""
        bad = {
            c.property_name: finite.violation_literals(c) for c in cells if c.property_name in alive
        }
        possible = {x: parts for x, parts in bad.items() if FALSE not in parts}
        if not possible:
            return []
        circuit = finite.circuit
        any_bad = circuit.or_all([parts[-1] for parts in possible.values()])
        step = next(iter(possible.values()))[:-1]
        hypotheses = [finite.hypotheses[x] for x in (*self.existing, *alive)]
        if finite.solver.solve(any_bad, *step, *hypotheses) is SatAnswer.UNSATISFIABLE:
            return []
        return [x for x, parts in possible.items() if finite.solver.is_true(parts[-1])]

    # --------------------------------------------------------------------------- final selection
    def select_and_prove(
        self, made: Suggestions, alive: Mapping[str, Candidate], finite: FiniteInstance
    ) -> None:
        """Select a minimal set of candidates on the instance, and try to prove it for every
        size."""
        needed = self.supporting_candidates(finite, alive)
        if not made.left:
            needed = made.closing = self.minimise_on_instance(needed, made)
        elif not needed:
            needed = dict(alive)
        self.say(f"every size, with {count(len(needed), 'candidate')}")
        self.prove_unbounded(made, needed)
        if made.closing and made.unproved_obligations:
            self.retry_with_more_candidates(made, alive)
        if made.left or made.unproved_obligations:
            made.others = {x: c for x, c in needed.items() if x not in made.closing}

    def retry_with_more_candidates(self, made: Suggestions, alive: Mapping[str, Candidate]) -> None:
        """Try the proof for every size with more of the inductive candidates, and minimise again.

        The lemmas that suffice on the instance may be too weak for larger instances.
        """
        simple = [(x, c) for x, c in alive.items() if x in made.closing or not c.mentions_quorums]
        order = dict(
            sorted(simple, key=lambda x: (x[0] not in made.closing, x[1].complexity))[
                :MAX_UNBOUNDED_CANDIDATES
            ]
        )
        self.say(f"every size, with {count(len(order), 'candidate')}")
        conditions = conditions_of(add_candidate_lemmas(self.proof, order))
        minimiser = self.make_minimiser(conditions, bounded=False)
        if minimiser.largest_provable_subset(conditions) is None:
            return
        least = minimiser.run()
        made.closing = {x: c for x, c in order.items() if x in least.conditions.invariants_by_name}
        made.needed = {x: why.partition(" ")[0] for x, why in least.needed.items()}
        made.results = least.results
        made.proved = dict.fromkeys(made.closing, True)

    def supporting_candidates(
        self, finite: FiniteInstance, alive: Mapping[str, Candidate]
    ) -> dict[str, Candidate]:
        """Return the candidates that the invariants depend on in the instance, transitively."""
        names = [*self.existing, *alive]
        by_claim: dict[str, list[ProofObligation]] = {}
        for cell in finite.conditions.obligations:
            by_claim.setdefault(
                "" if cell.property_name not in alive else cell.property_name, []
            ).append(cell)
        found: dict[str, Candidate] = {}
        work = [""]
        while work:
            for cell in by_claim.get(work.pop(), ()):
                if cell.part is ObligationKind.INITIATION:
                    continue
                if finite.check_obligation(cell, names) is ObligationStatus.HOLDS:
                    for x in finite.unsat_core(cell, names):
                        if x in alive and x not in found:
                            found[x] = alive[x]
                            work.append(x)
        return {x: c for x, c in alive.items() if x in found}

    def minimise_on_instance(
        self, needed: Mapping[str, Candidate], made: Suggestions
    ) -> dict[str, Candidate]:
        """Return a minimal subset that suffices on the instance, dropping complex ones first."""
        order = dict(sorted(needed.items(), key=lambda x: x[1].complexity))
        conditions = conditions_of(add_candidate_lemmas(self.proof, order))
        least = self.make_minimiser(conditions, bounded=True).run()
        made.needed = {x: why.partition(" ")[0] for x, why in least.needed.items()}
        return {x: c for x, c in order.items() if x in least.conditions.invariants_by_name}

    def make_minimiser(
        self, conditions: VerificationConditions, *, bounded: bool
    ) -> LemmaMinimiser:
        kept = frozenset({*self.existing, *(p.name for p in self.conditions.steps)})
        cores = OnDemand(conditions, cache=False)
        return LemmaMinimiser(conditions, self.settings, {}, cores, kept, bounded)

    def prove_unbounded(self, made: Suggestions, chosen: Mapping[str, Candidate]) -> None:
        """Run the prover with these lemmas, and record which of them hold for every size."""
        conditions = conditions_of(add_candidate_lemmas(self.proof, chosen))
        memory: CachedProofs = {}
        cores = OnDemand(conditions, cache=False)
        prover = Prover(conditions, self.settings, memory, cores)
        results = prover.prove(conditions.obligations)
        made.results = results
        certain = established_invariants(conditions, results)
        made.proved = {x: x in certain for x in chosen}


def established_invariants(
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
