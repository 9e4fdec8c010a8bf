"""Compare two protocols in Python by trace inclusion (:mod:`.trace_inclusion`).

The interpreter starts the search. For large models native code takes over, and checks each
inclusion as a refinement whose mapping is the identity on the shared fields.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from operator import itemgetter
from types import SimpleNamespace
from typing import Any

from ...spec.lang.errors import Unsupported, UsageError
from ...spec.lang.model import Model, constants_of, sorts_of
from ...spec.lang.nodes.description import is_cluster, roles_of
from ...spec.lang.protocol import Protocol, fields_of, methods_of
from ..answers.counterexample import behaviour_from_path
from ..backends.codec import all_record_sorts
from ..backends.interpret import Interpreter
from ..explore.property_checks import PropertyChecker
from ..explore.search import Limits, RuntimeErrorFound, SearchContext
from ..explore.system import State
from ..frontend.read import read
from ..ir import nodes as n
from ..passes.inline import inline
from ..passes.strict_quantifiers import order_dependent_spans, strict_quantifiers
from ..support.resources import NO_RESOURCES
from ..validation.inclusion import validate_trace_inclusion
from .coverage import measure_coverage_of_run
from .languages.python_search import search_natively
from .node_variants import has_types_of, with_node_type_of
from .trace_inclusion import InclusionResult, SubsetConstructionNode, TraceInclusionChecker

__all__ = [
    "OtherTypesError",
    "ProtocolComparison",
    "base_protocol_of",
    "same_instance_for_protocol",
]

MOST_PERMUTATIONS = 48
"""The interpreter applies every permutation to every state, so larger groups cost too much."""

ALLOWED = "allowed_by_the_other"


class OtherTypesError(UsageError):
    """Two clusters cannot share an encoding; :mod:`.compare_extended` compares them."""


def _lists_other_strings(base: n.Spec, variant: n.Spec) -> bool:
    """Whether fields with equal Python types differ in the IR, where strings are an enumeration."""
    return any(f.sort != variant.field(f.name).sort for f in base.fields)


class ProtocolComparison(TraceInclusionChecker[Interpreter]):
    """Two protocols in the same instance, explored within the constraints of the second.

    **Errors** UsageError if the second lacks a field of the first; SpecError.
    """

    def __init__(self, base: Model, mine: Model) -> None:
        if not has_types_of(base, mine):
            raise OtherTypesError(f"{mine.protocol.__name__} extends the types of its base")
        base = with_node_type_of(base, mine)
        there, here = fields_of(base.protocol), fields_of(mine.protocol)
        if lacking := [name for name in there if name not in here]:
            raise UsageError(
                f"{mine.protocol.__name__} has no field {lacking[0]}, which "
                f"{base.protocol.__name__} has; a variant is compared with what it extends"
            )
        theirs, ours = read(base.protocol, base), read(mine.protocol, mine)
        if is_cluster(mine.protocol) and _lists_other_strings(theirs, ours):
            raise OtherTypesError(f"{mine.protocol.__name__} has other strings than its base")
        records = tuple(dict.fromkeys([*all_record_sorts(ours), *all_record_sorts(theirs)]))
        self.mine = Interpreter(replace(ours, records=records), mine)
        base.universe()  # raises if the first needs a size or a constant that is not given
        self.base = self.make_interpreter_with_shared_encoding(theirs, base.protocol)
        numbers = {(c.field, c.record): c.number for c in self.mine.cells.all_cells}
        retyped = [f.name for f in theirs.fields if f.sort != ours.field(f.name).sort]
        for c in self.base.cells.all_cells:
            if (c.field, c.record) not in numbers or (c.record is None and c.field in retyped):
                raise UsageError(
                    f"{c.field} is {theirs.field(c.field).sort} in {theirs.name} and "
                    f"{ours.field(c.field).sort} in {ours.name}; give both the same type to "
                    "compare them, or write a mapping with @refines"
                )
        self.models = base, mine
        self.retyped = bool(retyped)
        self.taken = [numbers[c.field, c.record] for c in self.base.cells.all_cells]
        self.whole = self.taken == list(range(len(numbers)))
        self.pick: Any = itemgetter(*self.taken) if self.taken else itemgetter(slice(0))
        self.symmetry = self.mine.symmetry()
        self.symmetric = (
            mine.symmetry is not False
            and 1 < self.symmetry.order <= MOST_PERMUTATIONS
            and self.symmetry.factors == self.base.symmetry().factors
        )
        self.shared = set()
        self.same_claims = self.same_constraints = False
        self.reworded = []
        self.narrowing = []
        with suppress(Unsupported):  # a helper with a loop: nothing is taken to be the same
            self.classify_shared_and_changed_definitions(
                inline(self.base.spec), inline(self.mine.spec)
            )
        changed = tuple(a for a in theirs.actions if a.name not in self.shared)
        rest = replace(theirs, actions=changed, properties=(), refinements=())
        self.changed = (
            self.make_interpreter_with_shared_encoding(rest, base.protocol) if changed else None
        )

    def make_interpreter_with_shared_encoding(
        self, spec: n.Spec, protocol: type[Protocol]
    ) -> Interpreter:
        """Build an interpreter that encodes values as the second protocol does."""
        return Interpreter(spec, self.mine.model, refined_by=self.mine, protocol=protocol)

    def classify_shared_and_changed_definitions(self, theirs: n.Spec, ours: n.Spec) -> None:
        """Record the actions and properties that are identical; a shared action is run only
        once."""
        self.shared = {a.name for a in theirs.actions if a in ours.actions}
        self.same_claims = all(
            getattr(theirs, part) == getattr(ours, part) for part in ("properties", "refinements")
        )
        bound = n.PropertyKind.CONSTRAINT
        self.same_constraints = theirs.properties_of_kind(bound) == ours.properties_of_kind(bound)
        before = {p.name: replace(p, doc="") for p in theirs.properties}
        for p in ours.properties:
            if replace(p, doc="") != before.get(p.name):
                if p.kind in (bound, n.PropertyKind.ASSUMPTION):
                    self.narrowing.append(f"{p.kind.value} {p.name}")
                elif p.name in before:
                    self.reworded.append(p.name)

    def may_skip_runtime_errors(self) -> bool:
        """Whether code that only the second protocol has may raise an error that the comparison
        misses: it takes each set in one order, and only one state of each orbit."""
        spec = self.mine.inlined_spec
        changed = tuple(a for a in spec.actions if a.name not in self.shared)
        own = replace(spec, actions=changed, properties=(), refinements=())
        strict = strict_quantifiers(own, symmetric=self.symmetric)
        return strict is not None or bool(order_dependent_spans(own))  # the latter covers `init`

    def project_onto_base_state(self, state: State) -> State:
        """Project a state of the second protocol onto the fields of the first."""
        if self.whole:
            return state
        found = self.pick(state)
        return found if len(self.taken) != 1 else (found,)

    def symmetric_search_nodes(self, node: State) -> Iterator[SubsetConstructionNode]:
        """The nodes that are symmetric to this one, and so need not be followed."""
        if self.symmetric and isinstance(node, SubsetConstructionNode):
            for there in zip(*map(self.symmetry.orbit, node.there), strict=True):
                yield SubsetConstructionNode(
                    self.project_onto_base_state(there[0]), frozenset(there)
                )

    # -------------------------------------------------------------------------- native code
    def compare_natively(
        self, gained: InclusionResult, lost: InclusionResult, until_s: float | None
    ) -> tuple[InclusionResult, InclusionResult]:
        """Decide both directions in native code where possible. There is no refinement mapping to a
        protocol that has more fields."""
        base, mine = self.models
        back = lost.is_undecided and self.whole and self.same_constraints
        if gained.is_undecided and not self.retyped:
            half_s = None if until_s is None else (time.monotonic() + until_s) / 2
            gained = self.check_inclusion_natively(
                mine, base, half_s if lost.is_undecided else until_s
            )
        if back:
            lost = self.check_inclusion_natively(base, mine, until_s)
        return gained, lost

    def check_inclusion_natively(
        self, one: Model, other: Model, until_s: float | None
    ) -> InclusionResult:
        """Find a run that ``one`` allows and ``other`` forbids, as a refinement violation."""
        spec, abstract = read(one.protocol, one), read(other.protocol, other)
        mapping = tuple((f.name, n.Field(f.name, f.sort)) for f in abstract.fields)
        abstract = replace(abstract, properties=(), refinements=())
        spec = replace(
            spec,
            properties=spec.properties_of_kind(n.PropertyKind.CONSTRAINT),
            refinements=(n.Refinement(ALLOWED, abstract, (), mapping),),
        )
        marked = {ALLOWED: SimpleNamespace(__abstract__=other.protocol)}  # as @refines does
        protocol = type(spec.name, (one.protocol,), marked)
        system = Interpreter(spec, self.mine.model, protocol=protocol)
        left_s = None if until_s is None else max(0.0, until_s - time.monotonic())
        symmetry = None if one.symmetry is False else system.symmetry()
        try:
            found = search_natively(
                system,
                PropertyChecker(system),
                SearchContext(Limits(seconds=left_s)),
                cache=True,
                symmetry=symmetry,
                resources=NO_RESOURCES,
            )
        except Unsupported:
            return InclusionResult()
        except RuntimeErrorFound as mistake:
            raise mistake.error from None
        found.raise_if_interrupted()
        if found.findings and (path := found.findings[0].path) is not None:
            return InclusionResult(behaviour_from_path(system, path))
        coverage = measure_coverage_of_run(one, system, found)
        witnesses = {} if coverage is None else coverage.witnesses
        cross_checked = validate_trace_inclusion(system, (one, other), found, witnesses, symmetry)
        return InclusionResult(None, found.complete, max(0, found.depth - 2), cross_checked)


def base_protocol_of(protocol: type[Protocol]) -> type[Protocol] | None:
    """Return the nearest protocol with actions that this one extends, if there is one."""
    bases = (cls for cls in protocol.__mro__[1:] if issubclass(cls, Protocol))
    return next((cls for cls in bases if cls is not Protocol and methods_of(cls, "action")), None)


def same_instance_for_protocol(model: Model, protocol: type[Protocol]) -> Model:
    """Return the same instance for another protocol, without an expected verdict. Fairness of a
    disjunction of actions applies to those that the protocol has."""
    constants = {x: v for x, v in model.constants.items() if x in constants_of(protocol)}
    if is_cluster(protocol) and roles_of(protocol) != roles_of(model.protocol):
        used = sorts_of(protocol)
        sizes = {x: size for x, size in model.sizes.items() if x in used}
        quorums = {x: system for x, system in model.quorums.items() if x in used}
        model = replace(model, sizes=sizes, quorums=quorums)
    fair = [
        f if kept == f.actions else replace(f, actions=kept, functions=())
        for f in model.fairness
        if (kept := tuple(a for a in f.actions if _has_action(model, protocol, a))) or not f.actions
        if all(hasattr(protocol, x) for x in getattr(f, "methods", ()))
    ]
    return replace(
        model, protocol=protocol, constants=constants, fairness=fair, expect=None, properties=None
    )


def _has_action(model: Model, protocol: type[Protocol], action: str) -> bool:
    """Whether the protocol has an action of the model, either its own or one the instance adds."""
    return hasattr(protocol, action) or not hasattr(model.protocol, action)
