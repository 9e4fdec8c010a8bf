"""The cluster model on tables of local steps, as a transition system with no reduction."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from operator import itemgetter
from typing import Any, NamedTuple, cast

from ...spec.lang.execute import enumerate_type, parameter_names
from ...spec.lang.nodes.roles import split_nodes
from ...spec.lang.protocol import field_names, methods_of
from ...spec.lang.source import hints_of
from ...spec.lang.values import Set, Universe
from ..explore.system import GuardStatistics, LivenessInstance, State, TemporalOperator, Transition
from .effects import Effects
from .history import HISTORY_FIELDS
from .local_graph import BARRIER, Edge, Label, LocalGraph, Message, NotLocal
from .predicates import Constraint, Predicate

__all__ = ["SPONTANEOUS", "ClusterState", "Move", "TabulatedSystem"]

HANDLED = ("start", "restart", "receive", "timeout", "request")
PARAMETERS = {
    "receive": ("node", "sender", "message"),
    "timeout": ("node", "timer"),
    "request": ("node", "request"),
    "tick": ("ms", "fast"),
}
SPONTANEOUS = -1
"""Stands in place of a message for the steps that need none."""

_PreparedStep = tuple[str, tuple[Any, ...], Edge]


class ClusterState(NamedTuple):
    """The local state of each node, and the messages that have been sent."""

    locals: tuple[int, ...]
    sent: frozenset[int]


class Move(NamedTuple):
    """A step of a node. ``outcome`` numbers the results of its random choices."""

    node: int
    label: Label
    outcome: int = 0


class TabulatedSystem:
    """A :class:`~..explore.system.PythonSystem` for any node code."""

    key: Callable[[State], State] | None = None
    refinements: tuple[str, ...] = ()

    def __init__(self, graph: LocalGraph, universe: Universe) -> None:
        self.graph, self.universe, cluster = graph, universe, graph.cluster
        self.actions = tuple(methods_of(cluster, "action"))
        self.invariants = tuple(methods_of(cluster, "invariant"))
        self.step_invariants = tuple(methods_of(cluster, "step_invariant"))
        self.reachables = tuple(methods_of(cluster, "reachable"))
        self._terminals = tuple(methods_of(cluster, "terminal"))
        self._forms = {
            x: form for form in TemporalOperator for x in methods_of(cluster, form.value)
        }
        self.liveness = tuple(self._forms)
        names = (*self.invariants, *self.step_invariants, *self.reachables, *self._terminals)
        self.predicates = {
            x: Predicate(graph, x, [getattr(cluster, x)]) for x in (*names, *self.liveness)
        }
        self._constraint = Constraint(graph)
        constraints = methods_of(cluster, "constraint").items()
        self._constraints = {name: Predicate(graph, name, [x]) for name, x in constraints}
        self._reading_sent: set[Predicate] = set()
        self._edges: dict[int, dict[Label, list[Edge]]] = {}
        self._prepared: dict[int, dict[int, list[_PreparedStep]]] = {}

    # ------------------------------------------------------------------------------- steps
    def initial(self) -> Sequence[ClusterState]:
        return [ClusterState(tuple(self.graph.initial), frozenset())]

    def steps_of(self, local: int, messages: Iterable[int]) -> Iterator[tuple[Label, list[Edge]]]:
        """Yield the steps of a local state that need no message, and those on some messages."""
        known = self._known_edges(local)
        yield from [x for x in known.items() if x[0].action != "receive"]
        for message in messages:
            yield (label := Label("receive", message)), self.edges(local, label)

    def _known_edges(self, local: int) -> dict[Label, list[Edge]]:
        if local not in self._edges:
            found: dict[Label, list[Edge]] = {}
            for label, edge in self.graph.spontaneous(local):
                found.setdefault(label, []).append(edge)
            self._edges[local] = found
        return self._edges[local]

    def edges(self, local: int, label: Label) -> list[Edge]:
        known = self._known_edges(local)
        if label not in known and label.action == "receive":
            known[label] = self.graph.receive(local, label.argument)
        return known.get(label, [])

    def after(self, state: ClusterState, node: int, edge: Edge) -> ClusterState | None:
        """Return the state after a step; None if only the node by itself could take it."""
        locals_ = (*state.locals[:node], edge[0], *state.locals[node + 1 :])
        if not self.graph.admits(state.locals[node], node, locals_):
            return None
        batch = self.graph.batches[edge[1]]
        return ClusterState(locals_, state.sent.union(batch) if batch else state.sent)

    def take(self, state: ClusterState, move: Move) -> ClusterState | None:
        """Return the state after a move, which may have an error; None if it is disabled."""
        if move.label.action == "receive" and move.label.argument not in state.sent:
            return None
        edges = self.edges(state.locals[move.node], move.label)
        others = edges if self.graph.max_calls else []  # which guess another number of a call
        targets = (self.after(state, move.node, x) for x in (*edges[move.outcome :][:1], *others))
        return next(filter(None, targets), None)

    def transition(self, move: Move, target: ClusterState) -> Transition:
        return Transition(move.label.action, self._arguments(move.node, move.label), target)

    def _arguments(self, node: int, label: Label) -> tuple[Any, ...]:
        """A message, timer or request is given by its number, and a node as itself."""
        graph, (action, argument) = self.graph, label
        given: tuple[Any, ...] = () if argument < 0 else (argument,)
        if action == "receive":
            source, _, value = graph.messages[argument]
            given = graph.ids[source], value
        return graph.ids[node], *given

    def successors(self, state: State) -> Sequence[Transition]:
        return [*map(Transition._make, self.successor_tuples(state))]

    def successor_tuples(self, state: State) -> list[tuple[str, Any, State]]:
        now, graph = cast("ClusterState", state), self.graph
        (locals_, sent), found = now, list[tuple[str, Any, State]]()
        inboxes = [[SPONTANEOUS] for _ in locals_]
        for message in sorted(sent):
            inboxes[graph.messages[message].to].append(message)
        for node, local in enumerate(locals_):
            known = self._prepared.setdefault(local, {})
            for message in inboxes[node]:
                if (steps := known.get(message)) is None:
                    steps = known[message] = self.prepare_steps(local, message)
                for action, arguments, edge in steps:
                    is_idle = edge[0] == local and sent.issuperset(graph.batches[edge[1]])
                    if (target := now if is_idle else self.after(now, node, edge)) is not None:
                        if graph.errors and (error := graph.error_of(edge[0])) is not None:
                            raise error
                        found.append((action, arguments, target))
        return [*found, *self.list_ticks(now)] if graph.ticks_ms else found

    def prepare_steps(self, local: int, message: int) -> list[_PreparedStep]:
        """Return the steps of a node on a message or ``SPONTANEOUS``, except for ticks."""
        if message == SPONTANEOUS:
            labelled = [x for x in self.steps_of(local, ()) if x[0].action != "tick"]
        else:
            labelled = [(label := Label("receive", message), self.edges(local, label))]
        node = self.graph.node_of[local]
        return [(x.action, self._arguments(node, x), y) for x, edges in labelled for y in edges]

    def list_ticks(self, state: ClusterState) -> Iterator[Transition]:
        for ms in self.graph.ticks_ms:
            outcomes = (self.graph.advance(x, ms).values() for x in state.locals)
            yield from (self._tick(state, ms, x) for x in itertools.product(*outcomes))

    def label_of(self, step: Transition) -> tuple[int, Label]:
        """Return the node and the label of any step but a tick."""
        graph, (me, *given) = self.graph, step.arguments
        node = graph.ids.index(me)
        if step.action == "receive":
            given = [graph.messages.index(Message(graph.ids.index(given[0]), node, given[1]))]
        return node, Label(step.action, *given)

    def effects_of(self, source: State, step: Transition) -> Effects:
        """Return what the handler does in any step but a tick."""
        (node, label), before = self.label_of(step), cast("ClusterState", source)
        after = cast("ClusterState", step.target)
        outcomes = self.graph.outcomes(before.locals[node], label)
        alike = [(x, edge) for x, edge in outcomes if edge[0] == after.locals[node]]
        return next(
            (x for x, edge in alike if self.after(before, node, edge) == after), alike[0][0]
        )

    def list_prints(self, source: State, step: Transition) -> Sequence[str]:
        graph = self.graph
        if graph.checks.is_translated or step.action not in HANDLED:
            return ()
        node, label = self.label_of(step)
        local = cast("ClusterState", source).locals[node]
        with self.universe, graph.checks.applying():
            return graph.list_prints(local, label, self.effects_of(source, step))

    def _tick(self, state: ClusterState, ms: int, advanced: Sequence[int]) -> Transition:
        """Return the step of the cluster in which each node has advanced to a local state."""
        graph, number = self.graph, self.graph.values.number
        pairs = zip(graph.ids, state.locals, advanced, strict=True)
        fast = frozenset(me for me, a, b in pairs if graph.advance(a, ms).get(False) != b)
        resumed = tuple(graph.pass_barrier(graph.pass_barrier(x)) for x in advanced)
        return Transition("tick", (number(ms), number(fast)), ClusterState(resumed, state.sent))

    def follow(self, moves: Sequence[Move]) -> list[Transition]:
        """Return the steps of the cluster for some moves from the initial state. The moves of a
        tick become one step, before which no node has advanced and after which all have."""
        epochs, rounds = [0] * len(self.graph.ids), list[tuple[list[Move], dict[int, Move]]]()
        for move in (x for x in moves if x.label.action != BARRIER):
            rounds += [([], {})] * (epochs[move.node] == len(rounds))
            others, ticks = rounds[epochs[move.node]]
            if move.label.action == "tick":
                ticks[move.node] = move
                epochs[move.node] += 1
            else:
                others.append(move)
        (state,), steps = self.initial(), list[Transition]()
        for others, ticks in rounds:
            for move in others:
                after = self.take(state, move)
                assert after is not None
                steps.append(self.transition(move, state := after))
            if len(ticks) == len(epochs):
                own = ((x, ticks[node]) for node, x in enumerate(state.locals))
                advanced = [self.edges(x, move.label)[move.outcome][0] for x, move in own]
                steps.append(self._tick(state, ticks[0].label.argument, advanced))
                state = cast("ClusterState", steps[-1].target)
        return steps

    # -------------------------------------------------------------------------- properties
    @property
    def reads_network(self) -> bool:
        """Whether some property has needed more than the local states so far."""
        return bool(self._reading_sent)

    def _holds(self, predicate: Predicate, state: State) -> bool:
        now = cast("ClusterState", state)
        if predicate not in self._reading_sent:
            try:
                return predicate.holds(now.locals)
            except NotLocal:
                self._reading_sent.add(predicate)
        return all(self._call(predicate, method, now) for method in predicate.methods)

    def _apply(self, predicate: Predicate, state: State, arguments: tuple[Any, ...]) -> Any:
        if predicate not in self._reading_sent:
            try:
                return predicate.apply(cast("ClusterState", state).locals, arguments)
            except NotLocal:
                self._reading_sent.add(predicate)
        return self._call(predicate, predicate.methods[0], state, *arguments)

    def _call(self, reader: Predicate, method: Any, state: State, *arguments: Any) -> Any:
        def call() -> Any:
            return reader.call_on(method, self.whole(state), *arguments)

        return self.graph.checks.run_predicate(call, method)

    def whole(self, state: State) -> Any:
        """Return a state as an instance of the cluster, with real nodes."""
        return self.graph.build_cluster(*cast("ClusterState", state))

    def is_within_constraints(self, state: State) -> bool:
        return self._holds(self._constraint, state)

    def satisfies(self, state: State, constraint: str) -> bool:
        return self._holds(self._constraints[constraint], state)

    def constraint_named(self, name: str) -> Predicate:
        return self._constraints[name]

    def is_terminal(self, state: State) -> bool:
        return any(self._holds(self.predicates[x], state) for x in self._terminals)

    def broken_invariants(self, state: State, only: Container[str] | None = None) -> Sequence[str]:
        names = (x for x in self.invariants if only is None or x in only)
        return [x for x in names if not self._holds(self.predicates[x], state)]

    def broken_step_invariants(
        self, state: State, target: State, only: Container[str] | None = None
    ) -> Sequence[str]:
        readers = (self.predicates[x] for x in self.step_invariants if only is None or x in only)
        return [x.name for x in readers if not self._call(x, *x.methods, state, self.whole(target))]

    def satisfied_reachability_properties(
        self, state: State, names: Iterable[str]
    ) -> Sequence[str]:
        return [x for x in names if self._holds(self.predicates[x], state)]

    def liveness_instances(self, name: str) -> Sequence[LivenessInstance]:
        (method,) = self.predicates[name].methods
        domains = [enumerate_type(hints_of(method)[x]) or () for x in parameter_names(method)]
        return [LivenessInstance(name, self._forms[name], x) for x in itertools.product(*domains)]

    def evaluate_premise_and_conclusion(
        self, claim: LivenessInstance, state: State
    ) -> tuple[bool, bool]:
        found = self._apply(self.predicates[claim.name], state, claim.arguments)
        is_pair = claim.form is TemporalOperator.LEADS_TO
        return (bool(found[0]), bool(found[1])) if is_pair else (True, bool(found))

    def liveness_arguments_by_name(self, claim: LivenessInstance) -> Mapping[str, Any]:
        names = parameter_names(self.predicates[claim.name].methods[0])
        return dict(zip(names, claim.arguments, strict=True))

    def invariants_with_premise(self) -> Sequence[str]:
        return ()

    def invariants_with_true_premise(self, state: State, names: Iterable[str]) -> Sequence[str]:
        return ()

    def broken_initial_refinements(self, state: State) -> Sequence[str]:
        return ()

    def broken_refinements(self, state: State, target: State) -> Sequence[str]:
        return ()

    def abstract_state(self, name: str, state: State) -> Mapping[str, Any]:
        raise KeyError(name)

    def guard_statistics_of_action(
        self, action: str, states: Iterable[State]
    ) -> Sequence[GuardStatistics]:
        return []

    # ----------------------------------------------------------------------------- showing
    def _shown(self, number: int) -> Any:
        return self.graph.values.shown(self.graph.values.packed[number])

    def show(self, state: State) -> Mapping[str, Any]:
        graph, (locals_, sent) = self.graph, cast("ClusterState", state)
        ids, states = graph.ids, [graph.states[x] for x in locals_]
        nodes = {me: graph.nodes.build(x, self._shown) for me, x in zip(ids, states, strict=True)}

        def pairs(slot: int) -> Set[Any]:
            return Set((me, x) for i, me in enumerate(ids) for x in self._shown(states[i][slot]))

        messages = (graph.messages[x] for x in sent)
        shown: dict[str, Any] = {
            **split_nodes(graph.classes, nodes),
            "sent": Set((ids[a], ids[b], self._shown(x)) for a, b, x in messages),
            "timers": pairs(graph.timers),
            "outputs": pairs(graph.outputs),
            "waits": Set((me, *x) for me, x in pairs(graph.waits)),
            "deadlines": Set((me, *x) for me, x in pairs(graph.deadlines)),
            "time_ms": graph.whole_field("time_ms", locals_),
            "started": graph.whole_field("started", locals_),
            "crashes": graph.count_crashes(locals_),
        }
        for name in HISTORY_FIELDS:
            value = graph.whole_field(name, locals_)
            shown[name] = Set(map(graph.values.show, value)) if isinstance(value, Set) else value
        return {name: shown.get(name, 0) for name in field_names(graph.cluster)}

    def show_local_states(self, names: Sequence[str]) -> Iterator[Mapping[str, Any]]:
        """Yield each distinct part that a known local state has of some fields of the cluster."""
        graph = self.graph
        project = itemgetter(*map(graph.slot_of, names))
        for local in {project(x): i for i, x in enumerate(graph.states)}.values():
            yield {x: [*map(graph.values.show, graph.whole_field(x, [local]))] for x in names}

    def arguments_by_name(self, transition: Transition) -> Mapping[str, Any]:
        given = [self._shown(x) if type(x) is int else x for x in transition.arguments]
        return dict(zip(PARAMETERS.get(transition.action, ("node",)), given, strict=True))
