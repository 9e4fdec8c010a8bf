"""What the commands about proofs share: which proofs are meant, and working through them."""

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
    """What came of one proof; ``made`` is None where an error kept it from being tried."""

    found: FoundProof
    made: T | None
    code: ExitCode
    error: BallotproofError | None = None


def named_proofs(targets: Sequence[str], *, slow: bool = False) -> list[FoundProof]:
    """The proofs that the targets name, each once; without targets, the shipped ones that are
    quick, or the ``slow`` ones too. **Errors** UsageError."""
    if not targets:
        return [f for f in shipped_proofs() if slow or not f.proof.slow]
    named = found_by(find_proofs, targets).values()
    return list({f.identity: f for some in named for f in some}.values())


def selected_proofs(targets: Sequence[str], *, slow: bool) -> tuple[list[FoundProof], int]:
    """The same, and how many slow ones were left out: without ``slow``, those of a target that
    also names quick ones. **Errors** UsageError."""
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
    """One proof after another. An error in one is told at once, and the others go on.

    **Errors** those of the work if there is only one proof, unless ``keep_errors``.
    """
    for one in found:
        progress.phase(one.identity)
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
