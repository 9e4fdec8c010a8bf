"""Say early that the search of a written model of node code is unlikely to end soon."""

from __future__ import annotations

import ast
import re
from dataclasses import replace
from typing import Any

from ....spec.lang.callees import names_in
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import is_layer, roles_of
from ....spec.lang.nodes.life_cycle import field_hints, is_users
from ....spec.lang.nodes.variants import implying_node
from ....spec.lang.protocol import methods_of
from ....spec.lang.source import annotated_names, class_ast
from ...answers.progress import estimate_remaining_states
from ...explore.search import Report, SearchProgress
from ...explore.unbounded_growth import advise_on_bound
from ...rounds.instances import Growth

__all__ = ["LongSearchNotice", "advise_on_growing_field"]

LONG_S = 10.0
"""A search whose end cannot be estimated after this time seldom ends within a minute."""
LEAST = {"max_calls": 2}
"""Below this, a bound empties a property: one call cannot show a stale read."""


class LongSearchNotice:
    """Passes the progress of a search on, and adds a notice once."""

    def __init__(self, model: Model, report: Report) -> None:
        self._model, self._report, self._is_given = model, report, False

    def __call__(self, so_far: SearchProgress) -> None:
        if (
            not self._is_given
            and so_far.seconds >= LONG_S
            and not (so_far.notice or so_far.growing)
        ):
            if estimate_remaining_states(so_far.levels, so_far.frontier) is None:
                so_far, self._is_given = replace(so_far, notice=self._advise()), True
        self._report(so_far)

    def _advise(self) -> str:
        """The highest bound usually costs most, since each multiplies the states."""
        constants = self._model.constants
        said = f"note: the search of `{self._model.name}` is unlikely to end soon"
        if advice := advise_on_growing_field(self._model.protocol):
            return f"{said}; {advice}"
        if bounds := [x for x in Growth(self._model).bounds if constants[x] > LEAST.get(x, 1)]:
            name = max(bounds, key=constants.__getitem__)
            return f"{said}; lower {name} in the model, for example to {constants[name] - 1}"
        return f"{said}; lower its sizes, or bound what grows by a @constraint"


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
