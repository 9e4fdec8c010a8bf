"""Congruence closure for the ground prover, with explanations and backtracking.

**Source** Nieuwenhuis and Oliveras, "Proof-Producing Congruence Closure", RTA 2005.
"""

from __future__ import annotations

from typing import Any

from .checker import BOOL, INT, TRUE, TermTable

__all__ = ["FUNCTIONS", "CongruenceClosure"]

FUNCTIONS = frozenset({"apply", "forall", "witness", "+", "*", "div", "mod"})
"""The operators that are treated as functions; the others are defined by clauses."""

CONGRUENT = 0
"""The reason for merging two applications with equal arguments. Other reasons are literals."""


class CongruenceClosure:
    """Classes of equal terms. A formula is in the class of true or of false once it is assigned.

    ``implied`` collects literals that follow, each with two terms whose equality explains it.
    """

    def __init__(self, terms: TermTable) -> None:
        self.terms = terms
        self.root = {TRUE: TRUE, -TRUE: -TRUE}
        self.implied: list[tuple[int, int, int]] = []
        self._members = {TRUE: [TRUE], -TRUE: [-TRUE]}
        self._values = {TRUE, -TRUE}  # these stay the roots of their classes
        self._uses: dict[int, list[int]] = {TRUE: [], -TRUE: []}
        self._signatures: dict[tuple[Any, ...], int] = {}
        self._edges: dict[int, tuple[int, int]] = {}  # the proof forest: neighbour and reason
        self._undo: list[tuple[int, int, int, int, list[tuple[Any, ...]]]] = []

    def register_term(self, term: int) -> None:
        """Add a term and its subterms. Applications must be added before anything is merged."""
        if term in self.root:
            return
        self.root[term], self._members[term], self._uses[term] = term, [term], []
        if term < 0:
            return
        operator, label, arguments = self.terms.rows[term]
        if self.terms.is_distinct_constant(term):
            self._values.add(term)
        if operator in FUNCTIONS or operator == "=":
            for a in dict.fromkeys(arguments):
                self.register_term(a)
                self._uses[a].append(term)
            if operator != "=":
                self._signatures[operator, label, *arguments] = term
            elif self.root[arguments[0]] == self.root[arguments[1]]:
                self.implied.append((term, arguments[0], arguments[1]))

    def undo_log_position(self) -> int:
        return len(self._undo)

    def undo(self, mark: int) -> None:
        """Separate the classes that were merged after the mark."""
        self.implied.clear()
        while len(self._undo) > mark:
            a, b, small, large, signatures = self._undo.pop()
            del self._edges[a if self._edges.get(a, (0, 0))[0] == b else b]
            if small != large:
                moved = self._members[small]
                del self._members[large][-len(moved) :]
                for x in moved:
                    self.root[x] = small
            for signature in signatures:
                del self._signatures[signature]

    def merge(self, left: int, right: int, literal: int) -> list[int] | None:
        """Make two terms equal because of a literal. Returns contradictory literals, if any; the
        caller must then undo this merge."""
        root, rows = self.root, self.terms.rows
        work = [(left, right, literal)]
        while work:
            a, b, reason = work.pop()
            small, large = root[a], root[b]
            if small == large:
                continue
            larger = len(self._members[small]) > len(self._members[large])
            if small in self._values or (larger and large not in self._values):
                a, b, small, large = b, a, large, small
            self._add_proof_edge(a, b, reason)
            if small in self._values:
                self._undo.append((a, b, small, small, []))
                return self.explain_equality(small, large)
            added: list[tuple[Any, ...]] = []
            self._undo.append((a, b, small, large, added))
            moved = self._members[small]
            self._members[large] += moved
            for x in moved:
                root[x] = large
            if abs(large) == TRUE:
                self.implied += [(x * large, x, large) for x in moved]
            elif reason == CONGRUENT and self.terms.sort[a] == INT and rows[a][0] != "+":
                self.implied.append((self.terms.make("=", None, a, b), a, b))  # for the simplex
            for use in {use: None for x in moved for use in self._uses[x]}:
                operator, label, arguments = rows[use]
                if operator == "=":
                    if root[arguments[0]] == root[arguments[1]]:
                        self.implied.append((use, arguments[0], arguments[1]))
                    continue
                signature = (operator, label, *[root[x] for x in arguments])
                if signature in self._signatures:
                    work.append((use, self._signatures[signature], CONGRUENT))
                else:
                    self._signatures[signature] = use
                    added.append(signature)
        return None

    def assert_literal(self, literal: int) -> list[int] | None:
        """Take a literal as true. Returns contradictory literals, if any."""
        operator, _, sides = self.terms.rows[abs(literal)]
        pairs = [(x, value) for x, value in ((literal, TRUE), (-literal, -TRUE)) if x in self.root]
        if operator == "=" and literal > 0 and self.terms.sort[sides[0]] != BOOL:
            pairs.append((sides[0], sides[1]))
        for a, b in pairs:
            if (conflict := self.merge(a, b, literal)) is not None:
                return conflict
        return None

    def explain_equality(self, left: int, right: int) -> list[int]:
        """The literals that make two terms equal."""
        literals: dict[int, None] = {}
        seen: set[int] = set()
        work = [(left, right)]
        while work:
            first, second = map(self._path_to_root, work.pop())
            for x in set(first).symmetric_difference(second) - seen:
                seen.add(x)
                y, reason = self._edges[x]
                if reason == CONGRUENT:
                    pairs = zip(self.terms.rows[x][2], self.terms.rows[y][2], strict=True)
                    work += [(a, b) for a, b in pairs if a != b]
                else:
                    literals[reason] = None
        return list(literals)

    def _path_to_root(self, x: int) -> list[int]:
        """The terms from this one up to the root of its proof tree, without that root."""
        path = []
        while x in self._edges:
            path.append(x)
            x = self._edges[x][0]
        return path

    def _add_proof_edge(self, a: int, b: int, reason: int) -> None:
        """Add an edge from a to b, reversing the path from a to the root of its proof tree."""
        while True:
            old = self._edges.get(a)
            self._edges[a] = (b, reason)
            if old is None:
                return
            a, b, reason = old[0], a, old[1]
