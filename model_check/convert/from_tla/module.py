"""Translate a whole TLA+ module into the Python specification that ``import`` prints."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import count, takewhile
from pathlib import Path

from ....spec import lang
from ....spec.lang.errors import Span
from ....spec.lang.recursion import MAX_DEPTH
from ...answers.verdict import AssumptionFalse, FalseAssumptionError
from ...checking.check import check, raise_if_interrupted
from ...discovery.tla_model import TlaModel
from ...explore.search import Limits
from ...tla import syntax as s
from ...tla.errors import TlaError
from ...tla.evaluate.evaluator import Evaluator
from ...tla.evaluate.order_dependence import model_values_in
from ...tla.evaluate.values import ModelValue, Value, sort_values
from ...tla.evaluate.work_budget import check_deadline
from ...tla.model.loading import Formula, Model
from ...tla.model.names import BuiltInOperator, Constant, DefinedOperator, Scope
from . import python_tree as py
from .assumptions import add_assumptions
from .base_translator import FieldTypes
from .comparison import (
    NOT_COMPARED,
    ModuleTranslationComparison,
    TranslationRejected,
    compare_with_module,
)
from .correspondence import Correspondence
from .expressions import ExpressionTranslator
from .fairness import FairnessTranslator
from .identifiers import (
    attribute_name,
    comment_paragraphs,
    to_class_name,
)
from .printer import print_module
from .properties import PropertyTranslator
from .protocol import ProtocolWriter
from .refinement import generate_abstract_class_and_mapping, match_abstract_spec
from .typed_code import TypedCode
from .types import (
    Record,
    RefutedTypeGuesses,
    RetryTranslation,
    Sort,
    TypeInference,
    UnreachableCode,
    attach_location_to_errors,
    cannot_import_error,
    make_type,
    short_error_message,
)

__all__ = [
    "ADDS_NO_STEP",
    "ORDER_IS_IRRELEVANT",
    "VIEW_IS_IGNORED",
    "ImportResult",
    "OmittedProperty",
    "import_as_text",
    "import_model",
]

MOST_ROUNDS = 25
MOST_ATTEMPTS = 100
ADDS_NO_STEP = "adds no step to Next"
ORDER_IS_IRRELEVANT = "no error depends on the order of a quantifier's elements"
VIEW_IS_IGNORED = "a VIEW: the states that it merges stay distinct"


def import_as_text(model: Model) -> str:
    """Return the text of a specification with the same states, validated against the module.

    **Errors** TlaError, with a location, for a construct that cannot be translated.
    """
    return import_model(model).text


@dataclass(frozen=True, slots=True)
class OmittedProperty:
    """A property, or part of one, that the imported specification leaves out."""

    claim: str
    reason: str
    at: Span

    def __str__(self) -> str:
        return f"{self.claim} ({Path(self.at.file).name}:{self.at.line}), because of {self.reason}"


@dataclass(frozen=True, slots=True)
class ImportResult:
    """The translated text and what it leaves out, and how it corresponds to the module."""

    text: str
    left: list[OmittedProperty]
    correspondence: Correspondence
    all_states_compared: bool
    is_compared: bool = True
    assumed: Mapping[str, str] = field(default_factory=dict)  # each method's place in an ASSUME
    unassumed: Sequence[str] = ()

    @property
    def warnings(self) -> list[str]:
        return [
            *(f"Left out: {x}." for x in self.left),
            *(
                f"The ASSUME at {x} cannot be translated: the proof does not use it, and a "
                "counterexample may violate it."
                for x in self.unassumed
            ),
            *[NOT_COMPARED] * (not self.is_compared),
        ]


def import_model(
    model: Model,
    *,
    with_expectation: bool = True,
    careful: bool = False,
    for_proof: bool = False,
    with_liveness: bool = True,
    unassumed: Iterable[str] = (),
) -> ImportResult:
    """Translate a model, and return the text together with what was left out.
    ``with_expectation`` searches the whole module for the model's ``expect``. ``careful`` leaves
    out the shortcuts for undefined values, even if the configured instance allows them. A text
    ``for_proof`` needs no condition on the order of elements: the prover lets none fail. It has
    the module's assumptions, but for those at the places in ``unassumed``."""
    # Reports the module's own errors first.
    without_symmetry = TlaModel.from_parsed(replace(model, symmetry=[]))
    verdict = raise_if_interrupted(check(without_symmetry, limits=Limits(states=1)))
    check_deadline()
    if isinstance(verdict, AssumptionFalse):
        path = without_symmetry.path
        raise FalseAssumptionError(
            f"{path} cannot be imported, because the assumption {verdict.assumption} is "
            f"false of its constants; `ballotproof check {path}` shows it"
        )
    if model.next is None:
        raise TlaError("there is no behaviour to import", "name SPECIFICATION, or INIT and NEXT")
    machine, lessons = Evaluator(model), RefutedTypeGuesses(careful=careful)
    machine.symmetry_generators()  # as in TLC, a malformed SYMMETRY is an error
    lessons.unassumed.update(unassumed)
    if not with_liveness:
        lessons.unfair = "a fair action that does not imply Next for all constants"
    with attach_location_to_errors(model.next[0]), machine.translating_errors():
        if any(isinstance(x, BuiltInOperator) and x.arity for x in model.root.replaced.values()):
            raise cannot_import_error("an operator that is replaced by a built-in one")
        for _ in takewhile(lambda n: n < MOST_ATTEMPTS + len(lessons.unassumed), count()):
            check_deadline()
            writer = _ModuleTranslator(machine, lessons, for_proof=for_proof)
            try:
                writer.translate_to_fixpoint()
                expectation, remark, is_complete = compare_with_module(
                    writer.make_comparison(), with_expectation=with_expectation
                )
                text = writer.module_text(expectation, remark)
                return ImportResult(
                    text,
                    writer.list_omitted_properties(),
                    writer.make_correspondence(),
                    is_complete,
                    is_compared=remark != NOT_COMPARED,
                    assumed=writer.assumed,
                    unassumed=sorted(lessons.unassumed),
                )
            except RetryTranslation:
                continue
            except TranslationRejected as rejected:
                writer.retract_guess_or_omit_property(rejected)
        raise cannot_import_error("a module whose types could not be inferred")


class _ModuleTranslator:
    protocol: ProtocolWriter
    claims: PropertyTranslator
    fairness: FairnessTranslator
    tree: py.Module  # the one that was printed last

    def __init__(self, machine: Evaluator, lessons: RefutedTypeGuesses, *, for_proof: bool) -> None:
        self.for_proof = for_proof
        self.assumed: dict[str, str] = {}
        self.machine, self.model, self.lessons = machine, machine.model, lessons
        self.root = root = machine.model.root
        self.name = to_class_name(root.module.name, "Module")
        defined = [d.name for module in root.library.read.values() for d in module.definitions]
        self.types = TypeInference(lessons, [*defined, *machine.names])
        self.fields = FieldTypes([attribute_name(name) for name in machine.names])
        self.t = ExpressionTranslator(machine, self.types, self.fields)
        self.abstract_fields: dict[tuple[str | s.Expr, ...], FieldTypes] = {}  # kept between rounds
        self.others: dict[ProtocolWriter, str] = {}  # the refined classes, each with its property
        given = [
            n
            for n, c in root.constants.items()
            if not c.arity and (c.bound or root.apply_replacement(c) is not c)
        ]
        values = {name: self.t.constant_value(s.Apply(name), root.scope) for name in given}
        self.constants = {name: value for name, value in values.items() if value is not None}
        # TLC cannot compare a typed model value, such as s_1, with a value of another type.
        lessons.mixes_kinds |= any(
            x.type
            for c in (*root.constants.values(), *root.replaced.values())
            if isinstance(c, Constant) and c.bound
            for x in model_values_in(c.value)
        )
        self.sort_sources: dict[Sort, Formula] = {}
        sets = [name for name, value in values.items() if isinstance(value, frozenset)]
        for name in sorted(sets, key=lambda name: -len(values[name])):
            if sort := self.types.declare_sort(name, values[name]):
                self.sort_sources.setdefault(sort, (s.Apply(name), root.scope))

    def translate_to_fixpoint(self) -> None:
        """Translate all methods repeatedly, until no type changes."""
        assert self.model.next is not None
        cuts = [(c.formula, c.scope) for c in self.model.action_constraints]
        initial = self.machine.conjoin_formulas(self.model.initial)
        for _ in range(MOST_ROUNDS):
            check_deadline()
            before = self.types.changes
            self.types.names, self.others = {self: self.name}, {}
            self.t = ExpressionTranslator(self.machine, self.types, self.fields)
            self.t.narrowing.sort_sources = self.sort_sources
            self.protocol = ProtocolWriter(self.name, self.root.module.comment, self.t)
            self.protocol.translate_init_and_next(initial, self.model.next, cuts)
            if self.types.changes == before:
                self.t.raise_deferred_errors()
                self.translate_properties(self.model.next)
            if self.types.changes == before:
                self.assumed = add_assumptions(self.claims) if self.for_proof else {}
                return
        raise cannot_import_error("values that nest ever deeper")

    def translate_properties(self, step: Formula) -> None:
        model, lessons = self.model, self.lessons
        self.claims = PropertyTranslator(self.protocol, self.translate_refinement)
        for claim in model.constraints:
            risks = self.t.risks
            self.claims.translate_and_add_property("constraint", claim)
            if self.t.risks > risks:  # a proof does not evaluate it
                self.t.narrowing.partial.add(claim.name)
            self.t.raise_deferred_errors()
        for claim in (*model.invariants, *model.properties):
            try:
                if claim.name not in lessons.left:
                    self.claims.translate_and_add_property(
                        "invariant" * (claim in model.invariants), claim
                    )
                    self.t.raise_deferred_errors()
            except TlaError as error:
                lessons.left[claim.name] = short_error_message(error)
                raise RetryTranslation from error
        if self.protocol.asserts and "Assert" not in lessons.left:
            self.claims.add_invariants_for_asserts(step)
        needed = any(x.is_liveness for x in self.claims.marked.values())
        self.fairness = FairnessTranslator(self.protocol, needed=needed)
        risks = self.t.risks
        try:
            self.fairness.translate()
            may_fail = self.fairness.may_skip_error or (self.t.risks > risks and not needed)
        except TlaError as error:
            if needed:
                lessons.unfair = short_error_message(error)
                raise RetryTranslation from error
            self.fairness.conditions, may_fail = [], True
            self.t.notes.add("The fairness is not carried over; no property here depends on it.")
        if may_fail and (needed or self.tlc_checks_liveness()):
            self.t.narrowing.partial.add("the fairness conditions")

    def tlc_checks_liveness(self) -> bool:
        """Whether TLC evaluates the fairness conditions for a property that was translated in
        full. It does so for some safety properties too, such as ``N > 1 => []P``."""
        omitted = {*self.lessons.left, *(name for name, _ in self.claims.left)}
        translated = (x for x in self.model.properties if x.name not in omitted)
        return any(self.claims.reader.split_property(x).long_run for x in translated)

    def translate_refinement(self, claim: str, e: s.Expr, scope: Scope) -> str:
        """Translate a formula to a ``@refines`` method if possible, and return the method's
        name."""
        if claim in self.lessons.unfolded:
            return ""
        try:
            if (abstract := match_abstract_spec(self.t, e, scope)) is None:
                return ""
            key = (claim, e, abstract.module.name)
            abstract = replace(
                abstract, fields=self.abstract_fields.setdefault(key, abstract.fields)
            )
            other, name = generate_abstract_class_and_mapping(self.protocol, abstract, claim)
        except (TlaError, UnreachableCode) as error:
            self.lessons.unfolded.add(claim)
            raise RetryTranslation from error
        self.others[other] = claim
        return name

    def list_omitted_properties(self) -> list[OmittedProperty]:
        model, said = self.model, {x.claim for x in self.claims.marked.values()}
        places = {c.name: c.at for c in (*model.invariants, *model.properties)}
        found = [
            OmittedProperty(name, why, places.get(name, self.root.module.at))
            for name, why in self.lessons.left.items()
        ]
        for (name, why), e in self.claims.left.items():
            found.append(
                OmittedProperty(
                    "a part of " * (name in said) + name,
                    why,
                    places[name] if e.at is s.NOWHERE else e.at,
                )
            )
        found += [
            OmittedProperty("an Assert", "an Assert that is not a conjunct of a possible step", at)
            for at in self.t.asserts
        ]
        found += [
            OmittedProperty(
                f"deadlock, and properties of the steps that {c.name} cuts",
                "an ACTION_CONSTRAINT, which becomes a guard",
                c.at,
            )
            for c in model.action_constraints
        ]
        if view := model.view:
            found.append(OmittedProperty(view.name, VIEW_IS_IGNORED, view.at))
        found += [OmittedProperty(c.name, "_POSSIBLE", c.at) for c in model.possible]
        return found + [
            OmittedProperty(c.name, "POSTCONDITION", c.at) for c in model.postconditions
        ]

    def has_call(self, *functions: str) -> bool:
        return any(py.is_call(x, *functions) for x in self.tree.descendants)

    def has_bag(self) -> bool:
        return any(x.base == py.Name("Bag") for x in py.find_all(py.Subscript, self.tree))

    def make_correspondence(self) -> Correspondence:
        narrowing = self.t.narrowing
        general = frozenset(self.constants) - narrowing.fixed - narrowing.replaced
        omitted = {*self.lessons.left, *(name for name, _ in self.claims.left)}
        omitted |= {self.claims.marked[name].claim for name in self.protocol.variants}
        omitted |= {"Assert"} if self.t.asserts else set[str]()
        iterates = self.has_call("range", "recursive")
        return Correspondence(
            self.t, self.constants, general, self.claims.marked, frozenset(omitted), iterates
        )

    def make_comparison(self) -> ModuleTranslationComparison:
        partly = {name for name, _ in self.claims.left}
        return ModuleTranslationComparison(
            self.model,
            self.module_text(),
            self.claims.marked,
            set(self.lessons.left),
            partly,
            self.fairness.owed,
            self.has_call("recursive") or self.t.narrowing.guesses_unique_choice,
        )

    def retract_guess_or_omit_property(self, rejected: TranslationRejected) -> None:
        """Retract a guess, or leave out the properties that need the rejected method.

        **Errors** TlaError if something other than properties needs that method.
        """
        lessons, marked = self.lessons, self.claims.marked
        deep = [
            n
            for n, depth in lessons.depths.items()
            if rejected.method.startswith(n) and depth < MAX_DEPTH
        ]
        users = (
            self.protocol.methods_depending_on(rejected.method)
            if rejected.owner in ("", self.name)
            else []
        )
        refining = {c for p, c in self.others.items() if p.name == rejected.owner}
        refining |= {marked[n].claim for n in users if n in marked and marked[n].mark == "refines"}
        if unassumed := [self.assumed[n] for n in users if n in self.assumed]:
            lessons.unassumed.update(unassumed)
        elif rejected.code == "BP518" and deep:
            lessons.depths |= {n: min(MAX_DEPTH, lessons.depths[n] * 3 // 2) for n in deep}
        elif rejected.code in ("BP504", "BP509", "BP515") and not lessons.careful:
            lessons.careful = True
        elif rejected.code == "BP516" and not lessons.ambiguous:
            lessons.ambiguous = True
        elif rejected.code in ("BP516", "") and not lessons.careful:
            lessons.careful = True
        elif rejected.code != "fairness" and not lessons.no_bags and self.has_bag():
            lessons.no_bags = True
        elif refining:
            lessons.unfolded |= refining
        elif rejected.code == "fairness" or (users and set(users) <= set(self.fairness.added)):
            lessons.unfair = rejected.reason
        elif users and all(n in marked and marked[n].mark != "constraint" for n in users):
            lessons.left.update({marked[n].claim: rejected.reason for n in users})
        else:
            error, found = (
                cannot_import_error(rejected.reason),
                self.root.scope.find(re.sub(r"_\d*$", "", rejected.method)),
            )
            error.span = found.definition.at if isinstance(found, DefinedOperator) else None
            raise error

    # ------------------------------------------------------------------------ declarations
    def declare_type(self, what: object, name: str) -> py.Declaration:
        types = self.types
        if isinstance(what, Sort):
            base: py.Expr = py.Name("TotalOrder" if what.ordered else "Sort")
            if what.base:
                meet = all(q & r for q in what.members for r in what.members)
                members = types.to_annotation(make_type("sort", what.base))
                base = py.generic("QuorumOf" if meet else "SubsetOf", members)
            said = self.protocol.tla_comment_on_name(what.name)
            return py.Class(
                name, base, said if comment_paragraphs(said) else f"One of the set {name}."
            )
        if isinstance(what, Record):
            fields = tuple(
                py.Annotated(py.Name(attribute_name(n)), types.to_annotation(t, n))
                for n, t in what.fields.items()
            )
            said = "" if fields else "This record has no fields."
            return py.Class(name, None, said, fields=fields, decorator=py.Name("record"))
        if isinstance(what, tuple):
            return py.TypeAlias(name, types.to_annotation(frozenset(what), spelled=True))
        assert isinstance(what, frozenset)
        labels = tuple(
            py.Assign(py.Name(types.unique_member_name(x)), make_enum_value(x, what))
            for x in sort_values(what)
        )
        return py.Class(name, py.Name("Enum"), constants=labels)

    def module_text(self, expected: py.Call | None = None, compared: str = "") -> str:
        self.tree = self.build_module(expected, compared)
        return print_module(self.tree)

    def build_module(self, expected: py.Call | None, compared: str) -> py.Module:
        t, types = self.t, self.types
        own = [x for p in (*self.others, self.protocol) for x in p.build_classes()]
        declared = {x.target for cls in own for x in cls.constants}
        constants = {c.name: c for c in t.constants.values() if py.Name(c.name) in declared}
        used: dict[object, py.Declaration] = {}
        while more := [
            x
            for x, n in types.names.items()
            if x not in used
            and isinstance(x, Sort | Record | tuple | frozenset)
            and py.mentions(n, *own, *used.values())
        ]:
            used |= {x: self.declare_type(x, types.names[x]) for x in more}
        sorts = sorted((x for x in types.sorts.values() if x in used), key=lambda x: bool(x.base))
        labels = [x for x in used if isinstance(x, frozenset)]
        unions = [x for x in used if isinstance(x, tuple)]
        settings = self.build_settings(sorts, constants)
        general = t.narrowing.constants_represented_by(sorts, constants)
        body = (
            *(used[x] for x in (*sorts, *labels, *types.records.values(), *unions) if x in used),
            *own,
            *self.build_restriction(
                general, is_searched=bool(expected) and not (sorts or constants)
            ),
            self.build_models(settings, expected, compared),
        )
        standard = tuple(
            py.Import(home, (py.Name(name),))
            for home, name in (("dataclasses", "replace"), ("enum", "Enum"))
            if py.mentions(name, *body)
        )
        names = tuple(py.Name(name) for name in lang.__all__ if py.mentions(name, *body))
        title = f"The module {self.root.module.name}, carried over from TLA+."
        return py.Module(title, standard, py.Import("ballotproof.spec.lang", names), body)

    def build_settings(
        self, sorts: Sequence[Sort], constants: Mapping[str, TypedCode]
    ) -> dict[str, py.Expr]:
        """Build the arguments of a ``Model`` that configure the sorts and constants."""
        sizes, quorums = list[py.Entry](), list[py.Entry]()
        for sort in sorts:
            name = py.Name(self.types.names[sort])
            if sort.base:
                members = [self.build_constant(q, 1) for q in sort.members]
                quorums.append(py.Entry(name, py.call("explicit", *members)))
            else:
                sizes.append(py.Entry(name, py.Number(len(sort.members))))
        values = [
            py.Entry(py.string(n), self.build_constant(c.configured_value))
            for n, c in constants.items()
        ]
        settings = {"sizes": sizes, "quorums": quorums, "constants": values}
        return {n: py.Braces(tuple(entries)) for n, entries in settings.items() if entries}

    def build_restriction(self, general: set[str], *, is_searched: bool) -> list[py.Restriction]:
        """Generate the ``restrict`` call that lists what the import fixed or left out, if any. The
        module ``is_searched`` if its verdict is known for every instance of the text."""
        if self.lessons.mixes_kinds:
            self.t.narrowing.record_assumption("no values of different kinds are compared")
            self.t.narrowing.assumes_values = True
        if self.t.narrowing.depends_on_order and not self.for_proof:
            self.t.narrowing.record_assumption(ORDER_IS_IRRELEVANT)
        sizes, conditions = self.t.narrowing.collect_fixed_sizes_and_conditions(general, self.types)
        model = self.model
        checked = (*model.invariants, *model.properties, *model.postconditions, *model.possible)
        claims = {"Assert", *(c.name for c in checked)}
        conditions += dict.fromkeys(
            f"{x.claim} is left out"
            for x in self.list_omitted_properties()
            if x.claim in claims or x.claim.startswith(("a part of ", "an Assert"))
        )
        if model.action_constraints and model.configuration.deadlock:
            conditions.append("deadlock is left out")
        if model.configuration.deadlock and not is_searched:
            # A step that Next does not have could hide a deadlock.
            conditions += [f"{name} {ADDS_NO_STEP}" for name in self.fairness.added]
        limits: dict[str, py.Expr] = {}
        if sizes:
            limits["sizes"] = py.Braces(
                tuple(py.Entry(py.string(x), py.Number(n)) for x, n in sizes.items())
            )
        if conditions:
            limits["conditions"] = py.strings(conditions)
        classes = [py.Name(p.name) for p in (*self.others, self.protocol)]
        return [py.Restriction(py.call("restrict", *classes, **limits))] if limits else []

    def build_models(
        self, settings: dict[str, py.Expr], expected: py.Call | None, compared: str
    ) -> py.ModelList:
        """Build ``MODELS``. Liveness cannot be established under a state constraint, so it then
        gets a model of its own."""
        model, marked, title = self.model, self.claims.marked, self.root.module.name
        variants = self.protocol.variants
        if model.configuration.deadlock and not model.action_constraints:
            settings = {**settings, "deadlock": py.TRUE}

        def build(name: str, protocol: str, **more: py.Expr | None) -> py.Call:
            given = settings | {n: x for n, x in more.items() if x}
            return py.call("Model", name=py.string(name), protocol=py.Name(protocol), **given)

        conditions = tuple(dict.fromkeys(self.fairness.conditions))
        fair = py.List(conditions) if conditions else None
        models = [build(title, self.name, fairness=fair, expect=expected)]
        holds = expected and py.is_call(expected, "Holds")
        if model.constraints and holds and any(x.is_liveness for x in marked.values()):
            safety = [
                n
                for n, x in marked.items()
                if not x.is_liveness and x.mark != "constraint" and n not in variants
            ]
            models = [
                build(title, self.name, properties=py.strings(safety), expect=expected),
                build("in the long run", self.name, fairness=fair, slow=py.TRUE),
            ]
        for claim, (name, _) in variants.items():
            needed = fair if marked[claim].is_liveness else None
            models.append(build(claim, name, properties=py.strings([claim]), fairness=needed))
        notes = [f"Left out: {x}." for x in self.list_omitted_properties()]
        return py.ModelList("\n".join([*notes, *sorted(self.t.notes), compared]), tuple(models))

    def build_constant(self, value: Value, first: int | None = None) -> py.Expr:
        """Build a constant for a ``Model``, where the elements of a sort are given by number."""
        if isinstance(value, frozenset):
            items = tuple(self.build_constant(x, first) for x in sort_values(value))
            return py.Braces(items) if items else py.call("set")
        if sort := self.types.sort_containing_model_value(value):
            return py.Number(sort.members.index(value) + (first or not sort.ordered))
        if isinstance(value, str | ModelValue):
            return self.t.make_enum_member(value).node
        return py.Literal(str(value))


def make_enum_value(label: Value, labels: frozenset[Value]) -> py.Expr:
    """Build the value of a member. A model value must not get that of a string with its spelling,
    since Python would make them one member."""
    if type(label) is int:
        return py.Number(label)
    spelling = str(label)
    while not isinstance(label, str) and spelling in labels:
        spelling += "'"
    return py.string(spelling)
