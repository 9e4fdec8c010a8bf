"""Select the proofs that a command names, and process them one after another."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Generic, TypeVar

from ...spec.lang.errors import BallotproofError
from ..answers.progress import Progress
from ..answers.verdict import ExitCode
from ..frontend.discover import FoundProof, find_proofs, shipped_proofs
from .common import complain
from .targets import found_by

__all__ = ["Attempt", "attempted", "named_proofs", "selected_proofs"]

T = TypeVar("T")


@dataclass(frozen=True)
class Attempt(Generic[T]):
    """The result for one proof; ``made`` is None if an error prevented the attempt."""

    found: FoundProof
    made: T | None
    code: ExitCode
    error: BallotproofError | None = None


def named_proofs(targets: Sequence[str], *, slow: bool = False) -> list[FoundProof]:
    """Return each proof that the targets name once. Without targets, return the shipped proofs,
    including the slow ones only if ``slow`` is set. **Errors** UsageError."""
    if not targets:
        return [f for f in shipped_proofs() if slow or not f.proof.slow]
    named = found_by(find_proofs, targets).values()
    return list({f.identity: f for some in named for f in some}.values())


def selected_proofs(targets: Sequence[str], *, slow: bool) -> tuple[list[FoundProof], int]:
    """Return the named proofs and the number of slow ones omitted. Unless ``slow`` is set, a slow
    proof is omitted if its target also names quick ones. **Errors** UsageError."""
    if not targets:
        return named_proofs(targets, slow=slow), 0
    chosen: dict[str, FoundProof] = {}
    named: set[str] = set()
    for found in found_by(find_proofs, targets).values():
        taken = [f for f in found if slow or not f.proof.slow] or found
        chosen |= {f.identity: f for f in taken}
        named |= {f.identity for f in found}
    return list(chosen.values()), len(named - chosen.keys())


def attempted(
    found: Sequence[FoundProof],
    work: Callable[[FoundProof], T],
    code: Callable[[T], ExitCode],
    progress: Progress,
    *,
    keep_errors: bool = False,
) -> Iterator[Attempt[T]]:
    """Apply ``work`` to each proof. An error is printed at once, and the other proofs continue.

    **Errors** those of ``work`` if there is only one proof, unless ``keep_errors`` is set.
    """
    for one in found:
        progress.start_phase(one.identity)
        try:
            made = work(one)
        except BallotproofError as error:
            progress.clear()
            if len(found) == 1 and not keep_errors:
                raise
            yield Attempt(one, None, complain(error), error)
        else:
            progress.clear()
            yield Attempt(one, made, code(made))
