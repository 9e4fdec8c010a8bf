"""Check whether the invariant of a mutant is still inductive.

A mutant differs from its proof in one place, and the obligations that do not involve that place are
already proved. The others are first tried with the lemmas that sufficed before. Then finite
instances, smallest first, are checked for a counterexample to induction. The prover's remaining
strategies come last.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ....spec.lang.classes import dataclass
from ....spec.lang.model import Model
from ...backends.z3.solver import Answer, Name
from ..cache import Memory
from ..conditions import Cell, Conditions, Part
from ..cores import OnDemand
from ..finite import Finite, Standing, laid_out, quickest
from ..prover import CellResult, Prover, Settings, Status
from ..strategies import FIRST, Strategy, main_style
from .mutant import Kind, Mutant
from .search import loosened

__all__ = ["Induction", "Stand"]

VARIATIONS = 40
"""After this many encoded actions, a new solver is started, with fewer clauses to carry."""


@dataclass(frozen=True, slots=True)
class Stand:
    """Whether a mutant's invariant is inductive.

    ``cell`` names the obligation that fails on ``instance``, or is unproved if ``instance`` is
    None. If ``cell`` is None, the mutant is proved. ``too_much`` is true if the solver gave up on
    an instance, and ``looked`` if an instance was checked. ``follows`` names the invariants that
    imply the dropped one, for every size.
    """

    cell: str | None = None
    instance: str | None = None
    too_much: bool = False
    looked: bool = True
    follows: tuple[str, ...] = ()


class _Again(Prover):
    """A prover that tries only cached lemma sets and those that the source names."""

    def strategies(self, cell: Cell, among: Sequence[str] | None = None) -> Iterator[Strategy]:
        main = main_style(self.conditions)
        most = min(self.settings.resources, 5 * FIRST)
        for h in self.remembered(cell, among):
            yield Strategy(h.name, h.lemmas, h.style or main, most, h.split)
        for h in self.named(cell, among)[:2]:
            yield Strategy(h.name, h.lemmas, main, FIRST)


class _Open(Exception):
    """Stops the prover at the first obligation that is not proved."""


def _wider(model: Model) -> Model | None:
    """Lower an instance's least integer by one; return None if its integers are unbounded."""
    if model.integers is None:
        return None
    low, high = model.integers
    name = f"{model.name}, numbers from {low - 1}"
    return replace(model, name=name, integers=(low - 1, high))


class Induction:
    """Checks the mutants of one proof for inductiveness. ``results`` are those of the original
    obligations, if known, and ``memory`` records how they were proved."""

    def __init__(
        self,
        conditions: Conditions,
        models: Sequence[Model],
        settings: Settings,
        memory: Memory,
        results: Mapping[str, CellResult],
    ) -> None:
        self.whole = conditions
        self.models = models
        self.settings = settings
        self.memory = memory
        self.results = results
        self.solver = quickest()
        self._finites: dict[str, Finite] = {}
        self.last = [m for m in map(_wider, models) if m is not None]
        self.last += [m for m in conditions.proof.instances if m.slow]

    # ------------------------------------------------------------------------- finite instances
    def finite(self, mutant: Mutant, model: Model) -> Finite | None:
        """Encode a mutant on an instance, sharing what it has in common with other mutants; return
        None if the instance is unbounded or too large."""
        if mutant.kind is Kind.LAW:
            loose = loosened(model, mutant)
            return None if loose is None else laid_out(mutant.conditions, loose, self.solver)
        return self._varied(mutant, model, self.solver)

    def _varied(self, mutant: Mutant, model: Model, solver: Name) -> Finite | None:
        base = self._finites.get(model.name)
        if base is None or base.encodings > VARIATIONS:
            base = laid_out(self.whole, model, solver)
            if base is None:
                return None
            self._finites[model.name] = base
        return base.varied(mutant.conditions)

    def never_enabled(self, mutant: Mutant, name: str) -> bool:
        """Return whether no state that satisfies the invariant enables an action, in any
        instance."""
        for model in self.models:
            finite = self.finite(mutant, model)
            if finite is None:
                return False
            action = next(a for a in finite.spec.actions if a.name == name)
            if finite.enabled(action) is not Answer.UNSATISFIABLE:
                return False
        return True

    # ---------------------------------------------------------------------------------- queries
    def stand(self, mutant: Mutant) -> Stand:
        """Prove a mutant, or find an obligation that fails or remains unproved."""
        memory = dict(self.memory)
        follows = self.follows(mutant, memory)
        if follows:
            return Stand(follows=follows)
        suspects = self.suspects(mutant, memory)
        looked = False
        unknown: str | None = None
        for model in self.models if suspects else ():
            finite = self.finite(mutant, model)
            if finite is None:
                continue
            looked = True
            for cell in suspects:
                match finite.stands(cell):
                    case Standing.FAILS:
                        return Stand(cell.name, finite.model.name)
                    case Standing.UNKNOWN:
                        unknown = unknown or cell.name
                    case Standing.HOLDS:
                        pass
        left = self.unproved(mutant, memory)
        if left is not None and looked and unknown is None:
            again = next((c for c in mutant.cells if c.name == left), None)
            for finite in self.harder(mutant):
                if again is not None and finite.stands(again) is Standing.FAILS:
                    return Stand(left, finite.model.name)
        return Stand(left, None, unknown is not None, looked)

    def follows(self, mutant: Mutant, memory: Memory) -> tuple[str, ...]:
        """Return the invariants that imply a dropped invariant or conjunct in every state.

        The conjunction of all invariants is then unchanged, and so still inductive. The result is
        empty if the proof has no such implication, or if the weakened invariant may be undefined.
        """
        if mutant.kind not in (Kind.INVARIANT, Kind.CONJUNCT) or mutant.place not in self.implied:
            return ()
        left = [c for c in mutant.cells if c.part is Part.DEFINED and c.claim == mutant.place]
        prover = Prover(mutant.conditions, self.settings, memory)
        if not all(prover.cell(c).status.holds for c in left):
            return ()
        return self.implied[mutant.place]

    def harder(self, mutant: Mutant) -> Iterator[Finite]:
        """Yield instances in which more can fail, with a resource limit: those with one more
        integer at the low end, and the slow ones."""
        if mutant.kind is Kind.LAW:
            return
        for model in self.last:
            finite = self._varied(mutant, model, Name.Z3)
            if finite is not None:
                yield finite

    def suspects(self, mutant: Mutant, memory: Memory) -> list[Cell]:
        """Return the affected obligations that the earlier lemmas no longer prove. New proofs of
        the others are added to ``memory``."""
        prover = _Again(mutant.conditions, self.settings, memory)
        self._rely(prover, mutant)
        found = []
        for cell in self.touched(mutant):
            result = prover.without_asking(cell)
            if result is None:
                result = prover.cell(cell)
            if not result.status.holds:
                found.append(cell)
            elif result.known is not None:
                memory[cell.name] = [result.known, *memory.get(cell.name, [])]
        return found

    def touched(self, mutant: Mutant) -> Sequence[Cell]:
        """Return the obligations that can differ from the original proof's: all of a mutated
        action, and those that have a mutated property as their goal or as a lemma."""
        cells = mutant.cells
        if not mutant.claims or not self.results:
            return cells
        lost = mutant.claims | {
            c for c, lemmas in self.implied.items() if mutant.claims & set(lemmas)
        }

        def rests(cell: Cell) -> bool:
            result = self.results.get(cell.name)
            if result is None or cell.method in mutant.actions or cell.claim in mutant.claims:
                return True
            if result.status is Status.IMPLIED:
                return cell.claim in lost
            primes = {x.removesuffix("'") for x in result.lemmas if x.endswith("'")}
            return bool(mutant.claims & set(result.lemmas) or primes & lost)

        return [c for c in cells if rests(c)]

    @property
    def implied(self) -> dict[str, tuple[str, ...]]:
        """The invariants of the proof that follow from others, each with its premises."""
        return {
            c.claim: self.results[c.name].lemmas
            for c in self.whole.cells
            if c.part is Part.CONSECUTION
            and c.name in self.results
            and self.results[c.name].status is Status.IMPLIED
        }

    def _rely(self, prover: Prover, mutant: Mutant) -> None:
        """Carry over the implications whose premises and conclusion the mutation does not
        change."""
        if mutant.kind is Kind.LAW:
            return
        for claim, lemmas in self.implied.items():
            if not mutant.claims & {claim, *lemmas}:
                prover.rely(claim, lemmas)

    def unproved(self, mutant: Mutant, memory: Memory) -> str | None:
        """Return the name of the first obligation not proved for every size; None if all are."""
        conditions = mutant.conditions

        def note(result: CellResult) -> None:
            if not result.status.holds:
                raise _Open(result.name)

        prover = Prover(conditions, self.settings, memory, OnDemand(conditions, cache=False))
        try:
            prover.prove(mutant.cells, note)
        except _Open as first:
            return str(first)
        return None
