"""Subjects of stages whose engines give scripted answers, so that a test reaches each decision.

Real protocols reach most of these decisions only after minutes. The tests beside this folder run
some of them; those in it say what a stage must make of each answer.
"""

from typing import Any, NamedTuple
from unittest.mock import Mock

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.induction.obligations.names import ObligationKey
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.plans.stage import Refuted, Turn
from ballotproof.model_check.runs.proving.inference_result import InferenceResult
from ballotproof.model_check.support.time_limit import Deadline

BUG = Mock(name="a violation", claims=("safe",))
REFUTED = Refuted(ExitCode.SAFETY, BUG)


class Concluded(NamedTuple):
    """A stage has ended the plan with the prover's ``result``, or for a ``reason``."""

    result: Any
    reason: str = ""


def proof_result(code, unproved=(), broken=None):
    return Mock(code=code, unproved=unproved, results={}, witnesses=Mock(broken=broken))


OBLIGATION = Mock(model_sizes=(), key=ObligationKey("step", "safe"))
OBLIGATION.name = "step/safe"
PROVED = proof_result(ExitCode.HOLDS)
UNPROVED = proof_result(ExitCode.INCONCLUSIVE, [OBLIGATION])
EMPTY = proof_result(ExitCode.INCONCLUSIVE)
VIOLATED = proof_result(ExitCode.SAFETY, broken=BUG)

SWARM = "refuter.continue_swarm_search.return_value"
BRIEF = "refuter.check_models_briefly.return_value"
MODELS = "refuter.violation_in_models"
PROVE = "prove.side_effect"


def new_turn(earlier=None):
    return Turn(Deadline(), earlier or {})


def result_of(result, reason=""):
    return InferenceResult(source=Mock(), result=result, invariants=(), reason=reason)


def conclude(made):
    return REFUTED if made.result is VIOLATED else Concluded(made.result, made.reason)


def proof_subject(script=None):
    """Return node code without a base, in which no search finds a bug. The keys of ``script`` are
    paths of attributes, as in `Mock.configure_mock`."""
    settings = ProverSettings()
    subject = Mock(
        is_node_code=True,
        is_variant_of_log=False,
        is_imported_from_tla=False,
        has_no_lemmas_of_user=True,
        open_draft=None,
        settings=settings,
        log_prover_settings=settings,
        quick_prover_settings=settings,
        given=Mock(unused=[], optional=[], authors=[]),
        start=Mock(inherited=None, note="", proof=Mock(instances=[Mock()], triggers="")),
        conclude=conclude,
        refute=lambda x: Refuted(ExitCode.SAFETY, x),
        build_refuted_result=lambda _: result_of(VIOLATED),
        build_incomplete_result=lambda reason: result_of(EMPTY, reason),
        build_inference_result=lambda _, result: result_of(result),
        build_empty_proof_result=lambda _: EMPTY,
    )
    nothing = dict.fromkeys((SWARM, BRIEF, MODELS, "refuter.model_check.return_value"))
    nothing["forgotten_loops.return_value"] = []
    nothing["obligations_without_first_order_form.return_value"] = []
    subject.prove_part = subject.prove
    subject.configure_mock(**nothing | (script or {}))
    return subject


def stub(monkeypatch, module, **answers):
    """Replace functions of a module by ones that return these answers."""
    for name, answer in answers.items():
        monkeypatch.setattr(module, name, Mock(return_value=answer))
