"""The rule against circular uses of lemmas. Every prover follows it, and it is trusted.

An obligation may assume every invariant before a step. Within one state, and so also after the
step, the uses must form no circle. :class:`LemmaUses` says in advance what may be assumed, and
checks the uses of a finished proof once more, by another method.
"""

from __future__ import annotations

from collections.abc import Iterable
from graphlib import CycleError, TopologicalSorter

from ....spec.lang.errors import InternalError
from .names import is_primed, primed, unprimed
from .proof_obligations import ANY_STATE, ObligationKind, ProofObligation, VerificationConditions

__all__ = ["BY_STEPS", "LemmaUses"]

BY_STEPS = (ObligationKind.INITIATION, ObligationKind.CONSECUTION)
"""The obligations of an invariant that an implication replaces."""


class LemmaUses:
    """``implied`` has each invariant that follows from others in every state, with those."""

    def __init__(self, conditions: VerificationConditions) -> None:
        self._conditions = conditions
        self.implied: dict[str, tuple[str, ...]] = {}
        self._positions: dict[str, int] = {}

    def add_implication(self, claim: str, lemmas: tuple[str, ...]) -> None:
        self.implied[claim] = lemmas
        self._positions = {}

    def rests_on(self, name: str, claim: str) -> bool:
        """Return whether ``name`` is ``claim``, or is implied by invariants that depend on it."""
        return claim in self._with_premises(name)

    def _with_premises(self, name: str) -> list[str]:
        found = [name]
        for x in found:  # the list grows during iteration
            found += [y for y in self.implied.get(x, ()) if y not in found]
        return found

    def _position_of(self, name: str) -> int:
        """An implied invariant has the position of its last premise in the proof's order."""
        order = self._conditions.invariant_order_indices
        premises = (x for x in self._with_premises(name) if x not in self.implied)
        return max((order[x] for x in premises), default=0)

    def list_after_step(self, obligation: ProofObligation) -> list[str]:
        """Return the primed invariants that may be assumed in the post-state: those whose
        preservation does not depend on this obligation."""
        conditions = self._conditions
        if conditions.inherited:  # they hold after a step only once it is shown to refine
            return []
        if obligation.part is ObligationKind.STEP and obligation.action is not ANY_STATE:
            return [*map(primed, conditions.invariants_by_name)]
        if obligation.part is not ObligationKind.CONSECUTION:
            return []
        here = conditions.invariant_order_indices[obligation.property_name]
        if not self._positions:
            self._positions = {x: self._position_of(x) for x in conditions.invariants_by_name}
        return [primed(x) for x, position in self._positions.items() if position < here]

    def require_no_circle(self, uses: Iterable[tuple[ProofObligation, Iterable[str]]]) -> None:
        """``uses`` has obligations with the lemmas that prove them. **Errors** InternalError."""
        graph = TopologicalSorter(self.implied)
        for obligation, lemmas in uses:
            if obligation.part in BY_STEPS:
                graph.add(obligation.property_name, *map(unprimed, filter(is_primed, lemmas)))
        try:
            graph.prepare()
        except CycleError as error:
            raise InternalError(f"lemmas rest on each other: {', '.join(error.args[1])}") from None
