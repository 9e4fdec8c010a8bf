"""An example of each encoding that is stored, and of each digest, as lines of text.

Every struct that a stored type can contain gets two examples, which are derived from its
declaration: one with every field, and one with its defaults. So a new field changes a line.
"""

import tempfile
from collections import ChainMap, Counter, OrderedDict, UserList, defaultdict, deque
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from fractions import Fraction
from math import nan
from pathlib import Path
from uuid import UUID

from msgspec import inspect as types
from msgspec import msgpack

from ballotproof.impl.cluster import backup, commands, durable_state, key_store, state_machine
from ballotproof.impl.embedded import (
    consistency_audit,
    receipts,
    recovery,
    replicated_class,
    state_digest,
    tickets,
    versions,
)
from ballotproof.impl.embedded import state_machine as object_machine
from ballotproof.impl.embedded.codec import FULL
from ballotproof.impl.host.embedded.receipt_file import ReceiptFile
from ballotproof.impl.host.key_value_store import KeyValueStore, encode_command
from ballotproof.impl.host.live import stored_state
from ballotproof.impl.host.nodes import stored_fields
from ballotproof.impl.host.storage.files import RealFiles
from ballotproof.impl.host.storage.store import Store
from ballotproof.impl.paxos import single_decree
from ballotproof.impl.paxos.multi import server as multi

from .objects import Notebook, program

STORED_TYPES = [
    stored_state.StoredState,
    stored_state.RecordWithTraceLines,
    multi.Durable,
    multi.DurableStateUpdate,
    single_decree.Durable,
    stored_fields.StoredFields,
    durable_state.DurableState,
    durable_state.AtomicDiskUpdate,
    commands.Proposal,
    commands.Command,
    state_machine.GroupMetadata,
    key_store.KeyStoreSnapshot,
    backup.Backup,
    object_machine.ObjectSnapshot,
    replicated_class.LoggedMethodCall,
    consistency_audit.StartAudit,
    consistency_audit.AuditReport,
    recovery.DivergedState,
    recovery.AdoptState,
    receipts.Receipt,
    versions.ClassVersion,
    tickets.Ticket,
]
VALUES = [
    None, True, -1, 1 << 70, 0.5, nan, "é", b"x", bytearray(b"x"), 1j, Decimal("1.10"),
    Fraction(1, 3), UUID(int=1), date(2020, 1, 2), time(3, 4), timedelta(1, 2, 3),
    datetime(2020, 1, 2, tzinfo=UTC), [1], (1,), {2, 1}, frozenset({1}), deque([1], 5),
    {2: 1, 1: 2}, OrderedDict(a=1), Counter("aa"), defaultdict(list, a=[1]), ChainMap({1: 2}),
    UserList([1]), program.Colour.BLUE, program.Note("a", program.Colour.RED),
]  # fmt: skip
SCALARS = {
    types.IntType: 1,
    types.FloatType: 0.5,
    types.BoolType: True,
    types.StrType: "s",
    types.BytesType: b"b",
}


@dataclass
class Examples:
    """Makes a value of a type, and notes the structs that it meets."""

    structs: dict

    def make(self, kind, inside=()):
        match kind:
            case types.Metadata():
                return self.make(kind.type, inside)
            case types.UnionType():
                made = [self.make(x, inside) for x in kind.types]
                return next((x for x in made if x is not None), None)
            case types.StructType() if kind.cls not in inside:
                fields = {x.name: self.make(x.type, (*inside, kind.cls)) for x in kind.fields}
                required = {x.name: fields[x.name] for x in kind.fields if x.required}
                self.structs.setdefault(kind.cls, (kind.cls(**fields), kind.cls(**required)))
                return kind.cls(**fields)
            case types.NamedTupleType():
                return kind.cls(*(self.make(x.type, inside) for x in kind.fields))
            case types.TupleType():
                return tuple(self.make(x, inside) for x in kind.item_types)
            case types.CollectionType():
                return (self.make(kind.item_type, inside),)
            case types.DictType():
                return {self.make(kind.key_type, inside): self.make(kind.value_type, inside)}
            case types.EnumType():
                return next(iter(kind.cls))
            case types.LiteralType():
                return kind.values[0]
        return SCALARS.get(type(kind))


def list_structs():
    examples = Examples({})
    for kind in types.multi_type_info(STORED_TYPES):
        examples.make(kind)
    for cls, (full, least) in examples.structs.items():
        yield f"{cls.__name__}, every field", msgpack.encode(full)
        yield f"{cls.__name__}, defaults", msgpack.encode(least)


def list_object_encodings():
    definition = replicated_class.ReplicatedClass(Notebook)
    codec = definition.codec
    for value in VALUES:
        yield f"value of {type(value).__name__}", codec.encode(value)
    for name, method in definition.methods.items():
        yield (
            f"fingerprints of {name}",
            msgpack.encode([method.fingerprint, method.deep_fingerprint]),
        )
    for size in (1, 65):
        notebook = Notebook()
        notebook.items, notebook.text = [*VALUES[5:], *range(size)], "x" * 64 * size
        notebook.table, notebook.members = dict.fromkeys(range(size)), set(range(size))
        attributes, state = vars(notebook), definition.encode_state(notebook)
        yield f"sample of {size}", state_digest.digest_sample(codec, FULL, attributes, [])[0]
        digests = state_digest.digest_state(codec, FULL, attributes, None)[0]
        for release, digest in zip(("0.4.0", "0.3.0"), digests, strict=True):
            yield f"whole state of {size}, as in {release}", digest
        audit = consistency_audit.compute_attribute_digests(state)
        yield f"audit of {size}", msgpack.encode(audit)
    notebook = Notebook()
    notebook.items = [nan, notebook.table]
    yield "state with a NaN and a shared value", msgpack.encode(definition.encode_state(notebook))
    yield "ticket", tickets.encode_ticket(tickets.Ticket("add", (1,), (2, 3, 4))).encode()


def list_files():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        store = Store.create(RealFiles(folder), b"identity")
        store.append(b"first")
        store.sync()
        store.snapshot(b"state")
        store.append(b"second")
        store.sync()
        store.close()
        file = ReceiptFile(folder, 7)
        file.append(receipts.Receipt(1, 2, 3, b"sample", b"state"))
        file.close()
        for path in sorted(folder.iterdir()):
            yield f"file {path.name}", path.read_bytes().rstrip(b"\0")
    yield "backup", backup.encode_backup("blue", [state_machine.StateMachine(0)])
    yield "command of a register", encode_command(1, 2, "write", "key", "value")
    yield "snapshot of registers", KeyValueStore().snapshot()


def listing():
    examples = (*list_structs(), *list_object_encodings(), *list_files())
    return "".join(f"{title}: {data.hex()}\n" for title, data in examples)
