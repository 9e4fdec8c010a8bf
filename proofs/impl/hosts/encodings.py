"""The contract of each encoding that ships: a whole drawn value is decoded as it was encoded."""

from __future__ import annotations

from random import Random
from typing import Any
from unittest.mock import patch

from msgspec import msgpack

from ....impl.cluster import responses
from ....impl.cluster.durable_state import AtomicDiskUpdate, DurableState
from ....impl.cluster.errors import GrpcCode, RequestError, StaleRequestRetry
from ....impl.cluster.messages import Letter
from ....impl.cluster.request_types_and_json import KeyValue
from ....impl.embedded.errors import InvalidSettings
from ....impl.embedded.tickets import Ticket, decode_ticket, encode_ticket
from ....impl.host.cluster import data_directory, peers
from ....impl.host.key_value_store import Command, decode_command, encode_command
from ....impl.host.live import stored_state
from ....impl.host.live.multi_paxos_host import multi_paxos_program
from ....impl.host.live.trace_file_writer import TimestampedTraceLines
from ....impl.host.live.wire import VALUE_LENGTH, Answer, Call, decode_frame
from ....impl.host.transport.frames import PREFIX_BYTES, decode_payload, encode_frame
from ....impl.paxos.multi import messages, server
from ....impl.raft.configuration import Configuration
from ....impl.raft.log import SIZE, Entry, Log
from ..arguments import Rules, draw
from ..raft_core.contract_tests import raises
from .machines import KEPT_BYTES, describe

PAXOS_FORM = multi_paxos_program(3).form


def make_rules(chance: Random) -> Rules:
    """Draw the types that have invariants."""

    def draw_configuration() -> Configuration:
        old, new = (Configuration(tuple(range(chance.randint(1, 5))), (9,)) for _ in range(2))
        return chance.choice((old, old.joined_with(new, chance.random() < 0.5)))

    def draw_log() -> Log:
        base = chance.choice((1, SIZE, 1 << 33))
        entries = draw(chance, tuple[Entry, ...], rules) * chance.choice((1, SIZE))
        return Log().compacted(base, draw(chance, int, {})).with_entries(base, entries)

    rules: Rules = {
        Configuration: draw_configuration,
        Log: draw_log,
        messages.Reconfigure: lambda: messages.Reconfigure(draw_configuration().voters),
        TimestampedTraceLines: TimestampedTraceLines,
    }
    return rules


def check_stores(chance: Random) -> None:
    rules, stamp = make_rules(chance), TimestampedTraceLines()
    formats: list[tuple[Any, type, type]] = [
        (data_directory.FORM, DurableState, AtomicDiskUpdate),
        (stored_state.FORM, stored_state.StoredState, stored_state.RecordWithTraceLines),
    ]
    for form, *kinds in formats:
        state, record = (draw(chance, x, rules) for x in kinds)
        assert form.durable(form.packed(state)) == state, "a stored state changes"
        assert form.record(form.packed(record)) == record, "a stored record changes"
    state = type(PAXOS_FORM.blank)(draw(chance, server.Durable, rules), stamp)
    assert PAXOS_FORM.durable(PAXOS_FORM.packed(state)) == state, "a stored state changes"
    record = draw(chance, server.DurableStateUpdate, rules)
    data = PAXOS_FORM.packed(stored_state.RecordWithTraceLines(record, stamp))
    assert PAXOS_FORM.record(data).record == record, "a stored record changes"
    longer = msgpack.encode(msgpack.decode(data) | {"vote": 1})
    assert raises(ValueError, PAXOS_FORM.record, longer), "an unknown field is skipped"


def check_frames(chance: Random) -> None:
    letters = draw(chance, list[Letter], make_rules(chance))
    with patch.object(peers, "FRAME_BYTES", chance.choice((50, 1 << 20))):
        data, received = peers.encode_message_frames(letters), list[Letter]()
    while data:
        end = PREFIX_BYTES + int.from_bytes(data[:PREFIX_BYTES])
        received += decode_payload(peers._decoder, data[PREFIX_BYTES:end])
        data = data[end:]
    assert received == letters, "a message changes"
    for kind in (Call, Answer):
        x = draw(chance, kind, {str: lambda: chance.choice(("", " A\n", "é" * 200))})
        if x.value is not None or kind is Answer or x.name != "write":
            assert decode_frame(encode_frame(x)[PREFIX_BYTES:]) == x, "a call or answer changes"


def check_commands(chance: Random) -> None:
    ticket = draw(chance, Ticket, {})
    assert decode_ticket(encode_ticket(ticket)) == ticket, "a ticket changes"
    mixed = encode_ticket(Ticket("other", (), None))[:4] + encode_ticket(ticket)[4:]
    assert raises(InvalidSettings, decode_ticket, mixed), "a damaged ticket is accepted"
    head: tuple[int, int, str, str] = draw(chance, tuple[int, int, str, str], {})
    half = "v" * (VALUE_LENGTH // 2)
    for value in (None, "", half + "a" + half, half + "b" + half):  # decoding has a cache
        command: Command = (*head, value)
        assert decode_command(encode_command(*command)) == command, "a command changes"


def draw_answer(chance: Random, depth: int) -> dict[str, Any]:
    fields = {"kvs": list[KeyValue], "prev_kvs": list[KeyValue], "prev_kv": KeyValue | None}
    name = chance.choice(list(fields))
    answer: dict[str, Any] = draw(chance, dict[str, int | bool], {})
    answer[name] = draw(chance, fields[name], {})
    if depth:
        answer["responses"] = [{"response_txn": draw_answer(chance, depth - 1)} for _ in range(2)]
    return answer


def check_results(chance: Random) -> None:
    error = RequestError(*draw(chance, tuple[GrpcCode, str], {}))
    results = [draw_answer(chance, chance.randrange(3)), error, StaleRequestRetry(), {}]
    drawn: list[Any] = chance.choices(results, k=2)
    kept = responses.decode_results(responses.encode_results(drawn))
    assert describe(kept) == describe(drawn), "a session keeps other results"
    large = responses.encode_results([*drawn, {"value": bytes(KEPT_BYTES)}])
    assert responses.decode_results(large) == [], "a session keeps too much"


CHECKS = (check_stores, check_frames, check_commands, check_results)
