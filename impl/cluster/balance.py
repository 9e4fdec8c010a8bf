"""Load balancing: where to split a range, and which range or leadership to move.

A range moves to the least loaded group if its own group has 1.5 times that load, and the move
narrows the gap. Leaderships move between servers by the same rule. A range whose load reaches
``split_requests`` is split at the key that best halves its load. Two ranges that were split in this
way are merged once their load stays below a quarter of that number.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Iterable, Mapping, Sequence
from random import Random

from .messages import Pulse
from .spans import Span

__all__ = ["RangeLoadMeter", "choose_rebalancing_move", "choose_split_key"]

LEAST_LOAD = 100
"""A load of fewer requests than this is not significant."""
SAMPLE, MOST_SAMPLES, LEAST_SAMPLES = 16, 8192, 20
"""The number of samples in one pulse, the most that are kept, and the fewest for a split."""


class RangeLoadMeter:
    """Counts requests by the first key of their range, and samples the keys that they access.

    ``traffic`` and ``samples`` cover all servers. Each sample is weighted with the number of
    requests that it represents.
    """

    def __init__(self) -> None:
        self.traffic: Counter[bytes] = Counter()
        self.samples: deque[tuple[Span, float]] = deque(maxlen=MOST_SAMPLES)
        self.asked: Counter[bytes] = Counter()
        self._sample: list[Span] = []
        self._seen, self._chance = 0, Random(0)

    def add_key_span_to_sample(self, span: Span) -> None:
        """Reservoir sampling: each request since the last pulse is as likely to be kept."""
        self._seen += 1
        if self._seen <= SAMPLE:
            self._sample.append(span)
        elif (place := int(self._chance.random() * self._seen)) < SAMPLE:
            self._sample[place] = span

    def take_traffic_report(self, *, stopping: bool) -> Pulse:
        """Report the requests that this server has received since the last pulse."""
        pulse = Pulse(dict(self.asked), stopping, self._sample)
        self._sample, self._seen = [], 0
        self.asked.clear()
        self.record_traffic_report(pulse)
        return pulse

    def record_traffic_report(self, pulse: Pulse) -> None:
        self.traffic.update(pulse.traffic)
        requests = sum(pulse.traffic.values())
        self.samples.extend((span, requests / len(pulse.sample)) for span in pulse.sample)

    def clear(self) -> None:
        self.traffic.clear()
        self.samples.clear()


def choose_split_key(within: Span, samples: Iterable[tuple[Span, float]]) -> bytes | None:
    r"""Choose the key that best halves a range's load. Each side must get a fifth of the load, so a
    single hot key is left alone, and no request may have keys on both sides.

    >>> single = [((key, key + b"\0"), 1.0) for key in (b"a", b"b", b"c", b"d") * 5]
    >>> choose_split_key((b"", b"z"), single)
    b'c'
    >>> choose_split_key((b"", b"z"), [*single, ((b"a", b"c\0"), 1.0)])
    b'd'
    >>> choose_split_key((b"", b"z"), [*single, ((b"a", b"a\0"), 100.0)])
    """
    inside = sorted(x for x in samples if x[0][0] < within[1] and within[0] < x[0][1])
    total, below, reach = sum(weight for _, weight in inside), 0.0, within[0] + b"\0"
    found: list[tuple[float, bytes]] = []
    for (start, end), weight in inside:
        if reach <= start and total <= 5 * below <= 4 * total:
            found.append((abs(total - 2 * below), start))
        below, reach = below + weight, max(reach, end, start + b"\0")
    return min(found)[1] if found and len(inside) >= LEAST_SAMPLES else None


def choose_rebalancing_move(
    loads: Mapping[int, int], places: Mapping[int, int], among: Sequence[int]
) -> tuple[int, int] | None:
    """Choose an item to move to the least loaded place, given each item's load and place.

    The source must have at least 1.5 times the target's load. The item must not be tiny compared
    with the others there, and must be clearly smaller than the difference, so that it does not
    oscillate.

    >>> choose_rebalancing_move({0: 500, 1: 400, 2: 100}, {0: 7, 1: 7, 2: 8}, [7, 8])
    (1, 8)
    >>> choose_rebalancing_move({0: 500, 1: 400, 2: 100}, {0: 7, 1: 8, 2: 8}, [7, 8])
    >>> choose_rebalancing_move(
    ...     dict.fromkeys(range(50), 10), dict.fromkeys(range(50), 7), [7, 8]
    ... )
    (0, 8)
    """
    things = {p: [x for x in places if places[x] == p] for p in among}
    total = {p: sum(loads[x] for x in things[p]) for p in among}
    order = sorted(among, key=total.__getitem__)
    for hot in reversed(order):
        gap = total[hot] - total[order[0]]
        if total[hot] < LEAST_LOAD or 3 * gap < total[hot]:
            break
        least = max(loads[x] for x in things[hot]) / 5
        if fit := [x for x in things[hot] if least <= loads[x] <= 0.8 * gap]:
            return min(fit, key=lambda x: abs(gap - 2 * loads[x])), order[0]
    return None
