"""The explanation of a history names the first impossible result, as trying all orders does."""

import itertools
from random import Random

from ballotproof.model_check.answers.call_history import explain_history
from ballotproof.spec.nodes.abd import Abd, Read, Register, Write


def is_linearizable(state):
    for order in itertools.permutations(sorted(state["calls"])):
        register, numbers = Register(), [x for x, _ in order]
        results = {call: register.apply(request) for call, request in order}
        if all(
            results[call] == result and all(x < begun for x in numbers[: numbers.index(call)])
            for call, begun, result in state["returns"]
        ):
            return True
    return False


def test_a_result_is_blamed_exactly_when_the_history_stops_being_linearizable():
    blamed = 0
    for seed in range(300):
        rng, calls, returns, states = Random(seed), [], [], []
        while len(calls) < 5 and (not states or is_linearizable(states[-1])):
            waiting = [x for x in calls if all(x[0] != y[0] for y in returns)]
            if waiting and rng.random() < 0.5:
                call, request = rng.choice(waiting)
                result = getattr(request, "value", rng.choice([None, 1, 2]))
                returns.append((call, len(calls), result))
            else:
                calls.append((len(calls), rng.choice([Read(), Write(1), Write(2)])))
            states.append({"calls": [*calls], "returns": [*returns]})
        reasons = list(explain_history(Abd, states))[len(calls) :]
        if is_linearizable(states[-1]):
            assert not reasons, seed
        else:
            call, _, result = returns[-1]
            assert reasons[0].startswith(f"call {call + 1} cannot return {result}:"), seed
            blamed += 1
    assert 50 < blamed < 250
