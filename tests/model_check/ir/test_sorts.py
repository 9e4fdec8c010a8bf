"""The cached equality of record sorts is structural."""

from hypothesis import given
from hypothesis import strategies as st

from ballotproof.model_check.frontend.python_sorts import MutableRecordSort
from ballotproof.model_check.ir.sorts import BOOL, INT, RecordSort

CLASSES = st.sampled_from([RecordSort, MutableRecordSort])
PLANS = st.recursive(
    st.sampled_from([BOOL, INT]), lambda inner: st.tuples(CLASSES, st.sampled_from("AB"), inner)
)


def build(plan):
    return plan[0](plan[1], (("x", build(plan[2])),)) if isinstance(plan, tuple) else plan


@given(st.lists(PLANS, min_size=4))
def test_sorts_are_equal_exactly_if_they_are_built_alike(plans):
    for p in plans:
        for q in plans:
            a, b = build(p), build(q)  # these may get the ids of earlier ones
            assert [a == b, a == b, len({a, b}) == 1] == [p == q] * 3
