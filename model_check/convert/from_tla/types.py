"""Type inference: the module is translated repeatedly until no variable or field needs a wider
type.

The first guesses are those that give the simplest text: a named set is a sort, a string is a member
of an enumeration, and a field ``type`` is the class of a record. When the module contradicts a
guess, that is recorded in the :class:`RefutedTypeGuesses` and the translation restarts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from copy import copy
from dataclasses import dataclass, field, fields
from itertools import product, takewhile
from typing import Any, NamedTuple

from ....spec.lang.errors import Span
from ...tla import syntax as s
from ...tla.errors import TlaError, unsupported_construct_error
from ...tla.evaluate.sets import LazySet
from ...tla.evaluate.tlc_order import in_tlc_order
from ...tla.evaluate.values import ModelValue, Value, sort_values
from . import python_tree as py
from .identifiers import enum_member_name, to_class_name

__all__ = [
    "BOOL",
    "EMPTY",
    "INT",
    "NEVER",
    "Record",
    "RefutedTypeGuesses",
    "RetryTranslation",
    "Sort",
    "Type",
    "TypeInference",
    "UnionMember",
    "UnreachableCode",
    "attach_location_to_errors",
    "cannot_import_error",
    "comparability_kinds",
    "has_record_alternative",
    "has_unknown_part_or_bag",
    "is_assignable",
    "make_type",
    "only_alternative",
    "short_error_message",
    "type_family",
]  # fmt: skip


class UnionMember(NamedTuple):
    """One alternative of a union type.

    ``kind`` is int, bool, none or label (``of`` a value), sort, record, set, bag, seq (whose first
    index is ``low``), tuple, or fun: a function as a set of pairs.
    """

    kind: str
    of: Any = None
    low: int = 1


Type = frozenset[UnionMember]
"""The forms that a value may have."""


def make_type(kind: str, of: Any = None, low: int = 1) -> Type:
    return frozenset({UnionMember(kind, of, low)})


NEVER: Type = frozenset()
INT, BOOL = make_type("int"), make_type("bool")
EMPTY = make_type("seq", NEVER)
"""The type of ``<<>>``, which is also the empty function and the empty bag."""
KINDS: dict[type, str] = {int: "int", bool: "bool", str: "string", frozenset: "set"}
"""The kinds of values other than functions. A model value can be compared with any kind."""
DEEPEST_BOX = 20
"""The limit for boxes that are widened one inside another. A box can contain its own class."""


class RetryTranslation(Exception):
    """A guess was wrong, and the translation must restart."""


class UnreachableCode(Exception):
    """Under the types inferred so far an expression has no value, so it is never reached.

    If this leaves an expression of the module, that expression is an error wherever it is
    evaluated, and the import declares so. ``is_explained`` is set if that has been done, or if the
    types show that it is never evaluated.
    """

    def __init__(self, *, is_explained: bool = False) -> None:
        super().__init__()
        self.is_explained = is_explained


def cannot_import_error(what: str) -> TlaError:
    advice = "`ballotproof check` can check the module without importing it"
    return unsupported_construct_error(f"{what}, for a specification with types,", advice)


def short_error_message(error: TlaError) -> str:
    return error.message.partition(", for a spec")[0]


@contextmanager
def attach_location_to_errors(e: s.Expr) -> Iterator[None]:
    """Give errors without a location that of this expression, if it is in a file."""
    try:
        yield
    except TlaError as error:
        if error.span is None and not e.at.file.startswith("<"):
            error.span = e.at
        raise


def type_family(form: UnionMember) -> object:
    """Return a form's family. Forms of one family have a join; others can be mixed only in
    boxes."""
    return form.of if form.kind == "sort" else "seq" if form.kind in ("tuple", "fun") else form.kind


def is_assignable(a: Type, b: Type, *, exactly: bool = False) -> bool:
    """Whether a value's code can be used at a wider type without conversion. The front end converts
    nothing inside a tuple, so there the two types must agree ``exactly`` on None."""
    if exactly and a and {f.kind for f in a} != {f.kind for f in b}:
        return False

    def is_form_assignable(f: UnionMember, g: UnionMember) -> bool:
        if f.kind != g.kind or (f.low != g.low and f.of):
            return False
        if f.kind in ("tuple", "fun"):
            return len(f.of) == len(g.of) and all(
                is_assignable(x, y, exactly=True) for x, y in zip(f.of, g.of, strict=True)
            )
        return f.kind not in ("set", "seq", "bag") or is_assignable(f.of, g.of, exactly=exactly)

    return a <= b or all(any(is_form_assignable(f, g) for g in b) for f in a)


def only_alternative(type_: Type) -> UnionMember:
    return next(iter(type_)) if len(type_) == 1 else UnionMember("several")


def is_heterogeneous_tuple(form: UnionMember) -> bool:
    """Whether a form is a tuple with components of different families, unlike any sequence."""
    return (
        form.kind == "tuple"
        and len({type_family(f) for part in form.of for f in part} - {"none"}) > 1
    )


def has_record_alternative(forms: Iterable[UnionMember]) -> bool:
    return any(f.kind == "record" and f.of.box is None for f in forms)


def may_be_empty_function(form: UnionMember) -> bool:
    return form.kind in ("seq", "fun", "bag") or (form.kind == "record" and form.of.box == "seq")


def has_unknown_part_or_bag(type_: Type) -> bool:
    """Whether some part of a type is still unknown; or it is a bag, which only a field can be."""
    inner = [f.of for f in type_ if f.kind in ("set", "seq")]
    inner += [part for f in type_ if f.kind in ("tuple", "fun") for part in f.of]
    return all(f.kind in ("none", "bag") for f in type_) or any(map(has_unknown_part_or_bag, inner))


def comparability_kinds(values: Iterable[Value]) -> set[str]:
    """Return the kinds of these values that TLC cannot compare with each other."""
    return {
        "set" if isinstance(x, LazySet) else KINDS.get(type(x), "seq")
        for x in values
        if not isinstance(x, ModelValue)
    }


def parts_compared_by_tlc(f: UnionMember, g: UnionMember) -> list[tuple[Type, Type]]:
    """List the types of the parts that TLC may compare when it compares values of two forms. It
    takes the fields of records in the order of their names, so different tags hide the rest."""
    if f.kind == g.kind == "record":
        a, b = f.of, g.of
        if not (a.tag and b.tag and a.tag[0] == b.tag[0] and a.fields.keys() == b.fields.keys()):
            return []
        names = takewhile(a.fields.__contains__, in_tlc_order([a.tag[0], *a.fields]))
        return [(a.fields[name], b.fields[name]) for name in names]
    for box, other in ((f, g), (g, f)):
        if box.kind == "record" and box.of.box is not None:
            return [(box.of.fields["value"], frozenset({other}))]
    ours, theirs = component_types(f), component_types(g)
    return [*zip(ours, theirs, strict=False)] if f.kind == g.kind else [*product(ours, theirs)]


def component_types(form: UnionMember) -> list[Type]:
    if form.kind == "record":
        return [*form.of.fields.values()]
    if form.kind in ("tuple", "fun"):
        return [*form.of]
    return [form.of] if form.kind in ("set", "seq", "bag") else []


@dataclass(eq=False, slots=True)
class Sort:
    """An inferred sort. If it has a ``base``, its members are sets of members of that sort."""

    name: str
    members: list[Value]
    base: Sort | None = None
    ordered: bool = False


@dataclass(eq=False, slots=True)
class Record:
    """An inferred record class. ``tag`` is the field and value that the class replaces. A ``box``
    wraps one value of that family, because only records can form a union."""

    tag: tuple[str, Value] | None
    fields: dict[str, Type]
    box: object = None


@dataclass(slots=True)
class RefutedTypeGuesses:
    """What earlier attempts at the translation have found out."""

    no_sorts: set[frozenset[Value]] = field(default_factory=set)
    nones: set[Value] = field(default_factory=set)  # values that stand for None
    # Values that occur together with another None.
    no_nones: set[Value] = field(default_factory=set)
    no_tags: set[str] = field(default_factory=set)
    whole: set[str] = field(default_factory=set)  # variables that cannot be a Set
    maps: dict[str, int] = field(default_factory=dict)  # the nesting depth of each Map
    inlined: set[Span] = field(default_factory=set)  # LET definitions that are read in two states
    no_bags: bool = False
    mixes_kinds: bool = False  # some type has values that TLC cannot compare
    careful: bool = False  # guard undefined arguments, and EXCEPT and SubSeq out of range
    ambiguous: bool = False  # some CHOOSE has several answers
    depths: dict[str, int] = field(default_factory=dict)  # the depth bound of each recursion
    unfolded: set[str] = field(default_factory=set)  # refinements that are translated as invariants
    unfair: str = ""  # why the fairness is not carried over
    left: dict[str, str] = field(default_factory=dict)  # omitted properties, with the reason
    unassumed: set[str] = field(default_factory=set)  # the places of omitted ASSUMEs

    def snapshot(self) -> dict[str, object]:
        return {x.name: copy(getattr(self, x.name)) for x in fields(self)}

    def restore(self, snapshot: dict[str, object]) -> None:
        for name, value in snapshot.items():
            setattr(self, name, value)


class TypeInference:
    """The sorts, enumerations and record classes inferred so far, with their names."""

    def __init__(self, lessons: RefutedTypeGuesses, defined: Iterable[str]) -> None:
        self.lessons = lessons
        self.defined = set(defined)
        self.sorts: dict[object, Sort] = {}
        self.records: dict[object, Record] = {}
        self.groups: dict[Value, frozenset[Value]] = {}  # labels that occur together
        self.names: dict[object, str] = {}
        self.local_names: set[str] = set()
        self.shadowed: set[str] = set()  # classes that were named after a local had their name
        self.titles: dict[frozenset[Value], str] = {}  # the module's names for constant sets
        self.changes = 0
        self.box_depth = 0

    # ------------------------------------------------------------------------------- sorts
    def declare_sort(
        self, name: str, value: frozenset[Value], *, is_powerset: bool = False
    ) -> Sort | None:
        """Return the sort for a named set, or None if the set cannot be a sort. A power set is kept
        apart from a named set that has the same value in this model."""
        members = sort_values(value)
        numbers = all(type(x) is int for x in members)
        key = (name, value) if numbers or is_powerset else value
        if key in self.sorts or not value or value in self.lessons.no_sorts:
            return self.sorts.get(key)
        base = None
        if all(isinstance(q, frozenset) for q in members):
            bases = {self.sort_containing_model_value(x) for q in members for x in q}
            base = bases.pop() if len(bases) == 1 else None
        if base or numbers or all(map(self.is_model_value_without_type, members)):
            # CHOOSE becomes the least member.
            self.sorts[key] = Sort(name, members if base else [*in_tlc_order(value)], base, numbers)
        return self.sorts.get(key)

    def is_model_value_without_type(self, value: Value) -> bool:
        taken = (
            value in self.groups
            or value in self.lessons.nones
            or self.sort_containing_model_value(value)
        )
        return (
            isinstance(value, ModelValue)
            and not taken
            and not any(value in x for x in self.lessons.no_sorts)
        )

    def sort_containing_model_value(self, value: Value) -> Sort | None:
        if not isinstance(value, ModelValue):
            return None
        return next((sort for sort in self.sorts.values() if value in sort.members), None)

    def retry_without_sort(self, *sorts: Sort) -> RetryTranslation:
        self.lessons.no_sorts.update(frozenset(sort.members) for sort in sorts)
        return RetryTranslation()

    def enum_values_containing(self, label: Value) -> frozenset[Value]:
        return self.groups.setdefault(label, frozenset({label}))

    def integers_in_enum(self, form: UnionMember) -> list[int]:
        """List the numbers in an enumeration. A set of processes often mixes numbers and names."""
        return (
            sorted(x for x in self.enum_values_containing(form.of) if type(x) is int)
            if form.kind == "label"
            else []
        )

    def has_enum_with_integers(self, forms: Iterable[UnionMember]) -> bool:
        """Whether a value may be a number in an enumeration, in a box or not."""
        return any(
            self.has_enum_with_integers(form.of.fields["value"])
            if form.kind == "record" and form.of.box == "label"
            else self.integers_in_enum(form)
            for form in forms
        )

    def may_be_string(self, form: UnionMember) -> bool:
        if form.kind == "record":
            return bool(form.of.box) and any(map(self.may_be_string, form.of.fields["value"]))
        values = self.enum_values_containing(form.of) if form.kind == "label" else [form.of]
        return any(isinstance(x, str) for x in values)

    def may_be_record_as_pairs(self, forms: Iterable[UnionMember]) -> bool:
        """Whether a set of pairs, in a box or not, may stand for a record."""
        return any(
            self.may_be_record_as_pairs(form.of.fields.get("value", NEVER))
            if form.kind == "record" and form.of.box == "seq"
            else form.kind == "fun" and any(map(self.may_be_string, form.of[0]))
            for form in forms
        )

    def may_be_function_other_than_record(self, forms: Iterable[UnionMember]) -> bool:
        """Whether a value, in a box or not, may be a function with a key that is not a string."""
        for form in forms:
            if form.kind == "record" and form.of.box == "seq":
                if self.may_be_function_other_than_record(form.of.fields["value"]):
                    return True
            elif form.kind == "fun":
                keys = self.values_of_type(form.of[0])
                if keys is None or not all(isinstance(key, str) for key in keys):
                    return True
            elif form.kind in ("seq", "tuple") and form.of:
                return True
        return False

    def comparability_kinds_of(self, forms: Iterable[UnionMember]) -> set[str]:
        """Return the kinds of values that TLC cannot compare with each other."""
        found: set[str] = set()
        for form in forms:
            if form.kind == "record" and form.of.box is not None:
                found |= self.comparability_kinds_of(form.of.fields["value"])
            elif form.kind in ("label", "sort", "none"):
                found |= comparability_kinds(self.values_of_type(frozenset({form})) or [form.of])
            else:
                found.add(form.kind if form.kind in ("int", "bool", "set") else "seq")
        return found

    def key_kinds_of(self, forms: Iterable[UnionMember]) -> set[str]:
        """Return the kinds of the keys of records, sequences and other functions."""
        found: set[str] = set()
        for form in forms:
            if form.kind == "record":
                is_boxed = form.of.box is not None
                found |= self.key_kinds_of(form.of.fields["value"]) if is_boxed else {"string"}
            elif form.kind in ("seq", "tuple") and form.of:
                found.add("int")
            elif form.kind in ("fun", "bag"):
                found |= self.comparability_kinds_of(form.of[0] if form.kind == "fun" else form.of)
        return found

    def note_incomparable_types(self, a: Type, b: Type) -> None:
        """Record it if TLC may be unable to compare values of these types. **Errors** TlaError."""
        self.require_one_representation(a | b)
        self.lessons.mixes_kinds = self.lessons.mixes_kinds or self.may_be_incomparable(a, b)

    def may_be_incomparable(self, a: Type, b: Type) -> bool:
        """Whether TLC may be unable to compare values of these types. Their parts are checked
        when they are joined, except for the fields of different record classes, which never are."""
        pairs = [(a, b)]
        for position, (one, other) in enumerate(pairs):  # grows while it is read
            if self.have_different_kinds(one, other):
                return True
            for f, g in product(one, other):
                if f != g and (position or f.kind == g.kind == "record"):
                    pairs += [x for x in parts_compared_by_tlc(f, g) if x not in pairs]
        return False

    def have_different_kinds(self, a: Type, b: Type) -> bool:
        for kinds_of in (self.comparability_kinds_of, self.key_kinds_of):
            ours, theirs = kinds_of(a), kinds_of(b)
            if ours and theirs and len(ours | theirs) > 1:
                return True
        return any(
            has_record_alternative(one) and self.may_be_function_other_than_record(other)
            for one, other in ((a, b), (b, a))
        )

    def mark_sort_ordered(self, sort: Sort) -> None:
        self.changes += not sort.ordered
        sort.ordered = True

    def retry_without_bags(self) -> RetryTranslation:
        self.lessons.no_bags = True
        return RetryTranslation()

    def find_wrapper_record(self, type_: Type, kind: object) -> UnionMember | None:
        return next((f for f in type_ if f.kind == "record" and f.of.box == kind), None)

    def values_of_type(self, type_: Type) -> list[Value] | None:
        """List all values of a sort or an enumeration."""
        form = only_alternative(type_)
        if form.kind == "label":
            return sort_values(self.enum_values_containing(form.of))
        return form.of.members if form.kind == "sort" else None

    # ----------------------------------------------------------------------------- joining
    def join(self, *types: Type) -> Type:
        """Return the least type that includes all these types. **Errors** RetryTranslation,
        TlaError."""
        forms = NEVER.union(*types)
        if len(forms) > 1 and not self.lessons.mixes_kinds:
            self.lessons.mixes_kinds = self.may_be_incomparable(forms, forms)
        if forms > EMPTY and any(f.kind == "bag" for f in forms):
            forms -= EMPTY
        if (
            forms > EMPTY
            and () not in self.lessons.no_nones
            and any(f == UnionMember("none", ()) or is_heterogeneous_tuple(f) for f in forms)
        ):
            forms = (forms - EMPTY) | make_type("none", ())  # `<<>>` says that there is no pair
        if UnionMember("none", ()) in forms and any(map(may_be_empty_function, forms)):
            self.lessons.no_nones.add(())  # `<<>>` would have two representations
            raise RetryTranslation
        if forms > INT and any(map(self.integers_in_enum, forms)):
            forms -= INT
        kinds: dict[object, list[UnionMember]] = {}
        for form in forms:
            kinds.setdefault(type_family(form), []).append(form)
        nones = kinds.pop("none", [])
        if len(nones) > 1:
            other = sort_values(f.of for f in nones if f.of != ())[0]
            self.lessons.nones.discard(other)
            self.lessons.no_nones.add(other)
            raise RetryTranslation
        if len(kinds) > 1:
            joined = self.join_families(kinds, bool(nones))
        else:
            joined = [f for kind, x in kinds.items() for f in self.join_within_family(kind, x)]
        self.require_one_representation(frozenset(joined))
        return frozenset([*nones, *joined])

    def require_one_representation(self, type_: Type) -> None:
        """Refuse a type in which two different Python values may stand for one TLA+ value."""
        if has_record_alternative(type_) and self.may_be_record_as_pairs(type_):
            raise cannot_import_error("a place with records and with functions of strings")
        if self.find_wrapper_record(type_, "int") and self.has_enum_with_integers(type_):
            raise cannot_import_error("a place with values of several kinds")

    def join_families(
        self, kinds: dict[object, list[UnionMember]], optional: bool
    ) -> list[UnionMember]:
        """Join different families. A single name becomes None, names from several sets become one
        enumeration, and everything else is boxed."""
        labels = {
            label
            for form in kinds.get("label", ())
            for label in self.enum_values_containing(form.of)
        }
        named = {label for label in labels if isinstance(label, ModelValue)} or labels
        if (
            len(named) == 1
            and not optional
            and not named & (self.lessons.no_nones | self.lessons.nones)
        ):
            self.lessons.nones |= named
            raise RetryTranslation
        if "bag" in kinds:
            raise self.retry_without_bags()
        sorts = [kind for kind in kinds if isinstance(kind, Sort)]
        others = [x for x in sorts if not isinstance(x.members[0], ModelValue)]
        if others or kinds.keys() <= {*sorts, "label"}:
            raise self.retry_without_sort(*(others or sorts))
        found = kinds.pop("record", [])
        for kind in sorted(kinds, key=lambda x: x.name if isinstance(x, Sort) else str(x)):
            found.append(UnionMember("record", self.widen_box(kind, frozenset(kinds[kind]))))
        return found

    def widen_box(self, kind: object, type_: Type) -> Record:
        """Return the box for a family, widened to hold values of this type."""
        if self.box_depth > DEEPEST_BOX:
            raise cannot_import_error("values that nest ever deeper")
        box = self.records.setdefault(kind, Record(None, {}, kind))
        self.box_depth += 1
        try:
            self.widen_stored_type(box.fields, "value", type_)
        finally:
            self.box_depth -= 1
        return box

    def join_within_family(self, kind: object, forms: list[UnionMember]) -> list[UnionMember]:
        if kind == "label":
            groups = {self.enum_values_containing(form.of) for form in forms}
            whole = frozenset[Value]().union(*groups)
            self.changes += len(groups) > 1
            self.groups.update(dict.fromkeys(whole, whole))
            return [UnionMember("label", sort_values(whole)[0])]
        if kind in ("set", "bag"):
            return [UnionMember(forms[0].kind, self.join(*[form.of for form in forms]))]
        if kind != "seq":
            return forms
        if all(form.kind == "tuple" and len(form.of) == len(forms[0].of) for form in forms):
            return [UnionMember("tuple", tuple(map(self.join, *[form.of for form in forms])))]
        lists = [form for form in forms if form.kind != "fun" and form.of]
        pairs = [form.of for form in forms if form.kind == "fun"]
        parts = [x for form in lists for x in (form.of if form.kind == "tuple" else [form.of])]
        lows = {form.low for form in lists}
        if pairs or len(lows) > 1:
            return [UnionMember("fun", tuple(map(self.join, *pairs, *[(INT, x) for x in parts])))]
        return [UnionMember("seq", self.join(*parts), min(lows, default=1))]

    def widen_stored_type(self, places: dict[str, Type], name: str, type_: Type) -> None:
        wider = self.join(places.get(name, NEVER), type_)
        self.changes += wider != places.get(name)
        places[name] = wider

    # ------------------------------------------------------------------------- annotations
    def class_name_for(self, what: object, wanted: str) -> str:
        if what not in self.names:
            base = name = to_class_name(wanted)
            if base in self.defined and not isinstance(what, Sort):  # a method would hide it
                base = name = base + (
                    "Message" if isinstance(what, Record) and what.tag else "Type"
                )
            number = 1
            while name in self.names.values():
                number += 1
                name = f"{base}{number}"
            self.names[what] = name
            if name in self.local_names - self.shadowed:  # the next round renames the local
                self.shadowed.add(name)
                self.changes += 1
        return self.names[what]

    def unique_member_name(self, value: Value) -> str:
        """Return the name of a value in its enumeration."""
        name = enum_member_name(str(value))
        alike = [
            x
            for x in sort_values(self.enum_values_containing(value))
            if enum_member_name(str(x)) == name
        ]
        return name + "_" * alike.index(value)

    def to_annotation(self, type_: Type, hint: str = "", *, spelled: bool = False) -> py.Expr:
        """Return the Python annotation for a type. A class that has no name yet is named after
        ``hint``. The union of all messages gets an alias unless it is to be ``spelled`` out."""
        union, *others = self.annotate_alternatives(type_, hint, spelled=spelled)
        for other in others:
            union = py.Binary(union, "|", other)
        return union

    def to_identifier(self, type_: Type) -> str:
        """Name a type for use in other names, as in ``Vote_or_None``, up to any type argument."""
        words = []
        for x in self.annotate_alternatives(type_):
            head = x.base if isinstance(x, py.Subscript) else x
            words.append(head.name if isinstance(head, py.Name) else "None")
            if head is not x:
                break
        return "_or_".join(words)

    def annotate_alternatives(
        self, type_: Type, hint: str = "", *, spelled: bool = False
    ) -> list[py.Expr]:
        records = [
            UnionMember("record", r)
            for r in self.records.values()
            if UnionMember("record", r) in type_
        ]
        others = [form for form in type_ if form.kind not in ("record", "none")]
        parts = [self.annotate_union_member(form, hint) for form in (*records, *others)]
        tagged = [r for r in self.records.values() if r.tag]
        if not spelled and tagged[2:] and tagged == [form.of for form in records]:
            parts = [py.Name(self.class_name_for(tuple(records), "Message"))]
        return [
            *(parts or [py.Name("bool")]),
            *[py.NONE] * any(form.kind == "none" for form in type_),
        ]

    def annotate_union_member(self, form: UnionMember, hint: str) -> py.Expr:
        match form.kind:
            case "fun":
                return py.generic(
                    "frozenset", self.annotate_union_member(UnionMember("tuple", form.of), hint)
                )
            case "set":
                return py.generic("frozenset", self.to_annotation(form.of, hint))
            case "bag":
                return py.generic("Bag", self.to_annotation(form.of, hint))
            case "seq":
                return py.generic("tuple", self.to_annotation(form.of, hint), py.ELLIPSIS)
            case "tuple":
                return py.generic("tuple", *[self.to_annotation(part, hint) for part in form.of])
            case _:
                return py.Name(self.name_of_class(form, hint))

    def name_of_class(self, form: UnionMember, hint: str) -> str:
        match form.kind:
            case "sort":
                return self.class_name_for(form.of, form.of.name)
            case "label":
                group = self.enum_values_containing(form.of)
                return self.class_name_for(group, self.titles.get(group, hint or "Label"))
            case "record" if (box := form.of.box) is not None:
                return self.class_name_for(
                    form.of, f"some {box.name if isinstance(box, Sort) else box}"
                )
            case "record":
                return self.class_name_for(
                    form.of, str(form.of.tag[1]) if form.of.tag else f"{hint} entry"
                )
            case _:
                return form.kind
