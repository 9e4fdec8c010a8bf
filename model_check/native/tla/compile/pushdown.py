r"""Filter the set of an action's ``\E`` by tests from deep inside its body (predicate pushdown).

In ``\E m \in msgs, r \in Replicas : Up(r) /\ m.type = "Commit" /\ ...`` most messages fail the
second test for every replica. The filtered set depends on ``msgs`` alone, so it is memoised.

Dropping an element must not hide an error in what comes before the test. So the body is followed
only while each part reads either nothing but the element, or anything but the element. Parts of the
second kind are evaluated once, in a *probe*. If the probe or the filter is undefined, the loop
takes the whole set.
"""

from __future__ import annotations

from .terms import Term, TermFactory

__all__ = ["can_speculate", "narrow_loop_set"]

MOST_COST = 150
"""Costlier parts are not evaluated in advance, since the action might never reach them."""
NOT_SPECULATED = ("order_dependent", "interval")
"""These have a side effect, or may take far longer than their cost says."""


def narrow_loop_set(t: TermFactory, loop: Term) -> Term:
    """Return a subset of a loop's set that gives the same steps and the same errors."""
    over, body = loop.args
    if not (over.path and over.slots):
        return over
    test, probe = _split_prefix(t, [body], 1 << loop.data[0])
    if test is t.true:
        return over
    narrowed = t("filter", over, test, data=loop.data)
    return t("otherwise", narrowed if probe is t.false else t("if", probe, over, narrowed), over)


def _split_prefix(t: TermFactory, conjuncts: list[Term], own: int) -> tuple[Term, Term]:
    """Return the test and the probe of a conjunction. ``own`` are the slots that are computed from
    the element. Where both are FALSE, the conjunction has neither a step nor an error."""
    nothing = t.true, t.false
    if not conjuncts:
        return nothing
    first, *rest = conjuncts
    if first.op == "and":
        return _split_prefix(t, [*first.args, *rest], own)
    binds = first.acts and first.op in ("let", "any")
    part = first.args[0] if binds else first
    is_own = bool(part.slots & own)
    if not can_speculate(part) or (is_own and (part.slots & ~own or (binds and first.op == "any"))):
        return nothing
    if binds:
        slot = 1 << first.data[0]
        rest, own = [first.args[1]], own | slot if is_own else own & ~slot
    test, probe = _split_prefix(t, rest, own)
    if is_own and not binds:
        return t.conjunction(part, test), probe
    if test is t.true:
        return nothing
    if is_own:
        return t("let", part, test, data=first.data), probe
    return test, t(first.op, part, probe, data=first.data) if binds else t("and", part, probe)


def can_speculate(term: Term) -> bool:
    """Whether a term may be evaluated where the action might not reach it."""
    if term.acts or term.cost > MOST_COST or term.op in NOT_SPECULATED:
        return False
    return all(map(can_speculate, term.args))
