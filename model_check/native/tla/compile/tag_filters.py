r"""Let the formulas that look for one type of message share a scan of the set of all messages.

``\E m \in msgs : m.type = "2a" /\ m.bal = b`` becomes a loop over ``{m \in msgs : m.type = "2a"}``.
That set is computed once for a state, and is the same in many states, so the loop is memoised by
it. If it is undefined, the loop takes the whole set.
"""

from __future__ import annotations

from .terms import Term, TermFactory

__all__ = ["filter_by_tag"]


def filter_by_tag(t: TermFactory, loop: Term, first_bound: int) -> Term:
    """Return an equivalent of a loop. ``first_bound`` is the lowest slot that a loop may bind."""
    (over, body), (slot,) = loop.args, loop.data
    if loop.op not in ("any", "eager_exists", "filter"):
        return loop
    if not (over.path and 0 < over.slots < 1 << first_bound):
        return loop
    test = body.args[0] if body.op == "and" else body
    if test.op not in ("equal", "checked_equal"):
        return loop
    field, tag = test.args
    if not (field.op == "field" and field.args[0] is t.slot(slot) and tag.is_constant):
        return loop
    # With one slot for all of them, the filters at different depths are one term.
    same_test = t(test.op, t("field", t.slot(first_bound), field.args[1]), tag, data=test.data)
    tagged = t("filter", over, same_test, data=(first_bound,))
    tagged.uses += 1  # so that it has a table of its own
    if loop.op == "filter" and body is test:
        return tagged
    if test.uses < 2:
        return loop
    inner = t(loop.op, t.slot(slot), body, data=loop.data)
    return t("let", t("otherwise", tagged, over), inner, data=(slot, 1))
