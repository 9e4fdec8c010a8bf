"""``ballotproof sweep``: look for bugs with a portfolio of searches, and report the coverage."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from ...spec.lang.errors import BallotproofError
from ..answers.ansi_colours import colouriser_for
from ..answers.errors import error_message_and_exit_code
from ..answers.progress import Progress
from ..runs.options import Options
from ..runs.sweep import SweepSettings, sweep
from ..runs.sweep_report import format_sweep_report, sweep_result_to_json
from .common import echo_json, echo_lines
from .envelope import INVOCATION
from .run_models import diagram_characters

__all__ = ["run_sweep"]


def run_sweep(
    options: Options,
    seconds: float,
    networks: Sequence[str],
    restarts: str,
    strategies: Sequence[str] = (),
    seed: int = 0,
) -> int:
    settings = SweepSettings(seconds, networks, restarts, strategies, seed)
    progress = Progress(sys.stderr, quiet=options.json)
    try:
        result = sweep(options, settings, progress.start_phase)
    except BallotproofError as error:
        if options.json:
            message, code = error_message_and_exit_code(error)
            INVOCATION.errors.append(error)
            echo_json({"exit_code": code, "verdict": "error", "error": message})
        raise
    finally:
        progress.clear()
    if options.json:
        echo_json(sweep_result_to_json(result))
    else:
        paint, marks = colouriser_for(sys.stdout), diagram_characters(options)
        echo_lines(list(format_sweep_report(result, paint, marks, details=options.details)))
    return result.exit_code
