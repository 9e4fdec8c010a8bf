"""Run the tests that compare unread code with the contracts which a proof has in its place."""

from __future__ import annotations

import traceback
from random import Random

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ....spec.lang.proof import Proof

__all__ = ["run_contract_tests"]

SEEDS = 200


def run_contract_tests(proof: Proof) -> None:
    """**Errors** SpecError, at the line that failed."""
    proof.check_arguments("contract_tests")
    for test in proof.contract_tests:
        for seed in range(SEEDS):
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
