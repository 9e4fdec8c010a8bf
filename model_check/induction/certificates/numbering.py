"""Number the terms and proof steps that are written to a certificate's files."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from .checker import TermTable
from .ground_prover import Step

__all__ = ["CertificateTermNumbering"]


class CertificateTermNumbering:
    """The rows of a file: terms in the order in which they are first needed."""

    def __init__(self, terms: TermTable, base: CertificateTermNumbering | None = None) -> None:
        self.terms = terms
        self.numbers: dict[int, int] = {} if base is None else dict(base.numbers)
        self.rows: list[list[Any]] = []

    def __call__(self, term: int) -> int:
        if term < 0:
            return -self(-term)
        if term not in self.numbers:
            operator, label, arguments = self.terms.rows[term]
            if operator == "forall":
                label = self(label)
            elif operator == "witness":
                label = [self(x) for x in label]
            self.rows.append([operator, label, *map(self, arguments)])
            self.numbers[term] = len(self.numbers) + 1
        return self.numbers[term]

    def encode_refutation(self, steps: Iterable[Step]) -> dict[str, Any]:
        """Encode proof steps for a certificate, with the terms that they need beyond these rows."""
        number = CertificateTermNumbering(self.terms, self)
        rows: list[list[Any]] = []
        for rule, *given in steps:
            match rule:
                case "assume":
                    rows.append([rule, *given])
                case "meaning":
                    rows.append([rule, number(given[0]), given[1]])
                case "linear":
                    rows.append([rule, *([weight, number(x)] for weight, x in given)])
                case "resolve":
                    rows.append([rule, [*map(number, given[0])], given[1]])
                case _:
                    rows.append([rule, *map(number, given)])
        return {"terms": number.rows, "steps": rows}
