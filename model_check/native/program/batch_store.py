"""Assemble the program of a state store without a model; see :mod:`..kernels.batch_store`.

The program depends only on the size of a state, so one compiled copy serves many models.
"""

from __future__ import annotations

from enum import IntEnum
from typing import NamedTuple

from ..kernels import kernel_functions, kernel_text
from ..lower import fingerprints
from ..lower.packing import Packing
from ..machine.interface import BUCKET, LOOKAHEAD, NEVER, Meta, Status
from .scratch_layout import insertion_constants

__all__ = ["ACTIONS", "STORE_FUNCTIONS", "StoreProgram", "Verdict", "build_store_program"]

ACTIONS = 256
"""The most actions: the store keeps the action that discovered a state in one byte."""

STORE_FUNCTIONS = (
    "add_step_counts", "admit_checked", "checksum_keys", "drop_duplicates", "hash_records",
    "insert_batch", "locate_records", "mark_candidates", "match_rows", "rehash",
    "strike_duplicates",
)  # fmt: skip
"""The functions that Python calls. Those for the disk are absent if fingerprints are stored."""

ONLY_FOR_KEYS = ("drop_duplicates", "match_rows", "state_has_key")
NEVER_CALLED = {"try_admit_batch": 6, "admit_one_by_one": 6, "match_compressed": 6}
"""Insertion mentions these, but this store has only candidates and compresses nothing."""


class Verdict(IntEnum):
    """What a successor generator has found out about a new state."""

    INSIDE = 0  # it satisfies the invariants and the constraint
    OUTSIDE = 1  # it satisfies the invariants, and not the constraint
    UNDECIDED = 2  # anything else: the reference implementation has to look at it


class StoreProgram(NamedTuple):
    """The text of a store program, and the sizes that a :class:`..search.store.Shard` needs.

    ``packing`` describes a whole row as half words, and ``key_packing`` its key. A record has
    ``record`` words: the row, its hash, ``parent | action << 32``, and room for a fingerprint.
    """

    text: str
    packing: Packing
    key_packing: Packing
    stride: int
    record: int
    scratch: int
    factors: int | None
    actions: int = ACTIONS
    batch: int = 1
    successors: int = 1024  # an estimate, which the shard raises as it sees larger batches


def build_store_program(row_words: int, key_words: int, fingerprint_bytes: int = 0) -> StoreProgram:
    """Return the program for rows whose first ``key_words`` words are their key. It stores
    fingerprints instead if ``fingerprint_bytes`` is given and is less than the size of a row."""
    packing, key_packing = (Packing.dense((32,) * 2 * words) for words in (row_words, key_words))
    scratch = 0

    def allocate(words: int) -> int:
        nonlocal scratch
        scratch += words
        return scratch - words

    hashed = fingerprint_bytes > 0 and packing.size > min(fingerprint_bytes, fingerprints.LEAST)
    factors = allocate(fingerprints.count_factors(key_packing)) if hashed else None
    record = row_words + (4 if hashed else 2)
    stride = fingerprint_bytes if hashed else packing.size
    constants = {
        "HASH": row_words,
        "KEY_WORDS": key_words,
        "WIDTH": packing.size,
        "STRIDE": stride,
        "R": record,
        "NA": ACTIONS,
        "FACTORS": factors or 0,
        "KEY": allocate(row_words),
        "HASHES": allocate(LOOKAHEAD),
        "NUMBERS": allocate(LOOKAHEAD),
        **insertion_constants(allocate, 0, record),
        "LOOKAHEAD": LOOKAHEAD,
        "LOW_HALF": (1 << 32) - 1,
        "BUCKET": BUCKET,
        "NEVER": NEVER,
        "DUPLICATE": -1,
        "TUNED": 1,
        "CONSTRAINED": 1,
        **{x.name: x.value for x in Meta},
        **{f"IS_{x.name}": x.value for x in Status},
        **{f"VERDICT_{x.name}": x.value for x in Verdict},
    }
    functions = {
        **_select("hashing", "mix_bits", "hash_key"),
        **_select("copying", "copy_record"),
        **kernel_functions("hash_table"),
        **_select("insertion", "probe_table", "filter_duplicates", "store_new_states"),
        **_select("insertion", "insert_records", "receive_records"),
        **kernel_functions("batch_store"),
    }
    for name, size in NEVER_CALLED.items():
        functions[name] = f"def {name}({', '.join(f'p{i}' for i in range(size))}):\n    return 0"
    if hashed:
        for name in (*ONLY_FOR_KEYS, "match_compressed"):
            del functions[name]
        storage = fingerprints.fingerprint_text(key_packing, fingerprint_bytes)
    else:
        storage = kernel_text("full_keys")
        functions |= _select("disk", "mark_candidates", "strike_duplicates", "checksum_keys")
    head = [f"{name} = {value}" for name, value in constants.items()]
    text = "\n".join([*head, *functions.values(), storage])
    return StoreProgram(text, packing, key_packing, stride, record, scratch, factors)


def _select(module: str, *names: str) -> dict[str, str]:
    return {name: kernel_functions(module)[name] for name in names}
