"""Encode the k-th greatest value of a list, such as a median, by the facts that proofs need of it.

It is a function of which the solver is told two things: it is one of the values, and at least k of
the values are as large. That fewer are larger is left out. It would make the solver name, for each
value and quorum, a member that falls short, whose value it would then treat likewise, without end.
Where that is no danger, ``Multiset.kth_greatest`` gives the exact value, with which one can also
prove that the last item is the greatest.
"""

from __future__ import annotations

from ...ir import nodes as n
from . import terms as t
from .counts import CountEncoder
from .environment import Evaluator
from .multisets import Multiset
from .terms import Term
from .values import as_term

__all__ = ["encode_kth_greatest"]


def encode_kth_greatest(
    evaluator: Evaluator, counts: CountEncoder, values: Multiset, k: Term, length: Term
) -> Term:
    """The two integers may have placeholders of ``counts``. Collect no obligations meanwhile."""
    level = n.Var("order statistic", values.parts[0].value.sort)
    result = t.fresh_variable("kth", evaluator.signature.sort_name(level.sort))
    env = values.env.with_binding(level.name, result)
    as_large, larger = (
        as_term(evaluator.evaluate_operand(values.count(level, x), env)) for x in (n.Le, n.Lt)
    )

    def is_in_range(k: Term, length: Term) -> Term:
        return t.conjunction(
            map(counts.encode_nonnegative, (t.add(k, t.int_literal(-1)), t.add(length, k, -1)))
        )

    cases = counts.list_usual_lengths(k, length)
    tests = (x.args[0] for x in t.subterms(k) if x.op == "ite")
    if not (cases and values.parts[1:]) and not any(
        map(counts.has_counts, (y for x in tests for y in t.subterms(x)))
    ):
        cases.append((t.TRUE, (k, length)))
    fact = t.conjunction(
        t.implies(
            t.conjunction((case, is_in_range(*own))),
            counts.encode_nonnegative(t.add(as_large, own[0], -1)),
        )
        for case, own in cases
    )
    rank, size, many, few = map(counts.as_sums, (k, length, as_large, larger))
    exists = t.conjunction((t.compare("<", t.int_literal(0), rank), t.compare("<=", rank, size)))
    law = t.implies(exists, t.conjunction((t.compare("<", few, rank), t.compare("<=", rank, many))))
    families = evaluator.element_families(values.elements(), env)
    return evaluator.extremum_encoder.encode_described(
        families, level.sort, evaluator.unfold, result, law, fact, "an item of a sorted list"
    )
