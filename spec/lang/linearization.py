"""Linearization points: a first-order witness that the calls of a cluster are linearizable.

The cluster's invariant ``linearizable`` tries every order of the calls, which no proof can do. A
proof names one order instead, and the object's state after each call in it. The calls that have a
point, sorted by their points, are then a linearization: the others have not returned, and can come
last.

**Source** M. Herlihy and J. Wing, "Linearizability: A Correctness Condition for Concurrent Objects"
(TOPLAS 1990), section 2.2.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from .nodes.description import is_layer
from .property import invariant
from .protocol import Protocol
from .values import Set

__all__ = ["LinearizationPoints", "follows_linearization_points"]


class LinearizationPoints(Protocol):
    """The first base of a proof of linearizability: ``class P(LinearizationPoints, MyCluster)``.

    The proof defines two methods, which take the number of a call:

    - ``linearization_point`` returns an ordered value, such as an int or a tuple, or None if the
      call has not taken effect. Calls with equal points are in the order of their numbers.
    - ``state_after`` returns the sequential object after a call that has a point.

    Both may read ghost fields, and their results may change from one state to the next.
    """

    if TYPE_CHECKING:
        calls: Set[tuple[int, Any]]
        returns: Set[tuple[int, int, Any]]

        def linearization_point(self, call: int) -> Any: ...
        def state_after(self, call: int) -> Any: ...
        def _new_object(self) -> Any: ...
        def _applied(self, state: Any, request: Any) -> Any: ...

    @invariant
    def linearizable(self) -> bool:
        """The order of the points respects real time, and explains each result."""
        return (
            all(self._has_point(a) for a, _, _ in self.returns)
            and all(
                self._precedes(a, b)
                for a, later, _ in self.returns
                for b, _ in self.calls
                if b >= later and self._has_point(b)
            )
            and all(self._is_explained(b) for b, _ in self.calls if self._has_point(b))
        )

    def _has_point(self, call: int) -> bool:
        return self.linearization_point(call) is not None

    def _precedes(self, a: int, b: int) -> bool:
        p, q = self.linearization_point(a), self.linearization_point(b)
        return p is not None and q is not None and (p, a) < (q, b)

    def _is_explained(self, b: int) -> bool:
        """The call acts on the state after the call before it; the first, on a new object."""
        return all(
            self._follows(self.state_after(a), b)
            for a, _ in self.calls
            if self._precedes(a, b)
            and not any(self._precedes(a, c) and self._precedes(c, b) for c, _ in self.calls)
        ) and (
            any(self._precedes(a, b) for a, _ in self.calls) or self._follows(self._new_object(), b)
        )

    def _follows(self, state, b: int) -> bool:  # type: ignore[no-untyped-def]  # it is inferred
        return all(
            self._applied(state, request)[0] == self.state_after(b)
            and all(self._applied(state, request)[1] == x for a, _, x in self.returns if a == b)
            for call, request in self.calls
            if call == b
        )


def follows_linearization_points(proof: type[Any], cluster: type[Any]) -> bool:
    """Return whether a proof states a cluster's own ``linearizable`` by the unchanged witness."""
    own = [name for name, x in vars(LinearizationPoints).items() if callable(x)]
    layers = (x for x in cluster.__mro__ if "_applied" in vars(x))
    layer = next((x for x in layers if is_layer(x)), None)
    meaning = ("_new_object", "_applied", "_is_linearization")
    return (
        layer is not None
        and all(getattr(proof, x, None) is getattr(LinearizationPoints, x) for x in own)
        and all(getattr(c, x) is vars(layer)[x] for c in (proof, cluster) for x in meaning)
        and cluster.linearizable is vars(layer)["linearizable"]
    )
