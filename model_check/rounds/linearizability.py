"""Decide the cluster model's invariant ``linearizable`` without trying every order of the calls.

**Source** J. Wing and C. Gong, "Testing and Verifying Concurrent Objects" (1993), with the memory
of visited states of G. Lowe, "Testing for Linearizability" (2017).
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..nodes.handlers import as_spec_error
from ..nodes.history import History
from ..nodes.local_graph import LocalGraph

__all__ = ["Linearizability"]


class Linearizability:
    """Judges the histories of one cluster. The sequential object is tabulated, as nodes are."""

    def __init__(self, graph: LocalGraph) -> None:
        self._values = graph.values
        self._initial = graph.values.number(object.__new__(graph.cluster)._new_object())
        self._applied: dict[tuple[int, Any], tuple[int, Any]] = {}

    def _apply(self, state: int, request: Any) -> tuple[int, Any]:
        if (found := self._applied.get((state, request))) is None:
            after = self._values.copy(state)
            try:
                result = after.apply(self._values.unpack(request))
            except Exception as error:
                raise as_spec_error(error) from error
            found = self._applied[state, request] = self._values.number(after), result
        return found

    def holds(self, histories: Sequence[History]) -> bool:
        """Whether the parts of all nodes make a linearizable history. **Errors** SpecError."""
        calls = sorted(x for each in histories for x in each.calls)
        unpack = self._values.unpack
        returns = {a: (later, unpack(x)) for each in histories for a, later, x in each.returns}
        waiting = [(0, self._initial)]  # the calls that have taken effect, as bits, and the object
        seen = set(waiting)
        while waiting:
            done, state = waiting.pop()
            ends = [later for call, (later, _) in returns.items() if not done >> call & 1]
            if not ends:
                return True
            for call, request in reversed(calls[: min(ends)]):
                if not done >> call & 1:
                    after, result = self._apply(state, request)
                    if call not in returns or returns[call][1] == result:
                        if (following := (done | 1 << call, after)) not in seen:
                            seen.add(following)
                            waiting.append(following)
        return False
