"""Invariant inference: find the lemmas that make a protocol's properties inductive.

Nothing here is trusted. The result is the source of an ordinary proof, and only the prover says
whether it holds. :mod:`.search` describes the algorithm.
"""
