"""Each guess about the fields, and each kind of local lemma, on a protocol that needs it."""

from pathlib import Path

import pytest

from ballotproof import Node, Sort
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.inference.term_source import format_term
from ballotproof.model_check.induction.replicated_log import runs
from ballotproof.model_check.induction.replicated_log.constant_fields import (
    list_fields_set_to_constants,
)
from ballotproof.model_check.induction.replicated_log.draft import Draft
from ballotproof.model_check.induction.replicated_log.quorum_guess import guess_quorums
from ballotproof.model_check.induction.replicated_log.subject import Subject
from ballotproof.model_check.runs.proving.log_proofs import (
    describe_guess,
    explain_other_argument,
    guess_history,
)
from ballotproof.spec.lang.nodes.description import roles_of

from .subjects import FEW_RUNS, copy, start_of

GUESSES = {
    "viewstamped": {
        "term_of(s)": "view",
        "log_of(s)": "log",
        "stamp_of(s)": "last_normal",
        "owner_of(t)": "sorted(Replica)[t % len(Replica)]",
    },
    "diskless_vr": {
        "stamp_of(s)": "last_normal",
        "commit_of(s)": "commit",
        "is_recovering(s)": "status == Status.RECOVERING",
    },
    "raft_batches": {  # its node has a Const
        "term_of_entry(entry)": "entry.term",
        "is_leader(s)": "role == Role.LEADER",
        "commit_of(s)": "commit_index",
        "vote_of(s)": "voted_for",
    },
    "mongodb": {"has_voted(s)": "last_vote_term == term and term > 0"},
    "zab": {"is_leader(s)": "phase in (Phase.SYNC, Phase.BROADCAST)", "commit_of(s)": "0"},
    "omni_paxos": {"is_leader(s)": "state == 'accept'"},
    "paxos_complex": {
        "has_promised(s, t)": "ballot_num is not None and t <= ballot_num",
        "votes_of(s)": "frozenset((k.b, k.s, k.c) for k in accepted)",
    },
    "lab_paxos": {
        "votes_of(s)": "frozenset((accepted.ballot, 0, accepted.value) for _ in (0,) "
        "if accepted is not None)"
    },
    "lab_raft_4": {"is_leader(s)": "leader == s", "commit_of(s)": "applied"},
    "lab_paxos_2": {  # its tally has ballots too
        "has_promised(s, t)": "max_ballot is not None and t <= max_ballot",
        "votes_of(s)": "frozenset((voted_in, 0, voted_for) for _ in (0,) "
        "if voted_in is not None if voted_for is not None)",
    },
    "paxos_two_dicts": {
        "votes_of(s)": "frozenset((v, k, voted_for[k]) for k, v in voted_in.items() "
        "if k in voted_for)"
    },
}

LEMMAS = {
    "viewstamped": {"covers", "is_copy", "has_entry", "has_held", "owner_of", "is_committed"},
    "diskless_vr": {"restores", "started"},
    "raft_batches": {"voted", "leader", "has_entries", "has_term", "reaches", "decided"},
    "paxos_complex": {"has_promised", "covers", "held", "led", "is_chosen", "has_taken_over"},
}
"""What some local lemma of each protocol must speak of."""


def plan_for(name):
    """A few runs may not show which field says that a server has voted, so these get them all."""
    return runs.PLAN if name in ("mongodb", "lab_raft_4") else FEW_RUNS


@pytest.mark.parametrize("name", GUESSES)
def test_the_meaning_of_the_fields_is_guessed(name, monkeypatch, tmp_path):
    monkeypatch.setattr(runs, "PLAN", plan_for(name))
    guess = describe_guess(guess_history(start_of(copy(name, tmp_path)))).meaning
    assert {x: guess[x].replace("self.nodes[s].", "") for x in GUESSES[name]} == GUESSES[name]


def test_the_ballot_of_a_vote_is_not_taken_for_the_promise(monkeypatch, tmp_path):
    monkeypatch.setattr(runs, "PLAN", FEW_RUNS)
    promise, vote = (
        f"    {x}: Durable[Ballot | None] = None\n" for x in ("max_ballot", "voted_in")
    )
    start = start_of(copy("lab_paxos_2", tmp_path, promise + vote, vote + promise))
    assert ".max_ballot" in describe_guess(guess_history(start)).meaning["has_promised(s, t)"]


@pytest.mark.parametrize(
    ("name", "lemmas"),
    [
        ("lab_raft_4", {"node_ballots_in_ballots", "vote_to_in_ballots_covers"}),
        ("lab_paxos_2", {"node_best_ballot_proposed", "promise_voted_in_voted_for"}),
        ("paxos_two_dicts", {"node_voted_in_proposed", "phase2b_asked"}),
    ],
    ids=["a role that is implicit", "a vote in two fields", "votes in two dicts"],
)
def test_a_style_gets_its_lemmas(name, lemmas, monkeypatch, tmp_path):
    monkeypatch.setattr(runs, "PLAN", plan_for(name))
    start = start_of(copy(name, tmp_path))
    draft = Draft(start, guess_history(start))
    draft.enumerate_lemmas(())
    assert (draft.broken, lemmas - {x.name for x in draft.candidates}) == (None, set())


def test_a_whole_log_with_pairs_as_ballots_is_not_taken_for_slots(monkeypatch, tmp_path):
    monkeypatch.setattr(runs, "PLAN", FEW_RUNS)
    start = start_of(copy("paper_omnipaxos", tmp_path))
    assert guess_history(start) is None
    assert "needs terms of type int" in explain_other_argument(start)[0]


def test_an_equation_that_has_failed_hides_no_lemma_in_a_narrower_scope(monkeypatch, tmp_path):
    """Among three servers, a leader has its quorum as soon as it hears of a better log."""
    monkeypatch.setattr(runs, "PLAN", FEW_RUNS)
    start = start_of(copy("zab_junqueira", tmp_path))
    draft = Draft(start, guess_history(start))

    def covers_best(dropped):
        draft.enumerate_lemmas(dropped)
        own = (x for x in draft.candidates if x.name.startswith("node_discovery_heard_covers"))
        return any("best_epoch" in x.method.attributes for x in own)

    assert not covers_best(())
    assert covers_best(["node_discovery_best_epoch_is_stamp"])


def test_a_commit_index_may_fall(tmp_path):
    """This protocol takes many steps to commit, so it needs all runs."""
    guess = describe_guess(guess_history(start_of(copy("raft_tla", tmp_path)))).meaning
    assert guess["commit_of(s)"] == "self.nodes[s].commitIndex"


@pytest.mark.parametrize("name", LEMMAS)
def test_the_lemmas_of_the_argument_are_candidates(name, monkeypatch, tmp_path):
    monkeypatch.setattr(runs, "PLAN", FEW_RUNS)
    start = start_of(copy(name, tmp_path))
    draft = Draft(start, guess_history(start))
    draft.enumerate_lemmas(())
    found = {y for x in draft.candidates if x.formula for y in x.formula.labels("field")}
    assert (draft.broken, LEMMAS[name] - found) == (None, set())


@pytest.mark.parametrize(
    ("name", "of_leaders", "election", "commit"),
    [
        ("viewstamped", {"status"}, "2 * len(servers) > len(Replica)", None),
        (
            "raft_flexible",
            {"role"},
            "any(all(s in servers for s in q) for q in Quorum)",
            "any(all(s in servers for s in w) for w in WriteQuorum)",
        ),
        ("raft_learners", {"role"}, "2 * len(self.voters & servers) > len(self.voters)", None),
        (
            "variant_paxos_flexible",
            {"Accept"},
            "len(servers) >= self.q1",
            "len(servers) >= self.q2",
        ),
    ],
    ids=["viewstamped", "sorts of quorums", "some voters", "thresholds"],
)
def test_quorums_are_read_from_the_source(name, of_leaders, election, commit, tmp_path):
    cluster = start_of(copy(name, tmp_path)).proof.of
    found = guess_quorums(Subject(cluster, (), roles_of(cluster)[0]), of_leaders)
    assert [*map(format_term, found.values())] == [election, commit or election]


class Id(Sort): ...


ACCEPTING = 2


class Proposer(Node[Id, int]):
    phase: int = 0
    tries: int = 0
    highest: int = 0

    def on_message(self, sender: Id, message: int) -> None:
        self.phase, self.highest = ACCEPTING, message
        if message > 3:
            self.phase = self.tries = self.highest = 0
        self.tries += 1


def test_an_int_that_only_gets_constants_is_a_mode():
    assert list_fields_set_to_constants(Proposer).keys() == {"phase"}


def test_a_quorum_is_found_in_a_function_of_the_module(tmp_path):
    file = Path(
        copy(
            "raft_thesis",
            tmp_path,
            "len(peers) > len(Peer) // 2",
            "any(q <= peers for q in Quorum)",
        )
    )
    sort = "class Quorum(QuorumOf[Peer]): ...\n\n\ndef is_majority("
    file.write_text(file.read_text().replace("def is_majority(", sort))
    (cluster, *_) = (x.model.protocol for x in find_models(str(file)))
    guessed = guess_quorums(Subject(cluster, (), *roles_of(cluster)), set())
    assert "in Quorum" in format_term(guessed["is_election_quorum"])
