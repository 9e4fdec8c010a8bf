"""Translate a bag variable that gains and loses single elements into a ``Bag`` field.

The specification language has no other bags. If the module needs more, every bag becomes a set of
(element, count) pairs. A bag that differs from a field has no Python text of its own, only a record
of how it was built; its size and the statements that build it are derived from that record.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from .statements import Branch, FieldUpdate, Statement
from .typed_code import TRUE, Thing, TypedCode, add_integer_offset, make_comparison, make_junction
from .types import EMPTY, INT, NEVER, make_type, only_alternative
from .values import ValueCodeBuilder

__all__ = [
    "OPERATORS",
    "bag_update_statements",
    "make_singleton_bag",
    "translate_bag_add_or_remove",
]


def make_singleton_bag(t: ValueCodeBuilder, thing: Thing) -> TypedCode:
    items = t.to_code(thing)
    if items.how[:1] != ("set",) or len(items.how) != 2:
        raise t.types.retry_without_bags()
    return TypedCode(
        f"Bag({items.text})", make_type("bag", t.element_type(items)), how=("one", items.how[1])
    )


def translate_bag_add_or_remove(
    how: str, t: ValueCodeBuilder, bag: TypedCode, other: TypedCode
) -> TypedCode:
    if other.how[:1] != ("one",) or bag.how[:1] not in (("field",), ("add",), ("remove",), ("if",)):
        raise t.types.retry_without_bags()
    type_ = t.join_bag_types(NEVER if bag.type == EMPTY else bag.type, other.type)
    bag = replace(bag, type=type_)
    return TypedCode(f"{how}({bag.text}, {other.text})", type_, how=(how, bag, other.how[1]))


def make_bag_membership_test(t: ValueCodeBuilder, x: TypedCode, bag: TypedCode) -> TypedCode:
    if bag.how[:1] == ("add",):
        return make_junction(
            "or", [make_bag_membership_test(t, x, bag.how[1]), t.make_equality(x, bag.how[2])]
        )
    test = make_comparison(x, "in", t.make_domain(bag))
    return TRUE if test.text in t.facts else test


def translate_bag_cardinality(t: ValueCodeBuilder, bag: TypedCode) -> TypedCode:
    match bag.how:
        case ("field", _) if only_alternative(bag.type).kind == "bag":
            return TypedCode(f"len({bag.text})", INT)
        case ("add", base, _):
            return add_integer_offset(translate_bag_cardinality(t, base), 1)
        case ("remove", base, x):
            before = translate_bag_cardinality(t, base)
            return t.to_code(
                t.make_conditional(
                    make_bag_membership_test(t, x, base),
                    lambda: add_integer_offset(before, -1),
                    lambda: before,
                )
            )
        case ("if", test, a, b):
            return t.to_code(
                t.make_conditional(
                    test,
                    lambda: translate_bag_cardinality(t, a),
                    lambda: translate_bag_cardinality(t, b),
                )
            )
        case _:
            raise t.types.retry_without_bags()


def bag_update_statements(t: ValueCodeBuilder, name: str, bag: TypedCode) -> tuple[Statement, ...]:
    match bag.how:
        case ("field", text) if text == f"self.{name}":
            return ()
        case ("empty",):
            return (FieldUpdate(name, (), "=", bag.text),)
        case ("one", x):
            return FieldUpdate(name, (), "=", "Bag()"), FieldUpdate(name, (), "add", x.text)
        case ("if", test, a, b):
            return (
                Branch(test, bag_update_statements(t, name, a), bag_update_statements(t, name, b)),
            )
        case ("add" | "remove" as how, base, x):
            made, test = (
                FieldUpdate(name, (), how, x.text),
                TRUE if how == "add" else make_bag_membership_test(t, x, base),
            )
            return (
                *bag_update_statements(t, name, base),
                made if test is TRUE else Branch(test, (made,), ()),
            )
        case _:
            raise t.types.retry_without_bags()


def require_bag_or_retry(t: ValueCodeBuilder, bag: TypedCode) -> TypedCode:
    """Only a ``Bag`` is known to have positive counts; any other function may have zeros."""
    if only_alternative(bag.type).kind != "bag":
        raise t.types.retry_without_bags()
    return bag


def translate_bag_remove(t: ValueCodeBuilder, bag: TypedCode, x: TypedCode) -> TypedCode:
    return translate_bag_add_or_remove("remove", t, bag, make_singleton_bag(t, t.make_set([x])))


OPERATORS: dict[str, Callable[..., Thing]] = {
    "EmptyBag": lambda _: TypedCode("Bag()", make_type("bag", NEVER), how=("empty",)),
    "SetToBag": make_singleton_bag,
    "\\oplus": partial(translate_bag_add_or_remove, "add"),
    "\\ominus": partial(translate_bag_add_or_remove, "remove"),
    "BagCardinality": translate_bag_cardinality,
    "BagToSet": ValueCodeBuilder.make_domain,
    "BagIn": lambda t, x, bag: t.make_membership(x, t.make_domain(require_bag_or_retry(t, bag))),
    "CopiesIn": lambda t, x, bag: t.make_lookup(require_bag_or_retry(t, bag), x),
    "BagRemove": translate_bag_remove,
}
