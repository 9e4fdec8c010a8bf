"""A mutation test of the contracts of the hosts' encodings, tables and stores.

    .venv/bin/python -m tests.proofs.host_mutants

It prints each mutant that passes its contract. `host_mutants.txt` says why each is safe.
"""

import ast
import inspect
import signal
import sys
from random import Random

from ballotproof.impl import register_sessions
from ballotproof.impl.cluster import durable_state, key_store, responses
from ballotproof.impl.cluster.lease_guard import LeaseGuard
from ballotproof.impl.cluster.state_machine import StateMachine
from ballotproof.impl.embedded import codec, tickets
from ballotproof.impl.host import key_value_store
from ballotproof.impl.host.cluster import data_directory, peers
from ballotproof.impl.host.storage.kept import Format, Kept
from ballotproof.proofs.impl.hosts import contract_tests as contracts

from .unread_code import SECONDS, first_line, mutants_of, running, time_out

CODE = {
    contracts.leases_rest_on_promises: [LeaseGuard],
    contracts.encodings_lose_nothing: [
        *(responses, tickets, Format, peers.encode_message_frames),
        key_value_store.decode_command,
    ],
    contracts.objects_lose_nothing: [
        *(codec.ValueEncoder, codec._NanEncoder, codec._ValueDecoder, codec._split_flag),
        *(codec.Codec.encode_attributes, codec.Codec.decode_attributes),
        *(codec.Codec.encode, codec.Codec.decode),
        *(codec.encode_scalar_tuple, codec._encode_time, codec._decode_time),
    ],
    contracts.messages_wait_for_the_sync: [
        *(data_directory.persist_records, data_directory._strip_snapshots_if_log_covers_them),
        *(durable_state, Kept.__init__, Kept.sync, Kept.wait, Kept._take_snapshot),
    ],
    contracts.registers_are_the_service: [
        *(register_sessions, register_sessions.RegisterSessions, key_value_store.KeyValueStore),
        StateMachine._apply_register_command,
    ],
    contracts.machines_are_the_service: [
        *(StateMachine.apply, StateMachine._apply_batch, StateMachine._try_apply_plain_puts),
        StateMachine.get_cached_session_results,
    ],
    contracts.snapshots_are_whole: [key_store.KeyStore.__init__, StateMachine.__init__],
}
"""The functions, classes and modules of each contract."""


def list_functions(owner):
    file = inspect.getfile(owner)
    members = [owner] if inspect.isfunction(owner) else vars(owner).values()
    return [x for x in members if inspect.isfunction(x) and inspect.getfile(x) == file]


def passes(contract):
    signal.setitimer(signal.ITIMER_VIRTUAL, SECONDS)
    key_value_store._known.clear()
    try:
        for seed in range(getattr(contract, "seeds", 200)):
            contract(Random(seed))
    except Exception:
        return False
    return True


def try_mutants(function, contract):
    """Yield each mutant's name, and whether it passes."""
    code = function.__code__
    for node in ast.walk(ast.parse(inspect.getsource(inspect.getmodule(function)))):
        if isinstance(node, ast.FunctionDef) and first_line(node) == code.co_firstlineno:
            for line, text, tree in mutants_of(node):
                with running(function, code.co_filename, tree):
                    has_passed = passes(contract)
                yield f"{function.__qualname__}+{line - node.lineno}: {text}", has_passed


if __name__ == "__main__":
    signal.signal(signal.SIGVTALRM, time_out)
    for contract, owners in CODE.items():
        assert passes(contract)
        functions = dict.fromkeys(x for owner in owners for x in list_functions(owner))
        results = [x for function in functions for x in try_mutants(function, contract)]
        print(
            "".join(f"{name}\n" for name, has_passed in results if has_passed), end="", flush=True
        )
        print(f"{contract.__name__}: {len(results)} mutants", file=sys.stderr)
