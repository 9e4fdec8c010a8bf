"""The record of a proof as plain data, and the JSON text of a lock file.

A record is only advice to the prover, so reading checks its shape and its size, and nothing else.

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

import json
from collections.abc import Mapping
from typing import Annotated, Any, Literal

import msgspec

__all__ = [
    "FORMAT",
    "MOST_BYTES",
    "MOST_STEPS",
    "BranchStep",
    "Part",
    "Parts",
    "Record",
    "UnreadableRecordError",
    "format_lock",
    "parse_lock",
]

FORMAT, VERSION = "ballotproof record", 1

MOST_BYTES = 32 << 20
MOST_STEPS, MOST_CHARACTERS, MOST_PARTS = 20_000, 4_000, 2_000
"""The limits for the steps of a part, for one step or name, and for the parts of a query."""

Text = Annotated[str, msgspec.Meta(max_length=MOST_CHARACTERS)]
Texts = Annotated[tuple[Text, ...], msgspec.Meta(max_length=MOST_STEPS)]


class Part(msgspec.Struct, frozen=True, omit_defaults=True):
    """How one subgoal follows from ``lemmas``. ``steps`` build the instances of quantifiers
    (:mod:`.instances`); with None, the solver must find those. ``opaque`` says which helpers are
    hidden (:mod:`..argument.opaque_helpers`)."""

    lemmas: Texts = ()
    steps: Texts | None = None
    opaque: Literal["", "quorums", "all"] = ""


Parts = Annotated[dict[Text, Part], msgspec.Meta(max_length=MOST_PARTS)]
"""The parts of one query, by the addresses of their subgoals. An implication has none if it was
tried in vain."""


class BranchStep(msgspec.Struct, frozen=True, omit_defaults=True):
    """A step that enters a branch of an ``action`` (:mod:`..validation.recorded_steps`). ``sorts``
    has the size of each sort, or the members of each of its subsets."""

    action: Text
    sorts: dict[Text, int | list[list[int]]]
    state: list[Any]
    arguments: list[Any]
    constants: dict[Text, Any] = {}


class Record(msgspec.Struct, frozen=True, omit_defaults=True):
    """What is kept of one proof: its ``queries``, by their names, and the steps with which its
    ``branches`` are compared with plain Python. The queries of a proof with ``triggers="reads"``
    have another encoding, and are kept in ``by_triggers``."""

    queries: dict[Text, Parts] = {}
    branches: Annotated[dict[Text, BranchStep], msgspec.Meta(max_length=MOST_PARTS)] = {}
    by_triggers: dict[Text, Parts] = {}


class _Header(msgspec.Struct):
    format: str
    version: int


class _Lock(msgspec.Struct):
    proofs: dict[Text, Record]


class UnreadableRecordError(Exception):
    """The bytes are no lock file of this version. The message says why, as a clause."""


def parse_lock(data: bytes) -> dict[str, Record]:
    """Return the records of a lock file, by proof. **Errors** UnreadableRecordError."""
    if len(data) > MOST_BYTES:
        raise UnreadableRecordError(f"it is larger than {MOST_BYTES >> 20} MiB")
    try:
        header = msgspec.json.decode(data, type=_Header)
        if header.format != FORMAT:
            raise UnreadableRecordError("it is not a lock file of ballotproof")
        if header.version != VERSION:
            raise UnreadableRecordError(f"its format is not version {VERSION}")
        return msgspec.json.decode(data, type=_Lock).proofs
    except (msgspec.MsgspecError, RecursionError, UnicodeError):
        raise UnreadableRecordError("it is damaged") from None


def format_lock(records: Mapping[str, Record]) -> str:
    """Return the text of a lock file. Each query has a line, so that a diff shows what changed."""

    def nest(value: object, levels: int) -> str:
        if not (levels and value and isinstance(value, dict)):
            return json.dumps(value, separators=(",", ":"))
        lines = (f"{json.dumps(k)}:{nest(x, levels - 1)}" for k, x in sorted(value.items()))
        return "{\n" + ",\n".join(lines) + "\n}"

    proofs = nest(msgspec.to_builtins(dict(records)), 3)
    return f'{{"format":"{FORMAT}","version":{VERSION},"proofs":{proofs}}}\n'
