"""Read the ranking arguments of a proof: resolve their names, and translate their methods to IR."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ....spec.lang.classes import dataclass
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import SpecError
from ....spec.lang.fault_assumptions import FaultAssumption, Kind
from ....spec.lang.proof import Proof
from ....spec.lang.ranking import Ranking
from ...frontend.analysis.tie_restrictions import refuse_tie_breaks_that_decide_enabledness
from ...frontend.functions import is_enumerable
from ...frontend.read import translate_single_helper
from ...ir import nodes as n
from ...ir.sorts import BOOL, INT, SetSort, Sort, SubsetSort, TupleSort
from ...passes.inline import inline
from ...passes.substitute_sort import substitute_sort
from .ghosts import is_alpha_equivalent_property
from .proof_obligations import model_without_sort_sizes, read_inlined_protocol_ir
from .ranking_ir import HelpfulAction, InlinedMethod, RankingArgument

__all__ = ["read_rankings", "translate_method_to_ir"]


def read_rankings(proof: Proof, spec: n.Spec) -> tuple[RankingArgument, ...]:
    """Read the rankings of a proof whose class has the IR ``spec``. **Errors** SpecError."""
    for fairness in proof.fairness:
        fairness.places(proof.of, proof.at("fairness"))
        if isinstance(fairness, FaultAssumption) and fairness.kind is not Kind.NO_LOSS:
            raise Diagnostic.FAULT_ASSUMPTION.error(
                proof.at("fairness"),
                assumption=fairness.kind.value,
                problem="is for models, and not for proofs",
                advice="give the proof weak fairness of the actions that lower its rank",
            )
    refuse_tie_breaks_that_decide_enabledness(proof.protocol, spec, proof.fairness, deadlock=False)
    found: dict[str, RankingArgument] = {}
    for ranking in proof.rankings:
        argument = _RankingReader(proof, spec, ranking).read()
        if found.setdefault(argument.goal.name, argument) is not argument:
            problem = f"is the second one of {argument.goal.name}"
            raise Diagnostic.RANKING.error(ranking.at("of"), problem=problem, fix="remove one")
    return tuple(found.values())


@dataclass(frozen=True)
class _RankingReader:
    proof: Proof
    spec: n.Spec
    ranking: Ranking

    def error(self, argument: str, problem: str, fix: str) -> SpecError:
        return Diagnostic.RANKING.error(self.ranking.at(argument), problem=problem, fix=fix)

    def read(self) -> RankingArgument:
        ranking, goal = self.ranking, self.read_liveness_property()
        rank = self.read_method("rank", ranking.rank)
        points = [p for p in rank.parameters[len(goal.parameters) :] if is_enumerable(p.sort)]
        self.index_of_matching_signature("rank", rank, [(*goal.parameters, *points)])
        if not _is_valid_rank_sort(rank.result):
            raise self.error(
                "rank",
                f"has a rank of type {rank.result}, which has no well-founded order",
                "return a bool, an int, a frozenset, or a tuple of these",
            )
        pending = None
        if ranking.pending is not None:
            if goal.kind is n.PropertyKind.EVENTUALLY_ALWAYS:
                problem = "has `pending`, but the rank of eventually_always must never rise"
                raise self.error("pending", problem, "leave it out")
            pending = self.read_boolean_method("pending", ranking.pending)
            self.index_of_matching_signature("pending", pending, [goal.parameters])
        given: object = ranking.helpful
        if not isinstance(given, Mapping):  # pyright: ignore[reportUnnecessaryIsInstance]  # a user's
            raise self.error("helpful", "needs a dict", "write `helpful={action: condition}`")
        helpful = tuple(self.read_helpful_action(goal, *pair) for pair in ranking.helpful.items())
        return RankingArgument(goal, rank, pending, helpful)

    def read_liveness_property(self) -> n.Property:
        """Return the liveness property, which the proof's class must leave as it is."""
        proof, name = self.proof, _name_or_repr(self.ranking.of)
        stated = read_inlined_protocol_ir(proof, proof.of).properties
        known = {p.name: p for p in stated if p.kind in n.LIVENESS}
        if name not in known:
            raise self.error(
                "of",
                f"is of {name}, which is not a liveness property of {proof.of.__name__}",
                f"its liveness properties are: {', '.join(known) or 'none'}",
            )
        own = next((p for p in self.spec.properties if p.name == name), None)
        if own is None or not is_alpha_equivalent_property(known[name], own):
            at = proof.at("protocol") if own is None else own.span
            raise Diagnostic.PROOF_CLAIM.error(at, name=name, protocol=proof.of.__name__)
        return own

    def read_helpful_action(
        self, goal: n.Property, action: Callable[..., Any], given: Callable[..., Any]
    ) -> HelpfulAction:
        """Pair a condition with the first fairness assumption whose ``each`` it takes."""
        name, condition = _name_or_repr(action), self.read_boolean_method("helpful", given)
        assumed = [f for f in self.proof.fairness if name in f.actions]
        if not assumed:
            raise self.error(
                "helpful",
                f"calls {name} helpful, but the proof does not assume that it is fair",
                f"add `weakly_fair({self.proof.of.__name__}.{name})` to `fairness`",
            )
        actions = {a.name: a for a in self.spec.actions}
        known = {p.name: p for p in actions[name].parameters}
        signatures = [(*goal.parameters, *(known[x] for x in f.each)) for f in assumed]
        fairness = assumed[self.index_of_matching_signature("helpful", condition, signatures)]
        if len(set(fairness.each)) < len(fairness.each):
            raise self.error("helpful", f"relies on {fairness}", "name each parameter once")
        fair = tuple(actions[x] for x in dict.fromkeys(fairness.actions))
        return HelpfulAction(name, fairness, fair, condition)

    def index_of_matching_signature(
        self, argument: str, method: InlinedMethod, signatures: Sequence[Sequence[n.Parameter]]
    ) -> int:
        """Return the index of the first signature whose types the method has."""
        for i, signature in enumerate(signatures):
            if [p.sort for p in signature] == [p.sort for p in method.parameters]:
                return i
        wanted = ", ".join(["self", *(f"{p.name}: {p.sort}" for p in signatures[0])])
        each = " and then those in `each`" if argument == "helpful" else ""
        raise self.error(
            argument,
            f"names {method.name}, which must take the parameters of the property{each}",
            f"write `def {method.name}({wanted})`",
        )

    def read_boolean_method(self, argument: str, given: Callable[..., Any]) -> InlinedMethod:
        method = self.read_method(argument, given)
        if method.result != BOOL:
            problem = f"names {method.name}, which returns {method.result}"
            raise self.error(argument, problem, "return a bool")
        return method

    def read_method(self, argument: str, given: Callable[..., Any]) -> InlinedMethod:
        protocol, name = self.proof.protocol, _name_or_repr(given)
        method = translate_method_to_ir(self.proof, self.spec, name)
        if method is None:
            raise self.error(
                argument,
                f"names {name}, which is not a method of {protocol.__name__} that returns a value",
                f"define it in that class, and write `{protocol.__name__}.its_name`",
            )
        return method


def translate_method_to_ir(proof: Proof, spec: n.Spec, name: str) -> InlinedMethod | None:
    """Translate a method of the proof's class, with its helpers inlined. Return None unless there
    is one of that name that returns a value."""
    method = inspect.getattr_static(proof.protocol, name, None)
    if not inspect.isfunction(method):
        return None
    functions = tuple(
        translate_single_helper(
            proof.protocol, model_without_sort_sizes(proof, proof.protocol), method
        )
    )
    for sort in () if proof.quorums_intersect else spec.sorts:
        if isinstance(sort, SubsetSort):
            functions = substitute_sort(functions, replace(sort, intersecting=True), sort)
    function: n.Function = functions[0]
    if function.result is None:
        return None
    parameters = tuple(n.Parameter(*pair) for pair in function.parameters)
    call = n.Call(function.name, tuple(n.Var(*x) for x in function.parameters), function.result)
    caller = n.Property(name, n.PropertyKind.EVENTUALLY, (n.Return(call),), "", parameters)
    alone = replace(spec, functions=functions, properties=(caller,))
    value = inline(replace(alone, actions=(), refinements=())).properties[0].value
    return InlinedMethod(name, parameters, value, function.result, function.doc, function.span)


def _name_or_repr(given: object) -> str:
    return getattr(given, "__name__", repr(given))


def _is_valid_rank_sort(sort: Sort) -> bool:
    if isinstance(sort, TupleSort):
        return all(map(_is_valid_rank_sort, sort.items))
    return sort in (BOOL, INT) or isinstance(sort, SetSort)
