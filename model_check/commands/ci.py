"""``ballotproof ci``: check every model and proof of a project in a CI pipeline.

A cached result is reused as long as none of its inputs has changed; see :mod:`..cache_keys`.
"""

from __future__ import annotations

import os
import tomllib
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

import click
import msgspec
from msgspec.structs import replace as changed

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import BallotproofError, UsageError, shown_path
from ..answers.reports import FORMATS, Entry, Place, github, markdown
from ..answers.verdict import ExitCode, worst
from ..cache_keys import CacheKeys, verdict_cache
from ..explore.resources import processors
from ..files import text_of, write_text
from ..frontend.contents import line_of, list_models_and_proofs
from ..frontend.discover import Found, FoundProof
from ..frontend.specifications import skipped_files, specifications
from ..frontend.unused import warn_of_unused
from .arguments import Duration
from .options import Options

__all__ = ["run_ci"]

FINAL = {0, 1, 10, 11, 12, 13, 15}
"""The exit codes of reproducible results, which are cached. Others are limits or internal
errors."""


class Configured(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """``[tool.ballotproof]`` of pyproject.toml. ``specs`` are files, folders and patterns."""

    specs: list[str] = msgspec.field(default_factory=list)
    time: str | int | None = None
    slow: bool = False
    strict: bool = False


@dataclass(frozen=True, slots=True)
class Question:
    """A model, proof or TLA+ module, its location, and the cache key of its result. A module has no
    key, because it may read files and the environment during the search."""

    found: Found | FoundProof | Path
    at: Place
    key: str | None


def run_ci(options: Options, reports: Mapping[str, str | None]) -> int:
    """Check and prove everything that the project names, uncached jobs first; write the reports."""
    options = configured(options)
    files = [file for file in reports.values() if file]
    if len({Path(file).resolve() for file in files}) < len(files):
        raise UsageError("two reports would be written to one file; give each its own")
    for file in files:
        # No report of an earlier run outlives one that is cut off.
        write_text(Path(file), "", folders=True)
    kept = verdict_cache(enabled=options.cache)
    questions, entries = everything(options)
    if not questions and not entries:
        raise UsageError("nothing was checked, since every model and proof is slow; add --all")
    known: list[Entry] = []
    new: list[Question] = []
    for question in questions:
        if question.key is None or (answer := kept.get(question.key)) is None:
            new.append(question)
        else:
            known.append(msgspec.json.decode(answer, type=Entry))
    for entry in entries:
        click.echo(line(entry))
    for question, entry in answered(new, options) if new else ():
        if entry.code == ExitCode.INTERRUPTED:
            raise KeyboardInterrupt
        click.echo(line(entry))
        if question.key is not None and entry.code in FINAL:
            kept.put(question.key, msgspec.json.encode(changed(entry, known=True)))
        entries.append(entry)
    for entry in known:
        click.echo(line(entry))
    entries += known
    wrong = [e for e in entries if e.code]
    for entry in wrong:
        click.echo(f"\n{entry.text}")
    said = f"{len(entries)} checked, {len(known)} of them known from before"
    click.echo(
        f"\n{said}; {len(wrong) or 'none'} not as {'it' if len(wrong) == 1 else 'they'} should be"
    )
    for why, many in Counter(e.headline for e in entries if e.unearned and not e.code).items():
        click.echo(f"but in {many} of them {why}")
    report(list(told_apart(entries)), reports)
    return worst(ExitCode(e.code) for e in entries)


# ------------------------------------------------------------------------------- what is meant
def configured(options: Options) -> Options:
    """Fill in missing options from pyproject.toml. **Errors** UsageError."""
    file = Path("pyproject.toml")
    found = Configured()
    try:
        if file.exists():
            tables = tomllib.loads(text_of(file))
            tools = msgspec.convert(tables.get("tool", {}), dict[str, object])
            found = msgspec.convert(tools.get("ballotproof", {}), Configured)
        limit = None if found.time is None else Duration().convert(found.time, None, None)
    except (ValueError, msgspec.ValidationError, click.BadParameter) as error:
        raise UsageError(f"pyproject.toml, [tool.ballotproof]: {error}") from None
    targets = options.targets or tuple(found.specs)
    if not targets:
        raise UsageError(
            "nothing says what to check; write `ballotproof ci specs`, or in pyproject.toml\n"
            '  [tool.ballotproof]\n  specs = ["specs"]'
        )
    return replace(
        options,
        targets=targets,
        time_s=options.time_s or limit,
        every_model=options.every_model or found.slow,
        strict=options.strict or found.strict,
    )


def everything(options: Options) -> tuple[list[Question], list[Entry]]:
    """Return a job per model and proof, and an entry per unreadable file. **Errors** UsageError."""
    questions: list[Question] = []
    mistakes: list[Entry] = []
    keys, slow = CacheKeys(), 0
    files = list(specifications(options.targets))
    for file in files:
        at = Place(Path(shown_path(str(file))).as_posix())
        if file.suffix == ".tla":
            questions.append(Question(file, at, None))
            continue
        try:
            for found in list_models_and_proofs(file):
                subject = found.model if isinstance(found, Found) else found.proof
                if subject.slow and not options.every_model:
                    slow += 1
                    continue
                at = Place(at.file, line_of(found, file))
                asked = [found.identity, repr(at), f"strict={options.strict}"]
                name = keys.key_for(subject, *asked)
                if options.strict and isinstance(found, Found):  # looks at other files too
                    name = keys.key_for(subject, *asked, *map(repr, warn_of_unused(found.model)))
                questions.append(Question(found, at, name))
        except BallotproofError as error:
            from .report_entries import make_error_entries  # noqa: PLC0415  # brings the engines

            mistakes += make_error_entries(f"{at.file}/read", at, error)
    if slow:
        click.echo(f"{slow} left out as slow; --all checks them too")
    for reason in skipped_files(options.targets, files):
        click.echo(f"warning: {reason}, so it was not checked")
    return questions, mistakes


# ------------------------------------------------------------------------------------- answers
def answered(new: Sequence[Question], options: Options) -> Iterator[tuple[Question, Entry]]:
    """Run the models in parallel, then the proofs one by one, since each uses all processors."""
    from ..induction.worker_pool import run_in_parallel  # noqa: PLC0415  # only when something is new
    from .report_entries import check_for_report  # noqa: PLC0415  # likewise

    options = replace(options, jobs=options.jobs or processors())
    for kind, jobs in (((Found, Path), options.jobs), (FoundProof, 1)):
        some = [q for q in new if isinstance(q.found, kind)]
        tasks = [partial(check_for_report, q.found, q.at, options) for q in some]
        yield from zip(some, run_in_parallel(tasks, jobs), strict=True)


def told_apart(entries: Sequence[Entry]) -> Iterator[Entry]:
    """Make the names unique, because a code host shows only one of several with the same name."""
    met: Counter[str] = Counter()
    for entry in entries:
        met[entry.name] += 1
        yield changed(entry, name=entry.name + f"[{met[entry.name]}]" * (met[entry.name] > 1))


def line(entry: Entry) -> str:
    mark = "FAIL" if entry.code else "open" if entry.unearned else "ok  "
    took = "known" if entry.known else f"{entry.seconds:.1f} s"
    return f"{mark}  {entry.name}: {entry.headline}, {took}"


def report(entries: list[Entry], reports: Mapping[str, str | None]) -> None:
    """Write the requested files. On GitHub, also annotate the change and write the job summary
    (``GITHUB_STEP_SUMMARY``). **Errors** UsageError if a file cannot be written."""
    for form, file in reports.items():
        if file is not None:
            write_text(Path(file), FORMATS[form](entries), folders=True)
    if os.environ.get("GITHUB_ACTIONS") == "true":
        click.echo(github(entries))
        if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
            write_text(Path(summary), markdown(entries), "a", folders=True)
