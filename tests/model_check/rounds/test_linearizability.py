"""The search of orders agrees with the cluster model's own invariant, on random histories."""

from collections import Counter
from random import Random

from ballotproof.model_check.nodes.history import History
from ballotproof.model_check.rounds.linearizability import Linearizability
from ballotproof.model_check.rounds.simulator import Reading, simulating
from ballotproof.spec.nodes import abd


def test_it_agrees_with_trying_every_order():
    rng, verdicts = Random(0), Counter()
    with simulating(abd.MODELS[0], Reading(True)) as simulator:
        fast, whole = Linearizability(simulator.graph), object.__new__(abd.AbdCluster)
        for _ in range(400):
            count = rng.randint(1, 4)
            requests = rng.choices([abd.Read(), abd.Read(), *map(abd.Write, abd.Value)], k=count)
            returns = frozenset(
                (i, rng.randint(i + 1, count), getattr(x, "value", rng.choice([None, *abd.Value])))
                for i, x in enumerate(requests)
                if rng.random() < 0.8
            )
            calls = frozenset(enumerate(requests))
            vars(whole).update(call_count=count, calls=calls, returns=returns)
            verdict = fast.holds([History(calls, returns)])
            assert verdict == whole.linearizable()
            verdicts[verdict] += 1
    assert min(verdicts[True], verdicts[False]) > 100
