"""Find the classes of messages whose recipient says nothing that their content does not.

A broadcast goes to everyone, and every promise for a ballot goes to that ballot's owner. A vote is
different: only its recipient says whom it is for.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from itertools import combinations

from .predicates import Stage
from .simulation import RandomWalkBatch
from .whole_values import WholeValues

__all__ = ["find_implied_recipients"]


def find_implied_recipients(walks: RandomWalkBatch) -> set[str]:
    """Return the classes whose messages, in all samples, go to all other nodes or to the one node
    that their content determines."""
    vocabulary = walks.instance.vocabulary
    facts = [p for p in vocabulary.fields.facts if p.needs_recipient and p.stage is Stage.BASIC]
    envelopes = [p for p in facts if p.recipients == {1}]  # the sender comes first
    informative = set()
    for p in vocabulary.translate(envelopes).values():
        columns = walks.columns_of(p)
        sent_by = defaultdict[object, int](int)
        sent_to = defaultdict[object, Counter[int]](Counter)
        for (sender, to, *content), states in columns.items():
            sent_by[sender, *content] |= states
            sent_to[*content,][to] |= states
        is_broadcast = all(
            states == sent_by[sender, *content]
            for (sender, to, *content), states in columns.items()
            if sender != to
        )
        # A position in a table of ballots stands for another ballot in each walk.
        has_table = any(isinstance(x, WholeValues) for x in p.sorts)
        pairs = (x for each in sent_to.values() for x in combinations(each.values(), 2))
        if not is_broadcast and any(a & b if has_table else a and b for a, b in pairs):
            informative.add(p.subject)
    return {p.subject for p in envelopes} - informative
