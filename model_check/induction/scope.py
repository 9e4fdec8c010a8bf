"""For what a proof speaks, what it takes for granted, and what it leaves out."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import field, replace
from itertools import combinations

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import BallotproofError, Unsupported
from ...spec.lang.model import Model, laws_of, sorts_of
from ...spec.lang.network import SetNetwork
from ...spec.lang.protocol import fields_of, methods_of, persistence
from ...spec.lang.restriction import restrictions_of
from ...spec.lang.values import Sort, SubsetOf
from ..backends.fol import terms as t
from ..backends.fol.signature import Style
from ..ir import nodes as n
from ..ir.sorts import ElementSort, SubsetSort
from ..ir.walk import everything_in
from .absence import absences
from .conditions import Cell, Conditions, Part
from .question import Lowering, Question

__all__ = ["Scope", "relies_on_stuttering", "scope_of"]

TRIED = 10
"""Up to so many elements of a sort it is tried whether an assumption can be true."""

RESOURCES = 300_000
"""Work of the solver for one size, in its own measure."""


@dataclass(frozen=True, slots=True)
class Scope:
    """How wide a proof is.

    ``limits`` has the largest size of a sort of which an assumption was found true, where it is
    false of all larger ones tried. ``absences`` are the places that may gain from a message that is
    not there: then the proof speaks only for networks that keep every message. ``left_out`` names
    the claims of the protocol that are no part of the proof, with what kind each is.
    """

    assumptions: tuple[str, ...]
    limits: dict[str, int]
    crashes: bool | None
    """Whether nodes may crash; None if nothing in the protocol speaks of it."""
    absences: tuple[str, ...]
    left_out: dict[str, str]
    network: str | None = None
    """The one network that the proof is about, if that is no set."""
    fixed: dict[str, int] = field(default_factory=dict)
    """The sizes of the sets that the protocol writes out, as ``restrict`` declares them."""
    restrictions: tuple[str, ...] = ()
    """The conditions under which the protocol stands for its original, likewise."""

    def __str__(self) -> str:
        """``every size if quorums meet, without crashes``."""
        sizes = [f"at most {most} of {sort}" for sort, most in self.limits.items()]
        sizes += [f"the {size} of {name}" for name, size in self.fixed.items()]
        said = " and ".join(sizes) or "every size"
        if conditions := (*self.assumptions, *self.restrictions):
            said += f" if {' and '.join(conditions)}"
        if self.crashes is False:
            said += ", without crashes"
        if self.absences:
            said += ", on a network that keeps every message"
        if self.network is not None:
            said += f", on the network {self.network}"
        return said

    @property
    def restricted(self) -> bool:
        """Whether the protocol declares that it stands for some instances only."""
        return bool(self.fixed or self.restrictions)

    def advice(self) -> Iterator[str]:
        """How to make the proof wider, a line for each way."""
        if self.crashes is False:
            yield "some fields are durable or volatile; Proof(restarts=True) lets nodes crash"
        for place in self.absences:
            yield f"{place} may gain when a message is gone"
        if self.absences:
            yield "`ballotproof check --network bag:lossy` looks at networks that forget"


def scope_of(conditions: Conditions) -> Scope:
    """What the conditions, once proved, come to."""
    proof, spec = conditions.proof, conditions.spec
    quorums = any(isinstance(s, SubsetSort) and s.intersecting for s in spec.sorts)
    declared = tuple(p.name for p in conditions.assumptions)
    # An extension may declare a field again, without what a crash does to it.
    marks = (persistence(annotation)[1] for annotation in fields_of(proof.of).values())
    kept = any(x is not None for x in (*marks, *(f.persistence for f in spec.fields)))
    keeps = proof.network is None or isinstance(proof.network, SetNetwork)
    sends = any(f.network is not None for f in spec.fields)
    found: tuple[n.Node, ...] = ()
    if sends and keeps:
        found = absences(spec, conditions.goals) or tuple(_against_standing_still(conditions))
    left_out = dict(_left_out(conditions))
    if sends and keeps and not found:
        left_out |= dict.fromkeys(_true_only_without_loss(conditions), "invariant")
    fixed, restrictions = restrictions_of(proof.of, proof.protocol)
    return Scope(
        fixed=fixed,
        restrictions=restrictions,
        assumptions=(*(["quorums meet"] if quorums else []), *declared),
        limits=_limits(conditions, declared) | _refuted_sizes(conditions),
        crashes=proof.restarts if kept or proof.restarts else None,
        absences=tuple(f"{e.span}" for e in found),
        left_out=left_out,
        network=str(proof.network) if sends and not keeps else None,
    )


def relies_on_stuttering(conditions: Conditions, scope: Scope) -> bool:
    """Whether a proof covers networks that lose messages, for which its step invariants have to
    hold of a step that changes nothing."""
    sends = any(f.network is not None for f in conditions.spec.fields)
    return sends and scope.network is None and not scope.absences


def _against_standing_still(conditions: Conditions) -> Iterator[n.Property]:
    """The step invariants that are not shown of a step that changes nothing. Other networks have
    steps that lose or copy a message, for which the growing set stands still."""
    from ..backends.fol.solver import Answer, ask_z3  # noqa: PLC0415  # importing Z3 takes a while

    lowering = Lowering(conditions, Style())
    still = replace(conditions.spec.init, parameters=(), body=())

    def shown(p: n.Property, lemmas: tuple[str, ...] | None) -> bool:
        problems = map(lowering.problem, lowering.questions(Cell(Part.STEP, still, p), lemmas))
        replies = (ask_z3(lowering.signature, x, resources=RESOURCES) for x in problems)
        return all(reply.answer is Answer.UNSATISFIABLE for reply in replies)

    for p in conditions.steps:
        with suppress(Unsupported):
            if p.name not in conditions.goals or shown(p, ()) or shown(p, None):
                continue
        yield p


def _left_out(conditions: Conditions) -> Iterator[tuple[str, str]]:
    part = {p.name for p in (*conditions.invariants, *conditions.steps)}
    bounds = (n.PropertyKind.ASSUMPTION, n.PropertyKind.CONSTRAINT, n.PropertyKind.TERMINAL)
    for p in conditions.spec.properties:
        if p.name not in part and p.kind not in bounds:
            yield p.name, p.kind.value.replace("_", " ")
    for r in conditions.spec.refinements:
        yield r.name, "refinement"


def _true_only_without_loss(conditions: Conditions) -> Iterator[str]:
    """The invariants of the protocol that are no goals, and that a lost message may make false.
    They are proved as lemmas, of the growing set only."""
    for name in methods_of(conditions.proof.of, "invariant"):
        if name not in conditions.goals and absences(conditions.spec, (name,)):
            yield name


def _limits(conditions: Conditions, assumptions: tuple[str, ...]) -> dict[str, int]:
    """The sorts of which an assumption bears only so many elements.

    One that speaks of quorums or constants may be true of any size, if these are chosen to fit.
    """
    chosen = {p.name for p in conditions.assumptions if any(map(_chosen, everything_in(p.body)))}
    assumptions = tuple(name for name in assumptions if name not in chosen)
    if not assumptions:
        return {}
    protocol = conditions.proof.of
    sorts = [s for s in sorts_of(protocol) if not issubclass(s, SubsetOf)]
    given = next(iter(conditions.proof.instances), None)
    start = given or Model(name="", protocol=protocol, sizes=dict.fromkeys(sorts, 1))
    found = {}
    for sort in sorts:
        true = [size for size in range(1, TRIED + 1) if _true(start, sort, size, assumptions)]
        if true and max(true) < TRIED:
            found[sort.__name__] = max(true)
    return found


def _refuted_sizes(conditions: Conditions) -> dict[str, int]:
    """The same for any choice of quorums and constants: a solver shows that the assumptions
    contradict so many different elements."""
    said = [e for p in conditions.assumptions for e in everything_in(p.body)]
    if not any(map(_chosen, said)) or not any(map(_tells_apart, said)):
        return {}
    from ..backends.fol.solver import Answer, ask_z3  # noqa: PLC0415  # importing Z3 takes a while

    lowering = Lowering(conditions, Style(tags=False))
    signature = lowering.signature

    def refuted(sort: ElementSort, size: int) -> bool:
        some = [signature.constant("element", signature.sort(sort)) for _ in range(size)]
        two_alike = t.either(t.equal(a, b) for a, b in combinations(some, 2))
        problem = lowering.problem(Question("size", {}, lowering.assumptions, two_alike))
        reply = ask_z3(signature, problem, resources=RESOURCES, models=True)
        return reply.answer is Answer.UNSATISFIABLE

    found = {}
    with suppress(Unsupported):  # an assumption without a formula is one that no condition used
        for sort in conditions.spec.sorts:
            if isinstance(sort, ElementSort):
                most = next((k for k in range(1, TRIED) if refuted(sort, k + 1)), None)
                if most is not None:
                    found[sort.name] = most
    return found


def _tells_apart(e: n.Expr) -> bool:
    """Whether it is more than logic and membership in quorums. Under assumptions of these alone an
    element can be given a twin in the same quorums, so that no sort has a bound."""
    if isinstance(e, n.Fold):
        return e.op not in (n.Op.ALL, n.Op.ANY)
    return not isinstance(e, n.Var | n.All | n.Members | n.In | n.Not | n.And | n.Or | n.Implies)


def _chosen(e: n.Expr) -> bool:
    """Whether the value is chosen by whoever gives an instance."""
    return isinstance(e, n.Constant) or (isinstance(e, n.All) and isinstance(e.of, SubsetSort))


def _true(start: Model, sort: type[Sort], size: int, assumptions: tuple[str, ...]) -> bool:
    """Whether the assumptions are true of the instance with another size of one sort; also where
    that can't be told, as its quorums or constants fit one size only."""
    model = replace(start, sizes={**start.sizes, sort: size})
    try:
        laws = laws_of(model.protocol, model.universe())
    except BallotproofError:
        return True
    return all(laws[name] for name in assumptions)
