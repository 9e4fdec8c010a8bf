"""``ballotproof survey``: run explicit-state checking, bounded model checking and proofs together.

One table shows for each specification what holds in every state of its instances, in all behaviours
up to a number of steps, and for every size.
"""

from __future__ import annotations

import sys
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace
from pathlib import Path

import click

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import UsageError
from ..answers.ansi_colours import Colouriser, colouriser_for
from ..answers.phrases import pluralise
from ..answers.progress import Progress, format_duration
from ..answers.text_report import align_columns
from ..answers.verdict import ExitCode, worst_exit_code
from ..checking.bound import properties_if_all_unsupported
from ..discovery.discover import (
    REAL_CORES,
    SPEC,
    FoundModel,
    FoundProof,
    example_modules,
    find_proofs,
    is_shipped,
    shipped_proofs,
)
from ..discovery.specification_files import find_specifications
from ..runs.models import Method
from ..runs.options import Options
from ..runs.proving.proof_report import format_headline, format_proof_report
from ..runs.proving.proofs import ProofAnswer, ProofRun, with_lemmas_first
from ..runs.proving.prove_json import answer_to_json
from ..support.resources import count_processors
from .common import (
    default_to_project,
    echo_json,
    echo_lines,
)
from .envelope import INVOCATION
from .parallel_models import ModelSummary, check_models
from .proof_runs import ProofAttempt, deduplicate_proofs, run_on_each_proof_catching_errors
from .run_models import ModelCommandRunner, select_python_models

__all__ = ["run_survey"]

WHOLE_S = 240.0
"""The processor time for all shipped specifications, measured with an empty cache."""

MOST_ROWS = 20
"""A longer table has one row for each family, unless ``--details`` is given."""
FIRST = (
    "paxos.single_decree",
    "impl.paxos.single_decree",
    "paxos.multi",
    "paxos",
    "raft.election",
    "raft.replication",
    "impl.raft.real",
    "raft",
)
"""The rows that such a table starts with."""
KNOWN_BUGS = "broken"


@dataclass
class SurveyRow:
    """The results for one specification."""

    explored: list[ModelSummary] = field(default_factory=list)
    bounded: list[ModelSummary] = field(default_factory=list)
    proofs: list[ProofAttempt[ProofAnswer]] = field(default_factory=list)


def run_survey(options: Options) -> int:
    """Run the survey, and return the worst exit code."""
    paint = colouriser_for(sys.stdout)
    if not options.targets and (project := default_to_project(options)).targets:
        files = (*project.targets, *default_to_project(options, "PROOFS").targets)
        python = tuple(x for x in dict.fromkeys(files) if x.endswith(".py"))
        if not python:
            raise UsageError("survey is for specifications in Python; run `ballotproof ci`")
        options = replace(project, targets=python)
    found, left_out = select_python_models(options)
    real: list[FoundModel] = []
    if not options.targets:
        real, skipped = select_python_models(replace(options, targets=(*REAL_CORES.values(),)))
        left_out += skipped
    about = proofs_for_models(found, replace(options, every_model=True))
    proofs = [p for p in about if options.every_model or not p.proof.slow]
    table: dict[str, SurveyRow] = {f.module: SurveyRow() for f in (*found, *real)}
    for one in proofs:
        table.setdefault(table_row_name_of_proof(one), SurveyRow())

    jobs = count_processors()
    if not (options.targets or options.json):
        print_time_estimate(len(found) + len(real), len(proofs), jobs)
    progress = Progress(sys.stderr, quiet=options.quiet or options.json)
    reports: list[str] = []
    told_of: set[str] = set()

    def run_models(method: Method, models: Sequence[FoundModel]) -> Iterator[ModelSummary]:
        each = replace(options, quiet=not options.details, details=False)
        runner = ModelCommandRunner(method, each, len(models))
        runner.progress = progress
        for result in check_models(runner, models, jobs):
            reports.append(result.said)
            if result.mistakes not in told_of:  # several models may share an error
                click.echo(result.mistakes, nl=False, err=True)
                told_of.add(result.mistakes)
            yield result

    for result in run_models("check", [*real, *found]):
        table[result.module].explored.append(result)
    if not was_any_run_interrupted(table):
        for result in run_models("bound", [f for f in found if suits_bounded_check(f)]):
            table[result.module].bounded.append(result)
    if not was_any_run_interrupted(table):
        run = ProofRun(replace(options, quiet=False), progress)
        for attempt in run_on_each_proof_catching_errors(
            proofs, run.prove, lambda made: made.code, progress, keep_errors=True
        ):
            table[table_row_name_of_proof(attempt.found)].proofs.append(attempt)
            if attempt.made is not None:
                reports.append(format_proof_result(attempt.made, options, paint))

    code = worst_exit_code(c for row in table.values() for c in exit_codes_of_row(row))
    if options.json:
        rows = [row_to_json(name, row) for name, row in table.items()]
        INVOCATION.errors += [text for row in table.values() for text in list_errors(row)]
        echo_json({"command": "survey", "exit_code": code, "specifications": rows})
        return int(code)
    echo_lines([format_conclusion(table, options.steps, code, paint), ""])
    is_short = options.details or len(table) <= MOST_ROWS
    echo_lines((format_table if is_short else format_families)(table, options.steps))
    if said := "".join(reports).strip("\n"):
        echo_lines(["", said])
    slow = {"slow model": left_out, "slow proof": len(about) - len(proofs)}
    if counts := " and ".join(pluralise(many, what) for what, many in slow.items() if many):
        echo_lines(
            f"{counts} left out; --all takes {'them' if sum(slow.values()) > 1 else 'it'} too"
        )
    return int(code)


def suits_bounded_check(found: FoundModel) -> bool:
    """A formula has a variable for each value of a node, and the node bases have too many."""
    if any(x.__module__.startswith(f"{SPEC}.nodes.") for x in found.model.protocol.__mro__):
        return False
    return not properties_if_all_unsupported(found.model)


def proofs_for_models(found: Sequence[FoundModel], options: Options) -> list[FoundProof]:
    """The proofs of the protocols in these modules: the shipped ones, and those in files."""
    modules = {f.model.protocol.__module__ for f in found}
    chosen = [
        p for p in shipped_proofs() if p.proof.of.__module__ in modules or not options.targets
    ]
    for target in specification_files_in_targets(options.targets):
        try:
            chosen += map(with_lemmas_first, find_proofs(target))
        except UsageError:  # a file need not have any
            continue
    return [p for p in deduplicate_proofs(chosen) if options.every_model or not p.proof.slow]


def specification_files_in_targets(targets: Sequence[str]) -> Iterator[str]:
    """Yield the targets that name a file or an example, and the specifications in each folder."""
    for target in targets:
        place = target.partition("::")[0]
        if place.lower().endswith(".py") or place in example_modules():
            yield target
        elif Path(target).is_dir() and not is_shipped(target):
            yield from (str(file) for file in find_specifications([target]) if file.suffix == ".py")


def table_row_name_of_proof(one: FoundProof) -> str:
    """Name the row of a proof: its protocol's module if both are shipped, or else its own file."""
    home = one.proof.of.__module__
    is_own = one.module.endswith(".py") or one.module.startswith("impl.")
    return one.module if is_own else home.removeprefix(f"{SPEC}.")


def was_any_run_interrupted(table: Mapping[str, SurveyRow]) -> bool:
    return any(ExitCode.INTERRUPTED in exit_codes_of_row(row) for row in table.values())


# ------------------------------------------------------------------------------- as it goes on
def print_time_estimate(models: int, proofs: int, jobs: int) -> None:
    """Announce how many shipped models and proofs are checked, and how long that takes."""
    minutes = max(1, round(WHOLE_S / jobs / 60))
    click.echo(
        f"{pluralise(models, 'model')} and {pluralise(proofs, 'proof')}, {jobs} at a time: about "
        f"{pluralise(minutes, 'minute')}, or less if proofs are cached",
        err=True,
    )


def format_proof_result(answer: ProofAnswer, options: Options, paint: Colouriser) -> str:
    """Return the report of a proof that fails or has warnings; for others, at most one line."""
    if answer.code is not ExitCode.HOLDS or answer.warnings:
        return "\n".join(["", *format_proof_report(answer, paint), ""])
    headline = format_headline(answer.found, answer.result, paint)
    return f"{paint('good', 'ok   ')}  {headline}\n" * options.details


def list_errors(row: SurveyRow) -> list[str]:
    return [
        *(r.mistakes for r in row.explored if r.word == "error" and r.mistakes),
        *(str(a.error) for a in row.proofs if a.error is not None),
    ]


def row_to_json(name: str, row: SurveyRow) -> dict[str, object]:
    def convert(results: Sequence[ModelSummary]) -> list[dict[str, object]]:
        return [
            {
                "name": r.name,
                "verdict": r.word,
                "exit_code": r.code,
                "states": r.states,
                "warnings": r.warnings,
                "seconds": r.seconds,
            }
            for r in results
        ]

    return {
        "name": name,
        "exit_code": worst_exit_code(exit_codes_of_row(row)),
        "explored": convert(row.explored),
        "bounded": convert(row.bounded),
        "proofs": [answer_to_json(a.made) for a in row.proofs if a.made is not None],
        "errors": list_errors(row),
    }


# -------------------------------------------------------------------------------- the one table
def format_table(table: Mapping[str, SurveyRow], steps: int) -> list[str]:
    """Format one row per specification, plus one per proof if it has several."""
    rows = [
        ("specification", "models", "states", "explored", f"{steps} steps", "every size", "time")
    ]
    for name, row in table.items():
        states = sum(r.states for r in row.explored)
        several = row.proofs if len(row.proofs) > 1 else []
        rows.append(
            (
                name,
                f"{len(row.explored):,}" if row.explored else "",
                f"{states:,}" if row.explored else "",
                summarise_verdicts(row.explored),
                summarise_verdicts(row.bounded),
                "" if several else "".join(map(format_proved_obligation_count, row.proofs)) or "-",
                format_duration(total_seconds_of_row(row)),
            )
        )
        rows += [
            (f"  {a.found.identity}", "", "", "", "", format_proved_obligation_count(a), "")
            for a in several
        ]
    return align_columns(rows)


def format_families(table: Mapping[str, SurveyRow], steps: int) -> list[str]:
    """Format one row per family, Paxos and Raft first, and count the known bugs."""
    families: dict[str, list[SurveyRow]] = {name: [] for name in FIRST}
    for name, row in table.items():
        family = name if name in FIRST or not is_shipped(name) else name.partition(".")[0]
        families.setdefault(family, []).append(row)
    bugs = families.pop(KNOWN_BUGS, [])

    def count(results: Sequence[ModelSummary | ProofAttempt[ProofAnswer]], word: str) -> str:
        failed = sum(r.code is not ExitCode.HOLDS for r in results)
        return f"{failed} failed!" if failed else f"{len(results)} {word}" if results else "-"

    lines = [("specification", "states", "explored", f"{steps} steps", "every size", "time")]
    for name, rows in families.items():
        if rows:
            more = " more" * (name in FIRST)
            proofs = [a for row in rows for a in row.proofs]
            limited = sum(map(is_proved_for_some_sizes_only, proofs))
            lines.append(
                (
                    name if name in table else f"{name}: {len(rows)}{more}",
                    f"{sum(r.states for row in rows for r in row.explored):,}",
                    count([r for row in rows for r in row.explored], "passed"),
                    count([r for row in rows for r in row.bounded], "passed"),
                    count(proofs, "proved") + (f" ({limited} restricted)" if limited else ""),
                    format_duration(sum(map(total_seconds_of_row, rows))),
                )
            )
    found = sum(any(r.word != "holds" and not r.code for r in row.explored) for row in bugs)
    said = f"{pluralise(found, 'known bug')} found again; " * bool(bugs)
    return [*align_columns(lines), "", f"{said}--details lists every model and proof"]


def is_proved_for_some_sizes_only(attempt: ProofAttempt[ProofAnswer]) -> bool:
    """Whether an assumption or a restriction keeps the proof from being for every size."""
    scope = None if attempt.made is None else attempt.made.result.scope
    return scope is not None and bool(scope.limits or scope.covers_only_some_instances)


def _has_limit_on_size(attempt: ProofAttempt[ProofAnswer]) -> bool:
    scope = None if attempt.made is None else attempt.made.result.scope
    return scope is not None and bool(scope.limits or scope.fixed)


def summarise_verdicts(results: Sequence[ModelSummary]) -> str:
    """Summarise the verdicts of a specification's models, with counts if they differ."""
    words = Counter(r.word for r in results)
    said = ", ".join(x if len(words) == 1 else f"{n} {x}" for x, n in words.items())
    return said + "!" * any(r.code is not ExitCode.HOLDS for r in results)


def format_proved_obligation_count(attempt: ProofAttempt[ProofAnswer]) -> str:
    """Format how many of a proof's obligations are proved."""
    if attempt.made is None:
        return "error!"
    results = attempt.made.result.results.values()
    said = f"{sum(r.status.holds for r in results):,} of {len(results):,}"
    if is_proved_for_some_sizes_only(attempt):
        said += " (small sizes)" if _has_limit_on_size(attempt) else " (restricted)"
    return said + "!" * (attempt.code is not ExitCode.HOLDS)


def total_seconds_of_row(row: SurveyRow) -> float:
    """The wall time spent on a row."""
    proofs = [a.made.result.seconds for a in row.proofs if a.made is not None]
    return sum(r.seconds for r in (*row.explored, *row.bounded)) + sum(proofs)


def exit_codes_of_row(row: SurveyRow) -> list[ExitCode]:
    models = [r.code for r in (*row.explored, *row.bounded)]
    return [*models, *(a.code for a in row.proofs)]


def format_conclusion(
    table: Mapping[str, SurveyRow], steps: int, code: ExitCode, paint: Colouriser
) -> str:
    """Summarise the whole survey in one line."""
    wrong = [
        name
        for name, row in table.items()
        if worst_exit_code(exit_codes_of_row(row)) is not ExitCode.HOLDS
    ]
    if wrong:
        names = ", ".join(wrong)
        return paint("bad", f"failed (!): {names} (exit code {int(code)})")
    models = sum(len(row.explored) for row in table.values())
    proofs = sum(len(row.proofs) for row in table.values())
    asked = sum(len(row.bounded) for row in table.values())
    also = " and" if asked == models else f", {asked:,} of them also"
    said = f"{pluralise(models, 'model')} passed, explored{also} by Z3 within {steps} steps"
    limited = sum(is_proved_for_some_sizes_only(a) for row in table.values() for a in row.proofs)
    said += f"; {pluralise(proofs - limited, 'proof')} for every size"
    if small := sum(_has_limit_on_size(a) for row in table.values() for a in row.proofs):
        said += f", {small} for small sizes only"
    if limited > small:
        said += f", {limited - small} under a restriction"
    return paint("good", said)
