"""Calls and replies, which the tables split among the nodes, against the cluster model."""

from dataclasses import dataclass, replace

import pytest

from ballotproof import Cluster, Durable, Model, Node, Sort, check, record
from ballotproof.model_check.backends.plain_python import plain_python_system
from ballotproof.model_check.checking.languages import node_code
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.replay import take_snapshot

from .differential import list_all_states, run_reduced


class Id(Sort):
    pass


@record
class Take:
    pass


@dataclass
class Tickets:
    taken: int = 0

    def apply(self, request: Take) -> int:
        self.taken += 1
        return self.taken


class Office(Node[Id, int]):
    """It answers at once if it has heard nothing, and otherwise when it hears again."""

    linearizable_as = Tickets
    taken: Durable[int] = 0
    waits: bool = False

    def on_request(self, request: Take) -> None:
        self.waits = self.taken > 0
        self.taken += 1
        self.broadcast(self.taken)
        if not self.waits:
            self.reply(self.taken)

    def on_message(self, sender: Id, message: int) -> None:
        self.taken = max(self.taken, message)
        self.reply(self.taken)


class Offices(Cluster[Office]):
    pass


MODEL = Model(name="m", protocol=Offices, sizes={Id: 2}, constants={"max_calls": 3})


def test_the_tables_have_the_histories_of_the_cluster_model():
    """They also remember at which node a call began, so several may stand for one state."""
    expected = set(list_all_states(plain := plain_python_system(MODEL)))
    with plain.universe as universe:
        tables = tabulate(MODEL, universe, is_translated=True)
        states = map(tables.whole, list_all_states(tables))
        assert {take_snapshot(plain.execution, x) for x in states} == expected
    assert len(expected) == 478


@pytest.mark.parametrize("head_start", [1e18, -1e6])
def test_the_reduced_search_evaluates_every_history(head_start, monkeypatch):
    with MODEL.universe() as universe:
        tables = tabulate(MODEL, universe, is_translated=True)
        claim, seen = tables.predicates["linearizable"], set()
        every = {tuple(map(claim.view, x.locals)) for x in list_all_states(tables)}
        monkeypatch.setattr(claim, "evaluate", lambda x: not seen.add(tuple(map(claim.view, x))))
        run_reduced(tables, head_start=head_start)
    assert seen == every


@pytest.mark.parametrize(("calls", "holds"), [(1, True), (2, False)])
def test_two_offices_give_one_ticket_twice(calls, holds, monkeypatch):
    monkeypatch.setattr(node_code, "SMALL_STATES", 0)
    result = check(replace(MODEL, constants={"max_calls": calls}))
    assert bool(result) == holds
    assert any("reduced search" in x for x in result.verdict.evidence.remarks.notes)
