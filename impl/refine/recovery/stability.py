"""Count the elections of a cluster that has no faults.

A leader that sends no heartbeats, or a follower that ignores them, breaks no clause of the
contract: each new leader serves for a while. But clients lose their leader again and again.
"""

from __future__ import annotations

from contextlib import suppress
from random import Random
from typing import Any

from ....spec.lang.errors import SpecError
from ....spec.lang.leniency import as_in_host
from ....spec.lang.model import Model
from ....spec.lang.recovery_goal import RecoveryGoal
from .variant_cluster import VariantCluster
from .variants import keeping_random_state

__all__ = ["describe_needless_elections"]

SETTLING_TIMEOUTS, OBSERVED_TIMEOUTS = 6, 12
LEAST_ELECTIONS = 3
"""Fewer may come from a late split vote."""


def describe_needless_elections(
    model: Model, goal: RecoveryGoal, client_request: Any, base_roles: tuple[type, ...]
) -> str | None:
    """One node misses some commands, and returns. Say if elections then go on, while clients send
    commands or while they are silent. **Errors** as :func:`.variants.find_stall`."""
    if (term_of := goal.term_of) is None:
        return None
    # The log grows longer than in a recovery, so a correct `while` may exceed its limit.
    with suppress(SpecError), model.universe(), keeping_random_state(), as_in_host():
        cluster = VariantCluster(model, goal, client_request, base_roles, Random(0))

        def count_elections(timeouts: int, *, is_idle: bool = False) -> int:
            before = max(term_of(cluster.servers[n]) for n in cluster.of_base)
            for _ in range(timeouts):
                if not is_idle:
                    cluster.retry()
                cluster.run(cluster.timeout)
            return max(term_of(cluster.servers[n]) for n in cluster.of_base) - before

        cluster.up -= {last := max(cluster.of_base)}
        count_elections(SETTLING_TIMEOUTS)
        cluster.up |= {last}
        cluster.restart(last)
        count_elections(SETTLING_TIMEOUTS)
        for is_idle in (False, True):
            if (count := count_elections(OBSERVED_TIMEOUTS, is_idle=is_idle)) >= LEAST_ELECTIONS:
                clients = "while no client asks for anything" if is_idle else "with clients"
                return f"{count} elections in {OBSERVED_TIMEOUTS} timeouts, {clients}"
    return None
