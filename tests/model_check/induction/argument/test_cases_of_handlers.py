"""An argument about node code has a query for each kind of message, and for each of many timers."""

import json

import pytest

from ballotproof.model_check.backends.fol import execute

from ....docs.command import run_here
from .drafts import list_failures, read_answer

TIMERS = "abcdef"
NODES = """
from ballotproof import *
from ballotproof.spec.lang.cluster import Cluster
from ballotproof.spec.lang.node import Node


class Id(Sort): ...


@record
class Up:
    by: int


@record
class Reset:
    to: int


class Counter(Node[Id, Up | Reset]):
    count: int = 0

    def on_start(self) -> None:
{timers}

    def on_timeout(self, timer: str) -> None:
        step = 1
        if timer == "{faulty}":
            step = {step}
        elif timer == "b":
            self.broadcast(Up(1))
        else:
            self.broadcast(Reset(0))
        self.count += step

    def on_message(self, sender: Id, message: Up | Reset) -> None:
        if isinstance(message, Up):
            new = self.count + message.by
        else:
            new = message.to - {less}
        self.count = new


class Counters(Cluster[Counter]):
    @invariant
    def never_negative(self) -> bool:
        return all(self.nodes[s].count >= 0 for s in Id)

    @constraint
    def few(self) -> bool:
        return all(self.nodes[s].count <= 1 for s in Id)


MODELS = [Model(name="one", protocol=Counters, sizes={{Id: 1}})]


class Lemmas(Counters):
    @action
    def receive(self, node: Id, sender: Id, message: {messages}) -> None:
        super().receive(node, sender, message)

    @lemma
    def messages_right(self) -> bool:
        return all(m.by > 0 if isinstance(m, Up) else m.to == 0 for _, _, m in self.sent)
"""


def prove(folder, *options, faulty="a", step=0, less=0, messages="Up | Reset"):
    timers = "\n".join(f'        self.set_timer("{x}", 10)' for x in TIMERS)
    text = NODES.format(timers=timers, faulty=faulty, step=step, less=less, messages=messages)
    (folder / "counter.py").write_text(text, "utf-8")
    return run_here(["prove", "counter.py", "--jobs=1", "--no-cache", *options], folder)


def test_each_of_many_timers_has_a_query_and_is_certified(tmp_path):
    code, said = prove(tmp_path, "--lock", "--certify=out")
    assert (code, "certified: " in said) == (0, True), said
    (record,) = json.loads((tmp_path / "counter.lock").read_bytes())["proofs"].values()
    cases = {x.split()[-1] for x in record["queries"] if x.startswith("timeout/never_negative")}
    assert cases == {*TIMERS} - {"a"}  # that one adds 0


@pytest.mark.critical
@pytest.mark.parametrize("skips", [True, False], ids=["cases", "whole"])
@pytest.mark.parametrize(
    "fault", [*({"faulty": x, "step": -1} for x in TIMERS), {"less": 1}], ids=str
)
def test_a_fault_in_any_handler_is_found_with_cases_and_without(
    fault, skips, tmp_path, monkeypatch
):
    if not skips:
        monkeypatch.setattr(execute, "MOST_TIMERS_IN_A_CASE", len(TIMERS))
        monkeypatch.setattr(execute._SymbolicExecutor, "_may_skip_dead_code", False)
    code, said = prove(tmp_path, "--json", "--obligation=never_negative", **fault)
    row = read_answer(said)[1]["never_negative"]
    handler = "receive(Reset)" if "less" in fault else "timeout"
    assert (code, row["answer"]) == (12, "false")
    assert list_failures(row) == dict.fromkeys(("any state", handler), "not inductive")


def test_a_proof_may_name_the_messages_in_another_order(tmp_path):
    code, said = prove(tmp_path, messages="Reset | Up")
    assert code == 0, said
