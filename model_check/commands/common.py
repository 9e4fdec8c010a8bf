"""Output and option helpers that all commands share. This module imports no front end."""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence

import click

from ...spec.lang.errors import (
    BallotproofError,
    CheckpointError,
    SpecError,
    Unsupported,
    UsageError,
)
from ..answers.phrases import pluralise
from ..answers.verdict import (
    ExitCode,
    FailsWithOtherConstantsError,
    FalseAssumptionError,
    ImportTimeoutError,
)
from ..explore.search import Limits, SimulationSettings
from ..explore.system import UnusedCodeWarning
from .options import Options

__all__ = [
    "echo_json",
    "echo_lines",
    "error_message_and_exit_code",
    "print_count_of_skipped_slow",
    "print_error",
    "print_warnings",
    "search_limits_from_options",
    "simulation_settings_from_options",
]


def echo_lines(lines: Sequence[str] | str) -> None:
    click.echo(lines if isinstance(lines, str) else "\n".join(lines))


def print_warnings(warnings: Iterable[UnusedCodeWarning]) -> None:
    """Print warnings on stderr."""
    for warning in warnings:
        place = "" if warning.place is None else f"{warning.place}: "
        advice = f"\n  {warning.advice}" if warning.advice else ""
        click.echo(f"warning: {place}{warning.message}{advice}", err=True)


def print_count_of_skipped_slow(number: int, what: str) -> None:
    """Print on stderr how many slow models, proofs or instances were skipped, if any."""
    if number:
        them = "it" if number == 1 else "them"
        click.echo(
            f"{pluralise(number, f'slow {what}')} left out; --all takes {them} too", err=True
        )


def echo_json(answer: object) -> None:
    import msgspec  # noqa: PLC0415  # slow to load

    echo_lines(msgspec.json.format(msgspec.json.encode(answer)).decode())


def error_message_and_exit_code(error: BallotproofError) -> tuple[str, ExitCode]:
    """Return the message and exit code of an error."""
    match error:
        case SpecError():
            return str(error), ExitCode.SPEC
        case CheckpointError():
            return f"error: {error}", ExitCode.SPEC
        case FalseAssumptionError():
            return f"error: {error}", ExitCode.ASSUMPTION
        case FailsWithOtherConstantsError():
            return f"error: {error}", ExitCode.SAFETY
        case ImportTimeoutError():
            return f"unknown: {error}", ExitCode.INCONCLUSIVE
        case UsageError() | Unsupported():
            return f"error: {error}", ExitCode.USAGE
        case _:
            return f"internal error: {error}\nPlease report it.", ExitCode.INTERNAL


def print_error(error: BallotproofError) -> ExitCode:
    """Print an error on stderr, and return its exit code."""
    text, code = error_message_and_exit_code(error)
    click.echo(text, err=True)
    return code


def search_limits_from_options(options: Options) -> Limits:
    return Limits(states=options.max_states, seconds=options.time_s, depth=options.depth)


def simulation_settings_from_options(options: Options) -> SimulationSettings:
    seed = int.from_bytes(os.urandom(4)) if options.seed is None else options.seed
    number = options.walks or (100 if options.time_s is None else SimulationSettings.MANY)
    return SimulationSettings(seed=seed, number=number, steps=options.steps, first=options.first)
