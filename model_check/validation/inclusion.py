"""Validate the native search of ``compare``, which checks trace inclusion as a refinement."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ...spec.lang.model import Model
from ..backends.codec import Codec, State
from ..backends.interpret import Interpreter
from ..backends.symmetry import SymmetryGroup
from ..explore.property_checks import PropertyChecker
from ..explore.search import Exploration
from ..explore.system import State as Cells
from .reference import PROPERTY_CALLS, PythonReference
from .search import validate_search

__all__ = ["validate_trace_inclusion"]


def validate_trace_inclusion(
    system: Interpreter,
    models: tuple[Model, Model],
    found: Exploration,
    witnesses: Mapping[Cells, Sequence[str]],
    symmetry: SymmetryGroup | None,
) -> int:
    """Compare a search that found every step of the first model allowed by the second with plain
    Python; return the number of states compared. **Errors** Disagreement; SpecError.

    ``system`` is the first model with one refinement, which maps fields to those of the same name.
    ``witnesses`` has the states in which actions first reach a branch.
    """
    reference = _InclusionReference(system, *models)
    return validate_search(system, PropertyChecker(system), found, witnesses, symmetry, reference)


class _InclusionReference(PythonReference):
    """Plain Python for a refinement that no method defines: both models are run as they are."""

    def __init__(self, system: Interpreter, one: Model, other: Model) -> None:
        super().__init__(one, system.codec)
        (self._refinement,) = self.spec.refinements
        abstract, universe = self._refinement.abstract, self.codec.universe
        codec = Codec(
            abstract,
            system.model,
            protocol=other.protocol,
            universe=universe,
            records=self.codec.records,
        )
        self._other = PythonReference(other, codec)
        names = [field.name for field in self.spec.fields]
        self._shared_fields = [names.index(field.name) for field in abstract.fields]

    @property
    def calls(self) -> int:
        return super().calls + self._other.calls

    def broken_refinements(self, state: State, target: State | None) -> Sequence[str] | None:
        self._meter.calls += PROPERTY_CALLS
        other, source = self._other, self._project_to_shared_fields(state)
        if target is None:
            initial, complete = other.initial_states()
            if source in initial:
                return ()
        else:
            after, complete = self._project_to_shared_fields(target), True
            if after == source:
                return ()
            for action in other.spec.actions:
                targets, tried = other.action_steps(action, source)
                if after in targets.values():
                    return ()
                complete &= tried is None
        return [self._refinement.name] if complete else None

    def _project_to_shared_fields(self, state: State) -> State:
        return tuple(state[i] for i in self._shared_fields)
