"""Find a fair behaviour that satisfies an LTL formula, in the product of two graphs.

A node of the product pairs a state of the model with a state of the formula's automaton
(:mod:`.ltl_tableau`). The acceptance conditions of the automaton become weak fairness conditions of
the product, so the ordinary search for a fair lasso (:mod:`.lasso`) finds an accepting run.

**Source** M. Y. Vardi, P. Wolper, "An Automata-Theoretic Approach to Automatic Program
Verification" (LICS 1986).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .graph import NOT_YET, Concerns, Graph
from .infinitely_often import evaluate_proposition, split_off_infinitely_often
from .lasso import Lasso, find_lasso
from .ltl_tableau import Atom, AutomatonTransition, Ltl, automaton_transitions

__all__ = ["find_accepted_lasso"]

POLL_EVERY_NODES = 256

Node = tuple[int, frozenset[Ltl]]
AtomValue = Callable[[int, int, int], bool]
"""The value of the atom with a number on the step between two states, also given by number."""


def find_accepted_lasso(
    graph: Graph, formulas: frozenset[Ltl], evaluate: AtomValue, poll: Callable[[], None]
) -> Lasso | None:
    """Return a fair behaviour of the graph that satisfies all the formulas, or None.

    An atom is evaluated only where the automaton needs it. ``poll`` is called periodically.
    """
    builder = _ProductBuilder(graph, formulas, evaluate)
    product = builder.build(poll)
    lasso = find_lasso(product, product.initial, bytearray(b"\x01") * len(product))
    if lasso is None:
        return None
    path = _without_stuttering([builder.nodes[n][0] for n in lasso.path])
    cycle = _without_stuttering([path[-1], *(builder.nodes[n][0] for n in lasso.cycle)])
    return Lasso(path, cycle[1:])


def _without_stuttering(states: Sequence[int]) -> tuple[int, ...]:
    return tuple(v for i, v in enumerate(states) if i == 0 or states[i - 1] != v)


class _ProductBuilder:
    """Builds the reachable part of the product.

    The fairness conditions of the graph keep their numbers. ``must_move`` is one more, which is
    enabled at the nodes where a behaviour cannot stutter for ever. Each recurrence
    (:mod:`.infinitely_often`) gets one after that, and then each ``<>`` of the automaton.
    """

    def __init__(self, graph: Graph, start: frozenset[Ltl], evaluate: AtomValue) -> None:
        self.graph, self.evaluate = graph, evaluate
        start, recurrences = split_off_infinitely_often(start)
        self.nodes: list[Node] = [(v, start) for v in graph.initial]
        self.numbers = {node: n for n, node in enumerate(self.nodes)}
        self.product = Graph(self.nodes)
        self.must_move = 1 + max((max(each) for each in graph.sets if each), default=0)
        self._recurrences = dict(enumerate(recurrences, self.must_move + 1))
        self._eventualities: dict[Ltl, int] = {}
        self._moves: dict[
            frozenset[Ltl], tuple[Concerns, list[tuple[AutomatonTransition, Concerns]]]
        ] = {}
        self._values: dict[tuple[int, int, int], bool] = {}

    def build(self, poll: Callable[[], None]) -> Graph:
        product = self.product
        product.strong = frozenset(
            {c for c in self.graph.strong if c < self.must_move}  # the others are never enabled
            | {c for c, each in self._recurrences.items() if each.trigger is not None}
        )
        product.initial = list(range(len(self.nodes)))
        product.depth.extend([0] * len(self.nodes))
        product.parent.extend([NOT_YET] * len(self.nodes))
        for number, (v, formulas) in enumerate(self.nodes):  # grows while it is read
            if not number % POLL_EVERY_NODES:
                poll()
            self.add_edges(number, v, formulas)
        return product

    def add_edges(self, number: int, v: int, formulas: frozenset[Ltl]) -> None:
        graph, product = self.graph, self.product
        eventualities, all_moves = self.automaton_moves_from(formulas)
        possible = [
            (move, fulfilled)
            for move, fulfilled in all_moves
            if all(self.atom_holds_on_edge(a, v, v) for a in move.atoms if not a.of_step)
        ]
        edges = [(graph.targets[e], graph.sets[graph.taken[e]]) for e in graph.outgoing_edges(v)]
        pending = {*eventualities, self.must_move}  # what stuttering here does not fulfil
        targets: dict[int, set[int]] = {}
        for w, taken in ((v, frozenset[int]()), *edges):
            for move, fulfilled in possible:
                if not all(self.atom_holds_on_edge(a, v, w) for a in move.atoms if a.of_step):
                    continue
                if w == v and move.after == formulas:
                    pending -= {*fulfilled, self.must_move}
                else:
                    target = self.intern_node((w, move.after), number)
                    targets.setdefault(target, set()).update(taken, fulfilled, (self.must_move,))
        if self._recurrences and possible:
            self.mark_infinitely_often_conditions(v, pending, targets)
        product.enabled.append(
            product.intern_fairness_condition_set(graph.sets[graph.enabled[v]] | pending)
        )
        product.targets.extend(targets)
        product.taken.extend(
            product.intern_fairness_condition_set(frozenset(taken)) for taken in targets.values()
        )
        product.first.append(len(product.targets))

    def mark_infinitely_often_conditions(
        self, v: int, pending: set[int], targets: dict[int, set[int]]
    ) -> None:
        """Add the recurrences to the conditions that are enabled at a node of state ``v``, and to
        those that its edges take. A goal that stuttering there meets counts for all its edges."""

        def is_true(f: Ltl, w: int) -> bool:
            return evaluate_proposition(
                f, lambda a: self.atom_holds_on_edge(a, v, w if a.of_step else v)
            )

        stutters = self.must_move not in pending
        for number, (goal, trigger) in self._recurrences.items():
            is_met = stutters and is_true(goal, v)
            if not is_met and (trigger is None or is_true(trigger, v)):
                pending.add(number)
            for target, taken in targets.items():
                if is_met or is_true(goal, self.nodes[target][0]):
                    taken.add(number)

    def intern_node(self, node: Node, parent: int) -> int:
        number = self.numbers.get(node)
        if number is None:
            number = self.numbers[node] = len(self.nodes)
            self.nodes.append(node)
            self.product.depth.append(self.product.depth[parent] + 1)
            self.product.parent.append(parent)
        return number

    def atom_holds_on_edge(self, atom: Atom, v: int, w: int) -> bool:
        key = atom.number, v, w
        value = self._values.get(key)
        if value is None:
            value = self._values[key] = self.evaluate(*key)
        return value is atom.true

    def automaton_moves_from(
        self, formulas: frozenset[Ltl]
    ) -> tuple[Concerns, list[tuple[AutomatonTransition, Concerns]]]:
        """Return the eventualities that can be postponed, and each move with those it fulfils."""
        if formulas not in self._moves:
            found = automaton_transitions(formulas)
            every = self.assign_eventuality_ids(frozenset(f for m in found for f in m.postponed))
            fulfilled = [(m, every - self.assign_eventuality_ids(m.postponed)) for m in found]
            self._moves[formulas] = every, fulfilled
        return self._moves[formulas]

    def assign_eventuality_ids(self, formulas: frozenset[Ltl]) -> Concerns:
        known, first = self._eventualities, self.must_move + 1 + len(self._recurrences)
        return frozenset(known.setdefault(f, first + len(known)) for f in formulas)
