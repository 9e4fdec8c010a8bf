"""Run the tests that compare unread code with the contracts which a proof has in its place.

With a cache, a test that has passed runs again only when something that it can reach has changed.
"""

from __future__ import annotations

import traceback
from collections.abc import Callable
from dataclasses import replace
from random import Random
from typing import TypeVar

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import ErrorCollector, Span
from ....spec.lang.proof import Proof
from ...native.machine.cache import hash_key_parts
from ...support.worker_pool import can_fork, run_beside
from ..solving.cache import JsonCache
from .earlier_comparisons import validator_source_files
from .reachable_code import hash_reachable_code
from .unread_conditions import Condition, observe_conditions, unread_functions

__all__ = ["run_contract_tests", "run_contract_tests_beside", "run_each_test"]

T = TypeVar("T")

SEEDS = 200


def run_contract_tests_beside(
    proof: Proof, work: Callable[[], T], jobs: int, *, cache: bool = False
) -> T:
    """Return the result of ``work`` if the tests pass. With several ``jobs`` another process runs
    them meanwhile, and they are repeated here only if they fail. **Errors** those of ``work``, or
    else as :func:`run_contract_tests`."""
    if jobs > 1 and proof.contract_tests and can_fork():
        has_passed, result = run_beside(lambda: _passes_contract_tests(proof, cache), work)
    else:
        has_passed, result = False, work()
    if not has_passed:
        run_contract_tests(proof, cache=cache)
    return result


def _passes_contract_tests(proof: Proof, cache: bool) -> bool:
    try:
        run_contract_tests(proof, cache=cache)
    except Exception:
        return False
    return True


def run_contract_tests(proof: Proof, *, cache: bool = False) -> None:
    """**Errors** SpecError, at the line that failed, or at a condition of unread code that the
    tests have reached with only one outcome."""
    proof.check_arguments("contract_tests")
    if not proof.contract_tests:
        return
    conditions = _run_changed_tests(proof) if cache else _run_observed(proof)
    errors = ErrorCollector()
    for x in (x for x in conditions if len(x.outcomes) == 1):
        errors.add(
            Diagnostic.PROOF_REFINEMENT.error(
                x.span,
                problem=f"does not read {x.function}(), and in its contract tests `{x.text}` is "
                f"never {'false' if True in x.outcomes else 'true'}",
                fix="extend a contract test to that case, or remove the condition",
            )
        )
    errors.raise_if_any()


def _run_observed(proof: Proof) -> list[Condition]:
    """Run the tests, and return the conditions that they reach."""
    with observe_conditions(proof.protocol) as conditions:
        run_each_test(proof)
    return [x for x in conditions if x.outcomes]


def _run_changed_tests(proof: Proof) -> list[Condition]:
    """As ``_run_observed``. Each test is observed alone, so that its entry needs no other."""
    store = JsonCache("contracts", list[Condition], enabled=True)
    shared = [x.read_text(encoding="utf-8") for x in validator_source_files()]
    shared += [f"{m.__file__} {f.__qualname__}" for m, f in unread_functions(proof.protocol)]
    digests = [hash_reachable_code(x) for x in proof.contract_tests]  # before a test changes data
    merged: dict[Span, Condition] = {}
    for test, digest in zip(proof.contract_tests, digests, strict=True):
        key = digest and hash_key_parts([digest, str(SEEDS), *shared])
        if not key or (reached := store.get(key)) is None:
            reached = _run_observed(replace(proof, contract_tests=[test]))
            if key:
                store.put(key, reached)
        for x in reached:
            merged.setdefault(x.span, x).outcomes.update(x.outcomes)
    return [*merged.values()]


def run_each_test(proof: Proof) -> None:
    """**Errors** SpecError, at the line that failed."""
    for test in proof.contract_tests:
        for seed in range(getattr(test, "seeds", SEEDS)):
            try:
                test(Random(seed))
            except Exception as error:
                at = traceback.extract_tb(error.__traceback__)[-1]
                name, line = getattr(test, "__name__", repr(test)), at.lineno or 1
                said = traceback.format_exception_only(error)[-1].strip()
                raise Diagnostic.PROOF_REFINEMENT.error(
                    Span(
                        at.filename, line, at.colno or 0, at.end_lineno or line, at.end_colno or 0
                    ),
                    problem=f"does not apply: its contract test `{name}` raises {said}",
                    fix=f"correct the code or its contract; `{name}(Random({seed}))` repeats this",
                ) from None
