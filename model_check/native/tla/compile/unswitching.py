r"""Test a guard before the ``\E`` of an action if it does not depend on the choice (loop
unswitching).

In ``\E j \in Server, k \in 1..Len(log[i]) : i # j /\ state[i] = Leader /\ ...`` the last test
fails for most ``i``, whatever is chosen. The action then has no step, but what comes before the
test may still have an error. That *prefix* is evaluated as a formula, which can be memoised.
"""

from __future__ import annotations

from .pushdown import can_speculate
from .terms import Term, TermFactory

__all__ = ["find_invariant_guard"]


def find_invariant_guard(t: TermFactory, loop: Term, variables: int) -> tuple[Term, Term] | None:
    """Return a guard and a prefix. Where the guard is FALSE, the loop has no step, and has an error
    exactly if the prefix is undefined. ``variables`` has the slots of the state."""

    def split(conjuncts: list[Term], chosen: int) -> tuple[Term, Term] | None:
        first, *rest = conjuncts
        if first.op == "and":
            return split([*first.args, *rest], chosen)
        if first.acts:
            if first.op not in ("let", "any"):
                return None
            found = split([first.args[1]], chosen | 1 << first.data[0])
            return found and (found[0], t(first.op, first.args[0], found[1], data=first.data))
        if first.slots & variables:  # a prefix that reads more of the state is seldom memoised
            is_invariant = not first.slots & chosen and first.is_boolean and can_speculate(first)
            return (first, t.false) if is_invariant else None
        found = split(rest, chosen) if rest else None
        return found and (found[0], t("and", first, found[1]))

    return split([loop], 0)
