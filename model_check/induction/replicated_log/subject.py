"""The cluster whose proof is sought: its types, its sampled runs, and what its author declares."""

from __future__ import annotations

import ast
import builtins
import inspect
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from types import FunctionType
from typing import Any, Literal, get_args

from ....spec.lang import Set, action, invariant
from ....spec.lang.callees import names_in
from ....spec.lang.model import Model, constants_of, sorts_of
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of, roles_of
from ....spec.lang.nodes.extensions import extensions_of, with_extensions
from ....spec.lang.source import method_ast, written_hints_of
from ....spec.lang.stored_types import alternatives
from ....spec.lang.values import SubsetOf
from ..inference.compile_subclasses import protocol_types_by_name
from .places import Place, parts_of
from .runs import Run, Step, sample_runs

__all__ = ["Subject"]


class Subject:
    """A cluster, and the class of its nodes that stores the log. Expressions about a node call it
    ``self.nodes[s]``."""

    def __init__(self, cluster: type[Any], models: Sequence[Model], node: type[Any]) -> None:
        self.cluster, self._models, self.node = cluster, models, node
        self.roles, self.types = roles_of(cluster), node_types(node)
        self.id, self.sorts = self.types.id.__name__, [node_types(x).id for x in self.roles]
        messages = alternatives(description_of(cluster).types.message)
        self.messages = with_extensions(messages, extensions_of(cluster))
        self.scope: dict[str, Any] = {"Set": Set, "action": action, "invariant": invariant}
        self.scope |= protocol_types_by_name(cluster)

    @cached_property
    def runs(self) -> list[Run]:
        return sample_runs(self._models)

    def places(self, whole: Any = None, variable: str = "s", role: Any = None) -> list[Place]:
        """Return the parts of a node."""
        return [*parts_of(Place(f"self.nodes[{variable}]", role or self.node, ""), whole)][1:]

    def places_with_modes(
        self, whole: Any = None, variable: str = "s", role: Any = None
    ) -> list[Place]:
        """The same, where a string has the type of its sampled values."""
        role = role or self.node
        return [
            x._replace(type=self._strings.get((role, x.word), str)) if x.type is str else x
            for x in self.places(whole, variable, role)
        ]

    @cached_property
    def _strings(self) -> dict[tuple[Any, str], Any]:
        literal: Any = Literal
        found = {}
        for role, sort in zip(self.roles, self.sorts, strict=True):
            nodes = [x.state for run in self.runs for x in run.steps if type(x.node) is sort]
            for text, kind, word in parts_of(Place("node", role, "")):
                if kind is str and nodes:
                    found[role, word] = literal[*sorted({*map(self.compile("node", text), nodes)})]
        return found

    def compile(self, parameters: str, text: str) -> Any:
        """Make a function of an expression that was generated from types."""
        return eval(f"lambda {parameters}: {text}", self.scope)

    def declared(self, name: str, *arguments: str) -> list[str]:
        """Return the call of a method by which the cluster says what its fields mean, if any."""
        method = getattr(self.cluster, name, None)
        if isinstance(method, FunctionType) and method.__code__.co_argcount == len(arguments) + 1:
            return [f"self.{name}({', '.join(arguments)})"]
        return []

    def view(self, nodes: Mapping[Any, Any]) -> Any:
        """Return a cluster that has only these nodes."""
        made = object.__new__(self.cluster)
        vars(made)["nodes"] = nodes
        return made

    def is_own(self, step: Step) -> bool:
        return type(step.node) is self.types.id

    @cached_property
    def own_steps(self) -> list[list[Step]]:
        """The steps of the nodes with the log, by runs."""
        return [[*filter(self.is_own, x.steps)] for x in self.runs]

    def column(self, text: str) -> list[list[Any]]:
        """Return the value of an expression after each step of a node with the log, by runs."""
        value_of, found = self.compile("self, s", text), list[list[Any]]()
        for run, steps in zip(self.runs, self.own_steps, strict=True):
            with run.universe:
                found.append([value_of(self.view({x.node: x.state}), x.node) for x in steps])
        return found

    def initially(self, text: str) -> list[Any]:
        """Return the value of an expression for each node of an initial state."""
        run, value_of = self.runs[0], self.compile("self, s", text)
        with run.universe:
            return [value_of(self.view(run.initial), x) for x in self.types.id]

    # --------------------------------------------------------------------------------- quorums
    def guess_quorums(self, of_leaders: set[str]) -> dict[str, str]:
        """Guess both tests of ``servers``. That of elections is the one that only such methods use
        as go on to write one of the fields or messages ``of_leaders``."""
        methods = dict(
            x for c in self.roles[::-1] for x in inspect.getmembers_static(c, inspect.isfunction)
        )
        methods = {k: x for k, x in methods.items() if not _is_language(x)}
        calls = {k: methods.keys() & {*names_in(x.__code__)} for k, x in methods.items()}
        electing = {k for k, x in methods.items() if of_leaders.intersection(_written_in(x))}
        electing |= {k for k in methods if calls[k] & electing}
        users: dict[str, set[str]] = {}
        for name, method in methods.items():
            is_helper = method.__annotations__.get("return") in (bool, "bool")
            whole = self._as_quorum_test(method) if is_helper else None
            for test in [whole] if whole else self._quorum_tests_in(method):
                callers = {k for k in methods if name in calls[k]}
                users.setdefault(test, set()).update(callers if is_helper else {name})
        tests = sorted(filter(users.get, users), key=lambda x: not users[x] <= electing)
        # A leader that waits for f replies counts itself too.
        tests = [x for x in tests if f"{x} + 1" not in tests] or [self._majority]
        guessed = {"is_election_quorum": tests[0], "is_commit_quorum": tests[-1]}
        return {k: (self.declared(k, "servers") or [x])[0] for k, x in guessed.items()}

    @property
    def _majority(self) -> str:
        return f"2 * len(servers) > len({self.id})"

    def _is_threshold(self, bound: ast.expr) -> bool:
        """Whether an expression reads constants, and otherwise only the number of servers."""
        read = {x.attr for x in ast.walk(bound) if isinstance(x, ast.Attribute)}
        names = {x.id for x in ast.walk(bound) if isinstance(x, ast.Name)}
        return (
            bool(read)
            and read <= {*constants_of(self.cluster)}
            and names <= {"self", "len", self.id}
        )

    def _as_quorum_test(self, method: FunctionType) -> str | None:
        """Return what a predicate says of a set of servers, if it reads only constants."""
        tree, hints = method_ast(method), written_hints_of(method)
        match tree.args.args, [x for x in tree.body if not isinstance(x, ast.Expr)]:
            case [_, ast.arg(name)], [ast.Return(ast.expr() as test)]:
                parts = [*ast.walk(test)]
            case _:
                return None
        names = [x for x in parts if isinstance(x, ast.Name)]
        known = {name, "self", *self.scope, *vars(builtins)}
        known.update(x.id for x in names if isinstance(x.ctx, ast.Store))
        read = {x.attr for x in parts if isinstance(x, ast.Attribute)} - {*dir(frozenset)}
        is_closed = read <= {*constants_of(self.cluster)} and all(x.id in known for x in names)
        if is_closed and get_args(hints.get(name)) == (self.types.id,):
            return re.sub(rf"(?<![\w.]){name}\b", "servers", _unparse(test))
        return None

    def _quorum_tests_in(self, method: FunctionType) -> Iterator[str]:
        subsets = [x.__name__ for x in sorts_of(self.cluster) if issubclass(x, SubsetOf)]
        for node in ast.walk(method_ast(method)):
            match node:
                case ast.Name(name) if name in subsets:
                    yield f"any(all(s in servers for s in q) for q in {name})"
                case ast.Compare(
                    ast.Call(ast.Name("len" | "sum")),
                    [order],
                    [bound],
                ) if self._is_threshold(bound):
                    sign = ">" if isinstance(order, ast.Gt | ast.LtE) else ">="
                    yield f"len(servers) {sign} {ast.unparse(bound)}"
                case ast.Compare() if f"len({self.id})" in ast.unparse(node):
                    yield self._majority
                case _:
                    pass


def _unparse(tree: ast.expr) -> str:
    """Leave out the second pair of parentheses around a generator."""
    text = ast.unparse(tree)
    for inner in (ast.unparse(x) for x in ast.walk(tree) if isinstance(x, ast.GeneratorExp)):
        text = text.replace(f"({inner})", inner)
    return text


def _is_language(method: FunctionType) -> bool:
    return method.__name__.startswith("__") or method.__module__ == node_types.__module__


def _written_in(method: FunctionType) -> Iterator[str]:
    """Yield the fields that a method sets, and the records that it makes."""
    for node in ast.walk(method_ast(method)):
        match node:
            case ast.Attribute(_, name, ast.Store()) | ast.Call(ast.Name(name)):
                yield name
            case _:
                pass
