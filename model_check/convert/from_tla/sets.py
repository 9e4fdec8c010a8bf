"""Translate iteration over sets, and set membership, into typed Python text."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial

from ...tla import syntax as s
from ...tla.evaluate.sets import Integers, Subsets
from ...tla.evaluate.values import sort_values
from ...tla.names import BuiltInOperator, Scope
from .base_translator import BaseTranslator
from .typed_code import (
    FALSE,
    OR,
    TRUE,
    SymbolicFunction,
    Thing,
    TypedCode,
    add_integer_offset,
    int_literal,
    make_comparison,
    make_junction,
    make_not,
)
from .types import (
    BOOL,
    INT,
    UnionMember,
    UnreachableCode,
    cannot_import_error,
    has_record_alternative,
    has_unknown_part_or_bag,
    make_type,
    only_alternative,
    type_family,
)

__all__ = [
    "ComprehensionBuilder",
    "is_symbolic_set",
    "translate_membership",
    "translate_quantifier_or_set_builder",
    "translate_subset_test",
]

MOST_CHOICES = 8
"""Up to this many elements, subsets become a sort, and a function is chosen entry by entry."""


@dataclass(slots=True)
class ComprehensionBuilder:
    """The ``for`` and ``if`` clauses of a comprehension under construction. **Errors**
    UnreachableCode for a set that is always empty."""

    t: BaseTranslator
    names: list[tuple[TypedCode, TypedCode]] = field(default_factory=list)
    tests: list[TypedCode] = field(default_factory=list)

    def __str__(self) -> str:
        loops = " ".join(f"for {x.text} in {over.as_operand(OR)}" for x, over in self.names)
        test = make_junction("and", self.tests)
        return loops if test is TRUE else f"{loops} if {test.as_operand(OR)}"

    def add_condition(self, test: TypedCode) -> None:
        if self.t.flag_if_not_boolean(test) is FALSE:
            raise UnreachableCode
        self.tests.append(test)
        self.t.facts = {**self.t.facts, **test.yes}

    def may_iterate_unlike_tlc(self) -> bool:
        """Whether Python stops at the first element that decides a quantifier, and TLC may take the
        elements in another order. In other sets, Python lets no element raise an error."""
        return any(
            bool(self.names[1:])
            if over.how[:1] == ("range",)
            else only_alternative(x.type).kind in ("sort", "label", "bool")
            for x, over in self.names
        )

    def add_loop(self, name: str, over: TypedCode) -> TypedCode:
        if not self.t.element_type(over):
            raise UnreachableCode
        self.names.append((self.t.declare_local(name, self.t.element_type(over)), over))
        return self.names[-1][0]

    def add_loops_for_bounds(
        self, bounds: Sequence[s.QuantifierBound], scope: Scope
    ) -> tuple[Scope, Thing]:
        """Add loops for quantifier bounds. Return the scope with their names, and the last
        element."""
        things: dict[str, Thing] = {}
        last: Thing = TRUE
        earlier, first = len(self.t.risky), len(self.names)
        for i, b in enumerate(bounds):
            if b.domain is None:
                raise cannot_import_error("a name that may be anything")
            if b.tuple and len(b.names) == 1:
                raise cannot_import_error("a tuple pattern with one name")
            for name in ["item"] if b.tuple else b.names:
                try:
                    last = self.add_loops_over_set(name, b.domain, scope)
                except UnreachableCode:
                    self.record_domains_of_dropped_binder(bounds[i + 1 :], scope, earlier)
                    raise
                if b.tuple:
                    things |= zip(
                        b.names, self.t.split_key(self.t.to_code(last), len(b.names)), strict=True
                    )
                else:
                    things[name] = last
        self.record_unevaluated_domains(bounds[0].domain or s.Apply("TRUE"), earlier, first)
        return self.t.bind_in_child_scope(scope, things), last

    def record_domains_of_dropped_binder(
        self, bounds: Sequence[s.QuantifierBound], scope: Scope, earlier: int
    ) -> None:
        """A binder is dropped if one of its sets is always empty, but TLC evaluates the others too.
        Translate the remaining ``bounds`` for their types, and declare what may be undefined."""
        t = self.t
        for domain in (b.domain for b in bounds if b.domain):
            with t.nested_scope(), suppress(UnreachableCode):
                ComprehensionBuilder(t).add_loops_over_set("x", domain, scope)
            t.record_operands_absent_from_text(domain, earlier, "")

    def record_unevaluated_domains(self, e: s.Expr, earlier: int, first: int) -> None:
        """TLC evaluates all sets of a binder, whereas Python is certain to evaluate only the set
        of the ``first`` loop, and the tests if it is the only one. Declare the other risky operands
        from ``earlier`` on."""
        sets = [over for _, over in self.names[first:]]
        evaluated = sets[:1] if sets[1:] else sets + self.tests
        self.t.record_operands_absent_from_text(e, earlier, "\n".join(x.text for x in evaluated))

    def add_loops_over_set(self, name: str, e: s.Expr, scope: Scope) -> Thing:
        """Add loops over a set and return its element. A symbolic set is iterated by component."""
        t = self.t
        inner, around = t.expand_aliases(e, scope)
        match inner:
            case s.Apply("\\X", parts):
                return t.make_tuple([self.add_loops_over_set(name, part, around) for part in parts])
            case s.RecordSet(fields):
                return t.make_record(
                    {n: self.add_loops_over_record_field(n, of, around) for n, of in fields}
                )
            case s.FunctionSet():
                return self.add_loops_over_function_set(name, inner, around)
            case s.Apply(_, (_, *_)) if (
                inner.name.isidentifier()
                and (found := t.expand_call(inner, around))
                and is_symbolic_set(t, *found)
            ):
                return self.add_loops_over_set(name, *found)
            case s.Apply("SUBSET", (of,)):
                return self.add_loop_over_subsets(name, t.translate_set_or_condition(of, around))
            case s.SetFilter(over, test) if isinstance(over.domain, s.FunctionSet):
                inside, item = self.add_loops_for_bounds([over], around)
                self.add_condition(t.translate_set_or_condition(test, inside))
                return item
            case _:
                pass
        items = t.translate_set_or_condition(e, scope)
        return (
            t.to_code(items.how[1])
            if items.how[:1] == ("set",)
            and len(items.how) == 2
            and has_unknown_part_or_bag(items.type)
            else self.add_loop(name, items)
        )

    def add_loops_over_record_field(self, name: str, e: s.Expr, scope: Scope) -> Thing:
        if isinstance(e, s.SetLiteral) and len(e.items) == 1:
            return self.t.translate(e.items[0], scope)
        return self.add_loops_over_set(name, e, scope)

    def add_loops_over_function_set(self, name: str, e: s.FunctionSet, scope: Scope) -> Thing:
        t = self.t
        overs = t.translate_domain_factors(e.domain, scope)
        inner, around = t.expand_aliases(e.range, scope)
        if isinstance(inner, s.SetLiteral) and len(inner.items) == 1:
            value = t.translate(inner.items[0], around)
            return SymbolicFunction(overs, lambda _: value)
        shape = SymbolicFunction(overs, lambda key: key)
        over, places = t.make_domain(shape), t.domain_as_range(shape)
        if not t.element_type(over):
            return t.make_tuple([])
        if (form := only_alternative(t.element_type(over))).kind == "sort" and type(
            form.of.members[0]
        ) is int:
            raise t.types.retry_without_sort(form.of)
        if form.kind == "label" and over.value and len(over.value) <= MOST_CHOICES:
            t.record_constant_dependence(over)
            entries = {
                k: self.add_loops_over_set(f"{name}_{k}", e.range, scope)
                for k in sort_values(over.value)
            }
            return SymbolicFunction(overs, t.function_from_entries(entries).entry)
        values = self.convert_elements_to_storable(t.translate_set_or_condition(e.range, scope))
        if places is not None:
            low = places.how[1].value
            text = f"sequences({values.text}, {add_integer_offset(places.how[2], 1 - low).text})"
            return self.add_loop(
                name,
                TypedCode(text, make_type("set", make_type("seq", t.element_type(values), low))),
            )
        keys = self.convert_elements_to_storable(over)
        type_ = make_type("set", make_type("fun", (t.element_type(keys), t.element_type(values))))
        f = self.add_loop(name, TypedCode(f"functions({keys.text}, {values.text})", type_))
        return SymbolicFunction(overs, partial(t.make_lookup, f), ("pairs", f))

    def convert_elements_to_storable(self, over: TypedCode) -> TypedCode:
        """Convert a set so that its elements can be stored."""
        form = only_alternative(self.t.element_type(over))
        return self.t.to_storable(over) if form.kind == "sort" and form.of.base else over

    def add_loop_over_subsets(self, name: str, of: TypedCode) -> TypedCode:
        t, of = self.t, self.convert_elements_to_storable(of)
        element, sort = t.element_type(of), None
        if not element:
            return t.make_set([])
        if (form := only_alternative(element)).kind == "sort" and len(
            form.of.members
        ) <= MOST_CHOICES:
            sort = t.types.declare_sort(
                f"{t.types.to_annotation(element)}Set",
                Subsets(frozenset(form.of.members)).force(),
                is_powerset=True,
            )
        if sort is None:
            return self.add_loop(
                name, TypedCode(f"subsets({of.text})", make_type("set", make_type("set", element)))
            )
        made = self.add_loop(name, t.make_set_of_all_values(make_type("sort", sort)))
        self.add_condition(t.make_forall([made], lambda x: t.make_membership(x, of)))
        return made


def translate_quantifier_or_set_builder(t: BaseTranslator, e: s.Expr, scope: Scope) -> TypedCode:
    """Translate a quantifier, or a set that is built element by element."""
    loops = ComprehensionBuilder(t)
    with t.nested_scope():
        try:
            match e:
                case s.Quantified("\\A" | "\\E"):
                    return translate_quantifier(loops, e, scope)
                case s.SetFilter(over, test):
                    inside, item = loops.add_loops_for_bounds([over], scope)
                    loops.add_condition(t.translate_set_or_condition(test, inside))
                case s.SetMap(body, bounds):
                    item = t.translate(body, loops.add_loops_for_bounds(bounds, scope)[0])
                case s.RecordSet() | s.FunctionSet() | s.Apply():
                    item = loops.add_loops_over_set("x", e, scope)
                case _:
                    raise cannot_import_error("this expression")
            made = t.to_storable(item)
        except UnreachableCode:
            return (
                (TRUE if e.kind == "\\A" else FALSE)
                if isinstance(e, s.Quantified)
                else t.make_set([])
            )
    there = make_junction("and", loops.tests)
    if not loops.names:
        return t.to_code(
            t.make_conditional(there, lambda: t.make_set([made]), lambda: t.make_set([]))
        )
    if there is TRUE and [x.text for x, _ in loops.names] == [made.text]:
        return t.to_storable(loops.names[0][1])
    inner = f"{made.text} {loops}"
    return TypedCode(f"frozenset({inner})", make_type("set", made.type), how=("each", inner))


def translate_quantifier(loops: ComprehensionBuilder, e: s.Quantified, scope: Scope) -> TypedCode:
    t, every = loops.t, e.kind == "\\A"
    body: s.Expr = e
    risks = t.risks
    while isinstance(body, s.Quantified) and body.kind == e.kind and not loops.tests:
        scope, _ = loops.add_loops_for_bounds(body.bounds, scope)
        body = body.body
    if every and isinstance(body, s.Apply) and body.name == "=>":
        loops.add_condition(t.translate_set_or_condition(body.args[0], scope))
        body = body.args[1]
    made = t.translate_condition(body, scope)
    if made is (TRUE if every else FALSE):
        return made
    if not loops.names:
        test = make_junction("and", loops.tests)
        return (
            make_junction("or", [make_not(test), made])
            if every
            else make_junction("and", [test, made])
        )
    t.narrowing.depends_on_order |= t.risks > risks and loops.may_iterate_unlike_tlc()
    return TypedCode(f"{'all' if every else 'any'}({made.text} {loops})", BOOL)


# -------------------------------------------------------------------------------- membership
def translate_membership(t: BaseTranslator, e: s.Expr, scope: Scope, x: Thing) -> TypedCode:
    r"""Translate ``x \in e``, omitting the tests that the type of ``x`` already implies."""
    inner, around = t.expand_aliases(e, scope)
    match inner:
        case s.Apply("\\cup", parts):
            if is_optional(t, x):
                return make_optional_in_union_test(t, parts, around, t.to_code(x))
            return t.make_short_circuit_junction(
                "or", [partial(translate_membership, t, part, around, x) for part in parts]
            )
        case s.Apply("\\", (a, b)):
            tests = [
                lambda: translate_membership(t, a, around, x),
                lambda: make_not(translate_membership(t, b, around, x)),
            ]
            return t.make_short_circuit_junction("and", tests)
        case s.Apply("SUBSET", (of,)):
            return guard_test_with_type_family(
                t, x, "set", lambda y: translate_subset_test(t, y, of, around)
            )
        case s.Apply("\\cap", parts):
            return t.make_short_circuit_junction(
                "and", [partial(translate_membership, t, part, around, x) for part in parts]
            )
        case s.Apply("UNION", (s.SetMap(body, bounds),)):
            each = s.Quantified("\\E", bounds, s.Apply("\\in", (s.Apply("the value"), body)))
            return t.translate_set_or_condition(
                each, t.bind_in_child_scope(around, {"the value": x})
            )
        case s.Apply("UNION", (s.SetLiteral(parts),)):
            return t.make_short_circuit_junction(
                "or", [partial(translate_membership, t, part, around, x) for part in parts]
            )
        case s.SetFilter(s.QuantifierBound((name,), over, tuple=False), body) if (
            over and is_symbolic_set(t, over, around)
        ):
            tests = [
                lambda: translate_membership(t, over, around, x),
                lambda: t.cast_to_family(
                    t.translate_lazy_operand(body, t.bind_in_child_scope(around, {name: x}))
                ),
            ]
            return t.make_short_circuit_junction("and", tests)
        case s.Apply("Seq", (of,)) if isinstance(
            t.levels.resolve_name(inner, around)[0], BuiltInOperator
        ):
            return guard_test_with_type_family(
                t, x, "seq", partial(make_sequence_set_membership_test, t, of, around)
            )
        case s.Apply("\\X", parts):
            return guard_test_with_type_family(
                t, x, "seq", partial(make_product_membership_test, t, parts, around)
            )
        case s.FunctionSet():
            test = partial(make_function_set_membership_test, t, inner, around)
            return (
                test(x)
                if isinstance(x, SymbolicFunction)
                else guard_test_with_is_function(t, x, test)
            )
        case s.RecordSet(fields):
            return make_record_set_membership_test(t, dict(fields), around, t.to_code(x))
        case s.Apply("BOOLEAN"):
            return guard_test_with_type_family(t, x, "bool", lambda _: TRUE)
        case s.Apply("STRING") if only_alternative((code := t.to_code(x)).type).kind == "label":
            members = t.types.values_of_type(code.type) or ()
            return t.make_membership(
                x, t.make_set([t.make_enum_member(m) for m in members if isinstance(m, str)])
            )
        case s.Apply() if (found := t.expand_call(inner, around)) and is_symbolic_set(t, *found):
            return translate_membership(t, *found, x)
        case _:
            pass
    if isinstance(known := t.constant_value(e, scope), Integers):
        t.narrowing.record_fixed_constants(e, scope)
        natural = known.low == 0
        return guard_test_with_type_family(
            t,
            x,
            "int",
            lambda y: (
                make_comparison(t.cast_to_int(y), ">=", int_literal(0))
                if natural
                else t.make_type_test(t.cast_to_int(y), INT)
            ),
        )
    return t.make_membership(x, t.translate_set_or_condition(e, scope))


def is_optional(t: BaseTranslator, x: Thing) -> bool:
    return isinstance(x, TypedCode) and any(form.kind == "none" for form in t.to_code(x).type)


def make_optional_in_union_test(
    t: BaseTranslator, parts: Sequence[s.Expr], scope: Scope, x: TypedCode
) -> TypedCode:
    """Test whether an optional value is in a union; TRUE if it is, whether None or not."""
    tests = [translate_membership(t, part, scope, x) for part in parts]
    return (
        TRUE
        if any(make_not(a).text == b.text for a in tests for b in tests)
        else make_junction("or", tests)
    )


def is_symbolic_set(t: BaseTranslator, e: s.Expr, scope: Scope) -> bool:
    """Whether a set may be too large to build, but its syntax tells what is in it."""
    e, scope = t.expand_aliases(e, scope)
    match e:
        case s.FunctionSet() | s.RecordSet() | s.Apply("SUBSET" | "Seq" | "Nat" | "Int" | "\\X"):
            return True
        case s.SetFilter(s.QuantifierBound(_, inner)) | s.Apply("UNION", (s.SetMap(inner),)) if (
            inner
        ):
            return is_symbolic_set(t, inner, scope)
        case s.Apply("\\cup" | "\\cap" | "\\", parts):
            return any(is_symbolic_set(t, part, scope) for part in parts)
        case s.Apply() if found := t.expand_call(e, scope):
            return is_symbolic_set(t, *found)
        case _:
            return False


def guard_test_with_type_family(
    t: BaseTranslator, x: Thing, kind: str, test: Callable[[TypedCode], TypedCode]
) -> TypedCode:
    """Build the test that a value belongs to a type family and passes ``test``."""
    code = t.to_code(x)
    if kind == "seq" and UnionMember("none", ()) in code.type:
        t.cast_to_sequence(code)

    def is_in_family(form: UnionMember) -> bool:
        if form.kind == "sort":
            return kind == ("set" if form.of.base else type(form.of.members[0]).__name__)
        return kind == (
            "seq" if form.kind == "bag" else type_family(form)
        ) or form == t.types.find_wrapper_record(code.type, kind)

    there = t.make_type_test(code, filter(is_in_family, code.type))
    note_incomparable_membership(t, (form for form in code.type if not is_in_family(form)), kind)
    t.types.lessons.mixes_kinds |= has_record_alternative(code.type)
    if kind == "int" and (numbers := t.types.integers_in_enum(only_alternative(code.type))):
        there = t.make_membership(code, t.make_set([t.make_enum_member(n) for n in numbers]))
    elif kind == "int" and t.types.has_enum_with_integers(code.type):
        raise cannot_import_error("a place with values of several kinds")
    return t.make_short_circuit_junction(
        "and", [lambda: there, lambda: test(t.cast_to_family(code, kind, is_tested=True))]
    )


def guard_test_with_is_function(
    t: BaseTranslator, x: TypedCode, test: Callable[[TypedCode], TypedCode]
) -> TypedCode:
    """Build the test that a value is a record or another function, and passes ``test``."""
    x = t.to_code(x)
    records = frozenset(UnionMember("record", r) for r in t.record_classes_of(x))
    parts = [lambda: t.make_type_test(x, records), lambda: test(t.downcast(t.to_code(x), records))]
    ways: list[Callable[[], TypedCode]] = [
        partial(t.make_short_circuit_junction, "and", parts)
    ] * bool(records)
    if (
        not records
        or t.types.find_wrapper_record(x.type, "seq")
        or UnionMember("none", ()) in x.type
    ):
        ways.append(partial(guard_test_with_type_family, t, x, "seq", test))
    note_incomparable_membership(t, x.type - records, "seq")
    return t.make_short_circuit_junction("or", ways)


def note_incomparable_membership(
    t: BaseTranslator, forms: Iterable[UnionMember], kind: str
) -> None:
    """Record it if TLC cannot tell whether values of these forms are in a set of another kind."""
    t.types.lessons.mixes_kinds |= bool(t.types.comparability_kinds_of(forms) - {kind})


def translate_subset_test(
    t: BaseTranslator, items: TypedCode, e: s.Expr, scope: Scope
) -> TypedCode:
    return t.make_forall([items], partial(translate_membership, t, e, scope))


def retry_translation_if_bag(t: BaseTranslator, x: TypedCode) -> None:
    """A bag can also be a sequence or a record, which only a set of pairs shows."""
    if only_alternative(x.type).kind == "bag":
        raise t.types.retry_without_bags()


def make_sequence_set_membership_test(
    t: BaseTranslator, of: s.Expr, scope: Scope, f: TypedCode
) -> TypedCode:
    """Build the test that a function has the domain ``1..n`` and its values in a set."""
    retry_translation_if_bag(t, f)
    form = only_alternative(f.type)
    if form.low != 1 or (
        form.kind == "fun" and "int" not in t.types.comparability_kinds_of(form.of[0])
    ):
        return make_comparison(make_len_call(f), "==", int_literal(0))
    if form.kind != "fun":
        return translate_subset_test(t, t.cast_to_sequence(f), of, scope)
    domain = t.make_equality(t.make_domain(f), t.make_range(int_literal(1), make_len_call(f)))
    return make_junction(
        "and", [domain, translate_subset_test(t, t.cast_to_sequence(f), of, scope)]
    )


def make_len_call(f: TypedCode) -> TypedCode:
    return TypedCode(f"len({f.text})", INT)


def make_product_membership_test(
    t: BaseTranslator, factors: Sequence[s.Expr], scope: Scope, f: TypedCode
) -> TypedCode:
    form, count = only_alternative(f.type), len(factors)

    def has_domain() -> TypedCode:
        if form.kind == "tuple":
            return TRUE if len(form.of) == count else FALSE
        if form.kind == "seq":
            return (
                make_comparison(make_len_call(f), "==", int_literal(count))
                if form.of and form.low == 1
                else FALSE
            )
        return t.make_equality(t.make_domain(f), t.make_range(int_literal(1), int_literal(count)))

    def has_entries() -> TypedCode:
        parts = [t.to_code(t.make_lookup(f, int_literal(i + 1))) for i in range(count)]
        pairs = zip(factors, parts, strict=True)
        return make_junction(
            "and", (translate_membership(t, factor, scope, x) for factor, x in pairs)
        )

    return t.make_short_circuit_junction("and", [has_domain, has_entries])


def make_function_set_membership_test(
    t: BaseTranslator, e: s.FunctionSet, scope: Scope, f: Thing
) -> TypedCode:
    if isinstance(f, SymbolicFunction):
        overs = t.translate_domain_factors(e.domain, scope)
        pairs = [*zip(f.domains, overs, strict=False)]
        if len(overs) != len(f.domains):
            pairs = [(t.make_domain(f), t.translate_to_code(e.domain, scope))]
        same = [
            t.make_equality(a, b)
            for a, b in pairs
            if a.value is None or not t.assume_equal_constant_sets([a], [b])
        ]
        if pairs[1:] and any(x is not TRUE for x in same):  # all empty products are equal
            same = [t.make_equality(t.make_domain(f), t.translate_to_code(e.domain, scope))]
        return make_junction(
            "and",
            [
                *same,
                t.make_forall(
                    f.domains, lambda k: translate_membership(t, e.range, scope, f.entry(k))
                ),
            ],
        )
    own, over = t.make_domain(f), t.translate_to_code(e.domain, scope)
    if own.how[:1] != ("range",):
        entries = t.make_forall(
            [own], lambda k: translate_membership(t, e.range, scope, t.make_lookup(f, k))
        )
        return make_junction("and", [t.make_equality(own, over), entries])
    if over.how[:1] == ("range",) and over.how[1].text == own.how[1].text:
        own, over, least = own.how[2], over.how[2], own.how[1].value - 1
        if over.how != ("number",) or over.value < least:  # all empty intervals are equal
            over = TypedCode(f"max({over.text}, {least})", INT)
    return make_junction(
        "and",
        [
            t.make_equality(own, over),
            translate_subset_test(t, t.cast_to_sequence(f), e.range, scope),
        ],
    )


def make_record_set_membership_test(
    t: BaseTranslator, fields: dict[str, s.Expr], scope: Scope, x: TypedCode
) -> TypedCode:
    def field_membership(form: UnionMember, name: str) -> TypedCode:
        narrow = t.downcast(t.to_code(x), frozenset({form}))
        return translate_membership(t, fields[name], scope, t.access_field(narrow, name))

    def class_membership(form: UnionMember) -> TypedCode:
        tests = [partial(field_membership, form, name) for name in fields]
        return t.make_short_circuit_junction(
            "and", [lambda: t.make_type_test(t.to_code(x), [form]), *tests]
        )

    def pairs_membership(f: TypedCode) -> TypedCode:
        domain = t.make_equality(t.make_domain(f), t.to_literal(frozenset(fields)))
        entries = (
            translate_membership(t, of, scope, t.access_field(f, name))
            for name, of in fields.items()
        )
        with suppress(UnreachableCode):  # by the type of its keys, the function lacks a field
            return make_junction("and", [domain, *entries])
        return FALSE

    retry_translation_if_bag(t, x)
    note_incomparable_membership(t, x.type, "seq")
    t.types.lessons.mixes_kinds |= bool(t.types.key_kinds_of(x.type) - {"string"})
    records = [r for r in t.record_classes_of(x) if {*r.fields, *(r.tag or ())[:1]} == set(fields)]
    ways: list[Callable[[], TypedCode]] = [
        partial(class_membership, UnionMember("record", r)) for r in records
    ]
    if t.types.may_be_record_as_pairs(x.type):
        ways.append(partial(guard_test_with_type_family, t, x, "seq", pairs_membership))
    return t.make_short_circuit_junction("or", ways)
