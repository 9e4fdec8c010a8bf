"""Assemble the program of a state store without a model; see :mod:`..kernels.batch_store`.

The sizes of a state are parameters that are set at load time, so one compiled copy serves all
models. Each size of fingerprints has another.
"""

from __future__ import annotations

from array import array
from enum import IntEnum
from functools import cache
from hashlib import sha256
from typing import NamedTuple

from ..kernels import join_kernel_sources, read_kernel_sources
from ..lower import fingerprints
from ..lower.packing import Packing
from ..machine.compiler import Program
from ..machine.interface import BUCKET, LOOKAHEAD, Meta, Status
from ..machine.runtime import CompiledProgram
from .compression import compression_constants

__all__ = [
    "MOST_VERDICTS",
    "THIN",
    "CandidateStatus",
    "StateStoreProgram",
    "SuccessorGeneratorCallbacks",
    "build_store_program",
]

USUAL_ACTIONS = 256
"""A program counts the steps of this many actions, or of a multiple."""
THIN = 511
"""A level with at most this many states is one batch, and is started without Python."""
MOST_VERDICTS = 1 << 17
"""The most candidates that are checked at once."""

STORE_FUNCTIONS = (
    "add_step_counts", "admit_checked_candidates", "checksum_keys", "compress_blocks",
    "decompress_states", "drop_candidates_found_on_disk", "expand_thin_levels",
    "find_state_numbers_of_keys",
    "hash_records", "insert_batch", "look_up_state_numbers", "add_candidates_to_bloom_filter",
    "copy_stored_rows_of_records", "mark_duplicates_of_disk_states", "rehash",
)  # fmt: skip
"""The functions that Python calls."""

ONLY_FOR_KEYS = (
    "drop_candidates_found_on_disk", "expand_thin_levels", "copy_stored_rows_of_records",
    "find_state_numbers_of_keys",
)  # fmt: skip
COMPRESSING = (
    "column_mask", "column_value", "compress_blocks", "compressed_key_equals", "decompress_state",
    "decompress_states", "state_has_key", "write_block_header", "write_block_rows",
)  # fmt: skip
"""These, and the functions for the disk, are absent if fingerprints are stored."""
READING_BLOCKS = (
    "block_start", "is_compressed_outside_constraint", "prefetch_compressed", "read_column_bits",
    "row_start_bit",
)  # fmt: skip


class SuccessorGeneratorCallbacks(NamedTuple):
    """The native functions of a successor generator, by which the store searches thin levels on its
    own. Each gets ``context`` and the address of all rows, and then:

    * ``expand``: the address of all parents, and the numbers of the first state of the next level
      to expand and of the state after its last. It fills the first thread's batch and returns its
      size, or -1 if the level needs the reference implementation.
    * ``inserted``, unless it is 0: the size of that batch, and the same two numbers.
    * ``check``: the number of the first candidate, their count, and the address for their verdicts.
    """

    context: int
    expand: int
    inserted: int
    check: int
    actions: int


class CandidateStatus(IntEnum):
    """What a successor generator has found out about a new state."""

    INSIDE = 0  # it satisfies the invariants and the constraint
    OUTSIDE = 1  # it satisfies the invariants, and not the constraint
    UNDECIDED = 2  # anything else: the reference implementation has to look at it


class StateStoreProgram(NamedTuple):
    """The text of a store program, and the sizes that a :class:`..search.store.Shard` needs.

    ``packing`` describes a whole row as half words, and ``key_packing`` its key. A record has
    ``record_words`` words: the row, its hash, ``parent | action << 32``, and fingerprint space.
    """

    text: str
    parameters: dict[str, int]
    packing: Packing
    key_packing: Packing
    stride: int
    record_words: int
    scratch_words: int
    hash_multiplier_offset: int | None
    action_count: int
    states_per_batch: int = 1
    max_successors: int = 1024  # an estimate, which the shard raises as it sees larger batches

    @property
    def program(self) -> Program:
        present = tuple(x for x in STORE_FUNCTIONS if f"\ndef {x}(" in self.text)
        return Program(self.text, present, (*self.parameters,))

    def load(self) -> CompiledProgram:
        return CompiledProgram(self.text, exported=STORE_FUNCTIONS, parameters=self.parameters)


def build_store_program(
    row_words: int, key_words: int, actions: int, fingerprint_bytes: int = 0
) -> StateStoreProgram:
    """Return the program for rows whose first ``key_words`` words are their key. It stores
    fingerprints instead if ``fingerprint_bytes`` is given and is less than the size of a row."""
    packing, key_packing = (Packing.dense((32,) * 2 * words) for words in (row_words, key_words))
    actions += -actions % USUAL_ACTIONS if actions else USUAL_ACTIONS
    scratch = 0

    def allocate(words: int) -> int:
        nonlocal scratch
        scratch += words
        return scratch - words

    hashed = fingerprint_bytes > 0 and packing.size > min(fingerprint_bytes, fingerprints.LEAST)
    record = row_words + (4 if hashed else 2)
    stride = fingerprint_bytes if hashed else packing.size
    parameters = {
        "HASH": row_words,
        "KEY_WORDS": key_words,
        "KEY_FACTORS": _key_factors(key_words).buffer_info()[0],
        "WIDTH": packing.size,
        "STRIDE": stride,
        "R": record,
        "NA": actions,
        **compression_constants(packing.size, key_packing.size),
    }
    constants = {
        "FULL_COLUMN": parameters.pop("FULL_COLUMN"),
        "HASHES": allocate(LOOKAHEAD),
        "NUMBERS": allocate(LOOKAHEAD),
        "KEY": allocate(row_words),
        "LOOKAHEAD": LOOKAHEAD,
        "LOW_HALF": (1 << 32) - 1,
        "BUCKET": BUCKET,
        "DUPLICATE": -1,
        "THIN": THIN,
        "MOST_VERDICTS": MOST_VERDICTS,
        **{f"HOOK_{name.upper()}": i for i, name in enumerate(SuccessorGeneratorCallbacks._fields)},
        **{x.name: x.value for x in Meta},
        **{f"IS_{x.name}": x.value for x in Status},
        **{f"VERDICT_{x.name}": x.value for x in CandidateStatus},
    }
    functions = {
        **_select_kernel_functions("hashing", "mix_bits", "hash_key"),
        **read_kernel_sources("hash_table"),
        **_select_kernel_functions("expansion", "start_thin_level"),
        **_select_kernel_functions("compression", *READING_BLOCKS),
        **read_kernel_sources("batch_store"),
    }
    factors = None
    if hashed:
        factors = parameters["FACTORS"] = allocate(fingerprints.count_hash_multipliers(key_packing))
        for name in ONLY_FOR_KEYS:
            del functions[name]
        storage = fingerprints.generate_fingerprint_functions(None, fingerprint_bytes)
    else:
        storage = join_kernel_sources("full_keys")
        functions |= _select_kernel_functions("compression", *COMPRESSING)
        functions |= _select_kernel_functions(
            "delayed_duplicate_detection",
            "add_candidates_to_bloom_filter",
            "mark_duplicates_of_disk_states",
            "checksum_keys",
        )
    head = [f"{name} = {value}" for name, value in constants.items()]
    text = "\n".join([*head, *functions.values(), storage])
    return StateStoreProgram(
        text, parameters, packing, key_packing, stride, record, scratch, factors, actions
    )


@cache  # which also keeps the memory alive
def _key_factors(key_words: int) -> array[int]:
    """Return an odd multiplier for each word of a key. Checkpoints depend on these values."""
    digests = (sha256(str(k).encode()).digest()[:8] for k in range(key_words))
    return array("q", [int.from_bytes(x, "little", signed=True) | 1 for x in digests])


def _select_kernel_functions(module: str, *names: str) -> dict[str, str]:
    return {name: read_kernel_sources(module)[name] for name in names}
