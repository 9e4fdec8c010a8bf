"""Look for a run of a core that breaks its theorem, after its proof has failed.

Short random runs come first, because they find most bugs at once. The search of node code follows,
which is complete for a small cluster. A protocol declares them as its companion ``searches``.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from typing import Any

import msgspec

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.model import Model
from ....spec.lang.proof import Proof
from ....spec.lang.restriction import contracts_of
from ...answers.counterexample import Behaviour
from ...answers.instance_bounds import liveness_property_names
from ...answers.verdict import Violated
from ...discovery.companions import companions_of, load_companion
from ...explore.search import Limits
from ...support.resources import Resources
from ...support.time_limit import Deadline

__all__ = ["CoreRun", "CoreSearch", "CoreStep", "is_shipped_core"]

CORES = "ballotproof.proofs.impl."
BRIEF_STEPS, RANDOM_STEPS = 60_000, 500_000
"""The steps of all random runs: two seconds before the solver's costly strategies, which a
violation makes needless, and about fifteen after them."""
SEARCH_S = 20.0
"""The time for the search of node code."""
INSTANCE_STATES = 20_000
"""A proof without random runs or node code has this much of its own instance searched."""


class CoreStep(msgspec.Struct, frozen=True):
    """A server's input, the function that handles it, and what that changes. ``returns`` has the
    file and line at which each function of the core returned."""

    server: str
    handler: str
    given: str
    change: str
    returns: dict[str, tuple[str, int]]


class CoreRun(msgspec.Struct, frozen=True):
    """A run of the code in the cluster ``setting``, after which ``violated`` is false."""

    violated: str
    reason: str
    setting: str
    steps: list[CoreStep]
    raised_at: tuple[str, int] | None = None


def is_shipped_core(proof: Proof) -> bool:
    return proof.of.__module__.startswith(CORES) and bool(contracts_of(proof.of))


class CoreSearch:
    """The searches for one proof. ``run`` is the violation that they have found, and ``tried`` says
    in words where they have found none. ``rule_run`` breaks only a rule of the protocol."""

    def __init__(self, proof: Proof, deadline: Deadline, threads: int = 1) -> None:
        self.resources = Resources(threads=threads)
        self.proof, self.deadline = proof, deadline
        self.run: CoreRun | None = None
        self.rule_run: CoreRun | None = None
        self.tried: list[str] = []

    @cached_property
    def searches(self) -> Any:
        reference = companions_of(self.proof.of).searches
        return reference and load_companion(self.proof.of, reference)

    @property
    def has_random_runs(self) -> bool:
        return hasattr(self.searches, "find_random_run")

    def search_briefly(self, obligations: Iterable[str]) -> bool:
        """Return whether a violation is known."""
        self._search_randomly(" ".join(obligations), BRIEF_STEPS)
        return self.run is not None

    def search(self, obligations: Iterable[str]) -> None:
        focus = " ".join(obligations)
        with suppress(TimeoutError), self.deadline.enforce():
            self._search_randomly(focus, RANDOM_STEPS)
            if self.run is None and self.has_random_runs:
                self.tried.append("random runs")
            for model in self._choose_models(focus):
                if self.run is None:
                    self._search_model(model)

    def _choose_models(self, focus: str) -> list[Model | None]:
        if hasattr(self.searches, "choose_model"):
            return [self.searches.choose_model(focus)]
        return list(getattr(self.searches, "MODELS", [None]))

    def _search_randomly(self, focus: str, steps: int) -> None:
        if self.run is None and self.has_random_runs:
            if (found := self.searches.find_random_run(focus, steps)) is not None:
                fields = found._asdict() | {"steps": [CoreStep(*x) for x in found.steps]}
                if self.searches.breaks_only_rule(found):
                    self.rule_run = CoreRun(**fields)
                else:
                    self.run = CoreRun(**fields)

    def _search_model(self, model: Model | None) -> None:
        from ...checking.check import check, property_names  # noqa: PLC0415  # only after a failure
        from ...checking.languages.base import RuntimeErrorWithTrace  # noqa: PLC0415
        from ...discovery.system_loading import Engine  # noqa: PLC0415

        if model is None and self.has_random_runs:
            return
        limits = Limits(seconds=self.deadline.cap(SEARCH_S))
        chosen = model or replace(self.proof.instances[0], protocol=self.proof.of)
        if liveness := liveness_property_names(chosen):  # the model may lack the proof's fairness
            names = chosen.properties or property_names(chosen)
            chosen = replace(
                chosen, properties=[x for x in names if x not in liveness], fairness=()
            )
        setting = f"the model `{chosen.name}`"
        try:
            if model is None:
                limits = replace(limits, states=INSTANCE_STATES)
                verdict = check(chosen, engine=Engine.INTERPRET, limits=limits)
            else:
                verdict = check(chosen, limits=limits, resources=self.resources, reduces=True)
        except RuntimeErrorWithTrace as error:
            if error.behaviour is not None and error.span is not None:
                at, steps = (error.span.file, error.span.line), _list_steps(error.behaviour)
                self.run = CoreRun("no_errors", f"next, {error.message}", setting, steps, at)
            return
        except (SpecError, Unsupported):
            return  # the edited core is outside what this search takes
        found = verdict.violations if isinstance(verdict, Violated) else ()
        for x in found:
            if self.run is None and x.counterexample.behaviour is not None:
                doc = " ".join((getattr(chosen.protocol, x.name).__doc__ or "").split())
                steps = _list_steps(x.counterexample.behaviour)
                self.run = CoreRun(x.name, f"this is false: {doc}", setting, steps)
        self.tried.append(f"{'all states' if verdict.evidence.complete else 'a part'} of {setting}")


def _list_steps(behaviour: Behaviour) -> list[CoreStep]:
    return [CoreStep("", x.action, x.call(), "", {}) for x in behaviour.steps]
