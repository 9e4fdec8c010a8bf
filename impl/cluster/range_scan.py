"""Answer a range request in slices, so that a server can do other work between two of them.

A scan reads at a fixed revision, so writes between its slices do not affect it. A page in key order
stops at its limit. Any other order is an external merge sort of the slices.
"""

from __future__ import annotations

import heapq
import sys
from collections.abc import Generator, Sequence
from itertools import chain, islice
from operator import attrgetter
from typing import NamedTuple

from msgspec.structs import replace

from .key_store import KeyStore
from .request_types_and_json import Answer, KeyValue, Range
from .spans import Span

__all__ = ["KeySpanAtRevision", "read_range", "scan_range_incrementally"]

SLICE_KEYS = 4096
SORTED_BY = ("key", "version", "create_revision", "mod_revision", "value")


class KeySpanAtRevision(NamedTuple):
    """A span of one group's keys, at a revision of that group."""

    keys: KeyStore
    span: Span
    revision: int


def read_range(request: Range, source: KeySpanAtRevision) -> Answer:
    """Answer a request at once."""
    scan = scan_range_incrementally(request, [source])
    try:
        while True:
            next(scan)
    except StopIteration as finished:
        answer: Answer = finished.value
        return answer


def scan_range_incrementally(
    request: Range, sources: Sequence[KeySpanAtRevision]
) -> Generator[None, None, Answer]:
    """Answer a request from sources in key order, and yield after each full slice. The caller must
    abandon the scan if the revision of a source is compacted or its span is dropped."""
    revision = max([x.keys.revision for x in sources])
    count = sum([x.keys.count(x.span, x.revision) for x in sources])
    wanted = request.limit + 1 if request.limit > 0 else sys.maxsize  # one more shows `more`
    descending, order = request.sort_order == 2, attrgetter(SORTED_BY[request.sort_target])
    in_key_order = not (request.sort_target or descending)
    runs, found = list[list[KeyValue]](), 0
    for keys, span, at in () if request.count_only else sources:
        (start, end), most = span, min(wanted, SLICE_KEYS)
        while start < end and not (in_key_order and found >= wanted):
            run, start = keys.read_limited_range((start, end), at, most)
            run = _filter_by_revision(request, run, revision)
            if not in_key_order:
                run = sorted(run, key=order, reverse=descending)[:wanted]
            runs.append(run)
            found += len(run)
            if most == SLICE_KEYS and start < end:
                yield
            most = min(2 * most, SLICE_KEYS)
    merged = chain(*runs) if in_key_order else heapq.merge(*runs, key=order, reverse=descending)
    kvs, size = list[KeyValue](), min(found, wanted - 1)
    while len(kvs) < size:
        if kvs:
            sources[0].keys.scanned += SLICE_KEYS
            yield
        part = islice(merged, min(SLICE_KEYS, size - len(kvs)))
        kvs += [replace(kv, value=b"") for kv in part] if request.keys_only else part
    return {"header": {"revision": revision}, "kvs": kvs, "more": found > size, "count": count}


def _filter_by_revision(request: Range, kvs: list[KeyValue], revision: int) -> list[KeyValue]:
    for field, least, most in (
        ("mod_revision", request.min_mod_revision, request.max_mod_revision),
        ("create_revision", request.min_create_revision, request.max_create_revision),
    ):
        if least or most:
            kvs = [kv for kv in kvs if least <= getattr(kv, field) <= (most or revision)]
    return kvs
