"""The gateway's routes for keys and watches. Each request goes to the groups that own its keys."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from ..api import (
    Answer,
    Compaction,
    Delete,
    Int,
    KeyValue,
    Message,
    Put,
    Range,
    Txn,
    parsed,
    plain_put,
)
from ..errors import Again, Code, Failure, Why
from ..spans import END, Span, span_of
from ..transactions import Request, extent, leaves, selected, validate
from ..watches import Create, Cursor, Watch
from .call import Call, Route

__all__ = ["ROUTES", "documents", "room", "straight"]


def several_ranges(what: str) -> Failure:
    return Failure(Code.UNIMPLEMENTED, f"{what} must stay within one range; see /v3/ranges/list")


def routed(call: Call, span: Span) -> list[tuple[Span, int]]:
    """Route a span by the directory, and count the request as traffic."""
    directory = call.node.directory
    sampled = call.node.tuning.split_requests
    if len(directory.starts) == 1 and not sampled:
        return [(span, directory.owners[0])]
    parts = directory.route(span)
    if not call.counted:
        call.counted = True
        for (start, _), _ in parts:
            call.node.meter.asked[directory.starts[directory.place(start)]] += 1
        if sampled:
            call.node.meter.sample(span)
    return parts


def room(call: Call) -> None:
    node = call.node
    size = len(call.body) + 256 * len(node.first.machine.state.leases)
    for replica in node.replicas.values():
        size += replica.machine.keys.size
    if size > node.limits.store_bytes:
        raise Why.NO_SPACE()


async def written(call: Call, request: Put | Delete | Txn, group: int) -> Answer:
    """Write to a group. The first group itself rechecks leases and permissions when it applies the
    command; for any other group they are checked just before."""
    call.wrote = True
    if call.node.directory.move is not None:  # wait here, rather than fill the log with refusals
        call.node.replicas[group].machine.floor(extent(request))
    if group == 0:
        await call.permitted(request)
        return await call.write(request)
    await call.refresh()
    await call.permitted(request)
    for x in leaves(request):
        if isinstance(x, Put) and x.lease and x.lease not in call.node.state.leases:
            raise Why.NO_LEASE()
    return await call.node.replicas[group].write(request)


async def readable(call: Call, request: Request, *, serializable: bool) -> list[tuple[Span, int]]:
    if not serializable:
        await call.refresh()
    await call.permitted(request)
    parts = routed(call, extent(request))
    if serializable:
        arrivals = call.node.directory.arrivals
        for _, group in parts:  # a lagging replica may still hold a range that has left
            if call.node.replicas[group].machine.state.epoch < arrivals.get(group, 0):
                raise Again
    else:
        for group in sorted({g for _, g in parts if g}):
            await call.node.replicas[group].current()
        if call.node.tracer is not None:
            for _, group in parts:
                call.node.tracer.served(call.node.replicas[group].machine, call.came)
    return parts


async def put(call: Call) -> Answer:
    request = parsed(call.body, Put)
    validate(request)
    room(call)
    return await written(call, request, routed(call, extent(request))[0][1])


def straight(call: Call) -> Put | None:
    """Return the request if :func:`handle_put` would only pass it to the first group."""
    request, state = plain_put(call.body), call.node.first.machine.state
    if request is None or not (key := request.key) or not call.service.informed:
        return None
    try:
        room(call)
        if state.access.enabled:
            state.access.permit(call.user(), request)
    except Failure:
        return None
    if state.directory.move is not None or routed(call, (key, key + b"\0"))[0][1]:
        return None
    return request


async def read(call: Call) -> Answer:
    request, replicas = parsed(call.body, Range), call.node.replicas
    validate(request)
    parts = await readable(call, request, serializable=request.serializable)
    if request.range_end:
        await call.share()
    if len(parts) == 1:
        return replicas[parts[0][1]].machine.perform(request)
    if request.revision > 0:
        raise several_ranges("a read at a revision")
    found: list[KeyValue] = []
    for span, group in parts:
        replicas[group].machine.floor(span)
        found += replicas[group].machine.keys.within(span)
    return selected(request, found, max(replicas[g].machine.keys.revision for _, g in parts))


async def delete(call: Call) -> Answer:
    request = parsed(call.body, Delete)
    validate(request)
    start, end = extent(request)
    parts = routed(call, (start, end))
    if len(parts) == 1:
        return await written(call, request, parts[0][1])
    await call.refresh()
    await call.permitted(request)
    call.wrote = True
    answers: list[Answer] = []
    while start < end:  # one range at a time, never repeating a finished one
        (_, reach), group = call.node.directory.route((start, end))[0]
        part = replace(request, key=start, range_end=b"\0" if reach == END else reach)
        try:
            answers.append(await call.node.replicas[group].write(part))
            start = reach
        except Again:
            await call.node.pause()
    return {
        "header": {"revision": max(x["header"]["revision"] for x in answers)},
        "deleted": sum(x["deleted"] for x in answers),
        "prev_kvs": [kv for x in answers for kv in x["prev_kvs"]],
    }


async def txn(call: Call) -> Answer:
    request = parsed(call.body, Txn)
    validate(request)
    kinds = set(map(type, leaves(request)))
    if Put in kinds:
        room(call)
    if writes := bool(kinds & {Put, Delete}):
        parts = routed(call, extent(request))
    else:
        reads = {x.serializable for x in leaves(request) if isinstance(x, Range)}
        parts = await readable(call, request, serializable=reads == {True})
        await call.share()
    if len(parts) > 1:
        if call.fresh:
            await rejoin(call, request, [span[0] for span, _ in parts[1:]])
        raise Again
    if writes:
        return await written(call, request, parts[0][1])
    return call.node.replicas[parts[0][1]].machine.perform(request)


async def rejoin(call: Call, request: Txn, starts: list[bytes]) -> None:
    """Undo an automatic split that a transaction crosses."""
    directory = call.node.directory
    if any(key in directory.starts and key not in directory.automatic for key in starts):
        raise several_ranges("a transaction")
    await call.permitted(request)
    call.node.meter.sample(extent(request))  # prevents further splits while it waits
    call.service.chores.once("join", partial(call.service.chores.join, starts[0]))


async def compact(call: Call) -> Answer:
    request = parsed(call.body, Compaction)
    await call.root()
    directory = call.node.directory
    return await call.node.replicas[directory.owners[directory.place(request.key)]].write(request)


# -------------------------------------------------------------------------------- watches
class Cancel(Message, frozen=True):
    watch_id: Int = 0


class Watching(Message, frozen=True):
    create_request: Create | None = None
    cancel_request: Cancel | None = None


MOST_DOCUMENTS = 128


def documents(body: bytes) -> Iterator[bytes]:
    """Yield the requests of a stream, which are concatenated in one body."""
    try:
        text = body.decode("utf-8-sig").strip()
        for _ in range(MOST_DOCUMENTS):
            _, end = json.JSONDecoder().raw_decode(text)
            yield text[:end].encode()
            if not (text := text[end:].lstrip()):
                return
    except (ValueError, RecursionError) as error:
        raise Failure(Code.INVALID, f"the request cannot be read: {error}") from None
    raise Failure(Code.INVALID, f"a stream takes {MOST_DOCUMENTS} requests at most")


async def watch(call: Call) -> None:
    mine: dict[int, Watch] = {}
    requests = [parsed(x, Watching) for x in documents(call.body)]
    if requests[0].create_request is None:
        raise Failure(Code.INVALID, "a watch begins with a create_request")
    await call.known()
    for request in requests:
        if (asked := request.create_request) is not None:
            name = asked.watch_id or min(set(range(len(mine) + 1)) - mine.keys())
            try:
                if name in mine:
                    raise Failure(
                        Code.INVALID, "mvcc: duplicate watch ID provided on the WatchStream"
                    )
                mine[name] = await created(call, replace(asked, watch_id=name))
            except Failure as failure:
                why = failure.text
                call.stream(
                    {"watch_id": -1, "created": True, "canceled": True, "cancel_reason": why}
                )
        elif request.cancel_request is not None and request.cancel_request.watch_id in mine:
            mine[request.cancel_request.watch_id].cancel()
    if not mine:
        call.client.finish()


async def created(call: Call, asked: Create) -> Watch:
    node, keys = call.node, Range(asked.key or b"\0", asked.range_end)
    start, end = span_of(keys.key, keys.range_end)
    if start == end:
        raise Failure(Code.INVALID, "mvcc: watcher range is empty")
    while True:
        parts = await readable(call, keys, serializable=False)
        machines = [(span, node.replicas[group].machine) for span, group in parts]
        try:
            for span, machine in machines:
                machine.floor(span)
            break
        except Again:
            await node.pause()
    if asked.start_revision and len(parts) > 1:
        raise several_ranges("a watch from a revision")
    if len(node.watches) >= node.limits.watches:
        raise Why.BUSY()
    cursors = [
        Cursor(span, m.group, asked.start_revision or m.keys.revision + 1, m.state.epoch)
        for span, m in machines
    ]

    def permit() -> None:
        node.state.access.permit(call.user(), keys)

    made = Watch(asked, cursors, call.client, call.stream, permit, node.now)
    made.tell(max(m.keys.revision for _, m in machines), created=True)
    made.catch_up(node.replicas, node.now)
    node.watches.append(made)
    return made


ROUTES: dict[str, Route] = {
    "kv/put": put,
    "kv/range": read,
    "kv/deleterange": delete,
    "kv/txn": txn,
    "kv/compaction": compact,
    "watch": watch,
}
