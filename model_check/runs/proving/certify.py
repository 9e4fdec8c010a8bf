"""``ballotproof prove --certify``: certify each proof that holds, and report the outcome."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import msgspec

from ....spec.lang.errors import Unsupported, UsageError
from ...answers.ansi_colours import Colouriser
from ...answers.phrases import pluralise
from ...answers.verdict import ExitCode
from ...discovery.discover import FoundProof, slug_of
from ...induction.file_names import unique_file_names
from ...induction.solving.prover import ProverSettings
from ...induction.validation.instances import validate_proof
from ...support.shell import quote_word
from .prove import ProofResult, Report

__all__ = ["CertificateJson", "Certifier", "prepend_inherited_proofs"]

LONGEST_STEM = 120
"""The name of a user's proof begins with its path; file systems limit the length of a name."""


class CertificateJson(msgspec.Struct, frozen=True, kw_only=True):
    """The certificate of one proof. It is ``verified`` if the checker has accepted it; if not,
    ``reason`` says why, and ``missing`` names the proof obligations that have no refutation.
    ``unlinked`` names the weakest preconditions that the checker has to trust."""

    directory: str
    verified: bool
    obligations: int = 0
    missing: tuple[str, ...] = ()
    reason: str = ""
    unlinked: tuple[str, ...] = ()


def prepend_inherited_proofs(found: Sequence[FoundProof]) -> list[FoundProof]:
    """Put each proof behind the one that it inherits from, whose certificate it needs.

    **Errors** UsageError if that gives two proofs the same name.
    """
    made: dict[str, FoundProof] = {}

    def add(f: FoundProof) -> None:
        if (parent := f.proof.inherits) is not None:
            add(next((x for x in found if x.proof is parent), replace(f, proof=parent)))
        if made.setdefault(f.identity, f).proof is not f.proof:
            raise UsageError(
                f"{f.identity} inherits from a proof of the same name; "
                'give one of them another, as in `Proof(name="second layer", ...)`'
            )

    for f in found:
        add(f)
    return list(made.values())


class Certifier:
    """Writes the certificates of one run. ``answers`` has the outcome for each proof, by name.

    **Errors** UsageError when the directory cannot be used.
    """

    def __init__(self, path: Path, found: Sequence[FoundProof]) -> None:
        from ...induction.certificates.directory import CertificateDirectory  # noqa: PLC0415  # slow

        names = [f.identity for f in found]
        stems = unique_file_names(
            names, lambda x: slug_of(x)[-LONGEST_STEM:].lstrip("-") or "proof"
        )
        self.directory = CertificateDirectory(path, stems)
        self.answers: dict[str, CertificateJson] = {}
        self._names = {id(f.proof): f.identity for f in found}

    def certify(self, name: str, p: ProofResult, settings: ProverSettings, report: Report) -> None:
        """**Errors** InternalError when the statement disagrees with plain Python, or the checker
        rejects a complete certificate."""
        from ...induction.certificates.produce import produce_certificate  # noqa: PLC0415  # slow to load

        if p.code is not ExitCode.HOLDS or p.scope is None:
            self.record_certification_failure(
                name, f"the verdict is not `proved` (`prove` exits with {int(p.code)})"
            )
            return
        parent = None
        if p.conditions.inherited:
            earlier = self._names.get(id(p.conditions.proof.inherits), "")
            if earlier not in self.answers or not self.answers[earlier].verified:
                self.record_certification_failure(
                    name, "the proof that it inherits from is not certified"
                )
                return
            parent = self.directory.proof_name_and_hash(earlier)
        try:
            made = produce_certificate(
                name, p.conditions, p.results, p.scope, settings, report, parent=parent
            )
        except Unsupported as error:
            self.record_certification_failure(name, str(error))
            return
        # The statement has its own formulas, so they are compared with plain Python as well.
        validate_proof(p.conditions, lambda _: made.lowering, [made.lowering.style], p.witnesses, 0)
        self.directory.write_and_check_certificate(name, made)
        lacking = f"no refutation was found for {pluralise(len(made.missing), 'proof obligation')}"
        self.answers[name] = CertificateJson(
            directory=str(self.directory.path),
            verified=not made.missing,
            obligations=made.obligations,
            missing=made.missing,
            unlinked=tuple(made.system["unlinked"]),
            reason=lacking if made.missing else "",
        )

    def record_certification_failure(self, name: str, reason: str) -> None:
        self.directory.record_failure(name, reason)
        place = str(self.directory.path)
        self.answers[name] = CertificateJson(directory=place, verified=False, reason=reason)

    def report_lines(self, name: str, paint: Colouriser) -> Iterator[str]:
        """Describe the certificate of a proof."""
        answer = self.answers[name]
        if answer.verified:
            command = f"python -I -S {quote_word(str(self.directory.path / 'check.py'))}"
            done = pluralise(answer.obligations, "proof obligation")
            yield f"  {paint('good', 'certified')}: {done}; to check again: {command}"
            if answer.unlinked:
                trusted = pluralise(len(answer.unlinked), "weakest precondition")
                yield f"  trusted, not derived from the transitions: {trusted}; check.py names them"
            return
        yield f"  {paint('open', 'not certified')}: {answer.reason}"
        yield from (f"    {obligation}" for obligation in answer.missing)
        if answer.missing:
            yield "  A larger --resources may help; certificates have no nonlinear arithmetic."
