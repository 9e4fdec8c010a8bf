"""``check --figure``: write the counterexample of node code as a figure for a paper."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ...spec.lang.errors import UsageError
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import is_cluster
from ..answers.figure_labels import spell_out
from ..answers.node_counterexample import study_counterexample
from ..answers.paper_figure import draw_rounds, render_figure_as_svg, render_figure_as_tikz
from ..answers.text_report import ModelResult
from ..answers.verdict import violations_of
from ..discovery.tla_model import AnyModel
from ..support.output_files import write_file

__all__ = ["refuse_unfit_figure", "write_figure"]

RENDERERS = {
    ".svg": render_figure_as_svg,
    ".tex": render_figure_as_tikz,
    ".tikz": render_figure_as_tikz,
}


def refuse_unfit_figure(file: str, models: Sequence[AnyModel]) -> None:
    """**Errors** UsageError, before any search."""
    if Path(file).suffix.lower() not in RENDERERS:
        raise UsageError(f"--figure {file}: end the name in .svg, or in .tex for TikZ")
    if not all(isinstance(x, Model) and is_cluster(x.protocol) for x in models):
        raise UsageError("--figure is for node code; for a specification, use --html")


def write_figure(file: str, result: ModelResult) -> bool:
    """Return whether the result has a run to draw."""
    model, path = result.found.model, Path(file)
    violations = () if result.outcome is None else violations_of(result.outcome.verdict)
    for counterexample in (x.counterexample for x in violations):
        if counterexample.behaviour is not None and isinstance(model, Model):
            claim = counterexample.claim
            verdict = f"violated property: {spell_out(claim.name)}"
            verdict += f". After the faults, {claim.missed}" if claim.missed else ""
            figure = draw_rounds(study_counterexample(counterexample, model), verdict)
            write_file(path, RENDERERS[path.suffix.lower()](figure))
            return True
    return False
