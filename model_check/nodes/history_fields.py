"""Tell whether the fields and overrides of a cluster only record what its nodes do.

Such *history variables* neither allow nor forbid a step, so a test that needs no property of the
cluster can run the nodes without them.

**Source** M. Abadi and L. Lamport, "The Existence of Refinement Mappings" (1991).
"""

from __future__ import annotations

import ast
from collections.abc import Collection
from typing import Any

from ...spec.lang.callees import names_in
from ...spec.lang.errors import SpecError
from ...spec.lang.execute import parameter_names
from ...spec.lang.nodes.description import description_of, is_layer
from ...spec.lang.source import method_ast


def only_adds_history(cluster: type[Any]) -> bool:
    """Whether each override passes its arguments on to the cluster model, and otherwise only writes
    the cluster's own fields. The answer is no for whatever is not understood."""
    description = description_of(cluster)
    if description.has_network or description.own_actions or parameter_names(cluster.init):
        return False
    own = {*description.own_fields}
    for cls in (x for x in cluster.__mro__ if not is_layer(x) and x not in _roots(cluster)):
        for name in vars(cls).keys() & description.overrides:
            method = vars(cls)[name]
            if name == "requests":
                if own.intersection(names_in(method.__code__)):
                    return False
            elif not _only_records(method, own):
                return False
    return True


def _roots(cluster: type[Any]) -> set[type[Any]]:
    """Return the bases of the cluster model."""
    return {base for x in cluster.__mro__ if is_layer(x) for base in x.__mro__}


def _only_records(method: Any, own: Collection[str]) -> bool:
    try:
        tree = method_ast(method)
    except SpecError:
        return False
    given = parameter_names(method)
    call = f"super().{tree.name}({', '.join(given)})"
    rest = [x for x in tree.body if ast.unparse(x) != call]

    def is_own(target: ast.expr) -> bool:
        match target:
            case ast.Attribute(ast.Name("self"), name):
                return name in own
            case ast.Attribute(whole) | ast.Subscript(whole):
                return is_own(whole)
            case _:
                return False

    def records(statement: ast.stmt) -> bool:
        match statement:
            case ast.Assign([ast.Name(name)]):
                return name not in given
            case ast.Assign([target]) | ast.AugAssign(target) | ast.Expr(ast.Call(target)):
                return is_own(target)
            case ast.If() | ast.For():
                return all(map(records, (*statement.body, *statement.orelse)))
            case ast.Expr(ast.Constant()):
                return True
            case _:
                return False

    return len(rest) == len(tree.body) - 1 and all(map(records, rest))
