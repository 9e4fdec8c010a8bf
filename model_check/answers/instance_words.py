"""Describe instances in the protocol's own nouns: ``3 servers with terms up to 2``."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ...spec.lang.callees import named_objects, names_in, reachable_functions
from ...spec.lang.errors import BallotproofError
from ...spec.lang.model import sorts_of
from ...spec.lang.network import SetNetwork
from ...spec.lang.node import node_types
from ...spec.lang.nodes.description import roles_of
from ...spec.lang.source import method_ast
from .instance_bounds import InstanceBounds, describe_fairness
from .phrases import join_names, pluralise

__all__ = ["describe_instances", "is_smaller", "name_nodes", "name_sort", "without_limits"]

LIMIT = "max_"
"""By convention, such a constant is an upper bound."""
NUMBERED = ("ballot", "epoch", "round", "slot", "term", "version", "view")


def describe_instances(protocol: type[Any], instances: Sequence[InstanceBounds]) -> str:
    """Return a phrase that begins with ``on``. What all instances share is said once."""
    parts = [_list_parts(protocol, x) for x in instances]
    shared = [x for x in parts[0][1:] if all(x in y for y in parts)]
    each = (_join(first, [x for x in rest if x not in shared]) for first, *rest in parts)
    text = _join(" and on ".join(dict.fromkeys(each)), shared, ", all" * bool(parts[1:]))
    conditions = (x for each in instances for x in each.restrictions)
    where = " and ".join(dict.fromkeys(conditions))
    assumed = "; ".join(describe_fairness(dict.fromkeys(x for y in instances for x in y.fairness)))
    return (
        f"on {text}" + f", where {where}" * bool(where) + f", assuming: {assumed}" * bool(assumed)
    )


def _join(first: str, others: Sequence[str], word: str = "") -> str:
    return f"{first}{word} with {join_names(others)}" if others else first


def is_smaller(a: InstanceBounds, b: InstanceBounds) -> bool:
    """Whether two instances differ only in sizes and limits, of which the first has no larger."""

    def measure(x: InstanceBounds) -> dict[str, int]:
        limits = {k: int(v) for k, v in x.constants if k.startswith(LIMIT) and v.isdigit()}
        return dict(x.sizes) | limits

    def rest(x: InstanceBounds) -> InstanceBounds:
        constants = tuple(y for y in x.constants if y[0] not in measure(x))
        quorums = tuple(y for y in x.quorums if not _is_majority(y[1]))
        return replace(x, sizes=(), constants=constants, quorums=quorums, only=None)

    small, large = measure(a), measure(b)
    return (
        rest(a) == rest(b)
        and small != large
        and all(n <= large.get(x, 0) for x, n in small.items())
    )


def without_limits(bounds: InstanceBounds) -> InstanceBounds:
    """Return what a counterexample needs of its instance. It is a run of any larger one too."""
    constants = tuple(x for x in bounds.constants if not x[0].startswith(LIMIT))
    unlimited = replace(bounds, lengths=None, integers=None, steps=None, never_restarted=False)
    return replace(unlimited, constants=constants, constraints=())


def name_nodes(protocol: type[Any]) -> str:
    """Return the noun for a node of a cluster, such as ``server``."""
    sorts = {node_types(x).id for x in roles_of(protocol)}
    return name_sort(protocol, *sorts) if len(sorts) == 1 else "node"


def name_sort(protocol: type[Any], sort: type[Any]) -> str:
    """The name of ``Id`` says nothing, but its docstring may: ``A server.``"""
    if sort.__name__.lower() != "id":
        return re.sub(r"(?<=[a-z])(?=[A-Z])", " ", sort.__name__).lower()
    noun = re.match(r"An? ([a-z]+)\.", vars(sort).get("__doc__") or "")
    return noun[1] if noun else "node" if roles_of(protocol) else "identifier"


def _list_parts(protocol: type[Any], bounds: InstanceBounds) -> list[str]:
    """The first part is what the others belong to: the nodes, or else the first sort."""
    sorts = {x.__name__: x for x in sorts_of(protocol)}
    nodes = {node_types(x).id.__name__ for x in roles_of(protocol)}
    sizes = [
        pluralise(n, name_sort(protocol, sorts[x]))
        if x in sorts and not x.isupper()
        else f"{x}={n}"
        for x, n in sorted(bounds.sizes, key=lambda x: x[0] not in nodes)
    ]
    first = max(len(nodes), 1)
    main = join_names(sizes[:first] or ["this model"])
    return [main, *sizes[first:], *_list_conditions(protocol, bounds)]


def _list_conditions(protocol: type[Any], bounds: InstanceBounds) -> Iterator[str]:
    """Majorities and a network with every fault are what a reader assumes."""
    unusual = ((x, sets) for x, sets in bounds.quorums if not _is_majority(sets))
    yield from (f"{sets} as {x}" for x, sets in unusual if not _is_overridden(protocol, x))
    yield from (_describe_constant(*x) for x in bounds.constants)
    if bounds.network not in (None, str(SetNetwork())):
        yield f"the network {bounds.network}"
    if bounds.restarts:
        yield f"up to {pluralise(bounds.restarts, 'restart')}"
    elif bounds.never_restarted:
        yield "no restarts"
    yield from (f"the constraint {x}" for x in bounds.constraints if not _only_limits(protocol, x))
    yield from (f"the assumption {x} false" for x in bounds.ignored)
    kept = {x: getattr(bounds, x) for x in ("lengths", "integers", "steps")}
    yield from InstanceBounds(sizes=(), **kept).describe_each_bound()


def _is_overridden(protocol: type[Any], quorums: str) -> bool:
    """Whether only methods of a node's base read a sort, and no override can call them."""
    functions, roles = reachable_functions(protocol), roles_of(protocol)
    names = [{*names_in(x.__code__)} for x in functions]
    readers = [
        x for x in functions if quorums in (getattr(y, "__name__", "") for y in named_objects(x))
    ]
    return bool(readers and roles) and not any(
        any(getattr(role, x.__name__, x) is x for role in roles)
        or any(x.__name__ in y and y & {"super", x.__qualname__.split(".")[0]} for y in names)
        for x in readers
    )


def _is_majority(sets: str) -> bool:
    found = re.fullmatch(r"any (\d+) of (\d+)", sets)
    return found is not None and int(found[1]) == int(found[2]) // 2 + 1


def _describe_constant(name: str, value: str) -> str:
    noun = name.removeprefix(LIMIT)
    if noun != name and noun == "log":
        return f"log length up to {value}"
    if noun != name and noun.removesuffix("s") in (*NUMBERED, "call", "read", "request"):
        is_count = noun not in NUMBERED and value.isdigit()
        return f"up to {pluralise(int(value), noun[:-1])}" if is_count else f"{noun}s up to {value}"
    return f"{name}={value}"


def _only_limits(protocol: type[Any], constraint: str) -> bool:
    """Whether a constraint only enforces limits, which the phrase names anyway."""

    def is_limit(condition: ast.expr) -> bool:
        match condition:
            case ast.BoolOp(ast.And(), parts):
                return all(map(is_limit, parts))
            case ast.Call(ast.Name("all"), [ast.GeneratorExp(element)]):
                return is_limit(element)
            case ast.Compare(_, [ast.LtE()], [ast.Attribute(ast.Name("self"), name)]):
                return name.startswith(LIMIT)
            case _:
                return False

    with suppress(BallotproofError, AttributeError):  # it has no source text
        tree = method_ast(getattr(protocol, constraint))
        match tree.body[ast.get_docstring(tree) is not None :]:
            case [ast.Return(ast.expr() as condition)]:
                return is_limit(condition)
            case _:
                pass
    return False
