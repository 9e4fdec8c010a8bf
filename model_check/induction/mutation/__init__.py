"""Mutation testing of proofs: drop or alter one thing, and check whether the proof notices."""
