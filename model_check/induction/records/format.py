"""The record of a proof as plain data, and the JSON text of a lock file.

"Records" in ``docs/reference/proving.md`` defines the format. A record is only advice to the
prover, so reading checks its shape and its size, and nothing else.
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
            raise UnreadableRecordError("it is not a record of ballotproof")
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
