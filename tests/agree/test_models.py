"""The models on which the engines are compared stand for all quick ones."""

import pytest

from ballotproof.model_check.discovery.discover import shipped_models

from .models import COVERING, covering, features_of

ADVICE = "run `python -m tests.agree.models`"


def test_the_covering_models_exist():
    listed = COVERING.read_text("utf-8").split()
    assert sorted(x.identity for x in covering(shipped_models())) == listed, ADVICE


@pytest.mark.slow
@pytest.mark.nightly
def test_the_covering_models_have_every_feature():
    quick = [x for x in shipped_models() if not x.model.slow]
    covered = set().union(*map(features_of, covering(quick)))
    assert set().union(*map(features_of, quick)) - covered == set(), ADVICE
