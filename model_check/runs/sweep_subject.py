"""What the stages of ``sweep`` work on: its settings, its portfolio of searches, and its result."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Literal

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import UsageError
from ...spec.lang.nodes.description import is_cluster
from ..answers.instance_bounds import liveness_property_names
from ..answers.phrases import pluralise
from ..answers.verdict import ExitCode, Violated, headline
from ..checking.check import override_model_check_options, property_names
from ..discovery.discover import FoundModel, find_models
from ..discovery.model_overrides import (
    Overrides,
    apply_overrides,
    format_network,
    parse_network,
    refuse_faults_without_effect,
)
from ..explore.system import UnusedCodeWarning
from ..support.shell import join_words, quote_word
from ..sweep.grid import ParameterRange, safety_property_names
from ..sweep.portfolio import Portfolio
from ..sweep.strategy import Announce, SearchAttempt
from .options import Options
from .variant_checks.variants import instances_of_other_classes

__all__ = [
    "SweepResult",
    "SweepSettings",
    "Sweeping",
    "build_portfolio",
    "command_line_for_instance",
    "format_reproduction_command",
]


@dataclass(frozen=True, slots=True)
class SweepSettings:
    """What a sweep needs besides the options that all runs have. ``restarts`` is a range."""

    seconds: float = 60.0
    networks: Sequence[str] = ()
    restarts: str = ""
    strategies: Sequence[str] = ()
    seed: int = 0


@dataclass(frozen=True, slots=True)
class SweepResult:
    """``again`` is a command that finds the ``failure``. Without one, ``missed`` has the known bugs
    that need a larger instance than any that was covered."""

    portfolio: Portfolio
    exit_code: ExitCode
    warnings: Sequence[UnusedCodeWarning]
    failure: SearchAttempt | None = None
    again: str = ""
    missed: Sequence[FoundModel] = ()

    @property
    def verdict(self) -> str:
        """The verdict in a line."""
        if self.failure is not None:
            return headline(self.failure.verdict)
        attempts = self.portfolio.attempts()
        complete = sum(x.verdict.evidence.complete for x in attempts)
        extent = f"{complete} of {pluralise(len(attempts), 'instance')} searched exhaustively"
        if self.exit_code is ExitCode.HOLDS:
            return f"no violation found: {extent}"
        return f"unknown: no violation so far, {extent}"


class Sweeping:
    """The subject of the plan ``SWEEP``, whose stages add to the ``result``."""

    def __init__(self, options: Options, settings: SweepSettings, announce: Announce) -> None:
        self.options, self.settings, self.announce = options, settings, announce
        self.result = SweepResult(build_portfolio(options, settings), ExitCode.LIMIT, ())


def build_portfolio(options: Options, settings: SweepSettings) -> Portfolio:
    models = restrict_models_to_properties(find_models(options.targets[0]), options.properties)
    given = [parse_parameter_range("size", x) for x in options.sizes]
    given += [parse_parameter_range("const", x) for x in options.constants]
    if settings.restarts:
        given.append(parse_parameter_range("restarts", f"restarts={settings.restarts}"))
    for (kind, name), times in Counter((a.kind, a.name) for a in given).items():
        if times > 1:
            raise UsageError(f"--{kind} {name} is given more than once; write a range: {name}=2..4")
    for network in settings.networks or (None,):
        faults = Overrides(network=network, restarts=0 if settings.restarts else None)
        for found in models if faults else ():
            if is_cluster(found.model.protocol):
                apply_overrides(found.model, faults)  # it refuses what has no meaning
            else:
                refuse_faults_without_effect(found.model.protocol, faults)
    return Portfolio(
        models,
        [found for found in models if not found.model.slow] or models,
        given,
        [format_network(parse_network(x)) for x in settings.networks],
        strategies=settings.strategies,
        requires_liveness=bool(options.properties),
        seed=settings.seed,
        inherited=() if given or settings.networks else instances_of_other_classes(models),
    )


def restrict_models_to_properties(
    models: Sequence[FoundModel], names: Sequence[str]
) -> list[FoundModel]:
    """Restrict the models to the named properties, and drop those that have none of them.

    **Errors** UsageError if the first model lacks one, or if one is of a kind that is not swept.
    """
    first = override_model_check_options(models[0].model, properties=names)
    for name in names:
        if name not in (*safety_property_names(first), *liveness_property_names(first)):
            raise UsageError(
                f"sweep checks safety and liveness, and {name} is neither; "
                f"use `ballotproof check {quote_word(models[0].identity)} --property {name}`"
            )
    return [
        replace(found, model=override_model_check_options(found.model, properties=own))
        for found in models
        if (own := [x for x in names if x in property_names(found.model)]) or not names
    ]


def parse_parameter_range(kind: Literal["size", "const", "restarts"], said: str) -> ParameterRange:
    """Parse ``Server=3``, ``Server=3..5`` or ``Server=3..``. **Errors** UsageError."""
    parts = re.fullmatch(r"(\w+)=([0-9]{1,6})(?:\.\.([0-9]{0,6}))?", said)
    if parts is None or (parts[3] and int(parts[3]) < int(parts[2])):
        name = {"size": "Server=", "const": "max_log=", "restarts": ""}[kind]
        raise UsageError(
            f"--{kind} {said.removeprefix('restarts=')}: write {name}2 for one number, "
            f"{name}2..4 for a range, or {name}2.. to go on while there is time"
        )
    name, low, high = parts.groups()
    return ParameterRange(kind, name, int(low), None if high == "" else int(high or low))


def command_line_for_instance(attempt: SearchAttempt) -> Iterator[str]:
    """Yield the target and the options that select the instance of an attempt."""
    yield attempt.origin.identity
    yield from attempt.overrides.words()


def format_reproduction_command(
    failure: SearchAttempt, options: Options, settings: SweepSettings
) -> str:
    """Return a command that finds the same failure."""
    words, names = ["check", *command_line_for_instance(failure)], options.properties
    if failure.run:
        words += ["--run", failure.run]
    elif failure.is_sampled:
        networks, restarts, seed = settings.networks, settings.restarts, settings.seed
        flags = {"--size": options.sizes, "--const": options.constants, "--network": networks}
        flags |= {"--restarts": [restarts] * bool(restarts), "--seed": [str(seed)] * bool(seed)}
        words = ["sweep", options.targets[0], "--strategy", failure.strategy]
        words += [word for flag, values in flags.items() for x in values for word in (flag, x)]
    elif isinstance(failure.verdict, Violated) and failure.strategy in ("bounded", "liveness"):
        violation = failure.verdict.violations[0]
        names = (violation.name,)
        if failure.strategy == "bounded":
            words = ["bound", *words[1:], "--depth", str(violation.counterexample.steps)]
    words += [word for name in names for word in ("--property", name)]
    return f"ballotproof {join_words(words)}"
