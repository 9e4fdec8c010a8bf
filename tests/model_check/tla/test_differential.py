"""Random models get the answers that TLC gave, as recorded by ``differential.py --record``."""

import json
from collections import Counter

from ballotproof.model_check.system_loading import Engine
from benchmarks.tlc_oracle import Answer, agrees, our_answer

from .binding_models import binding_model
from .differential import RECORDED, RECORDED_BINDINGS, write_model
from .random_models import random_model


def read_answers(path):
    return {int(seed): Answer(*each) for seed, each in json.loads(path.read_text()).items()}


ANSWERS, BINDING_ANSWERS = read_answers(RECORDED), read_answers(RECORDED_BINDINGS)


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


def compare_bindings(seeds, engine, folder):
    """Return how often each verdict was given, and how often a model of TLC's was refused."""
    verdicts = Counter()
    for seed in seeds:
        ours = our_answer(write_model(binding_model(seed), folder), engine)
        theirs = BINDING_ANSWERS[seed]
        if theirs.verdict == "beyond TLC":
            assert ours.verdict != "internal error", (seed, ours)
        elif ours.verdict in ("error", "unsupported") and theirs.verdict != "error":
            verdicts["refused"] += 1
        else:
            assert agrees(ours, theirs), (seed, ours)
            verdicts[ours.verdict] += 1
    return verdicts


def test_the_evaluator_binds_names_as_tlc(tmp_path):
    verdicts = compare_bindings(BINDING_ANSWERS, Engine.INTERPRET, tmp_path)
    assert verdicts["refused"] == 2
    assert min(verdicts["holds"], verdicts["violated"], verdicts["error"]) > 20


def test_native_code_binds_names_as_tlc(tmp_path):
    seeds = [seed for seed, answer in BINDING_ANSWERS.items() if answer.verdict == "holds"]
    assert compare_bindings(seeds[:5], Engine.NATIVE, tmp_path)["refused"] == 0
