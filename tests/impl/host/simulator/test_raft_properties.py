"""Each of the five properties is reported by its name, for a change of state that violates it."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from ballotproof.impl.host.simulator.raft_properties import PROPERTIES, RaftWithSafetyChecks
from ballotproof.impl.host.simulator.results import Violation
from ballotproof.impl.raft.config import FIGURE_2
from ballotproof.impl.raft.log import Entry, Log
from ballotproof.impl.raft.records import Durable
from ballotproof.impl.raft.server import Role
from ballotproof.spec.raft.history import RaftWithHistory


def log(*terms):
    return Log().with_entries(0, tuple(Entry(term, None) for term in terms))


def watch(*changes):
    """Show the monitor these changes, each a server and its new fields."""
    raft = RaftWithSafetyChecks(3, FIGURE_2)
    servers = {node: raft.recovered(node, Durable(), False)[0] for node in raft.nodes}
    for node, fields in changes:
        before, servers[node] = servers[node], replace(servers[node], **fields)
        raft.watch(0, node, before, servers[node])


def leads(term, *terms):
    return {"role": Role.LEADER, "term": term, "log": log(*terms)}


VIOLATIONS = [
    ("election_safety", [(1, leads(1)), (2, leads(1))]),
    ("leader_append_only", [(1, leads(1, 1, 1)), (1, {"log": log(1)})]),
    ("log_matching", [(1, {"log": log(1, 3)}), (2, {"log": log(2, 3)})]),
    ("leader_completeness", [(1, leads(1, 1)), (1, {"commit": 1}), (2, leads(2, 2))]),
]


@pytest.mark.parametrize(("name", "changes"), VIOLATIONS, ids=[name for name, _ in VIOLATIONS])
def test_only_the_last_change_violates_the_property(name, changes):
    watch(*changes[:-1])
    with pytest.raises(Violation) as raised:
        watch(*changes)
    assert raised.value.property_name == name


def test_different_entries_at_one_index_violate_state_machine_safety():
    raft = RaftWithSafetyChecks(3, FIGURE_2)
    raft.check_applied_entries_agree(1, Entry(1, b"a"))
    with pytest.raises(Violation) as raised:
        raft.check_applied_entries_agree(1, Entry(2, b"b"))
    assert raised.value.property_name == "state_machine_safety"


def test_a_late_leader_of_an_earlier_term_may_lack_a_committed_entry():
    commit = [(1, leads(2, 2)), (1, {"commit": 1})]
    watch(*commit, (2, leads(1, 1)))
    with pytest.raises(Violation, match="leads term 3 without entry 1"):
        watch(*commit, (2, leads(3, 1)))


def test_the_names_are_those_of_the_specification():
    assert [name for name in PROPERTIES if not hasattr(RaftWithHistory, name)] == []
