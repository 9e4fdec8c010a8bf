"""Encode what a rotating leader needs, as in ``sorted(Node)[view % len(Node)]``.

Division by a variable is not linear. So the quotient and the remainder are uninterpreted functions
with linear bounds, and a proof cannot use that ``a == b * (a // b) + a % b``. The element at a
position of an order is exact: it is an increasing function onto the sort.
"""

from __future__ import annotations

from ...ir.sorts import ElementSort
from . import terms as t
from .signature import Signature
from .terms import Function, Term
from .values import as_term

__all__ = ["QUOTIENT", "REMAINDER", "encode_division", "encode_element_at"]

QUOTIENT = Function("int.quotient", (t.INT, t.INT), t.INT)
REMAINDER = Function("int.remainder", (t.INT, t.INT), t.INT)
ZERO, ONE = t.int_literal(0), t.int_literal(1)


def encode_division(signature: Signature, f: Function, left: Term, right: Term) -> Term:
    """Apply QUOTIENT or REMAINDER, which round as Python does. A divisor of 0 gives any value."""
    if f not in signature.axioms:
        a, b = t.variable("a", t.INT), t.variable("b", t.INT)
        result = t.apply_function(f, (a, b))
        is_small = _is_in_range(a, ZERO, b)
        if f is REMAINDER:
            bounds = (
                (t.compare("<", ZERO, b), _is_in_range(result, ZERO, b)),
                (t.compare("<", b, ZERO), _is_in_range(result, t.add(b, ONE), ONE)),
                (is_small, t.equal(result, a)),
                (_is_in_range(a, b, t.add(b, b)), t.equal(result, t.add(a, b, -1))),
            )
        else:
            is_negative = t.conjunction((t.compare("<", ZERO, b), t.compare("<", a, ZERO)))
            bounds = (
                (_is_in_range(b, ONE, t.add(a, ONE)), _is_in_range(result, ONE, t.add(a, ONE))),
                (is_negative, _is_in_range(result, a, ZERO)),
                (is_small, t.equal(result, ZERO)),
                (_is_in_range(a, b, t.add(b, b)), t.equal(result, ONE)),
            )
        law = t.conjunction(t.implies(*x) for x in bounds)
        signature.axioms[f] = [t.forall((a, b), t.TRUE, law, [(result,)])]
        signature.approximated[f] = "division by a variable"
    return t.apply_function(f, (left, right))


def encode_element_at(signature: Signature, sort: ElementSort, size: Term, index: Term) -> Term:
    """Return the element of an order that has ``index`` smaller ones. Outside the order's ``size``,
    it is any element."""
    name, prefix = signature.sort_name(sort), size.name.removesuffix(".size")
    f = Function(f"{prefix}.at", (t.INT,), name)

    def at(i: Term) -> Term:
        return t.apply_function(f, (i,))

    if f not in signature.axioms:
        signature.ranked[prefix] = sort
        i, j = t.variable("i", t.INT), t.variable("j", t.INT)
        ordered = t.conjunction((_is_in_range(i, ZERO, j), t.compare("<", j, size)))
        every = signature.make_guarded_element_family("x", sort, lambda _: t.TRUE)
        x = as_term(every.value)
        position = t.apply_function(Function(f"{prefix}.position", (name,), t.INT), (x,))
        onto = t.conjunction((_is_in_range(position, ZERO, size), t.equal(at(position), x)))
        tagged = t.conjunction(signature.trigger_tag_facts([(at(i), sort)]))
        signature.axioms[f] = [
            t.forall((i, j), ordered, signature.less_than(sort, at(i), at(j)), [(at(i), at(j))]),
            t.forall(every.binders, every.guard, onto, every.patterns),
            t.forall((i,), t.TRUE, tagged, [(at(i),)]),
        ]
    return at(index)


def _is_in_range(x: Term, low: Term, end: Term) -> Term:
    return t.conjunction((t.compare("<=", low, x), t.compare("<", x, end)))
