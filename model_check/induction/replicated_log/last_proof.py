"""Keep the last proof of a replicated log, so that the next run tries it before any search.

Most edits keep the lemmas true. What is read here is not trusted: the prover checks it against the
edited code, as it checks a file that ``--write`` has saved. Like native code in the cache, it is
executed, so only an undamaged entry of the current user is read.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable, Mapping
from dataclasses import replace

import msgspec

from ....spec.lang.protocol import Protocol, field_names
from ...native.machine.cache import hash_key_parts
from ..inference.overrides import Override
from ..inference.proof_source import ProofSource
from ..inference.starting_proof import StartingProof
from ..solving.cache import JsonCache

__all__ = ["LastProof", "LastProofCache", "make_log_proof"]


class LastProof(msgspec.Struct, frozen=True, kw_only=True):
    """The body of a proof's class with its ``imports``, the lemmas for each obligation, and the
    guess about the fields. The body overrides the cluster's members ``overridden``."""

    lines: tuple[str, ...]
    imports: dict[str, str]
    overridden: list[str]
    hints: dict[str, tuple[str, ...]]
    meaning: dict[str, str]
    lemmas: int

    def to_source(self, start: StartingProof) -> ProofSource:
        return make_log_proof(start, Override("history", self.lines, self.imports), self.hints)


class LastProofCache:
    """The cache entry of one cluster, which an edit does not invalidate."""

    def __init__(self, cluster: type[Protocol], *, enabled: bool) -> None:
        self._cluster = cluster
        self._name = hash_key_parts([cluster.__module__, cluster.__qualname__])
        self._kept = JsonCache("last_proofs", LastProof, enabled=enabled)

    def read(self) -> LastProof | None:
        """Return the last proof, unless the cluster has since gained a member with the name of one
        of the proof's. That is a correction of the guess, or an invariant that it would hide."""
        last = self._kept.get(self._name)
        return last if last and last.overridden == self._list_overridden(last.lines) else None

    def write(self, source: ProofSource, meaning: Mapping[str, str], lemmas: int) -> None:
        """Replace the entry by a proof from :func:`make_log_proof`."""
        (body,) = source.start.overrides
        last = LastProof(
            lines=body.lines,
            imports=dict(body.imports),
            overridden=self._list_overridden(body.lines),
            hints={name: tuple(x) for name, x in source.start.proof.lemmas.items()},
            meaning=dict(meaning),
            lemmas=lemmas,
        )
        self._kept.put(self._name, last)

    def _list_overridden(self, lines: Iterable[str]) -> list[str]:
        (body,) = ast.parse("\n".join(["class Body:", *lines])).body
        members = [*ast.iter_child_nodes(body)]
        names = {x.name for x in members if isinstance(x, ast.FunctionDef)}
        names |= {ast.unparse(x.target) for x in members if isinstance(x, ast.AnnAssign)}
        return sorted(names & {*dir(self._cluster), *field_names(self._cluster)})


def make_log_proof(
    start: StartingProof, body: Override, hints: Mapping[str, tuple[str, ...]]
) -> ProofSource:
    """Return the proof whose class has this body, and none of the lemmas that it started with."""
    old = start.proof
    unproved = tuple(x for x in old.candidates if hasattr(old.of, x))
    proof = replace(
        old, protocol=old.of, lemmas=hints, triggers="positions", candidates=unproved, last=()
    )
    return ProofSource(
        replace(start, proof=proof, bases=(old.of,), inherited=None, note="", overrides=[body])
    )
