"""Remember which lemmas each handler preserves, by a digest of that handler's code.

``receive`` is one action with a case for each class of messages. The digest of a case has only the
statements that it executes, so an edit of one handler leaves the others as they were. For those,
no lemma is encoded after the step, and nothing is solved or replayed.

**Why this is sound** An entry says: from a state with these lemmas, this code leads to a state with
that lemma. Its digests cover the code, each of those lemmas, the fields and the assumptions. They
leave out two things that change no meaning: the numbers by which inlining tells locals apart, and
the names of the node classes. So a variant also shares the entries of its base, as long as it has
the same fields and messages.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from dataclasses import astuple
from functools import cached_property

from ....spec.lang.nodes.description import is_in_cluster_model, roles_of
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.solver import z3_version
from ...ir import nodes as n
from ...ir.sorts import RecordSort, sort_name_of_class
from ...native.machine.cache import hash_key_parts
from ..obligations.names import unprimed
from ..obligations.proof_obligations import ObligationKind, ProofObligation, VerificationConditions
from ..solving.cache import PROOFS_PER_OBLIGATION, JsonCache, encoder_source_hash, serialise_tree
from ..solving.results import PreservedCase

__all__ = ["HandlerCache"]

Entries = dict[str, dict[str, tuple[str, ...] | None]]
"""For each lemma of one case, the last few proofs: their digests, each with its lemmas."""

NAMES_A_LOCAL = (n.Var, n.Let, n.LetIn, n.Loop, n.Generator, n.Choose)
NUMBERS = re.compile(r"(_\d+)+$")


class HandlerCache:
    """One file for each case. Only the main process writes, from the results of its workers."""

    def __init__(self, conditions: VerificationConditions, *, enabled: bool) -> None:
        # A guard that excludes errors has conditions of the other cases too.
        self._conditions, self._enabled = conditions, enabled and not conditions.excludes_errors
        self._kept = JsonCache("handlers", Entries, enabled=self._enabled)
        self._roles = [sort_name_of_class(x) for x in roles_of(conditions.proof.of)]
        self._cases: dict[int, tuple[SymbolicActionResult, str]] = {}
        self._properties: dict[int, tuple[n.Property, str]] = {}
        self._entries: dict[str, Entries] = {}
        self._changed: set[str] = set()

    def covers(self, obligation: ProofObligation) -> bool:
        return self._enabled and obligation.part is ObligationKind.CONSECUTION

    def look_up(
        self, obligation: ProofObligation, case: SymbolicActionResult, available: Collection[str]
    ) -> PreservedCase | None:
        """Return an earlier proof whose lemmas are available, and still say the same."""
        known = self._entries_of(self._hash_case(obligation, case))
        for digest, lemmas in known.get(obligation.property_name, {}).items():
            if all(x in available for x in lemmas or ()):
                if (found := self.describe(obligation, case, lemmas)).digest == digest:
                    return found
        return None

    def describe(
        self, obligation: ProofObligation, case: SymbolicActionResult, lemmas: Iterable[str] | None
    ) -> PreservedCase:
        """Return the entry for a case that is proved from these lemmas."""
        assert obligation.goal is not None
        names = None if lemmas is None else (*sorted(lemmas),)
        used = (self._conditions.invariants_by_name[unprimed(x)] for x in names or ())
        is_invariant = obligation.property_name in self._conditions.invariants_by_name
        parts = [repr((names, is_invariant)), *map(self._hash_property, (obligation.goal, *used))]
        code = self._hash_case(obligation, case)
        return PreservedCase(code, obligation.property_name, hash_key_parts(parts), names)

    def add(self, proved: Iterable[PreservedCase]) -> None:
        for x in proved:
            entries = self._entries_of(x.code)
            proofs = {x.digest: x.lemmas, **entries.get(x.claim, {})}
            entries[x.claim] = dict([*proofs.items()][:PROOFS_PER_OBLIGATION])
            self._changed.add(x.code)

    def save(self) -> None:
        while self._changed:
            self._kept.put(code := self._changed.pop(), self._entries[code])

    def _entries_of(self, code: str) -> Entries:
        if code not in self._entries:
            self._entries[code] = self._kept.get(code) or {}
        return self._entries[code]

    def _hash_case(self, obligation: ProofObligation, case: SymbolicActionResult) -> str:
        assert obligation.action is not None
        return self.hash_case(obligation.action, case)

    def hash_case(self, action: n.Action, case: SymbolicActionResult) -> str:
        """Hash all that the formulas of a case depend on."""
        if id(case) not in self._cases:
            parameters = action.parameters
            own = self._serialise((parameters, case.label, case.code), parameters)
            self._cases[id(case)] = case, hash_key_parts([self._shared, own])
        return self._cases[id(case)][1]

    def _hash_property(self, p: n.Property) -> str:
        if id(p) not in self._properties:
            own = self._serialise((p.parameters, p.body), p.parameters)
            self._properties[id(p)] = p, hash_key_parts([own])
        return self._properties[id(p)][1]

    @cached_property
    def _shared(self) -> str:
        conditions, spec = self._conditions, self._conditions.spec
        fields = tuple((x.name, x.sort, is_in_cluster_model(x.span)) for x in spec.fields)
        parts = [encoder_source_hash(), z3_version(), self._serialise((fields, spec.constants), ())]
        parts += [repr(([x.name for x in conditions.majorities], bool(conditions.proof.rankings)))]
        parts += sorted(repr(astuple(x)) for x in spec.sorts)
        return hash_key_parts([*parts, *map(self._hash_property, conditions.assumptions)])

    def _serialise(self, tree: object, parameters: Iterable[n.Parameter]) -> str:
        """Number the locals by their first mention, and the node classes by their roles. Different
        names get different numbers. A name that is no identifier is a mark, and stays."""
        kept, numbered = {x.name for x in parameters}, dict[str, tuple[str, int]]()

        def rename(name: str) -> object:
            if name in kept or not name.isidentifier():
                return name
            return numbered.setdefault(name, (NUMBERS.sub("", name), len(numbered)))

        def read(node: object, field: str) -> object:
            value = getattr(node, field)
            if field == "name" and isinstance(node, NAMES_A_LOCAL):
                return rename(value)
            if field == "names" and isinstance(node, n.MapComprehension):
                return tuple(map(rename, value))
            if field == "name" and isinstance(node, RecordSort) and value in self._roles:
                return self._roles.index(value)
            return value

        return serialise_tree(tree, read)
