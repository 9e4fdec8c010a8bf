"""Answer one request of the language server in a subprocess: ``worker FILE [NUMBER SECONDS]``.

A specification may print, exit or never terminate, and Python cannot unload a module. Without a
number, the answer lists the file's errors, models and proofs; with one, it has the result of that
model or proof.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path

from ....spec.lang.errors import BallotproofError, shown_path
from ...answers.ci_reports import ReportEntry, SourceLocation
from ...discovery.discover import FoundModel, FoundProof
from ...discovery.file_listing import definition_line_of, list_models_and_proofs
from ...discovery.specification_files import has_models
from ...discovery.system_loading import build_universe_reporting_all_errors
from ...frontend.read import read
from ...runs.options import Options
from ...runs.report_entries import check_and_build_report_entry, make_error_entries
from ...support.json_text import encode_json

NO_PROTOCOL = "BP102"


def diagnose_file_or_run_check(
    file: Path, number: str | None = None, seconds: str = "60"
) -> list[ReportEntry]:
    top = SourceLocation(Path(shown_path(str(file))).as_posix())
    try:
        placed = [
            (found, SourceLocation(top.file, definition_line_of(found, file)))
            for found in list_models_and_proofs(file)
        ]
    except BallotproofError as error:
        return [e for e in make_error_entries(top.file, top, error) if e.rule != NO_PROTOCOL]
    if number is not None:
        return [check_and_build_report_entry(*placed[int(number)], Options(time_s=float(seconds)))]
    sized = has_models(file)
    return [
        entry for found, at in placed for entry in diagnose_model_or_proof(found, at, sized=sized)
    ]


def diagnose_model_or_proof(
    found: FoundModel | FoundProof, at: SourceLocation, *, sized: bool
) -> list[ReportEntry]:
    """List a model or proof with its errors. Missing sizes are an error only in a file with
    MODELS."""
    kind, subject = (
        ("model", found.model) if isinstance(found, FoundModel) else ("proof", found.proof)
    )
    entry = ReportEntry(name=subject.name, code=0, headline="", text="", at=at, rule=kind)
    try:
        if isinstance(found, FoundProof):
            from ...induction.obligations.proof_obligations import generate_obligations  # noqa: PLC0415  # for proofs only

            generate_obligations(found.proof)
        else:
            if sized:
                build_universe_reporting_all_errors(found.model)
            read(found.model.protocol, found.model)
    except BallotproofError as error:
        return [entry, *make_error_entries(subject.name, at, error)]
    return [entry]


if __name__ == "__main__":
    with os.fdopen(os.dup(1), "wb") as out:
        os.dup2(2, 1)  # what the specification prints is no part of the answer
        out.write(encode_json(diagnose_file_or_run_check(Path(sys.argv[1]), *sys.argv[2:])))
