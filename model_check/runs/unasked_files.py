"""Files that ``ci`` and pytest check although nobody has asked for it.

A variant of node code in a project's folder gets the models of its base. But it may be meant only
for ``run``, and write to a file or import a driver. So it fails for a bug that the check finds,
and gives a warning if it cannot be checked.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from msgspec.structs import replace

from ...spec.lang.diagnostics import Diagnostic
from ..answers.ci_reports import ReportEntry
from ..answers.verdict import ExitCode
from ..discovery.specification_files import has_lemmas, has_models

__all__ = ["advise_on_unasked", "excuse_refusal", "is_unasked"]

RUN_TIME_ERRORS = ("BP5", Diagnostic.UNKNOWN_NAME.code, Diagnostic.EXPECTED.code)
"""The starts of the codes of bugs that a running node would have too."""


def is_unasked(file: Path, named: Iterable[str | Path]) -> bool:
    """Whether a specification was found in a folder, and has neither models nor lemmas."""
    is_named = file.resolve() in (Path(x).resolve() for x in named)
    return file.suffix == ".py" and not (is_named or has_models(file) or has_lemmas(file))


def advise_on_unasked(file: Path) -> str:
    return (
        f"{file.name} is taken for a variant; to leave it out, list the other files in `specs`, "
        "or move it to another folder"
    )


def excuse_refusal(entry: ReportEntry, file: Path, *, strict: bool, is_read: bool) -> ReportEntry:
    """Turn the entry of an unasked file into a warning if it says that the file cannot be checked,
    as any failure does before it ``is_read``. With ``strict``, only add the advice."""
    is_refused = entry.code in (ExitCode.SPEC, ExitCode.USAGE)
    if is_read and (not is_refused or entry.rule.startswith(RUN_TIME_ERRORS)):
        return entry
    if strict:
        return replace(entry, text=f"{entry.text}\n{advise_on_unasked(file)}")
    return replace(
        entry,
        code=ExitCode.HOLDS,
        headline="the file cannot be checked",
        unearned=True,
        warnings=(entry.headline, advise_on_unasked(file)),
    )
