"""Choose the instances that refute a query by looking at models, without triggers.

Z3 solves the query with each quantifier as a Boolean atom. Its model usually violates a quantifier
that it takes to be true. The cheapest violations (:mod:`.partial_model`) become instances, and Z3
solves again. So a lemma is instantiated only where the model disagrees with it. That lets a query
have all lemmas at once, before and after the step, where E-matching drowns in their instances.

The search is not trusted: its caller gives the formulas of the instances to a new solver,
and a certificate takes them as they are.

**Source** A. Reynolds, C. Tinelli and L. de Moura, "Finding Conflicting Instances of Quantified
Formulas in SMT" (FMCAD 2014); A. Reynolds, H. Barbosa and P. Fontaine, "Revisiting Enumerative
Instantiation" (TACAS 2018). The ranking is ours.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from functools import cache
from typing import Any, NamedTuple

from ...backends.fol import terms as t
from ...backends.fol.signature import Signature
from ...backends.fol.solver import Problem, SolverAnswer
from ...backends.fol.terms import Function, Term
from ...ir.sorts import ElementSort
from .goals import signed, signed_parts
from .ground_solver import GroundSolver
from .orders import is_order, orders_in
from .partial_model import NEVER, OPERATORS, PartialModel, Violation

__all__ = ["GroundInstance", "InstanceSearch", "any_element", "hide_quantifiers"]

# The rank of a violation is its cost plus these penalties. They were tuned on the hard subgoals of
# the gallery and of tests/data/written_proofs; an atom that the model leaves open costs 10.
PER_GENERATION = 3
"""For each instance in the chain that has made the quantifier, or a term that is put into it."""
PER_DOUBLING = 3
"""For each doubling of the instances of one quantifier of the source, so that none takes over."""
NEW_ELEMENT = 15
"""For an instance that names a new node, message or quorum, to which every lemma then applies."""
UNLIKELY = 8
"""For a lemma that is neither cited nor has just been used."""
UNMENTIONED = 3
"""The generation of an element that no formula mentions."""

WINDOW = 10
"""A round looks this far above the best rank of the last one, and further if it finds too few."""
FEWEST, MOST, MOST_OF_ONE = 10, 60, 10
"""How many instances a round adds, and how many of them are of one quantifier of the source."""
WIDEST = 80
WORK_PER_STEP, WORK_PER_TERM = 10, 10
"""The time of a step of the search, and of reading a term, in Z3's resource units."""


class GroundInstance(NamedTuple):
    """A closed quantifier, and a term for each variable. A witness has new constants."""

    quantifier: Term
    chosen: tuple[Term, ...]
    is_witness: bool
    body: Term

    @property
    def sign(self) -> bool:
        """The truth value of the quantifier that this instance draws a consequence from."""
        return (self.quantifier.op == "exists") == self.is_witness

    @property
    def formula(self) -> Term:
        return t.implies(signed(self.quantifier, self.sign), signed(self.body, self.sign))


class _Candidate(NamedTuple):
    rank: int
    quantifier: Term
    violation: Violation


class InstanceSearch:
    """Refutes one problem, whose ``unlikely`` formulas are tried later than the others.

    ``problem`` is the same with the variables that the instances have. After :meth:`run`,
    ``instances`` has those that were added, each witness before its uses.
    """

    def __init__(
        self,
        signature: Signature,
        model: PartialModel,
        problem: Problem,
        unlikely: Collection[str],
        seed: int,
    ) -> None:
        self.instances: list[GroundInstance] = []
        self._signature, self._limit, self._own_work = signature, 2 * WINDOW, 0
        self._values: dict[Term, Any] = {}
        self._generations: dict[Term, int] = {}
        self._bodies: dict[Term, dict[tuple[Term, ...], Term]] = defaultdict(dict)
        self._witnessed: dict[Term, Term] = {}
        self._axioms: dict[Function, list[Term]] = defaultdict(list)
        self._defined: dict[Term, list[Term]] = defaultdict(list)
        self._defining: list[Function] = []
        self._uses, self._model = Counter[Term | str](), model
        self.problem = [(name, t.rename_by_height(f)) for name, f in problem]
        likely = (f for name, f in self.problem if name not in unlikely)
        self._likely = {_source_of(x) for f in likely for x in _quantifiers_in(f)}
        orders = {x for _, f in problem for x in orders_in(f)}
        self._solver = GroundSolver(signature.enums, {x.domain[0] for x in orders}, seed)
        sorts = dict.fromkeys(
            x.sort for _, f in self.problem for q in _quantifiers_in(f) for x in q.binders
        )
        self._roots = [t.enum_member(x, y) for y in sorts for x in signature.enums.get(y, ())]
        elements = (x for x in sorts if isinstance(signature.sorts.get(x), ElementSort))
        self._plain_sorts = {x for x in elements if not x.endswith("/object")}
        # In reverse, so that the goal's terms stand for their values.
        for (name, f), (_, given) in zip(self.problem[::-1], problem[::-1], strict=True):
            self._solver.add(f)
            is_axiom = name.startswith("axiom.")
            if is_axiom and (defined := _find_defined_function(given)) is not None:
                self._axioms[defined].append(f)
            elif not (is_axiom and orders.issuperset(t.function_symbols_in(given))):
                self._roots.append(f)
        for f in self._roots:
            self._register(f, 0)
        for f in self._roots:
            self._skolemise_within(f, True, 0)

    @property
    def work(self) -> int:
        return self._solver.work + self._own_work

    def run(self, resources: int) -> SolverAnswer:
        """Search until the total work reaches ``resources``. SATISFIABLE means that a model has no
        violation, so that the query is probably not valid."""
        while self.work < resources:
            answer = self._solver.solve(resources - self.work)
            if answer is not SolverAnswer.SATISFIABLE:
                return answer
            universal, unwitnessed = self._read_model()
            for q in unwitnessed:
                self._skolemise(q, self._generations[q])
            is_saturated = not (unwitnessed or self._add_best(self._find_candidates(universal)))
            self._own_work += WORK_PER_STEP * self._model.steps
            if is_saturated:
                return answer
        return SolverAnswer.UNKNOWN

    # ------------------------------------------------------------------------------- instances
    def _add(
        self, q: Term, chosen: tuple[Term, ...], generation: int, *, is_witness: bool = False
    ) -> Term:
        """Assert an instance, and return its body."""
        body = t.instantiate(q, chosen)[q.args[0]]
        self.instances.append(made := GroundInstance(q, chosen, is_witness, body))
        self._solver.add(made.formula)
        self._register(body, generation)
        self._skolemise_within(body, made.sign, generation)
        return body

    def _register(self, f: Term, generation: int) -> None:
        """Note the new closed terms of a formula. One such as a maximum gets its axiom at once."""
        work = [f]
        while work:
            if (x := work.pop()) in self._generations:
                continue
            self._generations[x] = generation
            work += _closed_parts(x)
            if x.function in self._axioms and x.function not in self._defining:
                self._defining.append(x.function)
                for q in self._axioms[x.function]:
                    self._defined[x].append(self._add(q, x.args, generation))
                self._defining.pop()

    def _skolemise_within(self, f: Term, sign: bool, generation: int) -> None:
        for q in _list_existentials(f, sign):
            self._skolemise(q, generation)

    def _skolemise(self, q: Term, generation: int) -> None:
        if q not in self._witnessed:
            new = [self._signature.fresh_constant("witness", x.sort) for x in q.binders]
            self._witnessed[q] = self._add(q, (*new,), generation, is_witness=True)

    def _find_candidates(self, universal: Sequence[Term]) -> list[_Candidate]:
        """Return the violations of the best ranks, in the order of those."""
        limit = self._limit
        while True:
            found = [x for q in universal for x in self._list_candidates(q, limit)]
            found.sort(key=lambda x: x.rank)
            if found and (len(found) >= FEWEST or limit > found[0].rank + 2 * WINDOW):
                self._limit = found[0].rank + WINDOW + 1
                return found
            if limit >= NEVER:
                return found
            limit = limit + WINDOW if limit < WIDEST else NEVER

    def _list_candidates(self, q: Term, limit: int) -> list[_Candidate]:
        source = _source_of(q)
        base = PER_GENERATION * self._generations[q] + NEW_ELEMENT * _names_element(q)
        base += int(PER_DOUBLING * math.log2(1 + self._uses[source]))
        base += UNLIKELY * (source not in self._likely)
        if base >= limit or not (found := self._model.list_violations(q, limit - base)):
            return []
        done = {tuple(map(self._evaluate, x)) for x in self._bodies[q]}
        new = sorted((x for values, x in found.items() if values not in done), key=lambda x: x.cost)
        return [_Candidate(base + x.cost, q, x) for x in new[:MOST_OF_ONE]]

    def _add_best(self, candidates: Sequence[_Candidate]) -> bool:
        taken, generations = Counter[Term | str](), self._generations
        for _, q, violation in candidates:
            if taken[source := _source_of(q)] < MOST_OF_ONE and taken.total() < MOST:
                taken[source] += 1
                last = max(generations[q], *(generations.get(x, 0) for x, _ in violation.origins))
                chosen = violation.choose_terms(q.binders)
                self._bodies[q][chosen] = self._add(q, chosen, last + 1)
        self._uses += taken
        return bool(taken)

    # ------------------------------------------------------------------------------- the model
    def _evaluate(self, x: Term) -> Any:
        if (found := self._values.get(x)) is None:
            found = self._values[x] = self._compute(x)
        return found

    def _compute(self, x: Term) -> Any:
        value = self._evaluate
        match x.op:
            case "app" if is_order(x.function):
                return value(x.args[0]) <= value(x.args[1])
            case "app" | "member" | "forall" | "exists":
                return self._solver.value_of(x)
            case "number":
                return x.value
            case "true" | "false":
                return x is t.TRUE
            case "not":
                return not value(x.args[0])
            case "and" | "or":
                return (all if x.op == "and" else any)(map(value, x.args))
            case "implies":
                return not value(x.args[0]) or value(x.args[1])
            case "ite":
                return value(x.args[1 if value(x.args[0]) else 2])
            case _:
                return OPERATORS[x.op](*map(value, x.args))

    def _read_model(self) -> tuple[list[Term], list[Term]]:
        """Load the terms that the formulas need to be true in Z3's model; the others have arbitrary
        values. Return the quantifiers among them that hold of all values, and those that lack
        their witness."""
        self._values.clear()
        seen, universal, unwitnessed = dict[Term, None](), list[Term](), list[Term]()
        work = self._roots[::-1]
        while work:
            if (x := work.pop()) in seen:
                continue
            seen[x] = None
            if not x.binders:
                work += reversed([*self._list_reasons(x, seen)])
            elif self._evaluate(x) == (x.op == "forall"):
                universal.append(x)
                work += reversed([*_closed_parts(x), *self._bodies[x].values()])
            elif (body := self._witnessed.get(x)) is not None:
                work.append(body)
            else:
                unwitnessed.append(x)
        self._own_work += WORK_PER_TERM * len(seen)
        # No sort is empty, so a lemma about all elements says something even if the goal has none.
        for x in map(any_element, sorted(self._plain_sorts - {x.sort for x in seen})):
            self._generations[x], seen[x] = UNMENTIONED, None
        age = self._generations.__getitem__
        terms = sorted((x for x in seen if x.op in ("app", "member", "+", "-")), key=age)
        self._model.load({x: PER_GENERATION * age(x) for x in terms}, self._evaluate)
        return universal, unwitnessed

    def _list_reasons(self, x: Term, seen: Collection[Term]) -> Iterator[Term]:
        """Yield the parts of a term that decide its value. One that is ``seen`` will do."""
        if x.op == "ite":
            yield from (x.args[0], x.args[1 if self._evaluate(x.args[0]) else 2])
            return
        parts, needs_all = signed_parts(x, self._evaluate(x))
        if needs_all or not parts:
            yield from (*x.args, *self._defined.get(x, ()))
            return
        reasons = [y for y, sign in parts if self._evaluate(y) is sign]
        if not any(y in seen for y in reasons):
            yield reasons[0]


def any_element(sort: str) -> Term:
    """Return the constant that stands for an element of which nothing is known."""
    return t.apply_function(Function(f"{sort}.any", (), sort))


@cache
def hide_quantifiers(f: Term) -> Term:
    """Replace each quantifier of a closed formula by an atom."""
    if f.binders:
        return _atom_for(f)
    return t.map_direct_subterms(f, hide_quantifiers) if f.args else f


@cache
def _atom_for(_: Term) -> Term:
    return t.apply_function(Function(f"quantifier!{_atom_for.cache_info().currsize}", (), t.BOOL))


def _source_of(q: Term) -> Term | str:
    """Identify the quantifier of the problem that one within an instance comes from."""
    return q.name or q


def _find_defined_function(axiom: Term) -> Function | None:
    """Return ``f`` if an axiom has the one pattern ``f(x, ...)`` of all its variables in order."""
    match axiom.patterns:
        case ((read,),) if axiom.op == "forall" and read.args == axiom.binders:
            return read.function
        case _:
            return None


@cache
def _quantifiers_in(f: Term) -> tuple[Term, ...]:
    inner = dict.fromkeys(y for x in f.args for y in _quantifiers_in(x))
    return (f, *inner) if f.binders else (*inner,)


@cache
def _closed_parts(f: Term) -> tuple[Term, ...]:
    """Return the largest proper subterms that have no free variable."""
    return (*dict.fromkeys(y for x in f.args for y in (_closed_parts(x) if x.free else (x,))),)


@cache
def _list_existentials(f: Term, sign: bool) -> tuple[Term, ...]:
    """Return the outermost quantifiers that may need a witness for a formula to have this value."""
    if f.binders:
        return (f,) if sign == (f.op == "exists") else ()
    return (*dict.fromkeys(y for x in signed_parts(f, sign)[0] for y in _list_existentials(*x)),)


@cache
def _names_element(q: Term) -> bool:
    inner = _list_existentials(q.args[0], q.op == "forall")
    return any(y.sort != t.INT for x in inner for y in x.binders)
