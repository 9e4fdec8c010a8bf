"""Give the nodes of a base the type of a variant's nodes, so that their states can be compared."""

from __future__ import annotations

import linecache
import sys
from dataclasses import replace
from functools import cache
from types import ModuleType
from typing import Any

from ...spec.lang.cluster import Cluster
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import roles_of
from ...spec.lang.nodes.roles import node_fields
from ...spec.lang.values import Map
from ..answers.counterexample import Behaviour

__all__ = ["with_node_type_of", "with_nodes_of"]


def with_node_type_of(base: Model, mine: Model) -> Model:
    """Return ``base`` with its node class under the name of the other's, if both are clusters. The
    IR tells records apart by their names and fields."""
    theirs, ours = (tuple(cls.__name__ for cls in roles_of(x.protocol)) for x in (base, mine))
    if len(theirs) != len(ours) or theirs == ours:
        return base
    protocol: Any = base.protocol
    return replace(base, protocol=_rename_nodes(protocol, ours))


def with_nodes_of(model: Model, run: Behaviour) -> Behaviour:
    """Return a run in which each node is of the model's node class, which has the same fields."""
    if not (classes := roles_of(model.protocol)):
        return run
    fields = dict(zip(node_fields(classes).values(), classes, strict=True))

    def convert(state: Any) -> Any:
        return dict(state) | {
            name: Map({k: cls(**vars(x)) for k, x in state[name].items()})
            for name, cls in fields.items()
        }

    steps = tuple(replace(step, state=convert(step.state)) for step in run.steps)
    return replace(run, initial=convert(run.initial), steps=steps)


@cache
def _rename_nodes(cluster: Any, names: tuple[str, ...]) -> Any:
    """Subclass a cluster and its node class, with source text for the front end to read."""
    module = ModuleType(f"{cluster.__module__}_{id(cluster)}_{'_'.join(names)}")
    module.__file__ = file = f"<{module.__name__}>"
    roles = dict(zip(names, roles_of(cluster), strict=True))
    lines = [f"class {x}(_Roles[{x!r}]): ...\n" for x, cls in roles.items() if x != cls.__name__]
    lines.append(f"class {cluster.__name__}(_Base, _Of[{', '.join(names)}]): ...\n")
    linecache.cache[file] = (sum(map(len, lines)), None, lines, file)
    sys.modules[module.__name__] = module
    vars(module).update(roles, _Roles=roles, _Base=cluster, _Of=Cluster)
    exec(compile("".join(lines), file, "exec"), vars(module))
    return getattr(module, cluster.__name__)
