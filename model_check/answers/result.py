"""The result of :func:`ballotproof.check`: a verdict to test, print, display and save."""

from __future__ import annotations

import sys
from os import PathLike
from pathlib import Path
from warnings import warn

from ...spec.lang.errors import UsageError, shown_path
from ...spec.lang.model import Model
from ...spec.lang.source import class_ast
from ..discovery.discover import SPEC, FoundModel
from ..discovery.tla_model import AnyModel, DiscoveredTlaModel, TlaModel
from ..explore.system import Waiver
from ..support.output_files import write_file
from .ansi_colours import PLAIN
from .cause import find_cause
from .check_report import format_one_report
from .counterexample import Behaviour, Counterexample
from .counterexample_drawing import render_notebook_fragment, render_page, render_svg
from .expectation import Outcome, outcome_of
from .json_output import first_counterexample_as_itf_text, violations_of
from .player import TraceData, build_trace_data
from .terminal import chart_characters_for, width
from .text_report import ModelResult, format_warnings
from .verdict import ExitCode, Verdict, has_spent_budget, headline, warnings_of

__all__ = ["Result", "build_story", "pair_with_origin"]


class Result:
    """The result of a check. It is true if every property holds. It is false if a property is
    violated, if there is no property, if the search ended early, or if there is a gap.

    ``print(result)`` gives the report of the command line, and a notebook draws the counterexample.
    """

    def __init__(self, model: AnyModel, verdict: Verdict, outcome: Outcome | None = None) -> None:
        self.model = model
        self.verdict = verdict
        self._outcome = outcome or outcome_of(verdict, model.expect)

    @property
    def exit_code(self) -> int:
        """The exit code of ``ballotproof check``, which is 0 for an expected violation too."""
        return int(self._outcome.code)

    @property
    def warnings(self) -> tuple[str, ...]:
        """The gaps and notes, such as a dead action."""
        return tuple(x.message for x in warnings_of(self.verdict))

    @property
    def ok(self) -> bool:
        """Whether every property holds for the instance that was checked. For a model that expects
        ``NoViolationFound()``, it is enough that its budget of work has found no violation."""
        is_pass = bool(self.verdict) or has_spent_budget(self.verdict)
        return is_pass and self._outcome.code not in (ExitCode.VACUOUS, ExitCode.LIMIT)

    @property
    def states(self) -> int:
        """The number of states visited; of orbits, under symmetry reduction."""
        return self.verdict.evidence.states

    @property
    def counterexample(self) -> Counterexample | None:
        """The first violated property, with the behaviour that violates it."""
        return next((v.counterexample for v in violations_of(self.verdict)), None)

    def __bool__(self) -> bool:
        return self.ok

    @property
    def headline(self) -> str:
        """The verdict in a line: ``one_holder violated in 4 steps for Client=2``."""
        return f"{headline(self.verdict)} for {self.verdict.evidence.bounds}"

    def __str__(self) -> str:
        return self.report()

    def report(self, *, details: bool = False) -> str:
        """Return the report of the command line, with or without ``--details``."""
        examined = ModelResult(pair_with_origin(self.model), self._outcome)
        marks = chart_characters_for(sys.stdout)
        return "\n".join(
            format_one_report(examined, PLAIN, width=width(), marks=marks, details=details)
        )

    def warn(self) -> None:
        """Raise a ``UserWarning`` for the notes, since nobody prints a passing test's result."""
        differences = self._outcome.differences
        unmet = [f"note: the model's `expect` is not met: {line}" for line in differences]
        evidence = self.verdict.evidence
        kept = tuple(x for x in evidence.warnings if not isinstance(x, Waiver))
        has_only_waivers = evidence.warnings and not (kept or warnings_of(self.verdict))
        lines = [*unmet, *(() if has_only_waivers else format_warnings(self.verdict))]
        if lines or not self.ok:  # the headline may say that no property is stated
            warn(
                "\n".join([f"{self._protocol_name}: {self.headline}", *lines]),
                stacklevel=3,
            )

    def __repr__(self) -> str:
        return f"<{self._protocol_name}: {self.headline}>"

    def _repr_html_(self) -> str:
        return render_notebook_fragment(
            self.headline, self._counterexample_behaviour, str(self), self._player_trace_data()
        )

    def save(self, path: str | PathLike[str], *, force: bool = False) -> None:
        """Write a file in the format of its suffix: ``.html`` for the full report, ``.svg`` for a
        drawing of the counterexample, or ``.itf.json`` for a trace that ``ballotproof replay`` and
        other tools read. A file that is no such output is replaced only with ``force``, and is kept
        as ``NAME.bak``.

        **Errors** UsageError when there is no counterexample, or the file cannot be written.
        """
        file = Path(path)
        match file.suffix.lower():
            case ".html" | ".htm":
                self.write_page(file, force=force)
            case ".svg" | ".json" if self._counterexample_behaviour is None:
                raise UsageError(f"{file}: there is no counterexample to draw; save it as .html")
            case ".svg":
                assert self._counterexample_behaviour is not None
                write_file(file, render_svg(self._counterexample_behaviour), force=force)
            case ".json":
                text = first_counterexample_as_itf_text(pair_with_origin(self.model), self.verdict)
                assert text is not None
                write_file(file, text, force=force)
            case _:
                raise UsageError(f"{file}: end the name in .html, .svg or .itf.json")

    def write_page(self, file: Path, explore_command: str = "", *, force: bool = False) -> None:
        """Write the full report as HTML, with a player for the counterexample. It offers to go on
        from each step with ``explore_command``, if that is given.

        **Errors** UsageError when the file cannot be written.
        """
        behaviour, story = self._counterexample_behaviour, self._player_trace_data()
        if story is not None and explore_command:
            story["explore"] = explore_command
        short = self.report() if behaviour is not None and behaviour.is_of_nodes else ""
        text = self.report(details=True)
        write_file(
            file, render_page(headline(self.verdict), behaviour, text, story, short), force=force
        )

    @property
    def _protocol_name(self) -> str:
        return self.model.name if isinstance(self.model, TlaModel) else self.model.protocol.__name__

    @property
    def _counterexample_behaviour(self) -> Behaviour | None:
        return None if self.counterexample is None else self.counterexample.behaviour

    def _player_trace_data(self) -> TraceData | None:
        return build_story(self.model, self.verdict)


def build_story(model: AnyModel, verdict: Verdict) -> TraceData | None:
    """Return the player's data for the first counterexample, if that is a behaviour."""
    found = next((v.counterexample for v in violations_of(verdict)), None)
    if found is None or found.behaviour is None:
        return None
    protocol = model.protocol if isinstance(model, Model) else None
    story = build_trace_data(headline(verdict), found.behaviour, protocol, found.claim)
    if isinstance(model, Model) and found.behaviour.is_of_nodes:
        from .node_counterexample import study_counterexample  # noqa: PLC0415  # only for node code
        from .player.node_story import add_node_run  # noqa: PLC0415  # likewise

        add_node_run(story, study_counterexample(found, model))
    elif (cause := find_cause(found.behaviour, model)) and cause.step is not None:
        story["cause"] = {"step": cause.step, "text": cause.describe()}
    return story


def pair_with_origin(model: AnyModel) -> FoundModel | DiscoveredTlaModel:
    """Pair the model with the file or module that defines it."""
    if isinstance(model, TlaModel):
        return DiscoveredTlaModel(str(model.path), model)
    protocol = model.protocol
    module = protocol.__module__
    if module.startswith(f"{SPEC}."):
        return FoundModel(module.removeprefix(f"{SPEC}."), model)
    file, _ = class_ast(protocol)
    return FoundModel(shown_path(file), model)
