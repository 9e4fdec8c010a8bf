"""Convert the groups' changes to keys into logs for :mod:`spec.sharding.handover`.

Each group's changes stay in the order of its log. An adoption is placed after its freeze, and a
drop after its adoption, if there is one. Keys are independent, so each log covers only a few.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator

from ...cluster.trace import TracedKeyChanges
from .log_lines import COMMANDS, Line, make_log_line

__all__ = ["convert_trace_to_handover_spec_logs"]

KEYS = 32


def convert_trace_to_handover_spec_logs(deeds: Iterable[TracedKeyChanges]) -> Iterator[list[Line]]:
    """Yield the logs for the changes that all servers report alike; none if no range moved."""
    order = list(sort_causally(deeds))
    moves = [m for x in order for m in (x.frozen, x.adopted) if m is not None]
    keys = sorted({key for x in order for key, _ in x.values}) if moves else []
    for at in range(0, len(keys), KEYS):
        names = {key: f"k{n}" for n, key in enumerate(keys[at : at + KEYS], 1)}
        sizes = {
            "Group": max(m.target for m in moves) + 1,
            "Key": len(names),
            "Value": COMMANDS,
            "Epoch": max(m.epoch for m in moves) + 1,
        }
        head = {"spec": "sharding.handover", "sizes": sizes, "unseen": []}
        first = {"state": {"serves": {"g1, k1": True}}}
        yield [head, first, *(y for x in order for y in key_changes_to_log_lines(x, names))]


def sort_causally(deeds: Iterable[TracedKeyChanges]) -> Iterator[TracedKeyChanges]:
    left: dict[int, deque[TracedKeyChanges]] = {}
    for deed in sorted(dict.fromkeys(deeds), key=lambda x: (x.index, x.number)):
        left.setdefault(deed.group, deque()).append(deed)
    frozen, adopted = set[object]([None]), set[object]([None])
    while left:
        ready = [g for g, q in left.items() if q[0].adopted in frozen and q[0].dropped in adopted]
        for group in ready or [min(left)]:
            deed = left[group].popleft()
            frozen.add(deed.frozen)
            adopted.add(deed.adopted)
            yield deed
            if not left[group]:
                del left[group]


def key_changes_to_log_lines(x: TracedKeyChanges, names: dict[bytes, str]) -> Iterator[Line]:
    g, move = f"g{x.group + 1}", x.frozen or x.adopted or x.dropped
    values = {k: None if v is None else f"v{v % COMMANDS + 1}" for k, v in x.values if k in names}
    if move is None:
        yield from (make_log_line("write", g=g, k=names[key], v=v) for key, v in values.items())
        return
    source, heir, e = f"g{move.source + 1}", f"g{move.target + 1}", f"e{move.epoch}"
    for key, k in names.items():
        if not move.span[0] <= key < move.span[1]:
            continue
        about = {"dest": g, "key": k, "epoch": e}
        if x.frozen is not None:
            yield make_log_line("freeze", g=g, k=k, heir=heir, e=e)
            yield make_log_line("offer", g=g, k=k, heir=heir)
        elif x.adopted is not None:
            offer = {"is": "Offer", "source": source, "value": values.get(key), **about}
            held = {"serves": {f"{g}, {k}": True}, "value": {f"{g}, {k}": values.get(key)}}
            yield make_log_line("adopt", m=offer) | {"state": held}
        else:
            yield make_log_line("drop", m={"is": "Receipt", "source": heir, **about})
