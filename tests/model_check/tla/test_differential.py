"""Random models get the answers that TLC gave, as recorded by ``differential.py --record``."""

import json
from collections import Counter

from ballotproof.model_check.system_loading import Engine
from benchmarks.tlc_oracle import Answer, agrees, our_answer

from .differential import RECORDED, write_model
from .random_models import random_model

ANSWERS = {int(seed): Answer(*each) for seed, each in json.loads(RECORDED.read_text()).items()}


def compare_with_recorded(seeds, engine, folder):
    """Return how often each verdict was given."""
    verdicts = Counter()
    for seed in seeds:
        ours = our_answer(write_model(random_model(seed), folder), engine)
        verdicts[ours.verdict] += 1
        assert ours.verdict == "unsupported" or agrees(ours, ANSWERS[seed]), (seed, ours)
    return verdicts


def test_the_evaluator_answers_as_tlc(tmp_path):
    verdicts = compare_with_recorded(ANSWERS, Engine.INTERPRET, tmp_path)
    assert verdicts["unsupported"] == 0
    assert min(verdicts["holds"], verdicts["violated"]) > 20


def test_native_code_answers_as_tlc(tmp_path):
    verdicts = compare_with_recorded(range(0, 100, 7), Engine.NATIVE, tmp_path)
    assert verdicts["unsupported"] == 2  # these use TLCGet or TLCSet during the search
