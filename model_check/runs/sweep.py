"""The run of ``sweep``: a portfolio of searches within one deadline."""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang.reflection_cache import caching_reflection
from ..answers.verdict import warnings_of
from ..support.time_limit import Deadline
from ..sweep.strategy import Announce
from .options import Options
from .plans.judge import judge
from .plans.runner import Runner
from .plans.sweep import SWEEP
from .sweep_subject import Sweeping, SweepResult, SweepSettings, format_reproduction_command

__all__ = ["SweepSettings", "sweep"]


@caching_reflection()
def sweep(
    options: Options, settings: SweepSettings, announce: Announce = lambda _: None
) -> SweepResult:
    """Sweep the first target. After a violation of an auxiliary property, the guarantees get the
    rest of the time. **Errors** UsageError, SpecError."""
    deadline = Deadline(settings.seconds)
    subject = Sweeping(options, settings, announce)
    runner = Runner(SWEEP, subject, deadline)
    runner.run()
    runner.raise_error()
    code, _, warnings = judge(runner.records, strict=options.strict)
    result = replace(subject.result, exit_code=code, warnings=warnings)
    if (failure := result.failure) is None:
        return result
    every = [*dict.fromkeys([*warnings_of(failure.verdict), *warnings])]
    return replace(
        result, warnings=every, again=format_reproduction_command(failure, options, settings)
    )
