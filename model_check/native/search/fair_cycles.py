"""Find a fair cycle in a labelled graph in native code; the kernel is :mod:`..kernels.cycles`.

Both languages check liveness with it. A generated program fills in its state graph
(:mod:`.liveness`), and the TLA+ kernel the product of its state graph with an automaton.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from ...support.background import BackgroundCall
from ..kernels import read_kernel_sources
from ..machine.compiler import Program
from ..machine.interface import FINDING, ROWS, GraphCounter, Node
from ..machine.runtime import Code, CompiledProgram

__all__ = ["FairCycleFinder", "assemble_cycle_kernel", "compile_cycle_kernel"]

FIND = FINDING[-1]
LONG = 1 << 17
"""A search of more nodes than this would delay a time limit or Ctrl-C."""


def assemble_cycle_kernel() -> Program:
    """Return the cycle detection alone, for a graph that another program builds."""
    constants = {"ROWS": ROWS, **{x.name: x.value for x in (*Node, *GraphCounter)}}
    functions = read_kernel_sources("cycles")
    lines = [f"{name} = {value}" for name, value in constants.items()]
    lines += [functions[name] for name in FINDING]
    return Program("\n".join(lines) + "\n", (FIND,))


def compile_cycle_kernel() -> CompiledProgram:
    program = assemble_cycle_kernel()
    return CompiledProgram(program.source, exported=program.exported)


class FairCycleFinder:
    """The memories of a graph, which the caller fills in, and the search for a fair component.

    Memory is reserved for the given numbers of nodes and edges, and costs nothing until it is
    written. ``order`` lists the nodes to search, nearest first. ``poll`` is called during a
    search. If it raises, the finder cannot be used again.
    """

    def __init__(self, code: Code, nodes: int, edges: int, poll: Callable[[], None]) -> None:
        memory = code.allocate
        self._code, self._poll = code, poll
        self.meta = memory(max(GraphCounter) + 1)
        self.nodes = memory(len(Node) * nodes, half=True)
        self.first_edge, self.edges = memory(nodes + 1), memory(2 * edges + 2, half=True)
        self.order, self._stack = memory(nodes, half=True), memory(nodes, half=True)
        self.concerns: Any = None
        self.is_usable = True

    @property
    def graph_arrays(self) -> tuple[Any, Any, Any]:
        """The three memories that the kernel's functions take first."""
        return self.nodes, self.first_edge, self.edges

    def read_node_field(self, node: int, field: Node) -> int:
        return int(self.nodes[len(Node) * node + field])

    def find_nearest_fair_component(self, listed: int) -> list[int]:
        """Return a fair component within the shortest prefix of ``order`` that has one, or an empty
        list if the first ``listed`` nodes have none."""

        def search(horizon: int) -> int:
            memories = *self.graph_arrays, self.order, self._stack, self.concerns, self.meta
            find = partial(self._code.function(FIND), *memories, horizon)
            self.is_usable = False
            height = BackgroundCall(find).wait(self._poll) if listed > LONG else find()
            self.is_usable = True
            self._poll()
            return height

        if not search(listed):
            return []
        height = search(bisect_left(range(listed), True, key=lambda horizon: search(horizon) > 0))
        return [self._stack[i] for i in range(self.meta[GraphCounter.AT], height)]

    def close_under_ancestors(self, nodes: Iterable[int], roots: int) -> list[int]:
        """Return these nodes and those on a shortest path to each, in ascending order. The first
        ``roots`` nodes have no parent."""
        found: set[int] = set()
        for node in nodes:
            v = node
            while v not in found:
                found.add(v)
                v = self.read_node_field(v, Node.PARENT) if v >= roots else v
        return sorted(found)
