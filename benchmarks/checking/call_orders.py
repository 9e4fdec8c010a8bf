"""Time ``linearizable`` on 20 calls by three clients: ``python -m benchmarks.call_orders``."""

from __future__ import annotations

import statistics
import time
from random import Random
from typing import Any

from ballotproof.spec.lang import Set
from ballotproof.spec.nodes.abd import AbdCluster, Read, Register, Value, Write


def draw_state(rng: Random, count: int, *, errors: float, losses: float) -> Any:
    """Return a cluster with a history of a register, in which some replies are wrong or lost."""
    values, register = [Value.element(i) for i in range(3)], Register()
    requests: list[Read | Write] = []
    running: dict[int, int] = {}
    results, returns = dict[int, Any](), list[tuple[int, int, Any]]()
    while len(requests) < count or running:
        if (call := running.get(client := rng.randrange(3))) is None:
            if len(requests) < count:
                running[client] = len(requests)
                requests.append(Read() if rng.random() < 0.5 else Write(rng.choice(values)))
        elif rng.random() < losses:
            del running[client]
        elif call not in results:
            results[call] = register.apply(requests[call])
        else:
            result = rng.choice(values) if rng.random() < errors else results[call]
            returns.append((running.pop(client), len(requests), result))
    state = object.__new__(AbdCluster)
    vars(state).update(calls=Set(enumerate(requests)), returns=Set(returns), call_count=count)
    return state


def main() -> None:
    for errors, losses in ((0, 0), (0.1, 0), (0, 0.2), (0.1, 0.2)):
        times_ms = []
        for seed in range(300):
            state = draw_state(Random(seed), 20, errors=errors, losses=losses)
            start_s = time.process_time()
            state.linearizable()
            times_ms.append(1000 * (time.process_time() - start_s))
        median = statistics.median(times_ms)
        print(f"{errors=}, {losses=}: median {median:.2f} ms, at most {max(times_ms):.2f} ms")


if __name__ == "__main__":
    main()
