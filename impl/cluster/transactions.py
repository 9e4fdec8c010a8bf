"""The semantics of reads, writes and transactions, as in etcd.

A transaction evaluates all its comparisons, including nested ones, on the state before it. It then
checks everything that could make it fail, and only then makes changes.
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import chain

from .errors import EtcdError, GrpcCode, RequestError
from .key_store import KeyStore, estimate_version_size
from .range_scan import KeySpanAtRevision, read_range
from .request_types_and_json import Answer, Compare, Delete, KeyValue, Operation, Put, Range, Txn
from .spans import Span, intersect, span_from_etcd_range

__all__ = [
    "Request",
    "check_revision_readable",
    "choose_and_validate_branches",
    "covering_key_span",
    "estimate_request_key_count",
    "execute_chosen_branches",
    "execute_request",
    "leaf_operations",
    "validate_request",
]

Request = Range | Put | Delete | Txn

MOST_OPERATIONS = 128
REREAD_BYTES = 32 << 20
COMPARED = ("version", "create_revision", "mod_revision", "value", "lease")
RELATIONS = (operator.eq, operator.gt, operator.lt, operator.ne)
NAMES = {
    Range: "response_range",
    Put: "response_put",
    Delete: "response_delete_range",
    Txn: "response_txn",
}


# ------------------------------------------------------------------------ a request by itself
def unwrap_operation(x: Operation) -> Request:
    for request in (x.request_range, x.request_put, x.request_delete_range, x.request_txn):
        if request is not None:
            return request
    raise EtcdError.NO_KEY()


def leaf_operations(request: Request) -> Iterator[Range | Put | Delete | Compare]:
    """Yield every comparison and operation that a request may perform, in either branch."""
    if isinstance(request, Txn):
        yield from request.compare
        for x in request.success + request.failure:
            yield from leaf_operations(unwrap_operation(x))
    else:
        yield request


def covering_key_span(request: Request | Compare) -> Span:
    """Return the smallest span that contains all keys that a request may touch."""
    if isinstance(request, Put):
        return request.key, request.key + b"\0"
    if not isinstance(request, Txn):
        return span_from_etcd_range(request.key, request.range_end)
    spans = [covering_key_span(x) for x in leaf_operations(request)] or [(b"", b"")]
    return min(x[0] for x in spans), max(x[1] for x in spans)


def validate_request(request: Request) -> None:
    """Check a request by itself. **Errors** RequestError if it is invalid in every state."""
    _check_well_formed(request, MOST_OPERATIONS)
    if isinstance(request, Txn):
        if (
            sum(1 for _ in leaf_operations(request)) > 3 * MOST_OPERATIONS
        ):  # as many as without nesting
            raise EtcdError.MANY_OPERATIONS()
        _collect_writes_rejecting_duplicates(request.success)
        _collect_writes_rejecting_duplicates(request.failure)


def _check_well_formed(request: Request | Compare, room: int) -> None:
    if isinstance(request, Txn):
        room -= max(len(request.compare), len(request.success), len(request.failure))
        if room < 0:
            raise EtcdError.MANY_OPERATIONS()
        for compare in request.compare:
            _check_well_formed(compare, room)
        for x in request.success + request.failure:
            _check_well_formed(unwrap_operation(x), room)
    elif not request.key:
        raise EtcdError.EMPTY_KEY()
    elif isinstance(request, Put):
        if request.ignore_value and request.value:
            raise EtcdError.VALUE_GIVEN()
        if request.ignore_lease and request.lease:
            raise EtcdError.LEASE_GIVEN()


def _collect_writes_rejecting_duplicates(
    branch: Sequence[Operation],
) -> tuple[set[bytes], list[Span]]:
    """Return what a branch may put and delete. **Errors** RequestError if it may change a key
    twice."""
    puts: set[bytes] = set()
    deletes: list[Span] = []
    for request in map(unwrap_operation, branch):
        put = {request.key} if isinstance(request, Put) else set[bytes]()
        delete = [covering_key_span(request)] if isinstance(request, Delete) else []
        if isinstance(request, Txn):
            yes, no = (
                _collect_writes_rejecting_duplicates(request.success),
                _collect_writes_rejecting_duplicates(request.failure),
            )
            put, delete = yes[0] | no[0], yes[1] + no[1]
        pairs = ((put, deletes), (puts, delete))
        if put & puts or any(a <= k < b for keys, spans in pairs for a, b in spans for k in keys):
            raise EtcdError.DUPLICATE_KEY()
        puts |= put
        deletes += delete
    return puts, deletes


# -------------------------------------------------------------------------------- on a state
def estimate_request_key_count(keys: KeyStore, request: Request) -> int:
    """Return about how many keys a request looks at, at most."""
    return sum(
        keys.estimate_scanned_key_count(
            covering_key_span(x), x.revision if isinstance(x, Range) else 0
        )
        if not isinstance(x, Put) and x.range_end
        else 1
        for x in leaf_operations(request)
    )


def execute_request(
    keys: KeyStore, request: Request, floor: int, granted: Callable[[int], bool]
) -> Answer:
    """Execute a request. ``floor`` is the earliest revision known for these keys, and ``granted``
    tells whether a lease exists.

    **Errors** RequestError, in which case nothing is changed.
    """
    if isinstance(request, Put):
        # In a transaction, etcd reports this error second.
        if request.lease and not granted(request.lease):
            raise EtcdError.NO_LEASE()
        _validate_put(keys, request, granted)
        return _execute_put(keys, request, keys.revision + 1)
    path, _ = choose_and_validate_branches(keys, request, floor, granted)
    answer = execute_chosen_branches(
        request, iter(path), partial(_execute_range_put_or_delete, keys, keys.revision + 1)
    )
    answer["header"] = {"revision": keys.revision}
    return answer


def choose_and_validate_branches(
    keys: KeyStore, request: Request, floor: int, granted: Callable[[int], bool]
) -> tuple[list[bool], list[Request]]:
    """Evaluate the comparisons. Return the outcome of each transaction, and the operations to
    execute, which are known to succeed. **Errors** RequestError."""
    path: list[bool] = []
    chosen = list(_yield_chosen_operations(keys, request, path))
    for x in chosen:
        if isinstance(x, Put):
            _validate_put(keys, x, granted)
    for x in chosen:
        if isinstance(x, Range):
            check_revision_readable(keys, x.revision, floor)
    _reject_excessive_rereads(keys, chosen)
    return path, chosen


def check_revision_readable(keys: KeyStore, revision: int, floor: int) -> None:
    """Check that keys can be read at this revision. **Errors** RequestError."""
    if revision > keys.revision:
        raise EtcdError.FUTURE()
    if 0 < revision < max(floor, keys.compacted):
        raise EtcdError.COMPACTED()


def _yield_chosen_operations(
    keys: KeyStore, request: Request, path: list[bool]
) -> Iterator[Request]:
    if isinstance(request, Txn):
        path.append(all(_comparison_holds(keys, x) for x in request.compare))
        for x in request.success if path[-1] else request.failure:
            yield from _yield_chosen_operations(keys, unwrap_operation(x), path)
    else:
        yield request


def _comparison_holds(keys: KeyStore, compare: Compare) -> bool:
    """Whether a comparison holds for every key in its span. A missing key has zeros, and no
    value."""
    span, field = covering_key_span(compare), COMPARED[compare.target]
    found = keys.iterate_range(span) if keys.count(span) else None
    if not found and field == "value":
        return False
    relation, other = RELATIONS[compare.result], getattr(compare, field)
    return all(relation(getattr(kv, field), other) for kv in found or [KeyValue(b"")])


def _validate_put(keys: KeyStore, put: Put, granted: Callable[[int], bool]) -> None:
    if (put.ignore_value or put.ignore_lease) and keys.get(put.key) is None:
        raise EtcdError.NO_KEY()
    if put.lease and not granted(put.lease):
        raise EtcdError.NO_LEASE()


def _reject_excessive_rereads(keys: KeyStore, chosen: list[Request]) -> None:
    """Reject heavily overlapping reads, whose response could be hundreds of times the store's
    size."""
    reads = [x for x in chosen if isinstance(x, Range) and not x.count_only]
    if len(reads) < 2:
        return
    puts = {x.key: KeyValue(x.key, version=1, value=x.value) for x in chosen if isinstance(x, Put)}
    earlier, size = list[tuple[Span, int]](), 0
    for read in reads:
        span = covering_key_span(read)
        shared = [(x, at) for other, at in earlier if (x := intersect(span, other))]
        earlier.append((span, read.revision))
        if not shared:
            continue
        hull = min(x[0] for x, _ in shared), max(x[1] for x, _ in shared)
        for kv in chain(keys.iterate_range(hull, read.revision), puts.values()):
            key = kv.key
            if any(a <= key < b and (key in puts or keys.get(key, at)) for (a, b), at in shared):
                size += estimate_version_size(kv)
            if size > REREAD_BYTES:
                raise RequestError(
                    GrpcCode.INVALID, "the transaction reads the same keys too often; split it"
                )


def execute_chosen_branches(
    request: Request, path: Iterator[bool], execute: Callable[[Range | Put | Delete], Answer]
) -> Answer:
    """Execute in order the operations on the path from :func:`choose_and_validate_branches`."""
    if not isinstance(request, Txn):
        return execute(request)
    succeeded = next(path)
    branch = map(unwrap_operation, request.success if succeeded else request.failure)
    responses = [{NAMES[type(x)]: execute_chosen_branches(x, path, execute)} for x in branch]
    return {"header": {}, "succeeded": succeeded, "responses": responses}


def _execute_range_put_or_delete(
    keys: KeyStore, revision: int, request: Range | Put | Delete
) -> Answer:
    match request:
        case Put():
            return _execute_put(keys, request, revision)
        case Range():
            return read_range(
                request, KeySpanAtRevision(keys, covering_key_span(request), request.revision)
            )
        case Delete():
            found = keys.get_range(covering_key_span(request))
            for kv in found:
                keys.add_version_with_watch_event(KeyValue(kv.key, mod_revision=revision))
            return {
                "header": {"revision": keys.revision},
                "deleted": len(found),
                "prev_kvs": found if request.prev_kv else [],
            }


def _execute_put(keys: KeyStore, put: Put, revision: int) -> Answer:
    old = keys.get(put.key)
    if old is None:
        keys.add_version_with_watch_event(
            KeyValue(put.key, revision, revision, 1, put.value, put.lease)
        )
    else:
        value = old.value if put.ignore_value else put.value
        lease = old.lease if put.ignore_lease else put.lease
        keys.add_version_with_watch_event(
            KeyValue(old.key, old.create_revision, revision, old.version + 1, value, lease)
        )
    if put.prev_kv:
        return {"header": {"revision": revision}, "prev_kv": old}
    return {"header": {"revision": revision}}
