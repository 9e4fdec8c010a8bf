"""The gateway's routes for key ranges and their groups. They are ours: etcd has only one group."""

from __future__ import annotations

from ..directory import Begin, Merge, Split
from ..request_types_and_json import Answer, parse_request
from ..spans import END
from .request_context import RequestContext, Route

__all__ = ["ROUTES"]


async def handle_range_list(call: RequestContext) -> Answer:
    await call.authenticate()
    return ranges_to_json(call)


def ranges_to_json(call: RequestContext) -> Answer:
    directory, ranges = call.node.directory, list[Answer]()
    for n, group in enumerate(directory.owners):
        (start, end), leader = directory.span_of_range(n), call.node.replicas[group].core.leader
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


async def wait_until_no_range_is_moving(call: RequestContext) -> None:
    await call.require_root()
    await call.wait_until(lambda: call.node.directory.move is None)
    await call.require_root()


async def handle_range_split(call: RequestContext) -> Answer:
    """Split a range. Both halves stay in their group, so nothing is copied."""
    asked = parse_request(call.body, Split)
    await wait_until_no_range_is_moving(call)
    await call.write_to_first_group(asked)
    return ranges_to_json(call)


async def move_range_and_wait(call: RequestContext, begin: Begin) -> None:
    await call.write_to_first_group(begin)
    mine = call.node.directory.move
    await call.wait_until(lambda: mine is None or call.node.directory.move != mine)


async def handle_range_move(call: RequestContext) -> Answer:
    asked = parse_request(call.body, Begin)
    await wait_until_no_range_is_moving(call)
    await move_range_and_wait(call, asked)
    return ranges_to_json(call)


async def handle_range_merge(call: RequestContext) -> Answer:
    """Merge two ranges, after moving the second to the group of the first."""
    asked = parse_request(call.body, Merge)
    await wait_until_no_range_is_moving(call)
    directory = call.node.directory
    await move_range_and_wait(
        call, Begin(asked.key, directory.owners[directory.find_range_starting_at(asked.key) - 1])
    )
    await call.write_to_first_group(asked)
    return ranges_to_json(call)


ROUTES: dict[str, Route] = {
    "ranges/list": handle_range_list,
    "ranges/split": handle_range_split,
    "ranges/move": handle_range_move,
    "ranges/merge": handle_range_merge,
}
