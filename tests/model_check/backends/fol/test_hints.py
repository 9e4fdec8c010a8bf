"""Each style of encoding gives a small protocol the triggers of `tests/golden/triggers.txt`.

A lost trigger proves nothing false. It makes a large proof slow or leaves it open, which otherwise
only the slow proofs show.
"""

import pytest

from ballotproof.model_check.backends.fol.seeded_triggers import with_seeded_triggers
from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.queries import QueryEncoder

from ....agree.two_engines import loaded
from ...golden import check
from .encodings import hash_formulas

TEXT = """
from ballotproof.spec.lang import *
class Node(Sort): ...
class Term(TotalOrder): ...
class Quorum(QuorumOf[Node]): ...
@record
class Ack:
    node: Node
    term: Term
    index: int
class Logs(Protocol):
    log: Map[Node, tuple[Term, ...]]
    commit: Map[Node, int]
    acks: Set[Ack]
    rows: Set[tuple[int, int, int]]
    def init(self) -> None:
        self.log = fill(Node, ())
        self.commit = fill(Node, 0)
        self.acks = Set()
        self.rows = Set()
    def is_stored(self, t: Term, i: int) -> bool:
        return any(all(Ack(a, t, i) in self.acks for a in q) for q in Quorum)
    @action
    def step(self, a: Node, m: Ack) -> None:
        require(m in self.acks and self.is_stored(m.term, m.index))
        require(0 <= m.index < len(self.log[a]) and self.log[a][m.index] == m.term)
        self.commit[a] = max(x.index for x in self.acks if x.node == m.node)
        self.log[a] = (*self.log[a][: m.index], m.term)
        self.acks.add(Ack(a, m.term, m.index + 1))
        self.rows.add((m.index, self.commit[a], 0))
    @invariant
    def stored(self) -> bool:
        return all(self.is_stored(self.log[a][i], i) for a in Node for i in range(self.commit[a]))
    @invariant
    def backed(self) -> bool:
        return all(
            any(i >= m.index and x == m.term for i, x in enumerate(self.log[m.node]))
            for m in self.acks
            if self.is_stored(m.term, m.index)
        )
    @invariant
    def ordered(self) -> bool:
        return all(
            x <= y or self.commit[a] <= j
            for a in Node
            for i, x in enumerate(self.log[a])
            for j, y in enumerate(self.log[a])
            if i <= j
        )
    @invariant
    def counted(self) -> bool:
        return all(
            (self.commit[a] > 0) == any(m.node == a and (m.index, 1, 0) in self.rows for m in self.acks)
            for a in Node
        ) and all(i <= j + k for i, j, k in self.rows)
    @invariant
    def highest(self) -> bool:
        return all(
            self.commit[a] <= max((m.index for m in self.acks if m.node == a), default=0)
            and all(any(k == i for _, _, k in self.rows) for i in range(self.commit[a]))
            for a in Node
        )
MODELS = Proof(name="p", protocol=Logs, of=Logs)
"""  # noqa: E501  # a text stays on one line
READS = {"tags": False, "by_reads": True}
POSITIONS = READS | {"by_positions": True}
STYLES = {
    "named": {"integers": "looked up", "named": True},
    "by premises": {"integers": "looked up", "named": True, "by_premises": True},
    "untagged": {"tags": False, "integers": "untagged"},
    **{f"reads, {x}": READS | {"integers": x} for x in ("read", "all")},
    **{f"positions, {x}": POSITIONS | {"integers": x} for x in ("all", "local", "witnesses")},
    "by depth": POSITIONS | {"by_depth": True},
}


@pytest.mark.critical
def test_each_style_has_its_recorded_triggers():
    problems = {}
    with loaded(TEXT) as proof:
        conditions = generate_obligations(proof)
        for name, options in STYLES.items():
            encoder = QueryEncoder(conditions, EncodingOptions(**options))
            for obligation in conditions.select_obligations(["step/stored", "step/backed"]):
                for query in encoder.queries(obligation):
                    problems.setdefault(name, []).extend(encoder.query_to_named_assertions(query))
    problems["seeded"] = with_seeded_triggers(problems["untagged"])
    digests = {name: hash_formulas(x for _, x in own) for name, own in problems.items()}
    check("".join(f"{name}: {x}\n" for name, x in digests.items()), "triggers.txt")
