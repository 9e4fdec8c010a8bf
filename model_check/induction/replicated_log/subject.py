"""The cluster whose proof is sought: its types, its sampled runs, and what its author declares."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cached_property
from types import FunctionType
from typing import Any, Literal

from ....spec.lang import Set, action, invariant
from ....spec.lang.model import Model
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import description_of, roles_of
from ....spec.lang.nodes.extensions import extensions_of, with_extensions
from ....spec.lang.stored_types import alternatives
from ..inference.compile_subclasses import protocol_types_by_name
from ..inference.term_source import format_term
from ..inference.terms import Term, variable
from .constant_fields import list_fields_set_to_constants
from .formulas import SERVER, node_of, own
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

    def places(self, whole: Any = None, server: Term = SERVER, role: Any = None) -> list[Place]:
        """Return the parts of a node."""
        return [*parts_of(Place(node_of(server), role or self.node, ""), whole)][1:]

    def places_with_modes(
        self, whole: Any = None, server: Term = SERVER, role: Any = None
    ) -> list[Place]:
        """The same, where a string, or an int that stands for a name, has the type of its sampled
        values."""
        role = role or self.node
        return [
            x._replace(type=self._modes.get((role, x.word), x.type)) if x.type in (str, int) else x
            for x in self.places(whole, server, role)
        ]

    @cached_property
    def _modes(self) -> dict[tuple[Any, str], Any]:
        literal: Any = Literal
        found = {}
        for role, sort in zip(self.roles, self.sorts, strict=True):
            nodes = [x.state for run in self.runs for x in run.steps if type(x.node) is sort]
            constant = list_fields_set_to_constants(role)
            for term, kind, word in parts_of(Place(variable("node"), role, "")):
                if nodes and (kind is str or (kind is int and word in constant)):
                    value_of = self.compile(["node"], term)
                    found[role, word] = literal[*sorted({*map(value_of, nodes)})]
        return found

    def compile(self, parameters: Sequence[str], term: Term) -> Any:
        """Make a function of a term."""
        return eval(f"lambda {', '.join(parameters)}: {format_term(term)}", self.scope)

    def declared(self, name: str, *arguments: Term) -> list[Term]:
        """Return the call of a method by which the cluster says what its fields mean, if any."""
        method = getattr(self.cluster, name, None)
        if isinstance(method, FunctionType) and method.__code__.co_argcount == len(arguments) + 1:
            return [own(name, *arguments)]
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

    def column(self, term: Term) -> list[list[Any]]:
        """Return the value of an expression after each step of a node with the log, by runs."""
        value_of, found = self.compile(["self", "s"], term), list[list[Any]]()
        for run, steps in zip(self.runs, self.own_steps, strict=True):
            with run.universe:
                found.append([value_of(self.view({x.node: x.state}), x.node) for x in steps])
        return found

    def initially(self, term: Term) -> list[Any]:
        """Return the value of an expression for each node of an initial state."""
        run, value_of = self.runs[0], self.compile(["self", "s"], term)
        with run.universe:
            return [value_of(self.view(run.initial), x) for x in self.types.id]
