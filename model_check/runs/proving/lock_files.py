"""Save the record of a finished proof for ``prove --lock``, and say when it should be renewed.

**The format** A lock file is JSON, with a line for each *query*, an obligation for one handler. Up
to four timers share a query:

    {"format":"ballotproof record","version":1,"proofs":{
    "Lemmas/lemmas":{
    "queries":{
    "copy/high":{"g1":{"lemmas":["high"],"steps":["witness goal:AN0","instance high:AN0 #0.0"]}}
    }
    }
    }}

``proofs`` has a record for each class and name of a proof. Each of its ``queries``, or
``by_triggers`` for ``triggers="reads"``, has up to 2,000 parts, by the addresses of their subgoals.
A query without parts is an implication that was tried in vain. These are addresses::

    ""              the whole goal
    g2, g0+g1       its third conjunct; its first two together
    g2/h1, g2/p0    a case of the lemma's `cases` or `witness`; a path through the handler

A part has the ``lemmas`` that it assumes, with ``'`` for after the step, and up to 20,000
``steps``. Without ``steps``, the solver looks for the instances. With ``opaque``, which is
``"quorums"`` or ``"all"``, shared helpers are not unfolded. A step is a line of words, and steps
are numbered from 0. Step n makes::

    instance Q T ...  the instance of the quantifier Q for those terms
    witness Q         new constants #n.0, #n.1, ... for Q's variables, and its instance for them
    F T ...           the term #n; F is a function of the query, such as $log/len, or an operator,
                      such as + or ite
    any SORT          the term #n, of which nothing is known

A term is a number, a constant of the query, or the result of an earlier step. A quantifier such as
``high:AN0`` is named by its place, by ``A`` or ``E``, by the initials of its variables' sorts, and
by a count of those that are alike. The place is a lemma, ``goal``, ``step``, ``@`` and the digest
of an axiom, or ``#n`` for the instance of an earlier step. A step that does not fit the query is
skipped. Where a record does not fit, the usual search runs, with two further seeds if needed.

With ``triggers="reads"``, the record has the instances that the triggers find. If they leave
something undecided, the prover of written arguments takes the whole proof.

A record's ``branches`` are states for the comparison with Python. Each has an ``action``, its
``arguments``, the ``sorts``, the ``constants`` and the ``state``. An element is its number, a
record the list of its fields, and a member of a union ``[class, fields]``.

A lock file has all instances that can be found, as do the shipped records in ``proofs/records``. A
record in the cache has the instances that were hard to find, and only the lemmas for the rest.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....spec.lang.errors import UsageError, shown_path
from ....spec.lang.proof import Proof
from ...answers.phrases import pluralise
from ...induction.records.files import find_lock_file, is_lock_file, read_lock, write_lock
from ...induction.records.format import UnreadableRecordError
from ..options import Options
from .prove import ProofResult

__all__ = ["describe_stale_lock", "save_lock", "validate_lock_option"]


def validate_lock_option(options: Options, *, infers: bool) -> None:
    """**Errors** UsageError unless ``--lock`` is absent, or is for whole written proofs."""
    if not options.lock:
        return
    if infers:
        raise UsageError(
            "--lock is for a proof in a file; save this one with `--write FILE.py`, "
            "and then run `ballotproof prove FILE.py --lock`"
        )
    if options.minimise:
        raise UsageError("--lock saves the proof as it is written; leave out --minimise")
    if options.cells or options.selected_properties:
        raise UsageError(
            "--lock needs the whole proof; leave out --cell, --property and --invariant"
        )


def save_lock(proof: Proof, result: ProofResult) -> str:
    """Write the lock file, and return a line for the report. **Errors** UsageError."""
    if result.scope is None:
        return "no lock file is written, since the proof is not finished"
    conditions, record = result.conditions, result.record
    if not (conditions.is_argument or conditions.by_search or proof.triggers == "reads"):
        return "no lock file is written, since the prover of written arguments does not prove this"
    file, copy = write_lock(proof, record)
    parts = [x for own in (record.queries | record.by_triggers).values() for x in own.values()]
    line = f"wrote {shown_path(str(file))}: the instances of {pluralise(len(parts), 'subgoal')}"
    if without := sum(x.steps is None for x in parts):
        line += f", except {without} of which it has only the lemmas"
    return line if copy is None else f"{line}; its old contents are in {shown_path(str(copy))}"


def describe_stale_lock(proof: Proof, result: ProofResult) -> Iterator[str]:
    """Yield a line if a finished proof has a lock file that did not suffice in this run."""
    if result.scope is None or (file := find_lock_file(proof)) is None or not is_lock_file(file):
        return
    try:
        read_lock(file)
        if not result.is_lock_stale:
            return
        problem = "is out of date"
    except UnreadableRecordError as error:
        problem = f"is ignored, because {error}"
    yield f"{shown_path(str(file))} {problem}; to renew it, add --lock"
