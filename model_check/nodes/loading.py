"""Build the tables of a model, and tell which models they can express."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Sequence
from functools import cache
from typing import TYPE_CHECKING, Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import Span, SpecError
from ...spec.lang.execute import parameter_names
from ...spec.lang.instrumentation import instrument_class
from ...spec.lang.model import Model
from ...spec.lang.mutable_values import make_freezer
from ...spec.lang.node import node_types
from ...spec.lang.nodes.description import description_of, is_in_cluster_model, roles_of
from ...spec.lang.none_check import make_none_check
from ...spec.lang.protocol import methods_of, persistence
from ...spec.lang.source import class_span, written_hints_of
from ...spec.lang.stored_types import stored_type
from ...spec.lang.values import Sort, Universe
from .determinism import DeterminismChecks, OrderChecks
from .effects import Effects
from .local_graph import LocalGraph, Permutation
from .predicates import Requests
from .system import TabulatedSystem
from .values import Values

if TYPE_CHECKING:
    from ..backends.symmetry import SymmetryGroup

__all__ = ["list_permutations", "tabulate", "why_not_tabulated"]

WHOLE_OBJECT = ("vars", "__dict__", "__getstate__", "pickle", "delattr", "deepcopy")
"""Code with these names may read all fields of a node at once."""
MOST_PERMUTATIONS = 48
"""Each state is compared with all its images, so a larger group is replaced by a subgroup."""


def why_not_tabulated(model: Model) -> str | None:
    """Say what a cluster has that is not a step of one node; None if it has nothing."""
    cluster: Any = model.protocol
    description = description_of(cluster)
    if description.has_network:
        return "the cluster has the field `network`"
    if description.faulty_role is not None:
        return "nodes may roll back"
    if description.own_fields:
        return f"the cluster has the field `{description.own_fields[0]}`"
    if description.own_actions:
        return f"the cluster has the action `{description.own_actions[0]}`"
    if own := [x for x in description.overrides if x not in ("init", "requests")]:
        return f"the cluster overrides `{own[0]}`"
    if parameter_names(cluster.init):
        return "init() has parameters"
    if methods_of(cluster, "refines"):
        return "the cluster has a refinement"
    if model.lengths is not None or model.integers is not None:
        return "the model has `lengths` or `integers`"
    return None


def list_permutations(group: SymmetryGroup, universe: Universe) -> list[Permutation]:
    """Return a group of at most ``MOST_PERMUTATIONS`` symmetries of a model, the identity first.

    It permutes some of the interchangeable elements of each sort; the largest sets come first.
    """
    blocks = [(f.sorts[0], block) for f in group.factors for block in f.blocks if len(block) > 1]
    choices: list[list[tuple[Any, dict[int, int]]]] = []
    for sort, whole in sorted(blocks, key=lambda x: -len(x[1])):
        room, block = MOST_PERMUTATIONS // math.prod(map(len, choices)), whole
        while math.factorial(len(block)) > room:
            block = block[:-1]
        orders = itertools.permutations(block)
        choices.append([(sort, dict(zip(block, x, strict=True))) for x in orders])
    found: list[Permutation] = []
    for chosen in itertools.product(*choices):
        given = {sort.name: list(range(group.sort_size(sort))) for sort, _ in chosen}
        for sort, moves in chosen:
            for old, new in moves.items():
                given[sort.name][old] = new
        images = group.try_extend_to_symmetry(given)
        assert images is not None, "the elements of a block are interchangeable"
        permutation: dict[Sort, Sort] = {}
        for cls, elements in universe.elements.items():
            moved = images.get(cls.__name__, range(len(elements)))
            permutation |= {x: elements[i] for x, i in zip(elements, moved, strict=True)}
        found.append(permutation)
    return found


def tabulate(
    model: Model,
    universe: Universe,
    *,
    is_translated: bool,
    order_dependent: Sequence[Span] = (),
    permutations: list[Permutation] | None = None,
) -> TabulatedSystem:
    """Return a cluster as a system on tables. Use it inside the universe and its ``graph.checks``.

    Code that ``is_translated`` has the meaning that the other engines give it, and is known to be
    deterministic but for errors at the ``order_dependent`` places. **Errors** SpecError, NotLocal.
    """
    cluster: Any = model.protocol
    checks: DeterminismChecks
    if is_translated:
        instrument_class(cluster)
        checks, eager = DeterminismChecks(roles_of(cluster)[0], Values()), False
        if places := [x for x in order_dependent if not is_in_cluster_model(x)]:
            checks = OrderChecks(cluster, Values(), places)
    else:
        from .any_python import PythonChecks  # noqa: PLC0415  # only for such code

        checks = python = PythonChecks(cluster, universe.constants)
        eager = not python.shared.names.isdisjoint(WHOLE_OBJECT)
    with universe, checks.applying():
        turns = permutations or [{}]
        graph = LocalGraph(cluster, checks.values, checks, eager=eager, permutations=turns)
    if "request" in graph.description.actions:
        graph.requests = requests = Requests(graph)
        graph.slots_of_requests = requests.slots
    if is_translated:
        tests = {cls: _make_type_check(graph, cls) for cls in roles_of(cluster)}
        graph.handlers.validate = lambda cls, effects: tests[cls](effects)
    return TabulatedSystem(graph, universe)


def _make_type_check(graph: LocalGraph, cls: type[Any]) -> Callable[[Effects], SpecError | None]:
    """Return what finds a None where the type has none, which the other engines report."""
    types, hints = graph.description.types, written_hints_of(cls)
    kinds = [persistence(hints.get(name))[0] for name in graph.nodes.names[1:]]
    kinds = [node_types(cls).id, *kinds, types.timer, types.output, types.message]
    tests = [make_none_check(stored_type(x)) for x in kinds]
    freezers = [*map(make_freezer, kinds)]
    error = Diagnostic.NONE_USED.error(
        class_span(cls), expression="a value", advice="add `| None` to its type"
    )

    @cache
    def is_wrong(place: int, number: int) -> bool:
        return tests[place](freezers[place](graph.values.copy(number)))

    def check(effects: Effects) -> SpecError | None:
        stored = [*effects.writes]
        if effects.timers:
            stored += [(-3, x) for x, is_set in effects.timers if is_set]
        if effects.outputs:
            stored += [(-2, x) for x in effects.outputs]
        if effects.sends:
            stored += {(-1, x) for _, _to, x in effects.sends}
        return error if any(itertools.starmap(is_wrong, stored)) else None

    return check
