"""The variables of lemmas about logs, and short names for the terms that occur in most of them."""

from __future__ import annotations

from collections.abc import Iterable
from functools import reduce

from ..inference.terms import (
    NONE,
    Term,
    arithmetic,
    attribute,
    call,
    compare,
    field,
    item,
    name,
    variable,
)

__all__ = [
    "ENTRY", "MESSAGE", "RECIPIENT", "SENDER", "SERVER", "ZERO", "at_most", "below", "equal",
    "fields_in", "get", "is_among", "is_instance", "is_present", "length", "node_of", "own",
    "shifted", "variables",
]  # fmt: skip


def variables(letters: Iterable[str]) -> tuple[Term, ...]:
    return tuple(map(variable, letters))


SERVER, SENDER, RECIPIENT, MESSAGE = variables("sabm")
ENTRY, ZERO = variable("entry"), name(0)


def own(method: str, *arguments: Term) -> Term:
    """A call of a method of the cluster or of its history."""
    return call(field(method), *arguments)


def node_of(server: Term) -> Term:
    return item(field("nodes"), server)


def get(table: str, key: Term, *default: Term) -> Term:
    """A look-up in a dict of the history."""
    return call(attribute(field(table), "get"), key, *default)


def length(sequence: Term) -> Term:
    return call("len", sequence)


def shifted(number: Term, offset: int) -> Term:
    return arithmetic(number, "+" if offset > 0 else "-", name(abs(offset))) if offset else number


def equal(left: Term, right: Term) -> Term:
    return compare(left, "==", right)


def below(left: Term, right: Term) -> Term:
    return compare(left, "<", right)


def at_most(left: Term, right: Term) -> Term:
    return compare(left, "<=", right)


def is_among(element: Term, collection: Term) -> Term:
    return compare(element, "in", collection)


def is_present(value: Term) -> Term:
    return compare(value, "is not", NONE)


def is_instance(value: Term, *classes: type) -> Term:
    names = (name(x) for x in sorted(x.__name__ for x in classes))
    return call("isinstance", value, reduce(lambda x, y: arithmetic(x, "|", y), names))


def fields_in(term: Term) -> set[str]:
    """Return the fields of nodes that a term reads directly."""
    reads = (x for x in term.subterms() if x.kind == "attribute" and x.parts[0].kind == "item")
    return {x.label for x in reads if x.parts[0].parts[0] == field("nodes")}
