"""Say early that the search of a written model is unlikely to end soon, and what is known."""

from __future__ import annotations

import ast
import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from ....spec.lang.callees import names_in
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import is_cluster, is_layer, roles_of
from ....spec.lang.nodes.life_cycle import field_hints, is_users
from ....spec.lang.nodes.variants import implying_node
from ....spec.lang.protocol import methods_of
from ....spec.lang.source import annotated_names, class_ast
from ...answers.phrases import pluralise
from ...answers.progress import estimate_remaining_states
from ...answers.terminal import width, wrap_note
from ...explore.search import Report, SearchProgress
from ...explore.unbounded_growth import advise_on_bound
from ..budgets import TO_ACCEPT, Budget

__all__ = ["LongSearchNotice", "advise_on_growing_field"]

LEAST_S = 5.0
"""A native search may spend its budget in a moment, and then needs no notice."""
LEAST = {"max_calls": 2}
"""Below this, a bound empties a property: one call cannot show a stale read."""


class LongSearchNotice:
    """Passes the progress of a search on. Once the budget is spent, and no end is in sight, it adds
    the report so far. ``known`` has the lines of the stages that have ended."""

    def __init__(
        self, model: Model, report: Report, budget: Budget, known: Sequence[str] = ()
    ) -> None:
        self._model, self._report, self._budget, self._known = model, report, budget, known
        self._is_given = False

    def __call__(self, so_far: SearchProgress) -> None:
        if not (self._is_given or so_far.notice) and self._budget.is_spent_by(so_far):
            is_long = so_far.work is not None or so_far.seconds >= LEAST_S
            if so_far.waiting:  # a proof that precedes the search has work, but no seconds
                is_long = (so_far.work or 0) >= LEAST_S * 1e6
            if is_long and estimate_remaining_states(so_far.levels, so_far.frontier) is None:
                so_far, self._is_given = replace(so_far, notice=self._describe(so_far)), True
        self._report(so_far)

    def _describe(self, so_far: SearchProgress) -> str:
        """It does not advise lower bounds, since instances that end often miss the bug."""
        model = self._model
        head = f"so far: no violation was found, but `{model.name}` may be too large to finish"
        lines = [f"searched in part: {pluralise(so_far.states, 'state')}", *self._known]
        if is_cluster(model.protocol) and (advice := advise_on_growing_field(model.protocol)):
            lines.append(advice)
        lines += ["the search goes on until it ends, or until you press Ctrl-C", *TO_ACCEPT]
        wrapped = (x for line in lines for x in wrap_note(line, "  ", width()))
        return "\n".join([*wrap_note(head, "", width()), *wrapped])


def advise_on_growing_field(cluster: type[Any]) -> str | None:
    """Guess a field of the user's that handlers add to, and that no constraint reads."""
    role, *others = roles_of(cluster)
    bounds = [x.__code__ for x in methods_of(cluster, "constraint").values()]
    bounded = {x for code in bounds for x in names_in(code)}
    own = [x for x in role.__mro__ if is_users(x)]
    text = "".join(ast.unparse(class_ast(x)[1]) for x in own)
    for name in (x for cls in own for x in annotated_names(cls)):
        grows = re.search(rf"self\.{name}( \+= | = self\.{name} \+ |\.append\()", text)
        if grows and name not in bounded and not others:
            size = f"self.nodes[n].{name}"
            size = size if field_hints(role).get(name) is int else f"len({size})"
            advice = advise_on_bound(size, node_types(role).id.__name__)
            if implying_node(cluster):
                bases = [x.__name__ for x in cluster.__bases__ if not is_layer(x)]
                listed = ", ".join([*bases, f"Cluster[{role.__name__}]"])
                advice += f", in `class {cluster.__name__}({listed}):`"
            return f"if `{name}` can grow for ever, bound it with {advice}"
    return None
