"""A proof as the transition system that its certificate is about.

This is the trusted translation: the checker derives all proof obligations from what is written
here. Every property is evaluated after every case of every action, whether or not the action writes
anything that the property reads.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from typing import Any

from ...backends.fol import terms as t
from ...backends.fol.signature import Style, plain
from ...backends.fol.terms import Function
from ...ir import nodes as n
from ..conditions import Cell, Conditions, Part
from ..question import Lowering
from .checker import TRUE, Obligation
from .formulas import Translator, Vocabulary
from .numbering import Numbering

__all__ = ["Statement"]


class Statement:
    """The transition system of one proof. ``data`` is the content of its file, and ``cells`` maps
    each of the checker's obligations to the prover's.

    ``scope`` is what the verdict covers, in words. ``style`` decides how orders and records are
    encoded; ``stuttering`` names the step invariants that must hold of a step that changes nothing.
    """

    def __init__(
        self,
        name: str,
        scope: str,
        conditions: Conditions,
        style: Style,
        stuttering: Collection[str],
    ) -> None:
        self.conditions = conditions
        self.style = Style(order=style.order, sealed=style.sealed)
        self.vocabulary = Vocabulary()
        self.numbering = Numbering(self.vocabulary.terms)
        self.numbering(TRUE)
        self.cells = {_obligation(conditions, cell): cell for cell in conditions.cells}
        for p in conditions.invariants:
            self.cells["implication", "", p.name] = conditions.implication(p)
        still = replace(conditions.spec.init, parameters=(), body=())
        resting = [Cell(Part.STEP, still, p) for p in conditions.steps if p.name in stuttering]
        self.cells |= {("stuttering", "", cell.claim): cell for cell in resting}
        lowering = self.lowering = Lowering(conditions, self.style)
        self._translate = Translator(self.vocabulary, lowering)
        stated = {
            "invariants": {
                x: {
                    "holds": self._number(lowering.hypothesis(x)),
                    "defined": self._defined(self.cells["definedness", "", x]),
                }
                for x in conditions.by_name
            },
            "step_invariants": [p.name for p in conditions.steps],
            "initial": self._action(self.cells[INITIAL], ()),
            "actions": {
                a.name: self._action(self.cells["definedness", a.name, ""], conditions.steps)
                for a in conditions.spec.actions
            },
            "stuttering": {
                cell.claim: self._number(lowering.goal(cell, case))
                for cell in resting
                for case in lowering.cases(still)
            },
        }
        axioms = self._axioms()
        self.data = {
            "proof": name,
            "goals": list(conditions.goals),
            "scope": scope,
            "sorts": dict(self.vocabulary.terms.members),
            "functions": dict(self.vocabulary.terms.functions),
            "axioms": axioms,
            **stated,
            "terms": self.numbering.rows,
        }

    def _number(self, formula: t.Term) -> int:
        return self.numbering(self._translate(formula))

    def _defined(self, cell: Cell) -> int:
        """Return the term that says that evaluating an action or an invariant raises no error."""
        lowering = self.lowering
        laws = set(lowering.assumptions)
        return self._number(
            t.both(
                t.implies(t.both(f for f in q.facts if f not in laws), q.goal)
                for q in self._translate.questions(cell, ())
            )
        )

    def _action(self, definedness: Cell, steps: Iterable[n.Property]) -> dict[str, Any]:
        lowering = self.lowering
        cases = []
        for case in self._translate.cases(definedness):
            after = {x: lowering.after(x, case) for x in self.conditions.by_name}
            for p in steps:
                after[p.name] = lowering.goal(self.cells["step", definedness.method, p.name], case)
            cases.append(
                {
                    "guard": self._number(t.both((*case.facts, case.guard))),
                    "after": {x: self._number(f) for x, f in after.items()},
                }
            )
        return {"defined": self._defined(definedness), "cases": cases}

    def _axioms(self) -> dict[str, int]:
        """Encode the protocol's assumptions, and the axioms of the symbols that the formulas
        use."""
        lowering = self.lowering
        signature = lowering.signature
        grouped: dict[str, list[t.Term]] = {
            f"the assumption {p.name}": [f]
            for p, f in zip(self.conditions.assumptions, lowering.assumptions, strict=True)
        }
        for f, laws in (*signature.axioms.items(), *signature.laws.items()):
            grouped.setdefault(_described(f), []).extend(laws)
        numbers = {name: self._number(t.both(laws)) for name, laws in grouped.items()}
        return {name: number for name, number in numbers.items() if number != TRUE}


INITIAL = ("definedness of initial states", "", "")


def _obligation(conditions: Conditions, cell: Cell) -> Obligation:
    if not conditions.is_initial(cell):
        return cell.part.value, cell.method, cell.claim
    return INITIAL if cell.part is Part.DEFINED else (cell.part.value, "", cell.claim)


def _described(f: Function) -> str:
    """Describe the axioms of a function in words."""
    sort, _, suffix = plain(f.name).rpartition(".")
    if f.name.startswith("%"):
        return {
            "<=": f"{sort} is totally ordered",
            "first": f"{sort} has a least element",
            "member": f"any two elements of {sort} intersect",
        }[suffix]
    if f.name.replace("/more", "").endswith("/len"):
        return "the length of a sequence is not negative"
    return "a field's value belongs to its ordered sort, which is a set of integers"
