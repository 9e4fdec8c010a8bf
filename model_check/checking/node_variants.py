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
from ...spec.lang.nodes.description import description_of, is_cluster, roles_of
from ...spec.lang.nodes.extensions import extensions_of
from ...spec.lang.nodes.roles import node_fields
from ...spec.lang.source import written_hints_of
from ...spec.lang.values import Map
from ..answers.counterexample import Behaviour

__all__ = ["has_types_of", "with_node_type_of", "with_nodes_of"]


def has_types_of(base: Model, mine: Model) -> bool:
    """Return False if a variant of a cluster has other roles, fields or inputs than its base."""

    def list_types(cluster: type[Any]) -> object:
        description = description_of(cluster)
        nodes = [list(written_hints_of(x).items()) for x in description.roles]
        return nodes, description.types._replace(caller=None), extensions_of(cluster)

    if not (is_cluster(base.protocol) and is_cluster(mine.protocol)):
        return True
    return list_types(base.protocol) == list_types(mine.protocol)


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
