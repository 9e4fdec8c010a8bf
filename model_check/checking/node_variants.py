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
from ...spec.lang.values import Map
from ..answers.counterexample import Behaviour

__all__ = ["with_node_type_of", "with_nodes_of"]


def with_node_type_of(base: Model, mine: Model) -> Model:
    """Return ``base`` with its node class under the name of the other's, if both are clusters. The
    IR tells records apart by their names and fields."""
    theirs, ours = (getattr(x.protocol, "node_class", None) for x in (base, mine))
    if theirs is None or ours is None or theirs.__name__ == ours.__name__:
        return base
    protocol: Any = base.protocol
    return replace(base, protocol=_rename_nodes(protocol, ours.__name__))


def with_nodes_of(model: Model, run: Behaviour) -> Behaviour:
    """Return a run in which each node is of the model's node class, which has the same fields."""
    if (cls := getattr(model.protocol, "node_class", None)) is None:
        return run

    def convert(state: Any) -> Any:
        return {**state, "nodes": Map({k: cls(**vars(x)) for k, x in state["nodes"].items()})}

    steps = tuple(replace(step, state=convert(step.state)) for step in run.steps)
    return replace(run, initial=convert(run.initial), steps=steps)


@cache
def _rename_nodes(cluster: Any, name: str) -> Any:
    """Subclass a cluster and its node class, with source text for the front end to read."""
    module = ModuleType(f"{cluster.__module__}_{id(cluster)}_{name}")
    module.__file__ = file = f"<{module.__name__}>"
    lines = [f"class {name}(_Node): ...\n", f"class {cluster.__name__}(_Base, _Of[{name}]): ...\n"]
    linecache.cache[file] = (sum(map(len, lines)), None, lines, file)
    sys.modules[module.__name__] = module
    vars(module).update(_Node=cluster.node_class, _Base=cluster, _Of=Cluster)
    exec(compile("".join(lines), file, "exec"), vars(module))
    return getattr(module, cluster.__name__)
