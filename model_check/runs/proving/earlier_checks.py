"""Remember what the checks of a finished proof have found, so an unchanged one answers at once.

These are the search for vacuity, and the comparison of the formulas with plain Python. The key has
all formulas, the instances, the bytes of the protocol's source files, and our own source. The entry
is used only if the proof cache has answered every obligation too.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import fields

import msgspec

from ....spec.lang.errors import SpecError
from ....spec.lang.restriction import IMPORTED_FROM
from ...backends.fol.fragment import LogicFragment
from ...backends.fol.signature import EncodingOptions
from ...induction.obligations.proof_obligations import VerificationConditions
from ...induction.solving.cache import JsonCache, hash_encoder_inputs, instance_cache_key
from ...induction.solving.prover import ObligationResult, ProofStatus
from ...induction.vacuity_witnesses import NonVacuityEvidence
from ...induction.validation.earlier_comparisons import hash_files, model_source_files
from ...induction.validation.instances import ValidationSummary
from ...ir import nodes as n
from ...native.machine.cache import hash_key_parts
from ...native.program.program_cache import package_source_digest

__all__ = ["Checks", "EarlierChecks"]


class Checks(msgspec.Struct, frozen=True):
    """What the checks have found. ``styles`` are the encodings that were compared with Python."""

    instances: tuple[str, ...]
    fired: dict[str, str]
    styles: list[EncodingOptions]
    validated: ValidationSummary
    fragment: LogicFragment | None

    @property
    def witnesses(self) -> NonVacuityEvidence:
        """The evidence, without the states that enable each action."""
        return NonVacuityEvidence(self.instances, fired=self.fired)

    def covers(self, results: Collection[ObligationResult], styles: list[EncodingOptions]) -> bool:
        """Whether the same proof has been found again, without the solver."""
        is_known = all(x.status.holds and x.status is not ProofStatus.PROVED for x in results)
        return is_known and styles == self.styles


class EarlierChecks:
    """The cache entry of one proof. Only checks that have passed are kept."""

    def __init__(self, conditions: VerificationConditions, *, enabled: bool) -> None:
        # The key lacks the functions of rankings and witnesses, and the text of a TLA+ module.
        is_covered = not (conditions.premises or conditions.proof.of in IMPORTED_FROM)
        try:
            enabled = enabled and is_covered and bool(package_source_digest())
            self._key = hash_key_parts(_list_key_parts(conditions)) if enabled else ""
        except SpecError:  # an instance is wrong, which the search for vacuity reports
            enabled, self._key = False, ""
        self._kept = JsonCache("checks", Checks, enabled=enabled)

    def read(self) -> Checks | None:
        return self._kept.get(self._key)

    def write(
        self,
        witnesses: NonVacuityEvidence,
        styles: Sequence[EncodingOptions],
        validated: ValidationSummary,
        fragment: LogicFragment | None,
    ) -> None:
        if witnesses.is_vacuity_ruled_out:
            made = Checks(witnesses.instances, witnesses.fired, [*styles], validated, fragment)
            self._kept.put(self._key, made)


def _list_key_parts(conditions: VerificationConditions) -> Iterator[str]:
    proof, spec = conditions.proof, conditions.spec
    files = model_source_files(proof.protocol)
    yield from (package_source_digest(), hash_files(files), *map(str, files))
    parts: list[n.Action | n.Property] = [spec.init, *spec.actions, *spec.properties]
    parts += (*conditions.invariants, *conditions.steps)
    yield hash_encoder_inputs(conditions, parts)
    yield repr(([x.name for x in parts], conditions.goals, conditions.inherited))
    yield repr((proof.network, proof.restarts, proof.scenario, proof.quorums_intersect))
    for model in proof.instances:
        yield instance_cache_key(model)
        others = (x.name for x in fields(model))
        evaluated = ("protocol", "sizes", "quorums", "constants", "span")
        yield repr([getattr(model, x) for x in others if x not in evaluated])
