"""Ask Z3 which instances of quantifiers refute a query. Nothing here is trusted.

Z3 gets the prover's formulas in a flat form. An existential quantifier is replaced by Skolem
functions. Any other is replaced by an atom over its free variables, and a rule with the
quantifier's patterns says what follows from that atom. Z3's proof then names the values of all
variables of each instance, and they are translated for the checker.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cache, reduce
from typing import Any

import z3  # type: ignore[import-untyped]  # ships no types

from ....spec.lang.classes import dataclass
from ...backends.fol import terms as t
from ...backends.fol.opaque_subformulas import abstract_shared_subformulas
from ...backends.fol.seeded_triggers import seed_facts, seeded_patterns
from ...backends.fol.signature import EncodingOptions
from ...backends.fol.smtlib import format_term, format_with_sharing, quote_symbol
from ...backends.fol.solver import BY_RELEVANCE, disable_malloc_trimming, global_z3_options
from ...backends.fol.terms import BOOL, Function, Term
from ...backends.fol.triggers import mark_goal_lookups_as_triggers, split_quantifier_prefix
from ...backends.z3_limits import fit_resource_limit
from ..solving.queries import Query
from .checker import TRUE
from .formula_translation import FormulaTranslator
from .ground_prover import Instance
from .link_triggers import without_tags_on_records

__all__ = ["QuantifierInstantiator"]

TUNINGS = ((2, 5.0), (6, 10.0), (2, 10.0))
"""By seed: Z3's arithmetic solver, and up to which generation of terms it instantiates eagerly. The
second are its defaults, which are several times slower while it records a proof."""

Values = dict[Term, int]
"""The checker's terms for some of the prover's variables."""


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


class QuantifierInstantiator:
    """Finds quantifier instances for the queries of one encoding style.

    With ``renaming``, Z3 and the checker get the formulas with those symbols replaced. With
    ``by_lookups``, a quantifier over wide records is instantiated only where their set is read.
    With ``by_tags``, a quantifier without patterns is instantiated at every tagged term.
    """

    def __init__(
        self,
        translate: FormulaTranslator,
        renaming: Mapping[Function, Function] | None = None,
        *,
        by_lookups: bool = False,
        by_tags: bool = False,
    ) -> None:
        self.translate = translate.with_renaming(renaming) if renaming else translate
        self._renaming, self._by_lookups, self._by_tags = renaming or {}, by_lookups, by_tags
        self.terms = translate.vocabulary.terms
        self._atoms: dict[Term, Term] = {}
        self._flat: dict[tuple[Term, Polarity], Term] = {}
        self._rules: dict[tuple[Term, bool, bool], _InstantiationRule] = {}
        self._quantifiers: dict[str, Term] = {}  # by the name of the atom
        self._skolems: dict[str, tuple[Term, Term]] = {}
        self._origins: dict[tuple[Term, bool], Term] = {}  # of quantifiers that were merged

    def find_refuting_instantiations(
        self,
        question: Query,
        style: EncodingOptions,
        *,
        resources: int,
        seed: int,
        models: bool,
        depth: int | None = None,
    ) -> list[Instance] | None:
        """Return the instances in Z3's refutation of a query; None if it finds no refutation.
        ``depth`` limits their chains."""
        formulas = self._query_to_solver_formulas(question, style)
        rules: dict[str, _InstantiationRule] = {}
        work = [x for f in formulas for x in _quantifier_occurrences(f, True)]
        for q, positive, skolemised in work:
            if (
                not skolemised
                and (rule := self._instantiation_rule_for(q, positive, style.seeded)).name
                not in rules
            ):
                rules[rule.name] = rule
                work += _quantifier_occurrences(q.args[0], positive)
        flat = [self._rename(self._replace_quantifiers_by_atoms(f, True)) for f in formulas]
        mentioned = [*flat, *(x for rule in rules.values() for x in rule.mentioned)]
        if style.seeded:
            flat.append(seed_facts(mentioned))
            mentioned.append(flat[-1])
            models = True
        lines = self.translate.lowering.signature.smtlib_declarations(mentioned, str)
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
        functions = {f.name: f for x in mentioned for f in t.function_symbols_in(x)}
        read = _Z3TermReader(self, functions)
        found = [x for f in formulas for x in self._skolem_witnesses_in_formula(f, True, {})]
        ground = [
            r.name
            for r in rules.values()
            if not _instantiation_rule_variables(r.quantifier, r.positive)
        ]
        used: list[tuple[str, dict[str, Any]]] = [(name, {}) for name in ground]
        for name, bindings in (*used, *_instantiations_in_proof(proof)):
            q, positive = rules[name].quantifier, rules[name].positive
            values = {
                x: read.term_bound_to_variable(x, bindings)
                for x in _instantiation_rule_variables(q, positive)
            }
            found += (
                self._to_checker_instantiations
                if _is_universal(q, positive)
                else self._skolem_witnesses_of_quantifier
            )(q, values)
            found += self._skolem_witnesses_in_formula(q.args[0], positive, values)
        return list(dict.fromkeys(found))

    # ------------------------------------------------------------------------------ the flat form
    def _query_to_solver_formulas(self, question: Query, style: EncodingOptions) -> list[Term]:
        """The formulas as the prover gives them to Z3."""
        lowering = self.translate.lowering
        problem = lowering.query_to_named_assertions(question)
        if style.closed:
            sorts = frozenset(lowering.signature.subsets) if style.closed == "quorums" else None
            problem = (
                abstract_shared_subformulas(problem, sorts, self.translate.meanings) or problem
            )
        if (names := lowering.definitions) is not None:
            for part in (p for f in question.hypotheses.values() for p in t.conjuncts(f)):
                for merged in t.conjuncts(lowering.preprocess_hypothesis(part)):
                    self._origins[merged, True] = part
            for part in t.conjuncts(question.goal):
                looked = names.unfold(
                    t.negate(mark_goal_lookups_as_triggers(part, names.lookups)), keep=True
                )
                self._origins[t.negate(looked), False] = part
        return [without_tags_on_records(f) if self._by_lookups else f for _, f in problem]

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
            elif polarity is None or _is_universal(f, polarity):
                made = self._atom_standing_for_quantifier(f)
            else:
                made = self._skolemise(f, polarity)
            self._flat[f, polarity] = made
        return self._flat[f, polarity]

    def _atom_standing_for_quantifier(self, q: Term) -> Term:
        if q not in self._atoms:
            name = f"Q{len(self._atoms)}"
            self._quantifiers[name] = q
            self._atoms[q] = t.apply_function(
                Function(name, tuple(x.sort for x in _free_variables(q)), BOOL), _free_variables(q)
            )
        return self._atoms[q]

    def _skolemise(self, q: Term, positive: bool) -> Term:
        """The body of a quantifier, with Skolem functions for its variables."""
        atom, skolems = self._atom_standing_for_quantifier(q), {}
        for i, x in enumerate(q.binders):
            function = Function(f"{atom.name}.{i}", tuple(y.sort for y in atom.args), x.sort)
            self._skolems[function.name] = q, x
            skolems[x] = t.apply_function(function, atom.args)
        return t.substitute(self._replace_quantifiers_by_atoms(q.args[0], positive), skolems)

    def _instantiation_rule_for(self, q: Term, positive: bool, seeded: bool) -> _InstantiationRule:
        """The rule for a quantifier where it is taken as true, or as false."""
        if (q, positive, seeded) not in self._rules:
            atom, variables = (
                self._atom_standing_for_quantifier(q),
                _instantiation_rule_variables(q, positive),
            )
            name = f"{atom.name}.{str(positive).lower()}"
            if _is_universal(q, positive):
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

    # --------------------------------------------------------------------- in the checker's terms
    def translate_application(self, f: Function, arguments: Sequence[int]) -> int:
        """Translate the application of a function of the flat form to a term of the checker."""
        if f.name in self._quantifiers:
            q = self._quantifiers[f.name]
            values = dict(zip(_free_variables(q), arguments, strict=True))
            return self.translate.translate_with_substitution(q, values)
        if f.name in self._skolems:
            q, x = self._skolems[f.name]
            values = dict(zip(_free_variables(q), arguments, strict=True))
            self._skolem_witnesses_of_quantifier(q, values)
            return values.get(x) or self.placeholder_term_of_sort(x.sort)
        return self.translate.translate_application(f, arguments)

    def name_witnesses(self, q: Term, constants: Sequence[Term]) -> list[Instance]:
        """Translate these Skolem constants of a closed quantifier as its witnesses from now on."""
        values: Values = {}
        found = self._skolem_witnesses_of_quantifier(q, values)
        for x, constant in zip(q.binders, constants, strict=True):
            assert constant.function is not None
            self.translate.witnesses[constant.function] = values[x]
        return found

    def instantiate(self, q: Term, chosen: Sequence[Term]) -> list[Instance]:
        """Return the instance of a closed quantifier for these terms."""
        values = dict(zip(q.binders, map(self.translate, chosen), strict=True))
        return self._to_checker_instantiations(q, values)

    def placeholder_term_of_sort(self, sort: str) -> int:
        """A term for a value that does not matter."""
        return self.terms.make("variable", (0, sort))

    def _used_bound_variables(self, q: Term) -> list[Term]:
        """The variables that a quantifier keeps in the checker's form."""
        free = self.terms.free[self.translate(q.args[0])]
        return [x for x in q.binders if self.translate(x) in free]

    def _to_checker_instantiations(self, q: Term, values: Values) -> list[Instance]:
        """An instance of a quantifier, or of the nested ones that it was merged from."""
        origin = self._origins.get((q, True))
        chain, equations = ((), ()) if origin is None else _mergeable_nested_quantifiers(origin)
        for x, value in equations * 2:  # variables that the merged quantifier has solved for
            if x not in values and value.free <= values.keys():
                values[x] = self.translate.translate_with_substitution(value, values)
        return [
            (
                abs(self.translate.translate_with_substitution(x, values)),
                tuple(values[y] for y in bound),
            )
            for x in dict.fromkeys((*chain, q))
            if (bound := self._used_bound_variables(x)) and x.free.union(bound) <= values.keys()
        ]

    def _skolem_witnesses_in_formula(
        self, f: Term, positive: bool, values: Values
    ) -> list[Instance]:
        """The witnesses of the quantifiers that were skolemised in a formula."""
        inside = [q for q, _, skolemised in _quantifier_occurrences(f, positive) if skolemised]
        return [x for q in inside for x in self._skolem_witnesses_of_quantifier(q, values)]

    def _skolem_witnesses_of_quantifier(self, q: Term, values: Values) -> list[Instance]:
        """Return the witness instances of a skolemised quantifier, adding their terms to
        ``values``."""
        origin = self._origins.get((q, False))
        found: list[Instance] = []
        for x in (() if origin is None else _mergeable_nested_quantifiers(origin)[0]) or (q,):
            if x.free <= values.keys():
                values.update({y: self.placeholder_term_of_sort(y.sort) for y in x.binders})
                if bound := self._used_bound_variables(x):
                    atom = abs(self.translate.translate_with_substitution(x, values))
                    _, body, arguments = self.terms.rows[atom]
                    for y, v in zip(bound, self.terms.variables(body), strict=True):
                        values[y] = self.terms.make("witness", (body, v), *arguments)
                    found.append((atom, None))
        return found


class _Z3TermReader:
    """Translates the terms of one Z3 proof to terms of the checker."""

    def __init__(self, owner: QuantifierInstantiator, functions: Mapping[str, Function]) -> None:
        self.owner, self.functions = owner, functions
        self._done: dict[int, int] = {}

    def term_bound_to_variable(self, x: Term, bindings: Mapping[str, Any]) -> int:
        return (
            self.read_term(bindings[x.name])
            if x.name in bindings
            else self.owner.placeholder_term_of_sort(x.sort)
        )

    def read_term(self, e: Any) -> int:
        key = e.get_id()
        if key not in self._done:
            self._done[key] = self._translate_term(e)
        return self._done[key]

    def _translate_term(self, e: Any) -> int:
        make, conjunction = self.owner.terms.make, self.owner.translate.vocabulary.make_conjunction
        declaration = e.decl()
        kind, name = declaration.kind(), declaration.name()
        parts = [self.read_term(x) for x in e.children()]

        def fold_operator(items: Sequence[int], operator: str = "+") -> int:
            return reduce(lambda a, b: make(operator, None, a, b), items)

        def negate_integer(x: int) -> int:
            return make("*", None, make("number", -1), x)

        match kind:
            case z3.Z3_OP_UNINTERPRETED if name in self.functions:
                return self.owner.translate_application(self.functions[name], parts)
            case z3.Z3_OP_DT_CONSTRUCTOR:
                return self.owner.translate(t.enum_member(name, e.sort().name()))
            case z3.Z3_OP_ANUM:
                # Not as_long(): a value bound by an instantiation is a plain ExprRef.
                return make("number", int(z3.Z3_get_numeral_string(e.ctx_ref(), e.as_ast())))
            case z3.Z3_OP_TRUE | z3.Z3_OP_FALSE:
                return TRUE if kind == z3.Z3_OP_TRUE else -TRUE
            case z3.Z3_OP_NOT:
                return -parts[0]
            case z3.Z3_OP_AND:
                return conjunction(parts)
            case z3.Z3_OP_OR:
                return -conjunction(-x for x in parts)
            case z3.Z3_OP_ITE:
                return make("ite", None, *parts)
            case z3.Z3_OP_EQ | z3.Z3_OP_LE | z3.Z3_OP_IDIV | z3.Z3_OP_MOD:
                return make(name, None, *parts)
            case z3.Z3_OP_GE:
                return make("<=", None, *reversed(parts))
            case z3.Z3_OP_LT:
                return -make("<=", None, *reversed(parts))
            case z3.Z3_OP_GT:
                return -make("<=", None, *parts)
            case z3.Z3_OP_ADD | z3.Z3_OP_MUL:
                return fold_operator(parts, name)
            case z3.Z3_OP_SUB:
                return fold_operator([parts[0], *map(negate_integer, parts[1:])])
            case z3.Z3_OP_UMINUS:
                return negate_integer(parts[0])
            case _:  # a symbol of Z3's own
                return self.owner.placeholder_term_of_sort(e.sort().name())


@cache
def _free_variables(q: Term) -> tuple[Term, ...]:
    """Return the free variables of a quantifier, in order of first occurrence."""
    return tuple(x for x in t.subterms(q) if x in q.free) if q.free else ()


def _is_universal(q: Term, positive: bool) -> bool:
    return (q.op == "forall") == positive


def _instantiation_rule_variables(q: Term, positive: bool) -> tuple[Term, ...]:
    """The variables of a quantifier's rule."""
    return (*_free_variables(q), *q.binders) if _is_universal(q, positive) else _free_variables(q)


@cache
def _quantifier_occurrences(f: Term, polarity: Polarity) -> tuple[tuple[Term, bool, bool], ...]:
    """The quantifiers of a formula that lie under no atom, outermost first: each with a truth value
    that can matter, and whether it is skolemised in place."""
    if not f.binders:
        parts = zip(f.args, t.argument_polarities(f, polarity), strict=True)
        return tuple(
            dict.fromkeys(x for part, p in parts for x in _quantifier_occurrences(part, p))
        )
    if polarity is None:
        return (f, True, False), (f, False, False)
    if _is_universal(f, polarity):
        return ((f, polarity, False),)
    return ((f, polarity, True), *_quantifier_occurrences(f.args[0], polarity))


@cache
def _mergeable_nested_quantifiers(
    f: Term,
) -> tuple[tuple[Term, ...], tuple[tuple[Term, Term], ...]]:
    """The nested quantifiers that the prover may merge into one, outermost first; and the equations
    by which it may then eliminate variables."""
    binders, guards, body = split_quantifier_prefix(
        f, lambda x: any(y.op == "forall" for y in t.subterms(x))
    )
    chain = [x for x in t.subterms(f) if x.binders and x.binders[0] in binders]
    sides = [x.args for x in t.conjuncts(t.conjunction((*guards, t.negate(body)))) if x.op == "="]
    equations = [(x, y) for a, b in sides for x, y in ((a, b), (b, a)) if x in binders]
    return tuple(sorted(chain, key=lambda x: binders.index(x.binders[0]))), tuple(equations)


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
