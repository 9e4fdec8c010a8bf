"""Which runs tell two protocols apart: found both ways, and none where there is none."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.examples.my_paxos import MODELS
from ballotproof.model_check.checking.compare import ProtocolComparison, same_instance_for_protocol
from ballotproof.model_check.checking.trace_inclusion import InclusionResult
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang import Const, Map, Model, Protocol, Set, Sort, action, fill, require
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.paxos.single_decree import SingleDecree


class Node(Sort):
    """Whoever counts."""


class Count(Protocol):
    """Each node counts to two."""

    count: Map[Node, int]

    def init(self) -> None:
        self.count = fill(Node, 0)

    @action
    def up(self, n: Node) -> None:
        require(self.count[n] < 2)
        self.count[n] += 1


class Remembers(Count):
    """The same, with a variable that nobody else sees; it changes in steps of its own."""

    seen: Set[Node]

    def init(self) -> None:
        super().init()
        self.seen = Set()

    @action
    def look(self, n: Node) -> None:
        self.seen.add(n)


class Waits(Remembers):
    """Counts only where it has looked, which takes no step that others see."""

    @action
    def up(self, n: Node) -> None:
        require(n in self.seen)
        super().up(n)


class Stops(Count):
    """Counts to one, and a node that has counted may begin anew."""

    @action
    def up(self, n: Node) -> None:
        require(self.count[n] < 1)
        self.count[n] += 1

    @action
    def again(self, n: Node) -> None:
        require(self.count[n] == 1)
        self.count[n] = 0


class Ahead(Count):
    """Begins elsewhere, and has a constant of its own."""

    start = Const[int]()

    def init(self) -> None:
        self.count = fill(Node, self.start)


class Renamed(Stops):
    """What one action no longer does, another does."""

    @action
    def again(self, n: Node) -> None:
        require(self.count[n] == 1)
        self.count[n] = 2


class Both(Waits, Stops):
    """Differs, and has a field that nobody sees."""


def two(protocol: type[Protocol]) -> Model:
    return Model(name="two", protocol=protocol, sizes={Node: 2})


def calls(found: InclusionResult) -> list[str] | None:
    assert not found.is_undecided
    return None if found.run is None else [step.action for step in found.run.steps]


@pytest.mark.parametrize("worth", [1, 1000], ids=["machine code", "interpreter"])
@pytest.mark.parametrize(
    ("mine", "gained", "lost"),
    [
        (Waits, None, None),
        (Renamed, None, None),
        (Stops, ["up", "again"], ["up", "up"]),
        (Both, ["look", "up", "again"], ["up", "up"]),
    ],
)
def test_shortest_runs_both_ways(mine, gained, lost, worth) -> None:
    found = ProtocolComparison(two(Count), two(mine)).check_inclusion_both_ways(worth=worth)
    assert (calls(found.gained), calls(found.lost), found.identical) == (gained, lost, False)


def test_a_protocol_is_identical_with_itself() -> None:
    assert ProtocolComparison(two(Count), two(Count)).check_inclusion_both_ways().identical


def test_initial_states_are_compared() -> None:
    mine = replace(two(Ahead), constants={"start": 1})
    found = ProtocolComparison(
        same_instance_for_protocol(mine, Count), mine
    ).check_inclusion_both_ways()
    assert (calls(found.gained), calls(found.lost)) == ([], [])


def test_what_the_time_cuts_off_stays_open() -> None:
    found = ProtocolComparison(two(Count), two(Stops)).check_inclusion_both_ways(-1)
    assert (found.gained, found.lost, found.identical) == (
        InclusionResult(),
        InclusionResult(),
        False,
    )


def test_a_broken_promise_of_paxos() -> None:
    (mine,) = MODELS
    found = ProtocolComparison(
        same_instance_for_protocol(mine, SingleDecree), mine
    ).check_inclusion_both_ways()
    assert calls(found.gained)[6:] == ["accept"]
    assert calls(found.lost) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "paxos_hidden_vote",
        "paxos_own_value",
        "raft_commit_regress",
        "raft_double_vote",
        "raft_no_step_down",
        "raft_vote_not_durable",
        "twopc_early_commit",
        "twopc_unilateral_abort",
    ],
)
def test_shortcuts_and_machine_code_agree_with_the_plain_search(name: str) -> None:
    mine = find_models(f"broken.{name}")[0].model
    base = same_instance_for_protocol(mine, mine.protocol.__bases__[0])
    pair, plain = ProtocolComparison(base, mine), ProtocolComparison(base, mine)
    plain.symmetric, plain.shared, plain.changed = False, set(), plain.base
    slow, quick = (
        plain.check_inclusion_both_ways(worth=float("inf")),
        pair.check_inclusion_both_ways(),
    )
    compiled = pair.compare_natively(InclusionResult(), InclusionResult(), None)
    lengths = [
        [calls(x) and len(calls(x)) for x in both]
        for both in ((slow.gained, slow.lost), (quick.gained, quick.lost), compiled)
    ]
    assert lengths[0] == lengths[1] == lengths[2] != [None, None]


def test_protocols_without_common_fields_are_not_compared() -> None:
    with pytest.raises(UsageError, match="has no field"):
        ProtocolComparison(MODELS[0], two(Count))
