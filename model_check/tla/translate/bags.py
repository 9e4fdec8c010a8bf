"""Translate a bag variable that gains and loses single elements into a ``Bag`` field.

The specification language has no other bags. If the module needs more, every bag becomes a set of
(element, count) pairs. A bag that differs from a field has no Python text of its own, only a record
of how it was built; its size and the statements that build it are derived from that record.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from .code import TRUE, Code, Thing, compared, joined, plus
from .statements import Branch, Statement, Write
from .types import INT, NEVER, only, typed
from .values import Values

__all__ = ["OPERATORS", "changed", "changes", "of_set"]


def of_set(t: Values, thing: Thing) -> Code:
    items = t.plain(thing)
    if items.how[:1] != ("set",) or len(items.how) != 2:
        raise t.types.no_bags()
    return Code(f"Bag({items.text})", typed("bag", t.element(items)), how=("one", items.how[1]))


def changed(how: str, t: Values, bag: Code, other: Code) -> Code:
    if other.how[:1] != ("one",) or bag.how[:1] not in (("field",), ("add",), ("remove",), ("if",)):
        raise t.types.no_bags()
    type_ = t.types.join(bag.type, other.type)
    bag = replace(bag, type=type_)
    return Code(f"{how}({bag.text}, {other.text})", type_, how=(how, bag, other.how[1]))


def holds(t: Values, x: Code, bag: Code) -> Code:
    if bag.how[:1] == ("add",):
        return joined("or", [holds(t, x, bag.how[1]), t.equal(x, bag.how[2])])
    test = compared(x, "in", t.domain(bag))
    return TRUE if test.text in t.facts else test


def size(t: Values, bag: Code) -> Code:
    match bag.how:
        case ("field", _) if only(bag.type).kind == "bag":
            return Code(f"len({bag.text})", INT)
        case ("add", base, _):
            return plus(size(t, base), 1)
        case ("remove", base, x):
            before = size(t, base)
            return t.plain(t.either(holds(t, x, base), lambda: plus(before, -1), lambda: before))
        case ("if", test, a, b):
            return t.plain(t.either(test, lambda: size(t, a), lambda: size(t, b)))
        case _:
            raise t.types.no_bags()


def changes(t: Values, name: str, bag: Code) -> tuple[Statement, ...]:
    match bag.how:
        case ("field", text) if text == f"self.{name}":
            return ()
        case ("empty",):
            return (Write(name, (), "=", bag.text),)
        case ("one", x):
            return Write(name, (), "=", "Bag()"), Write(name, (), "add", x.text)
        case ("if", test, a, b):
            return (Branch(test, changes(t, name, a), changes(t, name, b)),)
        case ("add" | "remove" as how, base, x):
            made, test = Write(name, (), how, x.text), TRUE if how == "add" else holds(t, x, base)
            return (*changes(t, name, base), made if test is TRUE else Branch(test, (made,), ()))
        case _:
            raise t.types.no_bags()


def copies(t: Values, x: Thing, bag: Thing) -> Thing:
    if only(t.plain(bag).type).kind != "bag":
        raise t.types.no_bags()
    return t.entry(bag, t.plain(x))


OPERATORS: dict[str, Callable[..., Thing]] = {
    "EmptyBag": lambda _: Code("Bag()", typed("bag", NEVER), how=("empty",)),
    "SetToBag": of_set,
    "\\oplus": partial(changed, "add"),
    "\\ominus": partial(changed, "remove"),
    "BagCardinality": size,
    "BagToSet": Values.domain,
    "BagIn": lambda t, x, bag: t.inside(x, t.domain(bag)),
    "CopiesIn": copies,
}
