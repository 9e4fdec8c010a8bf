"""Read an inferred proof of a cluster or of its base, from which the next search starts.

It only suggests lemmas, and what to assume in each obligation. None of its results is taken over.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from importlib import import_module
from typing import Any

from ....spec.lang.errors import UsageError
from ...discovery.companions import companions_of
from ...discovery.importing import import_with_diagnostics
from ..inference.term_source import format_term
from ..inference.terms import Term
from ..obligations.names import ObligationKey, primed
from .last_proof import LastProofCache

__all__ = ["EarlierProof", "Hints", "find_earlier_proof"]

Hints = Mapping[str, Sequence[str]]
"""The lemmas for each obligation."""


class EarlierProof:
    """The proof of the cluster ``of``, given as the source of its class. A local lemma is known by
    its formula, since its name depends on which others were enumerated."""

    def __init__(self, of: str, source: str, hints: Hints) -> None:
        self.of, self._hints = of, hints
        self._names: dict[str, str] = {}
        for method in ast.walk(ast.parse(source)):
            match method:
                case ast.FunctionDef(name, _, [ast.Return(ast.expr() as formula)], [_]):
                    self._names[ast.dump(formula)] = name
                case _:
                    pass
        self._found: dict[Term, str | None] = {}

    def name_of(self, formula: Term) -> str | None:
        """Return the name of a local lemma in this proof, if it has that lemma."""
        if formula not in self._found:
            tree = ast.parse(format_term(formula), mode="eval").body
            self._found[formula] = self._names.get(ast.dump(tree))
        return self._found[formula]

    def translate_hints(
        self, local: Mapping[str, Term], others: Iterable[str]
    ) -> dict[str, tuple[str, ...]]:
        """Return the hints for a proof with these local lemmas and other invariants."""
        names = {old: new for new, x in local.items() if (old := self.name_of(x))}
        names |= {x: x for x in (*others, "defined")}
        after = {primed(old): primed(new) for old, new in names.items()}
        found = {}
        for obligation, lemmas in self._hints.items():
            subject, claim = ObligationKey.parse(obligation)
            if claim == "defined" and subject in self._names.values() and subject not in names:
                continue
            if claim in names:
                subject = names.get(subject, subject) if claim == "defined" else subject
                used = (names.get(x) or after.get(x) for x in lemmas)
                found[f"{subject}/{names[claim]}"] = (*filter(None, used),)
        return found


def find_earlier_proof(cluster: type[Any], *, cache: bool) -> EarlierProof | None:
    """Return the proof that is declared or cached for the nearest class, starting with the cluster
    itself. **Errors** SpecError, UsageError."""
    for base in cluster.__mro__:
        reference = companions_of(base).inferred
        is_cached = cache and (base is cluster or not reference)
        if last := LastProofCache(base, enabled=is_cached).read():
            return EarlierProof(base.__name__, "\n".join(["class Body:", *last.lines]), last.hints)
        if reference:
            module = import_with_diagnostics(partial(import_module, reference.removesuffix(".py")))
            if not (proofs := getattr(module, "PROOFS", ())):
                raise UsageError(
                    f"COMPANIONS names {reference} as the inferred proof of {base.__name__}, but "
                    "it has no PROOFS; name a file that `ballotproof prove --write` has saved"
                )
            source = inspect.getsource(proofs[0].protocol)
            return EarlierProof(base.__name__, source, proofs[0].lemmas)
    return None
