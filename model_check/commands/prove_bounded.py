"""``ballotproof prove --bounded``: check inductiveness on the finite instances of a proof."""

from __future__ import annotations

import sys

import click

from ..answers.ansi_colours import colouriser_for
from ..induction.bounded.bounded_json import (
    ProofErrorJson,
)
from ..runs.options import Options
from ..runs.proving.bounded_proofs import BoundedProofRun
from ..support.supervision import keep_result, tell_supervisor
from .common import (
    default_to_project,
    echo_json,
    print_count_of_skipped_slow,
    print_error,
    print_warnings,
)
from .proof_runs import find_target_proofs, make_target_to_proofs_resolver

__all__ = ["run_bounded_induction_check"]


def run_bounded_induction_check(options: Options, shown_ctis: int | None = None) -> int:
    """``ballotproof prove --bounded``. A report has at most ``shown_ctis`` counterexamples."""
    options = default_to_project(options, "PROOFS")
    run = BoundedProofRun(options, colouriser_for(sys.stdout), shown_ctis)
    lookup = make_target_to_proofs_resolver(options, for_every_size=False)
    for found in find_target_proofs(options.targets, slow=options.every_model, lookup=lookup):
        if error := run.add_proof(found):
            print_error(error)
    shown: dict[str, str] = {}
    for one in run.check_instances():
        keep_result(one.code, "proofs", lambda: None)
        if options.json:
            tell_supervisor(document=run.to_json())
            continue
        if isinstance(one.answer, ProofErrorJson):
            click.echo(one.report, err=True)
        elif options.quiet:
            click.echo(one.summary)
        elif one.failures in shown and not options.details:
            click.echo(f"{one.summary}\n  the same as in `{shown[one.failures]}`\n")
        else:
            click.echo(one.report)
            if one.failures:
                shown[one.failures] = one.answer.model
    for note in run.notes:
        click.echo(note, err=True)
    print_warnings(run.warnings)
    if options.json:
        echo_json(run.to_json())
    elif options.targets:
        print_count_of_skipped_slow(run.skipped_slow, "instance")
    return int(run.code)
