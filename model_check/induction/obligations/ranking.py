"""Liveness for every size by ranking functions: the proof rule, and its premises as IR.

**Source** Rule WELL of Z. Manna and A. Pnueli, "Completing the Temporal Picture" (TCS 83, 1991),
with parameterized helpful actions and with sets as ranks, as in K. McMillan, "Toward Liveness
Proofs at Scale" (CAV 2024) and R. Lotan and S. Shoham, "Implicit Rankings for Verifying Liveness
Properties in First-Order Logic" (TACAS 2025).

**The rule** A property has a conclusion Q and a premise P: that of ``leads_to``, "the state is
initial" for ``eventually``, and true for ``always_eventually``. A state is *waiting* if ``pending``
holds and Q does not. H(x) says that a weakly fair action is enabled with the values x for its
``each`` parameters, and that its helpful condition holds of x. For all values of the property's
parameters, in every state that satisfies the invariants, and for every step from a waiting state
to a state without Q:

================  ===========================================================================
becomes_pending   P implies Q or ``pending``
can_progress      in a waiting state, H(x) holds for some helpful action and some x
stays_pending     ``pending`` holds after the step
rank_never_rises  the rank does not rise
stays_helpful     if H(x) holds before the step, the rank falls or H(x) holds after it
lowers_rank       if it is a step of the helpful action with x, and H(x) held, the rank falls
================  ===========================================================================

For ``eventually_always``, every state is pending, and the premises about steps are required of all
steps, whether or not Q holds before or after them.

If a single H has no x, ``stays_helpful`` follows from ``can_progress``, because the state after the
step is waiting too. It is then left out if H has several actions, whose guards make it costly.

**The order is well-founded.** Map a bool to 0 or 1, an int k to max(k, 0), and a set to its size,
which is finite for every Python value. A rank that does not rise (falls) is then mapped to a tuple
of natural numbers that does not rise (falls) lexicographically. A rank with further
parameters is compared pointwise; its tuples add up to one that behaves in the same way, because
every sort of an instance is finite. For that reason a rank such as "the terms above the present
one" is admitted too, and a proof that uses it does not cover infinitely many terms.

**Soundness** Take a fair behaviour in which P holds at some point and Q never from then on; for
``eventually_always``, one in which Q is false infinitely often. Ghost fields block no step, so
consider all ways to follow the behaviour from that point in the proof's class: by any action that
leads to the behaviour's next state, or that changes no field of the protocol. All states on these
ways are pending. Choose one of least rank; after it, no step lowers the rank. In it or later Q is
false, so some H(x) holds, and then holds for ever. A step of that action with x is thus always
possible, and would lower the rank. So it cannot be one that changes no field of the protocol, and
the action is enabled in the sense of :mod:`ballotproof.spec.lang.fairness`. By weak fairness, a
later pair of states is a step of it, and following that step lowers the rank: a contradiction.

Strong fairness implies weak fairness, and is used as such. Fairness cannot be contradictory: every
finite behaviour has a fair continuation (machine closure; Abadi and Lamport, "An Old-Fashioned
Recipe for Real Time", 1994). A premise that never holds is left to :mod:`..vacuity_witnesses`.

Each premise is a generated step invariant, so the prover, its cache and certificates treat it like
any other. :mod:`..validation.rankings` evaluates the same rule in plain Python.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Unsupported
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BOOL, INT, Sort, TupleSort
from .enabledness import (
    TRUE,
    ActionFormulaBuilder,
    Variables,
    prime_expression,
    quantify_over_sorts,
)
from .names import ObligationKey
from .proof_obligations import ANY_STATE, VerificationConditions, may_name_ranking_premise
from .ranking_arguments import read_rankings
from .ranking_ir import (
    HelpfulAction,
    InlinedMethod,
    PremiseKind,
    RankingArgument,
    RankingRulePremise,
)

__all__ = ["RankingFormulas", "add_ranking_obligations"]


def add_ranking_obligations(conditions: VerificationConditions) -> VerificationConditions:
    """Add the premises of a proof's rankings to its goals.

    **Errors** SpecError for an error in a ranking; Unsupported.
    """
    spec, proof = conditions.spec, conditions.proof
    taken = {p.name for p in (*spec.properties, *conditions.candidates)}
    arguments = read_rankings(proof, spec)
    if not arguments:
        return conditions
    hinted = {ObligationKey.parse(key).claim for key in proof.lemmas}
    premises = (x for argument in arguments for x in RankingFormulas(spec, argument).premises())
    ranked = conditions.add_rule_premises_to_goals(
        [x for x in premises if x.formula.name in hinted or not _follows_from_can_progress(x)]
    )
    known = {x for cell in ranked.obligations for x in (cell.name, cell.property_name)}
    for key in proof.lemmas:
        if (
            may_name_ranking_premise(proof, key)
            and key not in known
            and ObligationKey.parse(key).claim not in taken
        ):
            raise Diagnostic.PROOF_LEMMA.error(
                proof.at("lemmas", key), name=key, protocol=spec.name
            )
    return ranked


def _follows_from_can_progress(premise: RankingRulePremise) -> bool:
    argument, helpful = premise.argument, premise.helpful
    return (
        premise.kind is PremiseKind.STAYS_HELPFUL
        and argument.goal.kind is not n.PropertyKind.EVENTUALLY_ALWAYS
        and len(argument.helpful) == 1
        and helpful is not None
        and len(helpful.actions) > 1
        and not helpful.fairness.each
    )


class RankingFormulas:
    """The formulas of one ranking. The property's ``parameters`` are free in all but the
    premises."""

    def __init__(self, spec: n.Spec, argument: RankingArgument) -> None:
        self.spec, self.argument, self.goal = spec, argument, argument.goal
        self.builder = ActionFormulaBuilder()
        self.parameters = [
            self.builder.fresh_variable(p.name, p.sort) for p in self.goal.parameters
        ]

    # ------------------------------------------------------------------------------- premises
    def premises(self) -> Iterator[RankingRulePremise]:
        """Yield the premises of the rule, except those that are true by the default of
        ``pending``."""
        argument, rank = self.argument, self.argument.rank
        if argument.pending is not None:
            begins = n.Implies(
                self.leads_to_antecedent(), n.Or((self.leads_to_consequent(), self.pending()))
            )
            yield self._make_premise(
                PremiseKind.BECOMES_PENDING, begins, argument.pending, ANY_STATE
            )
        some_helps = n.Or(tuple(map(self.helpful_condition_formula, argument.helpful)))
        # The model checker evaluates the whole property in every state, so it must be defined.
        progress = n.LetIn(
            "#",
            self._substitute_property_parameters(),
            n.Implies(self.awaiting_goal_formula(), some_helps),
            BOOL,
        )
        yield self._make_premise(PremiseKind.CAN_PROGRESS, progress, rank, ANY_STATE)
        if self.pending() != TRUE:
            stays = self._guard_by_goal_not_reached(prime_expression(self.pending()))
            yield self._make_premise(PremiseKind.STAYS_PENDING, stays, argument.pending or rank)
        never_rises = self._guard_by_goal_not_reached(self.rank_comparison_formula(strictly=False))
        yield self._make_premise(PremiseKind.RANK_NEVER_RISES, never_rises, rank)
        for helpful in argument.helpful:
            kept = self._helpful_kept_formula(helpful)
            stays = self._guard_by_goal_not_reached(
                n.Or((self.rank_comparison_formula(strictly=True), kept))
            )
            yield self._make_premise(
                PremiseKind.STAYS_HELPFUL, stays, helpful.condition, None, helpful
            )
            for action in helpful.actions:
                lowers = self._guard_by_goal_not_reached(
                    self._rank_decrease_formula(helpful, action)
                )
                yield self._make_premise(
                    PremiseKind.LOWERS_RANK, lowers, helpful.condition, action, helpful
                )

    def _make_premise(
        self,
        kind: PremiseKind,
        formula: n.Expr,
        source: InlinedMethod,
        action: n.Action | None = None,
        helpful: HelpfulAction | None = None,
    ) -> RankingRulePremise:
        """Close a formula and name it. The docstrings of ``source`` and the rank cite lemmas."""
        words = [self.goal.name, *([helpful.name] if helpful else []), kind.value]
        if helpful is not None and action is not None and action.name != helpful.name:
            words += ["by", action.name]
        cited = [source, self.argument.rank]
        if kind is PremiseKind.CAN_PROGRESS:
            cited += [x.condition for x in self.argument.helpful]
        closed = n.Property(
            "_".join(words),
            n.PropertyKind.STEP_INVARIANT,
            (n.Return(quantify_over_sorts(n.FoldOp.ALL, self.parameters, formula)),),
            doc="\n".join(x.doc for x in cited),
            parameters=() if action is None else action.parameters,
            span=source.span,
        )
        return RankingRulePremise(kind, self.argument, closed, action, helpful)

    def _guard_by_goal_not_reached(self, formula: n.Expr) -> n.Expr:
        """Require a formula of the steps that the rule is about."""
        if self.goal.kind is n.PropertyKind.EVENTUALLY_ALWAYS:
            return formula
        still_waiting = n.Not(prime_expression(self.leads_to_consequent()))
        return n.Implies(n.And((self.awaiting_goal_formula(), still_waiting)), formula)

    def _rank_decrease_formula(self, helpful: HelpfulAction, action: n.Action) -> n.Expr:
        arguments = {p.name: n.Var(p.name, p.sort) for p in action.parameters}
        for s in walk.statements_in(action.body):
            if isinstance(s, n.Let) and s.name in arguments:
                raise Unsupported(
                    f"{s.span}: the helpful action {action.name} assigns its parameter {s.name}; "
                    "use a new name"
                )
        holds = self._substitute_method_parameters(
            helpful.condition, [arguments[x] for x in helpful.fairness.each]
        )
        return n.Implies(holds, self.rank_comparison_formula(strictly=True))

    # --------------------------------------------------------------------------- the property
    def _substitute_property_parameters(self) -> n.Expr:
        names = (p.name for p in self.goal.parameters)
        return self.builder.substitute_variables(
            self.goal.value, dict(zip(names, self.parameters, strict=True))
        )

    def _substitute_method_parameters(
        self, method: InlinedMethod, each: Sequence[n.Var] = ()
    ) -> n.Expr:
        names = (p.name for p in method.parameters)
        arguments = dict(zip(names, (*self.parameters, *each), strict=True))
        return self.builder.substitute_variables(method.value, arguments)

    def leads_to_antecedent(self) -> n.Expr:
        """P: the states from which the conclusion must follow."""
        if self.goal.kind is n.PropertyKind.LEADS_TO:
            return n.TupleItem(self._substitute_property_parameters(), 0, BOOL)
        is_eventually = self.goal.kind is n.PropertyKind.EVENTUALLY
        return self.builder.initial_state_formula(self.spec) if is_eventually else TRUE

    def leads_to_consequent(self) -> n.Expr:
        """Q: what must come true."""
        is_pair = self.goal.kind is n.PropertyKind.LEADS_TO
        return (
            n.TupleItem(self._substitute_property_parameters(), 1, BOOL)
            if is_pair
            else self._substitute_property_parameters()
        )

    def pending(self) -> n.Expr:
        """The condition that holds from the premise until the conclusion."""
        if self.argument.pending is not None:
            return self._substitute_method_parameters(self.argument.pending)
        return self.leads_to_antecedent() if self.goal.kind is n.PropertyKind.LEADS_TO else TRUE

    def awaiting_goal_formula(self) -> n.Expr:
        """The state is pending, and the conclusion is false."""
        return n.And((n.Not(self.leads_to_consequent()), self.pending()))

    # ------------------------------------------------------------------------ helpful actions
    def helpful_condition_formula(self, helpful: HelpfulAction) -> n.Expr:
        """H(x) holds for some x."""
        return self._quantify_over_helpful_arguments(n.FoldOp.ANY, helpful, lambda _: TRUE)

    def _quantify_over_helpful_arguments(
        self, op: n.FoldOp, helpful: HelpfulAction, body: Callable[[Sequence[n.Var]], n.Expr]
    ) -> n.Expr:
        """Say ``body`` of ALL or ANY of the x with H(x)."""

        def of_step(arguments: Variables) -> n.Expr:
            each = [arguments[x] for x in helpful.fairness.each]
            parts = self._substitute_method_parameters(helpful.condition, each), body(each)
            return n.And(parts) if op is n.FoldOp.ANY else n.Implies(*parts)

        cases = tuple(
            self.builder.quantify_over_enabled_steps(op, a, of_step) for a in helpful.actions
        )
        return n.Or(cases) if op is n.FoldOp.ANY else n.And(cases)

    def _helpful_kept_formula(self, helpful: HelpfulAction) -> n.Expr:
        """Each H(x) that holds before the step holds after it."""
        after = partial(self._helpful_after_step_formula, helpful)
        if len(helpful.actions) > 1 and not helpful.fairness.each:  # linear in the actions
            return n.Implies(self.helpful_condition_formula(helpful), after(()))
        return self._quantify_over_helpful_arguments(n.FoldOp.ALL, helpful, after)

    def _helpful_after_step_formula(self, helpful: HelpfulAction, each: Sequence[n.Var]) -> n.Expr:
        """H(x) holds after the step."""
        given = dict(zip(helpful.fairness.each, each, strict=True))
        enabled = (
            self.builder.quantify_over_enabled_steps(n.FoldOp.ANY, a, lambda _: TRUE, given)
            for a in helpful.actions
        )
        return prime_expression(
            n.And(
                (n.Or(tuple(enabled)), self._substitute_method_parameters(helpful.condition, each))
            )
        )

    # ------------------------------------------------------------------------------- the rank
    def rank_comparison_formula(self, *, strictly: bool) -> n.Expr:
        """The rank falls in the step, or without ``strictly``, it does not rise."""
        further = self.argument.rank.parameters[len(self.parameters) :]

        def compare_all(op: n.FoldOp, *, strictly: bool) -> n.Expr:
            point = [self.builder.fresh_variable(p.name, p.sort) for p in further]
            return quantify_over_sorts(
                op, point, self._lexicographic_comparison_formula(point, strictly=strictly)
            )

        if not strictly:
            return compare_all(n.FoldOp.ALL, strictly=False)
        falls = compare_all(n.FoldOp.ANY, strictly=True)
        return n.And((compare_all(n.FoldOp.ALL, strictly=False), falls)) if further else falls

    def _lexicographic_comparison_formula(
        self, point: Sequence[n.Var], *, strictly: bool
    ) -> n.Expr:
        """Compare the ranks lexicographically, for one value of the further parameters."""
        rank = self.argument.rank
        old, new = (self.builder.fresh_variable("rank", rank.result) for _ in range(2))
        result: n.Expr = n.Literal(not strictly, BOOL)
        pairs = zip(_flatten_rank_tuple(new), _flatten_rank_tuple(old), strict=True)
        for a, b in reversed(list(pairs)):
            at_most, below = _component_comparison_formulas(a, b, a.sort)
            result = n.And((at_most, n.Or((below, result))))
        result = n.LetIn(
            new.name,
            prime_expression(self._substitute_method_parameters(rank, point)),
            result,
            BOOL,
        )
        return n.LetIn(old.name, self._substitute_method_parameters(rank, point), result, BOOL)


def _flatten_rank_tuple(rank: n.Expr) -> list[n.Expr]:
    """Flatten nested tuples, most significant component first."""
    if not isinstance(rank.sort, TupleSort):
        return [rank]
    return [
        x
        for i, of in enumerate(rank.sort.items)
        for x in _flatten_rank_tuple(n.TupleItem(rank, i, of))
    ]


def _component_comparison_formulas(new: n.Expr, old: n.Expr, sort: Sort) -> tuple[n.Expr, n.Expr]:
    """Return the formulas that a component does not rise, and that, given this, it falls."""
    if sort == BOOL:
        return n.Implies(new, old), n.And((old, n.Not(new)))
    if sort == INT:
        return n.Le(new, old), n.And((n.Lt(new, old), n.Lt(n.Literal(0, INT), old)))
    return n.IsSubset(new, old), n.Not(n.IsSubset(old, new))
