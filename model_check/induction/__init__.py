"""Proofs by inductive invariant: proof obligations, the prover, counterexamples to induction and
certificates."""
