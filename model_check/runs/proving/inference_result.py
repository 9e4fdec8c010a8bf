"""The result of lemma inference."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import field
from typing import Any, NamedTuple

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span, SpecError, Unsupported
from ....spec.lang.model import Model
from ...answers.counterexample import Behaviour
from ...answers.verdict import ExitCode
from ...induction.inference.proof_source import ProofSource
from ..plans.judge import judge
from ..plans.stage import Record
from .prove import ProofResult

__all__ = ["MISREADINGS", "InferenceResult", "LocalReport", "LogReport", "UnresolvedCti"]

MISREADINGS = (
    SpecError, Unsupported, ArithmeticError, AssertionError, AttributeError, LookupError, NameError,
    TypeError, ValueError,
)  # fmt: skip
"""What a wrong guess or declaration can raise. It must only lose this proof."""


@dataclass(frozen=True, slots=True)
class UnresolvedCti:
    """A counterexample to induction that no lemma excludes: a step that violates ``claim``.
    ``chain`` leads from a property to the claim; each of its invariants rests on the next."""

    claim: str
    obligation: str
    model: Model
    behaviour: Behaviour
    chain: tuple[str, ...] = ()


class LogReport(NamedTuple):
    """How the theorem of replicated logs was applied: what the fields were taken to mean, and the
    number of lemmas or else the lines that explain the ``failure``."""

    meaning: Mapping[str, str]
    lemmas: int = 0
    failure: tuple[str, ...] = ()
    is_outside: bool = False
    is_from_last_proof: bool = False
    started_from: str = ""
    """The cluster whose inferred proof was tried first."""
    state: tuple[str, ...] = ()
    """The lines of the handler that fails, and the table of the nodes in its step."""
    advice: tuple[str, ...] = ()


class LocalReport(NamedTuple):
    """How the rules of an abstract machine were applied. A proof names the facts that it needs,
    with the text of each guess. Otherwise ``failure`` has the lines that explain it."""

    shipped: tuple[str, ...] = ()
    written: tuple[str, ...] = ()
    guessed: Mapping[str, str] = {}
    view: str = ""
    """The text of the view, if that is guessed too."""
    unproved: Mapping[str, str] = {}
    """The user's facts that are left out, each with its place and a step that may break it."""
    failure: tuple[str, ...] = ()
    heading: int = 1
    """How many of these lines name the handler and what it breaks. The others show an example."""
    trail: Sequence[tuple[str, tuple[Any, ...]]] = ()
    """The actions and arguments of a run of the code that has the failure, if one is known."""
    is_quiet: bool = False
    """Whether the machine does not apply, so that the failure says nothing about the code."""

    def list_guesses(self) -> list[str]:
        return [*filter(None, [self.view, *self.guessed.values()])]


@dataclass(frozen=True, kw_only=True)
class InferenceResult:
    """The lemmas that were inferred, and the prover's ``result`` for them.

    ``invariants`` are those that the proof started with. ``reason`` says why the search stopped
    short, if it did. ``states`` were sampled in ``instances``, and ``proposed`` lemmas answered
    ``counterexamples`` to induction.
    """

    source: ProofSource
    result: ProofResult
    invariants: Collection[str]
    reason: str = ""
    obstacle: UnresolvedCti | None = None
    interrupted: bool = False
    instances: int = 0
    states: int = 0
    counterexamples: int = 0
    proposed: int = 0
    refuted: Mapping[str, str] = field(default_factory=dict)
    """The given lemmas that a reachable state violates, each with the action that leads there."""
    unpreserved: Mapping[str, str] = field(default_factory=dict)
    """The given lemmas that the prover left open before the search, each with such an action."""
    is_exhausted: bool = False
    """Whether the search has tried the lemmas that are likely, so that more time will not help."""
    log: LogReport | None = None
    local: LocalReport | None = None
    forgotten_loops: Collection[Span] = ()
    """The loops without a formula or an invariant, if a stage has looked for them."""
    other_argument: str = ""
    """Why the theorem of replicated logs was not applied to node code."""
    timed_out: bool = False
    progress: str = ""
    """The last line of progress, if it was stopped before a draft had its answer."""
    stages: tuple[Record, ...] = ()
    """How each stage has ended; empty while the plan runs."""

    @property
    def code(self) -> ExitCode:
        """The exit code of the command."""
        return judge(self.stages).code if self.stages else self.result.code
