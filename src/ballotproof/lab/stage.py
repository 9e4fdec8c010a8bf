"""A stage of the lab as a model. Importing a solution, as ``run`` does, loads no checker."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..spec.lang.graded_model import GradedModel

if TYPE_CHECKING:
    from ..model_check.answers.verdict import Verdict

__all__ = ["Stage"]


class Stage(GradedModel):
    """The grader reads only its name and its node class."""

    def grade(self, seed: int, effort: float) -> Verdict:
        from .grader import grade  # noqa: PLC0415  # see above

        return grade(self, seed, effort)
