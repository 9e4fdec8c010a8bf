"""One declaration decides linearizability in a search, in a proof and in a recorded history."""

import json
import random
from itertools import permutations

import pytest

from ballotproof import LinearizationPoints, Proof
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.observed.history.linearize import NotLinearizable, linearize
from ballotproof.model_check.observed.history.operation import History, Operation
from ballotproof.model_check.observed.history.sequential_class import object_of_nodes
from ballotproof.model_check.runs.proving.refutation import Refuter
from ballotproof.proofs.nodes.abd import AbdProof
from ballotproof.running import LocalCluster
from ballotproof.spec.lang import Set
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.linearization import follows_linearization_points
from ballotproof.spec.nodes.abd import AbdCluster, Read, Register, Value, Write
from benchmarks.checking.call_orders import draw_state

from ...agree.two_engines import compare, loaded
from ...docs.command import run_here

VALUES = [Value.element(0), Value.element(1)]


class Ordered(LinearizationPoints, AbdCluster):
    """A witness that is given as a table: the point of a call, and the value after it."""

    table: dict

    def linearization_point(self, call):
        return self.table[call][0] if call in self.table else None

    def state_after(self, call):
        return Register(self.table[call][1])


def random_history(chance):
    """Return the calls and returns as the cluster records them, and as a history of clients."""
    requests, returns, began, ended = [], {}, [], {}
    for time in range(7):
        waiting = [a for a in range(len(requests)) if a not in returns]
        if waiting and (len(requests) == 4 or chance.random() < 0.5):
            a = chance.choice(waiting)
            result = getattr(requests[a], "value", chance.choice([None, *VALUES]))
            returns[a], ended[a] = (a, len(requests), result), time
        elif len(requests) < 4:
            requests.append(chance.choice([Read(), Read(), *map(Write, VALUES)]))
            began.append(time)
    results = {a: json.dumps(x and repr(x)) for a, _, x in returns.values()}
    calls = [
        Operation(a, "request", repr(x), began[a], ended.get(a), results.get(a))
        for a, x in enumerate(requests)
    ]
    fields = {"calls": Set(enumerate(requests)), "returns": Set(returns.values())}
    return fields | {"call_count": len(requests)}, History(tuple(calls))


def holds(cluster, **fields):
    state = object.__new__(cluster)
    vars(state).update(fields)
    return state.linearizable()


def tables(fields, chance):
    """Yield each order of some of the calls, with the values that it gives, and with any."""
    requests = dict(fields["calls"])
    for size in range(len(requests) + 1):
        for order in permutations(requests, size):
            register = Register()
            yield {a: (i, register.apply(requests[a])) for i, a in enumerate(order)}
            yield {a: (chance.randrange(2), chance.choice([None, *VALUES])) for a in order}


def test_the_search_the_witness_and_the_history_checker_agree():
    shared, verdicts = object_of_nodes("nodes.abd"), []
    for seed in range(150):
        chance = random.Random(seed)
        fields, history = random_history(chance)
        verdicts.append(decided := holds(AbdCluster, **fields))
        assert isinstance(linearize(history, shared), NotLinearizable) != decided, seed
        assert any(holds(Ordered, **fields, table=x) for x in tables(fields, chance)) == decided, (
            seed
        )
    assert min(verdicts.count(True), verdicts.count(False)) > 30


COUNTER = """
from dataclasses import dataclass
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): pass
@record
class Next: pass
@dataclass
class Counter:
    count: int = 0
    def apply(self, request: Next) -> int:
        self.count += 1
        return self.count
class N(Node[Id, int]):
    linearizable_as = Counter
    count: {kept} = 0
    def on_request(self, request: Next) -> None:
        self.count += 1
        self.reply(self.count)
        self.reply(0)
class C(Cluster[N]): pass
MODELS = [Model(name="m", protocol=C, sizes={{Id: {nodes}}}, constants={{"max_calls": 2}})]
"""


@pytest.mark.parametrize(
    ("kept", "nodes", "broken"),
    [
        ("Durable[int]", 1, set()),
        ("int", 1, {"linearizable"}),
        ("Durable[int]", 2, {"linearizable"}),
    ],
)
def test_only_one_durable_copy_of_a_counter_is_linearizable(kept, nodes, broken):
    with loaded(COUNTER.format(kept=kept, nodes=nodes)) as (model,):
        found = compare(model)
    assert (found.broken, found.codes) == (broken, set())


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("    linearizable_as = Counter\n", "", "write `linearizable_as = ...`"),
        ("request: Next) -> int", "request) -> int", "with both types"),
    ],
)
def test_an_incomplete_declaration_is_refused(old, new, message):
    text = COUNTER.format(kept="int", nodes=1).replace(old, new)
    with pytest.raises(SpecError, match=message), loaded(text) as (model,):
        read(model.protocol, model)


class Lenient(AbdProof):
    def _is_explained(self, b: int) -> bool:
        return True


def test_a_proof_cannot_weaken_the_witness():
    with pytest.raises(SpecError, match="linearizable"):
        generate_obligations(Proof(name="lenient", protocol=Lenient, of=AbdCluster))


class Strict(AbdCluster):
    def _is_linearization(self, order: tuple[int, ...]) -> bool:
        return False


class StrictProof(LinearizationPoints, Strict): ...


def test_the_witness_does_not_stand_for_a_changed_definition():
    assert follows_linearization_points(Ordered, AbdCluster)
    assert not follows_linearization_points(StrictProof, Strict)


def test_linearize_refutes_a_stale_read(tmp_path):
    events = [
        {"process": i, "type": kind, "f": "request", "value": request} | more
        for i, (request, result) in enumerate([("Write(v1)", '"v1"'), ('{"is": "Read"}', "null")])
        for kind, more in (("invoke", {}), ("ok", {"result": result}))
    ]
    for kept, code in ((events, 12), (events[:1] + events[2:], 0)):
        (tmp_path / "calls").write_text("\n".join(map(json.dumps, kept)), "utf-8")
        assert run_here(["linearize", "calls", "--spec", "nodes.abd"], tmp_path)[0] == code
    assert run_here(["linearize", "calls", "--spec", "nodes.paxos"], tmp_path)[0] == 64


@pytest.mark.slow
@pytest.mark.nightly
def test_abd_keeps_its_value_when_all_nodes_are_killed(tmp_path):
    with LocalCluster("nodes.abd", 3, tmp_path / "data", trace=True, timeout=30) as cluster:
        cluster.history = tmp_path / "calls"
        assert cluster.request(Read(), to="s2") is None
        assert [cluster.request(Write(x), to="s1") for x in ("v1", "v2")] == ["v1", "v2"]
        cluster.kill("s1", "s2", "s3")
        cluster.start("s2", "s3")
        typed = ["request", "--data", "data", "--to", "s3", "--history", "calls", "Read()"]
        assert run_here(typed, tmp_path) == (0, "v2\n")
    code, said = run_here(["linearize", "calls", "--spec", "nodes.abd"], tmp_path)
    assert (code, "4 operations" in said) == (0, True), said
    code, said = run_here(["conform", *map(str, cluster.traces), "--invariants"], tmp_path)
    assert code == 0, said


def test_the_search_for_an_order_agrees_with_trying_every_order():
    verdicts = []
    for seed in range(300):
        state = draw_state(random.Random(seed), 5, errors=0.3, losses=seed % 3 / 6)
        verdicts.append(any(map(state._is_linearization, permutations(range(5)))))
        assert state.linearizable() == verdicts[-1], seed
    assert min(verdicts.count(True), verdicts.count(False)) > 80


def test_a_long_history_is_decided():
    for seed in range(10):
        state = draw_state(random.Random(seed), 40, errors=0, losses=0.1)
        assert state.linearizable(), seed
        state.calls.add((40, Read()))
        state.returns.add((40, 41, Value.element(3)))
        assert not state.linearizable(), seed


@pytest.mark.parametrize(
    ("skips", "code", "said"),
    [
        ("self.latest == UNWRITTEN", 14, "linearization points do not fit"),
        ("True", 12, "violates linearizable"),
    ],
    ids=["safe", "unsafe"],
)
def test_points_that_do_not_fit_a_variant_refute_nothing(skips, code, said, tmp_path, monkeypatch):
    monkeypatch.setattr(Refuter, "LAST_TURNS", 1)
    (tmp_path / (name := f"fast_read_{code}.py")).write_text(
        "from dataclasses import replace\n"
        "from ballotproof import Cluster\n"
        "from ballotproof.spec.nodes.abd import MODELS, UNWRITTEN, Abd, AbdCluster\n"
        "class FastRead(Abd):\n"
        "    def write_back(self) -> None:\n"
        f"        if {skips}:\n"
        "            self.reply(self.latest.value)\n"
        "            self.finish()\n"
        "        else:\n"
        "            super().write_back()\n"
        "class Fast(AbdCluster, Cluster[FastRead]): ...\n"
        "MODELS = [replace(MODELS[0], protocol=Fast, expect=None)]\n"
    )
    found, text = run_here(["prove", name], tmp_path)
    assert (found, said in " ".join(text.split())) == (code, True), text
