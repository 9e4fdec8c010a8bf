"""``check`` and ``import`` of TLA+ modules."""

from __future__ import annotations

import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import click

from ...spec.lang.errors import BallotproofError, UsageError
from ..answers.evidence import versions
from ..answers.paint import paint_for
from ..answers.verdict import ExitCode, worst
from ..tla.command import Order, check_file, deeply, examine
from ..tla.engines import Engine
from ..tla.model import load
from .common import complain, describe, limits, say, walks_of
from .options import Options

__all__ = ["run_import", "run_tla"]

TAKEN = {
    "targets", "config", "constants", "properties", "deadlock", "depth", "max_states", "time_s",
    "symmetry", "keep_going", "itf", "replay_module", "json", "quiet", "diagram", "debug",
    "every_model", "cache", "engine", "memory_bytes", "threads",
}  # fmt: skip
"""The options of ``check`` that mean something for a module; ``cache`` and ``every_model`` ask for
what is done anyway."""


WALKED = {"seed", "walks", "steps", "first"}


def run_tla(options: Options, named: Mapping[str, str], command: str = "check") -> int:
    """``ballotproof check Foo.tla``, or ``simulate``; ``named`` are the options that were given."""
    modules = [Path(target) for target in options.targets]
    others = [str(m) for m in modules if m.suffix.lower() != ".tla"]
    if others:
        raise UsageError(f"check {', '.join(others)} by itself, and TLA+ modules by themselves")
    taken = TAKEN | WALKED if command == "simulate" else TAKEN
    strange = [flag for name, flag in named.items() if name not in taken]
    if "workers" in named:
        raise UsageError("a TLA+ module is searched on one machine; write --threads for --workers")
    if strange:
        raise UsageError(
            f"{', '.join(strange)} is for specifications in Python, and not for TLA+ modules"
        )
    if len(modules) > 1 and (options.itf or options.config or options.replay_module):
        raise UsageError("--config, --itf and --replay-module are for one module")
    orders = [order_of(module, options) for module in modules]
    if command == "simulate":
        orders = [replace(order, walks=walks_of(options)) for order in orders]
    return int(as_document(orders, command) if options.json else as_text(orders))


def as_text(orders: Sequence[Order]) -> ExitCode:
    codes: list[ExitCode] = []
    for order in orders:
        if codes:
            say("")
        try:
            lines, code = check_file(order, paint_for(sys.stdout))
            say(lines)
        except BallotproofError as error:
            code = complain(error)
        codes.append(code)
    return worst(codes)


def as_document(orders: Sequence[Order], command: str) -> ExitCode:
    from ..answers.document import answer_of  # noqa: PLC0415  # brings msgspec
    from ..tla.document import broken_answer, module_answer  # noqa: PLC0415  # likewise

    start_s, answers = time.monotonic(), []
    for order in orders:
        try:
            answers.append(module_answer(order.module, examine(order)))
        except BallotproofError as error:
            answers.append(broken_answer(order.module, error, describe(error)[1]))
    code = worst(ExitCode(answer.exit_code) for answer in answers)
    say(answer_of(command, code, time.monotonic() - start_s, versions(), answers).decode())
    return code


def order_of(module: Path, options: Options) -> Order:
    return Order(
        module=module,
        configuration=None if options.config is None else Path(options.config),
        constants=options.constants,
        properties=options.properties,
        limits=limits(options),
        deadlock=options.deadlock,
        symmetry=options.symmetry,
        engine=Engine(options.engine, options.memory_bytes, options.threads),
        keep_going=options.keep_going,
        quiet=options.quiet or options.json,
        itf=None if options.itf is None else Path(options.itf),
        replay=None if options.replay_module is None else Path(options.replay_module),
    )


def run_import(file: str, config: str | None, constants: tuple[str, ...]) -> int:
    """``ballotproof import Foo.tla``."""
    from ..tla.translate.module import imported  # noqa: PLC0415  # brings the front end

    configuration = None if config is None else Path(config)
    made = deeply(lambda: imported(load(Path(file), configuration, constants)))
    say(made.text.rstrip("\n"))
    for warning in made.warnings:
        click.echo(f"warning: {warning}", err=True)
    return int(ExitCode.HOLDS)
