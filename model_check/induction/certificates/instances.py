"""Ask Z3 which instances of quantifiers refute a question. Nothing here is trusted.

Z3 gets the prover's formulas in a flat form. Each quantifier is replaced by an atom over its free
variables, and a rule with the quantifier's patterns says what follows from that atom. Z3's proof
then names the values of all variables of each instance, and they are translated for the checker.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache, reduce
from typing import Any

import z3  # type: ignore[import-untyped]  # ships no types

from ....spec.lang.classes import dataclass
from ...backends.fol import terms as t
from ...backends.fol.opaque import closed
from ...backends.fol.signature import Style
from ...backends.fol.smtlib import assertion, symbol, written
from ...backends.fol.solver import BY_RELEVANCE, keep_freed_memory
from ...backends.fol.terms import BOOL, Function, Term
from ...backends.fol.triggers import looking, prenex
from ..question import Question
from .checker import TRUE
from .formulas import Translator
from .ground import Instance

__all__ = ["Instantiator"]

OLDER_SIMPLEX = 2

Values = dict[Term, int]
"""The checker's terms for some of the prover's variables."""


@dataclass(frozen=True, slots=True)
class _Rule:
    """What follows from a quantifier's atom: every instance, or else one for Skolem functions."""

    quantifier: Term
    universal: bool
    text: str
    mentioned: tuple[Term, ...]
    inner: tuple[tuple[Term, bool], ...]


class Instantiator:
    """Finds instances for the questions of one style."""

    def __init__(self, translate: Translator) -> None:
        self.translate = translate
        self.terms = translate.vocabulary.terms
        self._flat: dict[Term, Term] = {}
        self._rules: dict[tuple[Term, bool], _Rule] = {}
        self._quantifiers: dict[str, Term] = {}  # by the name of the atom
        self._skolems: dict[str, tuple[Term, Term]] = {}
        self._origins: dict[tuple[Term, bool], Term] = {}  # of quantifiers that were merged

    def instances(
        self, question: Question, style: Style, *, resources: int, seed: int, models: bool
    ) -> list[Instance] | None:
        """The instances in Z3's refutation of a question; None if it finds no refutation."""
        formulas = self._problem(question, style)
        rules: dict[tuple[Term, bool], _Rule] = {}
        work = [x for f in formulas for x in _occurrences(f, True)]
        for key in work:
            if key not in rules:
                rules[key] = self._rule(*key)
                work += rules[key].inner
        flat = [self._flattened(f) for f in formulas]
        mentioned = [*flat, *(x for rule in rules.values() for x in rule.mentioned)]
        lines = self.translate.lowering.signature.declared(mentioned, str)
        lines += [f"(assert {assertion(f)})" for f in flat]
        lines += [rule.text for rule in rules.values()]
        proof = _refutation("\n".join(lines), resources, seed, models=models)
        if proof is None:
            return None
        functions = {f.name: f for x in mentioned for f in t.functions_in(x)}
        read = _Reader(self, functions)
        found: list[Instance] = []
        for rule in rules.values():
            if not rule.universal and not rule.quantifier.free:
                found += self._witnesses(rule.quantifier, {})
        for name, bindings in _instantiations(proof):
            kind, _, atom = name.partition(".")
            q = self._quantifiers[atom]
            variables = (*_free(q), *q.binders) if kind == "all" else _free(q)
            values = {x: read.value_of(x, bindings) for x in variables}
            found += self._instances(q, values) if kind == "all" else self._witnesses(q, values)
        return list(dict.fromkeys(found))

    # ------------------------------------------------------------------------------ the flat form
    def _problem(self, question: Question, style: Style) -> list[Term]:
        """The formulas as the prover gives them to Z3."""
        lowering = self.translate.lowering
        problem = lowering.problem(question)
        if style.closed:
            sorts = frozenset(lowering.signature.subsets) if style.closed == "quorums" else None
            problem = closed(problem, sorts, self.translate.meanings) or problem
        if (names := lowering.definitions) is not None:
            for part in (p for f in question.hypotheses.values() for p in t.parts(f)):
                for merged in t.parts(lowering.assumed(part)):
                    self._origins[merged, True] = part
            for part in t.parts(question.goal):
                looked = names.unfolded(t.negate(looking(part, names.lookups)), keep=True)
                self._origins[t.negate(looked), False] = part
        return [f for _, f in problem]

    def _flattened(self, f: Term) -> Term:
        if f not in self._flat:
            if f.binders:
                name = f"Q{len(self._quantifiers)}"
                self._quantifiers[name] = f
                function = Function(name, tuple(x.sort for x in _free(f)), BOOL)
                self._flat[f] = t.app(function, _free(f))
            else:
                self._flat[f] = t.rebuild(f, self._flattened) if f.args else f
        return self._flat[f]

    def _rule(self, q: Term, positive: bool) -> _Rule:
        """The rule for a quantifier where it is taken as true, or as false."""
        if (q, positive) in self._rules:
            return self._rules[q, positive]
        atom, free = self._flattened(q), _free(q)
        universal = (q.op == "forall") == positive
        premise, body = atom, self._flattened(q.args[0])
        if not positive:
            premise, body = t.negate(atom), t.negate(body)
        patterns = [(atom, *p) if free else p for p in q.patterns]
        if universal and free:
            text = _forall(
                (*free, *q.binders), t.implies(premise, body), patterns, f"all.{atom.name}"
            )
        elif universal:
            text = (
                f"(=> {written(premise)} {_forall(q.binders, body, patterns, f'all.{atom.name}')})"
            )
        else:
            skolems = {}
            for i, x in enumerate(q.binders):
                function = Function(f"{atom.name}.{i}", tuple(y.sort for y in free), x.sort)
                self._skolems[function.name] = q, x
                skolems[x] = t.app(function, free)
            body, patterns = t.substitute(body, skolems), []
            whole = t.implies(premise, body)
            text = (
                _forall(free, whole, [(atom,)], f"some.{atom.name}") if free else assertion(whole)
            )
        mentioned = (atom, body, *q.binders, *(x for p in patterns for x in p))
        inner = _occurrences(q.args[0], positive)
        made = self._rules[q, positive] = _Rule(q, universal, f"(assert {text})", mentioned, inner)
        return made

    # --------------------------------------------------------------------- in the checker's terms
    def symbol(self, f: Function, arguments: Sequence[int]) -> int:
        """A function of the flat form, applied."""
        if f.name in self._quantifiers:
            q = self._quantifiers[f.name]
            values = dict(zip(_free(q), arguments, strict=True))
            return self.translate.at(q, values)
        if f.name in self._skolems:
            q, x = self._skolems[f.name]
            values = dict(zip(_free(q), arguments, strict=True))
            self._witnesses(q, values)
            return values.get(x) or self.arbitrary(x.sort)
        return self.translate.applied(f, arguments)

    def arbitrary(self, sort: str) -> int:
        """A term for a value that does not matter."""
        return self.terms.make("variable", (0, sort))

    def _bound(self, q: Term) -> list[Term]:
        """The variables that a quantifier keeps in the checker's form."""
        free = self.terms.free[self.translate(q.args[0])]
        return [x for x in q.binders if self.translate(x) in free]

    def _instances(self, q: Term, values: Values) -> list[Instance]:
        """An instance of a quantifier, or of the nested ones that it was merged from."""
        origin = self._origins.get((q, True))
        chain, equations = ((), ()) if origin is None else _merged(origin)
        for x, value in equations * 2:  # variables that the merged quantifier has solved for
            if x not in values and value.free <= values.keys():
                values[x] = self.translate.at(value, values)
        return [
            (abs(self.translate.at(x, values)), tuple(values[y] for y in bound))
            for x in dict.fromkeys((*chain, q))
            if (bound := self._bound(x)) and x.free.union(bound) <= values.keys()
        ]

    def _witnesses(self, q: Term, values: Values) -> list[Instance]:
        """The same for Skolem functions, whose terms are added to ``values``."""
        origin = self._origins.get((q, False))
        found: list[Instance] = []
        for x in (() if origin is None else _merged(origin)[0]) or (q,):
            if x.free <= values.keys():
                values.update({y: self.arbitrary(y.sort) for y in x.binders})
                if bound := self._bound(x):
                    atom = abs(self.translate.at(x, values))
                    _, body, arguments = self.terms.rows[atom]
                    for y, v in zip(bound, self.terms.variables(body), strict=True):
                        values[y] = self.terms.make("witness", (body, v), *arguments)
                    found.append((atom, None))
        return found


class _Reader:
    """Reads the terms of one proof of Z3."""

    def __init__(self, owner: Instantiator, functions: Mapping[str, Function]) -> None:
        self.owner, self.functions = owner, functions
        self._done: dict[int, int] = {}

    def value_of(self, x: Term, bindings: Mapping[str, Any]) -> int:
        return self.term(bindings[x.name]) if x.name in bindings else self.owner.arbitrary(x.sort)

    def term(self, e: Any) -> int:
        key = e.get_id()
        if key not in self._done:
            self._done[key] = self._read(e)
        return self._done[key]

    def _read(self, e: Any) -> int:
        make, conjunction = self.owner.terms.make, self.owner.translate.vocabulary.conjunction
        declaration = e.decl()
        kind, name = declaration.kind(), declaration.name()
        parts = [self.term(x) for x in e.children()]

        def total(items: Sequence[int], operator: str = "+") -> int:
            return reduce(lambda a, b: make(operator, None, a, b), items)

        def minus(x: int) -> int:
            return make("*", None, make("number", -1), x)

        match kind:
            case z3.Z3_OP_UNINTERPRETED if name in self.functions:
                return self.owner.symbol(self.functions[name], parts)
            case z3.Z3_OP_DT_CONSTRUCTOR:
                return self.owner.translate(t.member(name, e.sort().name()))
            case z3.Z3_OP_ANUM:
                return make("number", e.as_long())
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
                return total(parts, name)
            case z3.Z3_OP_SUB:
                return total([parts[0], *map(minus, parts[1:])])
            case z3.Z3_OP_UMINUS:
                return minus(parts[0])
            case _:  # a symbol of Z3's own
                return self.owner.arbitrary(e.sort().name())


@cache
def _free(q: Term) -> tuple[Term, ...]:
    """The free variables of a quantifier, in an order that its text decides."""
    return tuple(x for x in t.subterms(q) if x in q.free) if q.free else ()


@cache
def _occurrences(f: Term, positive: bool) -> tuple[tuple[Term, bool], ...]:
    """The outermost quantifiers of a formula, each with the truth values that can matter."""
    if f.binders:
        return ((f, positive),)
    found: dict[tuple[Term, bool], None] = {}
    for i, part in enumerate(f.args):
        if f.op == "not" or (f.op == "implies" and i == 0):
            signs: tuple[bool, ...] = (not positive,)
        elif f.op in ("and", "or", "implies") or (f.op == "ite" and f.sort == BOOL and i):
            signs = (positive,)
        else:
            signs = (True, False)
        found.update(dict.fromkeys(x for sign in signs for x in _occurrences(part, sign)))
    return tuple(found)


@cache
def _merged(f: Term) -> tuple[tuple[Term, ...], tuple[tuple[Term, Term], ...]]:
    """The nested quantifiers that the prover may merge into one, outermost first; and the equations
    by which it may then eliminate variables."""
    binders, guards, body = prenex(f, lambda x: any(y.op == "forall" for y in t.subterms(x)))
    chain = [x for x in t.subterms(f) if x.binders and x.binders[0] in binders]
    sides = [x.args for x in t.parts(t.both((*guards, t.negate(body)))) if x.op == "="]
    equations = [(x, y) for a, b in sides for x, y in ((a, b), (b, a)) if x in binders]
    return tuple(sorted(chain, key=lambda x: binders.index(x.binders[0]))), tuple(equations)


def _forall(variables: Sequence[Term], body: Term, patterns: Sequence[t.Pattern], name: str) -> str:
    binders = " ".join(f"({symbol(x.name)} {symbol(x.sort)})" for x in variables)
    marks = "".join(f" :pattern ({' '.join(map(written, p))})" for p in patterns)
    if name.startswith("some."):  # a Skolem term does not count as a further generation of terms
        marks += " :weight 0"
    return f"(forall ({binders}) (! {assertion(body)} :qid {name}{marks}))"


@contextmanager
def _variables_kept() -> Iterator[None]:
    """Z3 would eliminate a variable that equals a term, and not report that instance."""
    option = "rewriter.enable_der"
    before = z3.get_param(option)
    z3.set_param(option, False)
    try:
        yield
    finally:
        z3.set_param(option, before)


def _refutation(text: str, resources: int, seed: int, *, models: bool) -> Any:
    """Z3's proof that the formulas are contradictory, or None."""
    keep_freed_memory()
    with _variables_kept():
        solver = z3.SimpleSolver(ctx=z3.Context(proof=True))
        solver.set(
            mbqi=models, random_seed=seed, rlimit=resources, **({} if models else BY_RELEVANCE)
        )
        if seed % 2 == 0:  # with proofs the default arithmetic solver is several times slower
            solver.set("arith.solver", OLDER_SIMPLEX)
        solver.from_string(text)
        return solver.proof() if solver.check() == z3.unsat else None


def _instantiations(proof: Any) -> Iterator[tuple[str, dict[str, Any]]]:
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
