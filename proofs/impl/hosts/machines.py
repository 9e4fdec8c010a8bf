"""Compare the state machines that ship with the service, through their own encodings.

Each starts from a drawn table of sessions, applies drawn operations, and is often replaced by its
own snapshot. Its table and outcomes must be those of the proved ``sessions.apply``, over a plain
copy of the application that is never encoded.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from copy import deepcopy
from functools import partial
from random import Random
from typing import Any

from msgspec import msgpack

from ....impl.cluster import request_types_and_json as requests
from ....impl.cluster.access import Permission
from ....impl.cluster.commands import Command, Grant, Proposal, Revoke
from ....impl.cluster.errors import RequestError, StaleRequestRetry
from ....impl.cluster.spans import ALL
from ....impl.cluster.state_machine import GroupMetadata, ServedRange, StateMachine
from ....impl.embedded.consistency_audit import StartAudit
from ....impl.embedded.replicated_class import ReplicatedClass
from ....impl.embedded.service import validate_and_encode_call
from ....impl.embedded.state_machine import ObjectStateMachine, encode_as_invoke_command
from ....impl.host.key_value_store import KeyValueStore, encode_command
from ....impl.raft import sessions
from ....impl.register_sessions import GET, OPEN, PERFORM, RegisterSessions
from ..arguments import Rules, draw
from .object_storms import Ledger

FIRST = 3000
"""The index of the first operation, which is above the name of every drawn session."""
STEPS = 40
KEPT_BYTES = 64 << 10
"""What the manual promises."""

Batch = list[tuple[int | None, Command]]


def check_machines(chance: Random) -> None:
    store = StateMachine(0)
    store.apply(encode_command(1, 1, "write", "k", "from `run`"), StateMachine.execute_command)
    if chance.random() < 0.3:
        store.state.held = [ServedRange((b"b", ALL[1]))]
    check_batches(chance, partial(StateMachine, 0, 0, store.snapshot()), draw_requests, save_store)
    definition = ReplicatedClass(Ledger)
    create = partial(ObjectStateMachine, definition, None, 0, 0, None)
    check_batches(chance, create, partial(draw_calls, definition), save_object)


def draw_table(chance: Random, responses: tuple[bytes, ...]) -> sessions.Sessions:
    most, count = chance.choice(((2, 1), (5, 5), (1024, 3), (1024, 1024)))
    opened = [sessions.Session(n, n, n, ((n, responses[0]),)) for n in range(1, count + 1)]
    for i in chance.choices((0, count // 2, count - 1), k=3):
        first, length = chance.choice((1, 2, 1 << 33)), chance.choice((0, 1, 2, 32))
        kept = tuple((first + k, chance.choice(responses)) for k in range(length))
        opened[i] = sessions.Session(i + 1, chance.randrange(FIRST), first, kept)
    return sessions.Sessions(most, tuple(opened))


def draw_place(chance: Random, table: sessions.Sessions) -> tuple[int, int]:
    """Return a session, which is seldom closed, and a number near its acknowledgement."""
    x = chance.choice([*table.open[:2], *table.open[-2:] * 2, sessions.Session(FIRST, 0)])
    return x.name, x.answered + chance.randint(-1, 2)


def check_whole_snapshots(chance: Random) -> None:
    rules: Rules = {
        Permission: lambda: Permission(b"a", b"b", chance.randrange(3)),
        sessions.Sessions: lambda: draw_table(chance, (b"", b"\xc0", b"x" * 9000)),
    }
    machine = StateMachine(chance.randrange(2))
    machine.state = state = draw(chance, GroupMetadata, rules)
    before = msgpack.encode(state)
    for data in (machine.snapshot(), machine.make_snapshot_encoder()()):
        assert machine.make_snapshot_loader(9, data)().state == state, "a snapshot loses state"
    assert msgpack.encode(machine.state) == before, "a snapshot changes the state"


def check_register_snapshots(chance: Random) -> None:
    store, copy, count = KeyValueStore(), KeyValueStore(), chance.choice((0, 3, 3, 3, 20_000))
    for x in (store, copy):
        x.applied, x.values = draw(chance, tuple[int, dict[str, str]], {})
        x.sessions = draw(chance, dict[int, tuple[int, bool | str | None]], {})
    store.values |= {str(n): "v" for n in range(count)}
    store.sessions |= {n: (n, None) for n in range(-1, count)}
    copy.restore(store.snapshot())
    for name in KeyValueStore.__slots__:
        assert getattr(copy, name) == getattr(store, name), f"a snapshot loses some of `{name}`"
    known = dict(copy.sessions)
    copy.apply(1, encode_command(-2, 1, "write", "", ""))
    assert copy.sessions == known | {-2: (1, None)}, "a client is forgotten"


# ---------------------------------------------------------------------------------------- run
def check_registers(chance: Random) -> None:
    """``serve`` must read the same log in the same way."""
    table, store, upgraded = draw_table(chance, (b"\xc0",)), KeyValueStore(), StateMachine(0)
    store._opened = RegisterSessions(table, {x.name: x.name for x in table.open})
    for data in (encode_command(1, 1, OPEN, "", None), encode_command(-1, 1, "write", "k", "name")):
        upgraded.apply(data, StateMachine.execute_command)
    upgraded.state.clients = deepcopy(store._opened)
    value, numbers, lagging = None, dict[int, int](), KeyValueStore()
    for index in range(FIRST, FIRST + STEPS):
        (name, n), new, dice = draw_place(chance, table), str(index), chance.random()
        expected: object
        if dice < 0.15:
            data = encode_command(index, 1, OPEN, "", None)
            table, expected = table.opened(index), (index, 1, sessions.Opened(index))
        elif dice < 0.25:
            data = encode_command(0, n, PERFORM, "k", (name, new))
            expected = 0, n, sessions.Closed()
        elif dice < 0.5:
            name, n = chance.choice((0, 1 << 32, 1 << 61)), chance.randint(1, 4)
            data, last = encode_command(name, n, "write", "k", new), numbers.get(name, 0)
            value, numbers[name] = new if n > last else value, max(n, last)
            expected = (name, n, None) if n >= last else None
        else:
            data = encode_command(name, n, PERFORM, "k", (name, new))
            asked = sessions.Perform(name, n, n, new.encode())
            table, value, told = sessions.apply(table, value, index, asked, write_register)
            result = told if isinstance(told, sessions.Closed) else None
            expected = None if isinstance(told, sessions.Known) else (name, n, result)
        assert store.apply(index, data) == expected, "a client gets another outcome"
        upgraded.index = index
        upgraded.apply(data, StateMachine.execute_command)
        if chance.random() < 0.2:
            saved, store, lagging = store.snapshot(), lagging, store
            store.restore(saved)
        assert store._opened.table == table, "the table is not that of the service"
        assert len(store._opened.owners) == len(table.open)
        assert store.apply(index, encode_command(0, 1, GET, "k", None)) == (0, 1, value)
        found = upgraded.keys.get(b"k")
        assert (found and found.value.decode()) == value, "`serve` reads another value"


def check_old_clients(chance: Random) -> None:
    """The calls of a client without a session arrive in any order, and any number of times."""
    store, client = KeyValueStore(), draw(chance, int, {})
    assert (store.applied, store.apply(1, None), store.applied) == (0, None, 1)
    names = chance.choices(("read", "write", "cas"), k=STEPS)
    value, highest, results = None, 0, dict[int, object]()
    for index in range(2, STEPS):
        n = min(max(1, highest + chance.randint(-2, 3)), STEPS - 1)
        expected = chance.choice((value, "other"))
        argument = (expected, str(n)) if names[n] == "cas" else str(n)
        done = store.apply(index, encode_command(client, n, names[n], "k", argument))
        if names[n] == "read":
            results[n] = value
        elif n > highest:
            results[n] = expected == value if names[n] == "cas" else None
            value = value if results[n] is False else str(n)
        highest = max(highest, n)
        if done is not None or n == highest:
            assert done == (client, n, results[n]), "a client gets another outcome"
        assert store.values.get("k") == value, "a write runs twice, or after a later call"
    assert len(msgpack.decode(store.snapshot())) == 3, "0.3.0 cannot read a snapshot"


def write_register(_: str | None, command: bytes) -> tuple[str | None, bytes]:
    return command.decode(), msgpack.encode(None)


# ---------------------------------------------------------------------------- serve and Replica
def draw_requests(chance: Random) -> Batch:
    key, lease = chance.choice((b"a", b"b")), chance.randint(1, 2)
    value = chance.choice((b"", b"v", b"w" * 9000, b"x" * KEPT_BYTES))
    current, put = GroupMetadata().access.revision, requests.Put(key, value)
    if chance.random() < 0.3:
        revisions = [current] * chance.choice((0, 2, 69)) + [current + chance.randrange(2)]
        return [(x, put) for x in revisions]
    read = {"request_range": {"key": "YQ==", "range_end": "eg=="}}
    swap = {"request_put": {"key": "YQ==", "prev_kv": True}}
    body = requests.encode_response({"success": [read, {"request_txn": {"success": [swap]}}]})
    commands: list[Command] = [
        requests.Put(key, value, prev_kv=True),
        requests.Put(key, value, lease=lease),
        requests.Delete(key, b"z", prev_kv=True),
        requests.parse_request(body, requests.Txn),
        Grant(lease, 5),
        Revoke(lease),
    ]
    drawn = chance.choices(commands, k=chance.choice((0, 1, 3, 5)))
    return [(chance.choice((None, None, current, current + 1)), x) for x in drawn]


def check_key_snapshots(chance: Random) -> None:
    """A restored store has the history and leases of that moment, even if it was encoded later."""
    assert not StateMachine(1).state.held, "a new group serves keys"
    machine = StateMachine(0)
    assert machine.state.held, "the first group serves no keys"
    for lease in chance.sample((3, 4), k=chance.randrange(3)):  # a key that moves to another lease
        machine.execute_command(Grant(lease, 5))
        machine.execute_command(requests.Put(b"0", b"", lease=lease))

    def change() -> None:
        for _ in range(chance.choice((2, 12))):
            run_plainly(machine, [x for x in draw_requests(chance)[:5] if is_small(x)])
            if chance.random() < 0.15:
                with suppress(RequestError):
                    machine.execute_command(requests.Compaction(machine.keys.revision - 1))

    def is_small(command: object) -> bool:
        return len(msgpack.encode(command)) < KEPT_BYTES

    def observe(x: StateMachine) -> object:
        keys = x.keys
        leased = {lease: sorted(held) for lease, held in keys.leased.items() if held}
        history = keys.revision, keys.compacted, keys.versions, keys.changes
        ranges = [keys.get_range(ALL, n) for n in range(keys.compacted, keys.revision + 1)]
        derived = leased, keys.size, keys.history_size, keys._count_changes
        return deepcopy((x.state, history, ranges, derived))

    change()
    before, at_once, encode = observe(machine), machine.snapshot(), machine.make_snapshot_encoder()
    change()
    for data in (at_once, encode()):
        assert observe(StateMachine(0, 1, data)) == before, "a snapshot changes the keys"


def draw_calls(definition: ReplicatedClass[Ledger], chance: Random) -> Batch:
    sizes = chance.choices((-1, 0, 0, 0, 9000, KEPT_BYTES), k=chance.choice((0, 1, 3)))
    calls = (validate_and_encode_call(definition, Ledger.add, (n, n), {}) for n in sizes)
    return [(None, x.command) for x in calls if x.command is not None]


def save_store(machine: StateMachine) -> bytes:
    return machine.snapshot()


def save_object(machine: Any) -> bytes:
    machine.execute_command(encode_as_invoke_command(StartAudit((0,))))
    machine.apply(msgpack.encode(Proposal(0, sessions.Close(0))), type(machine).execute_command)
    machine.follow_up()
    machine.adopt_audited_snapshot(machine.audit)
    return bytes(machine.snapshot())


def describe(results: list[Any]) -> list[object]:
    """Of an exception of the user's class, a session keeps only the text."""
    return [
        (type(x), vars(x))
        if isinstance(x, Exception)
        else str(x["error"]).rpartition(": ")[2]
        if "error" in x
        else x
        for x in results
    ]


def run_plainly(machine: StateMachine, batch: Batch) -> list[object]:
    results: list[object] = []
    for permitted, command in batch:
        try:
            is_stale = permitted not in (None, machine.state.access.revision)
            results.append(StaleRequestRetry() if is_stale else machine.execute_command(command))
        except (RequestError, StaleRequestRetry) as error:
            results.append(error)
    return results


def check_batches(
    chance: Random,
    create: Callable[[], StateMachine],
    draw_batch: Callable[[Random], Batch],
    save: Callable[[StateMachine], bytes],
) -> None:
    machine, plain = create(), create()
    machine.state.table = table = draw_table(chance, (b"",))
    for index in range(FIRST, FIRST + STEPS):
        (name, n), batch = draw_place(chance, table), draw_batch(chance)
        perform = sessions.Perform(name, n, n - chance.randint(0, 2), msgpack.encode(batch))
        operation = sessions.Open() if chance.random() < 0.1 else perform
        proposal, machine.index, plain.index = Proposal(1 << 61, operation), index, index
        done = machine.apply(msgpack.encode(proposal), type(machine).execute_command)
        assert done is not None
        response = getattr(done[1], "response", b"")
        respond = partial(note_run, response)
        table, has_run, outcome = sessions.apply(table, False, index, operation, respond)
        assert done[:2] == (proposal, outcome), "a client gets another outcome"
        results = run_plainly(plain, batch) if has_run else []
        assert describe(done[2]) == describe(results), "a batch has other results"
        assert len(response) <= KEPT_BYTES, "a session keeps too much"
        if has_run and (response or len(msgpack.encode(results, enc_hook=str)) < KEPT_BYTES - 999):
            kept = machine.get_cached_session_results(outcome)
            assert response, "a session keeps no response"
            assert describe(kept) == describe(results), "a session keeps other results"
        assert response or not machine.get_cached_session_results(outcome), "results are invented"
        if chance.random() < 0.15:
            machine = machine.make_snapshot_loader(index, save(machine))()
        assert machine.index == index
        assert machine.state.table == table, "the table is not that of the service"
    assert machine.keys.to_snapshot() == plain.keys.to_snapshot(), "a snapshot changes the keys"


def note_run(response: bytes, _state: bool, _command: bytes) -> tuple[bool, bytes]:
    return True, response
