"""Settings of the native engine under which small specifications meet what large ones do."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from random import Random
from unittest.mock import patch

from ballotproof.model_check.backends import successor_cache
from ballotproof.model_check.native.lower import (
    adaptive_bounds,
    code_writer,
    equality_and_selection,
    helper_calls,
    layout,
    outlining,
    packed_lists,
    scratch_areas,
    sequences,
    shapes,
)
from ballotproof.model_check.native.machine import interface, runtime, units
from ballotproof.model_check.native.program import builder, scratch_layout
from ballotproof.model_check.native.search import (
    bound_estimation,
    compressed_states,
    level_preparation,
    partition_bits,
    program_search,
    rounds,
    store,
    thin_levels,
    widening_transfer,
)
from ballotproof.model_check.passes import inline

__all__ = ["as_if_large", "quickly"]

LINES = (150, 150, 0)
"""By seed: longer functions are written compact. So both ways are met often, and none is dear."""


@contextmanager
def quickly(seed: int) -> Iterator[None]:
    """Small specifications take the ways that are there for large ones: little is looked at
    beforehand, so that programs turn out too narrow, and of every seventh the words are short and
    the sets are lists. Of two in five, all helpers stay functions, with tiny tables."""
    with ExitStack() as stack:
        stack.enter_context(patch.object(code_writer, "WRITTEN_OUT", LINES[seed % len(LINES)]))
        stack.enter_context(patch.multiple(bound_estimation, SAMPLE=40, WALKS=0))
        stack.enter_context(patch.object(successor_cache, "WARM_UP_STATES", 3))
        if seed % 7 == 1:
            stack.enter_context(patch.object(shapes, "CODE_BITS", 5))
            stack.enter_context(patch.multiple(layout, LARGEST_SET_BITS=4))
            stack.enter_context(patch.object(adaptive_bounds, "LONG_LIST", 3))
        if seed % 5 < 2:
            stack.enter_context(patch.multiple(inline, LARGE_BODY_NODES=0, SMALL_HELPER_NODES=0))
            stack.enter_context(patch.multiple(helper_calls, TABLE_WORDS=8, FEW=1))
        if seed % 11 < 5:
            stack.enter_context(patch.object(scratch_areas, "LONG", seed % 11 // 2))
        if seed % 4 < 2:
            stack.enter_context(patch.object(equality_and_selection, "FEW_ENTRIES", 0))
            stack.enter_context(patch.object(sequences, "FEW_ROWS", 0))
        if seed % 13 < 4:
            stack.enter_context(patch.object(interface, "MANY_INITIAL_STATES", 0))
        if seed % 19 < 3:
            stack.enter_context(patch.object(code_writer, "FLAT", 1 + seed % 19))
        if seed % 23 < 12:
            stack.enter_context(patch.object(outlining, "LONGEST", 40 << seed % 4))
            stack.enter_context(patch.object(packed_lists, "SELECTED_BY_WORD", 0))
        if seed % 23 in (3, 15):
            stack.enter_context(patch.object(units, "SHORTEST", 300))
            stack.enter_context(patch.object(runtime, "HOT", 20))
        if seed % 17 == 3:
            stack.enter_context(patch.object(bound_estimation, "LONG", 10))
        yield


@contextmanager
def as_if_large(chance: Random) -> Iterator[None]:
    """A search of some hundred states is sorted, divided, frozen and widened as one of millions is.
    Any bits may decide the shard, and tables are so small that they fill to the brim."""
    pick = chance.choice
    processors = pick((1, 2, 2, 3))

    def any_bits(keys, changes, shards, first):
        mask = chance.getrandbits(max(keys, default=0).bit_length())
        return [0, mask] if shards == 2 else [mask]

    settings = {
        level_preparation: {"WIDE": pick((1, 8)), "SORTED": pick((1, 20)), "RENUMBERED": -100},
        scratch_layout: {"GROUP_STEPS": pick((1, 64)), "THIN": pick((3, 10, 40))},
        compressed_states: {"FROM_BYTES": 0, "FROM_STATES": 0, "AT_ONCE": 64},
        partition_bits: {
            "SAMPLE": 40,
            "choose_hash_and_parity_masks": pick(
                (partition_bits.choose_hash_and_parity_masks, any_bits)
            ),
        },
        builder: {"MOST_BATCHED": pick((1, 2))},
        program_search: {
            "STATES_TO_DIVIDE": pick((4, 30, 100)),
            "FROZEN_ANYWAY": 0,
            "BUDGET": pick((7, 100)),
            "SHARED_BUDGET": pick((7, 100)),
            "BOX": pick((1, 30)),
            "count_processors": lambda: processors,
        },
        widening_transfer: {"WORTH": 0},
        rounds: {"FEW": 0},
        store: {"STATES": 8, "SMALL": 0, "GROWTH": store.SLOW_GROWTH},
        thin_levels: {"DEEP": pick((1, 3))},
    }
    with ExitStack() as stack:
        for module, values in settings.items():
            stack.enter_context(patch.multiple(module, **values))
        yield
