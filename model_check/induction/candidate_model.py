"""Show why the solver cannot prove an obligation whose states are too large to enumerate.

When E-matching runs out of instances, Z3 has a *candidate model*: it satisfies the negated goal and
the instances of the lemmas that were tried. As in Boogie and Dafny, it need not satisfy all of
them, so it explains a failure and refutes nothing. It is made small by bounds on its integers, and
cut down to an implicant: the values that decide the goal.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

import z3  # type: ignore[import-untyped]  # ships no types

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Unsupported
from ..backends.fol import terms as t
from ..backends.fol.signature import strip_name_prefixes
from ..backends.fol.solver import BY_RELEVANCE
from ..backends.fol.values import RecordValue, SeqValue, Value
from ..ir.sorts import TAGGED_FIELD
from .obligations.proof_obligations import ProofObligation
from .solving.prover import Prover
from .solving.queries import Query, QueryEncoder
from .solving.results import Problem

__all__ = ["CandidateModel", "find_candidate_model", "find_model_of_query"]

RESOURCES = 1_000_000
"""The limit for one query, in Z3's resource units."""
BOUNDS = (2, 5, 20, None)
MOST_IMPLICANTS = 12
PARAMETER, WATCHED = "$given.", "watched.value."
UNEVALUATED = re.compile(r"\b(?:Exists|ForAll)\(")
"""Z3 leaves a quantifier in a value that depends on one."""


@dataclass(frozen=True, slots=True)
class CandidateModel:
    """The parameters of an action and the state before it, as lines such as ``commit[node] = 1``,
    in which the solver finds that ``obligation`` fails."""

    obligation: str
    values: tuple[str, ...]
    watched: tuple[str, ...] = ()
    """The values of the terms that the caller has asked for."""


def find_candidate_model(prover: Prover, cell: ProofObligation) -> CandidateModel | None:
    """Use the most lemmas with which the solver ends within its limit."""
    try:
        strategies = [x for x in prover.strategies(cell) if x.style.laws]
        for strategy in sorted(strategies, key=lambda x: -len(x.lemmas))[:3]:
            encoder = prover.encoder_for_options(strategy.style)
            for query in encoder.queries(cell, strategy.lemmas):
                if found := find_model_of_query(encoder, cell, query):
                    return found
    except Unsupported:
        pass
    return None


def find_model_of_query(
    encoder: QueryEncoder,
    cell: ProofObligation,
    query: Query,
    watched: Sequence[t.Term] = (),
) -> CandidateModel | None:
    """Return the candidate model of one query of an obligation, if the solver ends with one.
    It also has the values of the ``watched`` terms."""
    cases = [] if cell.action is None else encoder.action_cases(cell.action)
    names = [
        t.apply_function(t.Function(f"{WATCHED}{i}", (), x.sort)) for i, x in enumerate(watched)
    ]
    problem = encoder.query_to_named_assertions(query)
    problem += [(f"watch.{i}", x) for i, x in enumerate(map(t.equal, names, watched))]
    # A query about definedness has constants of its own.
    given = cases[query.case].parameters if cases and cell.goal is not None else {}
    equations = (x for name in given for x in _name_parts(name, given[name]))
    problem += [(f"parameter.{i}", x) for i, x in enumerate(equations)]
    values, seen = _solve(encoder.signature.to_smtlib(problem), problem)
    return CandidateModel(cell.name, values, seen) if values else None


def _name_parts(name: str, value: Value) -> Iterator[t.Term]:
    """Yield equations that give the scalar parts of a parameter their names in the source."""
    if isinstance(value, t.Term):
        yield t.equal(t.apply_function(t.Function(PARAMETER + name, (), value.sort)), value)
    elif isinstance(value, SeqValue):
        yield from _name_parts(f"{name}/len", value.length)
    elif isinstance(value, RecordValue):
        for (field, _), part in zip(value.sort.fields, value.parts, strict=True):
            yield from _name_parts(f"{name}.{field}", part)


def _solve(text: str, problem: Problem) -> tuple[tuple[str, ...], tuple[str, ...]]:
    context = z3.Context()
    parsed: Any = z3.parse_smt2_string(text, ctx=context)
    named = dict(zip((name for name, _ in problem), parsed, strict=True))
    own = [
        _skolemise(named.pop(name), True, {})
        for name in list(named)[::-1]
        if name == "goal" or name.startswith("fact.")
    ]
    equations = [x for name, x in named.items() if name.startswith("parameter.")]
    watches = _list_ground_terms([x for name, x in named.items() if name.startswith("watch.")])
    watched = sorted((x for x in watches if _name(x).startswith(WATCHED)), key=_number_of)
    numbers = [x for x in (*_list_ground_terms([*own, *equations]), *watched) if z3.is_int(x)]
    for bound in BOUNDS:
        limits = [z3.And(x >= -(_name(x)[0] != "$"), x <= bound) for x in numbers if bound]
        known = [*named.values(), *own, *limits]
        for _ in range(MOST_IMPLICANTS):
            if (model := _find_model(context, known)) is None:
                break
            # Z3 applies no lemma to the parts that it has found irrelevant, so this may be
            # an implicant that it has never looked at.
            implicant = _Implicant(model, own)
            if (model := _find_model(context, [*known, *implicant.literals])) is not None:
                shown = _Description(model)
                values = shown.list_values(equations, implicant.terms)
                return values, (*map(shown.show_value, watched),)
            known.append(z3.Not(z3.And(implicant.literals)))
    return (), ()


def _number_of(watched: Any) -> int:
    return int(_name(watched).removeprefix(WATCHED))


def _find_model(context: Any, formulas: list[Any]) -> Any:
    solver: Any = z3.SimpleSolver(ctx=context)
    solver.set(mbqi=False, rlimit=RESOURCES, **BY_RELEVANCE)
    solver.add(*formulas)
    answer = solver.check()
    has_model = answer == z3.unknown and "quantifiers" in solver.reason_unknown()
    return solver.model() if has_model or answer == z3.sat else None


def _name(x: Any) -> str:
    return str(x.decl().name())


def _is_uninterpreted(x: Any) -> bool:
    return bool(z3.is_app_of(x, z3.Z3_OP_UNINTERPRETED))


def _skolemise(x: Any, is_positive: bool, done: dict[tuple[int, bool], tuple[Any, Any]]) -> Any:
    """Replace the outermost existential variables by constants."""
    if (key := (x.get_id(), is_positive)) not in done:
        made, parts = x, x.children()
        if z3.is_quantifier(x) and x.is_exists() == is_positive:
            names = (x.var_name(i) for i in range(x.num_vars()))
            constants = [z3.FreshConst(x.var_sort(i), name) for i, name in enumerate(names)]
            made = _skolemise(z3.substitute_vars(x.body(), *constants[::-1]), is_positive, done)
        elif z3.is_and(x) or z3.is_or(x) or z3.is_not(x) or z3.is_implies(x):
            negates = z3.is_not(x) or z3.is_implies(x)
            signs = [is_positive != (negates and i == 0) for i in range(len(parts))]
            made = x.decl()(*(_skolemise(y, s, done) for y, s in zip(parts, signs, strict=True)))
        done[key] = x, made  # an identity is reused once its term is freed
    return done[key][1]


def _list_ground_terms(formulas: list[Any]) -> list[Any]:
    """Return the applications of uninterpreted functions that have no bound variables."""
    is_ground: dict[int, bool] = {}
    found: list[Any] = []

    def visit(x: Any) -> bool:
        if (key := x.get_id()) not in is_ground:
            parts = [visit(y) for y in x.children()]
            is_ground[key] = z3.is_app(x) and all(parts)
            if is_ground[key] and _is_uninterpreted(x):
                found.append(x)
        return is_ground[key]

    for formula in formulas:
        visit(formula)
    return found


class _Implicant:
    """Literals of a model that make some formulas true, and the applications in them."""

    def __init__(self, model: Any, formulas: list[Any]) -> None:
        self.model = model
        self.literals: list[Any] = []
        self.terms: list[Any] = []
        self.seen: set[int] = set()
        for formula in formulas:
            self.add_formula(formula, True)

    def truth_of(self, x: Any) -> bool | None:
        """Return None where a quantifier decides."""
        value = self.model.eval(x, model_completion=True)
        return True if z3.is_true(value) else False if z3.is_false(value) else None

    def add_formula(self, x: Any, value: bool) -> None:
        if x.get_id() in self.seen:
            return
        self.seen.add(x.get_id())
        parts = [(y, value) for y in x.children()]
        if z3.is_not(x) or z3.is_implies(x):
            parts[0] = parts[0][0], not value
        if z3.is_and(x) or z3.is_or(x) or z3.is_implies(x):
            if z3.is_and(x) != value:  # one part is enough
                ranks = [(v, None, not v).index(self.truth_of(y)) for y, v in parts]
                parts = [parts[ranks.index(min(ranks))]]
        elif z3.is_app_of(x, z3.Z3_OP_ITE):
            parts = [(self.choose_branch(x), value)]
        elif not z3.is_not(x):
            self.literals.append(x if value else z3.Not(x))
            self.add_term(x)
            return
        for part in parts:
            self.add_formula(*part)

    def choose_branch(self, x: Any) -> Any:
        test, then, otherwise = x.children()
        if (is_taken := self.truth_of(test)) is not None:
            self.add_formula(test, is_taken)
        return otherwise if is_taken is False else then

    def add_term(self, x: Any) -> None:
        if z3.is_app_of(x, z3.Z3_OP_ITE):
            self.add_term(self.choose_branch(x))
        elif z3.is_app(x):
            for part in x.children():
                if part.get_id() not in self.seen:
                    self.seen.add(part.get_id())
                    self.add_term(part)
            self.terms += [x] * _is_uninterpreted(x)


class _Description:
    """Shows values by their names in the source. An element of a sort is named after a parameter
    that has it, or else numbered."""

    def __init__(self, model: Any) -> None:
        self.model = model
        self.names: dict[str, str] = {}

    def list_values(self, equations: list[Any], terms: list[Any]) -> tuple[str, ...]:
        lines = []
        for equation in equations:
            parts = _list_ground_terms([equation])
            x = next(y for y in parts if _name(y).startswith(PARAMETER))
            name = _name(x).removeprefix(PARAMETER)
            for y in (y for y in parts if y.sort().kind() == z3.Z3_UNINTERPRETED_SORT):
                is_whole = y.sort().name().endswith("/object")  # the message with this field
                value = str(self.model.eval(y, model_completion=True))
                is_whole |= name.endswith(f".{TAGGED_FIELD}")  # the node of a cluster with roles
                self.names.setdefault(value, name.partition(".")[0] if is_whole else name)
            lines += [self.show_application(x)] * (self.show_value(x) != name)
        state = sorted(self.show_application(x) for x in terms if _name(x).startswith("$"))
        return tuple(x for x in dict.fromkeys([*lines, *state]) if not UNEVALUATED.search(x))

    def show_value(self, x: Any) -> str:
        value = str(self.model.eval(x, model_completion=True))
        if x.sort().kind() != z3.Z3_UNINTERPRETED_SORT:
            return strip_name_prefixes(value).rpartition(".")[2]
        sort = strip_name_prefixes(x.sort().name()).removesuffix("/object").rpartition(".")[2]
        return self.names.setdefault(value, f"{sort}{len(self.names) + 1}")

    def show_application(self, x: Any) -> str:
        name = strip_name_prefixes(_name(x).removeprefix(PARAMETER))
        arguments = [self.show_value(y) for y in x.children()]
        if "/of." in name and arguments:  # a field of the object that is the first argument
            name = f"{arguments.pop(0)}.{name.partition('/of.')[2]}"
        name, _, part = name.partition("/")
        name = re.sub(r"[+-]\w+", "", name)  # which optional fields a message has
        place, value = name + f"[{', '.join(arguments)}]" * bool(arguments), self.show_value(x)
        if part == "some":
            return f"{place} is {'not ' * (value == 'True')}None"
        return f"{f'{part}({place})' if part else place} = {value}"
