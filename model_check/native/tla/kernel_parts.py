"""The parts of the TLA+ kernel, each of which is compiled when a model first needs it.

A part lists its entry points: the functions that Python calls or takes the address of, and its
nodes. It also gets whatever those call, except that it is linked to the entry points of CORE. A
function that this module does not name is inlined.
"""

from __future__ import annotations

__all__ = ["COLD", "COLLECTOR", "CORE", "NOT_INLINED", "PACKED", "PART_OF", "VIEW", "Part"]

Part = tuple[str, ...]


def _nodes(*operations: str) -> Part:
    return tuple(f"evaluate_{operation}_node" for operation in operations)


SHARED = (
    "acquire_lock", "append_successor_records", "apply_permutation", "are_values_incomparable",
    "build_interval_set", "compare_values", "compute_successor_keys", "decompress_set",
    "evaluate_into_column", "evaluate_loop_bodies", "evaluate_node", "evaluate_operands",
    "function_shape_for_domain", "intern_queued_drafts", "is_incomparable_with_elements",
    "is_unsortable_set", "lanes_equal_to", "lanes_not_equal_to", "list_changing_steps",
    "load_state_variables", "load_states_to_expand", "permute_or_sort_set", "set_union", "sort",
    "sort_items_into_set", "sort_steps_by_parent",
)  # fmt: skip
"""The helpers of CORE that other parts call."""

CORE = (
    "append_buffered_steps", "check_invariants_of_rows", "check_invariants_of_stored_rows",
    "clear_batch_records", "count_steps_of_rows", "drop_decompressed_copies", "evaluate_constant",
    "evaluate_on_step", "expand_batch", "expand_stored_level", "generate_initial_states",
    "generate_steps", "intern_if_draft", "rebuild_value_table",
    *SHARED,
    *_nodes(
        "apply", "as_boolean", "at_most", "call", "checked_equal", "choice", "constant_loop",
        "construct", "cup", "domain", "either_true", "equal", "equal_to_atom", "except", "fail",
        "field", "guard", "guard_bits", "guarded_choice", "has_kind", "if", "in", "in_domain",
        "junction", "key", "less", "let", "loop", "memo", "not", "ordered", "plus", "python",
        "set_insert", "shared_path", "size", "step", "strict_and", "subtract",
    ),
)  # fmt: skip
ARITHMETIC = _nodes("between", "interval", "quotient", "remainder", "times")
SEQUENCES = _nodes("append", "concat", "head", "sub_seq", "tail")
SETS = _nodes("cap_or_minus", "cardinality", "range", "subset")
MERGE = _nodes("merge")
LARGE_SETS = _nodes("product", "subsets", "union")
SYMMETRY = "permute_rows", *_nodes("least_permutations", "order_dependent", "permuted")
VIEW = "view_merged_distinct_states", "view_merged_distinguishable_states"
COLLECTOR = "mark_values", "sweep_heap", "sweep_memo_table", "sweep_value_table"
LIVENESS = (
    "add_batch_edges", "add_edges", "build_product", "drop_edges_outside_constraints",
    "mark_fair_action", "mark_state_atom", "mark_step_atom",
)  # fmt: skip
WALKS = (
    "advance_walks", "build_graph_of_walks", "count_walk_step", "digest_rows",
    "record_visited_state",
    *_nodes(
        "draw_action", "draw_branch", "draw_element", "draw_step",
    ),
)  # fmt: skip
PACKED = (
    "clear_action_stamps", "compute_steps_without_storing", "count_unseen_targets",
    "expand_level_task", "find_parent_of_packed_state", "insert_state_range_into_seen_table",
    "pack_rows", "prefault_pages", "record_step_as_xor_delta", "rehash_thread_share_of_table",
    "unpack_row", "unpack_states_into_step_buffer", "value_of_code",
)  # fmt: skip

PARTS: tuple[Part, ...] = (
    CORE,
    ARITHMETIC,
    SEQUENCES,
    SETS,
    MERGE,
    LARGE_SETS,
    SYMMETRY,
    VIEW,
    COLLECTOR,
    LIVENESS,
    WALKS,
    PACKED,
)
PART_OF = {name: part for part in PARTS for name in part}

NOT_INLINED = (
    "add_stuttering_edges", "address_of_symmetric_images", "are_values_unsortable",
    "check_and_store_new_states", "check_drawn_steps", "collect_loop_results",
    "compressed_set_equals_draft", "compute_and_memoise", "compute_steps_for_cache_misses",
    "decode_part_uncached", "digest_value_uncached", "elements_match_type_slot",
    "encode_into_packed_bits", "encode_symmetric_images", "enlarge_table",
    "evaluate_group_uncached", "evaluate_properties", "grow_or_clear_cache", "grow_value_table",
    "has_unsortable_neighbours", "hash_under_each_permutation", "infer_element_type_slot",
    "insert_keys", "insert_lane_states_as_seen", "intern_draft", "intern_leaf_code",
    "intern_step_list", "is_illegal_except_key", "is_record", "list_branches_by_random_rank",
    "list_changing_packed_steps", "list_lanes_not_cached_true", "list_missed_lanes",
    "nth_key_in_choose_order", "parts_match_type_slot", "radix_sort", "replay_cached_steps",
    "replay_hits_and_list_misses", "run_loop_on_element_range", "string_rank_in_tlc_order",
    "try_elements_by_random_rank", "unpack_lane_variables",
    *PART_OF,
)  # fmt: skip
"""Functions that are large, recursive or seldom called."""
COLD = "decompress_set", "is_illegal_except_key"
"""Those that inner loops mention, but seldom call."""
