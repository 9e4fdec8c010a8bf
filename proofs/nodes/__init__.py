"""Proofs of the protocols that are written as node code."""
