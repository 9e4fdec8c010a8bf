"""Choose the tests of each level. Only the files of a commit decide."""

import math
import zlib
from collections import defaultdict
from dataclasses import dataclass

from .durations import function_of

TRUSTED = tuple(
    f"tests/{x}/"
    for x in (
        *("agree", "diagnostics", "soundness", "spec/lang", "spec/nodes"),
        "model_check/backends/fol",
        *("model_check/discovery", "model_check/frontend", "model_check/induction/certificates"),
        *("model_check/induction/obligations", "model_check/induction/validation"),
        *("model_check/runs/contract", "model_check/runs/stages", "model_check/validation"),
    )
)
"""The tests of the code on which a verdict rests."""
GOLDEN_TABLES = (
    "tests/model_check/backends/fol/test_encodings.py",
    "tests/model_check/frontend/test_acceptance.py",
)
"""One long case of these compares hundreds of inputs, so `make test` has time for it."""
THEOREMS = "tests/model_check/induction/local/test_theorem.py::test_each_lemma_is_proved"
"""Every local proof rests on the theorem of a machine, so `make test` proves them all."""
WHOLE_IN_CI = ("tests/compatibility/", "tests/soundness/")
WHOLE_IN_ALL = ("tests/old_data/", "tests/proofs/test_records.py::test_a_record_is_up_to_date")
"""`make test-all` opens every stored sample, and replays every lock file."""
EVIDENCE = (
    "tests/docs/test_arguments.py::test_a_proof_of_the_gallery_is_certified",
    "tests/model_check/induction/certificates/test_certify.py::test_every_obligation_of_a_shipped",
    "tests/proofs/test_features.py::test_a_feature_is_certified",
    "tests/proofs/test_liveness.py::test_the_verdict_states_the_assumptions",
    "tests/proofs/test_progress.py::test_progress_is_proved",
    "tests/proofs/test_progress.py::test_the_progress_of_single_decree_paxos_is_certified",
)
"""The certificates of the shipped proofs, and the proofs of progress."""

TRUSTED_S, OTHER_S = 0.35, 0.08
"""The recorded time that a test function gets in `make test`, in those folders and elsewhere."""
CI_S, CRITICAL_S = 0.35, 3
"""The same in CI, for any function and for a critical one."""
LONGEST_S = 2
"""A longer case is left to `make test-all`, or to CI if it is critical and not random."""
SHORT_S, FUNCTION_S = 2, 8
"""`make test-all` runs the cases that are this short, and gives each function this much time."""
TABLE_S, ROW_S, CI_ROW_S = 6, 0.1, 0.15
"""In the trusted folders, a function also gets this much time for its cases that are this short, in
`make test` and in CI. Such a case is usually the only test of one refusal."""


@dataclass(frozen=True)
class Case:
    nodeid: str
    seconds: float
    is_critical: bool = False
    is_random: bool = False
    is_new: bool = False
    is_nightly: bool = False


def fit_each_test(cases, limit_of, is_needed):
    """Return the cases that fit, if each test function gets the time that ``limit_of`` gives. One
    that ``is_needed`` gets its shortest case even if that does not fit.

    A hash orders the cases: every n-th one could always miss one value of a parameter.
    """
    by_function, kept = defaultdict(list), set()
    for case in sorted(cases, key=lambda x: zlib.crc32(x.nodeid.partition("::")[2].encode())):
        by_function[function_of(case.nodeid)].append(case)
    for own in by_function.values():
        spent_s, fitting = 0, []
        for case in own:
            if spent_s + case.seconds <= limit_of(case):
                fitting.append(case)
                spent_s += case.seconds
        if not fitting and is_needed(own[0]):
            fitting.append(min(own, key=lambda x: x.seconds))
        kept.update(fitting)
    return kept


def fit_tables(cases, row_s):
    rows = [x for x in cases if x.nodeid.startswith(TRUSTED) and x.seconds <= row_s]
    return fit_each_test(rows, lambda _: TABLE_S, lambda _: False)


def choose_quick(cases):
    """Each random test has a case, and each critical one a short case. A new test runs whole."""

    def limit_of(case):
        return TRUSTED_S if case.nodeid.startswith(TRUSTED) else OTHER_S

    def may_run(case):
        return case.seconds <= LONGEST_S or case.is_random or case.nodeid.startswith(GOLDEN_TABLES)

    fitting = fit_each_test(
        filter(may_run, cases), limit_of, lambda x: x.is_random or x.is_critical
    )
    whole = {x for x in cases if x.is_new or x.nodeid.startswith(THEOREMS)}
    return fitting | fit_tables(cases, ROW_S) | whole


def choose_for_ci(cases, longest_s=LONGEST_S):
    """Each test has a case, unless all its cases are long. `make test` samples the random ones."""
    cases = [x for x in cases if x.seconds <= longest_s or not x.is_random]
    short = [x for x in cases if x.seconds <= longest_s or x.is_critical]
    fitting = fit_each_test(short, lambda x: CRITICAL_S if x.is_critical else CI_S, lambda _: True)
    whole = {x for x in cases if x.nodeid.startswith(WHOLE_IN_CI)}
    return fitting | fit_tables(cases, CI_ROW_S) | whole


def choose_for_all(cases):
    """The short cases, all that CI runs, and a case of each test that is not nightly."""
    daily = [x for x in cases if not x.is_nightly]
    short = [x for x in daily if x.seconds <= SHORT_S]
    whole = {x for x in cases if x.nodeid.startswith(WHOLE_IN_ALL)}
    fitting = fit_each_test(short, lambda _: FUNCTION_S, lambda _: False)
    return fitting | choose_for_ci(daily, longest_s=math.inf) | whole
