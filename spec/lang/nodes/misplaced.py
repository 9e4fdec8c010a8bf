"""Refuse a declaration on the wrong class, where it would silently have no effect."""

from __future__ import annotations

from typing import Any

from ..callees import names_in, reachable_functions
from ..contract import Contract
from ..diagnostics import Diagnostic
from ..errors import SpecError
from ..source import class_span, member_span, span_of
from .description import is_layer, is_model_method, roles_of
from .roles import has_plain_number

__all__ = ["refuse_misplaced_declarations"]

NODE_SETTINGS = ("max_faulty_nodes", "max_drift_percent", "max_pause_ms", "linearizable_as")


def refuse_misplaced_declarations(cluster: type[Any]) -> None:
    """**Errors** BP150 for a node's setting on the cluster, or a cluster's property on a node."""
    roles = roles_of(cluster)
    for cls in (x for x in cluster.__mro__ if not is_layer(x)):
        for name, value in vars(cls).items():
            if isinstance(value, Contract) or _is_ignored_setting(cluster, name):
                raise Diagnostic.NODE_CLASS.error(
                    member_span(cls, name) or class_span(cls),
                    cls=cls.__name__,
                    problem=f"sets {name}, which has no effect on a cluster",
                    advice=f"move that line to the node class {roles[0].__name__}",
                )
    for role in roles:
        for name, method in ((k, x) for cls in role.__mro__ for k, x in vars(cls).items()):
            if getattr(method, "__kind__", None) in ("invariant", "step_invariant"):
                if not any(_is_read(x, name) for x in (cluster, role)):
                    raise _error_for_property(cluster, role, method)


def _is_ignored_setting(cluster: type[Any], name: str) -> bool:
    """An attribute that the cluster's own code reads is the user's."""
    if name not in NODE_SETTINGS or not has_plain_number(cluster, name):
        return False
    is_honoured = any(getattr(x, name, None) == getattr(cluster, name) for x in roles_of(cluster))
    return not is_honoured and not _is_read(cluster, name)


def _is_read(cls: type[Any], name: str) -> bool:
    written = (x for x in reachable_functions(cls) if not is_model_method(x))
    return any(name in names_in(x.__code__) for x in written)


def _error_for_property(cluster: type[Any], role: type[Any], method: Any) -> SpecError:
    header = f"class {cluster.__name__}({', '.join(x.__name__ for x in cluster.__bases__)})"
    return Diagnostic.NODE_CLASS.error(
        span_of(method),
        cls=role.__name__,
        problem=f"has the property {method.__name__}(), but only those of a cluster are checked",
        advice=f"move it to `{header}:`, and read each node there, as in "
        "`all(self.nodes[n].field ... for n in Id)`; `Cluster` comes from ballotproof",
    )
