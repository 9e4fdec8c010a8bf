"""Let replicas with different versions of a class work together.

Each member announces a :class:`ClassVersion` through the log, as part of its URL in the directory.
All replicas therefore know the same versions at each index, and
derive the same :class:`~.codec.Format` for digests and snapshots. As with etcd's cluster version,
a call may use only what all members have, including those that are down.
"""

from __future__ import annotations

import reprlib
import zlib
from collections.abc import Iterable, Iterator
from enum import Enum
from functools import lru_cache
from typing import Any

from msgspec import NODEFAULT, Struct, json
from msgspec.structs import replace

from ..address import format_server_name
from ..cluster.directory import Directory
from ..cluster.node import Node
from ..core import NodeId
from ..raft.configuration import majority
from .codec import Codec, Format, ValueEncoder, list_fields
from .declared_types import (
    describe_order,
    find_retyped_value,
    list_types,
    may_order_values,
    show_type,
)
from .errors import EncodingError, IncompatibleClass
from .replicated_class import LoggedMethodCall, ReplicatedClass, ReplicatedMethod
from .source_analysis import compute_deep_fingerprint

__all__ = ["ClassVersion", "ClusterVersions", "VersionGate"]


class RecordVersion(Struct, frozen=True, array_like=True):
    """``parts`` maps a field to a checksum of its default or to None, and a member to a checksum of
    its value. ``code`` covers what decoding runs."""

    parts: dict[str, int | None]
    is_enum: bool = False
    code: int = 0


class CommandVersion(Struct, frozen=True, array_like=True):
    """Checksums of a command's parameters, in any order, and of its code."""

    parameters: int
    code: int


class ClassVersion(Struct, frozen=True):
    """What a replica can apply. The record named "" has the attributes of the class itself.
    ``types`` and ``orders`` are as in :mod:`.declared_types`; version 0.2 announces neither."""

    commands: dict[str, CommandVersion]
    records: dict[str, RecordVersion]
    types: dict[str, str] = {}
    orders: dict[str, list[str]] = {}


_decode_version = json.Decoder(ClassVersion).decode
"""Built on import: msgspec can crash if two threads are the first to decode a struct."""


def _describe_record(codec: Codec, kind: type) -> RecordVersion:
    def checksum(value: object) -> int:
        try:
            return zlib.crc32(codec.encode(value))
        except EncodingError:
            return 0

    if issubclass(kind, Enum):
        members = kind.__members__.items()
        return RecordVersion({n: checksum(x.value) for n, x in members if x._name_ == n}, True)
    parts: dict[str, int | None] = {}
    for name, value, factory in list_fields(kind):  # a factory may have side effects
        default = getattr(factory, "__name__", "") if value is NODEFAULT else value
        parts[name] = None if value is factory is NODEFAULT else checksum(default)
    hooks = ("__eq__", "__hash__", *(["__post_init__"] if issubclass(kind, Struct) else []))
    is_hashable = getattr(kind, "__hash__", None) is not None
    return RecordVersion(parts, False, compute_deep_fingerprint(kind, *hooks) ^ is_hashable)


def _describe_command(method: ReplicatedMethod) -> CommandVersion:
    parts = [f"{x.name} {int(x.kind)} {x.default is x.empty}" for x in method.parameters]
    if not any(x.kind is x.VAR_POSITIONAL for x in method.parameters):
        parts.sort()
    return CommandVersion(zlib.crc32(" ".join(parts).encode()), method.deep_fingerprint)


@lru_cache(16)
def _describe_class(definition: ReplicatedClass[Any]) -> ClassVersion:
    codec = definition.codec
    records = {name: _describe_record(codec, kind) for name, kind in codec.classes.items()}
    records[""] = RecordVersion({n: zlib.crc32(x) for n, x in definition.initial_values.items()})
    commands = {n: _describe_command(x) for n, x in definition.methods.items() if x.is_command}
    types = {place: show_type(x) for place, x in list_types(definition).items()}
    orders = {name: x for name, kind in codec.classes.items() if (x := describe_order(kind))}
    return ClassVersion(commands, records, types, orders)


@lru_cache(256)
def _may_order_values(definition: ReplicatedClass[Any], command: str) -> bool:
    return may_order_values(definition.kind, command, definition.codec.classes.values())


@lru_cache(64)
def _parse_version(url: str) -> ClassVersion | None:
    """Return the version in a member's URL, or None if it was stored before 0.2.0."""
    text = url.partition("#")[2]
    return _decode_version(text) if text else None


def _choose_format(own: ClassVersion, versions: Iterable[ClassVersion]) -> Format:
    omitted: dict[str, frozenset[str]] = {}
    for version in versions:
        for name, ours in own.records.items():
            lacking = ours.parts.keys() - version.records.get(name, ours).parts.keys()
            if lacking and not ours.is_enum:
                omitted[name] = omitted.get(name, frozenset()) | lacking
    return Format(omitted)


def _list_urls(directory: Directory) -> dict[NodeId, str]:
    return {n: x.url for n, x in directory.members.items() if x.url}


class ClusterVersions:
    """The versions that the members have announced, at one index of the log."""

    def __init__(self, definition: ReplicatedClass[Any], directory: Directory) -> None:
        self.definition, self.urls = definition, _list_urls(directory)
        self.own = _describe_class(definition)
        self.announced = [x for x in map(_parse_version, self.urls.values()) if x is not None]
        self.distinct = {url.partition("#")[2] for url in self.urls.values()}
        self.is_unversioned = len(self.announced) < max(len(self.urls), 1)
        """Whether the data may be from before 0.2.0, which stored enumerations by value."""
        self.canonical = _choose_format(self.own, self.announced)
        """The format in which equal states have equal bytes on all members."""

    def describes(self, directory: Directory) -> bool:
        return self.urls == _list_urls(directory)

    def check_types(self, instance: object) -> None:
        """Check the state where a type differs from an announced one. Of version 0.2, only a new
        initial value shows that. **Errors** IncompatibleClass."""
        own, changed = self.own, set[str]()
        for version in self.announced:
            changed |= {x for x, text in own.types.items() if version.types.get(x, text) != text}
            if not version.types:
                initial = version.records[""].parts
                ours = own.records[""].parts.items()
                changed |= {f".{x}" for x, checksum in ours if initial.get(x, checksum) != checksum}
        types = {x: hint for x, hint in list_types(self.definition).items() if x in changed}
        if (found := find_retyped_value(instance, types)) is not None:
            place, value = found
            raise IncompatibleClass(
                f"{self.definition.name * place.startswith('.')}{place} is now "
                f"{own.types[place].removesuffix(' | None')}, but {reprlib.repr(value)} is stored. "
                "Nothing is lost: start the previous version, and let a command convert the value"
            )

    def check_implied_values(self, writers: ClusterVersions) -> None:
        """Check that this class agrees with the announced ones on what the data of ``writers``
        leaves out: defaults of new fields, or names of members. **Errors** IncompatibleClass."""
        for version in self.announced:
            for name, ours in self.own.records.items():
                theirs = version.records.get(name, ours).parts
                implied = (
                    ours.parts
                    if ours.is_enum and writers.is_unversioned
                    else writers.canonical.omitted.get(name, ())
                )
                for part in sorted(implied):
                    if theirs.get(part) not in (None, ours.parts[part]):
                        raise IncompatibleClass(
                            f"the {'value' if ours.is_enum else 'default'} of "
                            f"{name or self.definition.name}.{part} has changed, and the stored "
                            "state still relies on it. Nothing is lost: finish the previous "
                            "upgrade on all replicas, and close this one, before you change it"
                        )


class VersionGate:
    """Keeps calls out of the log that some member could not apply. If the operator
    ``accepts_changes``, the members' code may differ."""

    def __init__(self, node: Node, versions: ClusterVersions, accepts_changes: bool) -> None:
        self.node, self.versions, self.accepts_changes = node, versions, accepts_changes
        self.definition, self.own = versions.definition, versions.own
        text = json.encode(self.own, order="deterministic").decode()
        self.url = f"raft://{format_server_name(node.me)}#{text}"
        self.checksum = zlib.crc32(self.url.encode())
        self.is_announced = self.is_ready = False
        self.others: dict[NodeId, ClassVersion] = {}
        """The members with another version."""
        self._greetings: dict[NodeId, tuple[int, str]] = {}
        self.refresh(versions)

    def record_greeting(self, peer: NodeId, checksum: int, url: str) -> None:
        """Note the version of a running peer, which the log may not have yet."""
        known = self._greetings.get(peer)
        if known is None or known[0] != checksum or url:
            self._greetings[peer] = checksum, url
            self.refresh(self.versions)

    def refresh(self, versions: ClusterVersions) -> None:
        node, self.versions = self.node, versions
        logged = {n: url for n, url in versions.urls.items() if _parse_version(url)}
        urls = dict(logged)
        for peer, (_, url) in self._greetings.items():
            if url and peer in node.directory.members and node.is_peer_probably_alive(peer):
                urls[peer] = url
        self.others = {
            n: x for n, url in urls.items() if (x := _parse_version(url)) and x != self.own
        }
        self.is_announced = urls.get(node.me) == self.url
        voters = set(node.first.core.configuration.voters)
        self.is_ready = (
            self.is_announced
            and len(voters & urls.keys()) >= majority(voters)
            and voters & self.others.keys() <= logged.keys()
        )

    def adapt_call(self, call: LoggedMethodCall) -> LoggedMethodCall:
        """Encode a call for all members. **Errors** IncompatibleClass, EncodingError."""
        definition = self.definition
        method, arguments, keywords = definition.create_context().run(definition.decode_call, call)
        form = _choose_format(self.own, self.others.values())
        encoded = definition.encode_call(method, arguments, keywords, form)
        adapted = replace(encoded, time=call.time, seed=call.seed)
        encoder = ValueEncoder(definition.codec, form, fast=False)
        encoder.encode_value((*arguments, *keywords.values()), 0)
        for peer, version in sorted(self.others.items()):
            if obstacle := min(self._list_obstacles(method.name, encoder, version), default=None):
                raise IncompatibleClass(
                    f"{method.title} was not called, because the class on "
                    f"{format_server_name(peer)} {obstacle}. Call it when all replicas run the "
                    "same version; use remove_member for one that is gone"
                )
        return adapted

    def _list_obstacles(
        self, command: str, encoder: ValueEncoder, version: ClassVersion
    ) -> Iterator[str]:
        ours, theirs = self.own.commands[command], version.commands.get(command)
        if theirs is None:
            yield "lacks this command"
        elif theirs.parameters != ours.parameters:
            yield "has other parameters for it"
        elif len({0, ours.code, theirs.code}) == 3 and not self.accepts_changes:
            yield "has other code for it"
        for name, order in self.own.orders.items():
            other_order = version.orders.get(name, order)
            if [x for x in order if x in other_order] != [x for x in other_order if x in order]:
                if _may_order_values(self.definition, command):
                    yield f"orders {name} differently, and this command compares values"
        for name, parts in encoder.used:
            own, other = self.own.records[name], version.records.get(name)
            if other is None or other.is_enum != own.is_enum:
                yield f"lacks {name}"
            elif other.code != own.code:
                yield f"validates or compares a {name} differently"
            elif parts is not None:
                yield from (f"lacks {name}.{x}" for x in parts if x not in other.parts)
                required = [x for x, default in other.parts.items() if default is None]
                yield from (f"requires {name}.{x}" for x in required if x not in parts)
