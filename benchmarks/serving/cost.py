"""What a commit costs, by running each specification through its good case and counting.

    python -m benchmarks.cost [SERVERS]

A case names actions in their order. Each is taken by everybody who can take it, and the goal must
be false before and true after. A message that names neither sender nor receiver goes to all. An
action that sends is one message delay, and a step that changes what is durable is one sync. A
value has 100 bytes, and each other field of a message 8, but for its sender and receiver.
"""

from __future__ import annotations

import argparse
import inspect
from collections.abc import Callable
from dataclasses import dataclass, is_dataclass, replace
from typing import Any

from ballotproof.impl.refine.specification_oracle import SpecificationOracle
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang import at_least
from ballotproof.spec.paxos.fast import FastQuorum

NODES = ("Server", "Acceptor", "ResourceManager")
SENDERS = ("source", "acceptor", "manager")
DURABLE = ("term", "voted_for", "log", "promised", "vote", "status", "decision")


@dataclass(frozen=True)
class Case:
    """``before`` is not counted. ``goal`` gets the state and the first element of each sort."""

    what: str
    spec: str
    before: str
    counted: str
    goal: Callable[[Any, dict[str, Any]], object]


def values(table: Any) -> list[Any]:
    return [x for _, x in table.items()]


def chosen(state: Any, first: dict[str, Any]) -> object:
    return state.chosen(first["Value"])


def leads(state: Any, _: object) -> bool:
    return any(role.name == "LEADER" for role in values(state.role))


def answered(state: Any, first: dict[str, Any]) -> bool:
    return state.answered[first["Read"]] is not None


POLL = "suspect request_pre_vote handle_request_pre_vote handle_pre_vote_reply "
ELECT = "timeout request_vote handle_request_vote handle_vote become_leader "
TELL = "append_entries handle_append_entries handle_append_reply "
COMMIT = f"client_request {TELL} advance_commit "
CONFIRM = "read heartbeat handle_heartbeat handle_heartbeat_reply answer"
LEASE = "begin_round lease_heartbeat handle_lease_heartbeat handle_lease_heartbeat_reply"

CASES = [
    Case("both phases", "paxos.single_decree", "", "prepare promise propose accept", chosen),
    Case("phase 2", "paxos.flexible", "prepare promise", "propose accept", chosen),
    Case(
        "a command",
        "paxos.multi",
        "prepare promise",
        "propose accept execute",
        lambda s, _: all(values(s.executed)),
    ),
    Case(
        "a value, from the client",
        "paxos.fast",
        "prepare promise propose_any",
        "submit accept_any",
        chosen,
    ),
    Case(
        "from the votes on",
        "commit.two_phase",
        "",
        "prepare hear decide_commit obey",
        lambda s, _: all(x.name == "COMMITTED" for x in values(s.status)),
    ),
    Case("an election", "raft.replication", "", ELECT, leads),
    Case("an election after a poll", "raft.production", "", POLL + ELECT, leads),
    Case("a commit", "raft.replication", ELECT, COMMIT, lambda s, _: any(values(s.commit))),
    Case(
        "telling followers of it",
        "raft.replication",
        ELECT + COMMIT,
        TELL,
        lambda s, _: all(values(s.commit)),
    ),
    Case(
        "a commit with all options",
        "raft.production",
        POLL + ELECT,
        COMMIT,
        lambda s, _: any(values(s.commit)),
    ),
    Case("a read", "raft.reads", ELECT + COMMIT, CONFIRM, answered),
    Case("a read by lease", "raft.lease_reads", ELECT + COMMIT + LEASE, "read answer", answered),
]


def instance(name: str, servers: int) -> SpecificationOracle:
    model = find_models(name)[0].model
    sizes = {s: servers if s.__name__ in NODES else 1 + (s.__name__ == "Term") for s in model.sizes}
    larger = {"max_log": 1, "founders": set(range(1, servers + 1))}
    constants = {name: larger.get(name, x) for name, x in model.constants.items()}
    quorums = {q: at_least(servers) if q is FastQuorum else x for q, x in model.quorums.items()}
    model = replace(model, sizes=sizes, constants=constants, quorums=quorums)
    return SpecificationOracle(replace(model, network=None, lengths=None, integers=None))


def size(x: object, value_bytes: int) -> int:
    if is_dataclass(x):
        x = tuple(part for name, part in vars(x).items() if name not in (*SENDERS, "dest"))
    if isinstance(x, tuple | frozenset):
        return sum(size(part, value_bytes) for part in x)
    return value_bytes if type(x).__name__ in ("Value", "Command") else 8 * (x is not None)


def cost(case: Case, servers: int, value_bytes: int = 100) -> tuple[int, int, int, int]:
    """Messages, message delays, syncs, bytes. In Raft the first server is the one that leads."""
    spec = instance(case.spec, servers)
    first = {sort.__name__: spec.elements_of_sort(sort)[0] for sort in spec.model.sizes}
    (state,) = spec.initial_states()

    def sent(shown: Any) -> set[Any]:
        return {m for name in spec.network_field_names or ["sent"] for m in shown[name]}

    def phase(action: str) -> tuple[int, int, int]:
        nonlocal state
        messages = syncs = weight = 0
        by_leader = (
            "Server" in first
            and "s" in inspect.signature(spec.execution.actions[action]).parameters
        )
        for step in list(spec.execution.steps_of(action, state)):
            after = spec.take_step(state, action, step.arguments)
            if after is not None and not (by_leader and step.arguments[0] != first["Server"]):
                old, new, state = spec.field_values(state), spec.field_values(after), after
                for m in sent(new) - sent(old):
                    copies = 1 if any(hasattr(m, x) for x in SENDERS) else servers
                    messages += copies
                    weight += copies * size(m, value_bytes)
                syncs += any(old[x] != new[x] for x in DURABLE if x in old)
        return messages, syncs, weight

    def reached() -> bool:
        with spec.execution.universe:
            return bool(case.goal(spec.state_to_protocol_object(state), first))

    # The network keeps no message twice, so it is emptied of what has been handled.
    for action in case.before.split():
        phase(action)
    blank = spec.field_values(next(iter(spec.initial_states())))
    state = spec.make_state(
        {**spec.field_values(state), **{name: blank[name] for name in spec.network_field_names}}
    )
    early, phases = reached(), [phase(action) for action in case.counted.split()]
    if early or not reached():
        raise AssertionError(f"{case.spec}: these actions are not {case.what}")
    messages, syncs, weight = map(sum, zip(*phases, strict=True))
    return messages, sum(m > 0 for m, _, _ in phases), syncs, weight


def table(servers: int) -> str:
    rows = ["| specification | what | messages | round trips | syncs | bytes |", "| --- " * 6 + "|"]
    for case in CASES:
        messages, delays, syncs, weight = cost(case, servers)
        counts = f"{messages} | {delays / 2:g} | {syncs} | {weight}"
        rows.append(f"| `{case.spec}` | {case.what} | {counts} |")
    return "\n".join(rows)


if __name__ == "__main__":
    parser = argparse.ArgumentParser("python -m benchmarks.cost")
    parser.add_argument("servers", type=int, nargs="?", default=3, choices=range(2, 8))
    print(table(parser.parse_args().servers))
