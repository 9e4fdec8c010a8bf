"""Run the tests that compare unread code with the contracts which a proof has in its place."""

from __future__ import annotations

import traceback
from collections.abc import Callable
from random import Random
from typing import TypeVar

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import ErrorCollector, Span
from ....spec.lang.proof import Proof
from ...support.worker_pool import can_fork, run_beside
from .unread_conditions import observe_conditions

__all__ = ["run_contract_tests", "run_contract_tests_beside", "run_each_test"]

T = TypeVar("T")

SEEDS = 200


def run_contract_tests_beside(proof: Proof, work: Callable[[], T], jobs: int) -> T:
    """Return the result of ``work`` if the tests pass. With several ``jobs`` another process runs
    them meanwhile, and they are repeated here only if they fail. **Errors** those of ``work``, or
    else as :func:`run_contract_tests`."""
    if jobs > 1 and proof.contract_tests and can_fork():
        has_passed, result = run_beside(lambda: _passes_contract_tests(proof), work)
    else:
        has_passed, result = False, work()
    if not has_passed:
        run_contract_tests(proof)
    return result


def _passes_contract_tests(proof: Proof) -> bool:
    try:
        run_contract_tests(proof)
    except Exception:
        return False
    return True


def run_contract_tests(proof: Proof) -> None:
    """**Errors** SpecError, at the line that failed, or at a condition of unread code that the
    tests have reached with only one outcome."""
    proof.check_arguments("contract_tests")
    if not proof.contract_tests:
        return
    with observe_conditions(proof.protocol) as conditions:
        run_each_test(proof)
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
