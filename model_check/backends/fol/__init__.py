"""Encode a specification in many-sorted first-order logic, for proofs about every size."""
