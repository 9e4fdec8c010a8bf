"""The formula of a sum keeps the errors of its terms."""

import pytest

from ballotproof import Proof
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings

from ....agree.two_engines import has_failing_run, loaded
from ...frontend.idioms import Idiom


def is_defined(text):
    with loaded(text) as (model,):
        proof = Proof(name="it", protocol=model.protocol, of=model.protocol, instances=[model])
        conditions = generate_obligations(proof)
        own = [x for x in conditions.obligations if x.name == "step/defined"]
        results = Prover(conditions, ProverSettings(resources=100_000)).prove(own)
    return all(x.status.holds for x in results.values())


@pytest.mark.critical
def test_an_error_in_a_term_is_an_obligation():
    step = "self.n = sum(self.log[{}] for a in Node if len(self.log) > 2)"
    right, wrong = (Idiom(step=step.format(x), claim="self.n == self.n").text for x in (2, 3))
    assert [has_failing_run(right), has_failing_run(wrong)] == [False, True]
    assert [is_defined(right), is_defined(wrong)] == [True, False]
