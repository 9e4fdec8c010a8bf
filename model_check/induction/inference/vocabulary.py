"""Collect the predicates of a protocol, and translate their source with the front end.

The search evaluates exactly the formula that it later prints, so a predicate is defined only once.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ....spec.lang import Const, invariant
from ....spec.lang.errors import SpecError
from ....spec.lang.model import Model
from ....spec.lang.network import SetNetwork
from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.source import hints_of
from ...frontend.read import read_for_proof
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from ...ir.walk import subexpressions
from ...passes.inline import inline
from ...passes.inline_effects import inline_effects
from ..obligations.proof_obligations import VerificationConditions
from . import terms as t
from .clocks import PROMISE
from .comparisons import at_current_value, comparison_predicates, is_one_place
from .compile_subclasses import load_source_as_module, protocol_types_by_name
from .concepts import authors_lemmas, concept_predicates
from .field_predicates import FieldPredicates
from .generalisation import GeneralisedProtocol
from .int_kinds import Shape
from .ir_to_terms import closed_term
from .mining import MinedPredicates, violated_initial_conditions
from .preconditions import precondition_predicates
from .predicates import (
    Predicate,
    Stage,
    existential_projections,
    join_predicates,
    stateless_predicates,
)
from .quorum_predicates import QuorumPredicates
from .term_source import format_term
from .terms import Term
from .whole_values import VariableSort, WholeValues, component_sorts

__all__ = ["PredicateFormula", "PredicateVocabulary"]


class PredicateFormula(NamedTuple):
    """A predicate as IR, with the names of its arguments."""

    names: tuple[str, ...]
    body: n.Expr


class PredicateVocabulary:
    """The predicates of one proof, and the ``sorts`` over which its lemmas quantify. Unless
    ``whole``, every compound value is taken apart."""

    def __init__(
        self, conditions: VerificationConditions, *, exact: bool, whole: bool = True
    ) -> None:
        self.proof = proof = conditions.proof
        self.protocol = protocol = GeneralisedProtocol(conditions, exact=exact, whole=whole)
        self.formulas: dict[Predicate, PredicateFormula] = {}
        spec = protocol.source
        stored = [*(f.sort for f in spec.fields), *(sort for _, sort in spec.constants)]
        within = dict.fromkeys(x for sort in stored for x in component_sorts(sort))
        self.sorts: list[VariableSort] = [
            *(x for x in within if isinstance(x, s.ElementSort | s.SubsetSort)),
            *protocol.stored_ints,
            *protocol.wholes.values(),
        ]
        bodies = [a.body for a in (spec.init, *spec.actions)]
        parts = (e for body in bodies for e in walk.subexpressions(body))
        with_first: set[s.Sort] = {e.sort for e in parts if isinstance(e, n.LeastElement)}
        claimed = [p.body for p in (*conditions.invariants, *conditions.steps)]
        used = _constants_in_use(bodies, claimed)
        fields = self.fields = FieldPredicates(protocol, used, _filterable(spec, bodies + claimed))
        comparisons = comparison_predicates(fields.facts, protocol)
        relations = [p for p in fields.facts if p.stage is Stage.BASIC]
        claims = [p.name for p in (*conditions.invariants, *conditions.steps)]
        erased = read_for_proof(self._model_of(proof.protocol))
        lemmas, variables = authors_lemmas(conditions), [*self.sorts, s.INT]
        concepts = concept_predicates(proof, erased, variables)
        mined = MinedPredicates(erased, claims, lemmas, concepts, variables)
        places = [*filter(is_one_place, fields.facts)]
        timed = protocol.clocks.make_predicates(places) if protocol.clocks else []
        envelopes = [p for p in relations if is_cluster(proof.of)]
        self.quantifier_free = [
            *relations,
            *timed,
            *(x for p in envelopes for q in places for x in at_current_value(p, q)),
            *comparisons,
            *stateless_predicates(self.sorts, with_first, protocol.kinds),
        ]
        self.never_true = [*fields.underflows, *violated_initial_conditions(erased, spec)]
        """Each of these is taken to be false in all states, until a sample shows otherwise."""
        self.never_true += protocol.clocks.make_bounds(places) if protocol.clocks else ()
        for x, limit in protocol.size_limits.items():
            if most := closed_term(limit):
                too_many = t.compare(t.call("len", t.field(x.name)), ">", most)
                self.never_true.append(Predicate((), too_many, f"too_many_{x.name}"))
        ghosts = {f.name for f in spec.fields} - hints_of(proof.of).keys()
        promises = [p for p in timed if p.subject == PROMISE]
        quorums = QuorumPredicates(
            protocol, [*fields.facts, *comparisons, *promises], ghosts | {PROMISE}
        )
        self.quorum_tests = [*mined.tests, *quorums.tests]
        changing = [p for p in relations if not p.is_constant]
        constant = [p for p in relations if p.is_constant]
        self._untranslated = [
            *self.never_true,
            *self.quantifier_free,
            *(p for p in fields.facts if p.stage is not Stage.BASIC),
            *mined.predicates,
            *precondition_predicates(protocol, lemmas),
            *quorums.predicates,
            *(x for p in fields.facts if not p.is_constant for x in existential_projections(p)),
            *(x for p in changing for q in constant for x in join_predicates(p, q)),
        ]
        self._seen: set[tuple[Term, tuple[VariableSort, ...]]] = set()

    def ignore_recipients(self, classes: Collection[str]) -> None:
        """Use the recipients of these classes of messages only in the last stage."""
        self._untranslated = [
            replace(p, stage=Stage.ALL) if p.needs_recipient in classes else p
            for p in self._untranslated
        ]
        self.quorum_tests = [x for x in self.quorum_tests if x.needs_recipient not in classes]

    def translate_stage(self, stage: Stage) -> list[Predicate]:
        """Return the further predicates of a stage that the front end accepts, cheapest first."""
        return self.translate_new(p for p in self._untranslated if p.stage == stage)

    def translate_new(self, predicates: Iterable[Predicate]) -> list[Predicate]:
        """The same for any predicates."""
        new = []
        for p in sorted(predicates, key=lambda p: p.cost):
            if (key := (t.alpha_normalise(p.formula), p.sorts)) not in self._seen:
                self._seen.add(key)
                new.append(p)
        return list(self.translate(new).values())

    def translate(self, predicates: Sequence[Predicate]) -> dict[Predicate, Predicate]:
        """Add the formulas of some predicates. Return each that the front end accepts, with the
        kinds of its ints."""
        made, kinds, allowed = {}, self.protocol.kinds, {*self.sorts, s.INT}
        for p, (names, body) in self._read([p for p in predicates if allowed >= set(p.sorts)]):
            if not self._has_only_known_sorts(body):
                continue
            pairs = list(zip(names, p.sorts, strict=True))
            shapes = {
                x: kinds.of_whole(sort.of) if isinstance(sort, WholeValues) else Shape()
                for x, sort in pairs
            }
            kinds.shape_of(body, shapes)
            sorts = tuple(kinds.kind_of(shapes[x]) if sort == s.INT else sort for x, sort in pairs)
            if set(self.sorts) >= set(sorts):
                made[p] = p if sorts == p.sorts else replace(p, sorts=sorts)
                self.formulas[made[p]] = PredicateFormula(names, self.protocol.rewrite(body))
        return made

    def _has_only_known_sorts(self, body: n.Expr) -> bool:
        """A helper that nothing calls may mention a sort that the instances do not have."""
        parts = [*subexpressions(body)]
        sorts = {e.sort for e in parts}
        sorts |= {x.sort for e in parts if isinstance(e, n.Fold) for x in e.generators}
        named = (x for x in sorts if isinstance(x, s.ElementSort | s.SubsetSort))
        return all(x in self.protocol.spec.sorts for x in named)

    def _model_of(self, protocol: type) -> Model:
        return Model(name="atoms", protocol=protocol, network=self.proof.network or SetNetwork())

    def _read(
        self, predicates: Sequence[Predicate]
    ) -> Iterator[tuple[Predicate, PredicateFormula]]:
        """Read each predicate as the body of a quantifier. A mined formula may not be in the
        language, for example if it relied on a test for None outside it; it is then left out."""
        if not predicates:
            return
        domains: dict[VariableSort, Term] = {
            x: t.field(f"values_{i}__") for i, x in enumerate(self.protocol.wholes.values())
        }
        lines, names = ["class Atoms(Base):"], [f"atom_{i}__" for i in range(len(predicates))]
        for name, p in zip(names, predicates, strict=True):
            arguments = [t.variable(f"argument {j}") for j in range(len(p.sorts))]
            loops = [
                t.loop(
                    x, domains.get(of) or t.name("range(1)" if isinstance(of, s.IntSort) else of)
                )
                for x, of in zip(arguments, p.sorts, strict=True)
            ]
            formula = t.fold("any", p.formula.apply(arguments), *loops) if loops else p.formula
            text = format_term(t.alpha_normalise(formula))
            lines += ["    @invariant", f"    def {name}(self) -> bool: return {text}"]
        lines += [f"    {x.label} = Const[frozenset[{of}]]()" for of, x in domains.items()]
        base = self.proof.protocol
        scope = {
            **protocol_types_by_name(base),
            "Base": base,
            "invariant": invariant,
            "Const": Const,
        }
        module = load_source_as_module("\n".join([*lines, ""]), scope)
        try:
            spec = read_for_proof(self._model_of(module.Atoms))
        except SpecError as error:
            spans = [y for x in error.each for y in (x.span, *x.again) if y is not None]
            places = {x.line // 2 - 1 for x in spans if x.file == module.__file__}
            if refused := places & set(range(len(predicates))):
                yield from self._read([p for i, p in enumerate(predicates) if i not in refused])
            elif half := len(predicates) // 2:
                yield from self._read(predicates[:half])
                yield from self._read(predicates[half:])
            return
        atoms = tuple(p for p in spec.properties if p.name in names)
        spec = inline(inline_effects(replace(spec, properties=atoms, actions=(), refinements=())))
        for p, atom in zip(predicates, spec.properties, strict=True):
            if not p.sorts:
                yield p, PredicateFormula((), atom.value)
            elif isinstance(fold := atom.value, n.Fold) and len(fold.generators) == len(p.sorts):
                yield p, PredicateFormula(tuple(g.name for g in fold.generators), fold.body)


def _filterable(spec: n.Spec, bodies: Sequence[tuple[n.Stmt, ...]]) -> set[str]:
    """Return the fields that have the method ``of``."""
    filters = (e for x in bodies for e in walk.subexpressions(x) if isinstance(e, n.ClassFilter))
    filtered = {e.collection.name for e in filters if isinstance(e.collection, n.Field)}
    return filtered | {f.name for f in spec.fields if f.network}


def _constants_in_use(
    actions: Sequence[tuple[n.Stmt, ...]], claims: Sequence[tuple[n.Stmt, ...]]
) -> set[str]:
    """Return the constants that do more than bound the arguments of actions and their guards."""

    def count(parts: Iterable[n.Expr]) -> Counter[str]:
        return Counter(e.name for e in parts if isinstance(e, n.Constant))

    parts = [e for body in actions for e in walk.subexpressions(body)]
    ranges = count(x for e in parts if isinstance(e, n.Range) for x in walk.subexpressions(e))
    guards = count(e.right for e in parts if isinstance(e, n.Lt | n.Le))
    bounds = ranges + Counter({name: guards[name] for name in ranges})
    return {*count(parts) - bounds, *count(e for x in claims for e in walk.subexpressions(x))}
