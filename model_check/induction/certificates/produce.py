"""Produce the certificate of a proof that the prover has completed. Nothing here is trusted.

For each obligation, the prover's result says which lemmas sufficed and in which style. Z3 is asked
again for the instances of quantifiers that it needs, and the ground prover derives a contradiction
from those in the rules of the checker.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ....spec.lang.classes import dataclass
from ...backends.fol.signature import Style
from ..conditions import Cell, Conditions, Part
from ..processes import side_by_side
from ..prover import CellResult, Settings, Status
from ..question import Lowering
from ..scope import Scope, relies_on_stuttering
from ..strategies import FIRST, first_style, other_styles
from .checker import TRUE, Obligation, Premises, System, title
from .formulas import Translator
from .ground import Instance, Step, refute
from .instances import Instantiator
from .system import Statement

__all__ = ["Certificate", "produce"]

Refutation = dict[str, Any]


@dataclass(frozen=True, slots=True)
class Certificate:
    """The contents of the two files of a proof.

    ``obligations`` is the number of proof obligations, and ``missing`` names those for which no
    refutation was found. ``lowering`` holds the formulas from which the system was built.
    """

    lowering: Lowering
    system: Mapping[str, Any]
    entries: Sequence[Mapping[str, Any]]
    obligations: int
    missing: tuple[str, ...]


def produce(
    name: str,
    conditions: Conditions,
    results: Mapping[str, CellResult],
    scope: Scope,
    settings: Settings,
    report: Callable[[int, int, str], None] | None = None,
) -> Certificate:
    """Produce the certificate of a proof from the results of all its obligations."""
    style = first_style(conditions)
    if not all(r.known is None or r.known.style.sealed for r in results.values()):
        style = replace(style, sealed=False)
    stuttering = conditions.goals if relies_on_stuttering(conditions, scope) else ()
    statement = Statement(name, str(scope), conditions, style, stuttering)
    producer = _Producer(statement, style, settings.resources)
    wanted: list[tuple[Obligation, Cell]] = []
    tasks: list[Callable[[], list[Refutation] | None]] = []
    covered = 0
    for obligation, cases in System(statement.data).obligations():
        cell = statement.cells[obligation]
        result = None if obligation[0] == "stuttering" else results.get(cell.name)
        if result is not None and result.status is Status.IMPLIED:
            covered += 1
        elif result is not None or cell.part is not Part.IMPLIED:
            wanted.append((obligation, cell))
            tasks.append(partial(producer.refutations, cell, result, cases))
    entries, missing = [], []
    for i, refutations in enumerate(side_by_side(tasks, settings.jobs if len(tasks) > FEW else 1)):
        obligation, cell = wanted[i]
        if refutations is None:
            missing.append(title(obligation))
        else:
            entries.append({"obligation": obligation, "refutations": refutations})
        if report is not None:
            report(i + 1, len(tasks), f"certificate of {cell.name}")
    total = len(tasks) + covered
    return Certificate(statement.lowering, statement.data, entries, total, tuple(missing))


FEW = 200
"""Up to this many obligations, further processes cost more than they save."""


class _Producer:
    def __init__(self, statement: Statement, style: Style, resources: int) -> None:
        self.statement, self.style, self.resources = statement, style, resources
        self.terms = statement.vocabulary.terms
        self._term_of = {number: term for term, number in statement.numbering.numbers.items()}
        self._instantiators: dict[Style, Instantiator] = {}

    def refutations(
        self, cell: Cell, result: CellResult | None, cases: Sequence[Premises]
    ) -> list[Refutation] | None:
        """A refutation for each case of an obligation, or None."""
        choices = (
            [(), tuple(self.statement.conditions.by_name)] if result is None else [result.lemmas]
        )
        made = []
        for case, premises in enumerate(cases):
            attempts = (self.steps(cell, case, premises, lemmas, result) for lemmas in choices)
            steps = next((x for x in attempts if x is not None), None)
            if steps is None:
                return None
            made.append(self.statement.numbering.refutation(steps))
        return made

    def steps(
        self,
        cell: Cell,
        case: int,
        allowed: Premises,
        lemmas: Sequence[str],
        result: CellResult | None,
    ) -> list[Step] | None:
        own = [cell.claim] if cell.part is Part.CONSECUTION else []
        names = ["negated goal"]
        names += [
            f"after {x[:-1]}" if x.endswith("'") else f"invariant {x}" for x in (*own, *lemmas)
        ]
        names += ["guard", *(x for x in allowed if x.startswith("axiom "))]
        premises = {x: self.term(allowed[x]) for x in names if x in allowed}
        if -premises["negated goal"] in (TRUE, *premises.values()):
            return refute(self.terms, premises)
        asked = set()
        for style, resources, seed, models in self.attempts(result):
            instantiator = self.instantiator(style)
            questions = instantiator.translate.questions(cell, lemmas)
            question = next((q for q in questions if q.case == case), None)
            instances: list[Instance] | None = []
            if question is not None:
                instances = instantiator.instances(
                    question, style, resources=resources, seed=seed, models=models
                )
            if instances is not None and frozenset(instances) not in asked:
                asked.add(frozenset(instances))
                if (steps := refute(self.terms, premises, instances)) is not None:
                    return steps
        return None

    def attempts(self, result: CellResult | None) -> Iterator[tuple[Style, int, int, bool]]:
        """Styles, limits, seeds and whether Z3 builds models: first what proved the obligation."""
        own, work = self.style, 0
        if result is not None and result.known is not None:
            own = replace(result.known.style, order=own.order, sealed=own.sealed)
            work = result.work
        bare = replace(self.style, named=False)
        others = [
            *(s for s in other_styles(self.style).values() if s.order == own.order),
            replace(bare, closed="all"),
            replace(bare, closed="quorums"),
        ]
        little = min(self.resources, 5 * max(work, FIRST))
        for limit, first in ((little, 0), (self.resources, 3)):
            for seed in range(first, first + 3):
                yield own, limit, seed, False
            for style in dict.fromkeys((self.style, *others)):
                if style != own:
                    yield style, limit, 0, False
            yield own, limit, 0, True

    def instantiator(self, style: Style) -> Instantiator:
        style = replace(style, closed="")
        if style not in self._instantiators:
            lowering = Lowering(self.statement.conditions, style)
            translator = Translator(self.statement.vocabulary, lowering)
            self._instantiators[style] = Instantiator(translator)
        return self._instantiators[style]

    def term(self, number: int) -> int:
        return self._term_of[number] if number > 0 else -self._term_of[-number]
