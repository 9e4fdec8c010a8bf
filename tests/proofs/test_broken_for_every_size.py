"""A broken Raft is never proved: the condition that its rule is the reason for stays open.

What finite instances show (:mod:`.test_induction`) is seen here as ``ballotproof prove`` has it:
either a behaviour breaks a claim, or conditions of the action that is broken are open, and no
others.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.induction.mutation.mutant import MutationKind
from ballotproof.model_check.induction.mutation.mutants import generate_mutants
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.raft.replication import PROOFS

from .broken_raft import BROKEN, Broken

HERE = str(Path(__file__).with_name("broken_raft.py"))
QUICK = ProverSettings(resources=1_000_000)

OPEN = {
    "AnyLog": {"choosable_voted"},
    "CommitsOlder": {"decided_by_quorum", "commit_rule"},
    "AlwaysTruncates": {
        "commit_in_log", "stored_length", "stored_log", "choosable_kept", "commit_agrees",
    },
    "NoComparison": {"terms_along_log", "log_backed", "stored_log"},
}  # fmt: skip
"""The claims of the broken action that are open. Others follow from these in any state, or are kept
if these are."""


def run(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(main, ["prove", *arguments])
    return result.exit_code, result.output


@pytest.mark.critical
def test_to_vote_twice_is_refuted_by_a_behaviour() -> None:
    code, text = run(f"{HERE}::VotesTwice", "--no-cache", "--jobs", "1")
    assert code == ExitCode.SAFETY
    assert "a reachable state violates votes_given, votes_counted" in " ".join(text.split())
    assert "4  handle_request_vote(RequestVote(s1, s2, t1, 0, t0))" in text


@pytest.mark.nightly("AlwaysTruncates", "AnyLog")
@pytest.mark.slow
@pytest.mark.parametrize(
    "broken", [b for b in BROKEN if b.of.__name__ in OPEN], ids=lambda b: b.of.__name__
)
def test_a_broken_rule_leaves_its_own_conditions_open(broken: Broken) -> None:
    made = prove(broken.proof, QUICK, selection=[broken.action], cache=False)
    assert made.code is ExitCode.INCONCLUSIVE
    assert {r.name for r in made.unproved} == {
        f"{broken.action}/{claim}" for claim in OPEN[broken.of.__name__]
    }
    for claim in (
        set(broken.claims) - OPEN[broken.of.__name__]
    ):  # false, and proved from what is open
        reasons = made.results[f"{broken.action}/{claim}"].lemmas
        assert {x.removesuffix("'") for x in reasons} & OPEN[broken.of.__name__], claim


def test_quorums_that_need_not_meet_leave_two_leaders_possible() -> None:
    """The law of quorums is taken out of the proof: that who wins is the first does not follow."""
    conditions = generate_obligations(PROOFS[0])
    (loose,) = [m for m in generate_mutants(conditions) if m.kind is MutationKind.LAW]
    one = [
        conditions.implied_invariant_obligation(p)
        for p in conditions.invariants
        if p.name == "winners_first"
    ]
    other = [loose.conditions.implied_invariant_obligation(p) for p in loose.conditions.invariants]
    (mine,) = one
    (theirs,) = [c for c in other if c.property_name == "winners_first"]
    reasons = list(conditions.lemmas_cited_in_docstring("winners_first"))
    assert Prover(conditions, QUICK).prove_obligation(mine, reasons).status.holds
    assert not Prover(loose.conditions, QUICK).prove_obligation(theirs, reasons).status.holds
