"""The plans of ``prove``. The name of a stage is what the status line says during it."""

from __future__ import annotations

from functools import partial

from .stage import Stage, in_file

GRACE_S = 0.3
"""A stage that has not stopped by itself this long after the deadline is interrupted."""

GIVEN, AGAIN = "trying the given lemmas", "trying the given lemmas again"
THEOREM, ARGUMENT = "applying the theorem of logs", "choosing an argument"
MAJORITIES = "trying the base's lemmas for majorities"

_stage = partial(Stage, grace_s=GRACE_S)

PROOF, CONTRACT = "proof", "contract"
PROVE = (
    Stage(PROOF, in_file("proof"), grace_s=None),
    Stage(CONTRACT, in_file("contract_proof"), grace_s=None),
    Stage("vacuity", in_file("proof", "look_for_vacuity"), grace_s=None, always=True),
    Stage("explanation", in_file("proof", "explain"), always=True, is_optional=True),
    Stage("certificate", in_file("proof", "certify"), grace_s=None, always=True),
)
"""For every proof. Unless it is written, its first stage carries out ``FIND_PROOF``."""

FIND_PROOF = (
    _stage("checking the last proof", in_file("last_proof")),
    _stage("reading the protocol", in_file("refusals", "refuse_unreadable_code")),
    _stage("adapting the base's lemmas", in_file("given_lemmas", "adapt_quorums")),
    _stage("looking for a bug", in_file("bug_search", "before_proof")),
    _stage(MAJORITIES, in_file("majorities", "run_if_mixed")),
    _stage("replaying the base's proof", in_file("base_record")),
    _stage("starting from the base's lemmas", in_file("log_theorem", "start_from_base")),
    _stage(MAJORITIES, in_file("majorities")),
    _stage(THEOREM, in_file("log_theorem", "run_if_quicker")),
    _stage("generating routine lemmas", in_file("plumbing")),
    _stage(GIVEN, in_file("given_lemmas")),
    _stage(AGAIN, in_file("given_lemmas", "retry_if_short")),
    _stage(THEOREM, in_file("log_theorem")),
    _stage(AGAIN, in_file("given_lemmas", "retry")),
    _stage("looking for a deeper bug", in_file("bug_search", "before_inference")),
    _stage(ARGUMENT, in_file("log_theorem", "announce_other_argument")),
    _stage("inferring lemmas", in_file("inference")),
    _stage(
        "proving without inference",
        in_file("refusals", "prove_without_inference"),
        always=True,
        is_optional=True,
    ),
)
"""For a protocol without a written proof. The first stage with a verdict ends the plan."""
