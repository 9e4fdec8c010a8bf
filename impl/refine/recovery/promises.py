"""Let a promise of some node code act on a cluster that has recovered."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from random import Random
from typing import Any, TypeVar

from ....spec.lang.trial import CannotTry, Trial, state_promise
from .variant_cluster import BrokenPromise, VariantCluster

__all__ = ["try_promise"]

T = TypeVar("T")

IDLE, LOADED, BUSY = 0.2, 0.6, 0.3
"""The share of trials without load, which may hide a stall; of the others that have one class of
requests; and of the tenths of a timeout that then have a request. A leader that sends one entry at
a time keeps up with that."""


def try_promise(
    cluster: VariantCluster, promise: Callable[[Trial], None], kept: Counter[object]
) -> None:
    """Count the promise in ``kept`` if the trial gets far enough to expect something. Count a case
    that the variant refuses as a pair of the promise and its description.

    **Errors** BrokenPromise.
    """
    passes, trial = cluster.passes, ClusterTrial(cluster, state_promise(promise))
    try:
        promise(trial)
    except CannotTry as refusal:
        kept.update((promise, x) for x in refusal.args)
    cluster.passes = passes
    kept[promise] += trial.has_expected


class ClusterTrial:
    """The :class:`Trial` of a ``VariantCluster``."""

    def __init__(self, cluster: VariantCluster, claim: str) -> None:
        self._cluster, self._claim = cluster, claim
        self._ids, self._places = cluster.code.ids, cluster.code.places
        self._passes, self.has_expected = cluster.passes, False
        self._load: list[tuple[Any, type, Callable[[Any], bool]]] = []

    @property
    def nodes(self) -> Mapping[Any, Any]:
        cluster = self._cluster
        return {self._ids[n]: cluster.servers[n] for n in sorted(cluster.up & cluster.of_base)}

    @property
    def members(self) -> Collection[Any]:
        return [self._ids[n] for n in sorted(self._cluster.list_members())]

    @property
    def sent(self) -> Sequence[tuple[Any, Any, Any]]:
        return self._cluster.posted

    def pick(self, options: Iterable[T]) -> T:
        if not (listed := [*options]):
            raise CannotTry
        return self._cluster.rng.choice(listed)

    def requests(self, node: Any, kind: type[T]) -> list[T]:
        return [x for x in self._cluster.list_allowed(self._places[node]) if isinstance(x, kind)]

    def request(self, node: Any, request: Any) -> None:
        self._cluster.replied.discard(self._places[node])
        self._cluster.give(self._places[node], request)

    def has_replied(self, node: Any) -> bool:
        return self._places[node] in self._cluster.replied

    def restart(self, node: Any) -> None:
        self._cluster.restart(self._places[node])

    def cut(self, links: Iterable[tuple[Any, Any]]) -> None:
        lost, passes = {(self._places[a], self._places[b]) for a, b in links}, self._passes
        self._cluster.passes = lambda a, b, m: (a, b) not in lost and passes(a, b, m)

    def load(self, nodes: Iterable[Any], allows: Callable[[Any], bool]) -> None:
        rng = self._cluster.rng
        taken = {(n, type(x)): None for n in nodes for x in self.requests(n, object) if allows(x)}
        share = 0 if rng.random() < IDLE else LOADED
        drawn = [x for x in dict.fromkeys(kind for _, kind in taken) if rng.random() < share]
        self._load = [(node, kind, allows) for node, kind in taken if kind in drawn]

    def fork(self) -> ClusterTrial:
        cluster = self._cluster
        return ClusterTrial(cluster.fork(Random(cluster.rng.getrandbits(32))), self._claim)

    def wait(self, ms: int) -> None:
        cluster, pause = self._cluster, max(1, self._cluster.timeout // 10)
        for passed in range(0, ms, pause):
            if self._load and cluster.rng.random() < BUSY:
                node, kind, allows = cluster.rng.choice(self._load)
                if options := [*filter(allows, self.requests(node, kind))]:
                    self.request(node, self.pick(options))
            cluster.run(min(pause, ms - passed))

    def wait_for(
        self, is_met: Callable[[], object], ms: int, retry: Callable[[], None] | None = None
    ) -> bool:
        pause = max(1, self._cluster.timeout // 10)
        for turn in range(-(-ms // pause)):
            if is_met():
                return True
            if retry is not None and turn % 10 == 0:
                retry()
            self.wait(pause)
        return bool(is_met())

    def expect(self, holds: object, otherwise: str) -> None:
        self.has_expected = True
        if not holds:
            raise BrokenPromise(self._claim, otherwise)
