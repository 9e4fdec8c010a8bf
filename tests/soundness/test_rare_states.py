"""Differences between Python and its translation that show only in rare states."""

from __future__ import annotations

import pytest

from .test_left_out import Run, listed, proof, run

__all__ = ["run"]

SPIKE = """
import math
class Spike(Spec):
    k: int
    n: int
    maybe: int | None
    def init(self) -> None:
        super().init()
        self.k = 0
        self.n = 0
        self.maybe = None
    @action
    def tick(self) -> None:
        require(0 <= self.k < {last})
        self.k += 1
        self.n = {spike} if self.k == {last} else 0
        self.maybe = None if self.k % 3 == 0 else 1
    @invariant
    def exact(self) -> bool:
        return {claim}
"""


def spike(claim: str, value: int = 0, last: int = 2345) -> str:
    """A protocol whose field ``n`` is 0, and ``value`` after the ``last`` step."""
    proofs = proof("Spike").replace("of=Spec", "of=Spike")
    text = SPIKE.format(claim=claim, spike=value, last=last)
    return f"{text}{listed('Spike', nodes=1)}PROOFS = {proofs}"


@pytest.mark.parametrize(("claim", "value"), [
    ("(2 * self.n + 1) / 2 > self.n", 2**53),
    ("1 / 1000 + self.n > self.n", 2**45),
    ("math.ceil(1 / 1000 + self.n) > self.n", 2**45),
])  # fmt: skip
def test_a_proof_is_open_if_a_number_of_the_state_may_be_rounded(
    run: Run, claim: str, value: int
) -> None:
    assert run(spike(claim, value, last=2), "check", "--engine", "python")[0] == 12
    code, said = run(spike(claim, value), "prove", "--jobs", "1")
    assert code == 14
    assert "not refuted: `/` in line 36 may round a large number of the state." in said


def test_a_proof_that_divides_only_a_size_has_no_such_condition(run: Run) -> None:
    code, said = run(spike("len(self.on) > len(Node) / 2 or self.n < 1 / 2"), "prove")
    assert code == 0
    assert "proved for every size:" in said
    assert "assumes" not in said


@pytest.mark.parametrize("engine", ["python", "interpret"])
def test_a_quotient_is_unequal_to_none(run: Run, engine: str) -> None:
    claim = "(self.k / 2 == self.maybe) == (self.k == 2) != (self.maybe != self.k / 2)"
    assert run(spike(claim, last=6), "check", "--engine", engine)[0] == 0


PASSES_NONE = """
class Passes(Spec):
    def ignore(self, n: Node) -> bool:
        return True
    @action
    def forward(self, n: Node | None) -> None:
        self.on = Set()
        if self.ignore(n) and len(self.on) > 5:
            self.on = Set(Node)
""" + listed("Passes")


def test_coverage_reports_a_none_that_plain_python_overlooks(run: Run) -> None:
    code, said = run(PASSES_NONE, "check", "--engine", "python")
    assert code == 65
    assert "error[BP505]: `n` is None here" in said


STOPS_EARLY = """
class Term(TotalOrder):
    pass
class Logs(Spec):
    log: Map[Term, tuple[bool, ...]]
    def init(self) -> None:
        super().init()
        self.log = Map({t: (True,) if t == Term.first() else () for t in Term})
    @action
    def write(self) -> None:
        self.log[Term.first()] = (True,)
    @invariant
    def begun(self) -> bool:
        return any(self.log[t][0] for t in Term)
MODELS = [Model(name="m", protocol=Logs, sizes={Node: 1, Term: 2})]
"""


def test_inference_explains_an_error_that_python_does_not_reach(run: Run) -> None:
    assert run(STOPS_EARLY, "check")[0] == 0
    code, said = run(STOPS_EARLY, "prove", "--auto", "--jobs", "1")
    assert code == 14
    assert "in begun, the condition of `all` or `any` raises an error for an element after" in said


COUNTS = """
@record
class Ask:
    n: int
@record
class Reply:
    n: int
class Counts(Spec):
    k: int
    def init(self) -> None:
        super().init()
        self.k = 0
    @action
    def tick(self) -> None:
        require(self.k < 9000)
        self.k += 1
"""

REPLACES_TWO_CLASSES = """
class Rare(Counts):
    sent: frozenset[Ask | Reply]
    def init(self) -> None:
        super().init()
        self.sent = frozenset()
    def asks(self) -> frozenset[Ask]:
        return frozenset(m for m in self.sent if isinstance(m, Ask))
    def replies(self) -> frozenset[Reply]:
        return frozenset(Reply(m.n) for m in self.asks() if m.n == 3210)
    @action
    def tick(self) -> None:
        super().tick()
        self.sent = self.sent | {Ask(self.k)}
        self.sent = (self.sent - self.asks()) | self.replies()
    @invariant
    def silent(self) -> bool:
        return not self.sent
"""

FIELD_IN_CAPITALS = """
class Rare(Counts):
    bad = Const[frozenset[int]]()
    BAD: frozenset[int]
    def init(self) -> None:
        super().init()
        self.BAD = frozenset()
    @invariant
    def good(self) -> bool:
        return self.k not in self.bad and self.k not in self.BAD
"""

MAPPING_ASSERTS = """
class Rare(Counts):
    @refines(Counts)
    def same(self) -> Counts:
        assert self.k != 3210
        return Counts(on=self.on, k=self.k)
"""

NAMES_OF_GENERATED_FUNCTIONS = """
class Rare(Counts):
    @refines(Counts)
    def step(self) -> Counts:
        return Counts(on=self.on, k=self.k)
    @step_invariant
    def arrives(self, after: Rare) -> bool:
        return after.k != 3210
"""

PAIRS_OF_DIFFERENT_CLASSES = """
class Rare(Counts):
    asked: frozenset[tuple[Ask, bool]]
    seen: frozenset[tuple[Ask | Reply, bool]]
    def init(self) -> None:
        super().init()
        self.asked = frozenset({(Ask(0), True)})
        self.seen = self.asked
    @action
    def tick(self) -> None:
        super().tick()
        self.seen = frozenset({(Reply(0), True)}) if self.k == 3210 else self.asked
    @invariant
    def same(self) -> bool:
        return self.asked == self.seen
"""

CLASSES_WITH_EQUAL_BITS = """
@record
class Yes:
    last: bool
@record
class No:
    last: bool
class Rare(Counts):
    votes: frozenset[Yes | No]
    lasts: frozenset[bool]
    def init(self) -> None:
        super().init()
        self.votes = frozenset()
        self.lasts = frozenset({True})
    @action
    def vote(self) -> None:
        self.votes = frozenset({Yes(False), Yes(True), No(False), No(True)})
        lasts = frozenset(v.last for v in self.votes if isinstance(v, Yes) == v.last)
        self.lasts = frozenset({len(lasts) + 2 * self.k != 6422})
        self.votes = frozenset()
    @action
    def tick(self) -> None:
        super().tick()
        self.lasts = frozenset({True})
    @invariant
    def good(self) -> bool:
        return False not in self.lasts
"""


@pytest.mark.parametrize(("text", "more", "engine", "code"), [
    pytest.param(REPLACES_TWO_CLASSES, "", "interpret", 12, id="two classes"),
    pytest.param(FIELD_IN_CAPITALS, "constants={'bad': {3210}}", "interpret", 12, id="capitals"),
    pytest.param(MAPPING_ASSERTS, "", "native", 65, id="mapping"),
    pytest.param(NAMES_OF_GENERATED_FUNCTIONS, "", "native", 12, id="names"),
    pytest.param(PAIRS_OF_DIFFERENT_CLASSES, "", "native", 12, id="nested classes"),
    pytest.param(CLASSES_WITH_EQUAL_BITS, "", "native", 12, id="equal bits"),
])  # fmt: skip
def test_generated_code_finds_what_plain_python_finds_in_one_state(
    run: Run, text: str, more: str, engine: str, code: int
) -> None:
    file = COUNTS + text + listed("Rare", more, nodes=1)
    for each in ("python", engine):
        found, said = run(file, "check", "--engine", each)
        assert found == code, said[-1000:]


NESTED_CLASSES = """
@record
class Ask:
    n: {payload}
@record
class Reply:
    n: {payload}
Pairs = frozenset[tuple[Ask | Reply, bool]]
class Rare(Spec):
    ask: Ask | None
    reply: Reply | None
    asks: frozenset[tuple[Ask, bool]]
    replies: Pairs
    def init(self) -> None:
        super().init()
        self.ask = Ask({value})
        self.reply = Reply({value})
        self.asks = frozenset({{(Ask({value}), True)}})
        self.replies = frozenset({{(Reply({value}), True)}})
    def apart(self, pairs: Pairs, m: Ask | Reply) -> bool:
        more = set(pairs)
        fewer = set(pairs)
        more.add((m, True))
        fewer.discard((m, True))
        return (m, True) not in pairs and len(more) == 2 and len(fewer) == 1
    @invariant
    def elements(self) -> bool:
        return all(self.apart(self.asks, m) for m, _ in self.replies)
    @invariant
    def sets(self) -> bool:
        a, b = self.asks, self.replies
        return len(a | b) == 2 and not a & b and a - b == a and not a <= b
    @invariant
    def selected(self) -> bool:
        chosen = self.ask if self.ask is None else self.reply
        return not {{chosen}} <= frozenset(x for x in (self.ask,))
"""


@pytest.mark.parametrize(("payload", "value"), [("bool", "True"), ("tuple[int, ...]", "(1,)")])
def test_native_code_tells_record_classes_apart_inside_the_elements_of_a_set(
    run: Run, payload: str, value: str
) -> None:
    file = NESTED_CLASSES.format(payload=payload, value=value) + listed("Rare", nodes=1)
    code, said = run(file, "check", "--engine", "native")
    assert code == 0, said[-1000:]


FEWER_CLASSES = """
@record
class Ask:
    n: {payload}
@record
class Reply:
    n: {payload}
class Rare(Spec):
    asks: frozenset[Ask]
    replies: frozenset[Reply]
    asked: Bag[Ask]
    sent: Bag[Ask | Reply]
    asked_pairs: Bag[tuple[Ask, bool]]
    sent_pairs: Bag[tuple[Ask | Reply, bool]]
    received: bool
    def init(self) -> None:
        super().init()
        self.asks = frozenset({{Ask({value})}})
        self.replies = frozenset()
        self.asked = Bag()
        self.sent = Bag()
        self.asked_pairs = Bag()
        self.sent_pairs = Bag()
        self.received = False
    @action
    def send(self) -> None:
        require(len(self.sent) < 2)
        self.asked.add(Ask({value}))
        self.sent.add(Ask({value}))
        self.asked_pairs.add((Ask({value}), True))
        self.sent_pairs.add((Reply({value}), True))
    @action
    def receive(self, own: bool, m: Reply) -> None:
        require(m in (self.asks if own else self.replies))
        self.received = True
    @invariant
    def drawn(self) -> bool:
        return not self.received
    @invariant
    def filtered(self) -> bool:
        known: Set[Ask | Reply] = Set(self.asks)
        return len(known.of(Reply)) == 0 and len(known.of(Ask)) == 1
    @invariant
    def bags(self) -> bool:
        return self.asked == self.sent
    @invariant
    def bags_of_pairs(self) -> bool:
        return len(self.sent) == 0 or self.asked_pairs != self.sent_pairs
"""


@pytest.mark.parametrize(("payload", "value"), [("bool", "True"), ("tuple[int, ...]", "(1,)")])
def test_native_code_handles_a_collection_with_fewer_record_classes_than_expected(
    run: Run, payload: str, value: str
) -> None:
    file = FEWER_CLASSES.format(payload=payload, value=value) + listed("Rare", nodes=1)
    file += "WAIVED = {'Rare.receive': 'its guard looks in a set of other classes'}\n"
    code, said = run(file, "check", "--engine", "native")
    assert code == 0, said[-1000:]


LISTS_IN_A_UNION = """
from dataclasses import dataclass
@dataclass(frozen=True)
class Numbers:
    items: list[int]
@dataclass(frozen=True)
class Others:
    items: list[ELEMENT]
class Reads(Spec):
    @invariant
    def unchanged(self) -> bool:
        mine = [1]
        either: Numbers | Others = Numbers(mine) if len(self.on) < 9 else Others([])
        same = either.items
        mine.append(2)
        return len(same) == 1
""" + listed("Reads")


@pytest.mark.parametrize(("element", "error"), [("int", "BP227"), ("int | None", "BP301")])
def test_a_list_that_is_read_from_a_union_is_no_copy(run: Run, element: str, error: str) -> None:
    text = LISTS_IN_A_UNION.replace("ELEMENT", element)
    code, said = run(text, "check", "--engine", "interpret")
    assert code == 65
    assert f"error[{error}]" in said


def hidden(statements: str) -> str:
    """A protocol that claims that these statements leave ``size`` at 1."""
    return f"""
from itertools import combinations
def lists() -> list[list[int]]:
    return [[0], [1], [2]]
class Hidden(Spec):
    seen: set[int]
    last: int
    def init(self) -> None:
        super().init()
        self.seen, self.last = set(), 1
    @action
    def change(self) -> None:
        require(not self.seen)
        {statements}
        self.last = size
    @invariant
    def one(self) -> bool:
        return self.last == 1
{listed("Hidden", nodes=1)}"""


@pytest.mark.parametrize(("rows", "code"), [
    ("[(x, x) for _, x in enumerate([[0]])]", 65),
    ("[[x for _ in range(2)] for x, _ in zip(lists(), range(2))]", 65),
    ("[[x for x in reversed(lists()) for _ in range(2)]]", 65),
    ("[[a for a, _ in combinations(lists(), 2)]]", 65),
    ("[[x for x in reversed(lists())]]", 0),
    ("[[x for _ in range(2) for x in reversed(lists())]]", 0),
    ("list(zip(lists(), lists()))", 0),
])  # fmt: skip
def test_an_iterator_over_new_lists_gives_no_copies(run: Run, rows: str, code: int) -> None:
    text = hidden(f"rows = {rows}; rows[0][0].append(1); size = len(rows[0][1])")
    found, said = run(text, "check", "--engine", "interpret")
    assert (found, "error[BP227]" in said) == (code, code != 0)


@pytest.mark.parametrize(("statements", "error"), [
    ("s = self.seen; s.update(x for x in (1, 2) if s <= {0})", "BP301"),
    ("s = {0}; s.update(x for x in (1, 2) if s == {0})", "BP301"),
    ("s = {1, 2}; s.difference_update(x for x in (1, 2) if len(s | {0}) == 3)", "BP301"),
    ("s: set[int] = set(); t = s; s.update(x for x in (1, 2) if t <= {0})", "BP227"),
    ("s: set[int] = set(); s.update(x + 1 for x in s | {0})", None),
])  # fmt: skip
def test_a_generator_reads_a_changing_set_as_an_operand(
    run: Run, statements: str, error: str | None
) -> None:
    code, said = run(hidden(f"{statements}; size = len(s)"), "check", "--engine", "interpret")
    assert code == (65 if error else 0)
    assert error is None or f"error[{error}]" in said
