"""Build the term for the key that identifies a state under VIEW and SYMMETRY.

Under SYMMETRY, only the image with the least hash is built, except after a checkpoint of format
``tla-1``.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ....tla.evaluate.values import Function, Value
from ..kernel import layout as at
from .terms import Term, TermFactory

__all__ = ["least_permuted_key_term", "unique_key_term", "view_components"]


def view_components(view: Term) -> list[Term]:
    """Return the components of a tuple or record, which then need not be built as one value."""
    if view.op in ("tuple", "record"):
        return [part for arg in view.args for part in view_components(arg)]
    return [view]


def least_permuted_key_term(
    t: TermFactory,
    parts: Sequence[Term],
    permutations: tuple[Value, ...],
    first: Mapping[Term, Value],
    by_hash: bool,
) -> Term:
    """Build the lexicographically least image of some parts under the permutations.

    Part by part, only the permutations that give the least value remain. Parts that look small in
    the ``first`` state come first, so that few permutations remain for the large ones. Values are
    ranked ``by_hash``, or else by their numbers alone; see :mod:`..kernel.symmetry`.
    """
    if len(permutations) == 1:
        return t("key", *parts)
    ordered = sorted(parts, key=lambda part: estimate_likelihood_of_growing(first.get(part, ())))

    def minimise_remaining(left: Term, images: list[Term]) -> Term:
        if len(images) == len(ordered):
            return t("key", *images)
        return t.let(
            ordered[len(images)],
            lambda x: t.let(
                t("least_permutations", left, x, data=(by_hash,)),
                lambda few: minimise_remaining(few, [*images, t("permuted", few, x)]),
                needed=False,
            ),
            needed=False,
        )

    return minimise_remaining(t.constant(permutations), [])


def unique_key_term(
    t: TermFactory, parts: Sequence[Term], first: Mapping[Term, Value], *, is_saved: bool
) -> Term:
    """Build the key of a state outside the constraints, which stands for no other under a VIEW.

    One part is of a kind that no view has, and holds the variables for which there is no other
    part. They are few and small, so that many keys share that value. A checkpoint has all in it.
    """
    small = min(
        range(len(parts)), key=lambda i: estimate_likelihood_of_growing(first.get(parts[i]))
    )
    own = 0 if is_saved else small
    key = [x if x in first and i != own and not is_saved else t.true for i, x in enumerate(parts)]
    key[own] = t("construct", *(x for x in first if x not in key), data=(at.NONE,))
    return t("key", *key)


def estimate_likelihood_of_growing(value: Value) -> float:
    """Estimate how likely an initial value is to become large.

    The estimate is higher the nearer to the top it has a set or an empty sequence.
    """
    if isinstance(value, frozenset) or value == ():
        return 1
    if isinstance(value, tuple | Function):
        return (
            max(
                map(
                    estimate_likelihood_of_growing,
                    value.values() if isinstance(value, Function) else value,
                )
            )
            / 2
        )
    return 0
