"""Determine a proof's logical fragment from its quantifier alternation graph.

An edge from sort A to sort B says that elements of A can give rise to elements of B: by a function
from A to B, or by ``forall x: A. exists y: B``. If the graph is acyclic, finitely many instances
decide every query (the *stratified* fragment; *EPR* if there are no such functions). With a cycle
the solver may not terminate, and finding a proof depends on heuristics.

**Source** O. Padon et al., "Paxos Made EPR" (OOPSLA 2017), section 3.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ....spec.lang.classes import dataclass
from . import terms as t
from .signature import strip_name_prefixes
from .terms import Term

__all__ = ["LogicFragment", "classify_logic_fragment"]


@dataclass(frozen=True, slots=True)
class LogicFragment:
    """The alternation graph: ``edges`` by sort, and as ``circle`` a shortest cycle, if any, with
    its first sort repeated at the end."""

    edges: Mapping[str, frozenset[str]]
    circle: tuple[str, ...]
    integers: bool

    def describe(self) -> str:
        """Describe the fragment in words."""
        beside = ", with integer arithmetic" if self.integers else ""
        if self.circle:
            return f"not stratified{beside}: {' -> '.join(map(strip_name_prefixes, self.circle))}"
        order = list(map(strip_name_prefixes, _topological_order(self.edges)))
        return f"stratified{beside}: {' -> '.join(order)}" if order else f"no alternation{beside}"


def classify_logic_fragment(formulas: Iterable[Term]) -> LogicFragment:
    """Determine the fragment of the asserted formulas, ignoring tags."""
    edges: dict[str, set[str]] = {}
    integers = False
    for f in formulas:
        _add_alternation_edges(f, True, (), edges, set())
        for g in t.function_symbols_in(f):
            if g.range != t.BOOL and not g.name.startswith("tag."):
                for sort in g.domain:
                    edges.setdefault(sort, set()).add(g.range)
        integers = integers or any(x.op in ("+", "-", "<=", "<") for x in t.subterms(f))
    frozen = {a: frozenset(bs) for a, bs in sorted(edges.items())}
    return LogicFragment(frozen, _shortest_cycle(frozen), integers)


def _add_alternation_edges(
    f: Term,
    positive: bool,
    universal: tuple[str, ...],
    edges: dict[str, set[str]],
    seen: set[tuple[Term, bool, tuple[str, ...]]],
) -> None:
    """Add an edge to each existential variable from the universal variables around it."""
    key = (f, positive, universal)
    if key in seen or f.sort != t.BOOL:
        return
    seen.add(key)
    match f.op:
        case "not":
            _add_alternation_edges(f.args[0], not positive, universal, edges, seen)
        case "implies":
            _add_alternation_edges(f.args[0], not positive, universal, edges, seen)
            _add_alternation_edges(f.args[1], positive, universal, edges, seen)
        case "forall" | "exists":
            sorts = tuple(sorted({x.sort for x in f.binders}))
            if (f.op == "forall") == positive:
                inner = tuple(sorted({*universal, *sorts}))
            else:
                inner = universal
                for sort in universal:
                    edges.setdefault(sort, set()).update(sorts)
            _add_alternation_edges(f.args[0], positive, inner, edges, seen)
        case "ite" | "=":
            for a in f.args:
                _add_alternation_edges(a, True, universal, edges, seen)
                _add_alternation_edges(a, False, universal, edges, seen)
        case _:
            for a in f.args:
                _add_alternation_edges(a, positive, universal, edges, seen)


def _shortest_cycle(edges: Mapping[str, frozenset[str]]) -> tuple[str, ...]:
    """Return a shortest cycle, or the empty tuple."""
    best: tuple[str, ...] = ()
    for start in edges:
        paths: list[tuple[str, ...]] = [(start,)]
        reached: set[str] = set()
        while paths:
            path = paths.pop(0)
            for after in sorted(edges.get(path[-1], ())):
                if after == start and (not best or len(path) + 1 < len(best)):
                    best = (*path, start)
                if after not in reached and after != start:
                    reached.add(after)
                    paths.append((*path, after))
    return best


def _topological_order(edges: Mapping[str, frozenset[str]]) -> list[str]:
    """Return the sorts in topological order."""
    order: list[str] = []
    done: set[str] = set()

    def visit(sort: str) -> None:
        if sort not in done:
            done.add(sort)
            for after in sorted(edges.get(sort, ()), reverse=True):
                visit(after)
            order.append(sort)

    for sort in sorted(edges, reverse=True):
        visit(sort)
    return order[::-1]
