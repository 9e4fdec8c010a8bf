"""The gateway's routes for key ranges and their groups. They are ours: etcd has only one group."""

from __future__ import annotations

from ..api import Answer, parsed
from ..directory import Begin, Merge, Split
from ..spans import END
from .call import Call, Route

__all__ = ["ROUTES"]


async def listed(call: Call) -> Answer:
    await call.known()
    return ranges_of(call)


def ranges_of(call: Call) -> Answer:
    directory, ranges = call.node.directory, list[Answer]()
    for n, group in enumerate(directory.owners):
        (start, end), leader = directory.span(n), call.node.replicas[group].core.leader
        ranges.append(
            {
                "key": start,
                "range_end": b"\0" if end == END else end,
                "group": group,
                "leader": 0 if leader is None else leader + 1,
                "moving": directory.move is not None and directory.move.span[0] == start,
                "automatic": start in directory.automatic,
            }
        )
    return {"ranges": ranges, "groups": len(directory.groups) + 1}


async def at_rest(call: Call) -> None:
    await call.root()
    await call.until(lambda: call.node.directory.move is None)
    await call.root()


async def split(call: Call) -> Answer:
    """Split a range. Both halves stay in their group, so nothing is copied."""
    asked = parsed(call.body, Split)
    await at_rest(call)
    await call.write(asked)
    return ranges_of(call)


async def moved(call: Call, begin: Begin) -> None:
    await call.write(begin)
    mine = call.node.directory.move
    await call.until(lambda: mine is None or call.node.directory.move != mine)


async def move(call: Call) -> Answer:
    asked = parsed(call.body, Begin)
    await at_rest(call)
    await moved(call, asked)
    return ranges_of(call)


async def merge(call: Call) -> Answer:
    """Merge two ranges, after moving the second to the group of the first."""
    asked = parsed(call.body, Merge)
    await at_rest(call)
    directory = call.node.directory
    await moved(call, Begin(asked.key, directory.owners[directory.boundary(asked.key) - 1]))
    await call.write(asked)
    return ranges_of(call)


ROUTES: dict[str, Route] = {
    "ranges/list": listed,
    "ranges/split": split,
    "ranges/move": move,
    "ranges/merge": merge,
}
