"""The search for lemmas gives up an instance that needs too many gates."""

from pathlib import Path

import pytest

from ballotproof.model_check.backends.circuit import circuit
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.inference.instance_encoding import InstanceSizes
from ballotproof.model_check.induction.inference.search import (
    LemmaSearch,
    SearchLimits,
    TooManyGatesError,
)
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.inference.work import GATE
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations


def test_such_an_instance_costs_its_work_and_keeps_no_memory(monkeypatch):
    monkeypatch.setattr(circuit, "GATES_PER_LIMIT_CHECK", 1)
    (found,) = find_models(str(Path(__file__).parent / "cases" / "epochs.py"))
    conditions = generate_obligations(
        build_starting_proof(found.model.protocol, [found.model]).proof
    )
    small, large = (InstanceSizes({"Node": x, "Epoch": x}) for x in (2, 4))
    free = LemmaSearch(conditions, (), SearchLimits(states=64))
    free.encode_and_sample_instance(small)
    gates = len(free.meter.circuits[0])

    search = LemmaSearch(conditions, (), SearchLimits(states=64, gates=gates))
    search.encode_and_sample_instance(small)
    with pytest.raises(TooManyGatesError):
        search.encode_and_sample_instance(large)
    assert [x.bounds for x in search.walks] == [small]
    assert len(search.meter.circuits) == 1
    assert search.meter.spent > free.meter.spent + GATE * gates
