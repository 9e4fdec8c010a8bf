"""Evaluate the methods of a cluster on local states, and learn which parts of them they read.

The *view* of a local state is its values in the slots that a predicate has read so far. States
with one view give one result, so a predicate is evaluated once for each combination of views.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import cache, partial
from operator import itemgetter
from typing import Any

from ...spec.lang.callees import names_in
from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.mistakes import innermost_span
from ...spec.lang.nodes.roles import split_nodes
from ...spec.lang.protocol import Disabled, field_names, methods_of
from ...spec.lang.source import span_of
from ...spec.lang.values import Map
from .declared_types import find_type_error
from .handlers import as_spec_error
from .local_graph import LOCAL_FIELDS, LocalGraph, NotLocal
from .observed_messages import find_observed_classes

__all__ = ["Constraint", "Predicate", "Requests"]


class _MissingField(Exception):
    """A method has read a field of the cluster that it was not given."""


class _Reader:
    """Calls methods of the cluster on some local states, and collects the slots that they read.

    Make all of them before the first step is taken, since they decide which messages are observed.
    """

    may_read_messages = True

    def __init__(self, graph: LocalGraph, name: str, methods: Sequence[Callable[..., Any]]) -> None:
        self.graph, self.name, self.methods = graph, name, methods
        named = {x for method in methods for x in self._names_used_by(method, set())}
        self._fields = [x for x in LOCAL_FIELDS if x in named and x in field_names(graph.cluster)]
        if "sent" in named and self.may_read_messages:
            found = [find_observed_classes(x, graph.cluster) for x in methods]
            if None not in found:
                classes = {cls for each in found for cls in each or ()}
                graph.observed = (*graph.observed, *classes.difference(graph.observed))
                self._fields += ["sent"] * bool(classes)
        self.slots = {0, *(i for i, x in enumerate(graph.nodes.names) if x in named)}
        self.slots.update(graph.slot_of(x) for x in self._fields)
        self.version = 0
        """Grows when a further slot is read, which invalidates all views."""
        self._forget()

    def _names_used_by(self, method: Any, seen: set[str]) -> Iterator[str]:
        """A first guess at what a method reads, which saves restarts of the search."""
        for name in names_in(method.__code__):
            if name not in seen:
                seen.add(name)
                yield name
                for cls in (self.graph.cluster, *self.graph.classes):
                    member = next((vars(x)[name] for x in cls.__mro__ if name in vars(x)), None)
                    if hasattr(member := getattr(member, "fget", member), "__code__"):
                        yield from self._names_used_by(member, seen)

    def _forget(self) -> None:
        self._project = itemgetter(*sorted(self.slots))
        self._views: dict[Any, int] = {}
        self.examples: list[int] = []
        """A local state for each view."""
        self._view_of = cache(self.view)
        self._results: dict[Any, Any] = {}
        self._copies: dict[int, Any] = {}

    def view(self, local: int) -> int:
        key = self._project(self.graph.states[local])
        if (view := self._views.get(key)) is None:
            view = self._views[key] = len(self.examples)
            self.examples.append(local)
        return view

    def views(self, locals_: Sequence[int]) -> tuple[int, ...]:
        return tuple(map(self._view_of, locals_))

    def _node(self, local: int) -> Any:
        """The front end has shown that no property changes a node, so its copies can be kept."""
        if (node := self._copies.get(local)) is None:
            node = self.graph.nodes.make(self.graph.states[local])
            if self.graph.checks.is_translated:
                self._copies[local] = node
        return node

    def call(self, method: Callable[..., Any], locals_: Sequence[int], *arguments: Any) -> Any:
        """**Errors** SpecError for a run-time error; NotLocal if it reads the network."""
        graph = self.graph
        whole = object.__new__(graph.cluster)
        nodes = {graph.ids[graph.node_of[x]]: self._node(x) for x in locals_}
        kind = Map if len(nodes) == len(graph.ids) else _OneNode
        if graph.classes[1:]:
            parts = split_nodes(graph.classes, nodes).items()
            vars(whole).update({name: kind(dict(x.items())) for name, x in parts})
        vars(whole)["nodes"] = kind(nodes)
        for name in self._fields:
            vars(whole)[name] = graph.whole_field(name, locals_)
        try:
            return self.call_on(method, whole, *arguments)
        except _MissingField as missing:
            (name,) = missing.args
            if name not in LOCAL_FIELDS or len(locals_) < len(graph.ids):
                raise NotLocal(f"{method.__name__} reads `{name}`") from None
            self._fields.append(name)
            graph.nodes.reads.append(graph.slot_of(name))
            return self.call(method, locals_, *arguments)

    def call_on(self, method: Callable[..., Any], whole: Any, *arguments: Any) -> Any:
        """Call a method on an instance of the cluster. **Errors** SpecError."""
        return self.graph.checks.invoke(None, self._call_explaining, method, whole, arguments)

    def _call_explaining(self, method: Any, whole: Any, arguments: Sequence[Any]) -> Any:
        try:
            return method(whole, *arguments)
        except Disabled as error:
            raise Diagnostic.REQUIRE_IN_PROPERTY.error(innermost_span(error)) from None
        except (Exception, SystemExit) as error:
            if isinstance(error, AttributeError) and error.obj is whole:
                if error.name in field_names(self.graph.cluster):
                    raise _MissingField(error.name) from None
            raise as_spec_error(error) from error

    def _tracking(self, run: Callable[[], Any]) -> Any:
        reads = self.graph.nodes.reads
        reads.clear()
        try:
            return run()
        finally:
            if not self.slots.issuperset(reads):
                self.slots.update(reads)
                self.version += 1
                self._forget()


class _OneNode(Map[Any, Any]):
    """The field ``nodes`` for a method that may read only one of them."""

    def _refuse(self, *_: object) -> Any:
        raise NotLocal("requests() reads other nodes")

    def __getitem__(self, key: Any) -> Any:
        return self._entries[key] if key in self._entries else self._refuse()

    items = keys = values = _refuse


class Predicate(_Reader):
    """The conjunction of some properties of a state."""

    def evaluate(self, locals_: Sequence[int]) -> bool:
        """Return the value for one local state of each node. **Errors** SpecError, NotLocal."""
        run = self.graph.checks.run_predicate
        for method in self.methods:
            if not self._tracking(partial(run, partial(self.call, method, locals_), method)):
                return False
        return True

    def holds(self, locals_: Sequence[int]) -> bool:
        """The same, evaluated once for each combination of views."""
        if (result := self._results.get(tuple(map(self._view_of, locals_)))) is None:
            result = self.evaluate(locals_)
            self._results[self.views(locals_)] = result
        return bool(result)

    def apply(self, locals_: Sequence[int], arguments: tuple[Any, ...]) -> Any:
        """The same for one method, which may have parameters and return a pair."""
        if (result := self._results.get((arguments, *map(self._view_of, locals_)))) is None:
            (method,), run = self.methods, self.graph.checks.run_predicate
            call = partial(self.call, method, locals_, *arguments)
            result = self._tracking(partial(run, call, method))
            self._results[arguments, *self.views(locals_)] = result
        return result


class Constraint(Predicate):
    """All constraints of a cluster."""

    def __init__(self, graph: LocalGraph) -> None:
        methods = methods_of(graph.cluster, "constraint")
        super().__init__(graph, ", ".join(methods), [*methods.values()])

    def excludes(self, local: int) -> bool:
        """Whether a local state is outside the constraints while all other nodes are as they began.
        If the constraints bound each node by itself, that tells all."""
        locals_ = list(self.graph.initial)
        locals_[self.graph.node_of[local]] = local
        with suppress(SpecError):  # this combination may be unreachable
            return not self.holds(locals_)
        return False


class Requests(_Reader):
    """The requests that clients may send to a node, which may depend on its own fields."""

    may_read_messages = False

    def __init__(self, graph: LocalGraph) -> None:
        super().__init__(graph, "requests", [graph.cluster.requests])
        self._fields = []

    def __call__(self, local: int) -> Sequence[int]:
        if (found := self._results.get(self.view(local))) is None:
            graph, me = self.graph, self.graph.ids[self.graph.node_of[local]]
            listed = self._tracking(lambda: list(self.call(self.methods[0], [local], me)))
            if not graph.checks.is_translated:
                self._require_declared_type(listed)
            packed = sorted(set(map(graph.values.pack, listed)), key=graph.order_of)
            found = self._results[self.view(local)] = [*map(graph.values.number_of_packed, packed)]
        return list(found)

    def _require_declared_type(self, requests: Sequence[Any]) -> None:
        for request in requests:
            if error := find_type_error(request, self.graph.description.types.request):
                error.span = span_of(self.methods[0])
                raise error
