"""The alternation graph of some formulas, and its shortest cycle."""

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.fragment import classify_logic_fragment


def alternate(outer, inner):
    """Return a formula that says: for each ``outer`` there is an ``inner``."""
    x, y = t.variable("x", outer), t.variable("y", inner)
    related = t.apply_function(t.Function(f"{outer} to {inner}", (outer, inner), t.BOOL), (x, y))
    return t.forall((x,), t.TRUE, t.exists((y,), t.TRUE, related))


@pytest.mark.parametrize(
    ("formulas", "said"),
    [
        ([alternate(*"AB"), alternate(*"BC")], "stratified: A -> B -> C"),
        ([t.negate(alternate(*"AB"))], "no alternation"),
        ([alternate(*x) for x in ("AB", "BC", "CA", "CB")], "not stratified: B -> C -> B"),
        ([t.implies(t.negate(alternate(*"AB")), alternate(*"BA"))], "not stratified: A -> B -> A"),
    ],
)
def test_a_fragment_is_described(formulas, said):
    assert classify_logic_fragment(formulas).describe() == said
