"""Random models get the answers that TLC gave, as recorded by ``differential.py --record``."""

import json
import lzma
from collections import Counter

from ballotproof.model_check.discovery.system_loading import Engine
from benchmarks.oracles.tlc_oracle import Answer, agrees, our_answer

from .differential import FAMILIES, recorded_path, write_model
from .random_models import random_model


def read_answers(family):
    path = recorded_path(family)
    data = lzma.decompress(path.read_bytes()) if path.suffix == ".xz" else path.read_bytes()
    return {int(seed): Answer(*each) for seed, each in json.loads(data).items()}


ANSWERS, BINDING_ANSWERS = read_answers("random"), read_answers("binding")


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


def compare_family(seeds, engine, folder, family="binding"):
    """Return how often each verdict was given, and how often a model of TLC's was refused."""
    verdicts = Counter()
    answers = read_answers(family)
    for seed in seeds:
        ours = our_answer(write_model(FAMILIES[family](seed), folder), engine)
        theirs = answers[seed]
        if theirs.verdict == "beyond TLC":
            assert ours.verdict != "internal error", (seed, ours)
        elif ours.verdict in ("error", "unsupported") and theirs.verdict != "error":
            verdicts["refused"] += 1
        else:
            assert agrees(ours, theirs), (seed, ours)
            verdicts[ours.verdict] += 1
    return verdicts


def test_the_evaluator_binds_names_as_tlc(tmp_path):
    verdicts = compare_family(BINDING_ANSWERS, Engine.INTERPRET, tmp_path)
    assert verdicts["refused"] == 2
    assert min(verdicts["holds"], verdicts["violated"], verdicts["error"]) > 20


def test_native_code_binds_names_as_tlc(tmp_path):
    seeds = [seed for seed, answer in BINDING_ANSWERS.items() if answer.verdict == "holds"]
    assert compare_family(seeds[:5], Engine.NATIVE, tmp_path)["refused"] == 0


def test_module_structures_mean_what_they_do_in_tlc(tmp_path):
    assert compare_family(range(60), Engine.INTERPRET, tmp_path, "structure")["refused"] == 4


def test_mutated_models_are_rejected_as_by_tlc(tmp_path):
    assert compare_family(range(120), Engine.INTERPRET, tmp_path, "mutated")["refused"] == 1
