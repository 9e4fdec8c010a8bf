"""Find the tests of quorums in the source of node classes, and restate them for any ``servers``.

These are the user's own expressions, which may have any form, so they stay Python's syntax trees.
"""

from __future__ import annotations

import ast
import builtins
import inspect
from collections.abc import Iterator
from copy import deepcopy
from types import FunctionType
from typing import get_args

from ....spec.lang.callees import names_in
from ....spec.lang.model import constants_of, sorts_of
from ....spec.lang.node import node_types
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.source import method_ast, written_hints_of
from ....spec.lang.values import SubsetOf
from ..inference.terms import Term, arithmetic, compare, fold, loop, name, variable
from .formulas import SERVER, is_among, length, shifted
from .subject import Subject

__all__ = ["guess_quorums"]

SERVERS = variable("servers")


def guess_quorums(subject: Subject, of_leaders: set[str]) -> dict[str, Term]:
    """Guess both tests. That of elections is the one that only such methods use as go on to write
    one of the fields or messages ``of_leaders``."""
    methods = dict(
        x for c in subject.roles[::-1] for x in inspect.getmembers_static(c, inspect.isfunction)
    )
    methods = {k: x for k, x in methods.items() if not _is_language(x)}
    named = ((k, x.__globals__.get(k)) for x in methods.values() for k in names_in(x.__code__))
    methods = {k: x for k, x in named if inspect.isfunction(x) and is_users(x)} | methods
    calls = {k: methods.keys() & {*names_in(x.__code__)} for k, x in methods.items()}
    electing = {k for k, x in methods.items() if of_leaders.intersection(_written_in(x))}
    electing |= {k for k in methods if calls[k] & electing}
    users: dict[Term, set[str]] = {}
    for label, method in methods.items():
        is_helper = method.__annotations__.get("return") in (bool, "bool")
        whole = _as_quorum_test(subject, method) if is_helper else None
        for found in [whole] if whole else _quorum_tests_in(subject, method):
            callers = {k for k in methods if label in calls[k]}
            users.setdefault(found, set()).update(callers if is_helper else {label})
    tests = sorted(filter(users.get, users), key=lambda x: not users[x] <= electing)
    # A leader that waits for f replies counts itself too.
    tests = [x for x in tests if _with_one_more(x) not in tests] or [_majority(subject)]
    guessed = {"is_election_quorum": tests[0], "is_commit_quorum": tests[-1]}
    return {k: (subject.declared(k, SERVERS) or [x])[0] for k, x in guessed.items()}


def _with_one_more(test: Term) -> Term | None:
    if test.kind != "compare":
        return None
    return compare(test.parts[0], test.label, shifted(test.parts[1], 1))


def _majority(subject: Subject) -> Term:
    return compare(arithmetic(name(2), "*", length(SERVERS)), ">", length(name(subject.id)))


def _is_threshold(subject: Subject, bound: ast.expr) -> bool:
    """Whether an expression reads constants, and otherwise only the number of servers."""
    read = {x.attr for x in ast.walk(bound) if isinstance(x, ast.Attribute)}
    names = {x.id for x in ast.walk(bound) if isinstance(x, ast.Name)}
    is_constant = bool(read) and read <= {*constants_of(subject.cluster)}
    return is_constant and names <= {"self", "len", subject.id}


def _counts_servers(subject: Subject, tree: ast.AST) -> bool:
    match tree:
        case ast.Call(ast.Name("len"), [ast.Name(sort)]) if sort == subject.id:
            return True
        case _:
            return any(_counts_servers(subject, x) for x in ast.iter_child_nodes(tree))


def _as_quorum_test(subject: Subject, method: FunctionType) -> Term | None:
    """Return what a predicate says of a set of servers, if it reads only constants."""
    tree, hints = deepcopy(method_ast(method)), written_hints_of(method)
    match tree.args.args, [x for x in tree.body if not isinstance(x, ast.Expr)]:
        case [_, ast.arg(parameter)], [ast.Return(ast.expr() as test)]:
            parts = [*ast.walk(test)]
        case _:
            return None
    names = [x for x in parts if isinstance(x, ast.Name)]
    known = {parameter, "self", *subject.scope, *vars(builtins)}
    known.update(x.id for x in names if isinstance(x.ctx, ast.Store))
    read = {x.attr for x in parts if isinstance(x, ast.Attribute)} - {*dir(frozenset)}
    is_closed = read <= {*constants_of(subject.cluster)} and all(x.id in known for x in names)
    if not is_closed or get_args(hints.get(parameter)) != (subject.types.id,):
        return None
    for x in (x for x in names if x.id == parameter):
        x.id = SERVERS.label
    return _copy(test)


def _quorum_tests_in(subject: Subject, method: FunctionType) -> Iterator[Term]:
    subsets = [x.__name__ for x in sorts_of(subject.cluster) if issubclass(x, SubsetOf)]
    for node in ast.walk(method_ast(method)):
        match node:
            case ast.Name(sort) if sort in subsets:
                within = fold("all", is_among(SERVER, SERVERS), loop(SERVER, variable("q")))
                yield fold("any", within, loop(variable("q"), name(sort)))
            case ast.Compare(
                ast.Call(ast.Name("len" | "sum")),
                [order],
                [bound],
            ) if _is_threshold(subject, bound):
                sign = ">" if isinstance(order, ast.Gt | ast.LtE) else ">="
                yield compare(length(SERVERS), sign, _copy(bound))
            case ast.Compare() if _counts_servers(subject, node):
                yield _majority(subject)
            case _:
                pass


def _copy(tree: ast.expr) -> Term:
    """Return a term that is printed as this expression. Only a last ``+ 1`` is told apart."""
    match tree:
        case ast.BinOp(left, ast.Add(), ast.Constant(1)) if not isinstance(left, ast.IfExp):
            return shifted(_copy(left), 1)
        case _:
            text = ast.unparse(tree)
    for inner in (ast.unparse(x) for x in ast.walk(tree) if isinstance(x, ast.GeneratorExp)):
        text = text.replace(f"({inner})", inner)  # a second pair of parentheses
    return name(text)


def _is_language(method: FunctionType) -> bool:
    return method.__name__.startswith("__") or method.__module__ == node_types.__module__


def _written_in(method: FunctionType) -> Iterator[str]:
    """Yield the fields that a method sets, and the records that it makes."""
    for node in ast.walk(method_ast(method)):
        match node:
            case ast.Attribute(_, label, ast.Store()) | ast.Call(ast.Name(label)):
                yield label
            case _:
                pass
