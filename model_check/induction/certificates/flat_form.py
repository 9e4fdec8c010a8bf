"""Read the instances of quantifiers from Z3's proof by E-matching. Nothing here is trusted.

Z3 gets the prover's formulas in a flat form. An existential quantifier is replaced by Skolem
functions. Any other is replaced by an atom over its free variables, and a rule with the
quantifier's patterns says what follows from that atom. Z3's proof then names the values of all
variables of each instance.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple

import z3  # type: ignore[import-untyped]  # ships no types

from ....spec.lang.classes import dataclass
from ...backends.fol import terms as t
from ...backends.fol.seeded_triggers import seed_facts, seeded_patterns
from ...backends.fol.signature import EncodingOptions, Signature
from ...backends.fol.smtlib import format_term, format_with_sharing, quote_symbol
from ...backends.fol.solver import BY_RELEVANCE, disable_malloc_trimming, global_z3_options
from ...backends.fol.terms import BOOL, Function, Term
from ...backends.z3_limits import fit_resource_limit

__all__ = [
    "FlatForm",
    "FlatInstance",
    "FlatRefutation",
    "free_variables",
    "is_universal",
    "quantifier_occurrences",
    "rule_variables",
]

TUNINGS = ((2, 5.0), (6, 10.0), (2, 10.0))
"""By seed: Z3's arithmetic solver, and up to which generation of terms it instantiates eagerly. The
second are its defaults, which are several times slower while it records a proof."""

Polarity = bool | None
"""Whether a subformula has to be true or false; None if both can matter."""


@dataclass(frozen=True, slots=True)
class _InstantiationRule:
    """What follows from a quantifier's atom: every instance, or else one for Skolem functions."""

    quantifier: Term
    positive: bool
    name: str
    text: str
    mentioned: tuple[Term, ...]


class FlatInstance(NamedTuple):
    """A quantifier, its truth value, and Z3's terms for the variables of its rule, by name."""

    quantifier: Term
    positive: bool
    bindings: Mapping[str, Any]


class FlatRefutation(NamedTuple):
    """The ``instances`` in Z3's proof, and the ``functions`` of their terms, by name."""

    instances: Sequence[FlatInstance]
    functions: Mapping[str, Function]


class FlatForm:
    """Flattens the formulas of one signature, with the symbols of ``renaming`` replaced. With
    ``by_tags``, a quantifier without patterns is instantiated at every tagged term."""

    def __init__(
        self, renaming: Mapping[Function, Function] = {}, *, by_tags: bool = False
    ) -> None:
        self._renaming, self._by_tags = renaming, by_tags
        self._atoms: dict[Term, Term] = {}
        self._flat: dict[tuple[Term, Polarity], Term] = {}
        self._rules: dict[tuple[Term, bool, bool], _InstantiationRule] = {}
        self.quantifiers: dict[str, Term] = {}
        """The quantifier that each atom stands for."""
        self.skolems: dict[str, tuple[Term, Term]] = {}
        """The quantifier and the variable of each Skolem function."""

    def refute(
        self,
        formulas: Sequence[Term],
        signature: Signature,
        style: EncodingOptions,
        *,
        resources: int,
        seed: int,
        models: bool = False,
        depth: int | None = None,
    ) -> FlatRefutation | None:
        """Return None if Z3 finds no refutation. ``depth`` limits the chains of instances."""
        rules: dict[str, _InstantiationRule] = {}
        work = [x for f in formulas for x in quantifier_occurrences(f, True)]
        for q, positive, skolemised in work:
            if (
                not skolemised
                and (rule := self._instantiation_rule_for(q, positive, style.seeded)).name
                not in rules
            ):
                rules[rule.name] = rule
                work += quantifier_occurrences(q.args[0], positive)
        flat = [self._rename(self._replace_quantifiers_by_atoms(f, True)) for f in formulas]
        mentioned = [*flat, *(x for rule in rules.values() for x in rule.mentioned)]
        if style.seeded:
            flat.append(seed_facts(mentioned))
            mentioned.append(flat[-1])
            models = True
        lines = signature.smtlib_declarations(mentioned, str)
        lines += [f"(assert {format_with_sharing(f)})" for f in flat]
        lines += [rule.text for rule in rules.values()]
        proof = _ask_z3_for_proof(
            "\n".join(lines),
            resources,
            seed,
            models=models,
            by_activity=models or style.shallow,
            depth=depth,
        )
        if proof is None:
            return None
        ground = [r.name for r in rules.values() if not rule_variables(r.quantifier, r.positive)]
        used: list[tuple[str, dict[str, Any]]] = [(name, {}) for name in ground]
        instances = [
            FlatInstance(rules[name].quantifier, rules[name].positive, bindings)
            for name, bindings in (*used, *_instantiations_in_proof(proof))
        ]
        functions = {f.name: f for x in mentioned for f in t.function_symbols_in(x)}
        return FlatRefutation(instances, functions)

    def _rename(self, f: Term) -> Term:
        return t.rename_functions(f, self._renaming) if self._renaming else f

    def _replace_quantifiers_by_atoms(self, f: Term, polarity: Polarity) -> Term:
        if (f, polarity) not in self._flat:
            if not f.binders:
                polarities = iter(t.argument_polarities(f, polarity))
                made = (
                    t.map_direct_subterms(
                        f, lambda x: self._replace_quantifiers_by_atoms(x, next(polarities))
                    )
                    if f.args
                    else f
                )
            elif polarity is None or is_universal(f, polarity):
                made = self._atom_standing_for_quantifier(f)
            else:
                made = self._skolemise(f, polarity)
            self._flat[f, polarity] = made
        return self._flat[f, polarity]

    def _atom_standing_for_quantifier(self, q: Term) -> Term:
        if q not in self._atoms:
            name = f"Q{len(self._atoms)}"
            self.quantifiers[name] = q
            self._atoms[q] = t.apply_function(
                Function(name, tuple(x.sort for x in free_variables(q)), BOOL), free_variables(q)
            )
        return self._atoms[q]

    def _skolemise(self, q: Term, positive: bool) -> Term:
        """The body of a quantifier, with Skolem functions for its variables."""
        atom, skolems = self._atom_standing_for_quantifier(q), {}
        for i, x in enumerate(q.binders):
            function = Function(f"{atom.name}.{i}", tuple(y.sort for y in atom.args), x.sort)
            self.skolems[function.name] = q, x
            skolems[x] = t.apply_function(function, atom.args)
        return t.substitute(self._replace_quantifiers_by_atoms(q.args[0], positive), skolems)

    def _instantiation_rule_for(self, q: Term, positive: bool, seeded: bool) -> _InstantiationRule:
        """The rule for a quantifier where it is taken as true, or as false."""
        if (q, positive, seeded) not in self._rules:
            atom, variables = (
                self._atom_standing_for_quantifier(q),
                rule_variables(q, positive),
            )
            name = f"{atom.name}.{str(positive).lower()}"
            if is_universal(q, positive):
                body = self._replace_quantifiers_by_atoms(q.args[0], positive)
                own = seeded_patterns(q) if seeded else q.patterns
                if self._by_tags and not own:
                    own = (tuple(map(_tag, q.binders)),)
                patterns = [(atom, *p) if q.free else p for p in own]
            else:
                body, patterns = self._skolemise(q, positive), [(atom,)]
            body, patterns = self._rename(body), [tuple(map(self._rename, p)) for p in patterns]
            premise, body = (atom, body) if positive else (t.negate(atom), t.negate(body))
            if q.free:
                text = _format_forall(variables, t.implies(premise, body), patterns, name)
            else:
                rest = (
                    _format_forall(variables, body, patterns, name)
                    if variables
                    else format_with_sharing(body)
                )
                text = f"(=> {format_term(premise)} {rest})"
            mentioned = (atom, body, *variables, *(x for p in patterns for x in p))
            self._rules[q, positive, seeded] = _InstantiationRule(
                q, positive, name, f"(assert {text})", mentioned
            )
        return self._rules[q, positive, seeded]


@cache
def free_variables(q: Term) -> tuple[Term, ...]:
    """Return the free variables of a quantifier, in order of first occurrence."""
    return tuple(x for x in t.subterms(q) if x in q.free) if q.free else ()


def is_universal(q: Term, positive: bool) -> bool:
    return (q.op == "forall") == positive


def rule_variables(q: Term, positive: bool) -> tuple[Term, ...]:
    """The variables of a quantifier's rule."""
    return (*free_variables(q), *q.binders) if is_universal(q, positive) else free_variables(q)


@cache
def quantifier_occurrences(f: Term, polarity: Polarity) -> tuple[tuple[Term, bool, bool], ...]:
    """The quantifiers of a formula that lie under no atom, outermost first: each with a truth value
    that can matter, and whether it is skolemised in place."""
    if not f.binders:
        parts = zip(f.args, t.argument_polarities(f, polarity), strict=True)
        return tuple(dict.fromkeys(x for part, p in parts for x in quantifier_occurrences(part, p)))
    if polarity is None:
        return (f, True, False), (f, False, False)
    if is_universal(f, polarity):
        return ((f, polarity, False),)
    return ((f, polarity, True), *quantifier_occurrences(f.args[0], polarity))


def _tag(x: Term) -> Term:
    return t.apply_function(Function(f"tag.{x.sort}", (x.sort,), BOOL), (x,))


def _format_forall(
    variables: Sequence[Term], body: Term, patterns: Sequence[t.Pattern], name: str
) -> str:
    binders = " ".join(f"({quote_symbol(x.name)} {quote_symbol(x.sort)})" for x in variables)
    marks = "".join(f" :pattern ({' '.join(map(format_term, p))})" for p in patterns)
    return f"(forall ({binders}) (! {format_with_sharing(body)} :qid {name}{marks}))"


def _ask_z3_for_proof(
    text: str, resources: int, seed: int, *, models: bool, by_activity: bool, depth: int | None
) -> Any:
    """Z3's proof that the formulas are contradictory, or None."""
    disable_malloc_trimming()
    arithmetic, eager = TUNINGS[seed % len(TUNINGS)]
    # With DER, Z3 would eliminate a variable that equals a term, and not report that instance.
    options = {"rewriter.enable_der": False, "smt.qi.eager_threshold": depth or eager}
    with global_z3_options(options | ({"smt.qi.lazy_threshold": depth} if depth else {})):
        solver = z3.SimpleSolver(ctx=z3.Context(proof=True))
        solver.set(mbqi=models, random_seed=seed, rlimit=fit_resource_limit(resources))
        solver.set(**{"arith.solver": arithmetic}, **({} if by_activity else BY_RELEVANCE))
        solver.from_string(text)
        return solver.proof() if solver.check() == z3.unsat else None


def _instantiations_in_proof(proof: Any) -> Iterator[tuple[str, dict[str, Any]]]:
    """The rule and the values of its variables, for each instantiation in a proof."""
    context = proof.ctx.ref()
    rewrites = (z3.Z3_OP_PR_REWRITE, z3.Z3_OP_PR_QUANT_INTRO, z3.Z3_OP_PR_NNF_POS)
    work, seen = [proof.as_ast()], set()
    while work:
        step = work.pop()
        if step.value in seen or z3.Z3_get_ast_kind(context, step) != z3.Z3_APP_AST:
            continue
        seen.add(step.value)
        kind = z3.Z3_get_decl_kind(context, z3.Z3_get_app_decl(context, step))
        if kind == z3.Z3_OP_PR_QUANT_INST:
            e: Any = z3.ExprRef(step, proof.ctx)
            rule = e.arg(0).arg(0).arg(0)  # the conclusion is: not the rule, or its instance
            yield rule.qid(), {rule.var_name(i): x for i, x in enumerate(e.decl().params())}
        elif kind not in rewrites:
            premises = z3.Z3_get_app_num_args(context, step) - 1
            work += [z3.Z3_get_app_arg(context, step, i) for i in range(premises)]
