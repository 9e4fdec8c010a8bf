"""A protocol page claims no more than is established, and its runs are the recorded ones."""

from __future__ import annotations

import sys

import pytest

from ballotproof.model_check.discovery.discover import find_models

from .pages import DOCS

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from library import library_of_specs
from recorded import counterexample, file_of
from sides import PROGRAMS, status


@pytest.mark.parametrize(
    ("module", "claim", "said"),
    [
        ("paxos.single_decree", "agreement", "**Proved**"),
        ("paxos.single_decree", "voting", "not proved"),  # the proof leaves refinements out
        ("detector", "accuracy", "**False** in the model *a slow network, accuracy*"),
    ],
)
def test_status(module, claim, said):
    library = library_of_specs()
    protocol = library.by_name[module].protocols[0]
    assert said in status(library, protocol, protocol.method(claim))


def test_programs_stand_beside_actions_that_exist():
    for module, actions in PROGRAMS.items():
        protocols = library_of_specs().by_name[module].protocols
        assert set(actions) <= {a.name for p in protocols for a in p.of_kind("action")}


@pytest.mark.parametrize(
    "name",
    [
        "broken.raft_stuck_candidate/3-servers-2-terms",
        "broken.raft_sticky_without_check_quorum/2-servers-1-term",
        "broken.paxos_forgotten_vote/3-acceptors-2-ballots-1-restart",
    ],
)
def test_runs_with_loops_and_restarts_are_taken_as_recorded(name):
    (found,) = find_models(name)
    behaviour, _ = counterexample(found)
    assert (
        file_of(found).read_text(encoding="utf-8").startswith("\n".join(behaviour.text()) + "\n\n")
    )
